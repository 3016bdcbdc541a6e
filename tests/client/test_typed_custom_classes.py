"""Values whose classes have their own serializers, validators, aliases or private state."""

import dataclasses
import json
import warnings
from collections import deque
from collections.abc import Iterable
from datetime import UTC, date, datetime
from typing import Annotated, Any, Literal, NotRequired

import pydantic
import pytest
from pydantic import (
    AfterValidator,
    AliasPath,
    BaseModel,
    BeforeValidator,
    Field,
    PlainSerializer,
    RootModel,
    SecretStr,
    Tag,
    create_model,
)
from pydantic_core import core_schema
from typing_extensions import TypedDict

from gaia_grpc.client._typed.values._codec import TypedCodec
from gaia_grpc.errors import InvalidArgumentError, UndecodableError
from tests.client.test_typed_fields import (
    Cleanup,
    CleanupDict,
    Move,
    Open,
    PlainCleanup,
    Stamped,
    Update,
    read,
)
from tests.client.test_typed_values import (
    DAY,
    EVERY_WAY,
    LESSON,
    OSLO,
    REJECTED,
    Approved,
    Box,
    Rejected,
    as_argument,
    as_result,
    as_step,
    model,
    send,
    step_codec,
)

AS_JSON = pytest.mark.parametrize("way", [as_argument, as_result])
SECRET, ROOM, CLEANUP = SecretStr("hidden"), {"room": "5b"}, Cleanup(room="5b")


def sent_as(serializer):
    return Annotated[Any, PlainSerializer(serializer)]


@AS_JSON
@pytest.mark.parametrize(
    ("hint", "value", "named"),
    [
        (Any, RootModel[SecretStr](SECRET), "root changes.*get_secret_value"),
        (Any, Open(token=SECRET), "Open.token changes.*get_secret_value"),
        (Any, Box(SECRET), "Box.item changes.*get_secret_value"),
        (Annotated[Any, AfterValidator(date.fromisoformat)], str(DAY), "str arrives as date"),
        (
            Annotated[datetime, AfterValidator(lambda at: at.replace(tzinfo=UTC))],
            LESSON.replace(tzinfo=None),
            "the value changes",
        ),
    ],
)
def test_a_change_is_found_inside_any_and_after_a_validator(way, hint, value, named):
    with pytest.raises(InvalidArgumentError, match=named) as raised:
        way(hint, value)
    assert "hidden" not in raised.value.message


@AS_JSON
@pytest.mark.parametrize(
    ("hint", "value", "expected"),
    [
        (Any, {1}, [1]),
        (Any, model(str, Field(exclude=True), field="a")[1], {}),
        (sent_as(SecretStr.get_secret_value), SecretStr("a"), "a"),
        (sent_as(",".join), {"ab"}, "ab"),
        (sent_as(lambda day: [day.year]), DAY, [2026]),
        (sent_as(lambda day: {"year": day.year}), DAY, {"year": 2026}),
        (sent_as(lambda box: box.item), Box(1), 1),
        (tuple[Rejected | None, Any], (None, REJECTED), (None, {"reason": "hidden"})),
    ],
)
def test_an_object_may_arrive_as_the_json_that_it_chooses(way, hint, value, expected):
    received, [warning] = send(way, hint, value)
    assert (received, "arrives as" in warning) == (expected, True)


@pytest.mark.parametrize(
    ("error", "text"), [(KeyError, "read back: KeyError"), (RecursionError, "^the value is nested")]
)
def test_the_error_of_a_validator_is_named_without_its_message(error, text):
    def check(value):
        raise error(value)

    with pytest.raises(InvalidArgumentError, match=text) as raised:
        as_argument(Annotated[str, AfterValidator(check)], "hidden")
    assert "hidden" not in raised.value.message


def test_a_topic_is_not_taken_for_too_deep_a_value():
    with pytest.raises(UndecodableError, match="should be 'recursion'"):
        read(Literal["recursion"], "loops")


@dataclasses.dataclass
class Cached:
    text: str
    _login: Box[SecretStr]


@EVERY_WAY
def test_the_loss_of_private_state_gets_a_warning_and_excuses_no_other_loss(way):
    value = Cached("a", Box(SECRET))
    received, [warning] = send(way, Cached, value)
    assert (received.text, "Box.item changes" in warning) == ("a", True)
    with pytest.raises(InvalidArgumentError, match="the value changes"):
        way(tuple[Cached, SecretStr], (value, SECRET))


@dataclasses.dataclass
class Pair[T]:
    first: Approved | PlainCleanup
    second: T


@pytest.mark.parametrize("first", [Approved(reason=""), PlainCleanup("5b")])
def test_another_member_of_a_union_is_also_refused_after_a_nested_object(first):
    with pytest.raises(InvalidArgumentError, match=r"date arrives as str.*kind: Literal"):
        as_argument(Pair[str | date], Pair(first, DAY))


class Signed(Approved, extra="allow"):
    pass


@pytest.mark.parametrize("extra", [{}, {"by": "ana"}])
def test_a_subclass_without_further_fields_stops_an_argument_but_no_result(extra):
    with pytest.raises(InvalidArgumentError, match="Signed arrives as Approved"):
        as_argument(Approved, Signed(reason="a", **extra))
    assert as_result(Approved, Signed(reason="a", **extra)) == Approved(reason="a")


def test_a_result_may_have_more_keys_than_a_typed_dict_that_a_function_defines():
    class Local(TypedDict):
        room: str

    @pydantic.dataclasses.dataclass
    class Job:
        target: Local

    (job := Job(ROOM)).target["more"] = 1
    assert as_result(Job, job) == Job(ROOM)


def test_a_validator_that_adds_a_key_gets_a_warning_and_does_not_run_again_for_a_step():
    adding = AfterValidator(lambda old: {**old, f"key {len(old)}": 0})
    kind, value = model(Annotated[dict[str, int], adding], field={})
    _, [warning] = send(as_argument, kind, value)
    assert "Model.field gets more keys" in warning
    assert send(as_step, kind, value) == (value, [])


def test_a_step_reads_a_root_model_by_the_rules_for_json():
    kind = RootModel[Annotated[date, pydantic.Strict()] | str]
    assert as_step(Any, kind(DAY)).root == DAY


def test_a_step_stores_only_the_value_if_the_annotation_restores_it():
    assert step_codec(Rejected).store(REJECTED) == {"value": {"reason": "hidden"}}
    entry = step_codec(list[datetime]).store([LESSON, LESSON.astimezone(UTC)])
    assert entry["zones"] == {LESSON.isoformat(): ["Europe/Oslo"]}


def test_a_step_keeps_the_request_id_of_a_response_that_has_every_field():
    vars(response := Approved(reason="a"))["_request_id"] = "r"
    assert vars(as_step(Approved, response))["_request_id"] == "r"


@dataclasses.dataclass
class Lazy:
    recent: Annotated[deque[int], AfterValidator(lambda old: deque(old, 2))]
    total: int = dataclasses.field(init=False)


def test_a_step_restores_a_zone_and_leaves_the_objects_beside_it_as_they_are():
    without_total = Annotated[Lazy, PlainSerializer(lambda lazy: {"recent": [*lazy.recent]})]
    lesson, lazy = as_step(tuple[datetime, without_total], (LESSON, Lazy(deque([1], 2))))
    assert (lesson.tzinfo, lazy.recent.maxlen, hasattr(lazy, "total")) == (OSLO, 2, False)


def test_a_step_keeps_a_zone_beside_a_generator():
    lesson, numbers = as_step(tuple[datetime, Iterable[int]], (LESSON, iter([1, 2])))
    assert (lesson.tzinfo, list(numbers)) == (OSLO, [1, 2])


def test_a_renamed_field_is_refused_beside_a_stored_model():
    entry = step_codec(tuple[PlainCleanup, Update]).store((PlainCleanup("5b", True), Update()))
    renamed = dataclasses.make_dataclass("Cleanup", [("room", str), ("is_test", bool, False)])
    with pytest.raises(UndecodableError, match="none for is_test"):
        step_codec(tuple[renamed, Update]).load(entry)


def test_a_renamed_field_is_refused_in_a_model_that_is_stored_without_validation():
    old, new = (create_model("Mark", **{name: (int, 0)}) for name in ("points", "score"))
    entry = step_codec(old).store(old.model_construct(points="many"))
    with pytest.raises(UndecodableError, match="none for score"):
        step_codec(new).load(entry)


class Initialized(Cleanup):
    def __init__(self, **old):
        super().__init__(room=old["class"])


class Lenient(Cleanup, extra="allow"):
    pass


class Versioned(Cleanup):
    @pydantic.model_serializer
    def _write(self):
        return {"room": self.room, "version": 2}


class ByName(BaseModel, validate_by_name=True):
    room: str = Field("", alias="Room")


class OnlyByName(ByName, validate_by_alias=False):
    pass


class Room(TypedDict):
    room: str


class Seat(TypedDict):
    row: int


@pydantic.with_config(extra="ignore")
class Hook(CleanupDict):
    note: NotRequired[str]


class Both(TypedDict):
    cleanup: Cleanup
    update: Update


@dataclasses.dataclass(frozen=True, slots=True)
class Desk:
    number: int
    cleanup: PlainCleanup | None = None


class Outdated(BaseModel):
    cleanup: Cleanup = Field(deprecated=True)


def or_none(value, read):
    try:
        return read(value)
    except pydantic.ValidationError:
        return None


WITHOUT_CLASS = core_schema.typed_dict_schema(
    {"room": core_schema.typed_dict_field(core_schema.str_schema())}
)
LOWER_KEYS = BeforeValidator(lambda old: {key.lower(): old[key] for key in old})
OR_EMPTY = Annotated[dict[str, Cleanup | Open] | None, AfterValidator(lambda old: old or {})]
WHOLE = {"room": "5b", "dry_run": True, "removed": 1}
Wide = create_model("Wide", __base__=Cleanup, removed=(int, ...))


@pytest.mark.parametrize(
    ("hint", "plain"),
    [
        (Initialized, {"class": "5b"}),
        (Lenient, {**ROOM, "sender": "lms"}),
        (Versioned, {**ROOM, "version": 2}),
        (ByName, ROOM),
        (model(str, Field("", validation_alias=AliasPath("old", 0)))[0], {"old": ["5b"]}),
        (Annotated[Cleanup | Wide, Field(union_mode="left_to_right")], WHOLE),
        (tuple[Annotated[Wide, pydantic.WrapValidator(or_none)], Move], [{**WHOLE, "a": 1}, {}]),
        (Cleanup | dict[str, Any], WHOLE),
        (Cleanup | dict[str, float | str | bool], WHOLE),
        (Annotated[Cleanup, Tag("a")] | Annotated[int, Tag("b")], ROOM),
        (Annotated[Any, pydantic.GetPydanticSchema(lambda *_: WITHOUT_CLASS)], ROOM),
        (Annotated[int, BeforeValidator(len)], ROOM),
        (Annotated[dict[str, int], AfterValidator(lambda _: {})], {"a": 1}),
        (tuple[CleanupDict, Annotated[dict, LOWER_KEYS]], [ROOM, {"ROOM": "5b"}]),
        (tuple[CleanupDict, Room], [ROOM, {**ROOM, "removed": 1}]),
        (Hook, {**ROOM, "sender": "lms"}),
        (Both, {"update": {"name": "Ana"}, "cleanup": ROOM}),
        (frozenset[PlainCleanup | Desk], [ROOM, {"number": 1}]),
        (frozenset[PlainCleanup | Desk], [{"number": 1}, ROOM]),
        (list[pydantic.OnErrorOmit[Cleanup]], [{"other": 1}, ROOM]),
        (dict[int, Cleanup], {"1": ROOM, "01": ROOM}),
        (OR_EMPTY, None),
        (Desk, {"number": 1}),
        (Outdated, {"cleanup": ROOM}),
    ],
)
def test_json_without_a_renamed_field_is_read_as_pydantic_reads_it(hint, plain):
    """A checked class beside an open one makes the codec walk through the value."""
    for kind, sent in (hint, plain), (tuple[hint, Cleanup, Open], [plain, ROOM, {}]):
        with warnings.catch_warnings(action="error"):
            received = read(kind, sent)
        assert received == pydantic.TypeAdapter(kind).validate_json(json.dumps(sent))


class Stay(Cleanup):
    kind: Literal["stay"]


@pytest.mark.parametrize(
    ("hint", "plain", "missing"),
    [
        (Update, {"is_active": False}, "is_active"),
        (OnlyByName, {"Room": "5b"}, "room"),
        (tuple[Seat, CleanupDict], [{"row": 1}, {**ROOM, "dryRun": True}], "dry_run"),
        (Desk, {"number": 1, "cleanup": {**ROOM, "dryRun": True}}, "dry_run"),
        (
            Annotated[Stay | Move, Field(discriminator="kind")],
            {**ROOM, "kind": "stay", "dryRun": True},
            "dry_run",
        ),
    ],
)
def test_a_key_that_would_be_ignored_is_refused_beside_its_missing_field(hint, plain, missing):
    with pytest.raises(UndecodableError, match=f"none for .*{missing}"):
        read(hint, plain)


def test_an_unset_field_keeps_its_value_if_only_one_class_changes_its_default():
    old, new = (create_model("Ask", size=(str, each)) for each in ("large", "small"))
    data = TypedCodec(tuple[old, old]).encode((old(), old()))
    assert [each.size for each in TypedCodec(tuple[old, new]).decode(data)] == ["large"] * 2


class Migrated(BaseModel):
    size: str = "small"

    @pydantic.model_validator(mode="before")
    @classmethod
    def _migrate(cls, old):
        return {"size": "old", **old}


class Short(BaseModel):
    size: str = "small"

    @pydantic.model_serializer
    def _write(self):
        return self.size

    @pydantic.model_validator(mode="before")
    @classmethod
    def _read(cls, old):
        return {"size": old} if isinstance(old, str) else old


BY_KEY = pydantic.Discriminator(lambda each: "new" if "dry_run" in dict(each) else "old")
OldCleanup = create_model("OldCleanup", room=(str, ...))


@AS_JSON
@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Migrated, Migrated.model_construct()),
        (Short, Short()),
        (
            Annotated[Annotated[Cleanup, Tag("new")] | Annotated[OldCleanup, Tag("old")], BY_KEY],
            CLEANUP,
        ),
    ],
)
def test_unset_fields_change_nothing_for_the_code_that_reads_them(way, hint, value):
    assert way(hint, value) == value


def test_an_open_model_with_an_unset_field_still_takes_further_fields():
    _, received = as_argument(tuple[Cleanup, Open], (CLEANUP, Open()))
    received.sender = "lms"
    assert received.model_extra == {"sender": "lms"}


@pytest.mark.parametrize(
    "hint",
    [
        dataclasses.make_dataclass("Cleanup", [("room", str), ("dry_run", bool, True)]),
        Annotated[dict, AfterValidator(Cleanup.model_validate)],
    ],
    ids=["dataclass", "validator"],
)
def test_a_receiver_that_declares_no_model_gets_the_value_of_an_unset_field(hint):
    assert TypedCodec(hint).decode(TypedCodec(Cleanup).encode(CLEANUP)).dry_run is False


def test_a_field_stays_set_if_its_name_is_the_end_of_another():
    kind = create_model("Point", __base__=Stamped, x=(int, 0), dx=(int, 0))
    assert as_argument(kind, kind(x=1, dx=2)).model_fields_set == {"x", "dx"}


def test_a_field_that_has_become_required_is_set():
    required = create_model("Cleanup", room=(str, ...), dry_run=(bool, ...))
    received = TypedCodec(required).decode(TypedCodec(Cleanup).encode(CLEANUP))
    assert received.model_fields_set == {"room", "dry_run"}


def test_the_items_of_a_set_get_no_marks_since_another_process_has_another_order():
    kind = create_model("Frozen", __config__={"frozen": True}, size=(int, 0))
    assert TypedCodec(frozenset[kind]).encode(frozenset([kind()])) == b'[{"size":0}]'


class Topic(BaseModel):
    parts: list[Topic] = Field(default_factory=list)


def test_a_class_may_contain_itself():
    assert read(Topic, {"parts": [{}]}) == Topic(parts=[Topic()])
    with pytest.raises(UndecodableError, match="none for parts"):
        read(Topic, {"parts": [{"items": []}]})

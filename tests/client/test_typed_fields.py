"""Fields that a value leaves unset, and keys that its receiver does not know."""

import dataclasses
import json
import sys
from collections import Counter, OrderedDict
from collections.abc import Iterable, Sequence
from typing import Annotated, Any, Literal, NamedTuple, NotRequired
from uuid import UUID, uuid4

import pydantic
import pytest
from pydantic import AliasChoices, AliasPath, BaseModel, Field, RootModel, create_model
from typing_extensions import TypedDict

from gaia_grpc.cli.output import bytes_text
from gaia_grpc.client._typed.values._codec import TypedCodec
from gaia_grpc.errors import UndecodableError
from tests.client.test_typed_values import EVERY_WAY, as_result, as_step, send, step_codec


class Cleanup(BaseModel):
    room: str
    dry_run: bool = False


@dataclasses.dataclass(frozen=True, slots=True)
class PlainCleanup:
    room: str
    dry_run: bool = False


class CleanupDict(TypedDict):
    room: str
    dry_run: NotRequired[bool]


class Open(BaseModel, extra="allow"):
    inner: Any = None


def read(hint, plain):
    return TypedCodec(hint).decode(json.dumps(plain).encode())


def in_model(kind, **options):
    return create_model("Outer", inner=(kind, Field(alias="Inner")), **options)


PLACES = [
    (lambda kind: kind, lambda each: each),
    (lambda kind: Sequence[kind | None], lambda each: [None, each]),
    (lambda kind: dict[int, kind | str], lambda each: {"1": "a", "2": each}),
    (lambda kind: RootModel[list[kind]], lambda each: [each]),
    (in_model, lambda each: {"Inner": each}),
    (lambda kind: tuple[kind, kind, Open], lambda each: [each, each, {}]),
]


@pytest.mark.parametrize("kind", [Cleanup, PlainCleanup, CleanupDict])
@pytest.mark.parametrize(("hint_of", "json_of"), PLACES)
def test_an_unknown_key_is_refused_only_beside_a_missing_field(kind, hint_of, json_of):
    hint, whole = hint_of(kind), {"room": "5b", "dry_run": True}
    with pytest.raises(UndecodableError, match=f"{kind.__name__} lacks.*dry_run.*alias") as raised:
        read(hint, json_of({"room": "5b", "hidden": True}))
    assert "hidden" not in raised.value.message
    assert read(hint, json_of({**whole, "removed": 1})) == read(hint, json_of(whole))
    assert "5b" in repr(read(hint, json_of({"room": "5b"})))


@pytest.mark.parametrize(
    "kind",
    [
        create_model("Job", room=(str, ...), cache=(Any, Field(None, exclude=True))),
        dataclasses.make_dataclass("Job", [("room", str), ("seed", dataclasses.InitVar[int], 0)]),
        dataclasses.make_dataclass(
            "Job", [("room", str), ("count", int, dataclasses.field(default=0, init=False))]
        ),
    ],
)
def test_a_field_may_be_removed_beside_one_that_is_never_sent(kind):
    assert read(kind, {"room": "5b", "removed": 1}).room == "5b"


def test_an_unknown_key_is_also_found_in_a_set():
    with pytest.raises(UndecodableError, match="none for dry_run"):
        read(frozenset[PlainCleanup], [{"room": "5a"}, {"room": "5b", "dryRun": True}])


@pytest.mark.parametrize("is_annotated", [False, True])
def test_a_stored_step_is_refused_after_its_field_was_renamed(is_annotated):
    def codec_and_class(name):
        kind = create_model("Mark", note=(str, ""), **{name: (int, 0)})
        return step_codec(kind if is_annotated else Any), kind

    old, kind = codec_and_class("points")
    entry = old.store(kind(points=9))
    new, renamed = codec_and_class("score")
    new._arguments = [renamed]
    with pytest.raises(UndecodableError, match="none for score"):
        new.load(entry)


class Hook(Cleanup, extra="ignore"):
    pass


class Migrating(Cleanup):
    @pydantic.model_validator(mode="before")
    @classmethod
    def _migrate(cls, old):
        return {"room": old["class"]}


class Computing(Cleanup):
    @pydantic.computed_field
    def floor(self) -> str:
        return self.room[0]


@pydantic.with_config(extra="ignore")
@dataclasses.dataclass
class PlainHook:
    room: str
    dry_run: bool = False


@dataclasses.dataclass
class Renamed:
    room: Annotated[str, Field(validation_alias=AliasChoices("room", AliasPath("old", 0)))]
    dry_run: bool = False


@pytest.mark.parametrize(
    ("hint", "plain"),
    [
        (Hook, {"room": "5b", "sender": "lms"}),
        (PlainHook, {"room": "5b", "sender": "lms"}),
        (Migrating, {"class": "5b"}),
        (Computing, {"room": "5b", "floor": "5"}),
        (Renamed, {"old": ["5b"]}),
        (Annotated[Cleanup, pydantic.BeforeValidator(lambda old: {"room": old["a"]})], {"a": "5b"}),
    ],
)
def test_a_class_may_read_or_ignore_other_keys(hint, plain):
    assert read(hint, plain).room == "5b"
    assert read(tuple[hint, Cleanup, Open], [plain, {"room": ""}, {}])[0].room == "5b"


def test_the_check_changes_no_value():
    whole = {"room": "5b", "dry_run": True, "removed": 1}
    fallback = Annotated[Cleanup | Any, Field(union_mode="left_to_right")]
    assert read(fallback, whole) == Cleanup(room="5b", dry_run=True)
    assert len(read(list[pydantic.OnErrorOmit[Cleanup]], [whole])) == 1
    assert len(list(read(Iterable[Cleanup], [whole]))) == 1
    assert read(tuple[Cleanup, Open], [{"room": ""}, {}])[1].model_extra == {}


@pytest.mark.parametrize("way", [as_result, as_step])
def test_finished_work_may_have_more_keys_than_its_typed_dict(way):
    assert way(CleanupDict, {"room": "5b", "livemode": False}) == {"room": "5b"}


class Update(BaseModel):
    address: str | None = None
    is_active: bool = Field(True, alias="isActive")
    name: str | None = None
    tags: list[str] = Field(default_factory=list)


class Move(BaseModel):
    kind: Literal["move"] = "move"
    room: str | None = None


class Leave(Move):
    kind: Literal["leave"] = "leave"


class Stamped(Update):
    id: UUID = Field(default_factory=uuid4)


def set_fields(value):
    return pydantic.TypeAdapter(Any).dump_python(value, exclude_unset=True)


@EVERY_WAY
@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Update, Update()),
        (Update, Update(name="a\tb")),
        (Update, Update(address=None, tags=[])),
        (Stamped, Stamped(isActive=False)),
        (dict[str, list[Update | None]], {"b": [Update(name=None), None], "a": [Update()]}),
        (RootModel[Update], RootModel[Update](Update(name="Ana"))),
        (list[Move | Leave], [Leave(kind="leave"), Move(kind="move", room=None)]),
        (Open, Open(other=1)),
    ],
)
def test_a_partial_update_stays_partial(way, hint, value):
    received, warnings = send(way, hint, value)
    assert (received, set_fields(received), warnings) == (value, set_fields(value), [])


class Seat(NamedTuple):
    row: int


@pytest.mark.parametrize("other", [Seat, OrderedDict[str, int], Counter[str]])
def test_unset_fields_do_not_turn_a_model_into_another_member_of_its_union(other):
    kind = create_model("Place", row=(int, ...), note=(str | None, None))
    received = as_result(other | kind, kind(row=1))
    assert (received, set_fields(received)) == (kind(row=1), {"row": 1})


def test_other_readers_get_every_field_of_a_partial_update():
    data = TypedCodec(Update).encode(Update(name="Ana"))
    whole = '{"address":null,"isActive":true,"name":"Ana","tags":[]}'
    assert (json.loads(data), bytes_text(data, 99)) == (json.loads(whole), whole)


def test_the_marks_of_unset_fields_are_a_stored_format():
    data = b'{\t"address":null,\t\t"isActive":true,\t"name":"Ana"\t,"tags":[]\t} \t'
    assert TypedCodec(Update).encode(Update(name="Ana")) == data
    assert TypedCodec(Update).decode(data).model_fields_set == {"name"}


@pytest.mark.parametrize(
    "data", [b'{\n\t"address": null,\n\t"name": null\n}', b'{\t"address":null,\t"name":null}']
)
def test_json_that_is_indented_with_tabs_has_no_marks(data):
    assert TypedCodec(Update).decode(data).model_fields_set == {"address", "name"}


@pytest.mark.parametrize(
    "fields",
    [
        {"size": (str, "large"), "text": (str, ...), "removed": (int, 0)},
        {"size": (str, ...), "text": (str, ...), "removed": (int, 0)},
        {"size": (str, "small"), "text": (str, ...)},
        {"size": (str, "small"), "text": (str, ...), "removed": (int, 0), "added": (int, 0)},
    ],
)
def test_an_unset_field_keeps_its_value_if_the_class_changes(fields):
    old = create_model("Ask", size=(str, "small"), text=(str, ...), removed=(int, 0))
    data = TypedCodec(old).encode(old(text="a", removed=1))
    received = TypedCodec(create_model("Ask", **fields)).decode(data)
    assert (received.size, received.text) == ("small", "a")


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Update, Update(name="Ana")),
        (PlainCleanup, PlainCleanup("5b")),
        (Move | Leave, Leave()),
        (tuple[Move | Leave, dict[str, int]], (Leave(), {})),
        (in_model(Cleanup), None),
    ],
)
def test_a_longer_list_takes_no_more_python_calls_to_decode(hint, value):
    def count_calls(length):
        data, events = codec.encode([value or hint(Inner=Cleanup(room=""))] * length), []
        earlier = sys.getprofile()
        sys.setprofile(lambda _frame, event, _: events.append(event))
        try:
            codec.decode(data)
        finally:
            sys.setprofile(earlier)
        return events.count("call")

    codec = TypedCodec(list[hint])
    assert count_calls(200) < count_calls(2) + 100

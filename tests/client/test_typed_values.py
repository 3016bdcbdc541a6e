"""A value arrives as its annotation describes it, or its sender refuses it."""

import dataclasses
import json
import math
import re
import sys
from collections import Counter, OrderedDict, defaultdict, deque
from collections.abc import Iterable, Sequence
from datetime import UTC, date, datetime, time, timedelta, timezone
from enum import Enum
from fractions import Fraction
from http import HTTPStatus
from ipaddress import IPv4Address
from pathlib import Path, PurePath
from typing import Annotated, Any, NamedTuple, TypeVar
from unittest import mock
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic
import pytest
from pydantic import BaseModel, Field, SecretStr, create_model
from typing_extensions import TypedDict

from gaia_grpc.client._typed.values import _codec
from gaia_grpc.client._typed.values._step_values import StepCodec
from gaia_grpc.errors import InvalidArgumentError

T = TypeVar("T")


class Approved(BaseModel):
    reason: str


class Rejected(BaseModel):
    reason: str


class Detailed(Approved):
    quote: str


class Page[T](BaseModel):
    items: list[T]


@dataclasses.dataclass
class Box[T]:
    item: T
    notes: Any = None


class Color(Enum):
    RED = "red"


class Point(NamedTuple):
    x: int


class Turn(TypedDict):
    role: str
    content: str


class Computed(BaseModel, extra="allow", strict=True):
    day: date
    _cache: str = ""

    @pydantic.computed_field
    def year(self) -> int:
        return self.day.year


@dataclasses.dataclass
class Review:
    verdict: Approved | Rejected
    scan: bytes = b"\xff"


DAY, REJECTED = date(2026, 1, 2), Rejected(reason="hidden")
DETAILED = Detailed(reason="hidden", quote="hidden")
OSLO, ROME = ZoneInfo("Europe/Oslo"), ZoneInfo("Europe/Rome")
LESSON = datetime(2027, 3, 25, 8, tzinfo=OSLO)


def model(hint, default=..., /, **values):
    """Returns a new class with one `field`, and an instance."""
    kind = create_model("Model", field=(hint, default))
    return kind, kind(**values)


def step_codec(hint):
    def function() -> hint: ...

    return StepCodec(function)


def as_argument(hint, value):
    codec = _codec.TypedCodec(hint)
    return codec.decode(codec.encode(value))


def as_result(hint, value):
    codec = _codec.TypedCodec(hint)
    return codec.decode(codec.encode(value, _codec.Use.RESULT))


def as_step(hint, value):
    return step_codec(hint).load(json.loads(json.dumps(step_codec(hint).store(value))))


def send(way, hint, value):
    """Sends the value twice; returns what arrives, and the warnings."""
    _codec._reported_losses.cache_clear()
    with mock.patch.object(_codec.LOG, "warning") as warn:
        way(hint, value)
        received = way(hint, value)
    return received, [call.args[0] % call.args[1:] for call in warn.call_args_list]


@pytest.mark.parametrize("way", [as_argument, as_step])
@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (dict[int, str], {1: "a", 2: "b", 10: "c"}),
        (Any, {"b": [{"z": 1, "a": 1.0}], "a": True}),
        (OrderedDict[str, int], OrderedDict(b=1, a=2)),
        (tuple[time, timedelta, Fraction], (time(1), timedelta(1), Fraction(1, 3))),
        (tuple[Path, IPv4Address, re.Pattern], (Path("a"), IPv4Address(1), re.compile("a"))),
        (deque[Point], deque([Point(1)])),
        (frozenset[Color], frozenset(Color)),
        (Turn, {"role": "user", "content": ""}),
        (Computed, Computed(day=DAY, z=1, a=2)),
        (Page[date], Page[date](items=[DAY])),
        (pydantic.RootModel[list[date]], pydantic.RootModel[list[date]]([DAY])),
        model(pydantic.HttpUrl, field="http://localhost/"),
        model(pydantic.Json[Any], field='{"b": 1, "a": 2}'),
        model(bytes, field=b"text"),
        model(Annotated[int, pydantic.PlainSerializer(str)], field=1),
        model(int, Field(alias="Field"), Field=1),
        model(int, 5),
    ],
)
def test_the_types_of_pydantic_arrive_without_a_warning(way, hint, value):
    received, warnings = send(way, hint, value)
    assert (repr(received), warnings) == (repr(value), [])


@pytest.mark.parametrize("way", [as_argument, as_step])
def test_the_check_neither_consumes_a_generator_nor_minds_an_int_for_a_float(way):
    assert list(way(Iterable[int], iter([1, 2]))) == [1, 2]
    kind, unset = model(int, 5)
    assert list(way(tuple[Iterable[int], kind], (iter([1]), unset))[0]) == [1]
    assert send(way, float | None, 1) == (1, [])


def nested(depth):
    value = 1
    for _ in range(depth):
        value = {"a": value}
    return value


EVERY_WAY = pytest.mark.parametrize("way", [as_argument, as_result, as_step])


@EVERY_WAY
@pytest.mark.parametrize(
    ("hint", "value", "named"),
    [
        (*model(SecretStr, field="hidden"), "Model.field changes; send its `get_secret_value"),
        (*model(str, Field("", exclude=True), field="hidden"), "Model.field changes.*`exclude`"),
        (*model(str | None, Field(None, exclude=True), field="hidden"), "Model.field.*`exclude`"),
        (*model(dict, Field({}, exclude=True), field={"hidden": 1}), "Model.field.*`exclude`"),
        (*model(list, Field([], exclude=True), field=["hidden"]), "Model.field.*`exclude`"),
        (*model(list | None, Field(None, exclude=True), field=[1]), "Model.field.*`exclude`"),
        (*model(float, Field(0.0, exclude=True), field=1.5), "Model.field.*`exclude`"),
        (*model(set, Field(set(), exclude=True), field={"hidden"}), "Model.field.*`exclude`"),
        (*model(str, Field("", serialization_alias="f"), field="hidden"), "field.*alias"),
        (dict[str, SecretStr], {"hidden": SecretStr("hidden")}, "get_secret_value"),
        (dict[str, Any], {"a": {SecretStr("hidden")}}, "get_secret_value"),
        (list[Any], [model(SecretStr, Field(alias="f"), f="hidden")[1]], "get_secret_value"),
        (dict[str, Any], {"hidden": math.inf}, "inf or nan.*None or a text"),
        (dict[str, Any], nested(210), "^the value is nested too deeply.*200 levels"),
        (dict[str, Any], nested(2_000), "nested too deeply.*200 levels"),
    ],
)
def test_a_wrong_value_is_refused_with_its_field_and_the_remedy(way, hint, value, named):
    with pytest.raises(InvalidArgumentError, match=named) as raised:
        way(hint, value)
    assert "hidden" not in raised.value.message


@EVERY_WAY
def test_a_value_just_below_the_limit_of_nesting_arrives(way):
    assert way(dict[str, Any], nested(199)) == nested(199)


@pytest.mark.parametrize("way", [as_argument, as_result])
def test_a_value_that_its_own_annotation_can_not_read_is_refused(way):
    with pytest.raises(InvalidArgumentError, match=r"field: Field required.*use `alias`"):
        way(*model(int, Field(serialization_alias="f"), field=1))


@pytest.mark.parametrize(
    ("hint", "value", "named", "remedy"),
    [
        (Approved, DETAILED, "Detailed.quote is lost", "in the annotation"),
        (Turn, {"role": "", "content": "", "hidden": 1}, "is lost", "in the annotation"),
        (list[datetime], [LESSON], "time zone", r"astimezone\(UTC\)"),
    ],
)
def test_what_is_not_declared_stops_an_argument_but_no_finished_work(hint, value, named, remedy):
    with pytest.raises(InvalidArgumentError, match=f"{named}.*{remedy}"):
        as_argument(hint, value)
    _, [warning] = send(as_result, hint, value)
    assert named in warning
    assert "hidden" not in warning


@EVERY_WAY
@pytest.mark.parametrize(
    ("hint", "value", "expected"),
    [
        (Sequence[int] | None, (1,), [1]),
        (Turn, {"content": "a", "role": "b"}, {"role": "b", "content": "a"}),
        (str, type("SafeText", (str,), {})("a"), "a"),
        (int, HTTPStatus.OK, 200),
        (dict[str, int], Counter("aab"), {"a": 2, "b": 1}),
        (dict[str, list[int]], defaultdict(list, a=[1]), {"a": [1]}),
        (datetime, datetime(2027, 1, 2, tzinfo=ZoneInfo("UTC")), datetime(2027, 1, 2, tzinfo=UTC)),
    ],
)
def test_a_harmless_change_gets_no_warning(way, hint, value, expected):
    assert send(way, hint, value) == (expected, [])


@EVERY_WAY
def test_an_object_under_any_arrives_as_its_json_with_one_warning(way):
    received, [warning] = send(way, *model(Any, field=DAY))
    assert (received.field, "Model.field, date arrives as str" in warning) == ("2026-01-02", True)


@dataclasses.dataclass(frozen=True, slots=True)
class Plan:
    lessons: tuple[datetime, ...]


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (datetime, LESSON),
        (datetime, datetime(2027, 10, 31, 2, 30, fold=1, tzinfo=OSLO)),  # clocks repeat this hour
        (datetime, datetime(2027, 3, 28, 2, 30, tzinfo=OSLO)),  # and skip this one
        (Plan, Plan((LESSON, LESSON.replace(tzinfo=ROME)))),
        (dict[datetime, set[datetime]], {LESSON: {LESSON.replace(tzinfo=ROME)}}),
        (Any, Page[datetime](items=[LESSON])),
    ],
)
def test_a_step_keeps_the_zone_of_each_time(hint, value):
    received, warnings = send(as_step, hint, value)
    assert (repr(received), warnings) == (repr(value), [])


def test_a_time_with_only_an_offset_gets_no_zone_from_an_equal_one():
    fixed = LESSON.astimezone(timezone(timedelta(hours=1)))
    first, second = as_step(list[datetime], [fixed, LESSON])
    assert (isinstance(first.tzinfo, ZoneInfo), second.tzinfo) == (False, OSLO)


def test_a_zone_that_the_worker_lacks_is_named():
    entry = step_codec(datetime).store(LESSON)
    entry["zones"] = {LESSON.isoformat(): ["Europe/Nowhere"]}
    with pytest.raises(InvalidArgumentError, match="Europe/Nowhere; install tzdata"):
        step_codec(datetime).load(entry)


def test_a_private_attribute_is_not_stored():
    value = Computed(day=DAY)
    value._cache = "hidden"
    received, [warning] = send(as_step, Computed, value)
    assert (received._cache, "Computed._cache is lost" in warning) == ("", True)


@pytest.mark.parametrize(
    ("hint", "value", "named"),
    [
        (Approved | None, DETAILED, "Detailed.quote is lost"),
        (*model(pydantic.Base64Bytes, field=b"/w=="), "Model.field changes"),
        (*model(str, Field("", validation_alias="f"), f="a"), "field"),
        (*model(Annotated[int, pydantic.AfterValidator(lambda n: n + 1)], field=1), "Model.field"),
    ],
)
def test_a_step_keeps_what_an_argument_loses(hint, value, named):
    with pytest.raises(InvalidArgumentError, match=named):
        as_argument(hint, value)
    received, warnings = send(as_step, hint, value)
    assert (received, received.model_fields_set, warnings) == (value, value.model_fields_set, [])


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Approved | Rejected, REJECTED),
        (list[Approved] | list[Rejected], [REJECTED]),
        (dict[str, Review], {"a": Review(REJECTED)}),
        (Page[Approved | Rejected], Page(items=[REJECTED])),
        (Page[str] | Page[date], Page[date](items=[DAY])),
        (list[Box[str] | Box[date]], [Box(DAY)]),
        (Box[str | date], Box(DAY)),
        (str | date, DAY),
        (dict[int | str, int], {1: 1}),
        (list[int] | set[int], {1}),
        (
            create_model("Said", role=(str, ...), content=(str, ...)) | Turn,
            Turn(role="", content=""),
        ),
    ],
)
def test_another_member_of_a_union_is_refused_with_the_remedy(hint, value):
    with pytest.raises(InvalidArgumentError, match=r"arrives as .*kind: Literal"):
        as_argument(hint, value)


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Approved | Rejected, REJECTED),
        (tuple[date, Review], (DAY, Review(REJECTED))),
        (T, Page[Approved](items=[DETAILED])),
        (T, Page[date](items=[DAY])),
        (T, pydantic.RootModel[Approved](DETAILED)),
        (T, pydantic.RootModel[list[Approved]]([DETAILED])),
        (list[TypeVar("Model", bound=BaseModel)], [REJECTED, DETAILED]),
        (BaseModel, REJECTED),
        (Any, {"b": [REJECTED, 1], "a": Computed(day=DAY)}),
        (Any, model(int, field=1)[1]),
    ],
)
def test_a_step_keeps_the_class_of_each_model(hint, value):
    codec = step_codec(hint)
    assert send(lambda *_: codec.load(codec.store(value)), hint, value) == (value, [])
    assert repr(as_step(hint, value)) == repr(value)


def test_a_generic_member_of_a_union_is_accepted_if_its_items_stay_the_same():
    assert as_argument(Page[str] | Page[date], Page[date](items=[])).items == []
    assert as_argument(Box[str] | Box[date], Box("a", notes=DAY)) == Box("a", str(DAY))


@pytest.mark.parametrize("hint", [Turn, Box[Turn], Page[Turn]])
def test_a_result_may_have_more_keys_than_a_typed_dict_in_a_generic_class(hint):
    def value(**more):
        turn = {"role": "", "content": "", **more}
        return {Turn: turn, Box[Turn]: Box(turn)}.get(hint) or hint.model_construct(items=[turn])

    assert as_result(hint, value(more=1)) == value()


@EVERY_WAY
@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (UUID, type("DriverUUID", (UUID,), {})(int=5)),
        (datetime, type("FrozenTime", (datetime,), {})(2027, 1, 2)),
        (PurePath, Path("a")),
        (pydantic.AnyUrl, pydantic.HttpUrl("http://localhost/")),
    ],
)
def test_a_subclass_of_a_simple_value_arrives_as_that_value(way, hint, value):
    received, warnings = send(way, hint, value)
    assert (str(received), warnings) == (str(value), [])


def test_a_model_does_not_arrive_as_another_one_inside_a_generic_model():
    with pytest.raises(InvalidArgumentError, match="Rejected arrives as Approved"):
        as_result(Page[Approved] | Page[Rejected], Page[Rejected](items=[REJECTED]))


def test_a_step_tells_classes_with_the_same_name_and_fields_apart():
    values = [model(date, field=DAY)[1], model(str, field=str(DAY))[1]]
    assert [as_step(Any, each).field for each in values] == [DAY, str(DAY)]


def test_the_annotation_wins_over_a_class_that_does_not_fit():
    entry = step_codec(Approved).store(DETAILED)
    assert step_codec(Rejected).load(entry) == REJECTED
    assert step_codec(Approved).load({"value": entry["value"]}) == Approved(reason="hidden")
    with pytest.raises(InvalidArgumentError, match="verdict: Field required"):
        step_codec(Review).load(entry)
    with pytest.raises(InvalidArgumentError, match="does not fit"):
        step_codec(Approved).store(REJECTED.reason)


def test_a_changed_parameter_wins_over_the_stored_class():
    entry = step_codec(Page[Approved]).store(Page[Approved](items=[DETAILED]))
    assert step_codec(Page[Rejected]).load(entry).items == [REJECTED]


def test_an_annotated_class_may_be_renamed():
    kind, value = model(int, 5)
    entry = step_codec(kind).store(value)
    entry["models"]["class"] = "gone:Model"
    assert step_codec(kind).load(entry) == value


def test_a_generic_model_needs_its_parameters_only_for_what_is_not_a_model():
    def load_without_parameters(value):
        entry = step_codec(T).store(value)
        entry["models"]["class"] = "gone:Page[Item]"
        return step_codec(T).load(entry)

    assert load_without_parameters(Page[Rejected](items=[REJECTED])).items == [REJECTED]
    with pytest.raises(InvalidArgumentError, match="is not loaded"):
        load_without_parameters(Page[date](items=[DAY]))


class Plugin(BaseModel):
    reason: pydantic.ImportString[Any]


@pytest.mark.parametrize("name", ["this:Model", "builtins:dict", f"{__name__}:Plugin"])
def test_stored_data_imports_nothing_and_selects_only_models(name):
    entry = step_codec(Approved | Rejected).store(Rejected(reason="this"))
    entry["models"]["class"] = name
    with pytest.raises(InvalidArgumentError, match=r"is not loaded|ImportString"):
        step_codec(Approved | Rejected).load(entry)
    assert "this" not in sys.modules


def test_a_long_list_names_its_class_once():
    assert json.dumps(step_codec(Any).store([REJECTED] * 100)).count("Rejected") == 1

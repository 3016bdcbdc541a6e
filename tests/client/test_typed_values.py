"""A value arrives unchanged, or a warning or an error says that it does not."""

import dataclasses
import json
import re
import sys
from collections import OrderedDict, deque
from collections.abc import Iterable, Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from ipaddress import IPv4Address
from pathlib import Path
from typing import Annotated, Any, Generic, Literal, NamedTuple, TypeVar
from unittest import mock
from uuid import UUID
from zoneinfo import ZoneInfo

import pydantic
import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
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


class Page(BaseModel, Generic[T]):
    items: list[T]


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


@pytest.mark.parametrize("way", [as_argument, as_step])
@pytest.mark.parametrize(
    ("hint", "value", "named"),
    [
        (*model(SecretStr, field="hidden"), "Model.field"),
        (*model(str, Field("", serialization_alias="f"), field="hidden"), "Model.field"),
        (*model(str, Field("", exclude=True), field="hidden"), "Model.field"),
        (*model(Any, field=DAY), "Model.field, date arrives as str"),
        (dict[str, SecretStr], {"hidden": SecretStr("hidden")}, "the value changes"),
        (Sequence[int] | None, (1,), "tuple arrives as list"),
        (Turn, {"content": "hidden", "role": ""}, "order of its keys"),
        (datetime, datetime(2026, 1, 2, tzinfo=ZoneInfo("Europe/Oslo")), "time zone"),
    ],
)
def test_a_loss_gets_one_warning_without_the_value(way, hint, value, named):
    _, [warning] = send(way, hint, value)
    assert named in warning
    assert "hidden" not in warning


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
        (*model(str | None, None), "Model.field is unset"),
        (*model(str, Field("", validation_alias="f"), f="a"), "Model.field changes"),
        (*model(Annotated[int, pydantic.AfterValidator(lambda n: n + 1)], field=1), "Model.field"),
    ],
)
def test_a_step_keeps_what_an_argument_loses(hint, value, named):
    assert named in send(as_argument, hint, value)[1][0]
    received, warnings = send(as_step, hint, value)
    assert (received, received.model_fields_set, warnings) == (value, value.model_fields_set, [])


def test_the_warning_for_an_unset_field_says_when_it_matters():
    _, [warning] = send(as_argument, *model(str | None, None))
    assert "only if the receiver uses exclude_unset" in warning
    assert "unchanged" not in warning


def test_json_that_only_another_program_can_read_is_sent_with_a_warning():
    kind, value = model(int, Field(serialization_alias="f"), field=1)
    data, [warning] = send(lambda hint, each: _codec.TypedCodec(hint).encode(each), kind, value)
    assert data == b'{"f":1}'
    assert "field: Field required" in warning


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (Approved | Rejected, REJECTED),
        (list[Approved] | list[Rejected], [REJECTED]),
        (dict[str, Review], {"a": Review(REJECTED)}),
        (Page[Approved | Rejected], Page(items=[REJECTED])),
        (str | date, DAY),
        (dict[int | str, int], {1: 1}),
        (list[int] | set[int], {1}),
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


# Each case is an annotation with a strategy for its values.
TEXTS = st.sampled_from(["", "b", "a", "é", "1", "red", "2026-01-02"])
KEYS = [(int, st.integers()), (str, TEXTS), (date, st.dates()), (UUID, st.uuids())]
EXACT = [
    *KEYS,
    (bool, st.booleans()),
    (float, st.floats(allow_nan=False, allow_infinity=False)),
    (Decimal, st.decimals(0, 9, places=2)),
    (Color, st.just(Color.RED)),
    (Literal["a"], st.just("a")),
    (Approved, st.builds(Approved, reason=TEXTS)),
    (Rejected, st.just(REJECTED)),
]
LOSSY = [
    (Approved, st.just(DETAILED)),
    (Any, st.sampled_from([DAY, (1,), {2: 1, 1: 2}, REJECTED, Color.RED, 1])),
    (SecretStr, st.just(SecretStr("hidden"))),
]


@st.composite
def cases(draw, leaves, has_unions, depth=3):
    forms = ["leaf", "list", "tuple", "dict", "model", "dataclass", *["union"] * 3 * has_unions]
    if not depth or (form := draw(st.sampled_from(forms))) == "leaf":
        return draw(st.sampled_from(leaves))
    hint, values = draw(inner := cases(leaves, has_unions, depth - 1))
    if form == "list":
        return list[hint], st.lists(values, min_size=1, max_size=2)
    if form == "tuple":
        return tuple[hint], st.tuples(values)
    if form == "dict":
        key, keys = draw(st.sampled_from(KEYS))
        return dict[key, hint], st.dictionaries(keys, values, min_size=2, max_size=3)
    if form == "union":
        other, other_values = draw(inner)
        return hint | other, other_values | values
    if form == "model":
        kind = create_model(f"Model{next(NUMBERS)}", field=(hint, ...))
        return kind, values.map(lambda each: kind.model_construct(field=each))
    kind = dataclasses.make_dataclass(f"Data{next(NUMBERS)}", [("field", hint)])
    return kind, values.map(kind)


NUMBERS = iter(range(sys.maxsize))


@pytest.mark.parametrize("way", [as_argument, as_step])
@pytest.mark.parametrize(
    ("leaves", "has_unions"), [(EXACT, False), (EXACT, True), (LOSSY + KEYS, True)]
)
@settings(max_examples=60)
@given(data=st.data())
def test_any_value_arrives_unchanged_or_is_reported(way, leaves, has_unions, data):
    hint, values = data.draw(cases(leaves, has_unions))
    value = data.draw(values)
    try:
        received, warnings = send(way, hint, value)
    except InvalidArgumentError:
        assert has_unions
        if leaves is EXACT:  # the refusal was necessary
            adapter = pydantic.TypeAdapter(hint)
            assert repr(adapter.validate_json(adapter.dump_json(value))) != repr(value)
        return
    is_unchanged = received == value and repr(received) == repr(value)
    assert len(warnings) == (0 if is_unchanged else 1)
    assert is_unchanged or leaves is not EXACT
    assert "hidden" not in str(warnings)

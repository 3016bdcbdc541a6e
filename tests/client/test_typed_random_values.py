"""Random values of random types go through a flow. Each arrives equal, or its sender refuses it."""

import asyncio
import dataclasses
import itertools
import math
import os
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any, Literal, NamedTuple
from uuid import UUID

import pydantic
import pytest
from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from pydantic import BaseModel, Field, RootModel, SecretStr, create_model
from typing_extensions import TypedDict

from gaia_grpc.app import App, Signal, step
from gaia_grpc.client import Fail
from gaia_grpc.errors import InvalidArgumentError
from tests.client.test_typed_values import DETAILED, OSLO, REJECTED, Approved, Color, Rejected

# Each case is an annotation with a strategy for its values.
TEXTS = st.sampled_from(["", "b", "a", "é", "1", "red", "2026-01-02", '\t"a": \t'])
KEYS = [(int, st.integers()), (str, TEXTS), (date, st.dates()), (UUID, st.uuids())]
TIMES = (datetime.fromisoformat("2027-03-27"), datetime.fromisoformat("2027-11-01"))
EXACT = [
    *KEYS,
    (bool, st.booleans()),
    (float, st.floats(allow_nan=False, allow_infinity=False)),
    (Decimal, st.decimals(0, 9, places=2)),
    (datetime, st.datetimes(*TIMES, timezones=st.sampled_from([None, UTC]))),
    (Color, st.just(Color.RED)),
    (Literal["a"], st.just("a")),
    (Approved, st.builds(Approved, reason=TEXTS)),
    (Rejected, st.just(REJECTED)),
    (Any, st.sampled_from([1, None, [1.5], {"b": 1, "a": {}}])),
]
Hiding = create_model("Hiding", text=(str, Field("", exclude=True)))
WRONG = [
    (SecretStr, st.just(SecretStr("hidden"))),
    (Hiding, st.sampled_from([Hiding(text="hidden"), Hiding()])),
    (float, st.sampled_from([math.inf, math.nan])),
    (Any, st.sampled_from([[-math.inf], SecretStr("hidden")])),
]
UNDECLARED = [
    (Approved, st.just(DETAILED)),
    (datetime, st.datetimes(*TIMES, timezones=st.just(OSLO))),
]
"""A result arrives without the subclass and the zone."""
NUMBERS = itertools.count()
FORMS = ["leaf", "list", "tuple", "dict", "root", "dataclass", "typed dict", "named tuple"]


@st.composite
def cases(draw, leaves, has_unions, depth=3):
    forms = [*FORMS, *["model"] * 3, *["union"] * 3 * has_unions]
    if not depth or (form := draw(st.sampled_from(forms))) == "leaf":
        return draw(st.sampled_from(leaves))
    if form == "union":  # `Any` at any depth means plain JSON for the other member's values too
        leaves = [each for each in leaves if each[0] is not Any]
    hint, values = draw(inner := cases(leaves, has_unions, depth - 1))
    name = f"Class{next(NUMBERS)}"
    match form:
        case "list":
            return list[hint], st.lists(values, min_size=1, max_size=2)
        case "tuple":
            return tuple[hint], st.tuples(values)
        case "dict":
            key, keys = draw(st.sampled_from(KEYS))
            return dict[key, hint], st.dictionaries(keys, values, min_size=2, max_size=3)
        case "union":
            other, other_values = draw(inner)
            return hint | other, other_values | values
        case "root":
            return RootModel[hint], values.map(RootModel[hint].model_construct)
        case "dataclass":
            kind = dataclasses.make_dataclass(name, [("field", hint), ("note", str, "")])
            return kind, st.builds(kind, values, TEXTS)
        case "typed dict":
            return TypedDict(name, {"field": hint}), st.fixed_dictionaries({"field": values})
        case "named tuple":
            return (kind := NamedTuple(name, [("field", hint)])), values.map(kind)
    return draw(models(name, hint, values))


@st.composite
def models(draw, name, hint, values):
    """Its optional fields sort before and after `field`, and share their names with others'."""
    default, alias = draw(st.sampled_from([None, "", "a"])), draw(st.sampled_from([None, "Z"]))
    kind = create_model(
        name,
        __config__=draw(st.sampled_from([{}, {"extra": "allow"}, {"extra": "forbid"}])),
        field=(hint, ...),
        before=(str | None, default),
        later=(list[int], Field(default_factory=list, alias=alias)),
    )
    optional = {"before": st.sampled_from([None, "", "a"]), alias or "later": st.lists(st.just(1))}
    fields = st.fixed_dictionaries({"field": values}, optional=optional)
    return kind, fields.map(lambda each: kind.model_construct(**each))


def described(value):
    """Returns all that a receiver can observe, which is more than `==` compares."""
    if isinstance(value, RootModel):
        return "root", described(value.root)
    if isinstance(value, BaseModel):
        return type(value), described(sorted(vars(value).items())), value.model_fields_set
    if dataclasses.is_dataclass(value):
        return type(value), described(vars(value))
    if isinstance(value, list | tuple):
        return type(value), [described(each) for each in value]
    if isinstance(value, dict):
        return dict, described(list(value.items()))
    if isinstance(value, datetime):
        return value.isoformat(), getattr(value.tzinfo, "key", None)
    return type(value), value.get_secret_value() if isinstance(value, SecretStr) else repr(value)


async def through(place, hint, value):
    """Returns what each run of a flow has got, or else the result."""
    app, signal, received = App(), Signal("value", hint), []

    async def make(_: None = None) -> hint:
        return value

    @app.task("take")
    async def take(argument: hint) -> None:
        received.append(argument)

    @app.flow("flow")
    async def flow(_: None) -> None:
        if place == "step":
            received.append(await step("make", make))
        elif place == "signal":
            received.append(await signal.wait(timeout=1))
        await take.map("replay", [value] * (place == "child"))
        await App().task("nothing")(nothing).map("wait", [None])

    if place == "result":
        return [await app.task("make")(make).local(None)]
    if place == "argument":
        await take.local(value)
    else:
        await flow.local(None, signals={signal: value} if place == "signal" else {})
    return received


async def nothing(_: None) -> None:
    pass


@pytest.mark.parametrize("place", ["argument", "child", "step", "signal", "result"])
@pytest.mark.parametrize("is_lossy", [False, True])
@settings(
    max_examples=150 if os.environ.get("GAIA_LONG") else 12, deadline=None, phases=[Phase.generate]
)
@given(data=st.data())
def test_a_value_arrives_equal_or_is_refused(place, is_lossy, data):
    lossy = [*WRONG, *KEYS, *UNDECLARED * (place != "result")]
    has_unions = data.draw(st.booleans())
    hint, values = data.draw(cases(lossy if is_lossy else EXACT, has_unions))
    value = data.draw(values)
    try:
        received = asyncio.run(through(place, hint, value))
    except (InvalidArgumentError, Fail) as refusal:
        text = str(refusal)
        assert "hidden" not in text
        if not is_lossy:  # the refusal was necessary
            adapter = pydantic.TypeAdapter(hint)
            copy = adapter.validate_json(adapter.dump_json(value, by_alias=True))
            assert has_unions
            assert described(copy) != described(value)
    else:
        assert received
        assert [described(each) for each in received] == [described(value)] * len(received)

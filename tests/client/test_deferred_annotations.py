"""Annotations that name what only a type checker imports work, or are refused before any work."""

import sqlite3
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import TYPE_CHECKING, TypedDict
lazy from fractions import Fraction

import pytest
from pydantic import BaseModel

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail
from gaia_grpc.client._worker._task_handler import TaskHandler
from gaia_grpc.errors import ConfigError

if TYPE_CHECKING:
    from school import Unknown


class Verdict(StrEnum):
    PASSED = "passed"


@dataclass
class Sheet:
    line: Line


@dataclass
class Line:
    points: int


@dataclass
class UnknownField:
    field: Unknown


class UnknownInModel(BaseModel):
    field: Unknown


class UnknownKey(TypedDict):
    field: Unknown


async def through_step(function, store=None):
    found = []

    @App().task("grade")
    async def grade(_: None) -> None:
        found.append(await step("load", function, None))

    await grade.local(None, {} if store is None else store)
    return found[0]


@pytest.mark.parametrize(
    ("hint", "value"),
    [
        (dict[int, float], {17: 9.5}),
        (Verdict, Verdict.PASSED),
        (Sheet, Sheet(Line(3))),
    ],
)
async def test_a_step_keeps_its_type_whatever_its_parameters_name(hint, value):
    def unknown_class(database: Unknown) -> hint:
        return value

    def unknown_attribute(database: sqlite3.Unknown) -> hint:
        return value

    for function in (unknown_class, unknown_attribute):
        store = {}
        for _ in ("the first run", "the replay"):
            assert repr(await through_step(function, store)) == repr(value)


async def test_a_step_keeps_a_type_that_is_imported_lazily():
    def third(_: Unknown) -> Fraction:
        return Fraction(1, 3)

    assert await through_step(third) == Fraction(1, 3)


def whole(_) -> Unknown:
    pytest.fail("it ran")


def part(_) -> dict[int, Unknown | None]:
    pytest.fail("it ran")


def attribute(_) -> sqlite3.Unknown:
    pytest.fail("it ran")


def in_field(_: None) -> UnknownField:
    pytest.fail("it ran")


def in_model(_: None) -> UnknownInModel:
    pytest.fail("it ran")


async def in_key(_: None) -> list[UnknownKey]:
    pytest.fail("it ran")


@pytest.mark.parametrize("function", [whole, part, attribute, in_field, in_model, in_key])
async def test_a_step_with_an_unknown_result_fails_by_name_before_it_runs(function):
    with pytest.raises(Fail, match=r"step 'load' can't use its return annotation.*'Unknown'.*lazy"):
        await through_step(function)


async def test_a_step_whose_annotations_raise_fails_before_it_runs():
    def load(_: "Line" | None) -> dict[int, int]:  # noqa: UP037 - the mistake
        pytest.fail("it ran")

    with pytest.raises(Fail, match=r"step 'load'.*unsupported operand"):
        await through_step(load)


async def test_a_stored_step_is_read_also_if_its_result_is_unknown():
    store = {}
    await through_step(lambda _: [1], store)
    assert await through_step(whole, store) == [1]


@pytest.mark.parametrize("function", [in_field, in_model, in_key])
async def test_a_task_with_an_unknown_field_in_its_result_fails_before_it_runs(function):
    with pytest.raises(Fail, match=r"in a field of .*'Unknown' is not defined"):
        await App().task("grade")(function).local(None)


def test_a_task_with_an_unknown_argument_is_refused_by_name():
    def grade(essay: Unknown) -> None: ...

    with pytest.raises(ConfigError, match=r"annotation for essay.*'Unknown'"):
        App().task("grade")(grade)


async def test_with_the_future_import_annotations_are_resolved_one_by_one():
    names = {}
    exec(
        "from __future__ import annotations\n"
        "def known(database: Unknown) -> dict[int, float]: return {17: 9.5}\n"
        "def unknown(database) -> Unknown: return [1]\n",
        names,
    )
    assert await through_step(names["known"]) == {17: 9.5}
    assert await through_step(names["unknown"]) == [1]


async def test_hooks_and_handlers_may_name_unknown_classes():
    app = App()

    @app.around_attempt
    def timed(job: Unknown) -> Unknown:
        yield

    @app.lifespan
    async def opened() -> Unknown:
        yield

    async def handle(job: Unknown) -> Unknown: ...

    async def lacks_the_job() -> Unknown: ...

    assert TaskHandler(handle, wants_task=False).mistake == ""
    assert "job" in TaskHandler(lacks_the_job, wants_task=False).mistake


class Score(TypedDict):
    points: int


class Dated(TypedDict):
    day: date


@pytest.mark.parametrize(
    ("hint", "stored"),
    [
        (Score, {"points": 3, "undeclared": 1}),
        (Score, {"points": None}),
        (Score, {"points": "3"}),
        (list[Score], [{}]),
        (UnknownKey, {"field": 1}),
    ],
)
async def test_a_typed_dict_that_python_3_11_stored_unchecked_keeps_its_value(hint, stored):
    def load(_) -> hint:
        pytest.fail("it ran")

    store = {}
    await through_step(lambda _: stored, store)  # as there, without an annotation
    assert await through_step(load, store) == stored


async def test_a_typed_dict_that_was_checked_follows_its_annotation():
    def dated(_) -> Dated:
        return {"day": date(2027, 1, 9)}

    def changed(_) -> Score:
        pytest.fail("it ran")

    store = {}
    await through_step(dated, store)
    with pytest.raises(Fail, match="read the stored value again"):
        await through_step(changed, dict(store))
    of_last_release = {"checkpoint": store["checkpoint"].replace(b',"typed":1', b"")}
    assert of_last_release["checkpoint"] != store["checkpoint"]
    for each in (store, of_last_release):
        assert await through_step(dated, each) == {"day": date(2027, 1, 9)}

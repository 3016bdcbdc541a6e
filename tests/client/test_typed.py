"""Typed tasks without a cluster: encodings, `local`, and mistakes."""

import asyncio
import re
import subprocess
import sys
from dataclasses import dataclass
from datetime import date
from functools import partial
from pathlib import Path

import pydantic
import pytest
from gaia.task.v1.task_pb2 import NewTask

import gaia_grpc.app
from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, current_job
from gaia_grpc.client._typed.values._codec import TypedCodec
from gaia_grpc.errors import (
    ConfigError,
    FailedPreconditionError,
    InvalidArgumentError,
    TaskFailedError,
    UndecodableError,
)


@dataclass
class Scan:
    image: bytes
    day: date


class Essay(pydantic.BaseModel):
    text: str = pydantic.Field(alias="Text")

    @pydantic.field_validator("text")
    @classmethod
    def check(cls, text):
        if "secret" in text:
            raise ValueError(text)
        return text


def test_the_public_names_are_pinned():
    assert gaia_grpc.app.__all__ == [
        *("After", "App", "ChatView", "Dialog", "FlowCheck", "FlowGroup", "Mailbox", "OpenTurn"),
        *("OpenWait", "Signal", "SignalWait", "Task", "TaskHandle", "TaskStatus", "Turn"),
        *("patched", "retrying", "sleep", "step"),
    ]


@pytest.mark.parametrize(
    ("hint", "value", "data"),
    [
        (Scan, Scan(b"\x80", date(2026, 1, 2)), b'{"day":"2026-01-02","image":"gA=="}'),
        (Essay, Essay(Text="é"), '{"Text":"é"}'.encode()),
        (NewTask, NewTask(task_type="a", delay={"seconds": 1}), b'{"delay":"1s","taskType":"a"}'),
        (list[NewTask | None], [NewTask(priority=1), None], b'[{"priority":1},null]'),
        (dict[int, tuple[int, ...]], {1: (2,)}, b'{"1":[2]}'),
        (type(None), None, b"null"),
    ],
)
def test_a_value_is_plain_json(hint, value, data):
    assert TypedCodec(hint).encode(value) == data
    assert TypedCodec(hint).decode(data) == value


@pytest.mark.parametrize(
    ("hint", "data", "named"),
    [
        (Essay, b'{"Text":"secret"}', "Text: value error"),
        (list[Scan], b'[{"day":"secret"}]', "0.image: Field required; 0.day"),
        (NewTask, b'{"priority":"secret"}', "priority is invalid"),
        (NewTask, b'"secret"', "should be an object"),
        (Essay, b"secret", "json invalid"),
    ],
)
def test_an_error_names_the_field_but_not_its_value(hint, data, named):
    with pytest.raises(UndecodableError, match=named) as raised:
        TypedCodec(hint).decode(data)
    assert "secret" not in str(raised.value)


def test_a_wrong_argument_is_refused_by_its_caller():
    with pytest.raises(InvalidArgumentError, match=r"Scan; check day$"):
        TypedCodec(Scan).encode(Scan(b"", "secret"))


def test_a_wrong_declaration_is_refused():
    for function, text in ((lambda: 0, "one argument"), (lambda essay: 0, "annotation for essay")):
        with pytest.raises(ConfigError, match=text):
            App().task("grade")(function)
    with pytest.raises(ConfigError, match="name the task"):
        App().task(print)
    with pytest.raises(ConfigError, match="spec"):
        App().schedule("nightly", invert, every=5)


async def test_a_second_local_run_is_a_retry():
    calls, store = [], {}

    def read(text: Unknown) -> Essay:  # noqa: F821 - as under TYPE_CHECKING
        calls.append(text)
        current_job().write(text)
        return Essay(Text=text)

    @App().task("grade")
    async def grade(text: str) -> Essay:
        return await step("read", partial(read, text))

    assert await grade.local("ice", store) == await grade.local("ice", store) == Essay(Text="ice")
    assert (calls, store["output"]) == (["ice"], "ice")
    read.__annotations__ = {"return": Scan}
    with pytest.raises(Fail, match=r"step 'read'.*read the stored value again, and requeue"):
        await grade.local("ice", store)


app = App()


@app.task("invert")
def invert(number: int) -> float:
    return 1 / number


async def test_a_local_flow_gets_errors_in_order_and_runs_again_after_each_wait():
    runs = []

    @App().flow("all")
    async def flow(numbers: list[int]) -> list[float | str]:
        runs.append(1)
        async with asyncio.TaskGroup() as group:
            first = group.create_task(invert.map("a", numbers))
        found = first.result() + await invert.map("b", [4])
        return [each.error_type if isinstance(each, TaskFailedError) else each for each in found]

    assert await flow.local([2, 0]) == [0.5, "ZeroDivisionError", 0.25]
    assert len(runs) == 3


async def twice():
    await step("a", int)
    await step("a", int)


async def raise_the_error_of_a_child():
    raise (await invert.map("a", [0]))[0]


async def test_a_plain_task_has_no_steps_and_a_local_one_no_cluster():
    @App().task("plain")
    def plain(enqueues: bool) -> None:
        _ = invert.enqueue_blocking(1) if enqueues else step("a", int)

    with pytest.raises(Fail, match="only in an async function"):
        await plain.local(False)
    with pytest.raises(FailedPreconditionError, match="calls no cluster"):
        await plain.local(True)


NUMBERS = [1, 2]


@pytest.mark.parametrize(
    ("body", "text"),
    [
        (twice, "used twice"),
        (raise_the_error_of_a_child, "ZeroDivisionError"),
        (lambda: invert.handle("t-1").result(), "task.map"),
        (lambda: step("a", invert, 1), "task.map"),
        (lambda: step("a", lambda: Scan(b"", date.min)), "return annotation"),
        (lambda: step("a", lambda: "x" * (1 << 20)), "1 MiB"),
        (lambda: step("a", invert.map, "b", [1]), "outside its steps"),
        (lambda: invert.map("a", NUMBERS.reverse() or NUMBERS), "differs from .* an earlier run"),
        (lambda: invert.map("a", range(10_001)), "10,000 children"),
    ],
)
async def test_a_mistake_fails_without_a_retry(body, text):
    @App().flow("wrong")
    async def wrong(_: None) -> None:
        await body()

    with pytest.raises(Fail, match=text):
        await wrong.local(None)


MISTAKES = """
from dataclasses import dataclass
from gaia_grpc.app import App, step

app = App()
@dataclass
class Essay:
    text: str
async def count(text: str) -> int:
    return len(text)
@app.task("grade")
async def grade(essay: Essay) -> Essay:
    await step("a", count, essay.txet)  # wrong
    await step("b", count, await step("c", count, essay.text))  # wrong
    return "A"  # wrong
async def call(essay: Essay) -> str:
    await grade.enqueue("text")  # wrong
    await grde.enqueue(essay)  # wrong
    await grade.enqueue(essay, prioriti=1)  # wrong
    print((await (await grade.enqueue(essay)).result()).txet)  # wrong
    print((await grade.map("all", [essay]))[0].text)  # wrong
    return grade.enqueue_blocking(essay, priority=1).result_blocking().text
"""


@pytest.mark.slow
def test_mypy_finds_each_mistake():
    pytest.importorskip("mypy")
    command = [sys.executable, "-m", "mypy", "--cache-dir=.cache/mypy-mistakes", "--config-file="]
    command += ["--follow-imports=silent", "-c", MISTAKES]
    done = subprocess.run(command, capture_output=True, text=True, cwd=Path(__file__).parents[2])
    wrong = {str(at) for at, line in enumerate(MISTAKES.split("\n"), 1) if "# wrong" in line}
    assert set(re.findall(r"<string>:(\d+): error", done.stdout)) == wrong, done

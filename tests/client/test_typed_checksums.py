"""Which changes of a step's arguments a replay notices, and which it accepts."""

import asyncio
from dataclasses import dataclass, field
from datetime import date
from functools import partial
from uuid import UUID, uuid4
from zlib import crc32

import pytest
from pydantic import BaseModel, Field

from gaia_grpc.app import sleep, step
from gaia_grpc.client._typed.values._arguments import Arguments, MovedArguments
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import lines_of
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time


class Essay(BaseModel):
    text: str
    id: UUID = Field(default_factory=uuid4)


@dataclass
class Draft:
    text: str
    id: UUID = field(init=False)

    def __post_init__(self):
        self.id = uuid4()


def marking(flow, roster):
    async def body():
        for at, each in enumerate(roster):
            await step(f"mark-{at}", flow.mark, "essay", each)
        await sleep("pause", 1)

    return body


@pytest.mark.parametrize(
    "make",
    [
        lambda number: date(2027, 1, number),
        lambda number: [0, 0, number, 0, 0],
        lambda number: Essay(text=str(number)),
        lambda number: Draft(str(number)),
    ],
    ids=["date", "short list", "model", "dataclass"],
)
async def test_swapped_arguments_are_noticed_although_their_ids_are_new(make):
    flow = Flow()
    await flow.begin(marking(flow, [make(1), make(2)]))
    await flow.assert_held(marking(flow, [make(2), make(1)]), "an argument has moved")


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ([None, "small"], ["small", "large"]),
        (["small", "large"], [None, "small"]),
        ([frozenset("a"), frozenset("b")], [frozenset("b"), frozenset("a")]),
    ],
    ids=["from None", "to None", "sets"],
)
async def test_an_argument_that_is_no_data_in_one_run_is_not_compared(old, new):
    flow = Flow()
    await flow.begin(marking(flow, old))
    await attempt(marking(flow, new), flow.store)
    assert flow.calls == []


async def test_a_stored_step_may_get_a_further_argument():
    async def body(*arguments):
        mark = await step("mark", flow.mark, *arguments)
        await sleep("pause", 1)
        return mark

    await (flow := Flow()).begin(partial(body, "ana"))
    assert (await attempt(partial(body, "ana", "large"), flow.store), flow.calls) == ("ana", [])


@in_virtual_time
async def test_a_list_that_only_a_branch_has_changed_may_be_emptied_and_used_again():
    async def ask(name, delay_s, history):
        history.append(await step(name, lambda *_: asyncio.sleep(delay_s, name), history))

    async def body():
        await asyncio.gather(ask("slow", 2, history := []), ask("quick", 1, history))
        await sleep("pause", 1)
        history.clear()
        return await step("copy", list, history)

    assert await attempt(body) == []


async def test_checksums_are_a_stored_format_and_take_room_only_for_data():
    async def body():
        await step("none", bool, None)
        await step("text", len, "é")
        await step("bytes", len, b"a")

    await attempt(body, store := {})
    stored = [{key: at[key] for key in at.keys() & {"call", "changed"}} for at in lines_of(store)]
    name = crc32(b"len")
    assert stored == [{}, {"call": [name, crc32("é".encode())]}, {"call": [name, crc32(b"a")]}]


def test_only_the_ends_and_the_length_of_a_long_history_are_read():
    first, second, longer = (
        Arguments(len, [["a", "b", *middle, "c", "d"]]).checksums
        for middle in ("x" * 9, "y" * 9, "x" * 10)
    )
    assert first == second != longer


@pytest.mark.parametrize("line", [{}, Arguments(str, ["a"]).describe()], ids=["none", "function"])
def test_a_step_without_stored_checksums_or_with_another_function_has_no_other_arguments(line):
    (moved := MovedArguments()).other_step("mark", Arguments(len, ["a"]), line)
    assert moved.changed_steps == []

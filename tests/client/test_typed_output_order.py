"""A replay writes the same bytes in the same order, also with concurrent and cancelled steps."""

import asyncio
import json
import random
from contextlib import suppress
from functools import partial
from itertools import count, pairwise

import pytest

from gaia_grpc.app import sleep, step
from gaia_grpc.client import current_job
from gaia_grpc.client._typed.stand_ins._local import advance_clock
from gaia_grpc.client.jobs import _Suspend
from tests.client.test_typed_second_runs import run_once
from tests.support.quick_run import few
from tests.support.virtual_time import in_virtual_time

SEEDS_IN_TEST = 50


async def say(*words, pause_s=1) -> None:
    for each in words:
        current_job().write(each)
        await asyncio.sleep(pause_s)


async def outputs_of(body, store, kill_s=None):
    """Returns the output of each run that was not killed. The last two only replay the body."""

    async def flow():
        await body()
        await sleep("first", 1)
        await sleep("second", 1)

    outputs = []
    while True:
        run = asyncio.create_task(run_once(flow, store))
        await asyncio.wait([run], timeout=kill_s)
        if run.cancel():
            await asyncio.wait([run])
            kill_s, outputs = None, []
            continue
        outputs.append(store["output"])
        with suppress(_Suspend):
            await run
            return outputs
        advance_clock(store)


@pytest.mark.parametrize("stop", [lambda: sleep("stop", 1.5), lambda: step("stop", say, "", "")])
@in_virtual_time
async def test_the_words_of_a_stopped_answer_stay_before_the_line_end(stop):
    async def body():
        answer = asyncio.create_task(step("answer", say, "About ", "ice", "!", pause_s=1.2))
        await stop()
        answer.cancel()
        current_job().write("\n")
        await step("next", say, "Wood")

    assert set(await outputs_of(body, {})) == {"About ice\nWood"}


@in_virtual_time
async def test_changed_words_and_a_journal_without_places_lose_no_output():
    async def body(title):
        current_job().write(title)
        await asyncio.gather(step("a", say, *"aaa"), step("b", say, *"bb", pause_s=1.1))
        await sleep("pause", 1)

    async def output_with(title):
        with pytest.raises(_Suspend):
            await run_once(lambda: body(title), store)
        return store["output"]

    store = {}
    assert [await output_with("1:"), await output_with("1:")] == ["1:ababa"] * 2
    assert await output_with("A longer title:") == "A longer title:bbaaa"
    lines = [json.loads(each) for each in store["checkpoint"].splitlines()]
    for each in lines:
        del each["spans"]
    store["checkpoint"] = "".join(json.dumps(each) + "\n" for each in lines).encode()
    assert await output_with("1:") == "1:bbaaa"


@in_virtual_time
async def test_a_step_that_new_code_lets_finish_does_not_repeat_its_old_words():
    async def body(word, timeout_s):
        with suppress(TimeoutError):
            await asyncio.wait_for(step("answer", lambda: say(word, pause_s=5)), timeout_s)
        await sleep("pause", 100)

    store = {}
    for word, timeout_s in (("old", 1), ("new", None)):
        with pytest.raises(_Suspend):
            await run_once(partial(body, word, timeout_s), store)
    assert store["output"] == "new"


@in_virtual_time
async def test_an_answer_in_many_writes_needs_no_more_room_in_the_checkpoint():
    few_writes, many_writes = {}, {}
    await outputs_of(lambda: step("answer", lambda: say("x" * 500)), few_writes)
    await outputs_of(lambda: step("answer", lambda: say(*"x" * 500, pause_s=0)), many_writes)
    assert len(many_writes["checkpoint"]) < len(few_writes["checkpoint"]) + 50


class Program:
    """Steps, nested steps, sleeps and races, which all write. The function writes between them."""

    def __init__(self, seed):
        self._draw, self._numbers = random.Random(seed), count()
        self.run = self._part(3, is_in_step=False)

    def _part(self, depth, *, is_in_step):
        draw, name = self._draw, f"p{next(self._numbers)}"
        kinds = ["say", "say", "fail", *["sleep"] * (not is_in_step)]
        kind = draw.choice(["sequence", "gather", "gather", "race", "outer"] if depth else kinds)
        is_in_step |= kind == "outer"
        depths = [draw.randrange(depth) for _ in range(draw.randint(2, 3))] if depth else []
        parts = [self._part(each, is_in_step=is_in_step) for each in depths]
        words, pause_s = [f"{name}é{at} " for at in range(draw.randint(1, 4))], draw.uniform(0, 1)

        async def speak() -> None:
            try:
                await say(*words, pause_s=pause_s)
            finally:
                current_job().write(".")
            if kind == "fail":
                raise ConnectionError

        async def together() -> None:
            await asyncio.gather(*(each() for each in parts))

        async def run():
            current_job().write(f"<{name} ")
            if kind == "sleep":
                await sleep(name, pause_s + 0.1)
            elif kind == "sequence":
                for each in parts:
                    await each()
            elif kind == "gather":
                await together()
            elif kind == "race":
                await race(parts)
            else:
                with suppress(ConnectionError):
                    await step(name, together if kind == "outer" else speak)
            current_job().write(f"{name}> ")

        return run


async def race(parts):
    branches = [asyncio.create_task(each()) for each in parts]
    try:
        await asyncio.wait(branches, return_when=asyncio.FIRST_COMPLETED)
    finally:
        for each in branches:
            each.cancel()
    current_job().write("|")


@pytest.mark.parametrize("is_killed", [False, True])
@pytest.mark.parametrize("first_seed", few(range(0, 1_000, SEEDS_IN_TEST), 1))
@in_virtual_time
async def test_each_run_begins_with_the_output_of_the_one_before(first_seed, is_killed):
    for seed in few(range(first_seed, first_seed + SEEDS_IN_TEST), 20):
        kill_s = random.Random(seed).uniform(0, 3) if is_killed else None
        outputs = await outputs_of(Program(seed).run, {}, kill_s)
        assert [each[: len(at)] for at, each in pairwise(outputs)] == outputs[:-1], seed

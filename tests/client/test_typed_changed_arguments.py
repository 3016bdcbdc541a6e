"""A step's change of an argument is never lost unnoticed, and a branch's change holds nothing."""

import asyncio
import io
import json
import logging
import random
import threading
from collections import deque
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property, partial
from unittest.mock import Mock
from uuid import uuid4

import pytest
from gaia.task.v1.task_pb2 import Task
from pydantic import BaseModel

from gaia_grpc.app import sleep, step
from gaia_grpc.client import Fail
from tests.client.test_typed_replay_paths import lines_of, store_lines
from tests.client.test_typed_waits import attempt
from tests.support.virtual_time import in_virtual_time

HELD = "the step 'fill' changes its argument 1.*functools.partial"


@dataclass
class Review:
    essay: str = "ice"
    feedback: str = ""
    parts: list = field(default_factory=list)
    _cache: str = ""


class ReviewModel(BaseModel):
    feedback: str = ""


class State:
    def __init__(self):
        self.feedback, self.lock, self.connection, self._count = "", threading.Lock(), None, 0
        self.log = logging.getLogger("state")


class Slotted:
    __slots__ = ("feedback",)


class Cached:
    @cached_property
    def words(self):
        return ["ice"]


def fill(review):
    review.feedback = "Good"


def with_cycle():
    (review := Review()).parts.append(review)
    return review


CHANGES = {
    "dataclass": (Review, fill),
    "model": (ReviewModel, fill),
    "plain object": (State, fill),
    "slots": (Slotted, fill),
    "rows": (lambda: [ReviewModel(), ReviewModel()], lambda each: fill(each[1])),
    "buffer": (io.StringIO, lambda each: each.write("Good") and None),
    "cycle": (with_cycle, fill),
    "nested": (lambda: {"ana": [Review()]}, lambda each: fill(each["ana"][0])),
    "middle of a long list": (lambda: [0] * 99, lambda each: each.__setitem__(50, 1)),
    "set": (set, lambda each: each.add("ana")),
    "deque": (deque, lambda each: each.append("ana")),
    "bytearray": (bytearray, lambda each: each.append(1)),
    "protobuf": (Task, lambda each: setattr(each, "task_id", "a")),
}


@pytest.mark.parametrize("kind", CHANGES)
async def test_local_refuses_it_at_once_and_partial_frees_the_stored_task(kind):
    async def body(is_bound):
        await (step("fill", partial(change, make())) if is_bound else step("fill", change, make()))
        await step("publish", calls.append, "publish")

    (make, change), calls, store = CHANGES[kind], [], {}
    with pytest.raises(Fail, match=HELD):
        await attempt(partial(body, False), store)
    assert calls == []
    await attempt(partial(body, True), store)
    assert calls == ["publish"]


@pytest.mark.parametrize(
    ("make", "use"),
    [
        (Review, lambda each: setattr(each, "_cache", "a")),
        (State, lambda each: setattr(each, "_count", 1)),
        (State, lambda each: setattr(each, "connection", State())),
        (State, lambda each: logging.getLogger(f"state.{id(each)}").disabled),
        (Cached, lambda each: each.words),
        (Mock, lambda each: each.send("a") and None),
    ],
    ids=["private field", "private attribute", "late connection", "logger", "cache", "mock"],
)
async def test_a_cache_or_a_client_may_change(make, use):
    async def body():
        await step("use", use, make())
        await sleep("pause", 1)
        return "done"

    assert await attempt(body) == "done"


@pytest.mark.parametrize("end", ["error", "timeout"])
@in_virtual_time
async def test_the_change_of_a_step_that_has_not_finished_counts_too(end):
    async def stream(words):
        words.append("Ice")
        await asyncio.sleep(60 if end == "timeout" else 0)
        raise TimeoutError

    async def body():
        with suppress(TimeoutError):
            await asyncio.wait_for(step("fill", stream, words := []), 1)
        await sleep("pause", 1)
        return words

    with pytest.raises(Fail, match=HELD):
        await attempt(body)


async def test_a_further_argument_hides_no_change_and_neither_does_an_older_journal():
    async def body(*others):
        await step("fill", lambda words, *_: words.append("Ice"), [], *others)

    with pytest.raises(Fail, match=HELD):
        await attempt(body, store := {})
    with pytest.raises(Fail, match=HELD):
        await attempt(partial(body, "large"), store)
    [line] = lines_of(store)
    del line["places"]
    store_lines(store, [line])
    with pytest.raises(Fail, match=HELD):
        await attempt(body, store)


@pytest.mark.parametrize("seed", range(120))
@in_virtual_time
async def test_of_branches_that_share_a_list_only_those_are_held_whose_step_changes_it(seed):
    async def ask(name, history):
        await asyncio.sleep(delays[name])
        if name == culprit:
            history.append("from the step")
        return name

    async def branch(name, history):
        history.append([await step(name, ask, name, history), uuid4(), "x" * draw.randrange(9)])

    async def body():
        history = [["x" * draw.randrange(9), uuid4()]]  # as a new field would, it varies
        await asyncio.gather(*(branch(name, history) for name in delays))
        names = json.dumps([each[0] for each in history[1:]])
        await step("publish", published.append, names)
        await sleep("pause", 1)
        return names

    draw, published = random.Random(seed), []
    delays = {name: draw.randrange(3) for name in "abcd"}
    if (culprit := draw.choice([None, *delays][: 1 + 4 * (seed % 2)])) is None:
        assert [await attempt(body)] == published
    else:
        with pytest.raises(Fail, match="changes its argument 2"):
            await attempt(body)
        assert published == []


@in_virtual_time
async def test_a_branch_that_changes_one_number_does_not_hide_the_change_of_another():
    async def count_tokens(usage):
        await asyncio.sleep(1)
        usage["tokens"] += 100

    async def count_calls(usage):
        await step("call", int)
        usage["calls"] += 1

    async def body():
        usage = {"tokens": 0, "calls": 0}
        await asyncio.gather(step("fill", count_tokens, usage), count_calls(usage))

    with pytest.raises(Fail, match=HELD):
        await attempt(body)

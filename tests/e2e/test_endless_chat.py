"""A chat lives by rounds on three secure peers, while its workers and the leaders are killed.

With GAIA_LONG=1 it has 5,000 turns. `-s` shows what its first and its last turns cost the worker.
"""

import asyncio
import os
import random
from collections import Counter
from contextlib import ExitStack, closing

import pytest

from gaia_grpc.testing import Cluster
from tests.e2e.endless_chat_app import ROUND_TURNS, answer_to, app, chat, inbox
from tests.e2e.test_node_package import add_principal
from tests.support.forked_commands import start_python
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(1_800)]
IS_LONG = bool(os.environ.get("GAIA_LONG"))
TURNS, MEASURED, KILLS = (5_000, 100, 12) if IS_LONG else (80, ROUND_TURNS, 1)
OUTPUT_KIB = 1_024 if IS_LONG else 32
"""The whole output does not fit into half of it."""
QUESTIONS = [f"q{number:04}" for number in range(TURNS)]


class Workers:
    def __init__(self, stack, client, variables):
        self._stack, self._client, self._variables = stack, client, variables
        self._process = None

    async def replace(self):
        if self._process is not None:
            self._process.kill()
            await asyncio.to_thread(self._process.wait)
            # The session would fail by itself, but only after session.failed_after.
            for each in [each async for each in self._client.sessions.list()]:
                await self._client.sessions.deregister(each.session_id)
        words = ["-m", "gaia_grpc", "worker", "tests.e2e.endless_chat_app:app"]
        process = start_python(*words, cwd=ROOT, env=os.environ | self._variables)
        self._process = self._stack.enter_context(process)
        self._stack.callback(self._process.kill)


class Student:
    def __init__(self, handle):
        self._handle, self._news = handle, asyncio.Event()
        self.shown = ""

    async def read(self):
        async for chunk in self._handle.output():
            assert not chunk.restarted
            self.shown += chunk.text
            self._news.set()

    async def send(self, *questions):
        for each in questions:
            await self._handle.send(inbox, each, message_id=each)

    async def wait_for_answer(self, question):
        async with asyncio.timeout(PATIENCE_S):
            while not self.shown.endswith(answer_to(question)):
                self._news.clear()
                await self._news.wait()

    async def take_turns(self, questions):
        """Each question wakes the flow, so the calls of a turn don't depend on timing."""
        for each in questions:
            async with asyncio.timeout(PATIENCE_S):
                while (await self._handle.status()).state != "BLOCKED":  # noqa: ASYNC110
                    await asyncio.sleep(0.01)
            await self.send(each)
            await self.wait_for_answer(each)


async def hurry_through(questions, student, cluster, workers):
    """Questions come in bursts. Each kill follows one that crosses the end of a round."""
    draw, start, kills = random.Random(1), 0, 0
    while start < len(questions):
        burst = questions[start : start + draw.randint(1, 12)]
        start += len(burst)
        await student.send(*burst)
        ends_round = any(int(each[1:]) % ROUND_TURNS == ROUND_TURNS - 1 for each in burst)
        if ends_round and kills < KILLS * start / len(questions):
            kills += 1
            await asyncio.sleep(draw.uniform(0, 0.05))
            await cluster.aio.kill(leader := await cluster.aio.leader(PATIENCE_S))
            await workers.replace()
            await cluster.aio.restart(leader)
            await student.send(*burst, QUESTIONS[0])  # a sender may retry at any time
        await student.wait_for_answer(burst[-1])
    assert kills == KILLS


def cost_of_turn(calls):
    """Returns the mean CPU seconds and bytes between these calls of one worker."""
    (_, *first), (_, *last) = calls[0], calls[-1]
    return [(float(b) - float(a)) / (len(calls) - 1) for a, b in zip(first, last, strict=True)]


async def test_each_question_is_answered_once_and_late_turns_read_no_more(monkeypatch, tmp_path):
    settings = PATIENT | {"task.max_output_kib": str(OUTPUT_KIB)}
    async with (
        Cluster(3, secure=True, settings=settings) as cluster,
        cluster.client() as client,
    ):
        monkeypatch.setenv("GAIA_CLUSTER", ",".join(cluster.addresses))
        as_caller = add_principal(cluster, tmp_path, "caller", "--task-type=chat")
        variables = {"GAIA_CREDENTIALS": add_principal(cluster, tmp_path, "worker")}
        monkeypatch.setenv("GAIA_CREDENTIALS", as_caller)
        with closing(app), ExitStack() as stack:
            workers = Workers(stack, client, variables | {"BILL": str(tmp_path / "bill")})
            await workers.replace()
            student = Student(handle := await chat.enqueue(0))
            async with asyncio.TaskGroup() as group:
                group.create_task(student.read())
                await student.take_turns(QUESTIONS[: MEASURED + 1])
                await hurry_through(
                    QUESTIONS[MEASURED + 1 : -MEASURED - 1], student, cluster, workers
                )
                await student.take_turns(QUESTIONS[-MEASURED - 1 :])
                await student.send("bye")
                assert await handle.result(timeout=PATIENCE_S) == TURNS
            status = await handle.status()
            late = "".join([each.text async for each in handle.output()])
    assert student.shown == "".join(map(answer_to, QUESTIONS))
    assert late.startswith("About")
    assert student.shown[1:].endswith(late), "a late reader gets only the newest rounds"
    assert (status.round, status.unread_messages) == (TURNS // ROUND_TURNS, 0)
    calls = [line.split() for line in (tmp_path / "bill").read_text().splitlines()]
    assert list(Counter(each[0] for each in calls)) == QUESTIONS
    assert len(calls) <= TURNS + KILLS, "only a step in flight at a kill runs again"
    first, last = cost_of_turn(calls[: MEASURED + 1]), cost_of_turn(calls[-MEASURED - 1 :])
    for name, (cpu_s, size_bytes) in {"first": first, "last": last}.items():
        print(f"the {name} {MEASURED} turns: {1_000 * cpu_s:.1f} ms, {size_bytes:,.0f} bytes each")
    assert len(answer_to("")) * ROUND_TURNS / 2 < last[1] <= 1.5 * first[1]

"""Users of schedules, streamed output, pauses and bulk actions, for chaos and soak runs."""

import asyncio
from collections import Counter, defaultdict
from datetime import datetime
from functools import partial
from itertools import count

from gaia.task.v1 import task_pb2

from gaia_grpc.client import Retry, Worker, new_task, task_filter
from gaia_grpc.errors import (
    OutcomeUnknownError,
    OverloadedError,
    ResourceExhaustedError,
    UnavailableError,
)

PREFIX = "control."
TICK, TUTOR, BAD = (PREFIX + name for name in ("tick", "tutor", "bad"))
CHUNKS = 20
CHUNK_EVERY_S = 0.05
BAD_TASKS = 60
"""More than one step of a bulk action changes."""
INCIDENT_EVERY_S = 15


def text_of(claim_token):
    return [f"{claim_token}:{number}é " for number in range(CHUNKS)]


async def retried(call):
    while True:
        try:
            return await call()
        except ResourceExhaustedError, OverloadedError, UnavailableError, OutcomeUnknownError:
            await asyncio.sleep(0.5)


class ControlUsers:
    """They work until `stopping` is set. Whatever went wrong is in `faults`."""

    def __init__(self, client, stopping, *, deletes=True):
        """A deletion makes the peers compact their logs."""
        self.faults = []
        self.counts = Counter()
        self._client = client
        self._stopping = stopping
        self._deletes = deletes
        self._ticks = defaultdict(set)

    async def run(self):
        worker = Worker(self._client, name="controls", concurrency=20)
        worker.task(TICK)(self._tick)
        worker.task(TUTOR)(self._tutor)
        worker.task(BAD)(self._bad)
        await retried(worker.start)
        try:
            async with asyncio.TaskGroup() as group:
                for user in (self._schedule(), self._ask(0), self._ask(1), self._incidents()):
                    group.create_task(user)
        finally:
            await worker.stop()

    def _expect(self, found, expected, what):
        if found != expected:
            self.faults.append(f"{what}: {found!r} instead of {expected!r}")

    async def _tick(self, job):
        due = datetime.fromisoformat(job.task.idempotency_key.partition("@")[2])
        self._ticks[int(due.timestamp())].add(job.task_id)

    async def _schedule(self):
        schedules = self._client.schedules
        template = new_task(TICK, max_retries=100)
        options = {"every": 1, "allow_overlap": True, "missed_runs": "all"}
        await retried(partial(schedules.put, TICK, template, **options, request_id="put"))
        await self._stopping.wait()
        status = (await retried(partial(schedules.pause, TICK))).schedule.status
        while sum(map(len, self._ticks.values())) < status.runs_total:  # noqa: ASYNC110
            await asyncio.sleep(0.1)
        first = min(self._ticks, default=0)
        tasks = {second: len(task_ids) for second, task_ids in self._ticks.items()}
        due = range(first, first + status.runs_total)
        self._expect(tasks, dict.fromkeys(due, 1), "tasks by due time")
        self._expect(status.skipped_total, 0, "skipped runs")
        self.counts["due_times"] = status.runs_total

    async def _tutor(self, job):
        for number, chunk in enumerate(text_of(job.claim_token)):
            job.write(chunk)
            await asyncio.sleep(CHUNK_EVERY_S)
            if job.payload and job.attempt == 1 and number == CHUNKS // 2:
                raise Retry("the model broke off", after=0)
        return b"%d" % job.claim_token

    async def _ask(self, user):
        for number in count():
            if self._stopping.is_set():
                return
            enqueue = partial(
                self._client.tasks.enqueue,
                TUTOR,
                b"fail once" if number % 2 else b"",
                idempotency_key=f"tutor-{user}-{number}",
                max_retries=100,
            )
            task = await retried(enqueue)
            await asyncio.gather(self._read(task, 0), self._read(task, 0.7))
            self.counts["outputs"] += 1

    async def _read(self, task, late_s):
        await asyncio.sleep(late_s)
        text = ""
        async with self._client.tasks.output(task) as output:
            async for chunk in output:
                text = chunk.text if chunk.restarted else text + chunk.text
                self.counts["restarts"] += chunk.restarted
                if not "".join(text_of(chunk.claim_token)).startswith(text):
                    self.faults.append(f"attempt {chunk.claim_token} did not write {text!r}")
            self._expect(text, "".join(text_of(int(await output.result()))), "output")
            self.counts["reconnects"] += output.reconnects

    async def _bad(self, job):
        if job.task.fair_key:
            self.faults.append(f"{job.task_id} ran although its type was paused")

    async def _incidents(self):
        for number in count():
            await self._incident(f"incident-{number}")
            self.counts["incidents"] += 1
            try:
                await asyncio.wait_for(self._stopping.wait(), INCIDENT_EVERY_S)
            except TimeoutError:
                continue
            return

    async def _incident(self, name):
        tasks = self._client.tasks
        await retried(partial(tasks.pause, BAD, name, request_id=f"{name}-pause"))
        batch = [new_task(BAD, fair_key=name)] * BAD_TASKS + [new_task(BAD, max_retries=100)]
        good = (await retried(partial(tasks.enqueue_batch, batch, request_id=name))).tasks[-1]
        bad = task_filter(fair_key=name)
        steps = [(tasks.cancel_all, 0), (tasks.requeue_all, BAD_TASKS), (tasks.cancel_all, 0)]
        for action, unfinished in steps:
            await retried(partial(action, bad))
            found = await retried(partial(tasks.cancel_all, bad, dry_run=True))
            self._expect(found.count, unfinished, f"unfinished after {action.__name__}")
        if self._deletes:
            await retried(partial(tasks.delete_all, bad))
            found = await retried(partial(tasks.delete_all, bad, dry_run=True))
            self._expect(found.count, 0, "tasks after their deletion")
        waiting = (await retried(partial(tasks.get, good))).task
        self._expect(waiting.state, task_pb2.TASK_STATE_PENDING, "a task of a paused type")
        await retried(partial(tasks.resume, BAD, request_id=f"{name}-resume"))
        await retried(partial(tasks.result, good))

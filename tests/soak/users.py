"""Ordinary users of the queue and the locks. They use the SDK with its defaults."""

import asyncio
import os
import random
import struct
import sys
import uuid
import zlib
from collections import Counter
from contextlib import suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from gaia_grpc.client import Fail, Worker, new_task
from gaia_grpc.errors import (
    OutcomeUnknownError,
    OverloadedError,
    ResourceExhaustedError,
    TaskFailedError,
    UnavailableError,
)
from gaia_grpc.testing import peer_environment
from tests.soak import crashing

CALLERS = 1_000
UPLOADERS = 60
CONVERTERS = 4
LOCK_HOLDERS = 3
LONGEST_HANDLER_S = 180
HOLD_S = 45
"""Longer than a lease, and two such holders are longer than one call may wait."""
STARVED_S = 150
"""Allowed beyond a task's own time. It covers a worker that is lost three times."""
CRASH_EVERY_S = 300
BACKUP_EVERY_S = 600
BAD_RELEASE = "the new prompt is wrong"
PARTS = 30
PART_BYTES = 250_000
BACKLOG = 200
PAUSE_S = 120
SLOW_PART_S = 540
"""Meanwhile the other users pass many times the queue's bound through it."""
HEADER = struct.Struct("<QdI")
"""Begins a payload: its number, the seconds of its handler, and the size of its result."""
NOISE = os.urandom(1_000_000)
"""Nothing on the way can compress it."""


def result_for(payload):
    _, _, size = HEADER.unpack_from(payload)
    return zlib.crc32(payload).to_bytes(4) + NOISE[: size - 4]


class Users:
    """Each method is one user. An exception is a fault, and so is anything in `faults`."""

    def __init__(self, cluster, seconds, seed, megabytes_per_s):
        self.faults = []
        self.counts = Counter()
        self.waiting = 0
        self.longest_delay_s = 0.0
        """Of a result, beyond the time of its handler."""
        self._cluster = ",".join(cluster.addresses)
        self._random = random.Random(seed)
        self._time = asyncio.get_running_loop().time
        self._seconds = seconds
        self._bytes_per_s = megabytes_per_s * 1e6
        self._next_upload_s = self._time()
        self.began_s = self._time()
        self._end_s = self.began_s + seconds
        self._runs = {}
        self._is_release_bad = False
        self._holder = None
        self._last_token = 0

    @property
    def _left_s(self):
        return self._end_s - self._time()

    def _draw(self, least, most):
        """Each order of magnitude is equally likely."""
        return least * (most / least) ** self._random.random()

    def grader(self, client, name):
        worker = Worker(client, name=name, concurrency=(CALLERS + UPLOADERS) // 2)

        @worker.task
        async def grade(job):
            number, seconds, _ = HEADER.unpack_from(job.payload)
            self._runs[number] += 1  # a KeyError if its caller has a result already
            await asyncio.sleep(seconds)
            return result_for(job.payload)

        @worker.task
        async def translate(job):
            if self._is_release_bad:
                raise Fail(BAD_RELEASE)
            return result_for(job.payload)

        @worker.task
        async def speak(job):
            return result_for(job.payload)

        @worker.task
        async def join(job):
            return b"".join([(await client.tasks.result(at))[:4] for at in job.task.depends_on])

        return worker

    async def call(self, client, position):
        """Submits essays and waits for their results, one after the other.

        Four of five callers schedule a short task for later. The others have long handlers.
        """
        await asyncio.sleep(position / 25)
        seconds = LONGEST_HANDLER_S if position == 0 else self._draw(1, LONGEST_HANDLER_S)
        while self._left_s > 1:
            delay_s = min(seconds - 1, self._left_s - 1) if position % 5 else 0
            await self._grade(client, int(self._draw(1_000, 300_000)), seconds - delay_s, delay_s)
            seconds = self._draw(60, LONGEST_HANDLER_S)

    async def upload(self, client):
        """Submits large documents. All such users together keep the rate of bytes."""
        while self._next_upload_s < self._end_s - 1:
            size = int(self._draw(300_000, 1_000_000))
            due_s = self._next_upload_s = max(self._next_upload_s, self._time() - 1)
            self._next_upload_s += size / self._bytes_per_s
            await asyncio.sleep(due_s - self._time())
            await self._grade(client, size, self._draw(1, 5))

    async def _grade(self, client, size, seconds, delay_s=0):
        self.counts["submitted"] += 1
        number, seconds = self.counts["submitted"], max(1, min(seconds, self._left_s - delay_s))
        result_size = int(self._draw(1_000, 1_000_000 if number % 10 == 0 else 10_000))
        payload = HEADER.pack(number, seconds, result_size) + NOISE[: size - HEADER.size]
        self._runs[number] = 0
        if await self._run(client, "grade", payload, seconds + delay_s, delay_s) != result_for(
            payload
        ):
            self.faults.append(f"task {number} has the result of another")
        if (runs := self._runs.pop(number)) != 1:
            self.faults.append(f"task {number} ran {runs} times on healthy workers")

    async def _run(self, client, task_type, payload, seconds, delay_s=0):
        began_s, task, key = self._time(), None, str(uuid.uuid4())
        enqueue = partial(
            client.tasks.enqueue, task_type, payload, idempotency_key=key, delay=delay_s
        )
        try:
            async with asyncio.timeout(seconds + STARVED_S):
                task = await self._retried(enqueue)
                self.counts["payload_bytes"] += len(payload)
                self.waiting += 1
                result = await self._retried(partial(client.tasks.result, task))
        except TimeoutError:
            stage = "its result" if task else "room in the queue"
            raise AssertionError(f"a caller of {task_type} starved waiting for {stage}") from None
        self.waiting -= 1
        self.counts["results"] += 1
        if task_type == "grade":
            self.longest_delay_s = max(self.longest_delay_s, self._time() - began_s - seconds)
        return result

    async def _retried(self, call):
        """Retries after the errors for which the manual says so."""
        while True:
            try:
                return await call()
            except ResourceExhaustedError, OverloadedError, UnavailableError, OutcomeUnknownError:
                self.counts["timeouts"] += 1
                await asyncio.sleep(1)

    async def pause_a_bad_type(self, client):
        """A bad release leaves dead letters. They and a backlog must outlast the type's pause."""
        payload = HEADER.pack(0, 0, 100) + NOISE[:PART_BYTES]

        async def enqueue():
            key = str(uuid.uuid4())
            self.counts["payload_bytes"] += len(payload)
            return await self._retried(
                partial(client.tasks.enqueue, "translate", payload, idempotency_key=key)
            )

        while self._left_s > 20:
            self._is_release_bad = True
            dead = [await client.tasks.wait(await enqueue()) for _ in range(PARTS)]
            await client.tasks.pause("translate", BAD_RELEASE)
            backlog, gap_s = [], min(PAUSE_S, self._left_s) / BACKLOG
            while len(backlog) < BACKLOG and self._left_s > 10:
                backlog.append(await enqueue())  # it fails if it runs during the pause
                await asyncio.sleep(gap_s)
            self._is_release_bad = False
            for task in dead:
                await client.tasks.requeue(task)
            await client.tasks.resume("translate")
            for task in (*dead, *backlog):
                if await self._retried(partial(client.tasks.result, task)) != result_for(payload):
                    self.faults.append(f"{task.task_id} has a wrong result after its pause")
                self.counts["results"] += 1
            self.counts["pauses"] += 1

    async def fan_in(self, client):
        """A task joins large results, which must stay while they wait for the slowest."""
        payloads = [HEADER.pack(number, 0, PART_BYTES) for number in range(PARTS)]
        while self._left_s > 20:
            batch = [
                new_task("speak", payloads[0], delay=min(SLOW_PART_S, self._left_s - 10)),
                *(new_task("speak", each) for each in payloads[1:]),
                new_task("join", depends_on=[f"#{at}" for at in range(PARTS)]),
            ]
            join = (await client.tasks.enqueue_batch(batch)).tasks[-1]
            joined = await self._retried(partial(client.tasks.result, join))
            if joined != b"".join(result_for(each)[:4] for each in payloads):
                self.faults.append(f"{join.task_id} has read wrong inputs")
            self.counts["results"] += len(batch)
            self.counts["fan_ins"] += 1

    async def convert(self, client):
        """Its tasks share a worker with those that kill it."""
        while self._left_s > 0:
            if await self._run(client, "convert", b"essay", STARVED_S) != b"ESSAY":
                self.faults.append("a converted document is wrong")

    async def send_deadly_documents(self, client):
        await asyncio.sleep(5)
        while self._left_s > STARVED_S:
            task = await client.tasks.enqueue("convert", crashing.DEADLY)
            began_s = self._time()
            try:
                async with asyncio.timeout(2 * STARVED_S):
                    await client.tasks.result(task)
            except TaskFailedError as error:
                self.counts["dead_letters"] += 1
                if "worker was lost" not in str(error):
                    self.faults.append(f"the error of a deadly task is {error}")
            await asyncio.sleep(max(0, min(began_s + CRASH_EVERY_S - self._time(), self._left_s)))

    async def restart_the_converter(self):
        """Runs until it is cancelled."""
        while True:
            process = await self._start(crashing.__file__, self._cluster)
            try:
                await process.wait()
            finally:
                with suppress(ProcessLookupError):
                    process.kill()
                await process.wait()
            self.counts["crashes"] += 1

    async def hold_the_lock(self, client, name):
        while self._left_s > 0:
            async with client.locks.hold("gradebook", owner=name, wait=HOLD_S + STARVED_S) as lock:
                if self._holder is not None or lock.token <= self._last_token:
                    self.faults.append(
                        f"{name} got the lock beside {self._holder}, or an old token"
                    )
                self._holder, self._last_token = name, lock.token
                await asyncio.sleep(max(0, min(HOLD_S, self._left_s)))
                self._holder = None
            self.counts["holdings"] += 1

    async def back_up(self):
        while self._left_s > (pause_s := min(BACKUP_EVERY_S, self._seconds / 2)):
            await asyncio.sleep(pause_s)
            with TemporaryDirectory() as folder:
                file = Path(folder) / "nightly.backup"
                words = "-m", "gaia_grpc", "backup", file, "--cluster", self._cluster
                process = await self._start(*words, stderr=asyncio.subprocess.PIPE)
                _, said = await process.communicate()
                if process.returncode:
                    self.faults.append(f"the backup failed: {said.decode()}")
                self.counts["backups"] += 1

    @staticmethod
    async def _start(*arguments, **options):
        return await asyncio.create_subprocess_exec(
            sys.executable,
            "-P",
            *arguments,
            env=peer_environment(),
            stdout=asyncio.subprocess.DEVNULL,
            **options,
        )

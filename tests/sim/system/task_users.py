"""Callers and workers, through the SDK and through plain stubs."""

import asyncio
from collections import Counter
from contextlib import suppress
from functools import partial
from itertools import count

import grpc
from gaia.session.v1 import session_pb2
from gaia.session.v1.session_pb2_grpc import SessionServiceStub
from gaia.task.v1 import task_pb2
from gaia.task.v1.task_pb2_grpc import TaskServiceStub

from gaia_grpc.client import Retry, Worker
from tests.chaos.queue_controls import retried
from tests.sim.system.users.stubs import Stubs
from tests.sim.system.world import SCHOOLS, until

PREFIX = "audited."
"""The workers of these types note each claim in `World.known`."""


class SdkTasks:
    """A school's app enqueues drafts, and reviews that depend on them."""

    def __init__(self, world, school):
        self._world, self._school = world, school
        self._draw, self._type = world.random(school), PREFIX + school
        self._checkpoints, self._results = Counter(), set()
        self._caller = world.add_user(f"app-{school}", self._call())
        world.add_user(f"worker-{school}", self._work())

    async def _call(self):
        world, draw = self._world, self._draw
        async with world.connect(draw, school=self._school) as client:
            for number in count():
                await world.think(draw, 6)
                if world.is_stopping:
                    return
                key = f"{self._school}-{number}"
                task_id = await self._enqueue(client, key)
                if draw.random() < 0.3:
                    key += "-review"
                    task_id = await self._enqueue(client, key, depends_on=task_id)
                world.progress.begin("SDK claim", self._school)
                result = await retried(partial(client.tasks.result, task_id))
                world.progress.end("SDK claim", self._school)
                world.expect(result == key.encode(), f"{key} has the result {result}")

    async def _enqueue(self, client, key, **options):
        payload = bytes(self._draw.choice((0, 0, 100, 20_000)))
        self._world.announce()
        options |= {"idempotency_key": key, "max_retries": 100}
        with self._world.progress.of("SDK write", key):
            response = await retried(partial(client.tasks.enqueue, self._type, payload, **options))
        return response.task.task_id

    async def _work(self):
        async with self._world.connect(self._draw) as client:
            wait_s = self._draw.choice((5, 5, 60))
            worker = Worker(client, name=self._school, claim_wait=wait_s, name_wait=60)
            worker.task(self._type)(self._handle)
            await retried(worker.start)
            await until(self._caller.done, 1)
            await worker.stop()

    async def _handle(self, job):
        world, key = self._world, job.task.idempotency_key
        world.known.add((job.task_id, job.claim_token))
        self._note_step()
        draft = key.removesuffix("-review")
        world.expect(draft == key or draft in self._results, f"{key} ran before its dependency")
        step = int(job.previous_checkpoint or 0)
        world.expect(job.lost or step >= self._checkpoints[key], f"{key} lost a checkpoint")
        while self._draw.random() < 0.4:
            step += 1
            await job.checkpoint(b"%d" % step)
            self._checkpoints[key] = step
            self._note_step()
        if self._draw.random() < 0.2:
            raise Retry("the model is busy", after=0)
        self._results.add(key)
        return key.encode()

    def _note_step(self):
        """The limit is for each step of a task, not for their sum."""
        progress = self._world.progress
        if self._school in progress.subjects("SDK claim"):
            progress.end("SDK claim", self._school)
            progress.begin("SDK claim", self._school)


def two_schools(world):
    SdkTasks(world, SCHOOLS[1])


class StubTasks:
    def __init__(self, world):
        self._world, self._draw = world, world.random("stub tasks")
        self._type, self._session, self._done = PREFIX + "stubs", None, set()
        self._caller = world.add_user("stub-app", self._call())
        world.add_user("stub-worker", self._work())

    async def _call(self):
        world, stubs = self._world, Stubs(self._world, self._draw)
        await until(lambda: self._session)
        while not world.is_stopping:
            await world.think(self._draw, 6)
            world.announce()
            request = task_pb2.EnqueueTaskRequest(task_type=self._type, max_retries=100)
            with world.progress.of("stub write", self._type, calls=1):
                task_id = (await stubs.call(TaskServiceStub, "EnqueueTask", request)).task.task_id
            if task_id not in self._done:
                world.progress.begin("stub claim", task_id, calls=2)
            await until(partial(self._done.__contains__, task_id))
            world.progress.end("stub claim", task_id)

    async def _work(self):
        async with asyncio.TaskGroup() as group:
            tasks = [group.create_task(each()) for each in (self._keep_session, self._claim)]
            await until(self._caller.done, 1)
            for each in tasks:
                each.cancel()

    async def _keep_session(self):
        call = partial(Stubs(self._world, self._draw).call, SessionServiceStub)
        while True:
            request = session_pb2.RegisterSessionRequest(name="stubs", max_concurrent_tasks=2)
            self._session = (await call("RegisterSession", request)).session.session_id
            with suppress(grpc.aio.AioRpcError):
                while True:
                    await asyncio.sleep(3)
                    await call("Heartbeat", session_pb2.HeartbeatRequest(session_id=self._session))

    async def _claim(self):
        call = partial(Stubs(self._world, self._draw).call, TaskServiceStub)
        await until(lambda: self._session)
        while True:
            request = task_pb2.ClaimTasksRequest(
                session_id=self._session,
                task_types=[self._type],
                wait={"seconds": self._draw.choice((2, 10, 60))},
            )
            try:
                for task in (await call("ClaimTasks", request)).tasks:
                    await self._complete(call, task)
            except grpc.aio.AioRpcError:  # the session is degraded, or has failed
                await asyncio.sleep(0.5)

    async def _complete(self, call, task):
        self._world.known.add((task.task_id, task.claim_token))
        self._world.progress.end("stub claim", task.task_id)
        request = task_pb2.CompleteTaskRequest(
            task_id=task.task_id, claim_token=task.claim_token, session_id=task.claimed_by
        )
        with self._world.progress.of("stub write", task.task_id, calls=1):
            await call("CompleteTask", request)
        self._done.add(task.task_id)


async def outlast_timers(world):
    """In a long run, a claim that nobody extends expires, and a stored response is dropped."""
    async with world.connect(world.random("timers")) as client:
        enqueue = partial(client.tasks.enqueue, "forgotten", request_id="forgotten")
        task_id = (await retried(enqueue)).task.task_id
        register = partial(client.sessions.register, "forgetful", request_id="forgetful")
        session_id = (await retried(register)).session.session_id
        await retried(partial(client.tasks.claim, session_id, task_types=["forgotten"]))
        stubs, beat = Stubs(world, world.random("timers")), session_pb2.HeartbeatRequest()
        beat.session_id = session_id
        start_ms = (await retried(client.cluster.status)).elapsed_ms
        for minutes, is_stored in ((11, True), (16, False)):
            while not world.is_stopping and _log_ms(world) - start_ms < minutes * 60_000:
                await asyncio.sleep(5)
                with suppress(grpc.aio.AioRpcError):
                    await stubs.call(SessionServiceStub, "Heartbeat", beat)
            if not is_stored:
                await until(lambda: world.is_stopping, 1)
            is_same = (await retried(enqueue)).task.task_id == task_id
            world.expect(is_same or not is_stored, "a stored response was dropped too early")
            world.timeline.counts["expired responses"] += not is_same
        task = (await retried(partial(client.tasks.get, task_id))).task
        world.expect(task.state == task_pb2.TASK_STATE_PENDING, "a forgotten claim did not expire")
        kinds = [event.kind for event in task.history]
        world.timeline.counts["expired claims"] += task_pb2.TASK_EVENT_KIND_CLAIM_EXPIRED in kinds


def _log_ms(world):
    return max((status.elapsed_ms for peer in world.peers if (status := peer.status())), default=0)

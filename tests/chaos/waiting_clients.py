"""One client of each kind, which all wait at the same peer until there is news for them.

The SDK leaves a silent peer by itself. Plain stubs only move after an error, so they show whether
the peer ends what it can't serve.
"""

import asyncio
from contextlib import AsyncExitStack, aclosing
from itertools import cycle
from uuid import uuid4

import grpc
from gaia.alert.v1 import alert_pb2, alert_pb2_grpc
from gaia.answer.v1 import answer_pb2, answer_pb2_grpc
from gaia.lock.v1 import lock_pb2, lock_pb2_grpc
from gaia.task.v1 import task_pb2, task_pb2_grpc

from gaia_grpc.client import Client
from gaia_grpc.common.channels import REQUIRE_LEADER
from tests.reference.service_config import KEEPALIVE
from tests.support.patience import PATIENCE_S

CLAIMS = 2
"""Waiting claims of one group."""
WAIT = {"seconds": 60}
CONNECT_S = 2.0
OPTIONS = (*KEEPALIVE.items(), ("grpc.use_local_subchannel_pool", 1))
METADATA = (REQUIRE_LEADER,)


class WaitingClients:
    """They begin at the first address. `name` is their class, student, task type and lock."""

    def __init__(self, addresses, name, other):
        self._addresses, self._name, self._other = addresses, name, other
        self._stubs_name = f"{name}-stubs"

    async def begin(self, stack, go):
        """Returns what each kind of client waits for."""
        name, other = self._name, self._other
        await other.classrooms.put(name, student_ids=[name])
        self._version = (await other.sets.work(name, name)).version
        self._locks, self._sessions = [], {}
        for each in (name, self._stubs_name):
            self._sessions[each] = (await other.sessions.register(each)).session.session_id
            self._locks.append((await other.locks.acquire(each, owner="first", lease=300)).lock)
        return {
            **await self._begin_streams(stack),
            **await self._begin_calls(stack, go),
            "stub claim": self._repeat(self._claim, uuid4().hex),
            "stub lock": self._repeat(self._acquire, uuid4().hex),
            "stub work": self._repeat(self._get_work),
            "stub alerts": self._repeat(self._subscribe),
        }

    async def give_news(self):
        name, other = self._name, self._other
        buffer = other.metrics.buffer(student_id=name, app_name="math", classroom_id=name)
        buffer.record("help")
        question = answer_pb2.Question(text="Why?", references=["Because."])
        await asyncio.gather(
            buffer.close(),
            other.sets.put(name, "News", [question], state=answer_pb2.SET_STATE_OPEN),
            *map(other.tasks.enqueue, self._sessions),
            *map(other.locks.release, self._locks),
        )

    # --- the SDK

    async def _connect(self, stack):
        """Such a client asks its first address, until a response names the leader."""
        discovers = len(self._addresses) > 1
        client = Client.connect(
            self._addresses, timeout=PATIENCE_S, connect_timeout=0, discover_peers=discovers
        )
        return await stack.enter_async_context(client)

    async def _begin_calls(self, stack, go):
        name = self._name
        writer, reader, worker, locker, door = [await self._connect(stack) for _ in range(5)]

        async def after_go(call):
            await go.wait()
            await call()

        async def claim():
            session_id = self._sessions[name]
            while not (await worker.tasks.claim(session_id, task_types=[name], wait=60)).tasks:
                pass

        async def lock():
            while not (await locker.locks.acquire(name, owner="second", wait=60)).acquired:
                pass

        async def work():
            known = self._version
            while (await door.sets.work(name, name, known_version=known, wait=60)).version == known:
                pass

        return {
            "write": after_go(lambda: writer.tasks.enqueue("written")),
            "read": after_go(lambda: reader.locks.get(name)),
            "claim": claim(),
            "lock": lock(),
            "work": work(),
        }

    async def _open_streams(self, stack):
        name, board = self._name, await self._connect(stack)
        alerts = await stack.enter_async_context(board.alerts.listen(classroom_id=name))
        tasks = await stack.enter_async_context(board.tasks.watch(task_type=name))
        windows = await stack.enter_async_context(aclosing(board.metrics.watch_classroom(name)))
        sets = await stack.enter_async_context(aclosing(board.sets.watch(name)))
        for stream in (tasks, windows, sets):
            await anext(stream)  # that there is nothing yet
        return alerts, tasks, windows, sets

    async def _begin_streams(self, stack):
        # The proxies between the peers run in this process. If it stalls, the peers lose their
        # quorum for a moment, and the SDK opens a stream at another peer than the intended one.
        async with asyncio.timeout(PATIENCE_S):
            while True:
                async with AsyncExitStack() as attempt:
                    alerts, tasks, windows, sets = await self._open_streams(attempt)
                    if alerts.address == tasks.address == self._addresses[0]:
                        stack.push_async_exit(attempt.pop_all())
                        break
                await asyncio.sleep(0.2)

        async def until(stream, text):
            while text not in str(await anext(stream)):
                pass

        return {
            "alerts": alerts.next(),
            "watch": until(tasks, self._name),
            "class windows": until(windows, "help"),
            "class sets": until(sets, "News"),
        }

    # --- plain stubs

    async def _repeat(self, call, *arguments):
        """Repeats a call until it has its news; after an error, at the next address."""
        for address in cycle(self._addresses):
            async with grpc.aio.insecure_channel(address, OPTIONS) as channel:
                try:
                    await asyncio.wait_for(channel.channel_ready(), CONNECT_S)
                    while not await call(channel, *arguments):
                        arguments = [uuid4().hex for _ in arguments]
                except grpc.aio.AioRpcError as error:
                    if error.code().name not in ("UNAVAILABLE", "CANCELLED", "INTERNAL", "UNKNOWN"):
                        raise
                    await asyncio.sleep(0.2)
                except TimeoutError:
                    continue
                else:
                    return

    async def _claim(self, channel, request_id):
        name = self._stubs_name
        request = task_pb2.ClaimTasksRequest(
            session_id=self._sessions[name], task_types=[name], wait=WAIT, request_id=request_id
        )
        stub = task_pb2_grpc.TaskServiceStub(channel)
        return (await stub.ClaimTasks(request, timeout=65, metadata=METADATA)).tasks

    async def _acquire(self, channel, request_id):
        request = lock_pb2.AcquireLockRequest(
            name=self._stubs_name, holder="second", wait=WAIT, request_id=request_id
        )
        stub = lock_pb2_grpc.LockServiceStub(channel)
        return (await stub.AcquireLock(request, timeout=65, metadata=METADATA)).acquired

    async def _get_work(self, channel):
        request = answer_pb2.GetWorkRequest(
            classroom_id=self._name, student_id=self._name, known_version=self._version, wait=WAIT
        )
        stub = answer_pb2_grpc.AnswerServiceStub(channel)
        return (await stub.GetWork(request, timeout=65, metadata=METADATA)).version != self._version

    async def _subscribe(self, channel):
        request = alert_pb2.SubscribeAlertsRequest(
            filter={"classroom_id": self._name}, after_sequence=0
        )
        stream = alert_pb2_grpc.AlertServiceStub(channel).SubscribeAlerts(
            request, metadata=METADATA
        )
        while (message := await stream.read()) is not grpc.aio.EOF:
            if message.HasField("event"):
                return True
        return False

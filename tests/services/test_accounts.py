"""A peer that has served any history of calls is idle again with the accounts of a new peer.

A seed decides the calls, their ways and sizes, how they end, and what ails the peer meanwhile. It
doesn't decide how far each call gets, so the test asserts only what always holds.
"""

import asyncio
import random
import re
from contextlib import ExitStack, asynccontextmanager
from itertools import chain, count
from pathlib import Path
from unittest import mock

import grpc
import pytest
from structlog.testing import capture_logs

import gaia_grpc
from gaia_grpc.errors import OutcomeUnknownError, UnavailableError
from gaia_grpc.services import undelivered, waits
from gaia_grpc.services.overload.backlog import Backlog
from gaia_grpc.services.overload.held import CALL_BYTES
from gaia_grpc.services.port import budget
from gaia_grpc.services.port.reading import LARGE_BYTES
from gaia_grpc.services.registry import METHODS
from gaia_grpc.testing.proxy import Proxy
from tests.support import accounts
from tests.support.accounts import Accounts
from tests.support.quick_run import few
from tests.support.secure_peer import appoint
from tests.support.served_peer import TIMEOUT_S, eventually, serve_peer

PATHS = {path.rpartition("/")[2]: path for path in METHODS}
LIMITS = {
    "max_payload_size_bytes": 300_000,
    "max_message_size_bytes": 400_000,
    "max_concurrent_calls": 24,
    "max_concurrent_streams": 4,
    "max_metrics_in_flight": 400,
    "max_metrics_in_log": 100,
    "max_metric_delay_ms": 20,
    "heartbeat_collect_ms": 2,
}
"""So low that a round reaches them."""
SIZES = (0, 0, 10, 10, CALL_BYTES + 1, LARGE_BYTES + 1, 280_000, 300_001, 400_001)
SHORT_WAITS, LONG_WAIT = ({}, {"wait": {"nanos": 5_000_000}}), {"wait": {"seconds": 50}}
BUG = "a bug in the log"
WAYS = ("plain", "batch", "stream", "watch", "metric_stream")
ENDS = ("patiently", "deadline", "cancel", "disconnect")
AILMENTS = ("none", "no quorum", "lost answers", "slow log", "bug", "backlog", "no room")


def encoded(name, /, **fields):
    return METHODS[PATHS[name]].request(**fields).SerializeToString()


class History:
    def __init__(self, peer, seed, metadata):
        self.peer, self.draw, self.metadata = peer, random.Random(seed), metadata
        self.numbers, self.clients = count(1), []

    async def begin(self):
        """Creates a session, a task with a large payload, and a lock that is held."""
        self.session_id = (await self.call("RegisterSession", name="w")).session.session_id
        task = (await self.call("EnqueueTask", task_type="large", payload=bytes(280_000))).task
        self.task_id = task.task_id
        await self.call("AcquireLock", name="held", holder="other")

    async def call(self, name, /, **fields):
        response = await self.plain_call(
            self.peer.channel, name, encoded(name, **fields), TIMEOUT_S
        )
        return METHODS[PATHS[name]].response.FromString(response)

    def plain_call(self, channel, name, request, timeout_s):
        return channel.unary_unary(PATHS[name])(request, timeout=timeout_s, metadata=self.metadata)

    # --- requests

    def metric_batch(self):
        draw = self.draw
        metric = {"metric_type": "answer", "value": 1, "event_time_ms": 1}
        return {
            "source_id": draw.choice("abc"),
            "source_epoch": 1,
            "sequence": next(self.numbers) if draw.random() < 0.9 else 1,
            "student_id": draw.choice(("ana", "ben", "ana", "ben", "")),
            "app_name": "reading",
            "metrics": [metric] * draw.choice((0, 1, 1, 60, 150, 2_000)),
        }

    def request(self, waits=(*SHORT_WAITS, LONG_WAIT)):
        """Returns the name of an RPC with one response, and a request."""
        draw = self.draw
        named = {"request_id": draw.choice(("", "again", f"r{next(self.numbers)}"))}
        wait = draw.choice(waits)
        task = {"task_type": "essay", "payload": bytes(draw.choice(SIZES))}
        session, lock = {"session_id": self.session_id}, draw.choice(("held", "free"))
        metrics = {"batches": [self.metric_batch() for _ in range(draw.choice((1, 1, 3)))]}
        question = {"task_id": self.task_id, "mailbox": "m", "message_id": draw.choice("12")}
        name, fields = draw.choice([
            ("EnqueueTask", task | named),
            ("EnqueueTask", task),
            ("BatchEnqueueTasks", {"tasks": [task], **named}),
            ("ClaimTasks", session | {"task_types": [draw.choice(("essay", "x"))]} | named | wait),
            ("AcquireLock", {"name": lock, "holder": draw.choice("ab")} | named | wait),
            ("Ask", question | wait),
            ("Heartbeat", session),
            ("RegisterSession", {"name": f"w{next(self.numbers)}"} | named),
            ("CancelTask", {"task_id": "none"} | named),
            ("GetTask", {"task_id": self.task_id}),
            ("GetTask", {"task_id": self.task_id}),
            ("PublishMetrics", metrics),
            ("PublishMetrics", metrics | {"may_wait": True}),
            ("PublishMetrics", metrics | {"may_wait": True, "sender_id": "page"}),
        ])  # fmt: skip
        return name, b"\xff" if draw.random() < 0.05 else encoded(name, **fields)

    def requests(self, *waits):
        return [self.request(*waits) for _ in range(self.draw.choice((1, 3, 8)))]

    def watch_request(self):
        name, fields = self.draw.choice([
            ("WatchTasks", {}),
            ("WatchTasks", {"task_id": self.task_id}),
            ("WatchOutput", {"task_id": self.task_id}),
            ("WatchSessions", {}),
            ("WatchStatus", {}),
            ("WatchClassroom", {"classroom_id": "5b"}),
            ("SubscribeAlerts", {"from_now": True}),
        ])  # fmt: skip
        return name, encoded(name, **fields)

    # --- the ways in; each starts a call

    def plain(self, channel, timeout_s):
        return self.plain_call(channel, *self.request(), timeout_s)

    def batch(self, channel, timeout_s):
        # The calls of a batch go on when its caller leaves.
        calls = [{"method": PATHS[name], "request": at} for name, at in self.requests(SHORT_WAITS)]
        return self.plain_call(channel, "RunBatch", encoded("RunBatch", calls=calls), timeout_s)

    def watch(self, channel, timeout_s):
        name, request = self.watch_request()
        return channel.unary_stream(PATHS[name])(request, timeout=timeout_s, metadata=self.metadata)

    def stream(self, channel, timeout_s):
        draw, messages, sent_ids = self.draw, [], []
        for _ in range(3):
            calls = self.requests() + [self.watch_request()] * (draw.random() < 0.3)
            # A client may use an id again, and cancel any call.
            ids = [draw.choice((1, *[next(self.numbers)] * 9)) for _ in calls]
            message = encoded(
                "StreamCalls",
                call_ids=ids,
                methods=[PATHS[name] for name, _ in calls],
                requests=[request for _, request in calls],
                timeouts_ms=[draw.choice((0, 0, 5, 200))] * len(calls),
                numbers=[0] * len(calls),
                cancelled_call_ids=[each for each in sent_ids if draw.random() < 0.4],
                accepts_chunks=draw.random() < 0.5,
                pull_bytes=draw.choice((0, 1)),
                hurry=draw.random() < 0.2,
            )
            messages.append(message)
            sent_ids += ids
        return self._duplex(channel, "StreamCalls", messages, timeout_s)

    def metric_stream(self, channel, timeout_s):
        messages = [encoded("StreamMetrics", batch=self.metric_batch()) for _ in range(4)]
        return self._duplex(channel, "StreamMetrics", messages, timeout_s)

    def _duplex(self, channel, name, messages, timeout_s):
        call = channel.stream_stream(PATHS[name])(timeout=timeout_s, metadata=self.metadata)
        self.clients.append(
            asyncio.create_task(write_all(call, messages, self.draw.random() < 0.5))
        )
        return call

    # --- rounds

    def ail(self, ailment, stack):
        """Begins what ails the peer until the stack is closed."""
        node, port = self.peer.node, self.peer.port

        def patch(*arguments):
            stack.enter_context(mock.patch.object(*arguments))

        if ailment == "no quorum":
            patch(node, "error", UnavailableError("no quorum"))
        elif ailment == "lost answers":
            patch(node, "error", OutcomeUnknownError("no answer in time"))
        elif ailment == "bug":
            patch(node, "broken", RuntimeError(BUG))
        elif ailment == "slow log":
            node.answers.clear()
            stack.callback(node.answers.set)
        elif ailment == "backlog":
            patch(Backlog, "is_full", True)
        elif ailment == "no room":
            stack.callback(port.calls.budget.hold("another client", budget.MAX_PEER_BYTES))

    @asynccontextmanager
    async def connection(self):
        """A proxy ends it, since a closed channel keeps it while a response is unread."""
        line = Proxy(self.peer.address)
        await line.listen()
        options = [("grpc.use_local_subchannel_pool", 1)]
        try:
            async with grpc.aio.insecure_channel(line.address, options) as channel:
                await channel.channel_ready()
                yield channel, line
        finally:
            await line.close()

    async def round(self, ailment):
        draw, calls = self.draw, {end: [] for end in ENDS}
        async with self.connection() as (lasting, _), self.connection() as (lost, line):
            with ExitStack() as stack:
                self.ail(ailment, stack)
                for way in (*WAYS, "plain", "plain", "plain", "stream"):
                    for end in ENDS:
                        timeout_s = draw.choice((0.01, 0.06)) if end == "deadline" else TIMEOUT_S
                        call = getattr(self, way)(
                            lost if end == "disconnect" else lasting, timeout_s
                        )
                        calls[end].append(call)
                        if draw.random() < 0.8:  # the others never read their responses
                            self.clients.append(asyncio.create_task(read_all(call)))
                    for _ in range(draw.choice((0, 1))):
                        await asyncio.sleep(0.002)
                for _ in range(draw.choice((1, 5))):
                    await asyncio.sleep(0.01)
                for call in calls["cancel"]:
                    call.cancel()
                await line.close()
                await asyncio.sleep(0.02)
            await asyncio.sleep(0.05)
        for call in chain(*calls.values()):  # such as those that would wait on
            call.cancel()
        for client in self.clients:
            client.cancel()
        await asyncio.gather(*self.clients, return_exceptions=True)
        self.clients.clear()


async def write_all(call, messages, stays_open):
    for message in messages:
        await call.write(message)
    if not stays_open:
        await call.done_writing()


async def read_all(call):
    if not hasattr(call, "read"):
        await call
        return
    while await call.read() is not grpc.aio.EOF:
        pass


@pytest.fixture
def logs():
    """Keeps the lines instead of rendering them, which takes long for the traceback of a bug."""
    with capture_logs() as lines:
        yield lines


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(20), 2))
async def test_after_any_calls_a_running_peer_has_the_accounts_of_a_new_one(
    seed, tmp_path, monkeypatch, logs
):
    monkeypatch.setattr(waits, "CANCEL_PAUSE_S", 0.01)
    monkeypatch.setattr(undelivered, "PAUSE_S", 0.01)
    is_secure = seed % 2 == 1
    async with serve_peer(secure=is_secure, data_dir=str(tmp_path), **LIMITS) as peer:
        new = Accounts(peer.port)
        history = History(peer, seed, [("authorization", "Bearer pat")] * is_secure)
        if is_secure:
            await appoint(peer.node)
        await history.begin()
        await peer.channel.close(None)
        for ailment in history.draw.sample(2 * AILMENTS, 2 * len(AILMENTS)):
            await history.round(ailment)
            await new.check()
            await eventually(lambda: peer.node.waiting == is_secure)  # the guard always waits
    bugs = {str(each["exc_info"]) for each in logs if "error_id" in each}
    assert bugs <= {BUG}


async def test_the_check_names_each_account_that_a_call_has_left_behind(monkeypatch):
    monkeypatch.setattr(accounts, "PATIENCE_S", 0)
    with pytest.raises(AssertionError, match=r"'Backlog._begun': 1, .*'Backlog._items': 7"):
        async with serve_peer() as peer:
            peer.port.calls.arrivals.metric_backlog.add("a call", 7)


def test_each_attribute_that_the_check_leaves_out_exists():
    root, classes = Path(gaia_grpc.__file__).parent, {}
    for folder in ("services", "common", "http2"):
        for path in (root / folder).rglob("*.py"):
            for name, text in re.findall(
                r"^class (\w+)(.*?)(?=^\w|\Z)", path.read_text(), re.M | re.S
            ):
                classes[name] = classes.get(name, "") + text
    names = [each.split(".") for each in sorted(accounts.NO_ACCOUNTS)]
    assert [[kind, name] for kind, name in names if f".{name}" not in classes.get(kind, "")] == []

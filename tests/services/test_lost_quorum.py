"""A peer without a quorum ends all that waits for its state. The clock is simulated."""

import asyncio
from contextlib import asynccontextmanager
from types import SimpleNamespace

import grpc
import pytest

from gaia_grpc.node.api import RoleName
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.port.health import HealthService
from gaia_grpc.services.registry import METHODS, PublicServices
from tests.support.fake_node import FakeNode
from tests.support.served_peer import peer_config
from tests.support.virtual_time import in_virtual_time

PATHS = {path.rpartition("/")[2]: path for path in METHODS}
ROOM = {"classroom_id": "5b"}
ANA = {**ROOM, "student_id": "ana"}
STREAMS = {
    "SubscribeAlerts": {"after_sequence": 0},
    "WatchAnswers": ROOM,
    "WatchClassroom": ROOM,
    "WatchOutput": {"task_id": "t-000000000001"},
    "WatchSessions": {},
    "WatchTasks": {},
}
WAITS = (
    "ClaimTasks",
    "AcquireLock",
    "GetMark",
    "GetWork",
    "GetJoin",
    "Ask",
    "GetFlowState",
    "GetTask",
)
AT_ONCE = (("gaia-require-leader", "true"),)


class Peer:
    def __init__(self, **config):
        self.node, self.sent, self.calls = FakeNode(), [], []
        self.services = PublicServices(self.node, peer_config(**config))

    async def _send(self, message):
        self.sent.append(message)

    def call(self, method, metadata=(), **fields):
        path = PATHS[method]
        context = SimpleNamespace(
            invocation_metadata=lambda: metadata, time_remaining=lambda: 30, peer=str
        )
        request = METHODS[path].request(**fields).SerializeToString()
        if METHODS[path].descriptor.server_streaming:
            running = self.services.stream(path)(request, context, self._send)
        else:
            running = self.services.call(path)(request, context)
        self.calls.append(asyncio.create_task(running))
        return self.calls[-1]

    async def stay(self, seconds, *, writable, role=RoleName.FOLLOWER):
        self.node.set_status(writable=writable, role=role)
        await asyncio.wait([asyncio.Future()], timeout=seconds)

    async def waiting_request(self, method):
        if method == "ClaimTasks":
            return {"session_id": (await self.call("RegisterSession", name="w")).session.session_id}
        if method == "GetTask":
            return {"task_id": (await self.call("EnqueueTask", task_type="grade")).task.task_id}
        if method == "AcquireLock":
            await self.call(method, name="grades", holder="first")
            return {"name": "grades", "holder": "second"}
        if method == "GetMark":
            await self.call("PutQuestion", **ROOM, question_id="q", text="Why?", references=["So."])
            key = {**ANA, "app_name": "quiz", "answer_key": "k"}
            await self.call("SubmitAnswer", **key, question_id="q", text="Because.")
            return key
        if method in ("Ask", "GetFlowState"):
            return await self.waiting_for_flow(method)
        fields = ANA if method == "GetWork" else ROOM
        return {**fields, "known_version": (await self.call(method, **fields)).version}

    async def waiting_for_flow(self, method, text="1"):
        key = {"task_type": "chat", "idempotency_key": "ana"}
        flow_id = (await self.call("EnqueueTask", **key, ensure=True)).task.task_id
        question = {"task_id": flow_id, "mailbox": "tutor", "message_id": text, "value": b"1"}
        if method == "Ask":
            return question
        await self.call("Ask", **question)
        [message] = (await self.call("ListTasks", parent_task_id=flow_id)).tasks

        async def claim(name):
            registered = await self.call("RegisterSession", name=name + text)
            session = {"session_id": registered.session.session_id}
            [task] = (await self.call("ClaimTasks", **session)).tasks
            return {"task_id": task.task_id, "claim_token": task.claim_token, **session}

        reply = {"task_type": "answer", "idempotency_key": "reply"}
        link = {"message_task_id": message.task_id, "idempotency_key": "reply"}
        await self.call("EnqueueChildTasks", **await claim("a"), tasks=[reply], reply_to=[link])
        await self.call("CompleteTask", **await claim("b"))
        return key


@asynccontextmanager
async def running_peer(**config):
    peer = Peer(**config)
    health = HealthService(peer.node, (), peer.services.quorum)
    health.start()
    await peer.call("PutClassroom", **ROOM, student_ids=["ana"])
    try:
        yield peer
    finally:
        for call in peer.calls:
            call.cancel()
        await asyncio.wait(peer.calls)
        await health.close()


def assert_no_quorum(call):
    assert call.done()
    with pytest.raises(CallFailed) as caught:
        call.result()
    wire = caught.value.wire
    assert (wire.code, wire.reason) == (grpc.StatusCode.UNAVAILABLE, "NO_QUORUM")


def test_these_are_all_streams_of_the_state_and_all_waits():
    methods = {name: METHODS[path] for name, path in PATHS.items()}
    assert {name for name, each in methods.items() if each.follows_state} == {*STREAMS}
    assert {name for name, each in methods.items() if hasattr(each.request(), "wait")} == {*WAITS}


@pytest.mark.parametrize("method", [*STREAMS, *WAITS])
@in_virtual_time
async def test_elections_end_nothing_and_a_lost_quorum_ends_all_but_the_status(method):
    async with running_peer() as peer:
        fields = STREAMS.get(method)
        if method == "WatchOutput":
            await peer.call("EnqueueTask", task_type="tutor")
        if fields is None:
            fields = {**await peer.waiting_request(method), "wait": {"seconds": 20}}
        call, status = peer.call(method, **fields), peer.call("WatchStatus", AT_ONCE)
        for _ in range(3):
            await peer.stay(0.1, writable=True)
            await peer.stay(0.9, writable=False)
        assert not call.done()
        await peer.stay(0.2, writable=False)
        assert_no_quorum(call)
        assert not status.done()


@pytest.mark.parametrize("method", ["Ask", "GetFlowState"])
@in_virtual_time
async def test_calls_that_wait_for_a_flow_leave_room_for_workers_and_end_at_a_stop(method):
    async with running_peer(max_concurrent_calls=6) as peer:
        fields = {**await peer.waiting_request(method), "wait": {"seconds": 20}}
        calls = [peer.call(method, **fields) for _ in range(3)]
        await peer.stay(1, writable=True)
        [refused] = [each for each in calls if each.done()]
        assert refused.exception().wire.code == grpc.StatusCode.RESOURCE_EXHAUSTED
        peer.services.end_waits()
        await peer.stay(0.01, writable=True)
        assert [each.exception() for each in calls if each is not refused] == [None, None]


@in_virtual_time
async def test_a_new_call_waits_for_the_leader_unless_it_asks_not_to():
    async with running_peer() as peer:
        await peer.stay(2, writable=False)
        patient = peer.call("WatchTasks")
        hasty = peer.call("WatchTasks", AT_ONCE), peer.call("EnqueueTask", AT_ONCE, task_type="a")
        await peer.stay(0.01, writable=False)
        for call in hasty:
            assert_no_quorum(call)
        await peer.stay(20, writable=False)
        assert (patient.done(), peer.sent) == (False, [])
        await peer.stay(0.01, writable=True)
        assert [len(message.tasks) for message in peer.sent] == [0]
        assert (await peer.call("EnqueueTask", AT_ONCE, task_type="a")).task.task_id


@in_virtual_time
async def test_a_new_stream_is_refused_before_its_deadline():
    async with running_peer() as peer:
        await peer.stay(2, writable=False)
        call = peer.call("WatchTasks")
        await peer.stay(29.95, writable=False)
        assert_no_quorum(call)


@in_virtual_time
async def test_a_leader_with_a_full_disk_serves_streams():
    async with running_peer() as peer:
        await peer.stay(5, writable=False, role=RoleName.LEADER)
        call = peer.call("WatchTasks", AT_ONCE)
        await peer.stay(1, writable=False, role=RoleName.LEADER)
        assert (call.done(), len(peer.sent)) == (False, 1)


@pytest.mark.parametrize("method", WAITS)
@in_virtual_time
async def test_a_long_poll_that_arrives_just_before_the_loss_is_noticed_ends_too(method):
    async with running_peer() as peer:
        fields = {**await peer.waiting_request(method), "wait": {"seconds": 20}}
        peer.node.propose = peer.node.read = lambda *_, **__: asyncio.Future()
        hasty, patient = peer.call(method, AT_ONCE, **fields), peer.call(method, **fields)
        await peer.stay(0.9, writable=False)
        assert not hasty.done()
        await peer.stay(0.2, writable=False)
        assert (hasty.done(), patient.done()) == (True, False)
        reads_first = method.startswith(("Get", "Ask"))
        reason = "NO_QUORUM" if reads_first else "OUTCOME_UNKNOWN"
        assert hasty.exception().wire.reason == reason


@pytest.mark.parametrize("has_led", [False, True])
@in_virtual_time
async def test_a_claim_at_the_leader_needs_no_acceptance_and_is_cancelled_without_a_quorum(has_led):
    role = RoleName.LEADER if has_led else RoleName.FOLLOWER
    async with running_peer() as peer:
        claim = await peer.waiting_request("ClaimTasks") | {"wait": {"seconds": 20}}
        await peer.stay(0.1, writable=False)
        await peer.stay(0.1, writable=True, role=role)
        call = peer.call("ClaimTasks", **claim, request_id="first")
        await peer.stay(0.1, writable=True, role=role)
        await peer.call("EnqueueTask", task_type="grade")
        assert len((await call).tasks) == 1
        call = peer.call("ClaimTasks", **claim, request_id="second")
        await peer.stay(0.1, writable=True, role=role)
        await peer.stay(2, writable=False)
        assert_no_quorum(call)
        await peer.stay(2, writable=True)
        names = [each.WhichOneof("body") for each in peer.node.commands]
        assert ("accept_claim_waits" in names, "cancel_claim_wait" in names) == (
            not has_led,
            has_led,
        )

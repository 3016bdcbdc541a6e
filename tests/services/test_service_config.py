"""gRPC retries what protos/service_config.json names, and each of these calls may come twice."""

import json
from contextlib import suppress
from itertools import count

import grpc
import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import UnavailableError
from gaia_grpc.services.port.validation import MAX_WAIT_MS
from gaia_grpc.services.registry import METHODS
from tests.reference.service_config import service_config
from tests.services.two_worlds.worlds import PATHS, SETTINGS
from tests.state.answers.sets import NUMBER, OPEN
from tests.support.fake_node import FakeNode
from tests.support.pages import ROOT
from tests.support.secure_peer import as_, serve_school
from tests.support.served_peer import TIMEOUT_S, failure_of, serve_peer

TEXT = (ROOT / "protos" / "service_config.json").read_text()
POLICIES = {
    name["method"]: entry for entry in json.loads(TEXT)["methodConfig"] for name in entry["name"]
}
RETRIED = [name for name, entry in POLICIES.items() if "retryPolicy" in entry]
READS = [name for name in RETRIED if METHODS[PATHS[name]].reads]
WRITES = [name for name in RETRIED if name not in READS]
RESTART_A_TIMER = ("Heartbeat", "RenewLock")
PATIENT = [("grpc.service_config", TEXT.replace('"5s"', f'"{TIMEOUT_S:.0f}s"'))]


def request_of(name, known):
    """Returns a request with those of the known values for which it has a field."""
    kind = METHODS[PATHS[name]].request
    return kind(**{key: known[key] for key in kind.DESCRIPTOR.fields_by_name if key in known})


class Caller:
    """An operator who never sends a request_id."""

    def __init__(self, peer):
        self.peer = peer
        self._numbers = count()

    async def send(self, name, request):
        """Returns the response, or the first of a stream."""
        path, channel, data = PATHS[name], self.peer.channel, request.SerializeToString()
        parse = METHODS[path].response.FromString
        if not METHODS[path].descriptor.server_streaming:
            return parse(await channel.unary_unary(path)(data, **as_("pat")))
        stream = channel.unary_stream(path)(data, **as_("pat"))
        try:
            return parse(await stream.read())
        finally:
            stream.cancel()

    async def do(self, name, known, /, **more):
        return await self.send(name, request_of(name, known | more))

    def state(self):
        """Returns every stored record."""
        found = {}
        for part in self.peer.node.machine.parts:
            found[part.name] = list(part.freeze())
            part.thaw()
        return found

    async def prepare(self, *, grading=False, with_child=False, asks=False):
        """Makes a new session, claim, lock and question; returns values for any request."""
        new = f"n{next(self._numbers)}"
        student = {"classroom_id": "5b", "student_id": "ana", "app_name": "math"}
        known = dict.fromkeys(("name", "holder", "task_type", "question_id", "text"), new)
        known |= student | {"lease": {"seconds": 600}, "usage": {"cost_micros": 5}}
        known["session_id"] = (await self.do("RegisterSession", known)).session.session_id
        known["fencing_token"] = (await self.do("AcquireLock", known)).lock.fencing_token
        await self.do("PutQuestion", known, references=["right"])
        known |= {"answer_key": new, "task_types": ["gaia.grade" if grading else new]}
        await self.do("SubmitAnswer" if grading else "EnqueueTask", known)
        [task] = (await self.do("ClaimTasks", known)).tasks
        claim = {"task_id": task.task_id, "claim_token": task.claim_token}
        batch = {**student, "metrics": [{"metric_type": "error", "value": 1}]}
        numbered = {"source_id": new, "source_epoch": 1, "sequence": 1}
        known |= claim | {"completions": [claim], "data": b"output"}
        known["tasks"] = [{"task_type": "child", "idempotency_key": "first"}]
        known |= {
            "sleep": "pause",
            "signal": "verdict",
            "value": b"1",
            "duration": {"seconds": 600},
        }
        known |= {"register_again": True, "claim_tokens": [task.claim_token]}
        known["batches"] = [batch | numbered, batch | {"event_id": new}]
        if grading:
            [answer] = (await self.do("GetGradingWork", known)).answers
            proposal = {"verdict": 2, "marker": 2, "sure": True}
            known["marks"] = [{"answer_id": answer.answer_id, "proposal": proposal}]
        if asks:
            known |= {"mailbox": "tutor", "message_id": "1"}
        if with_child:
            await self.do("EnqueueChildTasks", known)
            known["idempotency_keys"] = ["first"]
        self.peer.node.advance(10)
        return known

    async def check_repeats(self, name, request, known):
        """Repeats a call that has succeeded: at once, and after its task was claimed again."""
        once = self.state()
        await self.send(name, request)
        assert self.state() == once, "a second effect"
        self.peer.node.advance(2_000)
        await self.do("ClaimTasks", known)
        if name in RESTART_A_TIMER:  # they must revive nothing
            await self.do("ReleaseLock", known)
            await self.do("DeregisterSession", known)
        later = self.state()
        with suppress(grpc.aio.AioRpcError):
            await self.send(name, request)
        assert self.state() == later, "a late effect"


def set_fields(message):
    """Yields (message, name) of each field that is set, also in the items of its lists."""
    for field, value in message.ListFields():
        yield message, field.name
        if field.message_type is not None and hasattr(value, "add"):
            for item in value:
                yield from set_fields(item)


@pytest.fixture
async def caller(tmp_path):
    options = {"cell": "cell-1", "heartbeat_collect_ms": 0}
    async with serve_school(FakeNode(SETTINGS), str(tmp_path), **options) as peer:
        yield Caller(peer)


def test_the_file_is_up_to_date():
    assert service_config() == TEXT, "run `make reference`"


def test_no_deadline_cuts_a_stream_or_a_wait_short():
    for name, path in PATHS.items():
        rpc, timeout = METHODS[path].descriptor, POLICIES.get(name, {}).get("timeout")
        assert (timeout is None) == rpc.server_streaming, name
        if "wait" in rpc.input_type.fields_by_name:
            assert int(timeout.removesuffix("s")) * 1000 > MAX_WAIT_MS, name


def test_a_short_deadline_is_only_for_small_messages():
    """At 1 Mbit/s, 5 s carry 625 kB."""
    short = {name for name, entry in POLICIES.items() if entry.get("timeout") == "5s"}
    assert {"Heartbeat", "FailTask", "RenewLock"} <= short
    large = {"EnqueueTask", "ExtendClaim", "CompleteTask", "PublishMetrics", "GetTask", "GetSet"}
    assert not short & large
    for method in (METHODS[PATHS[name]] for name in short):
        assert "next_page_token" not in method.descriptor.output_type.fields_by_name
        rules = method.rules(LimitsConfig())
        for field in method.descriptor.input_type.fields:
            if field.type == field.TYPE_BYTES:
                assert rules[field.name](bytes(100_000)), field.full_name


async def test_a_retried_read_stores_nothing(caller):
    known = await caller.prepare(grading=True)
    known |= {"school_id": "oak", "hold_key": "k" * 16, "from_now": True}
    known["code"] = (await caller.do("OpenJoin", known)).code.code
    for name in ("PublishMetrics", "TakeName", "TakeSnapshot"):
        await caller.do(name, known)
    await caller.do("PutSchool", {"school_id": "oak"})
    made = await caller.do("PutSet", known, title="Quiz", state=OPEN, questions=[NUMBER])
    await caller.do("IssueLinks", known)
    known["link_id"] = (await caller.do("ListLinks", known)).links[0].link_id
    own = {"GetSet": {"set_id": made.set.set_id}, "GetFlowState": {"idempotency_key": "ana"}}
    before = caller.state(), len(caller.peer.node.commands)
    for name in READS:
        for _ in range(2):
            await caller.do(name, known | own.get(name, {}))
        assert (caller.state(), len(caller.peer.node.commands)) == before, name


@pytest.mark.parametrize("name", WRITES)
async def test_a_retried_write_has_one_effect_whichever_field_is_left_out(caller, name):
    assert "request_id" not in METHODS[PATHS[name]].descriptor.input_type.fields_by_name
    options = {"grading": name == "ReportMarks", "with_child": name == "CancelChildTasks"}
    options["asks"] = name == "Ask"
    known = await caller.prepare(**options)
    whole, before = request_of(name, known), caller.state()
    await caller.send(name, whole)
    assert caller.state() != before, "the example proves nothing"
    await caller.check_repeats(name, whole, known)
    for place, _ in enumerate(set_fields(whole)):
        known = await caller.prepare(**options)
        request = request_of(name, known)
        part, field = [*set_fields(request)][place]
        part.ClearField(field)
        try:
            await caller.send(name, request)
        except grpc.aio.AioRpcError as error:
            if error.code() is not grpc.StatusCode.INVALID_ARGUMENT:
                raise
        else:
            await caller.check_repeats(name, request, known)


async def test_the_check_finds_a_call_that_is_not_safe(caller):
    known = await caller.prepare()
    with pytest.raises(AssertionError, match="a second effect"):
        await caller.check_repeats("EnqueueTask", request_of("EnqueueTask", known), known)


class Flaky(FakeNode):
    """Fails once when told to: a write after it was applied, as if its connection broke."""

    fails = False

    def _unless_failing(self, result):
        if self.fails:
            self.fails = False
            raise UnavailableError("lost")
        return result

    async def _propose(self, *arguments):
        return self._unless_failing(await super()._propose(*arguments))

    async def _read(self, *arguments):
        return self._unless_failing(await super()._read(*arguments))


async def test_grpc_retries_by_the_file_and_adds_no_task_twice():
    async with serve_peer(node := Flaky(), PATIENT) as peer:
        caller = Caller(peer)
        known = {"session_id": (await peer.register()).session_id, "task_type": "grade"}
        node.fails = True
        failure = await failure_of(caller.do("EnqueueTask", known))
        assert failure.code is grpc.StatusCode.UNAVAILABLE
        [task] = (await caller.do("ClaimTasks", known, max_tasks=5)).tasks
        known |= {"task_id": task.task_id, "claim_token": task.claim_token}
        for name in ("CompleteTask", "WatchTasks", "GetTask"):
            node.fails = True
            response = await caller.do(name, known)
            assert not node.fails
        assert response.task.state == task_pb2.TASK_STATE_COMPLETED


async def test_a_channel_uses_all_healthy_peers_and_no_other():
    async with serve_peer() as a, serve_peer() as b, serve_peer() as sick:
        sick.port.health.drain()
        target = f"ipv4:{sick.address},{a.address},{b.address}"
        async with grpc.aio.insecure_channel(target, PATIENT) as channel:
            stats, enqueue = [], channel.unary_unary(PATHS["EnqueueTask"])
            for _ in range(1_000):
                await enqueue(task_pb2.EnqueueTaskRequest(task_type="a").SerializeToString())
                stats = [min(len(each.node.commands), 5) for each in (a, b, sick)]
                if stats[:2] == [5, 5]:
                    break
        assert stats == [5, 5, 0]

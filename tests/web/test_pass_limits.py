"""The fields and limits of a pass, without a cluster."""

import asyncio
import json
from types import SimpleNamespace

import pytest
from gaia.answer.v1.answer_pb2 import SubmitAnswerRequest
from gaia.metrics.v1 import metrics_pb2
from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest, PublishMetricsResponse
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from gaia_grpc import errors
from gaia_grpc.web.doors import entrance, holders, lane, permits
from gaia_grpc.web.doors.pass_metrics import PassBatches, check_objects
from gaia_grpc.web.doors.passes import Pass
from tests.support.patience import PATIENCE_S

ANA = Pass("holder", "", "ana", "5b", "math", "", 0)
NOW_MS = 1_800_000_000_000


def batches(count, metrics=1, kind="error"):
    made = [{"metric_type": kind, "value": 1, "event_time_ms": NOW_MS}] * metrics
    own = {"source_id": "a" * 24, "source_epoch": 1, "sent_at_ms": NOW_MS, "metrics": made}
    return [{**own, "sequence": each + 1} for each in range(count)]


# --- fields


def later_request(grown):
    """Returns PublishMetricsRequest of a later version, in which one message has a new field."""
    pool, contract = descriptor_pool.DescriptorPool(), metrics_pb2.DESCRIPTOR

    def add(file):
        for each in file.dependencies:
            add(each)
        proto = descriptor_pb2.FileDescriptorProto.FromString(file.serialized_pb)
        for message in proto.message_type:
            if message.name == grown:
                message.field.add(name="later", number=99, type="TYPE_BOOL", label="LABEL_OPTIONAL")
        pool.Add(proto)

    add(contract)
    found = pool.FindMessageTypeByName(PublishMetricsRequest.DESCRIPTOR.full_name)
    return message_factory.GetMessageClass(found)


@pytest.mark.parametrize(
    ("grown", "fields"),
    [
        ("PublishMetricsRequest", {"later": True}),
        ("MetricBatch", {"batches": [{}, {"later": True}]}),
        ("Metric", {"batches": [{"metrics": [{}, {"later": True}]}]}),
        ("Omission", {"batches": [{"omissions": [{"later": True}]}]}),
    ],
)
def test_a_later_field_is_closed_in_this_process_and_in_an_older_one(grown, fields):
    kind = later_request(grown)
    permit = permits.Permit(kind.DESCRIPTOR, {"batches": permits._BATCH})
    assert permit.bind(ANA, kind(batches=batches(2))) == set()
    with pytest.raises(errors.PermissionDeniedError, match="may not set later"):
        permit.bind(ANA, kind(**fields))
    unknown = PublishMetricsRequest.FromString(kind(**fields).SerializeToString())
    with pytest.raises(errors.PermissionDeniedError, match="does not know"):
        permits.CALLS[permits.PUBLISH].bind(ANA, unknown)


def test_a_message_can_not_be_opened_as_a_whole():
    with pytest.raises(ValueError, match="deadline"):
        permits.Permit(SubmitAnswerRequest.DESCRIPTOR, {"deadline": permits.Use.FREE})


@pytest.mark.parametrize(("kind", "may_wait"), [("keypress", True), ("help", False)])
def test_only_the_ordinary_metrics_of_a_browser_may_wait(kind, may_wait):
    request = PublishMetricsRequest(batches=batches(1, kind=kind) + batches(1, kind="hint"))
    request.may_wait = True
    assert PassBatches(ANA, request).ignored == {"may_wait"}
    assert (request.may_wait, request.sender_id) == (may_wait, "holder")


def test_ordinary_metrics_that_must_keep_their_order_do_not_wait():
    request = PublishMetricsRequest(batches=batches(1, kind="correct"))
    PassBatches(ANA, request, may_wait=False)
    assert not request.may_wait


def test_a_call_has_a_bounded_number_of_batches_and_metrics():
    for many in (batches(1_001), batches(3, 7_000)):
        with pytest.raises(errors.InvalidArgumentError, match="at most"):
            PassBatches(ANA, PublishMetricsRequest(batches=many))
    with pytest.raises(errors.InvalidArgumentError, match="20,000 metrics"):
        check_objects(b"{}," * 22_000)


# --- rates


class Door:
    """The limits, with a clock that each wait moves, and a peer that stores all."""

    def __init__(self, monkeypatch):
        self.now_s, self.turns, self.parts = 0.0, 0, []
        self.has_turns = True
        self.holders = holders.Holders(lambda: self.now_s)
        self.holders.lane = SimpleNamespace(turn=self._turn)
        own = SimpleNamespace(sleep=self._sleep, timeout=asyncio.timeout)
        monkeypatch.setattr(holders, "asyncio", own)

    async def _sleep(self, seconds):
        self.now_s += seconds

    async def _turn(self, holder, points, timeout_s):
        self.turns += 1
        return self.has_turns

    async def store(self, request, timeout_s):
        self.parts.append(len(request.batches))
        results = [{"sequence": each.sequence, "status": 1} for each in request.batches]
        return PublishMetricsResponse(results=results)

    async def begin(self, holder="holder", *, metrics=True, large=False):
        call = holders.HolderCall(self.holders, holder, large=large)
        await call.begin(metrics=metrics)
        return call

    async def publish(self, sent, send=None):
        call = await self.begin()
        try:
            call.count_body(len(json.dumps(sent, separators=(",", ":"))))
            own = PassBatches(ANA, PublishMetricsRequest(batches=sent))
            return await own.publish(call, send or self.store, 10)
        finally:
            call.end()


@pytest.fixture
def door(monkeypatch):
    return Door(monkeypatch)


async def test_calls_beyond_the_rate_wait_and_other_holders_do_not(door):
    for _ in range(60):
        (await door.begin()).end()
    assert door.now_s == pytest.approx(2)
    (await door.begin("ben")).end()
    assert (door.now_s, door.holders.open) == (pytest.approx(2), {})


async def test_a_page_in_a_lesson_neither_waits_nor_takes_the_slow_lane(door):
    for _ in range(100):
        await door.publish(batches(1, 20))
        await door.publish(batches(1))
        door.now_s += 1
    assert (door.now_s, door.turns) == (100, 0)


@pytest.mark.parametrize(
    ("calls", "count", "size", "most_s"),
    [(6, 18, 100, 1), (17, 200, 3, 1), (50, 200, 1, 90)],
    ids=["10,000 metrics at once", "55 minutes of typing", "10,000 errors"],
)
async def test_a_full_outbox_is_never_refused(door, calls, count, size, most_s):
    for _ in range(calls):
        answer = await door.publish(batches(count, size))
        assert [each.sequence for each in answer.results] == list(range(1, count + 1))
    assert door.now_s <= most_s
    assert max(door.parts) <= 5


async def test_a_call_without_a_turn_is_refused_and_gives_its_place_back(door):
    await door.publish(batches(50))
    door.has_turns = False
    with pytest.raises(errors.ResourceExhaustedError, match="busy pages"):
        await door.publish(batches(1))
    assert not door.holders.open


async def test_huge_batches_stop_their_holders_metrics_for_long_but_no_answer(door):
    await door.publish(batches(2, 10_000))
    (await door.begin(metrics=False)).end()
    assert door.now_s == 0
    with pytest.raises(errors.ResourceExhaustedError, match="points of work") as refused:
        await door.publish(batches(1))
    assert refused.value.retry_after_ms > 100_000
    assert (door.now_s, door.holders.open) == (holders.REFUSAL_PAUSE_S, {})


async def test_open_calls_and_waits_for_marks_count_for_the_holder(door):
    for _ in range(2):  # a call that has ended gives its places back
        calls = [await door.begin() for _ in range(holders.OPEN_CALLS)]
        with pytest.raises(errors.ResourceExhaustedError, match="open calls"):
            await door.begin()
        for call in calls[: holders.WAITS_A_HOLDER]:
            call.count_wait()
        with pytest.raises(errors.ResourceExhaustedError, match="wait for a mark"):
            calls[-1].count_wait()
        (await door.begin("ben")).count_wait()
        for call in calls[:-1]:
            call.end()
            call.end()
        calls[-1].count_wait()
        calls[-1].end()


async def test_large_calls_do_not_pass_on_the_same_credit(door):
    first = await door.begin(large=True)
    second = asyncio.create_task(door.begin(large=True))
    await asyncio.sleep(0)
    first.count(2 * holders.POINTS_AT_ONCE)
    first.counted()
    with pytest.raises(errors.ResourceExhaustedError, match="points of work"):
        await second


async def test_the_time_of_parsing_counts_also_if_it_fails(door, monkeypatch):
    times_s = iter([0.0, 2.0])
    clock = SimpleNamespace(thread_time=lambda: next(times_s), monotonic=lambda: 0.0)
    monkeypatch.setattr(holders, "time", clock)
    call = await door.begin()
    with pytest.raises(ZeroDivisionError):
        await call.parse(lambda: 1 / 0)
    call.end()
    with pytest.raises(errors.ResourceExhaustedError):
        await door.begin()


async def test_each_repetition_by_the_door_counts_as_a_call_of_the_holder(door):
    attempts = entrance.Attempts(await door.begin())
    for _ in range(39):
        attempts.count(None)
    await door.begin()
    assert door.now_s == pytest.approx(1)


async def test_each_epoch_counts_as_a_source(door):
    epochs = [{**each, "source_epoch": each["sequence"]} for each in batches(121)]
    with pytest.raises(errors.ResourceExhaustedError, match="new sources"):
        await door.publish(epochs)


# --- parts


@pytest.mark.parametrize(
    ("error", "failing", "reasons"),
    [
        (errors.AlreadyExistsError("", metadata={"source_id": "a"}), 1, ["ALREADY_EXISTS", "", ""]),
        (errors.OverloadedError(""), 2, ["", "RESOURCE_EXHAUSTED", "RESOURCE_EXHAUSTED"]),
        (errors.InvalidArgumentError(""), 3, ["", "", "INVALID_ARGUMENT"]),
        (errors.OverloadedError(""), 1, None),
        (errors.OutcomeUnknownError(""), 2, None),
    ],
)
async def test_no_error_of_a_part_denies_what_the_others_have_stored(door, error, failing, reasons):
    async def send(request, timeout_s):
        if request.batches[0].sequence == failing:
            raise error
        return await door.store(request, timeout_s)

    if reasons is None:
        with pytest.raises(type(error)):
            await door.publish(batches(3, 100), send)
    else:
        results = (await door.publish(batches(3, 100), send)).results
        assert [(each.sequence, each.reason) for each in results] == list(enumerate(reasons, 1))


@pytest.fixture
def slow_lane(monkeypatch):
    """Returns what runs a lane with calls of 1,000 points; it returns who was served, and when."""

    async def run(holders_in_order, leaving="", small=""):
        real, timers, served = asyncio.get_running_loop(), [], []
        loop = SimpleNamespace(now_s=100.0, create_future=real.create_future)
        loop.time = lambda: loop.now_s
        loop.call_at = lambda *timer: timers.append(timer) or timer
        own = SimpleNamespace(get_running_loop=lambda: loop, timeout=asyncio.timeout)
        monkeypatch.setattr(lane, "asyncio", own)
        slow = lane.Lane()

        async def call(holder):
            await slow.turn(holder, 100 if holder == small else 1_000, PATIENCE_S)
            served.append((holder, loop.now_s - 100))

        calls = {asyncio.create_task(call(each)): each for each in holders_in_order}
        await asyncio.sleep(0)
        for task, holder in calls.items():
            if holder == leaving:
                task.cancel()
        while timers:
            loop.now_s, fire = timers.pop()
            fire()
            await asyncio.sleep(0)
        await asyncio.wait(calls)
        return served

    return run


async def test_the_slow_lane_serves_holders_in_rotation_and_skips_who_has_left(slow_lane):
    names, times_s = zip(*await slow_lane("aaaabxc", leaving="x"), strict=True)
    assert "".join(names) == "aabcaa"
    assert times_s == pytest.approx([0, 0.1, 0.2, 0.3, 0.4, 0.5], abs=0.01)


async def test_small_turns_do_not_wait_for_each_round_of_large_ones(slow_lane):
    names = [name for name, _ in await slow_lane("abcabcssss", small="s")]
    assert "".join(names) == "assssbcabc"


async def test_a_wait_for_a_turn_ends_with_its_time():
    slow = lane.Lane()
    assert [await slow.turn("a", 1_000, 0) for _ in range(2)] == [True, False]


async def test_the_slow_lane_widens_for_a_whole_school(slow_lane):
    served = await slow_lane([f"h{each}" for each in range(500)])
    assert (len(served), served[-1][1] < 6) == (500, True)

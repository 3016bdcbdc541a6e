"""When an overload begins and ends, and what its errors say about a call, in virtual time."""

import asyncio
import time
from contextlib import asynccontextmanager
from functools import partial
from unittest.mock import patch

import grpc
import pytest
from gaia.batch.v1 import batch_pb2
from gaia.metrics.v1 import metrics_pb2
from google.rpc import error_details_pb2, status_pb2

from gaia_grpc.errors import OverloadedError, UnavailableError
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.services import registry
from gaia_grpc.services.batches.merging import (
    LARGE_BYTES,
    MAX_GROUP_BYTES,
    MOST_CALLS,
    SmallCall,
    in_groups,
)
from gaia_grpc.services.metrics.publishing import MAX_WINDOW_BATCHES
from gaia_grpc.services.overload.gate import MetricGate
from gaia_grpc.services.overload.metrics import ENDS_AFTER_S, Overload
from gaia_grpc.services.overload.pace import Pace
from gaia_grpc.services.overload.shedding import PUBLISH_METRICS
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.settings_cache import SettingsCache
from gaia_grpc.state.base.work import Work
from tests.support.fake_node import START_MS, FakeNode
from tests.support.served_peer import peer_config
from tests.support.streamed_calls import STREAM, enqueue, message_of
from tests.support.virtual_cluster import pass_time
from tests.support.virtual_time import in_virtual_time

SHED, UNKNOWN, NO_QUORUM = "OVERLOADED", "OUTCOME_UNKNOWN", "NO_QUORUM"
EXHAUSTED = grpc.StatusCode.RESOURCE_EXHAUSTED.value[0]


class Caller:
    def __init__(self, timeout_s=None):
        self._ends_s = timeout_s and time.monotonic() + timeout_s

    def invocation_metadata(self):
        return ()

    def peer(self):
        return "device"

    def time_remaining(self):
        return self._ends_s and self._ends_s - time.monotonic()


class BusyPeer:
    """The services of a peer whose event loop has no time to spare."""

    def __init__(self):
        self.node = FakeNode()
        self.services = registry.PublicServices(self.node, peer_config())
        self.overload = self.services.metric_gate.overload
        self.stats = self.services.metric_gate.stats
        self.tasks = []

    def start(self, coroutine):
        self.tasks.append(task := asyncio.create_task(coroutine))
        return task

    async def publish(self, request, timeout_s=30):
        """Starts a call. Its task returns the number of results, or the reason of the error."""

        async def outcome():
            try:
                return len((await call(request.SerializeToString(), Caller(timeout_s))).results)
            except CallFailed as failure:
                self.last_error = failure.wire
                return failure.wire.reason

        call = self.services.call(PUBLISH_METRICS)
        task = self.start(outcome())
        await pass_time(0.001)
        return task

    def stream(self):
        """Returns a function that sends a message, and the answers: (seconds, call id, code)."""

        async def messages():
            while True:
                yield (await sent.get()).SerializeToString()

        async def take(message):
            if isinstance(message, bytes):
                message = batch_pb2.StreamCallsResponse.FromString(message)
            at_s = round(time.monotonic() - began_s, 2)
            answers.extend((at_s, each, 0) for each in message.call_ids)
            for call_id, failure in zip(message.failed_call_ids, message.failures, strict=True):
                answers.append((at_s, call_id, failure.code))

        sent, answers, began_s = asyncio.Queue(), [], time.monotonic()
        self.start(self.services.stream(STREAM)(messages(), Caller(), take))
        return sent.put_nowait, answers

    def stored(self):
        """Returns the student of each batch in the log."""
        batches = [each for at in self.node.commands for each in at.publish_metrics.batches]
        return [each.student_id for each in batches]

    def lose_leader(self):
        self.node.set_status(role=RoleName.CANDIDATE, leader="", writable=False)
        self.services.quorum.note(self.node.status())


@asynccontextmanager
async def busy_peer():
    now_s = asyncio.get_running_loop().time
    with (
        patch.object(time, "monotonic", now_s),
        patch.object(registry, "MetricGate", partial(MetricGate, now_s=now_s)),
        patch.multiple(Pace, load=1.0, linger_s=0.0, delay_s=0.0),
    ):
        peer = BusyPeer()
        try:
            yield peer
        finally:
            peer.node.answers.set()
            for task in peer.tasks:
                task.cancel()
            await asyncio.gather(*peer.tasks, return_exceptions=True)
            await peer.services.close(60)


def metrics_of(student_id, batches=1, first=1, **fields):
    """Each batch has two metrics."""
    request = metrics_pb2.PublishMetricsRequest(**{"may_wait": True} | fields)
    for sequence in range(first, first + batches):
        request.batches.add(
            source_id=student_id, source_epoch=1, sequence=sequence, student_id=student_id,
            app_name="math", metrics=[{"metric_type": "keypress", "value": 1}] * 2,
        )  # fmt: skip
    return request


def overloaded(is_active=True):
    return patch.object(Overload, "is_active", is_active)


# --- beginning and end ----------------------------------------------------------------------------


async def flood(peer, *pauses_s):
    """Sends an urgent call after each pause; returns whether the peer was overloaded then."""
    seen = []
    for pause_s in pauses_s:
        await pass_time(pause_s)
        await peer.publish(metrics_of(f"s{len(peer.tasks)}", may_wait=False))
        seen.append(peer.overload.is_active)
    return seen


@in_virtual_time
async def test_the_oldest_open_command_shows_an_overload_although_the_newest_is_young():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        assert await flood(peer, 0, 0.15, 0.15, 0.9, 0.15) == [False] * 4 + [True]
        assert peer.overload.commit_s == pytest.approx(1.35, abs=0.01)


@in_virtual_time
async def test_open_commands_that_are_young_show_no_overload():
    async with busy_peer() as peer:
        for _ in range(10):
            peer.node.answers.clear()
            assert await flood(peer, 0.01, 0.15) == [False, False]
            peer.node.answers.set()
        assert peer.overload.commit_s < 0.15


@in_virtual_time
async def test_long_waits_of_an_idle_loop_do_not_count_once_it_is_busy():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        with patch.object(Pace, "load", 0.3):
            assert await flood(peer, 0, 0.6, 0.6, 0.6) == [False] * 4
        assert await flood(peer, 0.6, 0.6, 0.6) == [False, False, True]


@in_virtual_time
async def test_an_open_command_never_lowers_the_expected_time_of_a_commit():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        peer.overload.commit_s = 2
        await flood(peer, 0, 0.5)
        assert peer.overload.commit_s == 2


@in_virtual_time
async def test_an_overload_ends_and_the_next_one_must_last_again():
    async with busy_peer() as peer:
        for sequence in (1, 2):
            peer.node.answers.clear()
            assert await flood(peer, 0, 0.5, 0.6, 0.6) == [False, False, False, True]
            peer.node.answers.set()
            request, (send, answers) = metrics_of("ana", first=sequence), peer.stream()
            assert await (await peer.publish(request, timeout_s=1)) == SHED
            await pass_time(ENDS_AFTER_S)
            send(message_of(request, timeouts_ms=[1_000]))
            await pass_time(0.1)
            assert (answers, peer.stored().count("ana")) == ([(3.0, 0, 0)], sequence)


# --- calls in the backlog -------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("on_arrival", "at_deadline", "case", "reason"),
    [
        (True, True, "ordinary", SHED),
        (True, False, "ordinary", NO_QUORUM),
        (False, False, "ordinary", NO_QUORUM),
        (True, True, "urgent", NO_QUORUM),
        (True, True, "no leader", NO_QUORUM),
    ],
)
@in_virtual_time
async def test_only_an_ordinary_call_expires_as_shed_and_only_while_the_overload_lasts(
    on_arrival, at_deadline, case, reason
):
    async with busy_peer() as peer:
        peer.node.answers.clear()
        await peer.publish(metrics_of("ana"))
        with overloaded(on_arrival):
            request = metrics_of("ana", 3, first=2, may_wait=case != "urgent")
            call = await peer.publish(request, timeout_s=0.6)
        if case == "no leader":
            peer.lose_leader()
        with overloaded(at_deadline):
            assert await call == reason
        peer.node.answers.set()
        await pass_time(0.1)
        assert peer.stored() == ["ana"]
        counts = peer.stats.shed_from_backlog, peer.stats.refused_calls, peer.stats.refused
        assert counts == ((1, 1, 6) if reason == SHED else (0, 0, 0))


@pytest.mark.parametrize("batches", [1, MAX_WINDOW_BATCHES + 1], ids=["all", "some"])
@in_virtual_time
async def test_a_call_whose_batches_are_in_the_log_never_expires_as_shed(batches):
    async with busy_peer() as peer:
        with overloaded():
            peer.node.answers.clear()
            # Their command has the later of both deadlines.
            call, _ = await asyncio.gather(
                peer.publish(metrics_of("ana", batches), timeout_s=1),
                peer.publish(metrics_of("ben")),
            )
            assert await call == UNKNOWN
        assert peer.stored().count("ana") == min(batches, MAX_WINDOW_BATCHES)
        assert (peer.stats.shed_from_backlog, peer.stats.refused) == (0, 0)


@in_virtual_time
async def test_a_late_call_is_completed_if_it_has_begun_and_shed_otherwise():
    async with busy_peer() as peer:
        with overloaded():
            peer.node.answers.clear()
            begun = await peer.publish(metrics_of("ana", MAX_WINDOW_BATCHES + 1))
            waiting = await peer.publish(metrics_of("ben", 3))
            peer.overload.commit_s = 100
            peer.node.answers.set()
            await pass_time(0.1)
            assert (begun.result(), waiting.result()) == (MAX_WINDOW_BATCHES + 1, SHED)
        assert ({*peer.stored()}, peer.stats.refused) == ({"ana"}, 6)


@pytest.mark.parametrize(
    "error", [OverloadedError("the log is full"), UnavailableError("no leader")]
)
@pytest.mark.parametrize("has_begun", [False, True])
@in_virtual_time
async def test_a_refusal_of_the_log_is_passed_on_only_if_nothing_was_stored(error, has_begun):
    async with busy_peer() as peer:
        peer.node.answers.clear()
        peer.node.error = None if has_begun else error
        call = await peer.publish(metrics_of("ana", MAX_WINDOW_BATCHES + 1))
        peer.node.error = error
        peer.node.answers.set()
        assert await call == (UNKNOWN if has_begun else error.instance_reason)
        assert len(peer.stored()) == MAX_WINDOW_BATCHES * has_begun


@in_virtual_time
async def test_a_call_that_is_partly_stored_keeps_the_delay_of_the_refusal():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        call = await peer.publish(metrics_of("ana", MAX_WINDOW_BATCHES + 1))
        peer.node.error = OverloadedError("the disk is full", retry_after_ms=1234)
        peer.node.answers.set()
        assert await call == UNKNOWN
        details = status_pb2.Status.FromString(peer.last_error.details).details
        retry = error_details_pb2.RetryInfo()
        assert any(each.Unpack(retry) for each in details)
        assert retry.retry_delay.ToMilliseconds() == 1234


@in_virtual_time
async def test_a_failure_to_read_the_settings_is_passed_on_only_if_nothing_was_stored():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        begun = await peer.publish(metrics_of("ana", MAX_WINDOW_BATCHES + 1))
        waiting = await peer.publish(metrics_of("ben"))
        with patch.object(SettingsCache, "refresh", side_effect=UnavailableError("no state")):
            peer.node.answers.set()
            await pass_time(0.1)  # at their deadlines, the calls would end with the same reasons
            assert (begun.result(), waiting.result()) == (UNKNOWN, NO_QUORUM)


@in_virtual_time
async def test_batches_that_an_entry_leaves_hold_up_no_later_call_if_their_caller_is_gone():
    async with busy_peer() as peer:
        peer.node.answers.clear()
        with patch.object(Work, "has_room", return_value=False):
            gone = await peer.publish(metrics_of("ana"))
        gone.cancel()
        later = await peer.publish(metrics_of("ana", first=2))
        peer.node.answers.set()
        assert await later == 1
        assert peer.stored() == ["ana", "ana"]


@pytest.mark.parametrize(
    ("may_wait", "waited_s", "age_ms"), [(1, 0.01, 0), (1, 0.5, 500), (0, 0.5, 0)]
)
@in_virtual_time
async def test_a_long_wait_in_the_backlog_makes_ordinary_metrics_older(may_wait, waited_s, age_ms):
    async with busy_peer() as peer:
        peer.node.answers.clear()
        await peer.publish(metrics_of("ana"))
        request = metrics_of("ana", first=2, may_wait=bool(may_wait))
        request.batches[0].ClearField("metrics")
        request.batches[0].omissions.add(metric_type="keypress", count=1, event_time_ms=START_MS)
        call = await peer.publish(request)
        await pass_time(waited_s)
        peer.node.answers.set()
        await call
        [omission] = peer.node.commands[-1].publish_metrics.batches[0].omissions
        assert -omission.time_offset_ms == pytest.approx(age_ms, abs=2)


# --- streams --------------------------------------------------------------------------------------


@asynccontextmanager
async def shedding_peer():
    """It can store no ordinary call in time."""
    async with busy_peer() as peer:
        with overloaded():
            peer.overload.commit_s = 1_000
            yield peer


@in_virtual_time
async def test_of_one_message_exactly_the_calls_that_are_refused_are_not_applied():
    large = metrics_of("large", 400)
    assert large.ByteSize() > LARGE_BYTES
    calls = [
        (enqueue(), 0),
        (metrics_of("ana", 3), EXHAUSTED),
        (enqueue(), 0),
        (metrics_of("urgent", may_wait=False), 0),
        (metrics_of("ben"), EXHAUSTED),
        (metrics_of("empty", 0), grpc.StatusCode.INVALID_ARGUMENT.value[0]),
        (large, EXHAUSTED),
        (enqueue(), 0),
    ]
    async with shedding_peer() as peer:
        send, answers = peer.stream()
        send(message_of(*[request for request, _ in calls]))
        await pass_time(6)
        assert sorted(each[1:] for each in answers) == list(enumerate(code for _, code in calls))
        assert peer.stored() == ["urgent"]
        stats = peer.services.call("/gaia.task.v1.TaskService/GetQueueStats")
        assert (await stats(b"", Caller())).enqueued_total == 3
        assert (peer.stats.shed_on_arrival, peer.stats.refused) == (3, 808)
        ended = peer.services.calls.ended[PUBLISH_METRICS].by_code
        assert ended == {"OK": 1, "RESOURCE_EXHAUSTED": 3, "INVALID_ARGUMENT": 1}


@in_virtual_time
async def test_a_stream_sheds_a_call_on_arrival_by_its_own_deadline_unless_a_browser_sent_it():
    async with busy_peer() as peer:
        with overloaded():
            peer.overload.commit_s = 4
            send, answers = peer.stream()
            calls = metrics_of("short"), metrics_of("long"), metrics_of("web", sender_id="web")
            send(message_of(*calls, timeouts_ms=[1_000, 9_000, 1_000]))
            await pass_time(1)
        assert (0, EXHAUSTED) in [each[1:] for each in answers]
        assert ("long" in peer.stored(), peer.stats.shed_on_arrival) == (True, 1)


@in_virtual_time
async def test_a_call_of_another_method_is_not_shed_even_if_its_bytes_look_like_metrics():
    async with shedding_peer() as peer:
        send, answers = peer.stream()
        send(message_of(metrics_of("ana"), methods=["/gaia.task.v1.TaskService/Unknown"]))
        await pass_time(6)
        assert answers == [(0, 0, grpc.StatusCode.UNIMPLEMENTED.value[0])]


@pytest.mark.parametrize(
    ("timeouts_ms", "after_s"),
    [([0], 5.5), ([60_000], 5.5), ([2_000], 1.7), ([4_000, 2_000], 1.7), ([2_000, 4_000], 1.7)],
)
@in_virtual_time
async def test_refusals_wait_for_each_other_but_not_beyond_the_first_deadline(timeouts_ms, after_s):
    async with shedding_peer() as peer:
        send, answers = peer.stream()
        for _ in range(2):
            send(message_of(*[metrics_of("ana")] * len(timeouts_ms), timeouts_ms=timeouts_ms))
            await pass_time(10)
        ids = range(len(timeouts_ms))
        assert answers == [(at_s + after_s, each, EXHAUSTED) for at_s in (0, 10) for each in ids]


@pytest.mark.parametrize(
    ("sizes", "counts"),
    [
        ([], []),
        ([1] * (2 * MOST_CALLS + 1), [MOST_CALLS, MOST_CALLS, 1]),
        ([MAX_GROUP_BYTES // 6] * 6 + [1], [6, 1]),
        ([1] + [MAX_GROUP_BYTES // 6] * 6 + [1] * 70, [6, MOST_CALLS, 7]),
    ],
)
def test_groups_are_full_by_count_or_bytes_and_have_each_call_in_order(sizes, counts):
    calls = [SmallCall(at, "method", bytes(size), 0, 0) for at, size in enumerate(sizes)]
    groups = list(in_groups(calls))
    assert [len(each) for each in groups] == counts
    assert [call for each in groups for call in each] == calls

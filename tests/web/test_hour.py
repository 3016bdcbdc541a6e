"""The operator page's look back at the last hour."""

import asyncio
import time
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest
from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.errors import UnavailableError
from gaia_grpc.web.topics.cluster import ClusterFeed, same_data
from gaia_grpc.web.topics.hour import HOUR_MS, LOST_AFTER, STEP_MS, Hour
from tests.support.served_peer import eventually

BEGIN_MS = 1_800_000_000_000


def peer(name: str, leader: str, accepted: int = 0, term: int = 1) -> cluster_pb2.GetStatusResponse:
    return cluster_pb2.GetStatusResponse(
        node_id=name,
        leader_id=leader,
        term=term,
        metrics=cluster_pb2.MetricIngest(accepted_total=accepted),
    )


class Watch:
    """Looks once a second."""

    def __init__(self) -> None:
        self.hour = Hour()
        self.at_ms = BEGIN_MS
        self.events: list[dict] = []
        self.steps: dict[str, dict] = {}

    def look(
        self,
        *peers: cluster_pb2.GetStatusResponse | None,
        answers: tuple[float, ...] = (5.0,),
        waiting: int | None = 0,
    ) -> None:
        statuses = dict(zip("abc", peers, strict=False))
        steps, events = self.hour.look(statuses, answers, waiting, self.at_ms)
        self.steps |= steps
        self.events += events.values()
        self.at_ms += 1_000


def test_a_step_has_rates_and_answer_times() -> None:
    watch = Watch()
    for second in range(16):
        peers = peer("n1", "n2", 100 * second), peer("n2", "n2", 7 + 30 * second)
        # Of the first step's 105 answer times, the second longest is the 99th percentile.
        answers = (2.0, 40.0 + second, 3.0, 5.5, 4.0, 9.0, 8.0)
        watch.look(*peers, answers=answers, waiting=None if second == 14 else 80 - second)
    first, second = watch.steps.values()
    assert second["begin_ms"] - first["begin_ms"] == STEP_MS
    assert (first["metrics_per_s"], first["answer_ms"], first["slow_ms"]) == (130.0, 5.5, 53.0)
    assert (first["leader_id"], first["waiting"], second["waiting"]) == ("n2", 67, 65)


def test_a_peer_that_counts_anew_takes_nothing_back() -> None:
    watch = Watch()
    for accepted in (1_000, 2_000, 0, 50):
        watch.look(peer("n1", "n1", accepted))
    (step,) = watch.steps.values()
    assert step["metrics_per_s"] * 3 == 1_050


def test_a_lost_leader_a_new_one_and_the_return_are_events() -> None:
    watch = Watch()
    watch.look(peer("n1", "n1"), peer("n2", "n1"))
    watch.look(None, peer("n2", "n2", term=2), answers=())  # the read still waits
    watch.look(None, peer("n2", "n2", term=2), answers=(12.0, 430.0, 7.0))
    for _ in range(LOST_AFTER):
        watch.look(None, peer("n2", "n2", term=2))
    watch.look(peer("n1", "n2", term=2), peer("n2", "n2", term=2))
    assert [(each["kind"], each["node_id"]) for each in watch.events] == [
        ("leader", "n2"),
        ("lost", "n1"),
        ("back", "n1"),
    ]
    assert (watch.events[0]["former"], watch.events[0]["gap_ms"]) == ("n1", 430)
    assert [each["at_ms"] - BEGIN_MS for each in watch.events] == [1_000, 3_000, 6_000]


def test_the_pause_counts_if_its_read_ended_before_the_new_leader_was_seen() -> None:
    watch = Watch()
    watch.look(peer("n1", "n1"), peer("n2", "n1"))
    watch.look(None, peer("n2", ""), answers=(430.0,))
    watch.look(None, peer("n2", "n2", term=2), answers=(12.0,))
    watch.look(None, peer("n2", "n2", term=2), answers=(7.0,))
    assert (watch.events[0]["kind"], watch.events[0]["gap_ms"]) == ("leader", 430)


def test_nobody_leads_during_an_outage_and_the_same_leader_after_it_is_an_event() -> None:
    watch = Watch()
    watch.look(peer("n1", "n1"), peer("n2", "n1"))
    for _ in range(20):
        watch.look(peer("n1", ""), None, answers=())
    assert [each["leader_id"] for each in watch.steps.values()] == ["", ""]
    watch.look(peer("n1", "n1", term=2), peer("n2", "n1", term=2), answers=())
    watch.look(peer("n1", "n1", term=2), peer("n2", "n1", term=2), answers=(20_500.0,))
    reigns = [each for step in watch.steps.values() for each in step["reigns"]]
    found = [(each["from_ms"] - BEGIN_MS, each["leader_id"]) for each in reigns]
    assert found == [(0, "n1"), (1_000, ""), (15_000, ""), (21_000, "n1")]
    last = watch.events[-1]
    assert (last["former"], last["node_id"], last["gap_ms"]) == ("n1", "n1", 20_500)


async def test_the_pause_and_the_latency_include_the_reads_that_timed_out(monkeypatch) -> None:
    clock = SimpleNamespace(now_s=0.0, time_ns=time.time_ns)
    clock.perf_counter = lambda: clock.now_s
    monkeypatch.setattr("gaia_grpc.web.topics.cluster.time", clock)
    client = Mock()

    async def look(leader, *, answers):
        async def stats(**_):
            clock.now_s += 10
            if not answers:
                raise UnavailableError("no leader")
            return task_pb2.GetQueueStatsResponse()

        client.tasks.stats = stats
        client.cluster.statuses = AsyncMock(return_value={"a": peer(leader or "n2", leader)})
        await feed._read()
        await feed._look()
        return feed.read(0)[0]

    feed = ClusterFeed(client)
    await look("n1", answers=True)
    for _ in range(8):
        during = await look("", answers=False)
    assert during["hour"][-1]["slow_ms"] == 80_000
    await look("n2", answers=True)
    assert [each["gap_ms"] for each in (await look("n2", answers=True))["events"]] == [90_000]


@pytest.mark.parametrize(("former", "successor"), [("n1", "n2"), ("n2", "n1")])
def test_a_leader_that_was_cut_off_does_not_count(former: str, successor: str) -> None:
    watch = Watch()
    watch.look(peer("n1", former), peer("n2", former))
    peers = {former: peer(former, former), successor: peer(successor, successor, term=2)}
    for _ in range(3):
        watch.look(peers["n1"], peers["n2"])
    assert [each["node_id"] for each in watch.events] == [successor]


@pytest.mark.parametrize(
    ("hashes", "same"), [("aa", [True, True]), ("ab", [False, False]), ("abb", [False, True, True])]
)
def test_no_replica_is_right_because_it_comes_first(hashes: str, same: list[bool]) -> None:
    told = {str(place): each.encode() for place, each in enumerate(hashes)}
    status = cluster_pb2.GetStatusResponse(role=cluster_pb2.PEER_ROLE_REPLICA)
    assert list(same_data(dict.fromkeys(told, status), told).values()) == same


def test_a_second_failover_has_its_own_events_and_short_silences_do_not_add_up():
    watch = Watch()
    for term, (lost, leader, gap_ms) in enumerate([("n1", "n2", 430), ("n2", "n1", 210)] * 2):
        both = [peer(name, lost, term=term) for name in ("n1", "n2")]
        for _ in range(LOST_AFTER + 1):
            watch.look(*both)
            watch.look(*(each if each.node_id == lost else None for each in both))
        assert watch.events == []
        after = [peer(name, leader, term=term + 1) for name in ("n1", "n2")]
        for _ in range(LOST_AFTER):
            watch.look(*(None if at.node_id == lost else at for at in after), answers=(gap_ms,))
        watch.look(*after)
        found = [(each["kind"], each["node_id"], each.get("gap_ms")) for each in watch.events]
        assert found == [("leader", leader, gap_ms), ("lost", lost, None), ("back", lost, None)]
        watch.events.clear()


def test_a_new_step_has_nothing_of_the_last_one() -> None:
    used, new = Watch(), Watch()
    for second in range(STEP_MS // 1_000):
        leader = "n1" if second % 2 else "n2"
        used.look(peer(leader, leader, 100 * second), answers=(900.0,), waiting=7)
    new.at_ms = used.at_ms
    for watch in (used, new):
        watch.look(peer("n2", "n2", 1_400), waiting=3)
    assert list(used.steps.items())[1:] == list(new.steps.items())


def test_a_leader_that_is_elected_again_between_two_looks_is_no_event():
    watch = Watch()
    for term in (1, 2, 2):
        watch.look(peer("n1", "n1", term=term))
    assert watch.events == []


async def test_the_feed_has_the_queue_once_it_is_read_and_keeps_only_an_hour(monkeypatch):
    clock = SimpleNamespace(now_ms=BEGIN_MS, perf_counter=time.perf_counter)
    clock.time_ns = lambda: clock.now_ms * 1_000_000
    for name in ("cluster.time", "hour.time"):
        monkeypatch.setattr(f"gaia_grpc.web.topics.{name}", clock)
    for name in ("READ_INTERVAL_S", "LOOK_INTERVAL_S"):
        monkeypatch.setattr(f"gaia_grpc.web.topics.cluster.{name}", 0.001)
    client = Mock()
    client.tasks.stats = AsyncMock(side_effect=UnavailableError("no leader"))
    client.cluster.statuses = AsyncMock(return_value={"a": peer("n1", "n1")})
    feed = ClusterFeed(client)

    async def first_with(fits):
        await eventually(lambda: fits(feed.read(0)[0]))
        return feed.read(0)[0]

    running = asyncio.create_task(feed.run())
    try:
        assert (await first_with(lambda found: found["hour"]))["queue"] is None
        client.tasks.stats = AsyncMock(return_value=task_pb2.GetQueueStatsResponse(pending=7))
        client.cluster.statuses.return_value = {"a": peer("n2", "n2", term=2)}
        found = await first_with(lambda found: found["events"])
        assert (found["queue"], found["hour"][0]["waiting"]) == ({"pending": "7"}, 7)
        clock.now_ms += HOUR_MS + STEP_MS
        found = await first_with(lambda found: found["hour"][-1]["begin_ms"] > BEGIN_MS)
        assert (len(found["hour"]), found["events"]) == (1, [])
    finally:
        running.cancel()
        await asyncio.wait([running])

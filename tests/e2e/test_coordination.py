"""Scenarios C1 to C6 of coordination on real peers, with short times.

tests/services/test_true_times.py and tests/client/test_heartbeats.py have the real ones.
"""

import asyncio
import math
import time
from collections import Counter
from collections.abc import AsyncIterator

import grpc
import pytest
from gaia.session.v1 import session_pb2, session_pb2_grpc
from gaia.task.v1 import task_pb2

from gaia_grpc.client import LOCAL, Client, Worker
from gaia_grpc.client.rpc_errors import to_gaia_error
from gaia_grpc.errors import (
    AlreadyExistsError,
    FailedPreconditionError,
    GaiaError,
    NotFoundError,
)
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.injured import InjuredCluster
from gaia_grpc.testing.plugin import MakeCluster
from tests.e2e.support import SESSIONS_FAIL, changed_settings, eventually, live_session, report
from tests.support.patience import PATIENCE_S
from tests.support.twin_cluster import Served

pytestmark = pytest.mark.both_logs

COMPLETED = task_pb2.TASK_EVENT_KIND_COMPLETED
CLAIMED = task_pb2.TASK_EVENT_KIND_CLAIMED
MANAGER = session_pb2.TIER_MANAGER
WORKER = session_pb2.TIER_WORKER


@pytest.fixture
async def short(short_cluster: Served) -> AsyncIterator[Client]:
    async with short_cluster.client() as client:
        yield client


async def health(client: Client, session_id: str) -> session_pb2.Health.ValueType:
    return (await client.sessions.get(session_id)).session.health


async def names_at(address: str) -> list[str]:
    """Returns the names of all sessions in the state of this one peer."""
    async with grpc.aio.insecure_channel(address) as channel:
        stub = session_pb2_grpc.SessionServiceStub(channel)
        request = session_pb2.ListSessionsRequest(page_size=1_000, consistency=LOCAL)
        page = await stub.ListSessions(request, timeout=PATIENCE_S)
    return [session.name for session in page.sessions]


# --- C1: registration ----------------------------------------------------------------------------


async def test_session_registration_is_on_every_peer(cluster3: Served, client3: Client) -> None:
    """Two managers and three workers are on all three peers, with equal logs and hashes."""
    tiers = {"manager-1": MANAGER, "manager-2": MANAGER, "worker-1": WORKER}
    tiers |= {"worker-2": WORKER, "worker-3": WORKER}
    answers = [
        await client3.sessions.register(name, tier=tier, provider="claude")
        for name, tier in tiers.items()
    ]
    assert len({answer.session.session_id for answer in answers}) == 5
    began = time.monotonic()
    index = await cluster3.aio.wait_applied_equal()
    report(f"5 registrations are applied everywhere after {time.monotonic() - began:.3f} s")
    assert index >= max(answer.applied_index for answer in answers)
    for address in cluster3.addresses:
        async with Client.connect(address) as one:
            assert len(await one.cluster.log_entries(address=address)) >= 5
            request = session_pb2.ListSessionsRequest(page_size=1_000, consistency=LOCAL)
            page = await one.peer(address).sessions.ListSessions(request, timeout=PATIENCE_S)
        found = {session.name: session.tier for session in page.sessions}
        assert len(page.sessions) == len(found), "a name is there twice"
        assert tiers.items() <= found.items()
    assert await cluster3.aio.assert_equal_logs_and_hashes() >= index


async def test_session_registrations_of_a_hundred_are_in_their_order(client3: Client) -> None:
    seconds = []
    answers = []
    for number in range(100):
        began = time.monotonic()
        answers.append(await client3.sessions.register(f"timed-{number}"))
        seconds.append(time.monotonic() - began)
    seconds.sort()
    report(f"registration: p50 {seconds[49] * 1e3:.1f} ms, p99 {seconds[98] * 1e3:.1f} ms (< 100)")
    assert len({answer.session.session_id for answer in answers}) == 100
    places = [answer.applied_index for answer in answers]
    assert places == sorted(set(places))


async def test_session_registration_of_a_live_name_is_refused(client3: Client) -> None:
    await client3.sessions.register("unique")
    with pytest.raises(AlreadyExistsError):
        await client3.sessions.register("unique")


async def test_session_registration_repeated_with_its_request_id_is_one_session(
    client3: Client,
) -> None:
    answers = await asyncio.gather(
        *(client3.sessions.register("once", request_id="register-once") for _ in range(5))
    )
    assert len({answer.session.session_id for answer in answers}) == 1
    again = await client3.sessions.register("once", request_id="register-once")
    assert again.session.session_id == answers[0].session.session_id


# --- C2: failover --------------------------------------------------------------------------------


@pytest.mark.embedded_only
async def test_session_failover_loses_no_registration_over_killed_leaders(
    cluster3: Cluster, client3: Client
) -> None:
    acknowledged: list[str] = []
    stopping = asyncio.Event()

    async def register() -> None:
        while not stopping.is_set():
            name = f"failover-{len(acknowledged)}"
            await client3.sessions.register(name, timeout=PATIENCE_S)
            acknowledged.append(name)
            await asyncio.sleep(0.1)  # so that all fit on one page

    async def five_more() -> None:
        expected = len(acknowledged) + 5

        async def reached() -> bool:
            return len(acknowledged) >= expected

        await eventually(reached, "registrations go on")

    registering = asyncio.create_task(register())
    elections: list[float] = []
    for _ in range(3):
        await five_more()
        old = await cluster3.aio.leader()
        term = cluster3.status(old).term
        began = time.monotonic()
        await cluster3.aio.kill(old)
        new = await cluster3.aio.leader()
        elections.append(time.monotonic() - began)
        assert new != old
        assert cluster3.status(new).term > term
        assert len(cluster3.statuses()) == 2, "one is dead, two are alive"
        await five_more()
        await cluster3.aio.restart(old)
    stopping.set()
    await registering
    report(f"kill -9 to a new leader: {', '.join(f'{one:.2f}' for one in elections)} s (< 1)")
    await cluster3.aio.assert_equal_logs_and_hashes()
    for address in cluster3.addresses:
        counts = Counter(await names_at(address))
        assert [counts[name] for name in acknowledged] == [1] * len(acknowledged)


@pytest.mark.embedded_only
async def test_session_failover_a_cut_off_leader_commits_nothing_and_steps_down() -> None:
    async with InjuredCluster(3) as cluster, cluster.client() as client:
        await client.sessions.register("before")
        old = await cluster.aio.leader()
        others = [node_id for node_id in cluster.node_ids if node_id != old]
        term = cluster.status(old).term
        cluster.network.isolate(old, cluster.node_ids)
        reasons: dict[str, str] = {}

        async def register_at_the_old_one(name: str, timeout: float | None = None) -> None:
            """Without a timeout the peer's own ends the call, so the peer says what happened."""
            request = session_pb2.RegisterSessionRequest(name=name)
            stub = client.peer(cluster.address(old)).sessions
            try:
                await stub.RegisterSession(request, timeout=timeout)
                reasons[name] = "OK"
            except grpc.aio.AioRpcError as error:
                failure: GaiaError = to_gaia_error(error)
                reasons[name] = failure.instance_reason

        await asyncio.gather(*(register_at_the_old_one(f"cut-{n}", 2) for n in range(5)))

        def has_new_leader() -> bool:
            return any(
                cluster.status(node_id).writable and cluster.status(node_id).leader_id in others
                for node_id in others
            )

        await asyncio.to_thread(cluster.wait_until, has_new_leader, "the others have a leader")
        async with Client.connect([cluster.address(node_id) for node_id in others]) as well:
            for number in range(5):
                await well.sessions.register(f"well-{number}")

        def has_stepped_down() -> bool:
            return not cluster.status(old).writable

        await asyncio.to_thread(cluster.wait_until, has_stepped_down, "it knows that it is alone")
        await register_at_the_old_one("cut-late")
        assert "OK" not in reasons.values()
        assert reasons["cut-late"] == "NO_QUORUM"
        cluster.network.heal()

        def follows() -> bool:
            return cluster.status(old).leader_id in others

        await asyncio.to_thread(cluster.wait_until, follows, "the old leader follows")
        assert cluster.status(old).term > term
        await cluster.aio.assert_equal_logs_and_hashes()
        for address in cluster.addresses:
            found = await names_at(address)
            assert {"before", *(f"well-{number}" for number in range(5))} <= set(found)
            # No rejected session exists. All other failures were reported as unknown.
            refused = {name for name, reason in reasons.items() if reason == "NO_QUORUM"}
            assert not refused & set(found)


# --- C3: health ----------------------------------------------------------------------------------


async def test_session_health_degrades_fails_and_heals(short: Client) -> None:
    """Without heartbeats it first gets no new tasks, and later loses those that it has.

    Each time is short only while the test waits for its end.
    """
    session = (await short.sessions.register("fading", max_concurrent_tasks=2)).session
    assert session.health == session_pb2.HEALTH_HEALTHY
    await short.tasks.enqueue_batch(["fading"] * 2)

    async def is_in(expected: session_pb2.Health.ValueType) -> bool:
        return await health(short, session.session_id) == expected

    async with changed_settings(short, {"session.degraded_after": "500ms"}):
        await eventually(lambda: is_in(session_pb2.HEALTH_DEGRADED), "degraded")
    with pytest.raises(FailedPreconditionError) as refusal:
        await short.tasks.claim(session.session_id, task_types=["fading"])
    assert refusal.value.instance_reason == "SESSION_DEGRADED"
    await short.sessions.heartbeat(session.session_id, incarnation=session.incarnation)
    assert await is_in(session_pb2.HEALTH_HEALTHY)
    [held] = (await short.tasks.claim(session.session_id, task_types=["fading"])).tasks
    async with changed_settings(short, SESSIONS_FAIL):
        await eventually(lambda: is_in(session_pb2.HEALTH_FAILED), "failed")
    assert (await short.tasks.get(held.task_id)).task.claimed_by == ""
    with pytest.raises(FailedPreconditionError):
        await short.sessions.heartbeat(session.session_id, incarnation=session.incarnation)
    again = (await short.sessions.register("fading")).session
    assert again.session_id == session.session_id
    assert again.incarnation > session.incarnation
    with pytest.raises(FailedPreconditionError):
        await short.sessions.heartbeat(session.session_id, incarnation=session.incarnation)
    assert (await short.tasks.claim(again.session_id, task_types=["fading"])).tasks


async def test_session_that_fails_loses_its_claim_to_another(short: Client) -> None:
    lost = (await short.sessions.register("lost")).session
    task_id = (await short.tasks.enqueue("inherit")).task.task_id
    [claimed] = (await short.tasks.claim(lost.session_id, task_types=["inherit"])).tasks
    assert claimed.task_id == task_id

    async def has_failed() -> bool:
        return await health(short, lost.session_id) == session_pb2.HEALTH_FAILED

    async with changed_settings(short, SESSIONS_FAIL):
        await eventually(has_failed, "the session failed")
    async with live_session(short, "heir") as heir:
        [inherited] = (
            await short.tasks.claim(heir.session_id, wait=PATIENCE_S, task_types=["inherit"])
        ).tasks
        assert inherited.task_id == task_id
        assert inherited.claim_token > claimed.claim_token
        with pytest.raises(FailedPreconditionError):
            await short.tasks.complete(claimed, b"too late")
        await short.tasks.complete(inherited, b"in time")
    found = (await short.tasks.get(task_id)).task
    assert found.result == b"in time"


# --- C4: affinity --------------------------------------------------------------------------------


async def test_session_affinity_scores_and_assignment(client3: Client) -> None:
    """Three affinities and three specialties: each score with its reason. Claims follow it."""
    names = ("math", "reading", "general")
    sessions = {
        name: (await client3.sessions.register(f"by-{name}", specialty=name)).session
        for name in names
    }
    expected = {
        (specialty, affinity): 1.0
        if specialty == affinity
        else 0.5
        if "general" in (specialty, affinity)
        else 0.0
        for specialty in names
        for affinity in names
    }
    scores: dict[tuple[str, str], float] = {}
    for affinity in names:
        found = await client3.sessions.score(affinity, page_size=1_000)
        ours = [score for score in found.scores if score.session.name.startswith("by-")]
        assert ours[0].session.specialty == affinity, "the best is first"
        for score in ours:
            assert score.explanation
            scores[(score.session.specialty, affinity)] = score.affinity_score
    assert scores == expected

    ids = {
        name: (await client3.tasks.enqueue("matched", name.encode(), affinity=name)).task.task_id
        for name in names
    }
    for name in ("general", "reading", "math"):
        explained = await client3.tasks.explain(ids[name], page_size=1_000)
        names_of_all = [each.session_name for each in explained.explanations]
        assert next(each for each in names_of_all if each.startswith("by-")) == f"by-{name}"
        session_id = sessions[name].session_id
        [task] = (await client3.tasks.claim(session_id, task_types=["matched"])).tasks
        assert task.payload.decode() == name, "the best fit, though it is not the oldest"
    await client3.tasks.enqueue("unmatched", affinity="reading")
    other = (await client3.sessions.register("by-math-too", specialty="math")).session
    assert not (await client3.tasks.claim(other.session_id, task_types=["unmatched"])).tasks


# --- C5: many nodes ------------------------------------------------------------------------------


@pytest.mark.embedded_only
async def test_session_coordination_of_five_peers_goes_on_without_two(cluster5: Cluster) -> None:
    """20 sessions, 4 of them managers, complete 100 tasks, each once."""
    async with cluster5.client() as client:
        runs: Counter[str] = Counter()

        async def handler(task: task_pb2.Task) -> bytes:
            runs[task.task_id] += 1
            return task.payload

        workers = [
            Worker(
                client,
                name=f"five-{number}",
                handler=handler,
                tier=WORKER if number % 5 else MANAGER,
                claim_wait=1,
            )
            for number in range(20)
        ]
        await asyncio.gather(*(worker.start() for worker in workers))
        managers = [session async for session in client.sessions.list(tier=MANAGER)]
        assert len(managers) == 4

        async def enqueue(number: int) -> str:
            answer = await client.tasks.enqueue(f"five-{number % 7}", str(number).encode())
            return answer.task.task_id

        first = await asyncio.gather(*(enqueue(number) for number in range(50)))
        leader = await cluster5.aio.leader()
        other = await cluster5.aio.follower()
        await cluster5.aio.kill(leader, other)
        second = await asyncio.gather(*(enqueue(number) for number in range(50, 100)))

        async def all_done() -> bool:
            return (await client.tasks.stats()).completed >= 100

        await eventually(all_done, "100 tasks are completed")
        await asyncio.gather(*(worker.stop() for worker in workers))
        stats = await client.tasks.stats()
        assert (stats.completed_total, stats.enqueued_total) == (100, 100)
        for number, task_id in enumerate([*first, *second]):
            task = (await client.tasks.get(task_id)).task
            kinds = Counter(event.kind for event in task.history)
            assert (kinds[COMPLETED], task.result.decode()) == (1, str(number))
        assert len(runs) == 100
        assert len(cluster5.statuses()) == 3
        await cluster5.aio.assert_equal_logs_and_hashes()


# --- C6: heartbeats ------------------------------------------------------------------------------


@pytest.mark.embedded_only
async def test_session_heartbeats_are_sent_as_often_as_the_cluster_asks(
    gaia_cluster: MakeCluster,
) -> None:
    """Counts them at the peer: every 0.25 s (default 10 s), or up to a tenth earlier."""
    every_s = 0.25
    settings = {"session.heartbeat_interval": f"{every_s:g}s"}
    cluster: Cluster = await asyncio.to_thread(
        gaia_cluster, 1, settings=settings, log_level="debug"
    )

    def arrived() -> int:
        return cluster.log("n1").count("SessionService/Heartbeat")

    async def arrived_at_least(count: int) -> bool:
        return arrived() >= count

    async def handler(task: task_pb2.Task) -> None:
        raise AssertionError(task)

    async with cluster.client() as client:
        async with Worker(client, name="beating", handler=handler) as worker:
            await eventually(lambda: arrived_at_least(1), "the first heartbeat")
            began, first = time.monotonic(), arrived()
            await eventually(lambda: arrived_at_least(first + 10), "ten more")
            count, seconds = arrived() - first, time.monotonic() - began
            most = math.ceil(seconds / (0.9 * every_s)) + 1
            assert 10 <= count <= most, f"{count} in {seconds:.2f} s"
            report(f"{count} heartbeats in {seconds:.2f} s, one every {every_s} s was asked for")
            assert worker.counters.registrations == 1
        last = arrived()
        assert [session async for session in client.sessions.list()] == []
        await asyncio.sleep(4 * every_s)
        assert arrived() <= last + 1, "only one that was under way comes after the end"


# --- other rules for sessions --------------------------------------------------------------------


async def test_session_that_is_unknown_is_not_found(client3: Client) -> None:
    with pytest.raises(NotFoundError):
        await client3.sessions.heartbeat("nobody")
    with pytest.raises(NotFoundError):
        await client3.sessions.get("nobody")


async def test_session_is_listed_with_its_labels_until_it_deregisters(client3: Client) -> None:
    registered = (
        await client3.sessions.register(
            "labelled",
            specialty="geometry",
            max_concurrent_tasks=2,
            provider="listed",
            labels={"room": "7", "age": "new"},
        )
    ).session
    [listed] = [session async for session in client3.sessions.list(provider="listed", page_size=1)]
    assert listed.session_id == registered.session_id
    assert [label.key for label in listed.labels] == ["age", "room"]
    await client3.sessions.deregister(registered.session_id, incarnation=registered.incarnation)
    with pytest.raises(NotFoundError):
        await client3.sessions.get(registered.session_id)

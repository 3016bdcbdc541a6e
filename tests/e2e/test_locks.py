"""T8 on real peers: a lock has one holder at a time, in order, even if peers or holders fail."""

import asyncio
import signal
import time
from collections.abc import AsyncIterator

import pytest
from gaia.lock.v1 import lock_pb2

from gaia_grpc.client import Client
from gaia_grpc.client.resources import duration
from gaia_grpc.errors import LockHeldError, LockLostError, StaleLockError
from gaia_grpc.testing import Cluster
from tests.e2e.support import eventually, program, report
from tests.support.patience import PATIENCE_S
from tests.support.twin_cluster import Served

pytestmark = pytest.mark.both_logs


@pytest.fixture
async def client(cluster3: Served) -> AsyncIterator[Client]:
    async with cluster3.client() as client:
        yield client


class GuardedCounter:
    """A store behind a lock. It rejects a write if it has seen a newer token."""

    def __init__(self) -> None:
        self.value = 0
        self.newest = 0
        self.refused = 0

    async def increment(self, token: int) -> bool:
        seen = self.value
        self.newest = max(self.newest, token)
        await asyncio.sleep(0.005)  # so that a second holder would read the same value
        if token < self.newest:
            self.refused += 1
            return False
        assert self.value == seen, "a lost update"
        self.value = seen + 1
        return True


async def waiting(client: Client, name: str) -> int:
    return (await client.locks.get(name)).lock.waiting


async def test_lock_of_five_contenders_is_held_by_exactly_one(
    cluster3: Served, client: Client
) -> None:
    """Five callers compete through all peers. When a lease expires, the next one gets the lock."""
    lease_s = 0.6

    async def acquire(number: int) -> lock_pb2.AcquireLockResponse:
        request = lock_pb2.AcquireLockRequest(name="five", holder=f"c{number}", lease=duration(60))
        peer = client.peer(cluster3.addresses[number % 3])
        return await peer.locks.AcquireLock(request, timeout=PATIENCE_S)

    tokens: list[int] = []
    for _ in range(5):
        answers = await asyncio.gather(*(acquire(number) for number in range(5)))
        [held] = [answer.lock for answer in answers if answer.acquired]
        assert {answer.lock.holder for answer in answers} == {held.holder}, "the others are told"
        tokens.append(held.fencing_token)
        await client.locks.release(held)
    assert tokens == sorted(set(tokens))

    began = time.monotonic()
    held = (await client.locks.acquire("five", owner="dead", lease=lease_s)).lock
    heir = (await client.locks.acquire("five", owner="heir", wait=PATIENCE_S)).lock
    assert time.monotonic() - began >= lease_s
    assert heir.fencing_token > held.fencing_token
    with pytest.raises(StaleLockError):
        await client.locks.renew(held)
    assert (await client.locks.get("five")).lock.holder == "heir"
    await client.locks.release(heir)


@pytest.mark.embedded_only
async def test_lock_holder_that_is_a_paused_process_is_told_when_it_wakes_up(
    cluster3: Cluster, client: Client
) -> None:
    async with program("lock_process.py", ",".join(cluster3.addresses), "asleep") as sleeper:
        assert sleeper.stdout is not None
        first_token = int(await sleeper.stdout.readline())
        sleeper.send_signal(signal.SIGSTOP)
        heir = (await client.locks.acquire("asleep", owner="heir", wait=PATIENCE_S)).lock
        assert heir.fencing_token > first_token
        sleeper.send_signal(signal.SIGCONT)
        assert b"lost" in await sleeper.stdout.readline()
        # It has given up, and none of its calls has affected the next holder.
        assert (await client.locks.get("asleep")).lock.fencing_token == heir.fencing_token
        assert await sleeper.wait() == 0
    await client.locks.release(heir)


async def test_twenty_contenders_increment_a_counter_and_no_update_is_lost(
    cluster3: Served, client: Client
) -> None:
    counter = GuardedCounter()
    tokens: list[int] = []

    async def contender(number: int) -> None:
        async with Client.connect(cluster3.addresses[number % 3]) as own:
            for _ in range(2):
                hold = own.locks.hold("counter", owner=f"c{number}", lease=30, wait=PATIENCE_S)
                async with hold as lock:
                    assert await counter.increment(lock.token)
                    tokens.append(lock.token)

    async with asyncio.timeout(PATIENCE_S):
        await asyncio.gather(*(contender(number) for number in range(20)))
    assert (counter.value, counter.refused) == (40, 0)
    assert tokens == sorted(set(tokens)), "each holding has a greater token than the one before"
    assert (await client.locks.get("counter")).lock.holder == ""
    await cluster3.aio.assert_equal_logs_and_hashes()


async def test_a_paused_holder_that_wakes_up_is_refused_here_and_by_what_the_lock_protects(
    client: Client,
) -> None:
    counter = GuardedCounter()
    # To the cluster, a paused holder is one that does not renew.
    paused = (await client.locks.acquire("paused", owner="ann", lease=0.5)).lock
    async with client.locks.hold("paused", owner="ben", wait=PATIENCE_S) as lock:
        assert lock.token > paused.fencing_token
        assert await counter.increment(lock.token)
        # It wakes up and continues as if it still had the lock.
        assert not await counter.increment(paused.fencing_token)
        for call in (client.locks.renew(paused), client.locks.release(paused)):
            with pytest.raises(StaleLockError) as refusal:
                await call
            assert refusal.value.metadata == {
                "name": "paused",
                "holder": "ben",
                "fencing_token": str(lock.token),
            }
    assert (counter.value, counter.refused) == (1, 1)


async def test_a_lock_taken_from_its_holder_is_told_to_it(client: Client) -> None:
    async def block() -> None:
        async with client.locks.hold("taken", owner="ann", lease=6) as lock:
            await client.locks.release(lock.lock)
            async with client.locks.hold("taken", owner="ben"), asyncio.timeout(PATIENCE_S):
                await lock.lost.wait()

    # The renewal may come before or after ben gets the lock.
    with pytest.raises(LockLostError, match=r"the token \d+ of ann on the lock taken is no"):
        await block()


async def test_a_lock_that_is_renewed_outlives_its_lease(client: Client) -> None:
    """The lease is long enough that a slow machine renews it in time."""
    async with client.locks.hold("long", owner="ann", lease=3) as lock:
        until = time.monotonic() + 7
        while time.monotonic() < until:
            with pytest.raises(LockHeldError):
                async with client.locks.hold("long", owner="ben", wait=0.2):
                    pytest.fail("held by two")
        lock.check()


@pytest.mark.embedded_only
async def test_leaders_die_while_many_wait_nobody_is_lost_and_the_order_is_kept(
    cluster3: Cluster, client: Client
) -> None:
    held = (await client.locks.acquire("order", owner="first", lease=60)).lock
    order: list[str] = []
    count = 12
    clients = [await Client.connect(cluster3.addresses[number % 3]) for number in range(count)]

    async def contender(number: int) -> None:
        # One request each, with the same id in all attempts: nobody has two places in the queue.
        own = clients[number]
        answer = await own.locks.acquire("order", owner=f"w{number}", lease=60, wait=PATIENCE_S)
        assert answer.acquired
        order.append(answer.lock.holder)
        await own.locks.release(answer.lock)

    try:
        contenders = []
        for number in range(count):
            contenders.append(asyncio.create_task(contender(number)))
            expected = number + 1

            async def in_line(expected: int = expected) -> bool:
                return await waiting(client, "order") == expected

            await eventually(in_line, f"{expected} wait")
        await cluster3.aio.kill(await cluster3.aio.leader())
        await cluster3.aio.leader()
        assert await waiting(client, "order") == count
        await client.locks.release(held)
        await eventually(lambda: _done(order, 3), "some had it")
        await cluster3.aio.heal()
        await cluster3.aio.kill(await cluster3.aio.leader())
        async with asyncio.timeout(PATIENCE_S):
            await asyncio.gather(*contenders)
    finally:
        for task in contenders:
            task.cancel()
        await asyncio.wait(contenders)
        for own in clients:
            await own.close()
    assert order == [f"w{number}" for number in range(count)]
    await cluster3.aio.heal()
    await cluster3.aio.assert_equal_logs_and_hashes()


async def _done(order: list[str], count: int) -> bool:
    return len(order) >= count


@pytest.mark.embedded_only
async def test_b17_a_lease_over_three_leader_changes_ends_within_its_bounds(
    cluster3: Cluster, client: Client
) -> None:
    """In etcd (13294, 17132), a change of leaders restarted a lease or shortened it.

    Here each change sets log time back to the last entry, and pauses it until there is a new
    leader. So the lease ends later by real time, but on time by log time. A restarted lease would
    end later than the first change and a whole lease.
    """
    # The changes must be over before the lease is. Otherwise the heir may wait at a paused peer.
    lease_s, first_change_s = 24.0, 8.0
    await cluster3.aio.heal()

    async def inherit() -> tuple[lock_pb2.Lock, float]:
        for _ in range(4):  # a wait may end early at each change of leaders, as `hold` knows
            answer = await client.locks.acquire("leased", owner="heir", wait=PATIENCE_S, lease=30)
            if answer.acquired:
                break
        assert answer.acquired
        return answer.lock, time.monotonic()

    async with client.locks.hold("other", owner="alive", lease=15) as renewed:
        sent = time.monotonic()
        lock = (await client.locks.acquire("leased", owner="dead", lease=lease_s)).lock
        inheriting = asyncio.create_task(inherit())
        await asyncio.sleep(first_change_s)
        for _ in range(3):
            await client.tasks.enqueue("entry")  # log time is set back to this entry
            leader = await cluster3.aio.leader()
            cluster3.pause(leader)
            assert await cluster3.aio.leader() != leader
            cluster3.resume(leader)
        heir, ended = await inheriting
    assert heir.fencing_token > lock.fencing_token
    assert ended - sent >= lease_s, "the lease was cut short"
    counted_ms = heir.acquire_time.ToMilliseconds() - lock.lease_expire_time.ToMilliseconds()
    report(f"the lease ended {counted_ms} ms late by log time, {ended - sent - lease_s:.1f} s late")
    assert 0 <= counted_ms < 1_000 * first_change_s
    assert not renewed.lost.is_set(), "the other lock was renewed"
    await client.locks.release(heir)


@pytest.mark.embedded_only
async def test_a_release_whose_leader_died_is_made_once_and_is_no_stale_token(
    cluster3: Cluster, client: Client
) -> None:
    for _ in range(2):
        lock = (await client.locks.acquire("once", owner="ann", lease=60)).lock
        releasing = asyncio.create_task(client.locks.release(lock, timeout=PATIENCE_S))
        await cluster3.aio.kill(await cluster3.aio.leader())
        assert (await releasing).lock == lock_pb2.Lock(name="once")
        await cluster3.aio.heal()

"""Drills of calls at a peer that lags, is cut off, or can't commit."""

import asyncio
from collections import Counter
from functools import partial
from itertools import product

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

from gaia_grpc import errors
from gaia_grpc.client import Client, task_filter
from tests.chaos.waiting_clients import METADATA
from tests.sim.system.drills.running import peer_drill, recovered
from tests.sim.system.faults.links import held, isolated, refusing, request_ends
from tests.sim.system.faults.machines import faulty_disks
from tests.sim.system.security import open_channel
from tests.sim.system.users.metrics import buffer_of
from tests.sim.system.users.raw import RPCS, TRANSIENT
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.world import PEER_PORT, until

WAIT = {"seconds": 15}
NOTICE_S = 8
"""A peer notices its fault within this time, even with the longest election timeout."""
IDS = ("name", "classroom_id", "student_id", "app_name", "answer_key", "affinity")


async def _waiting_calls(user, peer, session_id):
    """Returns a held lock, and the calls that wait at the peer for it and for a task."""
    name = user.name
    lock = (await user.client.locks.acquire(name, owner="first")).lock
    ids = [user.draw.choice(("", f"{name}-{each}")) for each in "ab"]
    wait = partial(user.at, peer, wait=WAIT)
    calls = (
        wait("AcquireLock", name=name, holder="waiter", request_id=ids[0]),
        wait("ClaimTasks", session_id=session_id, task_types=[name], request_id=ids[1]),
    )
    await asyncio.sleep(0.3)
    return lock, calls


async def _open_calls(user, *, stops=False):
    """Returns a future that ends once the follower has failed each kind of stream and wait."""
    name, peer = user.name, user.follower

    async def read(rpc, **fields):
        error = await refused(grpc.aio.AioRpcError, listed(user.raw.start(peer, rpc, **fields)))
        same((rpc, error.code()), (rpc, grpc.StatusCode.UNAVAILABLE))

    task_id = (await user.client.tasks.enqueue(f"{name}-other")).task.task_id
    await user.client.classrooms.put(name, student_ids=[name])
    get_work = partial(user.at, peer, "GetWork", classroom_id=name, student_id=name)
    work = get_work(known_version=(await get_work()).version, wait=WAIT)
    result = user.at(peer, "GetTask", task_id=task_id, wait=WAIT)
    streams = asyncio.gather(
        work if stops else refused(errors.UnavailableError, work),
        result if stops else refused(errors.UnavailableError, result),
        read("SubscribeAlerts", from_now=True),
        read("WatchSessions", provider=name),
        *(read(rpc, task_id=task_id) for rpc in ("WatchTasks", "WatchOutput")),
        *(read(rpc, classroom_id=name) for rpc in ("WatchClassroom", "WatchAnswers")),
    )
    _, waits = await _waiting_calls(user, peer, await user.new_session())
    return asyncio.gather(streams, *(refused(errors.UnavailableError, each) for each in waits))


async def _check_cut_off(user, calls):
    name, peer = user.name, user.follower
    await user.client.tasks.enqueue(f"{name}-other")
    await asyncio.wait_for(calls, NOTICE_S)
    async with open_channel(peer.address) as channel, asyncio.timeout(0.5):
        for service in ("", "liveness"):
            request = health_pb2.HealthCheckRequest(service=service)
            response = await health_pb2_grpc.HealthStub(channel).Check(request)
            has(response, status=response.SERVING if service else response.NOT_SERVING)
        await refused(errors.UnavailableError, user.at(peer, "GetLock", 20, METADATA, name=name))
        local = await user.at(peer, "GetLock", name=name, consistency="CONSISTENCY_LOCAL")
        has(local.lock, holder="first")


@peer_drill
async def partitioned_follower(user):
    """It serves no linearizable read of any kind, and the leader reports it."""
    peer, calls = user.follower, await _open_calls(user)
    ids = dict.fromkeys(IDS, user.name) | {"session_id": await user.new_session("-b")}
    ids["task_id"] = (await user.client.tasks.enqueue(f"{user.name}-other")).task.task_id

    async def read(rpc, fields):
        call = user.at(peer, rpc, 0.5, **{name: ids[name] for name in ids if name in fields})
        await refused((*TRANSIENT, errors.InvalidArgumentError), call)

    requests = {rpc: method.input_type.fields_by_name for rpc, method in RPCS.items()}
    lost_peers = user.leader.engine.applier.machine.lost_peers
    with isolated(user.world, peer, user.others(peer)):
        await asyncio.gather(
            *(read(rpc, at) for rpc, at in requests.items() if "consistency" in at)
        )
        await _check_cut_off(user, calls)
        await until(lambda: peer.name in lost_peers())
    await until(lambda: not lost_peers())


@peer_drill
async def refused_follower(user):
    calls = await _open_calls(user)
    with refusing(user.world, user.follower, [user.leader], PEER_PORT):
        await _check_cut_off(user, calls)


@peer_drill
async def full_disks(user):
    """First that of a follower, then all."""
    calls = await _open_calls(user)
    with faulty_disks([user.follower], "is_full"):
        await _check_cut_off(user, calls)
        with faulty_disks(user.world.peers, "is_full"):
            await refused(TRANSIENT, user.at(user.leader, "EnqueueTask", 0.5, task_type="full"))
            await until(lambda: all(each.status().out_of_space for each in user.world.peers))
            for peer in user.world.peers:
                write = user.at(peer, "EnqueueTask", task_type="full")
                error = await refused(errors.ResourceExhaustedError, write)
                has(error, instance_reason="STORAGE_FULL")


@peer_drill
async def stopped_follower(user):
    """Its calls end. A wait with a request_id continues at another peer, in its former place."""
    name, client, calls = f"{user.name}-resumed", user.client, await _open_calls(user, stops=True)
    session_id = await user.new_session("-b")
    lock = (await client.locks.acquire(name, owner="first")).lock

    async def wait(peer, who):
        call = partial(user.at, peer, wait=WAIT)
        waits = (
            call("AcquireLock", name=name, holder=who, request_id=f"{name}-lock-{who}"),
            call("ClaimTasks", session_id=session_id, task_types=[name], request_id=name + who),
        )
        await asyncio.sleep(0.2)
        return waits

    ended = [refused(errors.UnavailableError, each) for each in await wait(user.follower, "a")]
    later = await wait(user.leader, "b")
    await asyncio.wait_for(asyncio.gather(calls, *ended, user.follower.terminate()), NOTICE_S)
    await client.sessions.heartbeat(session_id)
    for acquire, claim in (await wait(user.leader, "a"), later):
        await client.locks.release(lock)
        task_id = (await client.tasks.enqueue(name)).task.task_id
        lock = has(await acquire, acquired=True).lock
        same([each.task_id for each in (await claim).tasks], [task_id])
    user.follower.boot()


@peer_drill
async def lagging_follower(user):
    """It gets ids and cursors of records that it does not have yet."""
    name, client, peer = user.name, user.client, user.follower

    async def first(rpc, **fields):
        stream = user.raw.start(peer, rpc, 20, **fields)
        message = await stream.read()
        stream.cancel()
        return message

    async with client.alerts.listen(classroom_id=name, address=user.leader.address) as alerts:
        with held(request_ends(user.leader, peer)):
            session_id = await user.new_session()
            task_id = (await client.tasks.enqueue(name)).task.task_id
            await client.classrooms.put(name, student_ids=[name])
            student = {"classroom_id": name, "student_id": name}
            version = (await user.at(user.leader, "GetWork", **student)).version
            local = {"consistency": "CONSISTENCY_LOCAL", "wait": {"nanos": 10**6}}
            count = {"action": "BULK_ACTION_CANCEL", "filter": {"task_type": name}, "dry_run": True}
            async with buffer_of(user, client) as buffer:
                buffer.record("help")
            sequence = (await alerts.next()).sequence
            await client.schools.put("ash")
            calls = asyncio.gather(
                first("SubscribeAlerts", after_sequence=sequence),
                first("SubscribeAlerts", from_now=True),
                user.at(peer, "ClaimTasks", session_id=session_id, task_types=[name], wait=WAIT),
                user.at(peer, "BulkUpdateTasks", **count),
                user.at(peer, "GetWork", known_version=version, **student, **local),
                first("WatchAnswers", classroom_id=name),
                first("WatchOutput", task_id=task_id),
                user.at(peer, "GetTask", task_id=task_id, wait=local["wait"]),
                user.at(peer, "Heartbeat", session_id=session_id),
                user.at(peer, "FindSchool", school_id="ash"),
            )
            await asyncio.sleep(0.1)
    resumed, new, claim, counted, *_ = await calls
    has(counted, count=1)
    assert new.through_sequence >= resumed.through_sequence == sequence
    same([each.task_id for each in claim.tasks], [task_id])


@peer_drill
async def late_confirmation(user):
    """A follower learns of grants, but confirms them only after they have gone to others."""
    name, client = user.name, user.client
    sessions = [await user.new_session(suffix) for suffix in "ab"]
    # The time to confirm follows the peer's latest write of that kind, which may have been slow.
    at_once = partial(user.at, user.follower, wait={"nanos": 10**6})
    await at_once("ClaimTasks", session_id=sessions[0], task_types=[name])
    await at_once("AcquireLock", name=f"{name}-other", holder="a")
    lock, calls = await _waiting_calls(user, user.follower, sessions[0])
    with held(request_ends(user.follower, user.leader)):
        await asyncio.gather(client.locks.release(lock), client.tasks.enqueue(name))
        has(await client.locks.acquire(name, owner="next", wait=4), acquired=True)
        [task] = await user.claim(sessions[1], wait=1)
        has(task, retry_count=0)
    has(await calls[0], acquired=False)
    has(await calls[1], tasks=[])


@peer_drill
async def late_commit(user):
    """Writes of each size and route outlast their deadlines, and are committed afterwards."""
    name, tasks, calls = user.name, user.client.tasks, {}
    routes = [partial(user.at, at, "EnqueueTask", 0.5) for at in (user.leader, user.follower)]
    routes.append(partial(tasks.enqueue, timeout=0.5))
    with faulty_disks(user.world.peers, "hangs"):
        for route, size_bytes in product(routes, (0, 0, 140_000)):
            key = f"{name}-{len(calls)}"
            fields = {"affinity": key, "request_id": user.draw.choice(("", key))}
            calls[key] = route(task_type=name, payload=bytes(size_bytes), **fields)
        patient = asyncio.gather(*(tasks.enqueue(name, affinity="patient") for _ in range(3)))
        failures = await asyncio.gather(*(refused(TRANSIENT, call) for call in calls.values()))
    await patient
    await recovered(user.world)
    stored = Counter(await listed(tasks.list(task_type=name), "affinity"))
    same(stored["patient"], 3)
    for key, error in zip(calls, failures, strict=True):
        assert stored[key] <= isinstance(error, errors.OutcomeUnknownError), f"stored: {error!r}"
    for action in (tasks.cancel_all, tasks.delete_all):
        await action(task_filter(task_type=name))


@peer_drill
async def cancelled_grants(user):
    """Callers leave before the commit. A grant stays only if its caller knows its request_id."""
    client, session_id = user.client, await user.new_session()
    peer = user.draw.choice((user.leader, user.follower))
    for is_sdk, is_kept in product((False, True), repeat=2):
        name = f"{user.name}-{is_sdk:d}{is_kept:d}"
        task = (await client.tasks.enqueue(name)).task
        claim, acquire, register = (
            (client.tasks.claim, partial(client.locks.acquire, owner="a"), client.sessions.register)
            if is_sdk
            else (
                partial(user.at, peer, "ClaimTasks"),
                partial(user.at, peer, "AcquireLock", holder="a"),
                partial(user.at, peer, "RegisterSession"),
            )
        )
        with faulty_disks(user.world.peers, "hangs"):
            calls = asyncio.gather(
                claim(session_id=session_id, task_types=[name], request_id=f"{name}a" * is_kept),
                acquire(name=name, request_id=f"{name}b" * is_kept),
                register(name=name, provider=name, request_id=f"{name}c" * is_kept),
            )
            await refused(TimeoutError, asyncio.wait_for(calls, 0.1))
            await asyncio.sleep(0.05)
        await asyncio.sleep(0.5)
        found = (
            (await user.stored(task, retry_count=0)).claimed_by,
            (await client.locks.get(name)).lock.holder,
            await listed(client.sessions.list(provider=name)),
        )
        # A call with an id may have been cancelled before it reached the log.
        assert is_kept or not any(found), f"{name} keeps {found}"
        if is_kept:
            has(await acquire(name=name, request_id=f"{name}b"), acquired=True)
            await claim(session_id=session_id, task_types=[name], request_id=f"{name}a")
            await register(name=name, provider=name, request_id=f"{name}c")
            await user.stored(task, claimed_by=session_id)
            has((await client.locks.get(name)).lock, holder="a")
            same(await listed(client.sessions.list(provider=name), "name"), [name])


@peer_drill
async def slow_follower(user):
    """It stores entries in time, but does not apply them."""
    calls, applier = await _open_calls(user), user.follower.engine.applier
    applier.run = lambda **_: False
    await _check_cut_off(user, calls)
    del applier.run


@peer_drill
async def frozen_peer(user):
    """A client that was given only this peer's address continues at the others."""
    name, peer = user.name, user.follower
    async with (
        Client.connect(peer.address) as client,
        client.alerts.listen(classroom_id=name, address=peer.address, progress_interval=1) as told,
    ):
        await asyncio.sleep(0.3)
        peer.process.freeze()
        async with buffer_of(user, user.client) as buffer:
            buffer.record("help")
        assert await told.next(1 + 6), "a stream stays at a frozen peer"
        await client.tasks.enqueue(name, timeout=15)
        peer.process.thaw()

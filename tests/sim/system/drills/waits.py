"""Drills of calls that share, outlast or leave a wait, and of schedules that wait for a leader."""

import asyncio
from datetime import datetime
from functools import partial
from itertools import pairwise
from unittest.mock import patch

from gaia.answer.v1 import answer_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc import errors
from gaia_grpc.client import Client
from gaia_grpc.services import schedule_runner
from tests.sim.system.drills.running import client_drill, only_in_turn, peer_drill, recovered
from tests.sim.system.faults.links import held, isolated, refusing, request_ends
from tests.sim.system.faults.machines import faulty_disks
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.raw import TRANSIENT
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.world import CLIENT_PORT, until

WAIT = {"seconds": 15}
STEP_S = 0.2
"""Enough for a call to take effect."""


@peer_drill
@only_in_turn(1)
async def long_waits(user):
    """Callers stay ahead of a later one, however often their requests end."""
    name, peer, order = user.name, user.follower, []

    async def hold(locks, owner):
        async with locks.hold(name, owner=owner, wait=None):
            order.append(owner)

    async def acquire(locks, owner):
        lock = has(await locks.acquire(name, owner=owner, wait=60), acquired=True).lock
        order.append(owner)
        await locks.release(lock)

    async def all_waiting():
        await asyncio.sleep(STEP_S)
        while (await user.client.locks.get(name)).lock.waiting < len(calls):  # noqa: ASYNC110
            await asyncio.sleep(0.1)

    first, calls = (await user.client.locks.acquire(name, owner="first", lease=90)).lock, []
    async with Client.connect(peer.address, discover_peers=False) as early:
        with patch("gaia_grpc.client.locks.MAX_WAIT_S", 0.4):
            for wait, client in ((hold, early), (acquire, early), (acquire, user.client)):
                calls.append(asyncio.create_task(wait(client.locks, "abc"[len(calls)])))
                await all_waiting()
            await asyncio.sleep(0.5)
        for _ in range(3):
            with refusing(user.world, user.machine, [peer], CLIENT_PORT):
                await asyncio.sleep(STEP_S)
            await all_waiting()
        await user.client.locks.release(first)
        await asyncio.gather(*calls)
    same(order, list("abc"))


@client_drill
async def plain_long_poll(user):
    """It leaves a dead connection, although its peer responds on new ones."""
    session_id, connection = await user.new_session(), user.client.connection
    supervisor = connection._supervisor
    supervisor.close_idle_streams()
    supervisor.choose(connection.metadata).is_refused = True  # as after a reset while it opened
    await user.client.tasks.enqueue(user.name, delay=1)
    claim = asyncio.create_task(user.claim(session_id, wait=60))
    await asyncio.sleep(STEP_S)
    with held([each.other for each in user.machine.sockets]):
        same(len(await asyncio.wait_for(claim, 10)), 1)


async def _share(user, rpc, grant, token_of, **fields):
    """Follows "Retries of a waiting call". `grant` makes the lock or a task available."""

    async def attempt(peer, key, wait=WAIT, timeout_s=20):
        request_id = key and f"{user.name}-{rpc}-{key}"
        call = user.at(peer, rpc, timeout_s, request_id=request_id, wait=wait, **fields)
        await asyncio.sleep(STEP_S)
        return call

    one, other = user.draw.sample((user.leader, user.follower), 2)
    calls = [await attempt(one, "ended"), await attempt(other, "ended", timeout_s=1)]
    calls.append(await attempt(other, "", timeout_s=1))
    async with asyncio.timeout(3):
        assert not any(map(token_of, await asyncio.gather(*calls)))
        assert not token_of(await (await attempt(one, "ended")))
    for call in [await attempt(one, ""), *[await attempt(peer, "left") for peer in (one, other)]]:
        call.cancel()
    calls = [await attempt(peer, "shared") for peer in (one, other, one)]
    calls.pop(0).cancel()
    await asyncio.sleep(STEP_S)
    await grant()
    async with asyncio.timeout(1.5):  # less than a grant to a caller that has left would take
        responses = [*await asyncio.gather(*calls), await (await attempt(other, "shared", None))]
    [token] = set(map(token_of, responses))
    assert token, f"the attempts of {rpc} get nothing"
    return token


@client_drill
async def shared_lock_wait(user):
    def token_of(response):
        return response.acquired and response.lock.fencing_token

    name, locks = user.name, user.client.locks
    release = partial(locks.release, (await locks.acquire(name, owner="first")).lock)
    token = await _share(user, "AcquireLock", release, token_of, name=name, holder="a")
    await asyncio.sleep(2.5)  # an unconfirmed grant would end
    has((await locks.get(name)).lock, fencing_token=token, holder="a", waiting=0)


@client_drill
async def shared_claim_wait(user):
    def token_of(response):
        return tuple(each.claim_token for each in response.tasks)

    async def enqueue():
        await tasks.enqueue_batch([name] * 2)

    name, tasks, session_id = user.name, user.client.tasks, await user.new_session()
    fields = {"session_id": session_id, "task_types": [name]}
    [token] = await _share(user, "ClaimTasks", enqueue, token_of, **fields)
    await asyncio.sleep(2.5)
    same(await listed(tasks.list(claimed_by=session_id), "claim_token"), [token])


@peer_drill
@only_in_turn(4)
async def timed_out_grants(user):
    """Calls without a request_id outlast their deadlines. The peers release their grants."""
    name, client, session_id = user.name, user.client, await user.new_session()
    await client.tasks.enqueue_batch([name] * 9)
    claim, calls = {"session_id": session_id, "task_types": [name]}, []

    async def kept():
        return [
            *await listed(client.tasks.list(claimed_by=session_id)),
            *await listed(client.locks.list(owner=name)),
            *await listed(client.sessions.list(provider=name)),
        ]

    with faulty_disks(user.world.peers, "hangs"):
        for peer in (user.leader, user.follower):
            calls += [
                user.at(peer, "ClaimTasks", 0.4, **claim),
                user.at(peer, "ClaimTasks", 0.4, **claim, max_tasks=2),
                user.at(peer, "ClaimTasks", 0.4, **claim, wait=WAIT),
                user.at(peer, "AcquireLock", 0.4, name=name + peer.name, holder=name),
                user.at(peer, "RegisterSession", 0.4, name=name + peer.name, provider=name),
            ]
        await asyncio.gather(*(refused(TRANSIENT, each) for each in calls))
    await recovered(user.world)
    until_s = KERNEL.now + 4
    while found := await kept():
        assert until_s > KERNEL.now, f"nobody knows of {found}"
        await asyncio.sleep(0.5)
    same(await listed(client.tasks.list(task_type=name), "retry_count"), [0] * 9)


async def _wait_at_leader(user):
    """Returns the leader, the fields of a claim with a request_id, and its call at the leader."""
    await recovered(user.world)
    await asyncio.sleep(1.5)  # the leader has noted its first entry
    leader, key = user.world.leader(), f"{user.name}-{user.draw.random()}"
    claim = {"session_id": await user.new_session(key[-6:]), "task_types": [key], "request_id": key}
    call = user.at(leader, "ClaimTasks", 30, **claim, wait=WAIT)
    await asyncio.sleep(STEP_S)
    return leader, claim, call


async def _has_returned(user, task_type):
    await asyncio.sleep(3.5)  # an unaccepted grant ends, and a cancellation is repeated
    [task] = await listed(user.client.tasks.list(task_type=task_type))
    has(task, state=task_pb2.TASK_STATE_PENDING, retry_count=0)


@peer_drill
@only_in_turn(0)
async def grants_of_a_leader(user):
    """Checks the properties in state/base/grants.py."""
    world, tasks = user.world, user.client.tasks

    async def stored_elsewhere(leader, key):
        """The followers get the entry with the grant, and the leader never learns of its commit."""
        others, index = user.others(leader), leader.disk.log.last_index
        user.at(leader, "EnqueueTask", 1, task_type=key).add_done_callback(
            lambda at: at.exception()
        )
        await until(lambda: all(at.disk.log.last_index > index for at in others), 0.001)

    def mute(leader):
        return held([end.other for at in user.others(leader) for end in request_ends(leader, at)])

    # The leader dies before the grant.
    leader, claim, call = await _wait_at_leader(user)
    leader.crash(cuts_power=False)
    await refused(TRANSIENT, call)
    await tasks.enqueue(claim["request_id"])
    await _has_returned(user, claim["request_id"])
    leader.boot()

    # It dies after the grant, so a retry gets the task.
    leader, claim, call = await _wait_at_leader(user)
    with mute(leader):
        await stored_elsewhere(leader, claim["request_id"])
        leader.crash(cuts_power=False)
    await refused(TRANSIENT, call)
    await until(world.leader)
    await asyncio.sleep(2.5)
    same(len((await user.at(world.leader(), "ClaimTasks", **claim, wait=WAIT)).tasks), 1)
    leader.boot()

    # It is cut off after the grant, and its caller does not retry.
    leader, claim, call = await _wait_at_leader(user)
    with mute(leader):
        await stored_elsewhere(leader, claim["request_id"])
        with isolated(world, leader, user.others(leader)):
            await refused(errors.UnavailableError, call)
    await recovered(world)
    await _has_returned(user, claim["request_id"])


@peer_drill
@only_in_turn(1)
async def results_through_failures(user):
    """A caller waits while its peer dies, and while the next one freezes."""
    world, tasks = user.world, user.client.tasks
    enqueued = await tasks.enqueue(user.name)
    waiting = asyncio.create_task(tasks.result(enqueued))
    await asyncio.sleep(STEP_S)
    user.leader.crash(cuts_power=False)
    await asyncio.sleep(2)
    user.leader.boot()
    await recovered(world)
    (frozen := world.leader()).process.freeze()
    await until(lambda: world.leader() is not frozen)
    [task] = await user.claim(await user.new_session())
    await tasks.complete(task, b"done")
    same(await asyncio.wait_for(waiting, 8), b"done")
    frozen.process.thaw()


@client_drill
async def waiting_reads(user):
    """Each kind waits while nothing changes, and ends at once after each kind of change."""
    name, client = user.name, user.client

    async def wakes(change, *reads):
        calls = [read(known_version=(await read()).version, wait=WAIT) for read in reads]
        await asyncio.sleep(STEP_S)
        assert not any(each.done() for each in calls), "a read does not wait"
        result = await change
        for read, found in zip(
            reads, await asyncio.wait_for(asyncio.gather(*calls), 2), strict=True
        ):
            has(await read(), version=found.version)
        return result

    await client.classrooms.put(name, student_ids=[name])
    read = partial(user.at, user.follower, classroom_id=name)
    work, join = partial(read, "GetWork", student_id=name), partial(read, "GetJoin")
    mark = partial(read, "GetMark", student_id=name, app_name="gaia", answer_key=name)
    questions = [answer_pb2.Question(text="Why?", references=["Density."])]
    made = await wakes(
        client.sets.put(name, "Ice", questions, state=answer_pb2.SET_STATE_OPEN), work
    )
    submit = client.answers.submit(name, name, "gaia", made.question_ids[0], "no", answer_key=name)
    answer_id = (await wakes(submit, work)).answer_id
    await wakes(client.answers.mark(name, [answer_id], correct=False), work, mark)
    await wakes(client.sets.set_state(name, made.set_id, answer_pb2.SET_STATE_CLOSED), work)
    code = (await wakes(client.joining.open(name), join)).code
    await wakes(client.joining.take(code, name, name, user.draw.randbytes(16).hex()), join)
    await wakes(client.classrooms.change(name, add_student_ids=[f"{name}-b"]), join)


@peer_drill
@only_in_turn(3)
async def due_schedules(user):
    """The leader changes while runs are overdue. The next one starts them by their rules."""
    name, client, usual = user.name, user.client, schedule_runner.plan_run
    rules, is_over = ("all", "latest"), False

    async def plan_late(*arguments):
        while KERNEL.process.machine is user.leader and not is_over:  # noqa: ASYNC110
            await asyncio.sleep(0.1)
        return await usual(*arguments)

    async def due_times(rule):
        keys = await listed(client.tasks.list(task_type=name + rule), "idempotency_key")
        return [datetime.fromisoformat(key.partition("@")[2]).timestamp() for key in keys]

    with patch.object(schedule_runner, "plan_run", plan_late):
        for rule in rules:
            options = {"every": 1, "allow_overlap": True, "missed_runs": rule}
            await client.schedules.put(name + rule, name + rule, **options)
        await asyncio.sleep(2.2)
        await client.locks.acquire(name, owner="a")  # log time advances only with an entry
        await user.at(user.leader, "TransferLeadership", node_id=user.follower.name)
        async with asyncio.timeout(3):
            while not (await due_times("latest") and len(await due_times("all")) > 1):  # noqa: ASYNC110
                await asyncio.sleep(STEP_S)
        is_over = True
    await asyncio.sleep(STEP_S)  # the former leader's runs must have no effect
    for rule in rules:
        await client.schedules.delete(name + rule)
    every, latest = [await due_times(rule) for rule in rules]
    same({later - earlier for earlier, later in pairwise(every)}, {1})
    assert every[0] < min(latest), "a missed run is started or skipped against its rule"

"""Drills without a fault: bursts, and rare records that stay for the last snapshots."""

import asyncio
from functools import partial
from itertools import product

from gaia.answer.v1 import answer_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc import errors
from gaia_grpc.client import task_filter
from gaia_grpc.state.metrics.events import CHUNK_EVENTS
from tests.sim.system.drills.running import FAILED_AFTER_S, client_drill
from tests.sim.system.users.metrics import APP, check_window
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.world import SCHOOLS

BURST = 110
"""More than one message of a watch has."""


@client_drill
async def burst(user):
    """Each of many concurrent calls has its own result or error."""
    name, tasks = user.name, user.client.tasks

    async def enqueue(number):
        await user.pause(0.02)
        if number % 20 == 0:
            await refused(errors.DomainError, tasks.enqueue(name, depends_on="t-999999999999"))
        return has((await tasks.enqueue(name, priority=number)).task, priority=number).task_id

    ids, shown = sorted(await asyncio.gather(*map(enqueue, range(BURST)))), []
    async with tasks.watch(task_type=name) as watch:
        async for message in watch:
            shown += [each.task_id for each in message.tasks]
            if message.kind == task_pb2.WATCH_KIND_COMPLETE:
                break
    same(sorted(shown), ids)
    for action in (tasks.cancel_all, tasks.requeue_all, tasks.cancel_all, tasks.delete_all):
        has(await action(task_filter(task_type=name)), count=BURST)


@client_drill
async def renewing_heartbeats(user):
    """They extend only the claims that they name, and register a failed session again."""
    name, client, beat = user.name, user.client, partial(user.raw.call, "Heartbeat")
    register = partial(client.sessions.register, max_concurrent_tasks=2, specialty="art")
    alive, silent = [(await register(name + each)).session for each in "ab"]
    await client.tasks.put_policy(name, claim_timeout=5)
    await client.tasks.enqueue_batch([name] * 2)
    named, forgotten = await user.claim(alive.session_id, max_tasks=2)
    for _ in range(4):
        await asyncio.sleep((FAILED_AFTER_S + 1) / 4)
        await beat(session_id=alive.session_id, claim_tokens=[named.claim_token])
    both = [named.claim_token, forgotten.claim_token]
    response = await beat(session_id=alive.session_id, claim_tokens=both)
    same(list(response.ended_claim_tokens), [forgotten.claim_token])
    await client.tasks.complete(named)
    await refused(errors.StaleClaimError, client.tasks.complete(forgotten))
    await refused(errors.FailedPreconditionError, beat(session_id=silent.session_id))
    again = (await beat(session_id=silent.session_id, register_again=True)).session
    has(again, specialty="art", max_concurrent_tasks=2)


@client_drill
async def forwarded_events(user):
    """Each counts once. Their ids take more than one record of a snapshot."""
    ids, values = {"student_id": user.name, "app_name": APP}, range(CHUNK_EVENTS + 2)
    batches = [
        ids | {"event_id": f"event-{value}", "metrics": [{"metric_type": "move", "value": value}]}
        for value in (*values, values[0], values[-1])
    ]
    for start in range(0, len(batches), 100):
        await user.raw.call("PublishMetrics", batches=batches[start : start + 100])
    await check_window(user, values)


@client_drill
async def homework(user):
    client, sets = user.client, user.client.sets
    await client.cluster.update_settings({"classroom.own_classes": "on"})
    made = await user.raw.call("PutOwnClass", name="5b", teacher_id="kim", add_names=["Ana", "Ben"])
    room = made.classroom_id
    first, second = (await user.raw.call("GetClassroom", classroom_id=room)).classroom.student_ids
    same(await client.joining.issue_links(room), 2)
    question = answer_pb2.Question(text="6 * 7?", references=["42"], kind="QUESTION_KIND_NUMBER")
    work = await sets.put(room, "Products", [question], state=answer_pb2.SET_STATE_OPEN)
    await sets.assign(room, work.set_id, due_ms=user.world.wall_ms() + 86_400_000)
    await client.answers.submit(room, first, "gaia", work.question_ids[0], "42")
    await sets.set_state(room, work.set_id, answer_pb2.SET_STATE_CLOSED)
    await sets.assign(room, work.set_id, reopen_for=second)
    assert first in await listed(sets.results(room), "student_id")


@client_drill
async def returning_waiter(user):
    """It keeps its place, also in a snapshot that is taken while it waits."""
    locks = user.client.locks
    acquire = partial(locks.acquire, user.name, wait=10)
    lock = (await acquire(owner="first")).lock
    place, calls = (await acquire(owner="a", wait=0.1)).place, []
    for options in ({"owner": "b"}, {"owner": "a", "place": place}):
        calls.append(asyncio.create_task(acquire(**options)))
        await asyncio.sleep(0.5)
    user.world.load_indexes.add(user.world.witness.commit_index)
    for call in reversed(calls):
        await locks.release(lock)
        lock = has(await call, acquired=True).lock


@client_drill
async def mixed_callers(user):
    """Calls of one moment share a connection, as behind a proxy, and keep their own origins."""

    async def enqueue(client, school, key):
        metadata = ("gaia-client", client), ("gaia-school", school)
        fields = {"task_type": user.name, "request_id": school + key, "affinity": client}
        response = await user.at(user.follower, "EnqueueTask", 20, metadata, **fields)
        return has(response.task, school_id=school, affinity=client).task_id

    await user.at(user.follower, "GetLock", name=user.name)  # connects
    calls = list(product("ab", SCHOOLS, "12"))
    ids = dict(zip(calls, await asyncio.gather(*(enqueue(*each) for each in calls)), strict=True))
    calls.sort(key=lambda each: each[1])
    same(await asyncio.gather(*(enqueue(*each) for each in calls)), [ids[each] for each in calls])


@client_drill
async def large_responses(user):
    """Their chunks share a stream with small responses, and with those of a caller who leaves."""
    name, tasks = user.name, user.client.tasks
    payloads = [user.draw.randbytes(size_bytes) for size_bytes in (100_000, 1, 70_000)]
    made = [await tasks.enqueue(name, each) for each in payloads]
    user.machine.bytes_per_s = 1_000_000
    leaving = asyncio.create_task(tasks.get(made[0]))
    reads = asyncio.gather(*map(tasks.get, made))
    await asyncio.sleep(0.05)
    leaving.cancel()
    assert [each.task.payload for each in await reads] == payloads, "a payload differs"
    for action in (tasks.cancel_all, tasks.delete_all):
        await action(task_filter(task_type=name))

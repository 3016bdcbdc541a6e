"""Scenarios of single calls about tasks and sessions."""

import asyncio
import math
from contextlib import suppress
from functools import partial

from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from gaia.task.v1.task_pb2 import (
    TASK_STATE_BLOCKED,
    TASK_STATE_CANCELLED,
    TASK_STATE_CLAIMED,
    TASK_STATE_COMPLETED,
    TASK_STATE_FAILED,
    TASK_STATE_PENDING,
    TASK_STATE_SCHEDULED,
)

from gaia_grpc import errors
from gaia_grpc.client import Usage, new_task, task_filter
from gaia_grpc.state.base.commands import LONG_LIFE_LEVEL
from tests.sim.system.kernel import KERNEL
from tests.sim.system.plan import Plan
from tests.sim.system.users.scenario import has, listed, refused, same, scenario


@scenario
async def dropped_response(user):
    if (kept_s := user.world.plan.responses_s) < Plan.responses_s:
        enqueue = partial(user.client.tasks.enqueue, user.name, request_id=user.name)
        began_s, first = KERNEL.now, (await enqueue()).task
        with user.soon("stored response", kept_s + 4):
            while (await enqueue()).task.task_id == first.task_id:
                if user.world.is_stopping:
                    return
                await user.world.think(user.draw, 4)
        user.not_before(began_s + kept_s)
        user.count("dropped responses")


@scenario
async def repeated_requests(user):
    with user.lease(user.world.plan.responses_s):
        await _repeat_requests(user)


async def _repeat_requests(user):
    name, tasks = user.name, user.client.tasks
    enqueue = partial(tasks.enqueue, name, request_id=name)
    first, second = await asyncio.gather(enqueue(b"a"), enqueue(b"a"))
    same(second.task, first.task)
    keyed = has(await tasks.enqueue(name, b"k", idempotency_key=name), existing=False).task
    raw = partial(user.raw.call, "EnqueueTask", task_type=name)
    other = (await raw(payload=b"a", request_id=name)).task
    assert other.task_id != first.task.task_id, "two clients share the scope of their ids"
    await user.pause(6)
    same((await enqueue(b"a")).task, first.task)
    same((await raw(payload=b"a", request_id=name)).task, other)
    await refused(errors.AlreadyExistsError, enqueue(b"b"))
    await refused(errors.AlreadyExistsError, raw(payload=b"b", request_id=name))
    has(
        has(await raw(payload=b"k", idempotency_key=name), existing=True).task,
        task_id=keyed.task_id,
    )
    await refused(errors.AlreadyExistsError, tasks.enqueue(name, b"x", idempotency_key=name))
    invalid = user.draw.choice(
        ({"priority": 1001}, {"max_retries": -1}, {"delay": 2, "deadline": 1})
    )
    await refused(errors.InvalidArgumentError, tasks.enqueue(name, **invalid))
    batch = [new_task(name), new_task(name, **invalid)]
    await refused(errors.InvalidArgumentError, tasks.enqueue_batch(batch))
    same(len((await user.raw.call("ListTasks", task_type=name)).tasks), 3)


@scenario
async def tasks_of_a_student(user):
    name, client = user.name, user.client
    tasks, classmate = client.tasks, f"{name}-b"
    flow = (await tasks.enqueue(name, b"her text", student_id=name)).task
    kept = (await tasks.enqueue(name, student_id=classmate, delay=3600)).task
    async with user.session() as session_id:
        claimed = has(await user.next_task(session_id), task_id=flow.task_id, student_id=name)
        await tasks.write(claimed, b"an answer", offset=0)
        await tasks.send_message(flow, "inbox", b"a question")
        count = user.draw.choice((2, 2, 2, 300))  # so many take several entries
        children = [new_task(name, idempotency_key=str(at), delay=3600) for at in range(count)]
        claim = {"claim_token": claimed.claim_token, "session_id": session_id}
        await user.raw.call("EnqueueChildTasks", task_id=flow.task_id, tasks=children, **claim)
        await user.pause(2)
        same(len(await listed(tasks.list(student_id=name))), count + 2)
        data = await client.classrooms.export_student_data(name)
        same([each.data for each in data.task_outputs], [b"an answer"])
        await client.classrooms.delete_student_data(name)
        same(await listed(tasks.list(student_id=name)), [])
        await refused(errors.NotFoundError, tasks.complete(claimed, b"too late"))
    same(await listed(tasks.list(task_type=name), "task_id"), [kept.task_id])
    await tasks.cancel(kept)


@scenario
async def attempts(user):
    name, tasks, draw = user.name, user.client.tasks, user.draw
    fields = {"affinity": "math", "priority": draw.randint(-9, 9), "max_retries": 7}
    fields |= {"fair_key": name, "account": name, "payload": draw.randbytes(9)}
    task = (await tasks.enqueue(name, headers={"trace": name}, deadline=3600, **fields)).task
    fields["headers"] = [task_pb2.TaskHeader(key="trace", value=name)]
    await user.stored(task, state=TASK_STATE_PENDING, **fields)
    async with user.session(specialty="math", max_concurrent_tasks=2) as session_id:
        claimed = await user.claim(session_id, request_id=name)
        same(len(claimed), 1)
        again = await user.claim(session_id, request_id=name)
        same([each.claim_token for each in again], [claimed[0].claim_token])
        first = has(claimed[0], claimed_by=session_id, **fields)
        await tasks.extend(first, progress=0.5, checkpoint=b"half", usage=Usage(input_tokens=3))
        await user.stored(task, state=TASK_STATE_CLAIMED, progress=0.5, checkpoint=b"half")
        await user.pause()
        waiting = asyncio.gather(user.next_task(session_id), tasks.release(first))
        second = has((await waiting)[0], retry_count=0, checkpoint=b"half")
        assert second.claim_token > first.claim_token
        await refused(errors.StaleClaimError, draw.choice((tasks.complete, tasks.extend))(first))
        with user.without_skip():
            began_s, delay_s = KERNEL.now, draw.choice((None, 0.3, 1.6))
            await tasks.fail(second, "busy", error_type="Busy", traceback="up", retry_delay=delay_s)
            await user.stored(task, last_error="busy", last_error_type="Busy", traceback="up")
            third = has(await user.next_task(session_id, delay_s or 1), retry_count=1)
            user.not_before(began_s + (delay_s or 1))
            for _ in range(2):
                await tasks.complete(third, b"done")
                await user.stored(task, state=TASK_STATE_COMPLETED, result=b"done", **fields)


@scenario
async def order_and_pages(user):
    name, tasks, draw = user.name, user.client.tasks, user.draw
    priorities = [draw.choice((-50, 0, 50)) for _ in range(4)]
    batch = [new_task(name, priority=each) for each in priorities]
    batch += [new_task(name, affinity="art"), new_task(name, delay=30 * 86_400)]
    made = (await tasks.enqueue_batch(batch)).tasks
    ids = [each.task_id for each in made]

    def find(**wanted):
        return listed(tasks.list(task_type=name, page_size=draw.randint(2, 4), **wanted), "task_id")

    same([each.priority for each in made[:4]], priorities)
    same(await find(), ids)
    same(await find(state=TASK_STATE_SCHEDULED), ids[5:])
    order = [each.task_id for each in sorted(made[:4], key=lambda each: -each.priority)]
    async with user.session(specialty="math", max_concurrent_tasks=3) as session_id:
        held = await user.claim(session_id, max_tasks=2)
        same(len(held), 2)
        await user.pause()
        held += await user.claim(session_id, max_tasks=5)
        same([each.task_id for each in held], order[:3])
        same(await find(claimed_by=session_id), sorted(order[:3]))
        ends = [task_pb2.Completion(task_id=at.task_id, claim_token=at.claim_token) for at in held]
        ends[1].claim_token += 1_000
        outcomes = (await tasks.complete_batch(session_id, ends)).outcomes
        same([each.reason for each in outcomes], ["", "STALE_CLAIM", ""])
        for unmatched, task_id in ((False, order[3]), (True, ids[4])):
            held = await user.claim(session_id, max_tasks=5, include_unmatched=unmatched)
            same([each.task_id for each in held], [task_id])
        has(await user.client.sessions.deregister(session_id), released_tasks=3)
        stats = await user.raw.call("GetQueueStats", by_type=True)
        [own] = [each for each in stats.types if each.task_type == name]
        has(own, pending=3, completed=2, scheduled=1)


@scenario
async def dependencies(user):
    name, tasks = user.name, user.client.tasks
    first = (await tasks.enqueue(name)).task
    second = has((await tasks.enqueue(name, depends_on=first)).task, state=TASK_STATE_BLOCKED)
    await user.pause()
    with user.soon("result"):
        failure = refused(errors.TaskFailedError, tasks.result(second))
        await asyncio.gather(failure, tasks.cancel(first, "typo"))
    await user.stored(first, state=TASK_STATE_CANCELLED, last_error="typo")
    await refused(errors.TaskCancelledError, tasks.result(first))
    await tasks.pause(name, "incident")
    has(await tasks.requeue(first, include_dependents=True), requeued_dependents=1)
    await user.pause()
    async with user.session() as session_id:
        same(await user.claim(session_id), [])
        claimed, _ = await asyncio.gather(user.next_task(session_id), tasks.resume(name))
        await tasks.complete(has(claimed, task_id=first.task_id))
        has(await tasks.cancel_all(task_filter(task_type=name), dry_run=True), count=1)
        await user.stored(second, state=TASK_STATE_PENDING)


@scenario
async def expired_claim(user):
    name, tasks = user.name, user.client.tasks
    await tasks.put_policy(name, claim_timeout=1.2, retry_base=0.1, max_retries=5, retention=1.5)
    has((await tasks.enqueue(name)).task, max_retries=5)
    async with user.session(max_concurrent_tasks=2) as session_id:
        began_s = KERNEL.now
        first = await user.next_task(session_id)
        second = await user.next_task(session_id, 1.3)
        user.not_before(began_s + 1.2)
        assert second.retry_count > first.retry_count
        await refused(errors.StaleClaimError, tasks.complete(first))
        began_s = KERNEL.now
        await tasks.cancel(second)
        with user.soon("expired tasks", 3), suppress(errors.NotFoundError):
            while await user.stored(second):  # noqa: ASYNC110
                await asyncio.sleep(0.5)
        user.not_before(began_s + 1.5)


@scenario
async def long_life(user):
    name, tasks, leader = user.name, user.client.tasks, user.world.leader()
    if not leader or leader.status().feature_level < LONG_LIFE_LEVEL:
        return
    await tasks.enqueue(name)
    async with user.session() as session_id:
        task = await user.next_task(session_id)
        await tasks.write(task, b"About ice", offset=0)
        await tasks.put_policy(name, max_retries=8, retention=1.5)
        began_s = KERNEL.now
        await tasks.continue_as_new(task, b"")
        with user.soon("expired output", 4, calls=8):
            while (task := await user.next_task(session_id, 1)).kept_output_bytes:
                await tasks.release(task)
                await asyncio.sleep(1)
        user.not_before(began_s + 1.5)
        await tasks.complete(has(task, max_retries=8))


@scenario
async def timeouts(user):
    name, tasks, began_s = user.name, user.client.tasks, KERNEL.now
    task = (await tasks.enqueue(name, deadline=1.5)).task
    with user.soon("missed deadline", 1.5):
        has(await tasks.wait(task), state=TASK_STATE_FAILED)
    user.not_before(began_s + 1.5)
    async with user.session() as session_id:
        same(await user.claim(session_id, wait=0.7), [])
        with user.without_skip():
            began_s = KERNEL.now
            await tasks.enqueue(name, delay=0.8)
            await user.next_task(session_id, 0.8)
            user.not_before(began_s + 0.8)


@scenario
async def silent_session(user):
    name, sessions, after_s = user.name, user.client.sessions, user.world.plan.failed_after_s
    await user.client.tasks.enqueue(name)
    async with user.session(provider=name, labels={"room": name}) as session_id:
        await refused(errors.AlreadyExistsError, sessions.register(name))
        same(await listed(sessions.list(labels={"room": name}), "session_id"), [session_id])
        await user.next_task(session_id)
        await user.pause(2)
        began_s = KERNEL.now
        old = (await sessions.heartbeat(session_id)).session
        has((await user.raw.call("GetSession", session_id=session_id)).session, claimed_tasks=1)
        await _fail_and_return(user, old, began_s + after_s)


async def _fail_and_return(user, old, due_s):
    """Uses `expect`, since the session is meant to outlast its lease."""
    sessions, world = user.client.sessions, user.world
    with user.soon("silent session", world.plan.failed_after_s + 1):
        async with sessions.watch(provider=user.name, health=session_pb2.HEALTH_FAILED) as watch:
            while not (
                (at := await watch.next(1))
                and (at.sessions or at.session.health == session_pb2.HEALTH_FAILED)
            ):
                if world.is_stopping:
                    return
    world.expect(due_s - 0.1 < KERNEL.now, "a session has failed too early")
    new = (await sessions.register(user.name)).session
    is_next = (new.session_id, new.claimed_tasks) == (old.session_id, 0)
    world.expect(is_next and new.incarnation > old.incarnation, f"it has returned as {new}")
    for call in (sessions.heartbeat, user.claim, sessions.deregister):
        with suppress(errors.FailedPreconditionError):
            await call(old.session_id, incarnation=old.incarnation)
            world.timeline.fail(f"{call.__name__} accepts an old incarnation")
    user.count("failed sessions")


@scenario
async def cancelled_claim(user):
    """A caller leaves at about the moment of its grant. The task returns, and loses no attempt."""
    async with user.session(max_concurrent_tasks=2) as session_id:
        leaving = asyncio.create_task(user.claim(session_id, wait=20))
        await user.pause(0.1)
        enqueuing = asyncio.create_task(user.client.tasks.enqueue(user.name))
        await user.pause(0.01 + 4 * user.world.plan.step_s)
        leaving.cancel()
        outcome, _ = await asyncio.gather(leaving, enqueuing, return_exceptions=True)
        if isinstance(outcome, asyncio.CancelledError):
            has(await user.next_task(session_id, user.world.plan.call_s), retry_count=0)
            user.count("cancelled claims")


@scenario
async def large_write(user):
    """The payload needs several entries of the log."""
    if user.world.plan.bytes_per_s == math.inf and user.name.endswith(("-0", "-1")):
        payload = user.draw.randbytes(user.draw.choice((70_000, 300_000, 600_000)))
        task = (await user.client.tasks.enqueue(user.name, payload)).task
        await user.stored(task, payload=payload)
        user.count("large writes")
        if user.draw.random() < 0.3:
            return  # snapshots now need several chunks
        await user.client.tasks.cancel(task)
        has(await user.client.tasks.delete_all(task_filter(task_type=user.name)), count=1)
        await refused(errors.NotFoundError, user.stored(task))


@scenario
async def schedule(user):
    name, schedules = user.name, user.client.schedules
    template = new_task(name, b"report", priority=3)
    await schedules.put(name, template, every=1, allow_overlap=True)
    with user.soon("scheduled task", 1.5):
        async with user.client.tasks.watch(task_type=name) as watch:
            while not ((message := await watch.next()).tasks or message.task.task_id):
                pass
    await user.pause(2)
    status = (await schedules.pause(name)).schedule.status
    await user.pause(2)
    made = await listed(user.client.tasks.list(task_type=name))
    same((len(made), len({each.idempotency_key for each in made})), (status.runs_total,) * 2)
    await user.stored(made[0], payload=b"report", priority=3)

"""Scenarios of the SDK's worker: outcomes, renewals, stops, output, rate limits and budgets."""

import asyncio

from gaia.task.v1 import task_pb2

from gaia_grpc.client import (
    Fail,
    Pause,
    Release,
    Retry,
    Usage,
    Worker,
    new_task,
)
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.scenario import has, listed, same, scenario
from tests.sim.system.world import within


def worker_of(user, handle, timeout_s=None, **options):
    worker = Worker(user.client, name=user.name, provider=user.name, **options)
    worker.task(user.name, timeout=timeout_s)(handle)
    return worker


async def _finished(user, task, timer_s=0, calls=6):
    with user.soon("handled task", timer_s, calls):
        return await user.client.tasks.wait(task)


def _session_lease(user):
    """A fault may cost a worker its session, and each of its tasks an attempt."""
    return user.lease(user.world.plan.failed_after_s)


@scenario
async def outcomes(user):
    raised = {
        b"fail": Fail("unreadable"),
        b"release": Release(),
        b"retry": Retry("busy", after=1.4),
        b"error": KeyError("text"),
    }
    runs, running = {}, set()

    async def handle(job):
        runs.setdefault(job.payload, []).append(KERNEL.now)
        running.add(job)
        user.world.expect(sum(not at.lost for at in running) <= 2, "too many handlers run")
        try:
            await user.pause(0.1)
            if len(runs[job.payload]) == 1 and job.payload in raised:
                raise raised[job.payload]
            return job.payload.upper()
        finally:
            running.remove(job)

    batch = [new_task(user.name, each) for each in (*raised, b"good")]
    made = (await user.client.tasks.enqueue_batch(batch)).tasks
    with _session_lease(user), user.without_skip():
        async with worker_of(user, handle, concurrency=2):
            fail, release, retry, error, good = [await _finished(user, at, 2) for at in made]
        has(fail, state=task_pb2.TASK_STATE_FAILED, retry_count=1, last_error="unreadable")
        has(release, result=b"RELEASE", retry_count=0)
        has(retry, result=b"RETRY", retry_count=1)
        has(error, result=b"ERROR", retry_count=1, last_error_type="KeyError")
        has(good, result=b"GOOD", retry_count=0)
        same(len(runs[b"good"]), 1)
        assert runs[b"retry"][1] - runs[b"retry"][0] > 1.3, "a retry is early"


@scenario
async def long_handler(user):
    """It outlasts the claim's timeout, until a timeout, a cancellation or a stop ends it."""
    tasks, draw, jobs = user.client.tasks, user.draw, []
    started, ended, may_end = asyncio.Event(), asyncio.Event(), asyncio.Event()
    claim_s, end = (
        1 + 3 * user.world.plan.call_s,
        draw.choice(("cancel", "stop", "grace", "timeout")),
    )

    async def handle(job):
        jobs.append(job)
        ended.clear()
        try:
            await job.checkpoint(b"page 1")
            started.set()
            await may_end.wait()
            await asyncio.sleep(0.2)
        finally:
            ended.set()

    await tasks.put_policy(user.name, claim_timeout=claim_s, max_retries=100, retry_base=0)
    task = (await tasks.enqueue(user.name)).task
    timeout_s = claim_s + 0.5 if end == "timeout" else None
    async with worker_of(user, handle, timeout_s, grace=0.5):
        with user.soon("handler starts", claim_s):
            await started.wait()
        await within(claim_s + 0.2, lambda: user.world.is_stopping)
        if end == "cancel":
            await tasks.cancel(task)
        if end in ("cancel", "timeout"):
            with user.soon("handler is cancelled", claim_s + 0.5):
                await ended.wait()
            return
        if end == "grace":
            may_end.set()
    stored = await user.stored(task, checkpoint=b"page 1")
    if user.is_quiet:
        state = task_pb2.TASK_STATE_COMPLETED if end == "grace" else task_pb2.TASK_STATE_PENDING
        has(stored, state=state, retry_count=0)
        same(len(jobs), 1)
        same(await listed(user.client.sessions.list(provider=user.name)), [])
        user.count("renewed claims")


@scenario
async def streamed_output(user):
    def text_of(token):
        return [f"{token}:{number}é " for number in range(4)]

    async def handle(job):
        for number, chunk in enumerate(text_of(job.claim_token)):
            await user.pause(0.4)
            job.write(chunk)
            if (job.attempt, number) == (1, 1):
                raise Retry("the model broke off", after=0)
        return b"%d" % job.claim_token

    tasks, text = user.client.tasks, ""
    task = await tasks.enqueue(user.name, max_retries=100)
    async with worker_of(user, handle), tasks.output(task) as output:
        with user.soon("streamed output", 2.4, calls=10):
            async for chunk in output:
                text = ("" if chunk.restarted else text) + chunk.text
                assert "".join(text_of(chunk.claim_token)).startswith(text), text
        same(text, "".join(text_of(int(await output.result()))))
    async with tasks.output(task, offset=2, follow=False) as output:
        same("".join(await listed(output, "text")), text[2:])


@scenario
async def limit_and_budget(user):
    name, client, starts = user.name, user.client, []

    async def handle(job):
        starts.append(KERNEL.now)
        if len(starts) == 1:
            raise Pause("429", after=1.3)
        for _ in range(2):
            job.use(input_tokens=5, output_tokens=1, cost=1)

    await client.limits.put(
        name, requests_per_minute=60, input_tokens_per_minute=9000, max_running=1
    )
    await client.budgets.put(name, 6, period=30 * 86_400)
    made = (await client.tasks.enqueue_batch([new_task(name, account=name)] * 3)).tasks
    with _session_lease(user), user.without_skip():
        estimate = Usage(input_tokens=20, cost=3)
        async with worker_of(user, handle, concurrency=3, limit=name, estimate=estimate):
            done = [await _finished(user, each, 5, calls=10) for each in made]
        same(sorted(each.last_error_type for each in done), ["", "", "BudgetSpent"])
        same(len(starts), 3)
        assert starts[1] - starts[0] > 1.2, "a paused limit gives out a task"
        [budget] = [each async for each in client.budgets.list() if each.account == name]
        has(budget.status, spent_micros=4_000_000, reserved_micros=0)
        [limit] = [each async for each in client.limits.list() if each.name == name]
        has(limit.status.usage_total, input_tokens=20, output_tokens=4)
        user.count("spent budgets")


@scenario
async def rate_limit(user):
    """One claim a second allows a burst of two."""
    await user.client.limits.put(user.name, requests_per_minute=60)
    await user.client.tasks.enqueue_batch([user.name] * 4)
    async with user.session(limit=user.name, max_concurrent_tasks=4) as session_id:
        with user.without_skip():
            began_s = KERNEL.now
            for number in range(4):
                await user.next_task(session_id, 1)
                user.not_before(began_s + number - 1)

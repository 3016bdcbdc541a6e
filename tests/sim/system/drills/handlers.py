"""Drills of handlers that are wrong, block a thread, don't stop, or are retried."""

import asyncio

from gaia.task.v1.task_pb2 import TASK_STATE_FAILED, TASK_STATE_PENDING
from greenlet import getcurrent

from gaia_grpc import errors
from gaia_grpc.app import App, step
from gaia_grpc.client import JSON, Retry, Worker, current_job
from tests.sim.system.drills.running import FAILED_AFTER_S, client_drill
from tests.sim.system.kernel import KERNEL
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.users.workers import worker_of
from tests.sim.system.world import until


@client_drill
async def failing_handlers(user):
    async def handle(job):
        job.use(input_tokens=2)
        if job.payload == b"error":
            raise ValueError("\x1b[31mred\x1b[0m")
        await asyncio.sleep(60 if job.payload == b"hang" else 0)
        return 7

    name, tasks = user.name, user.client.tasks
    await user.client.limits.put(name, max_running=5)
    unhandled = tasks.run(f"{name}-other", timeout=1)
    has(await refused(errors.TaskNotDoneError, unhandled), state="PENDING")
    async with worker_of(user, handle, 0.5, limit=name):
        for payload, expected in (
            (b"", {"error_type": "TypeError", "retry_count": 1}),
            (b"error", {"last_error": "ValueError: red", "retry_count": 2}),
            (b"hang", {"error_type": "TimeoutError", "retry_count": 2}),
        ):
            call = tasks.run(name, payload, max_retries=1)
            has(await refused(errors.TaskFailedError, call), **expected)
    [limit] = [each async for each in user.client.limits.list() if each.name == name]
    has(limit.status.usage_total, input_tokens=10)


@client_drill
async def stuck_thread(user):
    """Its task fails at the timeout, and its slot goes to the next task."""
    jobs, tasks = [], user.client.tasks

    def handle(job):
        jobs.append(job)
        KERNEL.sleep(7 if job.payload else 0)
        return b"done"

    async with worker_of(user, handle, 0.5) as worker:
        task = (await tasks.enqueue(user.name, b"stuck", max_retries=0)).task
        same(await tasks.run(user.name, timeout=5), b"done")
        has(jobs[0], lost=True)
        has(worker.counters, abandoned=1)
        await until(lambda: not worker.counters.abandoned)
    await user.stored(task, state=TASK_STATE_FAILED, last_error_type="TimeoutError", result=b"")


@client_drill
async def hooks_and_threads(user):
    """A hook's error costs one attempt, and its thread. The thread of a success is used again."""
    threads, events = [], []

    def hook(job):
        threads.append(getcurrent())
        yield
        if job.attempt == 1:
            raise Retry("the commit failed", after=0)

    def lifespan():
        events.append("start")
        yield
        events.append("stop")

    worker = worker_of(user, lambda job: str(job.attempt).encode())
    worker.around_attempt(hook)
    worker.lifespan(lifespan)
    async with worker:
        for _ in range(2):
            same(await user.client.tasks.run(user.name), b"2")
    same(([threads.index(each) for each in threads], events), ([0, 1, 1, 3], ["start", "stop"]))


@client_drill
async def interrupted_handlers(user):
    """A cancellation and a deadline stop a handler long before its next renewal or heartbeat."""
    name, tasks, started, ended = user.name, user.client.tasks, asyncio.Queue(), asyncio.Queue()

    async def handle(job):
        started.put_nowait(job)
        try:
            await asyncio.Future()
        finally:
            ended.put_nowait((job.lost, job.stopping))

    async with worker_of(user, handle, grace=1, heartbeat_interval=5):
        for deadline_s in (None, 1):
            task = await tasks.enqueue(name, deadline=deadline_s)
            await started.get()
            if not deadline_s:
                await tasks.cancel(task)
            same(await asyncio.wait_for(ended.get(), 2), (True, False))
        task = (await tasks.enqueue(name)).task
        (await started.get()).progress(0.25)
        await asyncio.sleep(1.5)
        await user.stored(task, progress=0.25)
        due_s = KERNEL.now + 1
    user.not_before(due_s)
    same(ended.get_nowait(), (False, True))
    await user.stored(task, state=TASK_STATE_PENDING, retry_count=0)
    same(await listed(user.client.sessions.list(provider=name)), [])


@client_drill
async def long_grace(user):
    """A stopping worker keeps its session and its claim, and takes no further task."""
    name, tasks, started = user.name, user.client.tasks, asyncio.Event()

    async def handle(_):
        started.set()
        await asyncio.sleep(FAILED_AFTER_S + 1)
        return b"done"

    await tasks.put_policy(name, claim_timeout=6)
    first, later = [(await tasks.enqueue(name, delay=each)).task for each in (None, 2)]
    async with worker_of(user, handle, concurrency=2):
        await started.wait()
    await user.stored(first, result=b"done", retry_count=0)
    await user.stored(later, state=TASK_STATE_PENDING, claim_token=0)


@client_drill
async def kept_output(user):
    """The next attempt continues the output of its checkpoint."""

    async def handle(job):
        job.write(f"part {job.attempt} ")
        await job.checkpoint(b"page", keep_output=True)
        job.write("end")
        if job.attempt < 3:
            raise Retry("the model broke off", after=0)

    task = await user.client.tasks.enqueue(user.name)
    async with worker_of(user, handle):
        await user.client.tasks.result(task)
    same("".join(await listed(user.client.tasks.output(task), "text")), "part 1 part 2 part 3 end")


@client_drill
async def another_path(user):
    """A retry leaves the path of a stored step. The timeline fails if the worker warns of that."""
    app = App()

    @app.task(f"{user.name}-part")
    async def part(text: str) -> str:
        await asyncio.sleep(1)  # so that the flow leaves its worker
        return text.upper()

    @app.flow(user.name)
    async def flow(_: None) -> list[str]:
        if current_job().attempt == 1:
            await step("first", asyncio.sleep, 0)
            raise Retry("the model is busy", after=0)
        first, second = await asyncio.gather(part.map("a", ["a"]), part.map("b", ["b"]))
        return [*first, *second]

    task = await user.client.tasks.enqueue(user.name, b"null")
    await app.register(worker := Worker(user.client, name=user.name))
    async with worker:
        same(await user.client.tasks.result(task, codec=JSON), ["A", "B"])

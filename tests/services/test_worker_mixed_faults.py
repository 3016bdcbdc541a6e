"""One worker through different faults, mixed tasks and a restart, with each kind of handler."""

import asyncio
import threading
from datetime import timedelta
from functools import partial
from itertools import permutations

import pytest
from gaia.session.v1 import session_pb2

from gaia_grpc.client import JSON, Fail, Retry, Worker, current_job
from gaia_grpc.client.task_results import state_word
from gaia_grpc.errors import AlreadyExistsError, InvalidArgumentError, NotFoundError
from tests.services.test_views_after_gaps import line  # noqa: F401 - a fixture
from tests.support.served_peer import TIMEOUT_S, eventually

pytestmark = pytest.mark.twin_only

# ruff: noqa: F811 - the fixture is imported

KINDS = ["async", "plain", "returns a coroutine"]


def handler_of(kind, function):
    """Returns a handler of this kind that calls the plain function."""

    async def on_loop(job):
        return function(job)

    return {"async": on_loop, "plain": function}.get(kind, lambda job: on_loop(job))


async def ends(tasks, enqueued):
    found = [await tasks.wait(each) for each in enqueued]
    return [(state_word(each), each.retry_count) for each in found]


@pytest.mark.parametrize("faults", [*permutations(["line", "session", "task"], 2)], ids="+".join)
async def test_it_outlasts_one_fault_another_and_the_first_again(line, faults):
    tasks, runs = line.near.tasks, asyncio.Queue()
    worker = Worker(line.far, name="w", heartbeat_interval=0.1)

    @worker.task("grade")
    async def grade(job):
        runs.put_nowait(result := asyncio.get_running_loop().create_future())
        return await result

    async with worker:
        for fault in (*faults, faults[0]):
            task, result = await tasks.enqueue("grade"), await runs.get()
            if fault == "line":
                async with line.gap():
                    result.set_result(b"first run")
            else:
                if fault == "session":
                    await line.near.sessions.deregister(worker.session.session_id)
                else:
                    await tasks.cancel(task)
                await asyncio.wait([result])
                if fault == "task":
                    await tasks.requeue(task)
                (await runs.get()).set_result(b"second run")
            assert await tasks.result(task) == (b"first run" if fault == "line" else b"second run")
            assert await ends(tasks, [task]) == [("COMPLETED", 0)]
    assert worker.counters.registrations == 1 + (*faults, faults[0]).count("session")


def judge(job):
    """Ends the first attempt as the payload says. Each later one succeeds."""
    outcomes = {
        "Fail": Fail("never"),
        "Retry": Retry("busy", after=0),
        "error": KeyError("bug"),
        "large": "x" * (1 << 20),
        "no JSON": object(),
    }
    outcome = outcomes.get(job.data) if job.attempt == 1 else None
    if isinstance(outcome, Exception):
        raise outcome
    return outcome


@pytest.mark.parametrize("step", [1, -1], ids=["forwards", "backwards"])
@pytest.mark.parametrize("kind", KINDS)
async def test_each_task_of_one_claim_has_its_own_end(line, kind, step):
    expected = {
        b'"Fail"': ("FAILED", 1),
        b'"fine"': ("COMPLETED", 0),
        b'"Retry"': ("COMPLETED", 1),
        b"undecodable": ("FAILED", 1),
        b'"error"': ("COMPLETED", 1),
        b'"large"': ("FAILED", 1),
        b'"no JSON"': ("FAILED", 1),
    }
    tasks, payloads = line.near.tasks, list(expected)[::step]
    enqueued = [await tasks.enqueue("grade", each) for each in payloads]
    worker = Worker(line.near, name="w", concurrency=len(payloads))
    worker.task("grade", codec=JSON)(handler_of(kind, judge))
    async with worker:
        assert dict(zip(payloads, await ends(tasks, enqueued), strict=True)) == expected


@pytest.mark.parametrize("step", [1, -1], ids=["forwards", "backwards"])
async def test_each_of_concurrent_enqueues_has_its_own_outcome(line, step):
    enqueue = partial(line.near.tasks.enqueue, "grade")
    await enqueue(b"first", idempotency_key="k")
    cases = [
        (partial(enqueue, b"other", idempotency_key="k"), AlreadyExistsError),
        (partial(enqueue, b"a"), False),
        (partial(enqueue, b"invalid", priority=5_000), InvalidArgumentError),
        (partial(enqueue, b"first", idempotency_key="k"), True),
        (partial(enqueue, b"orphan", depends_on="t-999999999999"), NotFoundError),
        (partial(enqueue, b"b"), False),
    ][::step]
    outcomes = await asyncio.gather(*(call() for call, _ in cases), return_exceptions=True)
    assert [getattr(each, "existing", type(each)) for each in outcomes] == [at for _, at in cases]
    stored = [await line.near.tasks.get(each) async for each in line.near.tasks.list()]
    assert [each.task.payload for each in stored] == [b"first", *[b"a", b"b"][::step]]


@pytest.mark.parametrize("step", [1, -1], ids=["forwards", "backwards"])
async def test_it_releases_a_claim_that_it_never_got_and_keeps_the_others(line, step):
    tasks, may_end, started = line.near.tasks, asyncio.Event(), []
    worker = Worker(line.near, name="w", concurrency=3, heartbeat_interval=0.05, claim_wait=0.05)

    @worker.task("grade")
    async def grade(job):
        started.append(job.task_id)
        await may_end.wait()

    async with worker:
        kept, lost = [await tasks.enqueue(each) for each in ["grade", "other"][::step]][::step]
        await eventually(lambda: bool(started))
        assert (await tasks.claim(worker.session.session_id, task_types=["other"])).tasks
        await eventually(lambda: worker.counters.released > 0)
        may_end.set()
        assert await ends(tasks, [kept]) == [("COMPLETED", 0)]
        assert state_word((await tasks.get(lost)).task) == "PENDING"
    assert (started, worker.counters.released) == ([kept.task_id], 1)


async def test_after_a_hurried_stop_it_starts_anew_and_has_its_grace_time_again(line):
    tasks, runs = line.near.tasks, asyncio.Queue()
    worker = Worker(line.near, name="w", grace=TIMEOUT_S)

    @worker.task("grade")
    async def grade(job):
        runs.put_nowait((job.stopping, result := asyncio.get_running_loop().create_future()))
        return await result

    task = await tasks.enqueue("grade")
    async with worker:
        await runs.get()
        worker.request_stop()
        worker.request_stop()
    async with worker:
        is_stopping, result = await runs.get()
        asyncio.get_running_loop().call_later(0.05, result.set_result, b"done")
    task = (await tasks.get(task)).task
    assert (is_stopping, task.result, task.retry_count) == (False, b"done", 0)


async def test_a_second_stop_also_waits_for_the_handlers(line):
    tasks, worker = line.near.tasks, Worker(line.near, name="w")
    stopping = asyncio.get_running_loop().create_future()

    @worker.task("grade")
    async def grade(job):
        stopping.set_result(asyncio.create_task(worker.stop()))
        await asyncio.sleep(0.05)

    await tasks.enqueue("grade")
    async with worker:
        first = await stopping
        await asyncio.sleep(0)
    assert worker.counters.completed == 1
    await first


@pytest.mark.parametrize("kind", KINDS)
async def test_a_retry_begins_like_the_first_attempt_but_for_its_history(line, kind):
    names = "task_id payload headers student_id usage lost lost_because stopping attempt"
    names += " previous_error previous_error_type claim_token"
    tasks, worker, seen = line.near.tasks, Worker(line.near, name="w"), []

    def grade(job):
        seen.append({name: getattr(job, name) for name in names.split()})
        job.write(f"attempt {job.attempt}")
        job.use(input_tokens=5, cost=0.25)
        job.headers["changed"] = "yes"
        if job.attempt == 1:
            job.progress(0.5)
            raise KeyError("bug")

    worker.task("grade")(handler_of(kind, grade))
    async with worker:
        task = await tasks.wait(await tasks.enqueue("grade", b"1", headers={"a": "b"}))
    first, second = seen
    changed = {name for name in first if first[name] != second[name]}
    assert changed == {"attempt", "previous_error", "previous_error_type", "claim_token"}
    assert [chunk.text async for chunk in tasks.output(task)] == ["attempt 2"]
    assert task.usage.input_tokens == 10


@pytest.mark.parametrize("is_hook_async", [False, True], ids=["plain hook", "async hook"])
@pytest.mark.parametrize("kind", KINDS)
async def test_a_timeout_fails_the_attempt_and_ends_its_hook(line, kind, is_hook_async):
    tasks, worker, notes = line.near.tasks, Worker(line.near, name="w"), []
    has_failed = threading.Event()

    def hook(job):
        try:
            yield
        finally:
            notes.append(job.attempt)

    async def async_hook(job):
        try:
            yield
        finally:
            notes.append(job.attempt)

    async def hang(job):
        await asyncio.Event().wait()

    handlers = {"async": hang, "plain": lambda job: has_failed.wait(TIMEOUT_S) and None}
    worker.around_attempt(async_hook if is_hook_async else hook)
    handler = handlers.get(kind, lambda job: hang(job))
    worker.task("grade", timeout=timedelta(milliseconds=100))(handler)
    async with worker:
        task = await tasks.wait(await tasks.enqueue("grade", max_retries=0))
        has_failed.set()
        await eventually(lambda: 1 in notes)
    assert (state_word(task), task.last_error_type) == ("FAILED", "TimeoutError")


async def test_the_options_of_a_worker_and_a_task_decide_what_its_handler_gets(line):
    tasks, seen = line.near.tasks, []

    async def handler(task):
        job = current_job()
        facts = job.student_id, job.headers, round(job.seconds_left / 3_600), task.account
        seen.append((job.payload, *facts))

    options = {"student_id": "ana", "headers": {"a": "b"}, "deadline": 7_200, "account": "north"}
    enqueue = partial(tasks.enqueue, **options)
    await enqueue("other", b"of another type", priority=9)
    last = await enqueue("grade", b"unmatched", affinity="music")
    await enqueue("grade", b"matched", affinity="math")
    await enqueue("grade", b"urgent", affinity="music", priority=5)
    await enqueue("grade", b"delayed", priority=9, delay=3_600)
    own = {"specialty": "math", "provider": "acme", "tier": session_pb2.TIER_MANAGER}
    choice = {"task_types": ["grade"], "include_unmatched": True, "labels": {"room": "5b"}}
    async with Worker(line.near, name="w", handler=handler, **own, **choice):
        await tasks.wait(last)
        assert [at.name async for at in line.near.sessions.list(**own, labels={"room": "5b"})] == [
            "w"
        ]
    payloads = b"urgent", b"matched", b"unmatched"
    assert seen == [(each, "ana", {"a": "b"}, 2, "north") for each in payloads]


async def leave_by_timeout(run, has_begun):
    with pytest.raises(TimeoutError):  # noqa: PT012 - the block is the idiom
        async with asyncio.timeout(None) as limit:
            has_begun.add_done_callback(lambda _: limit.reschedule(0))
            await run()


async def leave_by_task_group(run, has_begun):
    with pytest.raises(ExceptionGroup):  # noqa: PT012 - the block is the idiom
        async with asyncio.TaskGroup() as group:
            group.create_task(run())
            await has_begun
            raise KeyError("a sibling has failed")


async def leave_by_cancel_scope(run, has_begun):
    """Such a scope cancels each later `await` too."""
    anyio = pytest.importorskip("anyio")
    with anyio.CancelScope() as scope:
        has_begun.add_done_callback(lambda _: scope.cancel())
        await run()


@pytest.mark.parametrize("leave", [leave_by_timeout, leave_by_task_group, leave_by_cancel_scope])
async def test_each_way_to_cancel_run_finishes_the_handler_and_ends_the_session(line, leave):
    worker, has_begun = Worker(line.near, name="w"), asyncio.get_running_loop().create_future()

    @worker.task("grade")
    async def grade(job):
        has_begun.set_result(None)
        await eventually(lambda: job.stopping)
        return b"done"

    task = await line.near.tasks.enqueue("grade")
    await leave(worker.run, has_begun)
    assert (await line.near.tasks.get(task)).task.result == b"done"
    assert [each async for each in line.near.sessions.list()] == []

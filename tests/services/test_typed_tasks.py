"""Typed tasks, steps and flows, through a worker and the client port."""

import asyncio
import functools
import threading
from collections import Counter
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.app import App, Mailbox, Signal, retrying, step
from gaia_grpc.client import (
    JSON,
    Client,
    Fail,
    Usage,
    Worker,
    current_job,
    held_claim,
    new_task,
)
from gaia_grpc.errors import (
    ConfigError,
    FailedPreconditionError,
    NotFoundError,
    PermissionDeniedError,
    ResourceExhaustedError,
    TaskCancelledError,
    TaskFailedError,
    UnavailableError,
)
from tests.support.served_peer import TIMEOUT_S, eventually


@dataclass
class Essay:
    text: str


class Rig:
    def __init__(self, client, node=None):
        self.node = node
        self.client, self.tasks = client, client.tasks
        self.app, self.calls = App(), Counter()

    async def ask(self, text: str) -> Essay:
        self.calls[text] += 1
        current_job().write(f"[{text}]")
        current_job().use(cost=0.25)
        return Essay(text.upper())

    @asynccontextmanager
    async def worker(self, **options):
        worker = Worker(self.client, name="w", **options)
        await self.app.register(worker)
        async with worker:
            yield worker

    async def start(self, task, argument, **options):
        return (await self.tasks.enqueue_batch([task.spec(argument, **options)])).tasks[0]

    async def run(self, task, argument, **options):
        return await self.wait(await self.start(task, argument, **options))

    async def wait(self, task):
        return await self.tasks.wait(task, timeout=TIMEOUT_S)


@pytest.fixture
async def rig(serve):
    async with (
        serve({"task.retry_base": "0ms"}) as peer,
        Client.connect(peer.address, discover_peers=False, timeout=TIMEOUT_S) as client,
    ):
        yield Rig(client, peer.node)


async def test_any_caller_sends_plain_json_and_a_bad_payload_has_no_retry(rig):
    @rig.app.task("shout")
    def shout(essay: Essay) -> Essay:
        return Essay(essay.text.upper())

    async with rig.worker():
        assert await rig.tasks.run("shout", {"text": "ice"}, codec=JSON) == {"text": "ICE"}
        bad = await rig.wait(await rig.tasks.enqueue("shout", {"text": ["secret"]}, codec=JSON))
    assert (bad.state, bad.retry_count) == (task_pb2.TASK_STATE_FAILED, 1)
    assert "text: Input should be a valid string" in bad.last_error
    assert "secret" not in bad.last_error + bad.traceback


@pytest.mark.parametrize(("fresh_s", "waits"), [(3_600, True), (0, False)])
async def test_only_the_result_of_a_new_task_begins_with_a_wait(rig, monkeypatch, fresh_s, waits):
    @rig.app.task("double")
    async def double(number: int) -> int:
        return 2 * number

    def call(method, request, real=rig.client.connection.call, **options):
        if isinstance(request, task_pb2.GetTaskRequest):
            seen.append(request.HasField("wait"))
        return real(method, request, **options)

    seen = []
    async with rig.worker():
        await rig.wait((handle := await double.enqueue(2)).task_id)
    monkeypatch.setattr("gaia_grpc.client._typed.api._handle.JUST_ENQUEUED_S", fresh_s)
    monkeypatch.setattr(rig.client.connection, "call", call)
    assert await handle.result(timeout=TIMEOUT_S) == 4
    assert seen == [waits]


async def test_the_wait_for_a_result_ends_when_its_client_is_closed(rig):
    waiting = asyncio.create_task(rig.tasks.result(await rig.tasks.enqueue("grade")))
    await eventually(lambda: len(rig.node.reads) > 1)
    await rig.tasks.stats()
    await rig.client.close()
    with pytest.raises(UnavailableError, match="the client is closed"):
        await waiting


async def test_a_step_survives_retries_and_a_requeue_with_its_output_and_cost(rig):
    @rig.app.task("grade")
    async def grade(essay: Essay) -> str:
        current_job().write("begin ")
        draft = await step("draft", rig.ask, essay.text)
        return {}[draft.text]

    async with rig.worker(estimate=Usage(cost=1)):
        task = await rig.run(grade, Essay("é"))
        await rig.tasks.requeue(task)
        task = await rig.wait(task)
        assert (rig.calls, task.usage.cost_micros) == ({"é": 1}, 250_000)
        assert "".join([each.text async for each in rig.tasks.output(task)]) == "begin [é]"
        await rig.tasks.requeue(task, from_start=True)
        with pytest.raises(TaskFailedError) as raised:
            await rig.tasks.result(task)
    assert rig.calls == {"é": 2}
    assert "return {}[draft.text]" in task.traceback
    assert "attempts.py" not in task.traceback
    assert task.traceback in raised.value.__notes__[0]


async def test_a_step_outlives_its_failed_sibling(rig):
    has_failed = asyncio.Event()

    async def slow() -> Essay:
        await has_failed.wait()
        await rig.tasks.stats()
        return await rig.ask("slow")

    async def broken() -> None:
        has_failed.set()
        raise OSError

    @rig.app.task("both")
    async def both(_: None) -> None:
        await asyncio.gather(step("a", slow), step("b", broken))

    async with rig.worker():
        assert b"SLOW" in (await rig.run(both, None)).checkpoint
    assert rig.calls == {"slow": 1}


async def test_a_stopping_worker_finishes_its_step_and_leaves_the_next_to_another(rig):
    async def first() -> Essay:
        worker.request_stop()
        return await rig.ask("one")

    @rig.app.task("tutor")
    async def tutor(_: None) -> Essay:
        await step("one", first)
        try:
            return await step("two", rig.ask, "two")
        except Exception:
            return Essay("fallback")

    async with rig.worker() as worker:
        task = await rig.start(tutor, None)
        await eventually(lambda: worker.counters.released)
    assert rig.calls == {"one": 1}
    async with rig.worker():
        task = await rig.wait(task)
    assert (task.result, task.retry_count, rig.calls.total()) == (b'{"text":"TWO"}', 0, 2)


async def test_steps_over_the_limit_fail_at_once(rig):
    @rig.app.task("large")
    async def large(size: int) -> None:
        for name in "ab":
            await step(name, lambda: "x" * size)

    async with rig.worker():
        task = await rig.run(large, 600_000)
    assert (task.last_error_type, task.retry_count) == ("StepsTooLarge", 1)


async def test_many_concurrent_steps_behind_a_decorator_are_all_stored(rig):
    async def many(count: int) -> None:
        await asyncio.gather(*(step(str(at), rig.ask, str(at)) for at in range(count)))
        raise OSError

    task = rig.app.task("many")(functools.wraps(many)(lambda count: many(count)))
    async with rig.worker():
        assert (await rig.run(task, 200)).checkpoint.count(b"\n") == rig.calls.total() == 200


async def test_one_slot_runs_a_flow_whose_children_use_the_whole_budget(rig):
    @rig.app.task("grade")
    async def grade(text: str) -> Essay:
        essay = await step("draft", rig.ask, text)
        if text == "bad":
            raise Fail("unreadable")
        return essay

    @rig.app.flow("class")
    async def flow(texts: list[str]) -> list[str]:
        rig.calls["runs"] += 1
        halves = grade.map("a", texts[:2]), grade.map("b", texts[2:]), grade.map("none", [])
        found = [
            each for at in await asyncio.gather(*halves, return_exceptions=True) for each in at
        ]
        return [each.text if isinstance(each, Essay) else each.last_error for each in found]

    await rig.client.budgets.put("north", cap=1)
    shared = {"account": "north", "fair_key": "5b", "priority": 3, "headers": {"id": "7"}}
    async with rig.worker(estimate=Usage(cost=0.25)):
        task = await rig.run(flow, ["x", "bad", "y", "z"], **shared)
    assert JSON.decode(task.result) == ["X", "unreadable", "Y", "Z"]
    assert (task.usage.cost_micros, task.child_count, rig.calls["runs"]) == (0, 4, 2)
    child = (await rig.tasks.get(await anext(rig.tasks.list(parent=task)))).task
    assert (child.account, child.fair_key, child.priority) == ("north", "5b", 3)
    assert (child.parent_task_id, child.headers[0].value) == (task.task_id, "7")


async def test_children_are_cancelled_with_their_flow_and_return_with_its_requeue(rig):
    may_end = asyncio.Event()

    @rig.app.task("grade")
    async def grade(number: int) -> int:
        await step("draft", rig.ask, str(number))
        rig.calls["stored"] += 1
        await may_end.wait()
        return number

    @rig.app.flow("class")
    async def flow(count: int) -> list[int]:
        return await grade.map("marks", range(count))

    async with rig.worker():
        task = await rig.start(flow, 3)
        await eventually(lambda: rig.calls["stored"])
        assert "3 of its children" in (await rig.tasks.explain(task)).explanation
        await rig.tasks.cancel(task)
        assert (await rig.tasks.stats()).cancelled == 4
        with pytest.raises(TaskCancelledError, match="its parent"):
            await rig.tasks.result(await anext(rig.tasks.list(parent=task)))
        may_end.set()
        await rig.tasks.requeue(task)
        assert (await rig.wait(task)).result == b"[0,1,2]"
    assert rig.calls["0"] == 1


async def test_headers_carry_the_trace_and_idempotency_ignores_them(rig):
    trace = pytest.importorskip("opentelemetry.trace")

    @rig.app.task("traced")
    def traced(_: None) -> int:
        return trace.get_current_span().get_span_context().trace_id

    tasks = []
    for trace_id, request_id in ((7, "a"), (8, "a"), (9, "b")):
        with trace.use_span(trace.NonRecordingSpan(trace.SpanContext(trace_id, 1, False))):
            tasks += [await rig.tasks.enqueue("traced", idempotency_key="k", request_id=request_id)]
    async with rig.worker():
        assert [(await rig.wait(each)).result for each in tasks] == [b"7"] * 3


async def test_a_bad_schedule_is_named_and_that_of_another_owner_stops_no_worker(rig, caplog):
    async def deny(*arguments, **options):
        raise PermissionDeniedError("the schedule belongs to another principal")

    rig.app.schedule("nightly", new_task("report"), cron="soon")
    with pytest.raises(ConfigError, match=r"schedule nightly: .*cron"):
        await rig.app.register(Worker(rig.client, name="w"))
    rig.client.schedules.put = deny
    await rig.app.register(Worker(rig.client, name="w"))
    assert "schedule 'nightly' is unchanged" in caplog.text


@pytest.mark.parametrize("is_nested", [False, True])
async def test_a_spent_budget_stops_the_next_step_and_a_requeue_continues_there(rig, is_nested):
    async def turns() -> None:
        for name in "abcd":
            with suppress(Exception):
                await step(name, rig.ask, name)

    @rig.app.task("agent")
    async def agent(_: None) -> None:
        await (step("turns", turns) if is_nested else turns())

    await rig.client.budgets.put("north", cap=0.4)
    async with rig.worker(estimate=Usage(cost=0.01)):
        task = await rig.run(agent, None, account="north")
        assert (task.last_error_type, rig.calls) == ("BudgetSpent", Counter("ab"))
        await rig.client.budgets.put("north", cap=2)
        await rig.tasks.requeue(task)
        task = await rig.wait(task)
    assert (task.state, rig.calls) == (task_pb2.TASK_STATE_COMPLETED, Counter("abcd"))


@pytest.mark.parametrize("estimate", [None, Usage(cost=0.01)])
async def test_a_spent_budget_stops_the_first_step_of_later_tasks(rig, estimate):
    @rig.app.task("agent")
    async def agent(_: None) -> None:
        for name in "abc":
            await step(name, rig.ask, name)

    await rig.client.budgets.put("north", cap=0.4)
    async with rig.worker(estimate=estimate):
        for _ in range(4):
            assert (await rig.run(agent, None, account="north")).last_error_type == "BudgetSpent"
    assert rig.calls.total() == 2


@pytest.mark.parametrize("names_child", [True, False])
async def test_one_requeue_revives_a_flow_whose_child_got_a_fallback(rig, names_child):
    is_broken = True

    async def echo(text: str) -> str:
        if is_broken:
            raise Fail("broken")
        return text

    child = rig.app.task("child")(echo)

    @rig.app.flow("flow")
    async def flow(_: None) -> str:
        text = "fallback"
        with suppress(Fail):
            text = await step("ask", echo, "best")
        [outcome] = await child.map("publish", [text])
        if isinstance(outcome, Exception):
            raise outcome if names_child else Fail("not published")
        return outcome

    async with rig.worker():
        task = await rig.run(flow, None)
        is_broken = False
        await rig.tasks.requeue(task)
        assert (await rig.wait(task)).result == b'"fallback"'


async def test_a_step_that_finds_no_room_waits_and_is_not_paid_again(rig, monkeypatch):
    extend, refusals = rig.tasks.extend, [ResourceExhaustedError("the queue is full")] * 2

    async def extend_if_there_is_room(*arguments, **options):
        if refusals:
            raise refusals.pop()
        return await extend(*arguments, **options)

    @rig.app.task("grade")
    async def grade(text: str) -> Essay:
        return await step("draft", rig.ask, text)

    monkeypatch.setattr("gaia_grpc.client.held_claim.FULL_QUEUE_RETRY_S", 0)
    rig.tasks.extend = extend_if_there_is_room
    async with rig.worker():
        task = await rig.run(grade, "ice")
    assert (task.result, rig.calls, refusals) == (b'{"text":"ICE"}', {"ice": 1}, [])


async def test_a_remote_task_is_not_served_and_its_wrong_result_is_its_own_error(rig):
    square = rig.app.remote("square", int, int)

    @rig.app.flow("squares")
    async def squares(numbers: list[int]) -> list[int | str]:
        results = await square.map("all", numbers)
        return [each if isinstance(each, int) else each.message for each in results]

    other = Worker(rig.client, name="other")
    other.task("square")(lambda job: b"four" if job.payload == b"2" else b"9")
    async with rig.worker(), other:
        task = await rig.run(squares, [2, 3])
    wrong, right = JSON.decode(task.result)
    child = await anext(rig.tasks.list(parent=task))
    assert (wrong.partition(":")[0], right) == (
        f"task {child.task_id} (square) has a wrong result",
        9,
    )


async def test_a_placeholder_may_be_called_but_not_served(rig):
    @rig.app.task("nothing")
    async def nothing(_: None) -> None:
        pass

    callers = App(rig.client.connection.addresses)

    @callers.task("mail")
    async def mail(to: str) -> None:
        """Another worker sends it."""
        ...  # noqa: PIE790

    worker = Worker(rig.client, name="w")
    with pytest.raises(ConfigError, match=r"only `\.\.\.`.*app\.remote\('mail'"):
        await callers.register(worker)
    await rig.app.register(worker)
    try:
        handle = await mail.enqueue("ana")
        async with worker:
            await rig.run(nothing, None)
        assert (await handle.status()).state == "PENDING"
    finally:
        await asyncio.to_thread(callers.close)


async def read_output(handle):
    return [each async for each in handle.output()]


@pytest.mark.parametrize(
    "use",
    [
        lambda handle: handle.result(timeout=TIMEOUT_S),
        lambda handle: handle.status(),
        lambda handle: handle.send(Signal("verdict", str), "good"),
        lambda handle: handle.send(Mailbox("inbox", str), "hello"),
        lambda handle: handle.cancel(),
        read_output,
    ],
    ids=["result", "status", "signal", "message", "cancel", "output"],
)
async def test_a_handle_does_not_reach_a_task_of_another_type(rig, use):
    @rig.app.task("salary")
    async def salary(name: str) -> int:
        current_job().write("4200")
        return 4200

    mark, waiting = rig.app.remote("mark", str, int), await rig.tasks.enqueue("review")
    async with rig.worker():
        for task in (await rig.run(salary, "ana"), waiting.task):
            with pytest.raises(NotFoundError, match=f"task {task.task_id} is not of the type mark"):
                await use(mark.handle(task.task_id))
    after = (await rig.tasks.get(waiting)).task
    assert (after.state, after.child_count) == (task_pb2.TASK_STATE_PENDING, 0)
    assert after.unread_messages == 0


@pytest.mark.parametrize("is_wrapped", [False, True])
async def test_a_step_stores_a_handle(rig, is_wrapped):
    @rig.app.task("double")
    async def double(number: int) -> int:
        rig.calls["double"] += 1
        return 2 * number

    @rig.app.task("start")
    async def start(number: int) -> int:
        enqueue = (lambda at: double.enqueue(at)) if is_wrapped else double.enqueue
        handle = await step("start", enqueue, number)
        if current_job().attempt == 1:
            raise OSError
        return await handle.result()

    async with rig.worker(concurrency=2):
        assert (await rig.run(start, 4)).result == b"8"
    assert rig.calls == {"double": 1}


async def test_a_checkpoint_on_another_loop_does_not_lose_the_claim(rig):
    @rig.app.task("save")
    async def save(_: None) -> bool:
        with pytest.raises(FailedPreconditionError, match="event loop"):
            await asyncio.to_thread(asyncio.run, current_job().checkpoint(b"x"))
        return current_job().lost

    async with rig.worker():
        assert (await rig.run(save, None)).result == b"false"


SLOW_HEARTBEATS = {
    "session.heartbeat_interval": "10m", "session.degraded_after": "20m",
    "session.failed_after": "30m",
}  # fmt: skip


@pytest.mark.parametrize("is_watching", [False, True])
async def test_the_deletion_of_its_student_stops_a_handler_and_ends_the_wait_for_it(
    serve, monkeypatch, is_watching
):
    """Neither a heartbeat nor a renewal is due meanwhile."""
    may_watch, has_seen = asyncio.Event(), asyncio.Event()
    watch, why_lost = held_claim.HeldClaim.watch, held_claim.why_lost

    async def watch_later(claim):
        await may_watch.wait()
        await watch(claim)

    monkeypatch.setattr(held_claim, "WATCH_AFTER_S", 0.01)
    monkeypatch.setattr(held_claim.HeldClaim, "watch", watch_later)
    monkeypatch.setattr(held_claim, "why_lost", lambda *tasks: has_seen.set() or why_lost(*tasks))
    async with (
        serve(SLOW_HEARTBEATS) as peer,
        Client.connect(peer.address, discover_peers=False, timeout=TIMEOUT_S) as client,
    ):
        rig = Rig(client)

        @rig.app.task("essay")
        async def essay(_: None) -> None:
            rig.calls["started"] += 1
            try:
                await asyncio.Event().wait()
            finally:
                rig.calls["stopped"] += 1

        async with rig.worker():
            waiting = asyncio.create_task(rig.wait(await rig.start(essay, None, student_id="ana")))
            await eventually(lambda: rig.calls["started"])
            if is_watching:
                may_watch.set()
                await has_seen.wait()
            await client.classrooms.delete_student_data("ana")
            may_watch.set()
            await eventually(lambda: rig.calls["stopped"])
            with pytest.raises(NotFoundError):
                await waiting


@pytest.mark.parametrize("way", ["enqueue", "key", "ensure", "thread"])
async def test_a_handler_enqueues_nothing_for_its_deleted_student(rig, way):
    """It has not noticed the deletion yet. A task that names nobody may still tell of it."""
    is_deleted, outcomes = threading.Event(), []

    @(caller := App(rig.client.addresses)).task("feedback")
    async def feedback(text: str) -> None: ...

    async def enqueue(**options):
        if way == "ensure":
            return await feedback.ensure(str(options), "text", **options)
        key = {"idempotency_key": str(options)} if way == "key" else {}
        return await feedback.enqueue("text", **key, **options)

    async def follow_up():
        for options in ({"student_id": "ana"}, {}):
            try:
                await enqueue(**options)
                outcomes.append("added")
            except NotFoundError:
                outcomes.append("refused")

    async def in_loop(_: None) -> None:
        rig.calls["started"] += 1
        waiting = asyncio.create_task(asyncio.to_thread(is_deleted.wait, TIMEOUT_S))
        with suppress(asyncio.CancelledError):
            await asyncio.shield(waiting)
        await waiting
        await follow_up()

    def in_thread(_: None) -> None:
        rig.calls["started"] += 1
        is_deleted.wait(TIMEOUT_S)
        for options in ({"student_id": "ana"}, {}):
            try:
                feedback.enqueue_blocking("text", **options)
                outcomes.append("added")
            except NotFoundError:
                outcomes.append("refused")

    essay = rig.app.task("essay")(in_thread if way == "thread" else in_loop)
    async with rig.worker():
        await rig.start(essay, None, student_id="ana")
        await eventually(lambda: rig.calls["started"])
        await rig.client.classrooms.delete_student_data("ana")
        is_deleted.set()
        await eventually(lambda: len(outcomes) == 2)
    await asyncio.to_thread(caller.close)
    assert outcomes == ["refused", "added"]


async def test_a_retrying_step_discards_the_output_of_a_failed_try_and_books_its_cost(
    rig, monkeypatch
):
    async def ask(text: str) -> Essay:
        essay = await rig.ask(text)
        if rig.calls[text] < 3:
            raise ConnectionError
        return essay

    @rig.app.task("mark")
    async def mark(_: None) -> None:
        await step("greet", rig.ask, "hello")
        await step("ask", retrying(ask), "ice")

    monkeypatch.setattr("gaia_grpc.client._typed.replay._retrying.FIRST_DELAY_S", 0)
    # The next try needs the only slot, so the worker must not leave the task to others.
    monkeypatch.setattr("gaia_grpc.client._worker._reports.RELEASE_PAUSE_S", 3 * TIMEOUT_S)
    async with rig.worker(concurrency=1):
        task = await rig.run(mark, None)
        text = "".join([each.text async for each in mark.handle(task.task_id).output()])
    assert (text, task.retry_count, task.usage.cost_micros) == ("[hello][ice]", 0, 1_000_000)
    assert rig.calls == {"hello": 1, "ice": 3}


async def test_only_a_misleading_cron_step_gets_a_warning(rig, caplog):
    for minutes in (15, 45):
        await rig.client.schedules.put(f"every-{minutes}", "mail", cron=f"*/{minutes} * * * *")
    [warning] = caplog.messages
    assert "'every-45': `*/45` does not mean" in warning

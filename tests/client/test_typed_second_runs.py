"""The run after a race, a wait or a stop: it repeats what it must, and nothing else."""

import asyncio
import json
from contextlib import suppress
from functools import partial

import pytest
from gaia.task.v1.task_pb2 import Task

from gaia_grpc.app import After, App, Mailbox, patched, sleep, step
from gaia_grpc.client._typed.replay._ending import Ending
from gaia_grpc.client._typed.replay._function import TaskFunction
from gaia_grpc.client._typed.replay._journal import Entry, Kind, failures_to_repeat
from gaia_grpc.client._typed.stand_ins import _local
from gaia_grpc.client._typed.waits import _mailboxes
from gaia_grpc.client.jobs import Fail, Release, Retry, _Suspend
from tests.client.test_typed_waits import DAY, attempt, child, race, verdict, wait_for_io
from tests.support.unchanged_flows import _flows_keep_fitting  # noqa: F401 - a fixture
from tests.support.virtual_time import in_virtual_time

inbox = Mailbox("inbox", str)


@in_virtual_time
async def test_a_retry_repeats_no_loser_of_a_race_that_a_step_has_followed():
    store, called = {}, []

    async def ask_model(number):
        called.append(number)
        await asyncio.sleep(0.1 if number else 600)

    async def body(number):
        [winner] = await race(model=step("model", ask_model, number), limit=sleep("limit", 6))
        if winner == "limit":
            await step("tell-student", asyncio.sleep, 0.05)
        if not number:
            raise TimeoutError
        return winner

    with pytest.raises(TimeoutError):
        await attempt(lambda: body(0), store)
    assert (await attempt(lambda: body(1), store), called) == ("limit", [0])


@pytest.mark.parametrize("beside", ["an old sleep", "a new step"])
@in_virtual_time
async def test_a_limit_that_only_begins_later_in_the_retry_is_no_new_limit(beside):
    store, called, background = {}, [], []

    async def book():
        called.append("book")
        await asyncio.sleep(600)

    async def limit(number):
        await asyncio.sleep(0.01 * number)
        await sleep("limit", 6)

    async def body(number):
        branches = {"book": step("book", book), "limit": limit(number)}
        if beside == "an old sleep":
            background.append(asyncio.create_task(sleep("end-of-day", DAY)))
        elif number:
            branches["other"] = step("note", asyncio.sleep, 60)
        await race(**branches)
        await step("undo", asyncio.sleep, 0.05)
        raise TimeoutError

    for number in range(2):
        with pytest.raises(TimeoutError):
            await attempt(partial(body, number), store)
    assert called == ["book"]


@in_virtual_time
async def test_a_stop_just_before_the_retry_of_a_loop_of_races_ends_only_its_last_round():
    store, signals = {}, {inbox: ["a", After(1, "b")], verdict: After(60, "stop")}

    async def next_message(is_first):
        message = await inbox.next(timeout=DAY)
        await asyncio.sleep(0 if is_first else 0.01)  # meanwhile the retry reads the stop
        return message

    async def body(is_first):
        for count in range(9):
            waits = {"message": next_message(is_first), "stop": verdict.wait(timeout=DAY)}
            if await race(**waits) == ["stop"]:
                return [count]
            await child.map(f"mark-{count}", [None])
            if is_first and count == 1:
                raise Retry
        return None

    with pytest.raises(Retry):
        await attempt(partial(body, True), store, signals=signals)
    store["now_ms"] = 60_000
    assert await attempt(partial(body, False), store, signals=signals) == [2]


async def wrapped(call):
    try:
        await call
    except ConnectionError as error:
        raise RuntimeError("no summary") from error


async def in_group(call):
    async with asyncio.TaskGroup() as group:
        group.create_task(call)


async def unwrapped(call):
    await call


@pytest.mark.parametrize(
    ("shape", "has_causes"), [(wrapped, True), (in_group, True), (unwrapped, False)]
)
@in_virtual_time
async def test_a_retry_after_a_wait_repeats_no_inner_step_whose_error_was_caught(shape, has_causes):
    """Workers up to 0.11.0 stored no causes."""
    store, calls = {}, []

    async def ask(model):
        calls.append(model)
        if calls.count(model) == 1:
            raise (ValueError if model == "large" else ConnectionError)(model)

    async def summarize():
        with suppress(ValueError):
            await step("large", ask, "large")
        await shape(step("small", ask, "small"))

    async def body():
        try:
            await step("summary", summarize)
        except Exception:
            await sleep("cool-down", 1)
            raise

    with pytest.raises(_Suspend):
        await run_once(body, store)
    if not has_causes:
        assert b'"caused_by":["small"],' in store["checkpoint"]
        store["checkpoint"] = store["checkpoint"].replace(b'"caused_by":["small"],', b"")
    _local.advance_clock(store)
    with pytest.raises((RuntimeError, ExceptionGroup, ConnectionError)):
        await attempt(body, store)
    await attempt(body, store)
    assert calls == ["large", "small", "small"]


@pytest.mark.parametrize(
    ("outer", "repeated"),
    [
        ({"error": "wrapped", "caused_by": ["small"]}, ["small", "later"]),
        ({"error": "wrapped", "caused_by": ["removed", "later"]}, ["later"]),
        ({"error": "small"}, ["small", "later"]),
    ],
    ids=["a cause that has returned since", "a cause without a line", "an error of 0.11.0"],
)
def test_a_retry_repeats_the_inner_failures_from_the_stored_cause_on(outer, repeated):
    names = "large", "small", "later"
    entries = [Entry(Kind.ERROR, name, {"error": name}, "outer") for name in names]
    entries += [Entry(Kind.VALUE, "small", parent="outer"), Entry(Kind.ERROR, "outer", outer)]
    forgotten = failures_to_repeat(entries, entries[-1:])
    assert [each.name for each in entries if each in forgotten] == [*repeated, "outer"]


@in_virtual_time
async def test_after_an_error_outside_steps_a_step_that_has_returned_since_does_not_run_again():
    async def body():
        try:
            await step("ask", failing_once(calls))
        except ConnectionError:
            await step("ask", failing_once(calls))
        raise Retry

    calls, store = [], {}
    for _ in range(2):
        with pytest.raises(Retry):
            await attempt(body, store)
    assert len(calls) == 2


def failing_once(calls, delay_s=0):
    async def call():
        calls.append("call")
        await asyncio.sleep(delay_s)
        if len(calls) == 1:
            raise ConnectionError

    return call


@in_virtual_time
async def test_a_retry_repeats_a_step_that_has_failed_after_the_end_of_the_attempt():
    async def body(has_failure):
        late = asyncio.create_task(step("late", failing_once(calls, 1)))
        await asyncio.sleep(0.5)
        if has_failure:
            raise Retry
        await late

    calls, store = [], {}
    with pytest.raises(Retry):
        await attempt(partial(body, True), store)
    await attempt(partial(body, False), store)
    assert len(calls) == 2


@in_virtual_time
async def test_a_lost_race_does_not_replace_a_checkpoint_of_the_flow_itself():
    async def body():
        await race(first=sleep("first", 1), second=sleep("second", 2))
        await sleep("again", DAY)

    await attempt(body, store := {"checkpoint": b"page 7"})
    assert store["checkpoint"] == b"page 7"


@in_virtual_time
async def test_a_new_step_that_is_cancelled_just_after_its_end_returns_in_no_run():
    store, returned = {}, []

    async def ask(name, branches):
        await step(name, asyncio.sleep, 1)
        returned.append(name)
        for each in branches.keys() - {name}:
            branches[each].cancel()

    async def body():
        branches = {}
        for name in ("first", "second"):
            branches[name] = asyncio.create_task(ask(name, branches))
        await asyncio.wait(branches.values())
        await sleep("pause", 1)

    await attempt(body, store)
    assert returned == ["first", "first"]


async def run_once(body, store, stop_after_s=None):
    async def function(_: None) -> None:
        await body()

    claim = _local.LocalClaim(Task(checkpoint=store.get("checkpoint", b"")), store)
    if stop_after_s is not None:
        asyncio.get_running_loop().call_later(stop_after_s, claim.stopping.set)
    handler = TaskFunction("flow", function, is_flow=True).handler
    await asyncio.create_task(_local.run_once(handler, claim))


async def all_in_group(*branches):
    async with asyncio.TaskGroup() as group:
        for each in branches:
            group.create_task(each)


@pytest.mark.parametrize("run_all", [asyncio.gather, all_in_group])
@in_virtual_time
async def test_a_stop_during_a_replay_releases_the_flow_with_its_work(run_all):
    store, mails = {}, []

    async def look_up():
        with suppress(TimeoutError):
            await asyncio.wait_for(step("lookup", asyncio.sleep, 600), 6)

    async def remind():
        await sleep("first", 10)
        await step("mail", mails.append, "reminder")

    async def body():
        await run_all(look_up(), remind(), verdict.wait(timeout=30 * DAY))

    with pytest.raises(_Suspend):
        await run_once(body, store)
    _local.advance_clock(store)
    with pytest.raises(Release) as ending:
        await run_once(body, store, stop_after_s=1)
    assert (ending.type, mails) == (Release, [])
    with pytest.raises(_Suspend):
        await run_once(body, store)
    assert mails == ["reminder"]


@pytest.mark.parametrize(
    ("first", "second", "is_replaced"),
    [
        (Release, Fail, True),
        (Release, _Suspend, False),
        (Fail, Release, False),
        (Fail, Fail, False),
    ],
)
async def test_only_a_failure_replaces_a_release_as_the_end_of_a_run(first, second, is_replaced):
    ending, reasons = Ending(), [first(), second()]
    for each in reasons:
        ending.decide(each)
    assert ending.reason is reasons[is_replaced]


@in_virtual_time
async def test_a_flow_reads_on_at_its_mailbox_warning_while_a_watch_reads_children(monkeypatch):
    async def slow_watch(children, group):
        async with children._reading:
            await asyncio.sleep(1 if group == "verdict//signal" else 0)
        await asyncio.Event().wait()

    async def body():
        messages = [await inbox.next(timeout=DAY) for _ in range(4)]
        await sleep("pause", 1)  # or the waits of these messages would wake the flow again
        stop = asyncio.create_task(verdict.wait(timeout=2 * DAY))
        await step("answer", asyncio.sleep, 0.5)
        messages.append(await inbox.next(timeout=DAY))
        stop.cancel()
        return messages

    monkeypatch.setattr(_mailboxes, "MAX_MESSAGES", 5)
    monkeypatch.setattr(_local.LocalChildren, "wait_for_end", slow_watch)
    store, sent = {}, [*"abcd", After(60, "e")]
    assert await attempt(body, store, signals={inbox: sent}) == list("abcde")
    assert store["now_ms"] == 60_000


@in_virtual_time
async def test_a_message_from_the_start_of_a_local_run_turns_no_step_into_a_map():
    store, calls = {}, []

    async def call(name):
        calls.append(name)
        if name == "photo":
            raise LookupError

    async def chat():
        await step("greet", call, "greet")
        await inbox.next(timeout=600)

    async def photo():
        with suppress(LookupError):
            await step("photo", call, "photo")

    async def body():
        await asyncio.gather(chat(), step("profile", call, "profile"), photo())
        await sleep("pause", 1)

    await attempt(body, store, signals={inbox: ["hello"]})
    assert sorted(calls) == ["greet", "photo", "profile"]
    lines = map(json.loads, store["checkpoint"].splitlines())
    assert all("//" in each["name"] for each in lines if each.get("event") == "map")


class Feedback:
    """Gathers drafts, of which the first fails once, and moderates each under a patch."""

    def __init__(self, draft_s):
        self.draft_s, self.is_down = draft_s, True
        self.store, self.moderated = {}, []

    async def draft(self, number):
        if number == 0 and self.is_down:
            self.is_down = False
            raise ConnectionError
        await asyncio.sleep(self.draft_s * number)

    async def branch(self, number):
        await step(f"draft-{number}", self.draft, number)
        if await patched("moderation"):
            self.moderated.append(number)

    async def body(self):
        await asyncio.gather(*map(self.branch, range(4)))


@pytest.mark.parametrize("draft_s", [0, 1], ids=["before the end", "after the end"])
@pytest.mark.parametrize(("has_marks", "count"), [(True, 4), (False, 0)])
@in_virtual_time
async def test_steps_that_no_run_has_seen_make_no_patch_false(draft_s, has_marks, count):
    """A journal of 0.11.0 has no marks, and gets the answer of that release."""
    flow = Feedback(draft_s)
    with pytest.raises(ConnectionError):
        await attempt(flow.body, flow.store)
    if not has_marks:
        flow.store["checkpoint"] = flow.store["checkpoint"].replace(b',"seen":false', b"")
    await attempt(flow.body, flow.store)
    assert len(flow.moderated) == count


@in_virtual_time
async def test_a_step_that_a_later_run_has_seen_makes_a_patch_false_again():
    store, values = {}, []

    async def body(has_failure=False, has_patch=False):
        slow = asyncio.create_task(step("slow", asyncio.sleep, 1))
        await asyncio.sleep(0)
        if has_failure:
            raise Retry
        values.append(has_patch and await patched("p"))
        await slow
        raise Retry

    for options in ({"has_failure": True}, {}, {"has_patch": True}):
        with pytest.raises(Retry):
            await attempt(partial(body, **options), store)
    assert values == [False, False]


@in_virtual_time
async def test_a_step_that_no_run_has_seen_makes_a_patch_before_its_call_false():
    async def body(has_patch):
        values.append(has_patch and await patched("p"))
        background.append(asyncio.create_task(step("slow", asyncio.sleep, 1)))
        await asyncio.sleep(0.5)
        raise Retry

    store, values, background = {}, [], []
    for has_patch in (False, True):
        with pytest.raises(Retry):
            await attempt(partial(body, has_patch), store)
    assert values == [False, False]


@in_virtual_time
async def test_of_the_steps_that_await_their_turn_as_a_run_ends_only_a_new_one_is_unseen():
    async def body(names):
        calls = (inbox.next(timeout=DAY) if at == "message" else step(at, int) for at in names)
        background.extend(map(asyncio.create_task, calls))
        await wait_for_io(0.5)
        raise Retry

    store, background = {}, []
    for names in (["first", "second"], ["second", "new", "message"]):
        with pytest.raises(Retry):
            await attempt(partial(body, names), store, signals={inbox: ["hi"]})
    lines = map(json.loads, store["checkpoint"].splitlines())
    assert [each["step"] for each in lines if "seen" in each] == ["new"]


@pytest.mark.parametrize("stop_after_s", [None, 1], ids=["timeout", "end of the grace time"])
@in_virtual_time
async def test_a_run_that_its_worker_cancels_does_not_wait_for_a_step_in_a_branch(stop_after_s):
    async def body():
        background.append(asyncio.create_task(step("hanging", asyncio.sleep, 600)))
        for name in "abc":
            await step(name, asyncio.sleep, 2)

    background = []
    run = asyncio.create_task(run_once(body, {}, stop_after_s))
    await asyncio.sleep(5)
    run.cancel()
    await asyncio.wait([run, *background], timeout=1)
    assert [each.cancelled() for each in (run, *background)] == [True, True]


@pytest.mark.parametrize("call", ["a stored sleep", "a new step"])
@in_virtual_time
async def test_a_timeout_does_not_take_an_outcome_that_only_waits_for_the_replay(call):
    async def slow_branch(is_replay):
        await asyncio.sleep(is_replay)
        await step("first", asyncio.sleep, 1)

    async def limited_branch(is_replay):
        if call == "a stored sleep" or is_replay:
            async with asyncio.timeout(0.5 if is_replay else None):
                await (sleep("pause", 2) if call == "a stored sleep" else step("new", int))

    async def body(is_replay):
        await asyncio.gather(slow_branch(is_replay), limited_branch(is_replay))
        await step("last", int)
        raise Retry

    store = {}
    for is_replay in (False, True):
        with pytest.raises(Retry):
            await attempt(partial(body, is_replay), store)


@in_virtual_time
async def test_each_run_only_appends_its_steps_to_the_journal(monkeypatch):
    async def store_steps(claim, data, offset, last_used_child):
        offsets.append(offset)
        store["checkpoint"] = store["checkpoint"][: offset or 0] + data

    async def body():
        for name in "abc":
            await step(name, int)
            await sleep(name, 1)

    offsets, store = [], {"checkpoint": b""}
    monkeypatch.setattr(_local.LocalClaim, "store_steps", store_steps)
    await attempt(body, store)
    assert len(offsets) >= 3
    assert None not in offsets


async def test_local_replays_a_flow_behind_a_plain_decorator():
    async def body():
        await step("draft", calls.append, "draft")
        return await sleep("pause", DAY)

    @App().flow("flow")
    def flow(_: None) -> bool:
        return body()

    calls = []
    assert (await flow.local(None), calls) == (True, ["draft"])

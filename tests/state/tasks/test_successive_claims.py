"""One session has an older and a newer claim of a task. Nothing of one counts for the other."""

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL, KEPT_PROGRESS_LEVEL
from gaia_grpc.state.base.grants import ACCEPT_MS
from gaia_grpc.state.tasks.record import CLAIMED, FAILED, PENDING, SCHEDULED
from tests.state.harness import Log
from tests.state.snapshot_checks import restored, whole

TIMEOUT_MS = 40_000
CALLS = {
    "complete_tasks": {"result": b"late"},
    "fail_task": {"error": "late"},
    "release_task": {},
    "extend_claim": {"progress_micro": 900_000, "checkpoint": b"late"},
    "write_output": {"data": b"late"},
    "enqueue_child_tasks": {"tasks": [{"task_type": "part", "idempotency_key": "late"}]},
    "cancel_child_tasks": {"idempotency_keys": ["child"]},
    "continue_as_new": {"payload": b"late"},
    "add_wait": {"signal": "late", "duration_ms": 1_000},
}
"""Each command that needs a claim."""
ENDS = ("complete_tasks", "fail_task", "release_task")


class Worker(Log):
    """A task is retried at once. The session fails after a minute, later than a claim expires."""

    def __init__(self, **options):
        super().__init__(
            ("task.retry_base", "0ms"),
            ("task.claim_timeout", f"{TIMEOUT_MS}ms"),
            ("session.degraded_after", "55s"),
            ("session.failed_after", "60s"),
            **options,
        )
        self.session_id = self.register("worker", capacity=5)

    def take(self):
        [task] = self.claim(self.session_id, task_types=["grade"])
        return task

    def begin(self, **spec):
        self.enqueue(**spec)
        return self.take()

    def call(self, name, task, **fields):
        """Returns the refusal, which is empty if there is none."""
        body = self.held(task, **(CALLS[name] | fields))
        if name != "complete_tasks":
            return self.apply_fields(**{name: body}).refusal
        body = {"session_id": body.pop("session_id"), "completions": [body]}
        return self.do(complete_tasks=body).completions.outcomes[0].refusal

    def end(self, task, how):
        if how == "expiry":
            self.advance(TIMEOUT_MS)
        elif how == "requeue":
            self.do(cancel_task={"task_id": task.task_id})
            self.do(requeue_task={"task_id": task.task_id})
        elif how == "new incarnation":
            self.advance(30_000)
            self.do(extend_claim=self.held(task))
            self.advance(30_000)
            assert self.register("worker", capacity=5) == self.session_id
        else:
            assert not self.call(how, task).reason

    def visible(self, task):
        return (
            self.task(task.task_id),
            self.session(self.session_id),
            self.ask(watch_output={"task_id": task.task_id}),
            self.ask(list_tasks={}),
            self.machine.next_due_ms(),
        )


@pytest.fixture
def log():
    return Worker()


def details(refusal):
    return {each.key: each.value for each in refusal.details}


@pytest.mark.parametrize(
    "how", ["fail_task", "release_task", "expiry", "requeue", "new incarnation"]
)
def test_the_older_token_changes_nothing_and_only_repeats_its_own_end(log, how):
    log.end(older := log.begin(), how)
    newer = log.take()
    child = {"task_type": "part", "idempotency_key": "child"}
    log.do(enqueue_child_tasks=log.held(newer, tasks=[child]))
    log.advance(1_000)
    before = log.visible(newer)
    for name in CALLS:
        assert log.call(name, older).reason == ("" if name == how else "STALE_CLAIM"), name
        assert log.visible(newer) == before, name
    assert not log.call("complete_tasks", newer).reason


@pytest.mark.parametrize("name", ENDS)
def test_the_end_of_the_newer_claim_is_no_success_of_the_older(log, name):
    log.end(older := log.begin(), "expiry")
    log.end(newer := log.take(), name)
    for _ in ("as the last claim", "in the history"):
        assert log.call(name, older).reason == "STALE_CLAIM"
        assert not log.call(name, newer).reason
        log.claim(log.session_id)


@pytest.mark.parametrize(("name", "retries"), [("fail_task", 2), ("release_task", 0)])
def test_the_newer_claim_can_end_in_the_same_way_as_the_older(log, name, retries):
    log.end(log.begin(), name)
    log.end(newer := log.take(), name)
    task = log.task(newer.task_id)
    assert (task.state, task.retry_count) == (PENDING, retries)
    assert log.session(log.session_id).claimed_tasks == 0


def test_each_of_several_ended_claims_repeats_only_its_own_end(log):
    log.enqueue()
    ended = []
    for how in ("release_task", "fail_task", "expiry", "complete_tasks"):
        log.end(task := log.take(), how)
        ended.append(task)
    accepted = [[name for name in CALLS if not log.call(name, each).reason] for each in ended]
    assert accepted == [["release_task"], ["fail_task"], [], ["complete_tasks"]]


def test_a_refusal_says_how_a_claim_ended_only_to_the_last_one(log):
    log.end(older := log.begin(), "release_task")
    log.end(newer := log.take(), "expiry")
    standing = {
        "task_id": newer.task_id,
        "claimed_by": "",
        "claim_token": str(newer.claim_token),
        "state": "PENDING",
    }
    assert details(log.call("extend_claim", older)) == standing
    assert details(log.call("extend_claim", newer)) == {**standing, "ended_by": "CLAIM_EXPIRED"}


def test_a_token_that_was_not_given_out_yet_is_stale(log):
    task = log.begin()
    for name in CALLS:
        assert log.call(name, task, claim_token=task.claim_token + 1).reason == "STALE_CLAIM", name


def test_the_token_of_another_task_of_the_session_is_stale(log):
    first, second = log.begin(), log.begin()
    for name in CALLS:
        assert log.call(name, first, claim_token=second.claim_token).reason == "STALE_CLAIM", name
        assert log.call(name, second, claim_token=first.claim_token).reason == "STALE_CLAIM", name


@pytest.mark.parametrize("step", [1, -1], ids=["older first", "newer first"])
def test_a_batch_with_both_tokens_stores_the_result_of_the_newer(log, step):
    log.end(older := log.begin(), "expiry")
    newer = log.take()
    completions = [
        {"task_id": each.task_id, "claim_token": each.claim_token, "result": result}
        for each, result in ((older, b"older"), (newer, b"newer"))[::step]
    ]
    body = {"session_id": log.session_id, "completions": completions}
    outcomes = log.do(complete_tasks=body).completions.outcomes
    assert [each.refusal.reason for each in outcomes] == ["STALE_CLAIM", ""][::step]
    assert log.task(newer.task_id).result == b"newer"


@pytest.mark.parametrize("is_restored", [False, True])
def test_the_newer_claim_has_its_whole_time(log, is_restored):
    older = log.begin()
    log.advance(10_000)
    log.end(older, "release_task")
    newer = log.take()
    if is_restored:
        log.machine = restored(whole(log.machine))
    assert log.machine.next_due_ms() == log.now_ms + TIMEOUT_MS
    log.advance(TIMEOUT_MS - 1)
    assert log.task(newer.task_id).state == CLAIMED
    log.advance(1)
    assert log.task(newer.task_id).state == PENDING


def test_an_extension_takes_a_shortened_timeout(log):
    task = log.begin()
    log.do(update_settings={"changes": [{"name": "task.claim_timeout", "value": "5s"}]})
    log.do(extend_claim=log.held(task))
    log.advance(5_000)
    assert log.task(task.task_id).state == PENDING


@pytest.mark.parametrize("name", ["extend_claim", "fail_task", "release_task"])
def test_a_repeated_request_of_the_older_claim_leaves_the_newer_alone(log, name):
    older = log.begin()
    request = {name: log.held(older, **CALLS[name]), "request_id": "r"}
    log.do(**request)
    if name == "extend_claim":
        log.end(older, "release_task")
    newer = log.take()
    log.advance(1_000)
    before = log.visible(newer)
    assert log.do(**request).repeated_from_index
    assert log.visible(newer) == before


@pytest.mark.parametrize("waits", [False, True])
def test_a_repeated_claim_request_never_gets_the_newer_claim(log, waits):
    body = {"session_id": log.session_id, "max_tasks": 1, "wait_ms": 1_000}
    steps = [log.enqueue, lambda: log.do(claim_tasks=body, request_id="r")]
    for step in reversed(steps) if waits else steps:
        step()
    [older] = log.do(claim_tasks=body, request_id="r").claim.tasks
    log.end(older, "release_task")
    log.take()
    repeated = log.do(claim_tasks=body, request_id="r").claim
    assert (list(repeated.tasks), repeated.waiter_id) == ([], 0)


@pytest.mark.parametrize("how", ["cancelled", "not accepted"])
def test_taking_back_the_older_grant_leaves_the_newer_claim(log, how):
    waiter = log.wait(log.session_id, ingress_id=7)
    log.enqueue()
    log.end(log.waited(waiter).tasks[0], "requeue")
    newer = log.take()
    assert not log.waited(waiter).tasks
    if how == "cancelled":
        log.do(cancel_claim_wait={"waiter_id": waiter})
    log.advance(ACCEPT_MS)
    assert not log.call("complete_tasks", newer).reason


def test_accepting_the_older_grant_does_not_accept_the_newer(log):
    older, newer = (log.wait(log.session_id, ingress_id=7) for _ in range(2))
    task_id = log.enqueue()
    log.advance(500)
    log.end(log.waited(older).tasks[0], "requeue")
    log.do(accept_claim_waits={"waiter_ids": [older]})
    log.advance(ACCEPT_MS - 1)
    assert log.waited(newer).must_accept
    log.advance(1)
    assert log.task(task_id).state == PENDING


def test_a_grant_that_is_not_accepted_takes_no_other_grant_of_its_peer_along(log):
    accepted, missed, _ = (log.wait(log.session_id, ingress_id=7) for _ in range(3))
    ids = [log.enqueue(), log.enqueue()]
    log.do(accept_claim_waits={"waiter_ids": [accepted]})
    log.advance(ACCEPT_MS)
    assert [log.task(each).state for each in ids] == [CLAIMED, PENDING]
    assert [len(log.waited(each).tasks) for each in (accepted, missed)] == [1, 0]


@pytest.mark.parametrize("how", ["fails", "leaves"])
def test_the_end_of_the_former_holder_leaves_the_claim_of_the_next(log, how):
    log.end(log.begin(), "release_task")
    log.advance(30_000)
    [newer] = log.claim(log.register("next"))
    if how == "leaves":
        assert not log.do(deregister_session={"session_id": log.session_id}).session.released_tasks
    log.advance(30_000)
    assert not log.call("complete_tasks", newer).reason


def test_tokens_grow_beyond_those_of_deleted_tasks_and_over_a_snapshot(log):
    log.end(older := log.begin(), "release_task")
    log.end(newer := log.take(), "complete_tasks")
    log.do(bulk_update_tasks={"action": "BULK_ACTION_DELETE", "filter": {"task_id": newer.task_id}})
    log.machine = restored(whole(log.machine))
    assert older.claim_token < newer.claim_token < log.begin().claim_token


def test_progress_can_fall_and_a_checkpoint_can_shrink(log):
    task = log.begin()
    log.call("extend_claim", task, progress_micro=750_000, checkpoint=b"page 100")
    log.call("extend_claim", task, progress_micro=250_000, checkpoint=b"p2")
    shown = log.task(task.task_id)
    assert (shown.progress, shown.checkpoint) == (0.25, b"p2")
    assert log.tasks().size_bytes() == restored(whole(log.machine))._tasks.size_bytes()
    log.do(extend_claim=log.held(task))
    assert log.task(task.task_id).progress == 0


@pytest.mark.parametrize(("level", "kept"), [(KEPT_PROGRESS_LEVEL - 1, 0), (FEATURE_LEVEL, 0.5)])
def test_a_renewal_keeps_the_progress_of_its_own_claim_only(level, kept):
    log = Worker(level=level)
    older = log.begin()
    log.call("extend_claim", older, progress_micro=500_000)
    assert log.do(extend_claim=log.held(older, keep_progress=True)).tasks.tasks[0].progress == kept
    log.end(older, "release_task")
    assert (
        log.do(extend_claim=log.held(log.take(), keep_progress=True)).tasks.tasks[0].progress == 0
    )


def test_the_newer_failure_replaces_all_parts_of_the_older_error(log):
    log.fail(log.begin(), "older", error_type="Busy", traceback="line 3")
    task = log.task(log.fail(log.take(), "").task_id)
    assert (task.last_error, task.last_error_type, task.traceback) == ("", "", "")


def test_the_usage_of_the_older_claim_is_no_floor_for_the_newer(log):
    older = log.begin()
    log.call("extend_claim", older, usage={"cost_micros": 30})
    log.end(older, "release_task")
    newer = log.take()
    log.call("release_task", older, usage={"cost_micros": 500})
    log.call("extend_claim", older, usage={"cost_micros": 7_000})
    log.call("complete_tasks", newer, usage={"cost_micros": 4})
    assert log.task(newer.task_id).usage.cost_micros == 34


def test_a_wait_for_room_leaves_the_events_of_the_older_claim(log):
    log.end(older := log.begin(), "fail_task")
    log.call("release_task", log.take(), wait_for_children=True, pause={"duration": {"seconds": 1}})
    task = log.task(older.task_id)
    assert (task.state, task.history[-1].kind) == (
        SCHEDULED,
        task_pb2.TASK_EVENT_KIND_ATTEMPT_FAILED,
    )
    assert not log.call("fail_task", older).reason


def test_a_reader_of_the_older_claim_starts_again_at_the_newer(log):
    log.call("write_output", older := log.begin(), data=b"older")
    log.end(older, "release_task")
    log.call("write_output", newer := log.take(), data=b"the newer")

    def read(task):
        body = {"task_id": task.task_id, "claim_token": task.claim_token, "offset": 4}
        piece = log.ask(watch_output=body).watch_output
        return piece.restarted, piece.claim_token, piece.data

    assert read(older) == (True, newer.claim_token, b"the newer")
    assert read(newer) == (False, newer.claim_token, b"newer")


def test_a_requeue_gives_back_the_retries_that_older_claims_have_used(log):
    log.end(older := log.begin(max_retries=1), "fail_task")
    assert log.fail(log.take()).state == FAILED
    log.do(requeue_task={"task_id": older.task_id})
    assert not log.call("fail_task", older).reason
    assert [log.fail(log.take()).state for _ in range(2)] == [PENDING, FAILED]

"""All attempts of a waiting request get the same outcome, in whatever order they arrive."""

import random

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.base.grants import ACCEPT_MS, MAX_ATTEMPTS
from tests.state.locks.lock_log import Locks
from tests.state.snapshot_checks import check_frozen, check_restored
from tests.support.quick_run import few


class Request:
    """The commands that peers propose for one request. A token of 0 is no grant."""

    def attempt(self, ingress_id, wait_ms=60_000, accept_ms=0, **identity):
        body = {**self.body, "ingress_id": ingress_id, "wait_ms": wait_ms, "accept_ms": accept_ms}
        return getattr(
            self.log.do(**{self.command: body, "request_id": "r", **identity}), self.kind
        )

    def cancel(self, attempt, timed_out=False):
        body = {"waiter_id": attempt.waiter_id, "attempt": attempt.attempt, "timed_out": timed_out}
        return self.log.do(**{f"cancel_{self.kind}_wait": body}).HasField("accepted_waits")

    def fetch(self, attempt):
        if not attempt.waiter_id:
            return self.token(attempt)
        self.log.do(**{f"accept_{self.kind}_waits": {"waiter_ids": [attempt.waiter_id]}})
        return self.token(self.state(attempt))


class Claim(Request):
    kind, command = "claim", "claim_tasks"

    def __init__(self, log):
        self.log, self.body = log, {"session_id": log.register("ben"), "max_tasks": 1}

    def grant(self):
        self.log.enqueue()

    def state(self, attempt):
        return self.log.waited(attempt.waiter_id)

    def token(self, result):
        return sum(task.claim_token for task in result.tasks)

    def held(self):
        return self.token(
            self.log.ask(list_tasks={"claimed_by": self.body["session_id"]}).list_tasks
        )


class Acquire(Request):
    kind, command = "lock", "acquire_lock"

    def __init__(self, log):
        self.log, self.body, self.first = log, {"name": "a", "holder": "ben"}, log.take()

    def grant(self):
        self.log.release(self.first)

    def state(self, attempt):
        return self.log.lock_waited(attempt.waiter_id)

    def token(self, result):
        return result.lock.fencing_token if result.acquired else 0

    def held(self):
        lock = self.log.get()
        return lock.fencing_token if lock.holder == "ben" else 0


@pytest.fixture(params=[Claim, Acquire])
def kind(request):
    return request.param


@pytest.fixture
def call(kind):
    return kind(Locks())


@pytest.mark.parametrize("grant_at", range(3))
def test_a_late_attempt_that_leaves_takes_nothing_from_the_open_one(call, grant_at):
    live, late = call.attempt(7), []
    steps = [lambda: late.append(call.attempt(8)), lambda: call.cancel(late[0])]
    steps.insert(grant_at, call.grant)
    for step in steps:
        step()
    assert call.fetch(live) == call.held() > 0


def test_a_retry_keeps_the_place_in_the_queue(call):
    first, behind, retry = call.attempt(7), call.attempt(7, request_id="b"), call.attempt(8)
    call.cancel(first)
    call.grant()
    assert call.fetch(retry)
    assert call.state(behind).waiting


@pytest.mark.parametrize("ingress_assigned", [False, True])
def test_the_last_attempt_to_leave_gives_the_grant_back(call, ingress_assigned):
    first, second = (call.attempt(7, ingress_assigned=ingress_assigned) for _ in range(2))
    call.grant()
    assert call.fetch(first)
    call.cancel(second)
    assert bool(call.held()) != ingress_assigned
    call.cancel(first)
    assert not call.held()


def test_attempts_beyond_the_bound_can_not_cancel_each_other(call):
    *gone, live = (call.attempt(7) for _ in range(MAX_ATTEMPTS + 5))
    for each in gone:
        call.cancel(each)
    call.grant()
    assert live.attempt == MAX_ATTEMPTS
    assert call.fetch(live)


def test_a_silent_peer_ends_no_wait_that_another_peer_shares(call):
    call.attempt(7, request_id="first")
    alone = call.attempt(7, request_id="alone")
    live, _ = call.attempt(8), call.attempt(7)
    call.grant()
    call.log.advance(ACCEPT_MS)
    assert not call.state(alone).waiting
    assert call.fetch(live)


@pytest.mark.parametrize(("level", "kept_ms"), [(26, ACCEPT_MS), (FEATURE_LEVEL, 9_000)])
def test_a_slow_peer_gets_the_time_to_accept_that_it_asks_for(kind, level, kept_ms):
    call = kind(Locks(level=level))
    call.attempt(7, accept_ms=9_000)
    call.grant()
    call.log.advance(kept_ms - 1)
    assert call.held()
    call.log.advance(1)
    assert not call.held()


def test_a_wait_that_was_renamed_at_level_26_survives_a_snapshot_and_is_shared(kind):
    call = kind(Locks(level=26))
    first, _, live = call.attempt(7), call.attempt(7, request_id="behind"), call.attempt(8)
    renamed_at = len(call.log.entries)
    call.log.do(raise_feature_level={"level": 27})
    for each in (first, call.attempt(9)):
        call.cancel(each)
    call.grant()
    assert call.fetch(live)
    check_restored(call.log.entries, renamed_at)


def responses_in_random_order(call, draw):
    steps = [
        "grant",
        *draw.choices(["attempt", "leave", "fetch", "time out", "pause"], [4, 2, 3, 1, 1], k=9),
    ]
    draw.shuffle(steps)
    attempts, responses = [call.attempt(7)], []
    for step in steps:
        draw.shuffle(attempts)
        if step == "grant":
            call.grant()
        elif step == "pause":
            call.log.advance(1_100)
        elif step == "attempt":
            times = draw.choice([0, *[60_000] * 5]), draw.choice([0, 3_000])
            attempts.append(call.attempt(draw.choice([7, 8]), *times))
            if not attempts[-1].waiter_id:
                responses.append(call.fetch(attempts.pop()))
        elif attempts and step == "leave":
            for each in [attempts.pop()] * 2:  # a cancellation is retried too
                call.cancel(each)
        elif attempts and step == "time out":
            each = attempts.pop()
            responses.append(call.fetch(each) if call.cancel(each, timed_out=True) else 0)
        elif attempts and not call.state(attempts[-1]).waiting:
            responses.append(call.fetch(attempts.pop()))
    return responses


@pytest.mark.slow
def test_every_response_names_what_is_held_and_nothing_is_held_without_one(kind):
    seen = set()
    for seed in few(range(150), 50):
        call = kind(Locks())
        responses = responses_in_random_order(call, random.Random(seed))
        call.log.advance(3_000)
        assert set(responses or [0]) == {call.held()}, seed
        seen.add((min(len(responses), 2), bool(call.held())))
        if seed in few(range(12), 4):
            check_restored(call.log.entries, 4 + seed % 4)
            check_frozen(call.log.entries, 4, lambda: 1)
    assert seen >= {(0, False), (2, False), (2, True)}

"""Each finished task goes at its time while the stale entries of retention are removed in steps."""

import pytest

from gaia_grpc.state.tasks import retention
from tests.state.harness import START_MS, Log
from tests.state.snapshot_checks import restored, whole

RETENTION_S = {"long": 90, "plain": 60, "short": 40}
TYPES = ("long", "plain", "short", "plain", "short", "long", "plain")
"""Of tasks that finish a second apart, so they expire in another order."""
STEPS = (1, 3, 6, 8, 14)
"""Checked entries. The first four are those of the types with a retention of their own."""


class Checked(Log):
    """Knows when each task must go. The check stands still unless a task finishes."""

    def __init__(self, steps):
        super().__init__(("task.retention", f"{RETENTION_S['plain']}s"))
        self.end_ms = {}
        for name in ("long", "short"):
            self.keep(name, RETENTION_S[name])
        self.ids = [self.enqueue(name) for name in reversed(TYPES)][::-1]
        for task_id, name in zip(self.ids, TYPES, strict=True):
            self.finish(task_id, RETENTION_S[name])
            self.advance(1_000)
        self.restless = self.enqueue("plain")
        for _ in range(100):
            self.add_stale_entry()
            steps -= any(self.unchecked())
            if not steps:
                return
        raise AssertionError("no check is running")

    def keep(self, task_type, seconds):
        self.do(put_task_policy={"task_type": task_type, "retention": {"seconds": seconds}})

    def finish(self, task_id, seconds):
        self.do(cancel_task={"task_id": task_id})
        self.end_ms[task_id] = self.now_ms + seconds * 1_000

    def add_stale_entry(self):
        self.do(cancel_task={"task_id": self.restless})
        self.do(requeue_task={"task_id": self.restless})

    def unchecked(self):
        counters = self.tasks()._store.expiry.finished.counters()
        return counters["unchecked_by_policy"], counters["unchecked_finished"]

    def check_times(self):
        for end_ms in sorted(set(self.end_ms.values())):
            for time_ms in (end_ms - 1, end_ms):
                self.advance(time_ms - self.now_ms)
                found = self.ask(list_tasks={"state": "TASK_STATE_CANCELLED"}).list_tasks.tasks
                expected = {task_id for task_id, ms in self.end_ms.items() if ms > time_ms}
                assert {each.task_id for each in found} == expected, time_ms - START_MS
        assert self.task(self.restless)
        self.advance(100_000)
        assert self.machine.next_due_ms() is None


@pytest.fixture(params=STEPS)
def log(request, monkeypatch):
    monkeypatch.setattr(retention, "STALE_AT_LEAST", 0)
    monkeypatch.setattr(retention, "CHECKS_PER_FINISH", 1)
    return Checked(request.param)


@pytest.mark.parametrize("is_restored", [False, True])
def test_a_check_that_stands_still_delays_no_task(log, is_restored):
    if is_restored:
        log.machine = restored(whole(log.machine))
    log.check_times()


def test_a_restored_peer_continues_the_check_where_the_others_do(log):
    twin, known = restored(whole(log.machine)), len(log.entries)
    log.add_stale_entry()
    for index, entry in enumerate(log.entries[known:], start=known + 1):
        twin.apply(index, *entry)
    assert whole(twin) == whole(log.machine)


def test_a_shortened_retention_reaches_checked_and_unchecked_tasks(log):
    log.do(update_settings={"changes": [{"name": "task.retention", "value": "5s"}]})
    for task_id, name in zip(log.ids, TYPES, strict=True):
        if name == "plain":
            log.end_ms[task_id] = log.now_ms + 5_000
    log.check_times()


@pytest.mark.parametrize("seconds", [3, 200])
def test_a_task_that_finishes_during_a_check_neither_waits_for_others_nor_delays_them(log, seconds):
    log.keep("new", seconds)
    log.finish(log.enqueue("new"), seconds)
    log.check_times()


def test_a_task_that_finishes_again_during_a_check_has_its_new_time(log):
    for task_id, name in list(zip(log.ids, TYPES, strict=True))[1:4]:
        log.do(requeue_task={"task_id": task_id})
        log.finish(task_id, RETENTION_S[name])
    log.check_times()


def test_the_start_and_the_steps_of_a_check_are_those_of_its_feature_level(monkeypatch):
    """Both are in snapshots, which the peers of two versions compare."""
    assert (retention.STALE_AT_LEAST, retention.CHECKS_PER_FINISH) == (1_024, 8)
    monkeypatch.setattr(retention, "STALE_AT_LEAST", 4)
    monkeypatch.setattr(retention, "CHECKS_PER_FINISH", 3)
    log = Checked(steps=1)
    entries = log.tasks()._store.expiry.finished
    assert len(entries) == 2 * (len(TYPES) + 1) + 4 + 1
    progress = [log.unchecked()]
    for _ in range(9):
        log.add_stale_entry()
        progress.append(log.unchecked())
    assert progress == [(1, 17), *[(0, left) for left in range(16, -1, -2)]]


@pytest.mark.parametrize("by_policy", [False, True])
def test_below_the_level_of_steps_one_finish_removes_all_stale_entries(monkeypatch, by_policy):
    monkeypatch.setattr(retention, "STALE_AT_LEAST", 20)
    log = Log(level=retention.STEPWISE_CHECK_LEVEL - 1)
    if by_policy:
        log.do(put_task_policy={"task_type": "grade", "retention": {"seconds": 60}})
    task_id, entries, counts = log.enqueue(), log.tasks()._store.expiry.finished, []
    for number in range(24):
        log.advance(number < 10)  # the later ones finish at one instant
        log.do(cancel_task={"task_id": task_id})
        log.do(requeue_task={"task_id": task_id})
        counts.append(len(entries))
    assert counts == [*range(1, 23), 1, 2]


def test_a_check_of_types_with_their_own_retention_alone_goes_on_and_loses_no_task(monkeypatch):
    monkeypatch.setattr(retention, "STALE_AT_LEAST", 0)
    monkeypatch.setattr(retention, "CHECKS_PER_FINISH", 1)
    log = Log()
    log.do(put_task_policy={"task_type": "grade", "retention": {"seconds": 60}})
    restless, *others = [log.enqueue() for _ in range(4)]
    for task_id in others:
        log.do(cancel_task={"task_id": task_id})
    for _ in range(20):
        log.do(cancel_task={"task_id": restless})
        log.do(requeue_task={"task_id": restless})
    log.advance(61_000)
    assert [each.task_id for each in log.ask(list_tasks={}).list_tasks.tasks] == [restless]

"""No entry, and no start of a snapshot, takes more work because a table has run for long.

Each table goes through its bound twice, at a small bound and at ten times that. The largest entry
of each kind is compared, in executed lines. test_cost.py covers the commands on a growing state.
"""

from collections import Counter

import pytest
from gaia.access.v1.access_pb2 import ROLE_DOOR
from gaia.command.v1.command_pb2 import Command

from tests.state.access.school import School, digest
from tests.state.lines import counted_lines
from tests.support.quick_run import few

pytestmark = [pytest.mark.slow, pytest.mark.uncounted]

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
SNAPSHOT = "the start of a snapshot"
SMALL_STEPS = {
    "access.table.REMOVED_AT_ONCE": 3,
    "alerts.retention.MAX_DROPS": 3,
    "answers.expiry.FOLDED_AT_ONCE": 3,
    "base.sorted_keys.BLOCK_KEYS": 4,
    "base.sweep.ITEMS_PER_SWEEP": 3,
    "cluster.TIMERS_PER_ADVANCE": 1,
    "history.histories.VISITS_A_SWEEP": 2,
    "lessons.store.PACKED_AT_ONCE": 3,
    "lessons.store.RECORDS_AT_ONCE": 3,
    "lessons.usual.ERASED_AT_ONCE": 3,
    "metrics.events.CHUNK_EVENTS": 2,
    "metrics.events.EVICTED_AT_ONCE": 2,
    "metrics.sources.EVICTED_AT_ONCE": 3,
    "tasks.retention.ITEMS_PER_SWEEP": 3,
    "tasks.retention.STALE_AT_LEAST": 4,
    "windows.timelines.EVICTED_AT_ONCE": 1,
}
"""The limits of one step, lowered so that the small bound reaches them too."""


class Metered(School):
    """Notes the most lines that an entry of each kind has taken. Each entry has its own time."""

    def __init__(self, *settings):
        self.most = Counter()
        super().__init__(*[(name, str(value)) for name, value in settings])

    def apply_raw(self, kind, data):
        with counted_lines() as lines:
            result = super().apply_raw(kind, data)
        self._note(Command.FromString(data).WhichOneof("body"), lines)
        self.now_ms += 1
        return result

    def begin_snapshot(self):
        with counted_lines() as lines:
            encoder = self.machine.begin_snapshot()
        encoder.close()
        self._note(SNAPSHOT, lines)

    def _note(self, name, lines):
        self.most[name] = max(self.most[name], lines.count)

    def wait_out(self, length_ms, entries=0):
        """Lets time pass, and adds entries for the tables that erase without a timer."""
        self.begin_snapshot()
        self.advance(length_ms)
        for _ in range(entries):
            self.do(advance_time={})

    def cancelled(self, task_type="a", **spec):
        task_id = self.enqueue(task_type, **spec)
        self.do(cancel_task={"task_id": task_id})
        return task_id


def rounds(size):
    """Yields two lists of `size` new names."""
    for turn in "ab":
        yield [f"{turn}{number:06d}" for number in range(size)]


def class_of(name):
    """Returns a classroom of ten: a lesson is packed as a whole, and classes do not grow."""
    return name[:-1]


def completed_tasks_behind_cancelled_ones(size):
    log = Metered(("task.max_finished", size), ("session.failed_after", "1d"))
    worker = log.register("worker")
    for _ in range(size // 5):
        log.cancelled()
    for _ in range(3 * size):
        log.enqueue()
        log.complete(log.claim(worker)[0])
    assert (log.stats().cancelled, log.stats().completed) == (size // 5, size - size // 5)
    log.wait_out(DAY + HOUR)
    assert log.stats().purged_total == log.stats().enqueued_total
    return log


def cancelled_tasks_of_three_retentions(size):
    log = Metered(("task.max_finished", size))
    for task_type, seconds in (("a", 3_600), ("b", 200_000)):
        log.do(put_task_policy={"task_type": task_type, "retention": {"seconds": seconds}})
    for task_type in "abc" * size + "abc" * (size // 5):
        log.cancelled(task_type)
    assert log.stats().cancelled == size
    log.wait_out(3 * DAY)
    assert log.stats().cancelled == 0
    return log


def requeued_tasks_behind_the_oldest(size):
    log = Metered(("task.max_finished", size))
    for _ in range(2):
        task_ids = [log.cancelled() for _ in range(size)]
        for task_id in task_ids[1 : size // 2]:
            log.do(requeue_task={"task_id": task_id})
        log.begin_snapshot()
        for _ in range(size // 2 + 2):
            log.cancelled()
        assert log.query(get_task={"task_id": task_ids[0]}).HasField("refusal")
    return log


def cancelled_tasks_behind_the_first_pending_and_delayed_ones(size):
    log = Metered()
    for task_type in "ab":
        for delay_ms in (0, HOUR):
            task_ids = [log.enqueue(task_type, delay_ms=delay_ms) for _ in range(size)]
            for task_id in task_ids[1 : size // 2]:
                log.do(cancel_task={"task_id": task_id})
        worker = log.register(task_type, capacity=2)
        assert len(log.claim(worker, 2, task_types=[task_type])) == 2
        log.wait_out(HOUR + MINUTE)
        assert log.stats().scheduled == 0
    return log


def stored_responses(size):
    log = Metered(("request.max_entries", size))
    for names in rounds(size):
        for name in names:
            log.do(report_peer={"node_id": "n2"}, request_id=name, client_id=name)
        assert log.refuse(report_peer={"node_id": "n2"}, request_id="r").reason.endswith("FULL")
        log.wait_out(HOUR)
    return log


def alerts_and_interventions(size):
    size //= 2  # their entries take many lines
    log = Metered(("alert.retained_events", size), ("alert.max_interventions", size))
    for names in rounds(size):
        for name in names:
            log.errors(1, 2, 3, student=name, classroom_id=name)
            visit = {"student_id": name, "app_name": "reading", "teacher_id": name, "kind": "help"}
            log.do(record_intervention=visit)
        assert log.alerts()
        log.wait_out(HOUR)
    log.do(advance_time={})
    log.wait_out(402 * DAY, entries=2 * size)
    assert not log.alerts()
    return log


def windows_sources_and_history(size):
    log = Metered(("metrics.history_retention", "1h"))
    for names in rounds(size):
        for _ in range(2):
            for name in names:
                log.publish([("correct", 1, log.now_ms)], student=name, classroom_id=class_of(name))
            log.wait_out(10 * MINUTE)
        assert len(log.metrics_table().sources) == size
        log.wait_out(2 * HOUR, entries=size)
        log.wait_out(3 * HOUR)
        assert len(log.metrics_table().sources) == len(log.windows(class_of(name))) == 0
        assert not log.metrics_table()._history._timelines[""].keys
    return log


def event_ids_and_lessons(size):
    log = Metered(("lesson.max_records", size), ("lesson.retention", "1d"))
    for names in rounds(size):
        for name in names:
            fields = {"sequence": 0, "source_id": "", "event_id": name, "student": name}
            log.publish([("correct", 1, log.now_ms)], classroom_id=class_of(name), **fields)
        assert len(log.metrics_table().events) == size
        log.wait_out(2 * DAY, entries=size)
        assert len(log.metrics_table().events) == 0
    return log


def answers(size):
    log = Metered(("answer.retention", "1h"))
    for names in rounds(size):
        for name in names:
            question = {"classroom_id": class_of(name), "question_id": "q"}
            if name.endswith("0"):
                log.do(put_classroom={"classroom_id": class_of(name), "teacher_ids": [name]})
                log.do(put_question=question | {"text": "Why?"})
            log.do(submit_answer=question | {"student_id": name, "app_name": "a", "text": "So."})
        log.wait_out(2 * HOUR, entries=size // 2)
        assert not log.ask(list_answers=question).list_answers.answers
    return log


def sessions_and_locks(size):
    log = Metered(("session.max_sessions", size), ("lock.max_locks", size))
    for names in rounds(size):
        for name in names:
            log.register(name)
            log.do(acquire_lock={"name": name, "holder": "a", "lease_ms": 10 * MINUTE})
        log.wait_out(HOUR)
    log.wait_out(2 * DAY)
    assert not log.ask(list_sessions={}).list_sessions.sessions
    assert not log.ask(list_locks={}).list_locks.locks
    return log


def sign_ins(size):
    log = Metered(("classroom.max_classrooms", 2 * size)).secure()
    log.add("door", ROLE_DOOR, id_prefixes=["lms:"])
    for names in rounds(size):
        for name in names:
            log.do(put_classroom={"classroom_id": name, "teacher_ids": [f"lms:{name}"]})
            with log.caller("door"):
                log.do(sign_in={"teacher_id": f"lms:{name}", "token_sha256": digest(name)})
        assert (
            len(log.ask(list_principals={"page_size": 1_000}).list_principals.principals)
            <= size + 2
        )
        log.wait_out(40 * DAY)
    return log


TABLES = (
    completed_tasks_behind_cancelled_ones,
    cancelled_tasks_of_three_retentions,
    requeued_tasks_behind_the_oldest,
    cancelled_tasks_behind_the_first_pending_and_delayed_ones,
    stored_responses,
    alerts_and_interventions,
    windows_sources_and_history,
    event_ids_and_lessons,
    answers,
    sessions_and_locks,
    sign_ins,
)
LISTED_AT_SNAPSHOT = {
    alerts_and_interventions: 1,  # one line for each classroom with lessons
    answers: 3 * 2 / 10,  # three lines for each classroom; two rounds of classes of ten
    sign_ins: 2 + 1,  # one line for each classroom of two rounds, and for each principal of one
}
"""The start of a snapshot lists all classrooms and principals, whose numbers have their own limits.
These tables add them with their size, so they may take this many more lines for each unit of it."""


@pytest.mark.parametrize("size", few([20, 200], 1))
@pytest.mark.parametrize("run", TABLES)
def test_the_largest_entry_is_as_large_at_ten_times_the_bound(monkeypatch, run, size):
    for name, value in SMALL_STEPS.items():
        monkeypatch.setattr(f"gaia_grpc.state.{name}", value)
    small, large = run(size).most, run(10 * size).most
    large[SNAPSHOT] -= 9 * size * LISTED_AT_SNAPSHOT.get(run, 0)
    assert small.keys() == large.keys()
    grown = {
        name: (lines, large[name])
        for name, lines in small.items()
        if large[name] > 1.2 * lines + 50
    }
    assert not grown

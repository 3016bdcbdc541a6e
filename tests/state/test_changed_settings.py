"""Each setting goes to each of its bounds and back, while there are records of every state."""

import copy

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.state.base.setting_table import ORDERED_PAIRS
from gaia_grpc.state.base.settings import (
    BY_NAME,
    DEFAULTS,
    SettingKind,
    format_setting,
    parse_value,
)
from tests.state.alerts.answering import act, change_setting
from tests.state.answers.quiz import CORRECT, WRONG, Quiz
from tests.state.locks.lock_log import held
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_equal, restored, timers, whole
from tests.support.quick_run import few

STUDENTS = ("ana", "ben", "cem", "dua")
FINISHED = (
    task_pb2.TASK_STATE_COMPLETED,
    task_pb2.TASK_STATE_FAILED,
    task_pb2.TASK_STATE_CANCELLED,
)
WITHOUT_BOUNDS = {
    SettingKind.MODEL: ("math-1", "default-1"),
    SettingKind.RETENTIONS: ("error=0ms", "error=365d"),
}


def bounds(name):
    """Returns the lowest and the highest value that a cluster with the defaults accepts."""
    definition = BY_NAME[name]
    kind, texts = definition.kind, (definition.minimum, definition.maximum)
    if kind in WITHOUT_BOUNDS or kind is SettingKind.SWITCH:
        return WITHOUT_BOUNDS.get(kind, texts)
    step = 1 / 64 if kind is SettingKind.FLOAT else 1
    above = [DEFAULTS[low] + step for low, high in ORDERED_PAIRS if high == name]
    below = [DEFAULTS[high] - step for low, high in ORDERED_PAIRS if low == name]
    lowest, highest = (parse_value(kind, text) for text in texts)
    values = max([lowest, *above]), min([highest, *below])
    return tuple(format_setting(definition, round(value, 6)) for value in values)


def add_sessions(log):
    log.beat(log.grader)
    change_setting(log, "session.degraded_after", "15s")
    change_setting(log, "session.failed_after", "30s")
    for name in ("failed", "degraded"):
        log.register(name, "art")
        for _ in range(2):
            log.advance(10_000)
            log.beat(log.grader)


def add_tasks(log):
    def claimed(**spec):
        log.enqueue("work", **spec)
        return log.take("work")

    log.complete(claimed())
    log.fail(claimed(), permanent=True)
    log.do(cancel_task={"task_id": log.enqueue("work")})
    log.fail(claimed())
    log.running = claimed()
    log.enqueue("work", depends_on=[log.running.task_id])
    log.enqueue("work", delay_ms=20_000)
    log.enqueue("work", deadline_ms=600_000, idempotency_key="k")
    log.wait(log.grader, task_types=["rare"])
    log.do(request_id="r", enqueue_tasks={"tasks": [{"task_type": "work"}]})


def add_alerts(log):
    """Leaves an alert that is open, one acknowledged, one resolved, and one that awaits a push."""
    for student in (*STUDENTS, "eva"):
        log.errors(40, 30, 20, 10, 0, student=student)
    act(log, "acknowledge_alert", log.alerts(student_id="ben")[0])
    act(log, "resolve_alert", log.alerts(student_id="cem")[0])
    log.publish([("help", 1, log.now_ms)], student="dua")
    for student in ("ben", "cem"):
        log.do(record_intervention={"student_id": student, "teacher_id": "t1", "kind": "help"})


@pytest.fixture(scope="module")
def school():
    """Returns a function that makes a copy of one busy school."""
    log = Quiz()
    log.do(put_classroom={"classroom_id": ROOM, "teacher_ids": ["t1"], "student_ids": STUDENTS})
    for student in STUDENTS:
        log.publish([("correct", 1, log.now_ms), ("keypress", 1, log.now_ms)], student=student)
    log.advance(700_000)  # so that a window and a lesson are over
    add_sessions(log)
    log.graded(CORRECT, student="cem")
    log.graded(WRONG, student="ben")
    log.submit(student="dua")
    add_tasks(log)
    add_alerts(log)
    log.lock = log.do(acquire_lock={"name": "a", "holder": "ann"}).lock.lock
    log.do(acquire_lock={"name": "a", "holder": "ben", "wait_ms": 50_000})
    snapshot = whole(log.machine)

    def make():
        other = copy.copy(log)
        other.machine, other.entries = restored(snapshot), []
        return other

    return make


def tasks_of(log):
    return log.ask(list_tasks={"page_size": 100}).list_tasks.tasks


def unfinished_work(log):
    """Returns what no setting may take from its owner."""
    return (
        [(each.task_id, each.state) for each in tasks_of(log) if each.state not in FINISHED],
        [each.name for each in log.ask(list_sessions={}).list_sessions.sessions],
        log.ask(list_locks={}),
        log.ask(list_classrooms={}),
        [(each.answer_id, each.text) for each in log.answers()],
        [(each.alert_id, each.state) for each in log.alerts() if not each.resolved_at_ms],
    )


def carry_on(log):
    """Uses each table again, and lets the short timers run out. Any command may be refused."""
    log.apply_fields(register_session={"name": "new", "max_concurrent_tasks": 1})
    log.apply_fields(request_id="next", enqueue_tasks={"tasks": [{"task_type": "work"}]})
    log.apply_fields(submit_answer=log.hand_in(student="ben", key="next"))
    log.apply_fields(acknowledge_alert={"alert_id": log.alerts()[0].alert_id, "teacher_id": "t1"})
    for kinds in (("error", "backspace", "hint"), ("error", "correct", "pause")):
        log.advance(9_000)
        samples = [(kind, 5, log.now_ms - ago_ms) for kind in kinds for ago_ms in (8_000, 0)]
        log.send(*[log.batch(samples, student=student) for student in ("ana", "cem", "new")])
    log.advance(70_000)


def test_the_school_has_records_of_every_state(school):
    log = school()
    sessions = log.ask(list_sessions={}).list_sessions.sessions
    assert {each.state for each in tasks_of(log)} == {*task_pb2.TaskState.values()} - {0}
    assert len({each.health for each in sessions}) == 3
    assert len({each.state for each in log.alerts()}) == 3
    assert len(log.ask(list_lessons={"classroom_id": ROOM}).list_lessons.lessons) == 2


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("name", BY_NAME)
def test_a_change_takes_no_work_away_and_a_restarted_peer_goes_on_alike(school, name):
    """The restarted peer has nothing from the old value, such as a timer or a cached limit."""
    default = format_setting(BY_NAME[name], DEFAULTS[name])
    # CI takes the lower bound, which could take work away, unless that is no change.
    for value in few(sorted(bounds(name), key=default.__eq__), 1):
        log = school()
        before = unfinished_work(log)
        change_setting(log, name, value)
        assert unfinished_work(log) == before
        twin, log.entries = restored(whole(log.machine)), []
        assert timers(twin) == timers(log.machine)
        assert log.complete(log.running).task.state == task_pb2.TASK_STATE_COMPLETED
        log.do(release_lock=held(log.lock))
        carry_on(log)
        change_setting(log, name, default)
        log.advance(5_000)
        for entry in log.entries:
            twin.apply(twin.applied_index + 1, *entry)
        check_equal(log.machine, twin)

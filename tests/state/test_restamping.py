"""A wrong skip that is taken back leaves the state that right clocks would have left."""

import os
import random
from collections import defaultdict

import pytest
from gaia.alert.v1 import alert_pb2
from gaia.command.v1 import command_pb2, snapshot_pb2

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import stamp
from gaia_grpc.state.base.context import CLOCK_SKIPPED, CLOCK_WRONG, Context
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.spanning.restamping import LOG_TIMES, TIMELINE_TIMES
from tests.state.access.school import TEACHER, digest
from tests.state.answers.quiz import CORRECT, WRONG, Quiz
from tests.state.answers.sets import NUMBER, OPEN
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import busy_log, check_frozen, check_restored, timers
from tests.state.snapshots import mixed_log
from tests.support.quick_run import few

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
BREAK = 20 * MINUTE

STAYS = {
    # The machine moves these itself.
    "CalendarRecord": "paused_ms doubted_ms ahead_ms doubted_at_ms taken_back_ms",
    "GapRecord": "at_ms length_ms work_ms",
    "SkipRecord": "at_ms length_ms",
    "SnapshotHeader": "elapsed_ms wall_ms",
    "TimeShift": "since_ms by_ms",
    # A date that a teacher has chosen, and two times that only responses have.
    "QuestionSet": "due_ms answers_expire_ms results_expire_ms",
    # Work times and lengths.
    "BudgetRecord": "period_ms",
    "CallSeriesRecord": "expire_ms due_ms",
    "EventsRecord": "begun_ms",
    "EvictionRecord": "last_ms",
    "FinishedTasks": "expire_ms",
    "GrantedWaits": "expire_ms",
    "HistoryTimelineRecord": "window_ms",
    "LockRecord": "lease_ms expire_ms",
    "LockWaitRecord": "lease_ms deadline_ms accept_by_ms accept_ms",
    "ReporterRecord": "end_ms",
    "RequestRecord": "expire_ms",
    "RequestSweeps": "client_due_ms ingress_due_ms",
    "SourceRecord": "touched_ms",
    "TaskAge": "base_ms interval_ms",
    "TaskCounters": "finished_due_ms policy_due_ms",
    "TaskRecord": (
        "claim_expire_ms since_work_ms delay_ms finish_work_ms hold_delay_ms idle_ms "
        "round_end_work_ms"
    ),
    "TaskTypeTotals": "queue_ms work_ms",
    "WaitCounters": "granted_due_ms",
    "WaitRecord": "deadline_ms accept_by_ms accept_ms",
}
BY_A_RULE = {
    "CredentialRecord": "expire_ms",
    "InvitationRecord": "expire_ms",
    "LmsRecord": "expire_ms",
    "OmissionRecord": "times_ms",
    "PastWindowRecord": "end_ms",
    "ScheduleRecord": "next_ms",
    "ScheduleStatus": "next_times",  # never stored
    "SeriesRecord": "times_ms",
    "SessionRecord": "paused_ms",
    "TaskRecord": "available_ms deadline_ms",
    "TaskTypePause": "end_time",
}


def times_in(message):
    for field in message.fields:
        kind = field.message_type
        if field.name.endswith("_ms") or (kind and kind.name == "Timestamp"):
            yield message.name, field.name
        elif kind:
            yield from times_in(kind)


def test_each_time_in_a_snapshot_is_declared():
    stored = (snapshot_pb2.SnapshotRecord, alert_pb2.Alert, alert_pb2.Intervention)
    tables = (LOG_TIMES, TIMELINE_TIMES, STAYS, BY_A_RULE)
    declared = [(name, f) for each in tables for name, text in each.items() for f in text.split()]
    assert sorted(declared) == sorted({f for each in stored for f in times_in(each.DESCRIPTOR)})


def school_log(seed, steps):
    """What the other two logs lack: tokens, rosters, written answers, visits, limits, budgets."""
    draw, quiz = random.Random(seed), Quiz()
    quiz.secure()
    quiz.add("kim", TEACHER)
    for step in range(steps // 20):
        student, name = f"student-{step}", f"name-{step}"
        quiz.do(put_school={"school_id": name})
        quiz.do(put_classroom={"classroom_id": name, "student_ids": [student]})
        quiz.do(put_principal={"principal_id": name, "role": TEACHER})
        # Long enough that the next token shortens it also if a wrong skip falls between the two.
        quiz.issue(name, name, lifetime_ms=500 * DAY)
        quiz.issue(name, f"{name}-2", retire_others_ms=300 * DAY)
        quiz.do(put_limit={"name": name, "requests_per_minute": 5})
        quiz.do(put_budget={"account": name, "cap_micros": 5})
        quiz.do(acquire_lock={"name": name, "holder": name, "lease_ms": HOUR})
        quiz.enqueue("later", delay_ms=200 * DAY, deadline_ms=300 * DAY)
        quiz.put(name)
        quiz.mark(CORRECT, quiz.graded(WRONG, name, student))
        quiz.errors(*range(6), student=student)
        quiz.omit(("hint", 3, quiz.now_ms), student=student)
        *_, alert = quiz.alerts(student_id=student)
        about = {"alert_id": alert.alert_id, "teacher_id": "kim"}
        quiz.do(acknowledge_alert=about)
        quiz.do(record_intervention={**about, "student_id": student, "kind": "help"})
        if draw.random() < 0.3:
            quiz.apply_fields(end_lesson={"classroom_id": ROOM})
        quiz.advance(draw.choice([1_000, MINUTE, 6 * MINUTE, 16 * MINUTE]))
    room = {"classroom_id": name}
    made = quiz.do(put_set={**room, "state": OPEN, "questions": [NUMBER]}).question_set
    quiz.do(lead_set={**room, "set_id": made.set_id, "paused": True})
    quiz.do(report_places={"places": [{"place": {**room, "student_id": student, "online": True}}]})
    quiz.do(invite_peer={"secret_sha256": digest("join"), "lifetime_ms": HOUR})
    address = {"lms_id": "lms", "secret_sha256": digest("lms")}
    quiz.do(invite_lms={**address, "lifetime_ms": HOUR})
    quiz.do(register_lms={**address, "registration": {"issuer": "lms"}})
    quiz.do(invite_lms={**address, "lifetime_ms": HOUR})
    return quiz


def with_wrong_clocks(entries, places, wrong_ms):
    """Returns the log with two outages. Clocks are ahead after the first, and right after the
    second; at the third place an operator takes the skip back."""
    changed, shift_ms, now_ms, credential = [], 0, 0, 0

    def add(**fields):
        data = command_pb2.Command(**fields).SerializeToString()
        changed.append((EntryKind.COMMAND, stamp(data, now_ms, 1)))

    def tell(lag_ms):
        add(catch_up={"to_ms": now_ms + lag_ms, "clocks": 2, "agreed": True})

    for at, (kind, data) in enumerate(entries):
        if kind == EntryKind.COMMAND:
            command = command_pb2.Command.FromString(data)
            now_ms = max(now_ms, command.elapsed_ms + shift_ms)
            credential = credential or command.credential
            data = stamp(data, command.elapsed_ms + shift_ms, 1)
        changed.append((kind, data))
        if at == places[0]:
            tell(BREAK + wrong_ms)
            shift_ms, now_ms = BREAK + wrong_ms, now_ms + BREAK + wrong_ms
        elif at == places[1]:
            tell(-wrong_ms)
            tell(BREAK - wrong_ms)
            shift_ms, now_ms = shift_ms + BREAK, now_ms + BREAK
        elif at == places[2]:
            add(take_back_skips={}, credential=credential)
    return changed


def run(entries):
    machine = StateMachine()
    for index, (kind, data) in enumerate(entries, start=1):
        machine.apply(index, kind, data)
    return machine


def sections(machine):
    """Outcomes of requests keep the dates that they had, for their 15 minutes."""
    found = defaultdict(list)
    for part in machine.parts:
        kind = type(getattr(snapshot_pb2.SnapshotRecord(), part.name))
        found[part.name] = [kind.FromString(each) for each in part.freeze()]
        part.thaw()
    for request in found["request"]:
        request.ClearField("outcome")
    return found


@pytest.fixture
def no_clock_alerts(monkeypatch):
    """They would take numbers that the other cluster gives to students' alerts."""
    report = Context.report

    def filtered(self, pattern, *args, **options):
        if pattern not in (CLOCK_WRONG, CLOCK_SKIPPED):
            report(self, pattern, *args, **options)

    monkeypatch.setattr(Context, "report", filtered)


LOGS = [busy_log, mixed_log, school_log]


def places_in(entries, draw):
    first = draw.randrange(len(entries) // 5, len(entries) // 2)
    return first, draw.randrange(first + 1, len(entries) - 1), len(entries) - 1


@pytest.mark.usefixtures("no_clock_alerts")
@pytest.mark.parametrize("make", LOGS)
@pytest.mark.parametrize("seed", few(range(3), 1))
def test_a_skip_that_is_taken_back_leaves_what_right_clocks_leave(make, seed):
    entries = make(seed, 160 if os.environ.get("GAIA_LONG") else 100).entries
    places = places_in(entries, random.Random(seed))
    right, corrected = (run(with_wrong_clocks(entries, places, ms)) for ms in (0, 100 * DAY))
    assert corrected.calendar.taken_back_ms == 100 * DAY
    assert corrected.elapsed_ms == right.elapsed_ms
    expected, found = sections(right), sections(corrected)
    # Alerts are dated by days, and the wrong skip has begun one more.
    assert max(day.time_ms for day in found["alert_day"]) <= right.elapsed_ms
    # For the same reason the peers have cleaned their files once more. The next time is not late.
    assert max(each.day_start_ms for each in found["cleaning"]) <= right.elapsed_ms
    del expected["alert_day"], expected["cleaning"]
    for name, records in expected.items():
        for record, wanted in zip(found[name], records, strict=True):
            assert str(record) == str(wanted), name
    assert [each[1:] for each in timers(corrected)] == [each[1:] for each in timers(right)]


@pytest.mark.slow
@pytest.mark.uncounted
@pytest.mark.parametrize("make", LOGS)
@pytest.mark.parametrize("wrong_ms", few([100 * DAY + 123_456, 7 * MINUTE + 1], 1))
def test_peers_agree_after_a_correction_also_in_the_middle_of_a_snapshot(make, wrong_ms):
    draw = random.Random(wrong_ms)
    entries = make(wrong_ms, 160).entries
    third = len(entries) // 3
    places = (third, third + 20, 2 * third)
    entries = with_wrong_clocks(entries, places, wrong_ms)
    assert check_frozen(entries, 2 * third, lambda: draw.randint(0, 2)) > 0
    for begin_at in (third + 30, 2 * third + 5):
        check_restored(entries, begin_at)

"""Records a peer with alerts whose severity has fallen: listing.tar.xz, laid out like flows.tar.xz.

The first class is in its snapshot, and the second in its log. Answers count for 5 minutes of log
time, so the list stays as it is for about 4 minutes after a peer has opened the record.
"""

from tests.compat.open_alerts import RUNS, STEADY, TEACHER, answer_wrongly, room_of
from tests.compat.workload import Workload

WEIGHING = STEADY | {
    "alert.weigh_answers": "on",
    "alert.errors_window": "60s",
    "alert.cooldown": "1h",
}
SEVERITIES = tuple(f"SEVERITY_{each}" for each in ("LOW", "MEDIUM", "HIGH", "CRITICAL"))
LOW, MEDIUM, HIGH, _ = SEVERITIES
KINDS = {"x": "error", "o": "correct", "h": "hint", "a": "help"}
STUDENTS = {
    "fluent": [("ooooooox" * 5, LOW)],
    "struggling": [("xxx", MEDIUM)],
    "failing": [("xxxxx", HIGH)],
    "asking": [("a", HIGH)],
    "dismissed": [("xxx", MEDIUM)],
    "recovered": [("xxxxx", HIGH), ("o" * 10, LOW)],
    "corrected": [("xxx", MEDIUM), ("ooooo", LOW)],
    "closed": [("xxx", MEDIUM), ("ooooo", LOW)],
    "improving": [("xxxxx", HIGH), ("hhhho", MEDIUM)],
    "relapsed": [("xxx", MEDIUM), ("ooooo", LOW), ("xxxxx", HIGH)],
    "wavering": [("xxx", MEDIUM), ("ooooo", LOW), ("xxxxx", HIGH), ("o" * 10, LOW)],
}
"""The batches of each student, each with the severity that she has after it."""
SLOW_STEP_MS = 35_000
"""Errors that are so far apart form no pattern."""


def answer(peer, run, name, marks, *, step_ms=0, app_name="math", event_id="later"):
    """Sends one batch: `x` is wrong, `o` right, `h` a hint, and `a` a request for help."""
    metrics = [
        {"metric_type": KINDS[mark], "value": 1, "event_time_ms": 1 + at * step_ms}
        for at, mark in enumerate(marks)
    ]
    batch = {
        "event_id": f"{name}-{run}-{event_id}-{marks}",
        "student_id": f"{name}-{run}",
        "app_name": app_name,
        "sent_at_ms": metrics[-1]["event_time_ms"],
        "metrics": metrics,
        **room_of(run),
    }
    [result] = peer.ask("MetricsService/PublishMetrics", {"batches": [batch]})["results"]
    if result["status"] != "BATCH_STATUS_ACCEPTED":
        raise ValueError(result)


def standing(peer, run):
    """Returns the id and severity of each student's most severe open alert, by her name."""
    alerts = peer.ask("AlertService/ListAlerts", {"filter": room_of(run)})["alerts"]
    return {
        each["student_id"].removesuffix(f"-{run}"): [each["alert_id"], each["severity"]]
        for each in sorted(alerts, key=lambda each: SEVERITIES.index(each["severity"]))
        if each["state"] != "ALERT_STATE_RESOLVED"
    }


def listings(peer, run):
    """Returns the start, end and severity of each listing in the lesson's record, by student."""
    [lesson] = peer.ask("LessonService/ListLessons", room_of(run))["lessons"]
    return {
        student["student_id"].removesuffix(f"-{run}"): [
            [each["start_ms"], each["end_ms"], each["severity"]] for each in student["alerts"]
        ]
        for student in lesson["students"]
    }


def send_batches(peer, run, place):
    batches = {name: each[place] for name, each in STUDENTS.items() if place < len(each)}
    for name, (marks, _) in batches.items():
        step_ms = SLOW_STEP_MS if (name, place) == ("improving", 0) else 0
        answer(peer, run, name, marks, step_ms=step_ms, event_id=place)
    wanted = {(name, severity) for name, (_, severity) in batches.items()}

    def have_severities():
        return wanted <= {(name, each[1]) for name, each in standing(peer, run).items()}

    Workload.wait(have_severities, f"the severities are {sorted(wanted)}")


def teach(peer, run):
    students = [f"{name}-{run}" for name in (*STUDENTS, "writing")]
    roster = {"teacher_ids": [TEACHER], "student_ids": students}
    peer.ask("ClassroomService/PutClassroom", room_of(run) | roster)
    answer(peer, run, "writing", "o" * 10, app_name="gaia")
    answer_wrongly(peer, run, "writing")
    send_batches(peer, run, 0)
    alerts = standing(peer, run)

    def act(method, name, **request):
        request |= {"alert_id": alerts[name][0], "teacher_id": TEACHER}
        peer.ask(f"AlertService/{method}", request)

    act("RecordIntervention", "relapsed", student_id=f"relapsed-{run}", kind="help")
    # These actions answer no request for help that is as late as hers.
    act("SnoozeAlert", "asking", duration="7200s", answers_until_ms=1)
    act("RecordIntervention", "asking", student_id=f"asking-{run}", kind="help", answers_until_ms=1)
    act("ResolveAlert", "asking", answers_until_ms=1)
    for place in (1, 2, 3):
        send_batches(peer, run, place)
    for name in ("dismissed", "closed"):
        act("ResolveAlert", name)


def let_severities_fall(peer):
    peer.set(WEIGHING)
    for run in RUNS:
        teach(peer, run)
        if run == RUNS[0]:
            peer.ask("ClusterService/TakeSnapshot", {})

"""Records a peer with open alerts of each pattern: alerts.tar.xz, laid out like flows.tar.xz.

The first class is in its snapshot, and the second in its log. The settings keep each alert as it
is for an hour of log time; only a request for help ends after 15 minutes.
"""

from tests.compat.workload import SETTINGS, Workload
from tests.compat.workload_sets import OPEN_SET, hand_in

RUNS = (1, 2)
TEACHER = "teacher-1"
STEADY = SETTINGS | {
    "lesson.silence": "4h",
    "alert.wrong_answers_window": "1d",
    "detector.evaluate_every": "0ms",
    "detector.medium_after": "1h",
    "detector.high_after": "1h",
    "detector.critical_after": "1h",
}
RIGHT, WRONG = ("correct", 1), ("error", 1)
STUDENTS = {
    "three-errors": ("repeated_errors", [WRONG] * 3),
    "five-errors": ("excessive_errors", [WRONG] * 5),
    "eight-errors": ("excessive_errors", [WRONG] * 8),
    "mostly-right": ("excessive_errors", [*[RIGHT] * 7, WRONG] * 5),
    "correcting": ("repeated_corrections", [("backspace", 10)]),
    "erasing": ("excessive_corrections", [("backspace", 20)]),
    "pausing": ("prolonged_hesitation", [("hesitation", 45)]),
    "falling": ("performance_degradation", [("accuracy", 0.9)] * 3 + [("accuracy", 0.5)] * 3),
    "mixed": ("mixed_struggle", [*[WRONG] * 3, ("hesitation", 45)]),
    "at-risk": ("struggle", [RIGHT, *[("hint", 1)] * 8, WRONG, WRONG]),
    "asking": ("asked_for_help", [("help", 1)]),
    "writing": ("wrong_answers", []),
}
"""The pattern of each student's alert, and the metrics that raise it."""
SPAN_MS = 100_000
"""A student's metrics are spread over this time, since the model waits for a minute of work."""


def room_of(run):
    return {"classroom_id": f"patterns-{run}"}


def publish(peer, run, name, metrics, event_id="first"):
    step_ms = SPAN_MS // len(metrics)
    times = [1 + step_ms * at for at in range(len(metrics))]
    batch = {
        "event_id": f"{name}-{run}-{event_id}",
        "student_id": f"{name}-{run}",
        "app_name": "math",
        "sent_at_ms": times[-1],
        "metrics": [
            {"metric_type": metric_type, "value": value, "event_time_ms": time_ms}
            for (metric_type, value), time_ms in zip(metrics, times, strict=True)
        ],
        **room_of(run),
    }
    [result] = peer.ask("MetricsService/PublishMetrics", {"batches": [batch]})["results"]
    if result["status"] != "BATCH_STATUS_ACCEPTED":
        raise ValueError(result)


def answer_wrongly(peer, run, name):
    room = room_of(run)
    questions = [{"text": f"What is {each} + 1?", "references": ["One more."]} for each in range(3)]
    of_set = peer.ask("AnswerService/PutSet", OPEN_SET | room | {"questions": questions})["set"]
    answer_ids = [
        peer.ask("AnswerService/SubmitAnswer", hand_in(f"{name}-{run}", of_set, at, "Less."))[
            "answer_id"
        ]
        for at in range(len(questions))
    ]
    marks = {"answer_ids": answer_ids, "verdict": "VERDICT_WRONG", "teacher_id": TEACHER}
    peer.ask("AnswerService/MarkAnswers", room | marks)


def open_alerts(peer, run):
    alerts = peer.ask("AlertService/ListAlerts", {"filter": room_of(run)})["alerts"]
    return [each for each in alerts if each["state"] == "ALERT_STATE_OPEN"]


def raise_alerts(peer, run):
    students = [f"{name}-{run}" for name in STUDENTS]
    roster = {"teacher_ids": [TEACHER, "teacher-2"], "student_ids": students}
    peer.ask("ClassroomService/PutClassroom", room_of(run) | roster)
    for name, (_, metrics) in STUDENTS.items():
        if metrics:
            publish(peer, run, name, metrics)
        else:
            answer_wrongly(peer, run, name)
    wanted = {(f"{name}-{run}", pattern) for name, (pattern, _) in STUDENTS.items()}

    def are_open():
        return wanted <= {(each["student_id"], each["pattern"]) for each in open_alerts(peer, run)}

    Workload.wait(are_open, "each student has the alert of her pattern")


def leave_alerts_open(peer):
    peer.set(STEADY)
    for run in RUNS:
        raise_alerts(peer, run)
        if run == RUNS[0]:
            peer.ask("ClusterService/TakeSnapshot", {})

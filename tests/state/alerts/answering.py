"""A student who answers, and what her teacher sees of it: for the tests of who is listed."""

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.metrics.lessons import Lesson

LOW, MEDIUM, HIGH, CRITICAL = 1, 2, 3, 4
KINDS = {"x": "error", "o": "correct", "h": "hint", "p": "pause", "b": "backspace", "?": "help"}
"""A pause or a correction has a value that is a pattern by itself."""
VALUES = {"p": 40, "b": 14}
UNWEIGHED_LEVEL = 28
"""The last feature level without the rule."""
ONE_LISTING_LEVEL = 29
"""The last feature level at which an alert counts as one listing, and has its own mute."""
NO_RISK = (("detector.min_decisions", "1000"),)
"""Settings with which the model gives no severity, so that only the answers and patterns do."""
ANY_RISK = (
    ("detector.low_enter", "0.002"),
    ("detector.low_exit", "0.001"),
    ("detector.min_activity", "0ms"),
)
"""Settings with which any risk is an alert."""
NO_PATTERNS = (("alert.errors_window", "1s"), ("alert.accuracy_answers", "100"))
"""Settings with which answers that are a second or more apart make no pattern."""


def known_app(*settings, level=FEATURE_LEVEL, apps=("reading",)):
    """A lesson in an app that has sent a right answer."""
    lesson = Lesson(*settings, level=level)
    for app in apps:
        lesson.publish([("correct", 1, lesson.now_ms)], student="ben", app=app)
    return lesson


def wait(lesson, seconds):
    for _ in range(0, seconds, 5):
        lesson.advance(5_000)


def answer(lesson, marks, every_s=1, **place):
    """Sends a batch for each mark: `x` is wrong, `o` right, and `h` a hint; see `KINDS`."""
    for mark in marks:
        lesson.advance(round(every_s * 1_000))
        lesson.publish([(KINDS[mark], VALUES.get(mark, 1), lesson.now_ms)], **place)


def send_at_once(lesson, marks, **place):
    """Sends one batch, whose marks are a second apart."""
    timed = enumerate(marks, start=-len(marks))
    samples = [(KINDS[mark], VALUES.get(mark, 1), lesson.now_ms + at * 1_000) for at, mark in timed]
    lesson.publish(samples, **place)


def standing(lesson, student="ana", app="reading", **filters):
    found = [each for each in lesson.alerts(student_id=student, **filters) if each.app_name == app]
    return [each for each in found if each.state != alert_pb2.ALERT_STATE_RESOLVED]


def severity(lesson, **place):
    return max([each.severity for each in standing(lesson, **place)], default=0)


def patterns(lesson, **place):
    return {each.pattern: each.severity for each in standing(lesson, **place)}


def events(lesson, **filters):
    return lesson.events(limit=1_000, **filters).events


def pushes(lesson, **filters):
    found = [each for each in events(lesson, **filters) if each.pushed]
    return [
        each.alert.severity for each in found if each.change != alert_pb2.ALERT_CHANGE_ESCALATED
    ]


def act(lesson, command, alert, **fields):
    """Applies a teacher's command to an alert."""
    lesson.do(**{command: {"alert_id": alert.alert_id, "teacher_id": "t", **fields}})


def no_need(lesson, **place):
    for alert in standing(lesson, **place):
        act(lesson, "resolve_alert", alert)


def change_setting(lesson, name, value):
    lesson.do(update_settings={"changes": [{"name": name, "value": value}]})

"""The bounds of the tables other than tasks: requests, windows and sessions."""

from gaia_grpc.common.memory_plan import MIB
from tests.state.harness import Log
from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import DIGEST, check_equal, restored, whole
from tests.state.tasks.test_memory import memory


def test_large_outcomes_fill_the_request_table_but_work_still_ends():
    log = Log(("request.max_mib", "16"))
    log.enqueue()
    [task] = log.claim(log.register("worker"))
    named = {"client_id": "app", "request_digest": DIGEST}
    labels = {f"label{number}": "x" * 256 for number in range(32)}
    worker = {"name": "labelled", "specialty": "general", "max_concurrent_tasks": 1}
    worker["labels"] = [{"key": key, "value": value} for key, value in sorted(labels.items())]
    for number in range(3_000):
        reply = log.apply_fields(register_session=worker, request_id=f"r{number}", **named)
        if reply.HasField("refusal"):
            break
        log.do(deregister_session={"session_id": reply.session.session.session_id})
    assert reply.refusal.reason == "REQUEST_TABLE_FULL"
    assert "request.max_mib" in reply.refusal.message
    assert 16 * MIB <= memory(log, "request.max_mib").used_bytes < 16.2 * MIB
    log.do(fail_task=log.held(task, error="boom"), request_id="last", **named)
    log.advance(16 * 60_000)
    assert memory(log, "request.max_mib").used_bytes == 0


def test_full_windows_keep_what_the_detector_needs():
    lesson = Lesson(("metrics.max_window_mib", "16"))
    many_types = [(f"type{number}", 1.0, lesson.now_ms) for number in range(190)]
    for number in range(230):
        lesson.publish(many_types, student=f"s{number}")
    assert 16 * MIB < memory(lesson, "metrics.max_window_mib").used_bytes < 17 * MIB
    lesson.errors(50, 40, 30, 20, 10, 0, student="late")
    assert [alert.student_id for alert in lesson.alerts()] == ["late"]
    check_equal(lesson.machine, restored(whole(lesson.machine)))
    lesson.advance(20 * 60_000)
    for _ in range(120):  # each batch drops a few idle windows
        lesson.errors(0, student="next lesson")
    assert memory(lesson, "metrics.max_window_mib").used_bytes < 10_000


def test_the_oldest_failed_session_makes_room_for_a_new_worker():
    log = Log(("session.max_sessions", "3"))
    for name in ("first", "second", "third"):
        log.register(name)
        log.advance(60_000)
    log.register("healthy")
    sessions = log.ask(list_sessions={}).list_sessions.sessions
    assert [each.name for each in sessions] == ["second", "third", "healthy"]
    check_equal(log.machine, restored(whole(log.machine)))
    log.register("another")
    log.register("a third")
    body = {"name": "one too many", "specialty": "general", "max_concurrent_tasks": 1}
    assert log.refuse(register_session=body).reason == "TOO_MANY_SESSIONS"

"""An open cluster computes what it did before there were principals, at and below each level."""

import hashlib
import random

import pytest

from tests.state.metrics.lessons import Lesson
from tests.state.snapshot_checks import whole


def school_day(level: int) -> Lesson:
    """Everything that has an owner in a secure cluster: sessions, tasks, locks, sources."""
    source = random.Random(7)
    lesson = Lesson(level=level)
    rooms = ("room-1", "room-2")
    for room in rooms:
        members = {"teacher_ids": ["kim", "lee"], "student_ids": ["ana", "ben", "cem"]}
        lesson.do(put_classroom={"classroom_id": room, **members})
    sessions = [lesson.register(f"w{number}", capacity=3) for number in range(3)]
    for step in range(300):
        student = source.choice(["ana", "ben", "cem"])
        room = source.choice(["", rooms[step // 150]])
        if step % 3 == 0:
            lesson.errors(1, 2, source.random() * 90, student=student, classroom_id=room)
        elif step % 3 == 1:
            lesson.enqueue(idempotency_key=f"k{source.randrange(90)}")
            for task in lesson.claim(source.choice(sessions)):
                lesson.complete(task) if step % 2 else lesson.fail(task)
        else:
            lesson.apply_fields(acquire_lock={"name": student, "holder": "h", "wait_ms": 9_000})
        for alert in lesson.alerts(teacher_id="kim", student_id=student)[:1]:
            acknowledged = {"alert_id": alert.alert_id, "teacher_id": "kim"}
            lesson.apply_fields(acknowledge_alert=acknowledged, request_id=f"r{step}")
        lesson.beat(*sessions)
        lesson.advance(source.randrange(12_000))
    lesson.do(delete_student_data={"student_id": "ben"})
    return lesson


def fingerprint(level: int) -> tuple[str, str]:
    """The chain hash, and the hash of a whole snapshot."""
    machine = school_day(level).machine
    found = machine.state_hash()
    assert found is not None
    return found[1].hex()[:16], hashlib.sha256(whole(machine)).hexdigest()[:16]


@pytest.mark.slow
def test_36_an_open_state_is_the_same_as_before_there_were_principals() -> None:
    # The last version without them gave these.
    assert fingerprint(7) == ("41131a067eb87d0f", "15d21d5ec1c6c701")

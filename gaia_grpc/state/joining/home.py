"""The one rule for whether a student works at home. Such work begins no lesson."""

from collections.abc import Sequence
from typing import Final

from gaia.answer.v1.answer_pb2 import SET_STATE_OPEN, QuestionSet
from gaia.command.v1.join_record_pb2 import HoldRecord
from gaia.join.v1.join_pb2 import STAY_LESSON, STAY_UNSPECIFIED

from gaia_grpc.state.answers.leading import LEAD_MS

JUST_OPENED_MS: Final = 15 * 60_000
"""A class whose devices all have personal links needs no code to begin a lesson."""
JUST_LED_MS: Final = 15 * 60_000
"""Nobody works during a pause, so the teacher may still be there after silence ended the lesson."""


def was_just_led(record: QuestionSet, now_ms: int) -> bool:
    return record.lead_end_ms - LEAD_MS > now_ms - JUST_LED_MS


def is_at_home(
    held: HoldRecord | None,
    sets: Sequence[QuestionSet],
    has_teacher: bool,
    ended_ms: int,
    now_ms: int,
) -> bool:
    """Judges work on these sets, which are open for the student. Without `held` she signed in.

    `has_teacher` says that a code is valid, or that a teacher still leads one of the sets.
    `ended_ms` is when the teacher last ended a lesson.
    """
    stay = None if held is None else held.hold.stay
    if has_teacher or stay == STAY_LESSON:
        return False
    classwork = [each for each in sets if each.state == SET_STATE_OPEN and not each.due_ms]
    has_link = stay == STAY_UNSPECIFIED
    would_lock_homework = len(classwork) < len(sets) and any(each.lead_end_ms for each in sets)
    if has_link or would_lock_homework:
        return all(each.open_ms <= max(now_ms - JUST_OPENED_MS, ended_ms) for each in classwork)
    return bool(sets) and not classwork

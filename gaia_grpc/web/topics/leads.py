"""Shows teachers a set's pause and pace as the students' devices get them.

Both stay in the set's record for a while after they have ended for the students. The rule is that
of state/joining/work.py, which the pages may not import. A test keeps the two equal.
"""

from collections.abc import Mapping
from typing import Final

from gaia.answer.v1.answer_pb2 import QuestionSet
from gaia.join.v1.join_pb2 import GetJoinResponse

EARLY_END_MS: Final = (3 * 60 - 15) * 60_000
"""Outside a lesson, a lead ends 15 minutes after its last use. `lead_end_ms` is 3 hours after."""


def led_sets(
    sets: Mapping[str, QuestionSet], join: GetJoinResponse, now_ms: int
) -> dict[str, QuestionSet]:
    """Returns the sets of a class that were paused or paced, without what has ended."""
    led = {key: each for key, each in sets.items() if each.lead_end_ms}
    is_recent = any(each.lead_end_ms - EARLY_END_MS > now_ms for each in led.values())
    if is_recent or not join.outside_lesson:
        return led
    return {key: _without_lead(each) for key, each in led.items()}


def _without_lead(record: QuestionSet) -> QuestionSet:
    """Classwork stays paused, since nobody needs it at home."""
    found = QuestionSet()
    found.CopyFrom(record)
    found.paused, found.paced_question_id = record.paused and not record.due_ms, ""
    return found

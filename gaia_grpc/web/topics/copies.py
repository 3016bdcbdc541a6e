"""Finds the copies of a set that would give an answer another mark.

Fields on the socket:

- `find_copies`: `classroom_id`, `set_id`, and up to 50 `classroom_ids`. The response has `copies`:
  their sets with the same title, and another right answer or rule for one of its questions.
"""

from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable
from contextlib import suppress
from typing import Any

from gaia.answer.v1.answer_pb2 import QUESTION_KIND_NUMBER, Question

from gaia_grpc.client import Client
from gaia_grpc.common.written_numbers import read_number, unit_key
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.messages import Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.sets import subject_of

MAX_SEARCHED_CLASSES = 50

type Rules = defaultdict[tuple[str, ...], Counter[Hashable]]
"""By wording and choices. Several questions of a set may share those."""


async def find_copies(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns the sets of `classroom_ids` with this set's title and other marks."""
    own, copies = await client.sets.get(*subject_of(request)), []
    rules = _rules_of(own.questions)
    for classroom_id in request.texts("classroom_ids")[:MAX_SEARCHED_CLASSES]:
        with suppress(NotFoundError):
            sets = [each async for each in client.sets.list(classroom_id)]
            for each in (at for at in sets if at.title == own.set.title):
                other = _rules_of((await client.sets.get(classroom_id, each.set_id)).questions)
                # A question that only one of them has is no difference.
                if any(rules[at] - other[at] and other[at] - rules[at] for at in other):
                    copies.append({"classroom_id": classroom_id, "set_id": each.set_id})
    return {"copies": copies}


def _rules_of(questions: Iterable[Question]) -> Rules:
    rules: Rules = defaultdict(Counter)
    for each in questions:
        rules[each.text, *sorted(each.choices)][_rule_of(each)] += 1
    return rules


def _rule_of(question: Question) -> Hashable:
    """Returns all that decides a mark, however it is written."""
    if question.kind != QUESTION_KIND_NUMBER:
        return frozenset(question.references), frozenset(question.rubric), question.spelling_counts
    rule = question.number
    tolerance, *right = (
        read_number(each, unit=rule.unit, was_accepted=True).value
        for each in (rule.tolerance or "0", *question.references)
    )
    return frozenset(right), abs(tolerance), unit_key(rule.unit), rule.form

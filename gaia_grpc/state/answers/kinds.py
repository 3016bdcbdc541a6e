"""The kinds of questions in a set: what each needs, and the exact marks of choices and numbers.

If a change of a question's unit or form makes an earlier answer invalid, that answer goes to the
teacher. A free answer has the state RECEIVED.
"""

from collections.abc import Callable
from typing import Final

from gaia.answer.v1 import answer_pb2
from gaia.command.v1.answer_record_pb2 import PutQuestion, QuestionForm

from gaia_grpc.common import written_numbers
from gaia_grpc.common.question_limits import OWN_APP
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.state.answers.record import CHOICE, CORRECT, FREE, NUMBER, WRONG, Proposal, Verdict
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import KEPT_SIGN_LEVEL, SCIENCE_LEVEL
from gaia_grpc.state.base.refusal import Refused

MIN_CHOICES: Final = 2
_FORMS: Final = {
    answer_pb2.NUMBER_FORM_DECIMAL: written_numbers.DECIMAL,
    answer_pb2.NUMBER_FORM_FRACTION: written_numbers.FRACTION,
}

Judge = Callable[[str], Verdict]
"""Marks a text. Raises `Refused` for one that it can't read, which is never wrong."""


def parts_of(
    given: answer_pb2.Question, classroom_id: str, set_id: str
) -> tuple[PutQuestion, QuestionForm]:
    """Returns a question of a set as it is stored, without what its kind has no use for."""
    kind = given.kind or answer_pb2.QUESTION_KIND_TEXT
    form = QuestionForm(set_id=set_id, kind=kind, choices=given.choices if kind == CHOICE else ())
    if kind == NUMBER:
        rule = given.number
        form.number.MergeFrom(
            answer_pb2.NumberRule(tolerance=rule.tolerance, unit=rule.unit, form=rule.form)
        )
    content = PutQuestion(classroom_id=classroom_id, app_name=OWN_APP, text=given.text)
    if kind != FREE:
        content.references.extend(given.references)
        content.hint = given.hint
    if kind == answer_pb2.QUESTION_KIND_TEXT:
        content.rubric.extend(given.rubric)
        content.teacher_marks_all = given.teacher_marks_all
        content.spelling_counts = given.spelling_counts
    return content, form


def judge_of(
    content: PutQuestion,
    form: QuestionForm,
    decimal_comma: bool,
    level: int,
    *,
    again: bool = False,
) -> Judge | None:
    """Returns None for a kind without exact marks. Raises `Refused` if the question is faulty.

    With `again` it marks stored answers, which may be older than the set's decimal sign.
    """
    if form.kind != FREE and not content.references:
        raise _refused("NO_RIGHT_ANSWER", "it needs a right answer", "references")
    if form.kind == CHOICE:
        return _choice_judge(list(form.choices), list(content.references))
    if form.kind != NUMBER:
        return None
    were_accepted = again and level >= KEPT_SIGN_LEVEL
    return _number_judge(content, form.number, decimal_comma, level, were_accepted)


def exact(verdict: Verdict) -> Proposal:
    return Proposal(verdict, True, "", None, (), answer_pb2.MARKER_EXACT, "")


def _choice_judge(choices: list[str], right: list[str]) -> Judge:
    if len(set(choices)) < max(len(choices), MIN_CHOICES):
        raise _refused("BAD_CHOICES", "it needs at least 2 choices that all differ", "choices")
    if len(right) != 1 or right[0] not in choices:
        raise _refused("NO_RIGHT_ANSWER", "one of its choices must be right", "references")

    def judge(text: str) -> Verdict:
        if text not in choices:
            raise _refused("NOT_A_CHOICE", "the text is none of the choices", "text")
        return CORRECT if text == right[0] else WRONG

    return judge


def _number_judge(
    content: PutQuestion,
    rule: answer_pb2.NumberRule,
    decimal_comma: bool,
    level: int,
    were_accepted: bool,
) -> Judge:
    def read(text: str, field: str) -> written_numbers.Number:
        try:
            return written_numbers.read_number(
                text,
                unit=rule.unit,
                decimal_comma=decimal_comma,
                science=level >= SCIENCE_LEVEL,
                was_accepted=were_accepted and field == "text",
            )
        except InvalidArgumentError as error:
            raise _refused(error.instance_reason, str(error), field) from None

    right = [read(each, "references").value for each in content.references]
    tolerance = abs(read(rule.tolerance or "0", "tolerance").value)
    wanted = _FORMS.get(rule.form)

    def judge(text: str) -> Verdict:
        value, form = read(text, "text")
        if wanted and form not in (wanted, written_numbers.WHOLE):
            raise _refused("OTHER_FORM", f"write the number as a {wanted}", "text")
        return CORRECT if any(abs(value - each) <= tolerance for each in right) else WRONG

    return judge


def _refused(reason: str, message: str, field: str) -> Refused:
    return refusal.refused(refusal.INVALID_ARGUMENT, reason, message, field=field)

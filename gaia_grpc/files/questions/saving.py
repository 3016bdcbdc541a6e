"""Writes a set as a table that is read back as the same set."""

from collections.abc import Sequence

from gaia.answer.v1 import answer_pb2

from gaia_grpc.files.questions.drafts import FORMS, KINDS, decimal_sign, needs_order, sorted_choices
from gaia_grpc.files.spreadsheets import csv_text


def write_table(title: str, questions: Sequence[answer_pb2.Question], decimal_comma: bool) -> str:
    """Returns CSV. The columns after `hint` are there if the set needs them."""
    rows = [_cells(each, "," if decimal_comma else ".") for each in questions]
    for row in rows[:1]:
        row["set"] = [title]
    always = ("question", "kind", "right", "wrong", "tolerance", "unit", "form", "hint")
    others = ("place", "point", "spelling_counts", "teacher_marks_all", "set")
    widths = {
        name: max([int(name in always), *(len(row.get(name, ())) for row in rows)])
        for name in (*always, *others)
    }
    columns = [(name, place) for name, width in widths.items() for place in range(width)]
    return csv_text(
        [name for name, _ in columns],
        (["".join(row.get(name, ())[at : at + 1]) for name, at in columns] for row in rows),
        decimal_comma=decimal_comma,
    )


def _with_sign(number: str, sign: str) -> str:
    """A number with the other decimal sign would give that to the imported set."""
    return (
        number
        if decimal_sign(number) in ("", sign)
        else number.translate(str.maketrans(",.", ".,"))
    )


def _cells(question: answer_pb2.Question, sign: str) -> dict[str, list[str]]:
    choices, right = list(question.choices), list(question.references)
    if question.kind == KINDS["number"]:
        right = [_with_sign(each, sign) for each in right]
    cells = {
        "question": [question.text],
        "kind": [next((name for name, kind in KINDS.items() if kind == question.kind), "text")],
        "right": right,
        "wrong": [each for each in choices if each not in right],
        "tolerance": [_with_sign(question.number.tolerance, sign)],
        "unit": [question.number.unit],
        "form": [name for name, form in FORMS.items() if form == question.number.form],
        "hint": [question.hint],
        "point": list(question.rubric),
        "spelling_counts": ["yes"] * question.spelling_counts,
        "teacher_marks_all": ["yes"] * question.teacher_marks_all,
    }
    if choices != sorted_choices(choices) or needs_order(choices):
        cells["place"] = [str(place) for place, each in enumerate(choices, 1) if each in right]
    return cells

"""The two tables of a set's answers."""

import pytest
from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import VERDICT_CORRECT as RIGHT
from gaia.answer.v1.answer_pb2 import VERDICT_WRONG as WRONG

from gaia_grpc.files.answer_tables import AnswerTables
from gaia_grpc.files.spreadsheets import csv_text

NUMBER, TEXT = answer_pb2.QUESTION_KIND_NUMBER, answer_pb2.QUESTION_KIND_TEXT


def tables(verdicts, *, asked="Why?", kind=TEXT, text="so", expired=False):
    """Returns those of one question; `verdicts` has the tries of each student."""
    found = answer_pb2.GetSetResponse(
        set={"answers_expired": expired},
        questions=[{"question_id": "q", "text": asked, "kind": kind}],
    )
    tries = {
        (f"s{at}", "q"): [answer_pb2.Answer(text=text, mark={"verdict": each}) for each in own]
        for at, own in enumerate(verdicts)
    }
    return AnswerTables(found, {student: None for student, _ in tries}, tries, {})


def test_an_earlier_right_try_counts_and_an_unmarked_one_is_in_no_share():
    _, rows = tables([[RIGHT, WRONG], [WRONG, 0], *[[WRONG]] * 7]).by_student("5b")
    first, second, *_, shares = rows
    assert (first[3:], second[3:]) == ((1, 1, 0, 1), (0, 1, 1, "open"))
    assert shares[-1] == 13  # 1 of 8


def test_a_wrong_try_hides_no_earlier_one_without_a_mark():
    both = tables([[0, WRONG], [WRONG]])
    both.deleted["s1", "q"] = answer_pb2.QuestionResult(tries=1, outcome="OUTCOME_UNMARKED")
    stored, deleted, _ = both.by_student("5b")[1]
    assert (stored[3:], deleted[3:]) == ((0, 1, 1, "open"), (0, 1, 0, "never_marked"))


def test_once_answers_are_deleted_there_are_no_totals():
    _, rows = tables([[RIGHT], []], expired=True).by_student("5b")
    assert [row[3:] for row in rows] == [(None, None, None, 1), (None, None, None, "deleted")]


def test_a_question_and_a_title_are_no_formulas():
    head, row, _ = csv_text(*tables([[RIGHT]], asked="x;=1+1").by_student("=2")).splitlines()
    assert (head.split(",")[-1], row.split(",")[2]) == ("1) x;'=1+1", "'=2")


@pytest.mark.parametrize(
    ("kind", "text", "cell"),
    [
        (NUMBER, "0.75", "0,75"),
        (NUMBER, "-5", "-5"),
        (NUMBER, "3/4", "'3/4"),
        (NUMBER, "1,234.5", "'1,234.5"),
        (TEXT, "1.10", "'1.10"),
    ],
)
def test_only_a_plain_number_becomes_one_of_the_spreadsheet(kind, text, cell):
    table = tables([[RIGHT]], kind=kind, text=text).by_try(",")
    assert csv_text(*table, decimal_comma=True).split(";")[-2] == cell


def test_unless_asked_a_number_stays_as_it_was_written():
    assert ",'0.750," in csv_text(*tables([[RIGHT]], kind=NUMBER, text="0.750").by_try(""))


def test_deleted_tries_count_in_the_score_and_a_later_try_goes_on_from_their_number():
    found = answer_pb2.GetSetResponse(
        set={"answers_expired": True, "keeps_results": True, "question_ids": ["a", "b"]},
        questions=[{"question_id": each, "text": each} for each in "ab"],
    )
    deleted = {
        ("ana", key): answer_pb2.QuestionResult(tries=2, outcome=outcome)
        for key, outcome in (("a", "OUTCOME_CORRECT"), ("b", "OUTCOME_WRONG"))
    }
    tries = {("ana", "b"): [answer_pb2.Answer(text="new", mark={"verdict": "VERDICT_CORRECT"})]}
    tables = AnswerTables(found, {"ana": "Ana", "ben": "Ben"}, tries, {}, deleted)
    assert [row[3:] for row in tables.by_student("5b")[1]][:2] == [(2, 2, 0, 1, 1), (None,) * 5]
    assert [row[4:] for row in tables.by_try("")[1]][:3] == [
        (2, "text_deleted", "correct"),
        (2, "text_deleted", "wrong"),
        (3, "new", "correct"),
    ]

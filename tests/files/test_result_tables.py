"""The table of a term tells a 0 from work that is not done, not marked, or deleted."""

from zoneinfo import ZoneInfo

from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED, SET_STATE_DRAFT, QuestionSet, Result

from gaia_grpc.files.result_tables import ResultTable
from gaia_grpc.files.spreadsheets import csv_text

DAY_MS = 86_400_000


def table_of(sets, scores):
    table = ResultTable(
        QuestionSet(**{"set_id": key, "title": key, "state": SET_STATE_CLOSED, **fields})
        for key, fields in sets.items()
    )
    for (set_id, student_id), score in scores.items():
        table.add(Result(set_id=set_id, student_id=student_id, score=score, questions=[{}]))
    return table


def test_each_kind_of_cell_has_its_own_text():
    sets = {
        "poll": {"open_ms": 3 * DAY_MS},
        "quiz": {"open_ms": 2 * DAY_MS - 1},
        "again": {"open_ms": 4 * DAY_MS, "results_expired": True},
        "lost": {"open_ms": 5 * DAY_MS, "answers_expired": True},
        "gone": {"results_expired": True},
        "draft": {"state": SET_STATE_DRAFT},
    }
    table = table_of(sets, {
        ("quiz", "a"): {"out_of": 3}, ("quiz", "b"): {"right": 1, "out_of": 3, "unmarked": 2},
        ("quiz", "c"): {"out_of": 3, "unmarked": 1}, ("poll", "a"): {},
        ("again", "a"): {"right": 2, "out_of": 2}, ("lost", "a"): None,
    })  # fmt: skip
    headings, rows = table.sheet(dict.fromkeys("abcd"), "5b", {}, ZoneInfo("Europe/Berlin"))
    assert headings[7:9] == ["quiz (1970-01-03, out of 3)", "poll (1970-01-04)"]
    unknown = "deleted, or none"
    assert [row[3:] for row in rows] == [
        (3, 2, 5, 0, 0, "handed in", 2, unknown),
        (1, 1, 3, 2, "1 + 2 not marked yet", "not done", unknown, unknown),
        (1, 0, 3, 1, "not marked yet", "not done", unknown, unknown),
        (0, 0, 0, 0, "not done", "not done", unknown, unknown),
    ]
    assert table.deleted_sets() == 1


def test_running_homework_is_in_no_total_but_its_answers_wait_for_marks():
    scores = {
        ("quiz", "a"): {"right": 2, "out_of": 2},
        ("work", "a"): {"right": 1, "out_of": 10, "unmarked": 1},
    }
    for fields, total in ({"due_ms": DAY_MS}, (1, 2, 2, 1)), ({}, (2, 3, 12, 1)):
        _, [row] = table_of({"quiz": {}, "work": fields}, scores).sheet({"a": None}, "5b", {})
        assert row[3:] == (*total, 2, "1 + 1 not marked yet")


def test_a_title_stays_text():
    table = table_of({"=1+{out_of}": {}}, {("=1+{out_of}", "a"): {"out_of": 3}})
    assert "'=1+{out_of} (1970-01-01, out of 3)" in csv_text(*table.sheet({}, "5b", {}))

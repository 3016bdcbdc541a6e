"""The scores of the teacher's list, on classes whose right values are known."""

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.recordings import RecordedMetric
from tests.support.pages import ROOT
from tools.evaluation import teacher_list
from tools.evaluation.logs import Log, Step
from tools.evaluation.recorded_classes import Seat, replay, sittings
from tools.evaluation.senders import ByMetrics, BySets, as_answers
from tools.evaluation.teacher_list import Board, score_list, score_pushes, simple_rule

LOW, MEDIUM, HIGH = 1, 2, 3


def seat(name, severity=0, risk=0.0, label=0, pushes=0):
    alerts = (alert_pb2.Alert(severity=severity, confidence=risk),) if severity else ()
    return Seat(name, label, alerts, pushes, ())


def log(marks, every_ms, begin_ms=0):
    times = [begin_ms + at * every_ms for at in range(len(marks))]
    kinds = ["error" if mark == "x" else "correct" for mark in marks]
    pairs = list(zip(times, kinds, strict=True))
    return Log(
        [RecordedMetric(at_ms, "", "", kind, 1.0) for at_ms, kind in pairs],
        [Step(at_ms, int(kind == "error"), int(kind != "error")) for at_ms, kind in pairs],
    )


def names(seats):
    return "".join(each.student_id for each in seats)


def test_the_list_has_the_boards_order():
    board = Board()
    fixed = [seat("l", LOW, 0.9), seat("h", HIGH, 0.1), seat("a", MEDIUM, 0.3)]
    assert names(board([*fixed, seat("b", MEDIUM, 0.2)])) == "hab"
    assert names(board([*fixed, seat("b", MEDIUM, 0.31)])) == "hab"
    assert names(board([*fixed, seat("b", MEDIUM, 0.33)])) == "hba"
    script = (ROOT / "gaia_grpc/web/static/board/queue.js").read_text()
    assert f"const RISK_MARGIN = {teacher_list.RISK_MARGIN};" in script


def test_the_shares_of_one_look():
    listed = [seat("a", HIGH, label=1, pushes=2), seat("b", MEDIUM, pushes=1)]
    others = [seat("c", LOW, label=1), seat("d", label=1), *(seat(f"{at}") for at in range(6))]
    looks = [listed + others]
    assert score_list(looks, Board()) == pytest.approx((0.2, 0.5, 1 / 3, 1.0))
    assert score_pushes(looks) == pytest.approx((3 / 10 * 180, 2 / 3))


def test_logs_are_cut_into_sittings():
    parts = [
        log("o" * 50, 60_000),
        log("o" * 5, 60_000, 5_000_000),
        log("o" * 7, 60_000, 9_000_000),
    ]
    whole = Log([each for part in parts for each in part.metrics], [])
    found = sittings({"ana": whole})
    assert sorted(len(each.metrics) for each in found) == [7, 46]
    assert {each.metrics[0].at_ms for each in found} == {1}


def test_a_replay_lists_the_failing_student_and_not_the_fluent_one():
    app = {"drill": log("ooooooox" * 40, 1_500), "weak": log("oxxx" * 8, 15_000)}
    looks = replay(sittings(app), ByMetrics("math"))
    assert score_list(looks, Board())[1:3] == pytest.approx((1.0, 0.8), abs=0.15)
    assert score_list(looks, simple_rule).right == 1.0
    unweighed = replay(sittings(app), ByMetrics("math", [("alert.weigh_answers", "off")]))
    assert score_list(unweighed, Board()).right < 0.6


def test_answers_to_sets_list_the_same_students_as_metrics():
    app = {
        "drill": log(("o" * 15 + "xxxo") * 6, 4_000),
        "guesser": log("xxxo" * 10, 10_000),
        "lost": log("o" + "x" * 16, 25_000),
    }
    by_metrics, by_sets = (replay(sittings(app), each) for each in (ByMetrics("math"), BySets()))
    lists = [
        [{at.student_id for at in Board()(seats)} for seats in each]
        for each in (by_metrics, by_sets)
    ]
    assert lists[0] == lists[1]
    assert 0.4 < score_list(by_sets, Board()).listed < 2 / 3
    assert score_pushes(by_sets).an_hour == score_pushes(by_metrics).an_hour > 0


def test_sets_express_single_answers_to_500_questions():
    kinds = [("hint", 1), ("error", 7), ("keypress", 9), *[("correct", 1)] * 600]
    metrics = [RecordedMetric(at, "", "", *kind) for at, kind in enumerate(kinds)]
    found = [(each.metric_type, each.value) for each in as_answers(Log(metrics, [])).metrics]
    assert found == [("error", 1)] * 7 + [("correct", 1)] * 499

"""T6 in the report: the teacher's list and pushes for each app, and the targets of their means."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from tools.evaluation.logs import App, Log
from tools.evaluation.points import GRID_MS
from tools.evaluation.recorded_classes import CLASS_SIZE, replay, sittings
from tools.evaluation.report import Target, table
from tools.evaluation.senders import MAX_QUESTIONS, ByMetrics, BySets, Sender, as_answers
from tools.evaluation.teacher_list import (
    MIN_BASE_RATE,
    Board,
    ListScore,
    PushScore,
    base_rate,
    mean,
    score_list,
    score_pushes,
    simple_rule,
)

HEAD = (
    "app", "base rate", "students listed", "listings that are right", "struggle that is listed",
    "first name right", "pushes a student and hour", "pushes that are right",
)  # fmt: skip
MAX_PUSHES = 1.7
MAX_DIFFERENCE = 0.03
"""Between the scores of the same answers as metrics and to sets."""


class Row(NamedTuple):
    """The scores of one app, or their means."""

    name: str
    base_rate: float
    gaia: ListScore
    simple: ListScore
    pushes: PushScore


def judge(apps: Mapping[str, App]) -> tuple[list[str], list[Target]]:
    """Replays all apps; returns the texts of the section, and its targets."""
    logs = {name: sittings(app) for name, app in apps.items()}
    rows = [_score(name, own, ByMetrics(name)) for name, own in logs.items()]
    counted = [each for each in rows if each.base_rate >= MIN_BASE_RATE]
    means = _means(counted)
    texts = [
        "## T6 The teacher's list\n",
        f"The sittings of each app are replayed as classes of {CLASS_SIZE} through the state"
        " machine, with the default settings and the released weights. No teacher reacts. Every"
        f" {GRID_MS // 1_000} s, the list is read from the alert events, in the board's order:"
        " by severity, then by risk. A listing or push is right if the next 5 minutes go badly, as"
        " in T2. Brackets show the simple rule, which lists those with 6 of the last 10 answers"
        " wrong.\n",
        table(HEAD, [_line(each) for each in (*rows, means)]),
        f"The mean leaves out apps with a base rate below {MIN_BASE_RATE}.\n",
    ]
    set_texts, set_targets = _compare_sets({each.name: logs[each.name] for each in counted})
    return texts + set_texts, _targets(means) + set_targets


def _compare_sets(logs: Mapping[str, Sequence[Log]]) -> tuple[list[str], list[Target]]:
    by_metrics, by_sets = [], []
    for name, own in logs.items():
        answers = [each for each in map(as_answers, own) if each.metrics]
        by_metrics.append(_score(f"{name}, as metrics", answers, ByMetrics(name)))
        by_sets.append(_score(f"{name}, to sets", answers, BySets()))
    metrics, sets = _means(by_metrics, ", as metrics"), _means(by_sets, ", to sets")
    rows = [row for pair in zip(by_metrics, by_sets, strict=True) for row in pair]
    texts = [
        "### The same answers to GAIA's own sets\n",
        "Each answer is handed in to a number question, by the command of the students' page. Both"
        " paths leave out what sets can't express: hints, all other metrics, and a student's work"
        f" after {MAX_QUESTIONS} questions.\n",
        table(HEAD, [_line(each) for each in (*rows, metrics, sets)]),
    ]
    differences = {
        "listings that are right": sets.gaia.right - metrics.gaia.right,
        "struggle that is listed": sets.gaia.found - metrics.gaia.found,
        "first name right": sets.gaia.first - metrics.gaia.first,
    }
    targets = [
        _at_most(f"{what}, sets beside metrics", abs(difference), MAX_DIFFERENCE)
        for what, difference in differences.items()
    ]
    targets.append(_at_most("pushes a student and hour, sets", sets.pushes.an_hour, MAX_PUSHES))
    return texts, targets


def _score(name: str, logs: Sequence[Log], sender: Sender) -> Row:
    looks = replay(logs, sender)
    lists = score_list(looks, Board()), score_list(looks, simple_rule)
    return Row(name, base_rate(looks), *lists, score_pushes(looks))


def _means(rows: Sequence[Row], path: str = "") -> Row:
    def of(scores: Sequence[Sequence[float]], size: int) -> list[float]:
        return [mean(each[at] for each in scores) for at in range(size)]

    size = len(ListScore._fields)
    return Row(
        f"mean of {len(rows)} apps{path}",
        mean(each.base_rate for each in rows),
        ListScore(*of([each.gaia for each in rows], size)),
        ListScore(*of([each.simple for each in rows], size)),
        PushScore(*of([each.pushes for each in rows], len(PushScore._fields))),
    )


def _line(row: Row) -> list[str]:
    pairs = zip(row.gaia, row.simple, strict=True)
    return [
        row.name,
        f"{row.base_rate:.3f}",
        *(f"{own:.3f} ({simple:.3f})" for own, simple in pairs),
        f"{row.pushes.an_hour:.2f}",
        f"{row.pushes.right:.3f}",
    ]


def _at_most(what: str, found: float, limit: float) -> Target:
    return Target("T6", what, f"<= {limit:.2f}", f"{found:.3f}", found <= limit)


def _targets(means: Row) -> list[Target]:
    def at_least(what: str, found: float, limit: float) -> Target:
        return Target("T6", what, f">= {limit:.2f}", f"{found:.3f}", found >= limit)

    own = means.gaia
    return [
        _at_most("students listed", own.listed, 0.25),
        at_least("listings that are right", own.right, 0.38),
        at_least("the same, minus the simple rule's", own.right - means.simple.right, 0.0),
        at_least("struggle that is listed", own.found, 0.42),
        at_least("first name right", own.first, 0.47),
        _at_most("pushes a student and hour", means.pushes.an_hour, MAX_PUSHES),
        at_least("pushes that are right", means.pushes.right, 0.40),
    ]

"""T6 in the report: the teacher's list and pushes for each app, and the targets of their means."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from gaia_grpc.evaluation.logs import App
from gaia_grpc.evaluation.points import GRID_MS
from gaia_grpc.evaluation.recorded_classes import CLASS_SIZE, replay
from gaia_grpc.evaluation.report import Target, table
from gaia_grpc.evaluation.teacher_list import (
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


class Row(NamedTuple):
    """The scores of one app, or their means."""

    name: str
    base_rate: float
    gaia: ListScore
    simple: ListScore
    pushes: PushScore


def judge(apps: Mapping[str, App]) -> tuple[list[str], list[Target]]:
    """Replays all apps; returns the texts of the section, and its targets."""
    rows = [_score(name, app) for name, app in apps.items()]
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
    return texts, _targets(means)


def _score(name: str, app: App) -> Row:
    looks = replay(name, app)
    lists = score_list(looks, Board()), score_list(looks, simple_rule)
    return Row(name, base_rate(looks), *lists, score_pushes(looks))


def _means(rows: Sequence[Row]) -> Row:
    def of(scores: Sequence[Sequence[float]], size: int) -> list[float]:
        return [mean(each[at] for each in scores) for at in range(size)]

    size = len(ListScore._fields)
    return Row(
        f"mean of {len(rows)} apps",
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


def _targets(means: Row) -> list[Target]:
    def at_most(what: str, found: float, limit: float) -> Target:
        return Target("T6", what, f"<= {limit:.2f}", f"{found:.3f}", found <= limit)

    def at_least(what: str, found: float, limit: float) -> Target:
        return Target("T6", what, f">= {limit:.2f}", f"{found:.3f}", found >= limit)

    own = means.gaia
    return [
        at_most("students listed", own.listed, 0.25),
        at_least("listings that are right", own.right, 0.38),
        at_least("the same, minus the simple rule's", own.right - means.simple.right, 0.0),
        at_least("struggle that is listed", own.found, 0.42),
        at_least("first name right", own.first, 0.47),
        at_most("pushes a student and hour", means.pushes.an_hour, 1.7),
        at_least("pushes that are right", means.pushes.right, 0.40),
    ]

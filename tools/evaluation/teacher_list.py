"""T6: scores the list and the pushes that a teacher gets, beside those of a simple rule."""

import math
from collections.abc import Callable, Iterable, Sequence
from typing import NamedTuple

from gaia.alert.v1 import alert_pb2

from tools.evaluation.points import GRID_MS
from tools.evaluation.recorded_classes import Seat

HOUR_MS = 3_600_000
MIN_CLASS = 10
"""The first name is scored only while so many students are at work."""
MIN_BASE_RATE = 0.01
"""An app with less struggle is left out of the means, because no list can be right there."""
RISK_MARGIN = 0.02
"""On the board, a student passes another only with a risk that is higher by more than this."""
SIMPLE_SHARE, SIMPLE_ERRORS = 0.6, 3

type Looks = Sequence[Sequence[Seat]]
type Rule = Callable[[Sequence[Seat]], list[Seat]]
"""Maps a class to its list, from the top."""


class ListScore(NamedTuple):
    """Shares that describe a list; NaN where there is no case."""

    listed: float
    """Share of the working students who are listed."""
    right: float
    """Listings that were followed by struggle."""
    found: float
    """Struggle that was listed before."""
    first: float
    """First names that were followed by struggle."""


class PushScore(NamedTuple):
    """The pushes of one app."""

    an_hour: float
    """For one student at work."""
    right: float


class _Row(NamedTuple):
    severity: int
    risk: float
    since_ms: int
    seat: Seat


class Board:
    """The board's list: by severity, then by risk. web/static/board/queue.js is the original."""

    def __init__(self) -> None:
        self._places: dict[tuple[str, int], int] = {}
        """The last list's places, by student and severity."""

    def __call__(self, seats: Sequence[Seat]) -> list[Seat]:
        left = [row for seat in seats if (row := _row(seat))]
        left.sort(key=lambda each: (-each.severity, -each.risk, each.since_ms))
        rows = []
        while left:
            best = left[0]
            close = [
                each
                for each in left
                if each.severity == best.severity and best.risk - each.risk <= RISK_MARGIN
            ]
            rows.append(min(close, key=lambda each: self._places.get(_key(each), math.inf)))
            left.remove(rows[-1])
        self._places = {_key(row): place for place, row in enumerate(rows)}
        return [row.seat for row in rows]


def _key(row: _Row) -> tuple[str, int]:
    return row.seat.student_id, row.severity


def _row(seat: Seat) -> _Row | None:
    alerts = [each for each in seat.alerts if each.severity >= alert_pb2.SEVERITY_MEDIUM]
    if not alerts:
        return None
    return _Row(
        max(each.severity for each in alerts),
        max(each.confidence for each in alerts),
        min(each.listed_at_ms for each in alerts),
        seat,
    )


def simple_rule(seats: Sequence[Seat]) -> list[Seat]:
    """Lists those with 6 of the last 10 answers wrong, and at least 3; the worst comes first."""
    listed = [
        each
        for each in seats
        if each.wrong_of_last_10 >= SIMPLE_SHARE and sum(each.answers) >= SIMPLE_ERRORS
    ]
    return sorted(listed, key=lambda each: -each.wrong_of_last_10)


def score_list(looks: Looks, rule: Rule) -> ListScore:
    """Scores the lists that a rule makes of each look."""
    lists = [rule(seats) for seats in looks]
    listed = [each for chosen in lists for each in chosen]
    struggles = sum(each.label or 0 for seats in looks for each in seats)
    firsts = [
        chosen[0]
        for seats, chosen in zip(looks, lists, strict=True)
        if chosen and len(seats) >= MIN_CLASS
    ]
    return ListScore(
        _share(len(listed), sum(map(len, looks))),
        mean(each.label for each in listed),
        _share(sum(each.label or 0 for each in listed), struggles),
        mean(each.label for each in firsts),
    )


def score_pushes(looks: Looks) -> PushScore:
    """Counts every push, also several for one student between two looks."""
    seats = [each for look in looks for each in look]
    labels = [each.label for each in seats for _ in range(each.pushes)]
    return PushScore(_share(len(labels), len(seats)) * HOUR_MS / GRID_MS, mean(labels))


def base_rate(looks: Looks) -> float:
    """Returns the share of seats that were followed by struggle."""
    return mean(each.label for seats in looks for each in seats)


def mean(values: Iterable[float | None]) -> float:
    """Returns the mean of the values that are known; NaN without any."""
    known = [each for each in values if each is not None and not math.isnan(each)]
    return _share(sum(known), len(known))


def _share(part: float, whole: float) -> float:
    return part / whole if whole else math.nan

"""Recorded logs that are tables: one class a format."""

from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, tzinfo
from itertools import islice
from typing import ClassVar

from gaia_grpc.classroom.recordings.metric import RecordedMetric, checked_type, response_time
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.numbers import Numbers
from gaia_grpc.files.rows import CellError, Row, RowCounts, checked_id, shorten
from gaia_grpc.files.sorting import Sorted
from gaia_grpc.files.sources import Source
from gaia_grpc.files.tables import Table
from gaia_grpc.files.times import MAX_RESPONSE_MS, Times, shows_seconds
from gaia_grpc.files.zones import find_zone

ASSISTMENTS_BEGIN_MS = 1_251_763_200_000
"""2009-09-01. Each student starts here, since ASSISTments logs have no clock."""
MIN_RESPONSE_MS = 1_000
YEAR_S = 31_536_000
MAX_COUNT = 10_000
"""Attempts or hints in one row. Each becomes a metric."""
ALWAYS_METRICS = 200_000
MAX_METRICS_A_ROW = 100
"""On average, beyond `ALWAYS_METRICS`. Real logs have 2 or 3."""


class TableLog(ABC):
    """Reads a log that is a table, row by row."""

    columns: ClassVar[tuple[str, ...]]
    more_columns: ClassVar[tuple[str, ...]] = ()
    """Those that a file may lack."""

    def __init__(self, source: Source) -> None:
        self._table = Table(source, self.columns, self.more_columns, values=True)

    @property
    def counts(self) -> RowCounts:
        return self._table.counts

    @property
    def notes(self) -> list[str]:
        return self._table.notes

    def read(self, limit: int | None) -> Iterator[list[RecordedMetric]]:
        room = ALWAYS_METRICS
        for row in self._in_order(islice(self._table, limit)):
            try:
                metrics = list(self._metrics(row))
            except CellError as error:
                self._table.counts.skip(row.line, error.reason, error.text)
                continue
            room += MAX_METRICS_A_ROW - len(metrics)
            if room < 0:
                raise InvalidArgumentError(
                    f"{self._table.name}, line {row.line:,}: the rows count more than "
                    f"{MAX_METRICS_A_ROW} attempts and hints on average: are the columns right?"
                )
            yield metrics

    def _in_order(self, rows: Iterator[Row]) -> Iterable[Row]:
        """Returns the rows in the order in which they happened."""
        return rows

    @abstractmethod
    def _metrics(self, row: Row) -> Iterator[RecordedMetric]:
        """Yields the metrics of a row, or raises `CellError`."""


class Metrics(TableLog):
    """`csv`: one metric a row."""

    columns = ("student_id", "app_name", "metric_type", "value", "event_time_ms")

    def __init__(self, source: Source) -> None:
        super().__init__(source)
        self._numbers = Numbers(self._table, "value")
        self._times = Times(self._table, "event_time_ms")

    def _metrics(self, row: Row) -> Iterator[RecordedMetric]:
        yield RecordedMetric(
            self._times.read_ms(row, "event_time_ms"),
            checked_id(row["student_id"], "student_id"),
            checked_id(row["app_name"], "app_name"),
            checked_type(row["metric_type"], "metric_type"),
            self._numbers.read(row, "value"),
        )


class Steps(TableLog):
    """`cognitive-tutor`: the steps of problems, as DataShop exports them (KDD Cup 2010).

    A step has the times of its first and last attempt only. Wrong answers and hints are spread
    evenly between them.
    """

    _counts = ("Incorrects", "Hints", "Corrects")
    _times_of = ("Step Start Time", "First Transaction Time", "Step End Time")
    columns = ("Anon Student Id", *_times_of, *_counts)
    more_columns = ("Step Duration (sec)",)

    def __init__(self, source: Source) -> None:
        super().__init__(source)
        self._numbers = Numbers(self._table, *self._counts)
        self._seconds = Numbers(self._table, "Step Duration (sec)")
        self._times = Times(self._table, *self._times_of)

    def _metrics(self, row: Row) -> Iterator[RecordedMetric]:
        student_id = checked_id(row["Anon Student Id"], "Anon Student Id")
        errors, hints, corrects = (_count(self._numbers, row, name) for name in self._counts)
        first_ms = self._times.read_ms(row, "First Transaction Time")
        begin_ms = self._times.read_ms(row, "Step Start Time") if row["Step Start Time"] else None
        end_ms = max(first_ms, self._times.read_ms(row, "Step End Time"))
        if end_ms - first_ms > MAX_RESPONSE_MS:
            # The student came back later, perhaps on another day. The duration is without the gap.
            end_ms = first_ms + MAX_RESPONSE_MS
            if row["Step Duration (sec)"]:
                worked_ms = _duration_ms(self._seconds, row, "Step Duration (sec)")
                end_ms = min(end_ms, max(first_ms, (begin_ms or first_ms) + worked_ms))
        place = 0
        for metric_type, count in (("error", errors), ("hint", hints)):
            for _ in range(count):
                at_ms = first_ms + (end_ms - first_ms) * place // (errors + hints + 1)
                yield RecordedMetric(at_ms, student_id, "math", metric_type, 1.0)
                place += 1
        if corrects:
            yield RecordedMetric(end_ms, student_id, "math", "correct", 1.0)
        if begin_ms is not None and shows_seconds(row["First Transaction Time"]):
            yield from response_time(first_ms, student_id, "math", first_ms - begin_ms)


class Attempts(TableLog):
    """`datashop`: the transactions of DataShop, each with its own time."""

    columns = ("Anon Student Id", "Time", "Outcome")
    more_columns = ("Time Zone", "Duration (sec)", "Attempt At Step", "Sample Name")
    _outcomes: ClassVar[dict[str, str]] = {
        "correct": "correct",
        "ok": "correct",
        "incorrect": "error",
        "error": "error",
        "bug": "error",
        "hint": "hint",
    }

    def __init__(self, source: Source) -> None:
        super().__init__(source)
        self._seconds = Numbers(self._table, "Duration (sec)")
        self._times = Times(self._table, "Time")
        self._sample = ""
        self._zone_noted = False

    def _metrics(self, row: Row) -> Iterator[RecordedMetric]:
        sample = " ".join(row["Sample Name"].split())
        self._sample = self._sample or sample
        if sample not in ("", self._sample):
            raise InvalidArgumentError(
                f"{self._table.name}, line {row.line:,}: an answer may be in both samples, "
                f"{self._sample} and {sample}: keep the rows of one sample"
            )
        student_id = checked_id(row["Anon Student Id"], "Anon Student Id")
        outcome = self._outcomes.get(row["Outcome"].casefold())
        if outcome is None:
            raise CellError("Outcome is neither CORRECT, INCORRECT nor HINT", row["Outcome"])
        at_ms = self._times.read_ms(row, "Time", self._zone_of(row))
        yield RecordedMetric(at_ms, student_id, "math", outcome, 1.0)
        # A duration counts from the student's last action. So only the first one of a step tells
        # how long the student thought about it.
        if row["Attempt At Step"] in ("", "1", "1.0"):
            with suppress(CellError):  # the answer counts without it, too
                response_ms = _duration_ms(self._seconds, row, "Duration (sec)")
                yield from response_time(at_ms, student_id, "math", response_ms)

    def _zone_of(self, row: Row) -> tzinfo:
        zone = find_zone(row["Time Zone"] or "UTC")
        if zone is None and not self._zone_noted:
            self._zone_noted = True
            self.notes.append(
                "times in an unknown Time Zone are read as UTC: "
                f"{shorten(row['Time Zone'])} (line {row.line:,})"
            )
        return zone or UTC


class Assistments(TableLog):
    """`assistments`: each row is a problem. Its response time moves the student's clock on."""

    _counts = ("correct", "attempt_count", "ms_first_response", "hint_count")
    columns = ("user_id", *_counts)
    more_columns = ("order_id",)

    def __init__(self, source: Source) -> None:
        super().__init__(source)
        self._numbers = Numbers(self._table, *self._counts)
        self._orders = Numbers(self._table, "order_id")
        self._clocks: dict[str, int] = {}
        self._last_order = ""

    def _in_order(self, rows: Iterator[Row]) -> Iterable[Row]:
        if "order_id" not in self._table.columns:
            return rows
        ordered: Sorted[tuple[float, Row]] = Sorted(key=lambda each: each[0])
        for row in rows:
            try:
                ordered.add((self._orders.read(row, "order_id"), row))
            except CellError as error:
                self._table.counts.skip(row.line, error.reason, error.text)
        return (row for _, row in ordered)

    def _metrics(self, row: Row) -> Iterator[RecordedMetric]:
        student_id = checked_id(row["user_id"], "user_id")
        if row["order_id"] and row["order_id"] == self._last_order:
            return  # the same problem again, with another of its skills
        self._last_order = row["order_id"]
        correct, attempts, hints = (
            _count(self._numbers, row, name) for name in ("correct", "attempt_count", "hint_count")
        )
        first_ms = _whole(self._numbers, row, "ms_first_response")
        response_ms = max(MIN_RESPONSE_MS, min(MAX_RESPONSE_MS, first_ms))
        student_id = f"user-{student_id}"
        at_ms = self._clocks.get(student_id, ASSISTMENTS_BEGIN_MS) + response_ms
        self._clocks[student_id] = at_ms
        yield from response_time(at_ms, student_id, "math", response_ms)
        if correct:
            yield RecordedMetric(at_ms, student_id, "math", "correct", 1.0)
            return
        for _ in range(max(attempts - 1, 0 if hints else 1)):
            yield RecordedMetric(at_ms, student_id, "math", "error", 1.0)
        for _ in range(hints):
            yield RecordedMetric(at_ms, student_id, "math", "hint", 1.0)


def _duration_ms(seconds: Numbers, row: Row, column: str) -> int:
    # A year is as useless as any longer time, and can be rounded.
    return round(max(min(seconds.read(row, column), YEAR_S), -YEAR_S) * 1_000)


def _count(numbers: Numbers, row: Row, column: str) -> int:
    count = _whole(numbers, row, column)
    if count > MAX_COUNT:
        raise CellError(f"{column} is above {MAX_COUNT:,}", row[column])
    return count


def _whole(numbers: Numbers, row: Row, column: str) -> int:
    number = numbers.read(row, column)
    if number < 0:
        raise CellError(f"{column} is below 0", row[column])
    return int(number)

"""Reads the times of a table: ISO 8601, dates as people write them, and numbers.

A time without a zone is UTC, unless the caller knows another. The size of a number tells its unit,
since no log is from before 1979 or after 2128. `3/2/2026` is in March or in February, and another
date such as `3/13/2026` decides. What stays ambiguous is refused, and so is what a spreadsheet has
rounded.
"""

import re
from datetime import UTC, datetime, tzinfo
from typing import NoReturn

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.numbers import Numbers, possible_points
from gaia_grpc.files.rows import CellError, Row
from gaia_grpc.files.tables import Table

FIRST_S, LAST_S = 300_000_000, 5_000_000_000
UNITS_PER_SECOND = (1, 1_000, 1_000_000, 1_000_000_000)
FIRST_DAY, LAST_DAY = 20_000, 80_000
"""Spreadsheets count days. These are in 1954 and 2119."""
DAY_OF_1970 = 25_569
DAY_MS = 86_400_000
MAX_RESPONSE_MS = 600_000
"""Nobody thinks longer about one answer. Whoever takes longer was away."""
MAX_TIME_LENGTH = 200
"""No time is longer, and the patterns would take long to tell."""
MIN_DAY_DIGITS = 4
"""Digits after the point of a day that tell its time to a few seconds."""
MAX_ROUGH_DAY_DIGITS = 7
"""With so many digits or fewer, a day does not tell milliseconds."""

_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_MONTH = rf"(?P<month>{'|'.join(_MONTHS)})[a-z]{{0,20}}\.?"
_DATES = tuple(
    re.compile(rf"(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]{{0,20}}\.?,?\s+)?{date}", re.IGNORECASE)
    for date in (
        r"(?P<year>\d{4})([-/.])(?P<month>\d\d?)\2(?P<day>\d\d?)",
        rf"(?P<day>\d\d?)[-\s]+{_MONTH}[-,\s]+(?P<year>\d{{4}}|\d\d)",
        rf"{_MONTH}\s+(?P<day>\d\d?),?\s+(?P<year>\d{{4}})",
    )
)
_DAY_AND_MONTH = re.compile(r"(\d\d?)([-/.])(\d\d?)\2(\d{4}|\d\d)")
_CLOCK = re.compile(
    r"""(?:T|,?\s{1,99})(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?  # 9:30:00.5
    (?:\s*([ap])\.?m\.?)?
    \s*+(Z|UTC|GMT)?\s*+([+-]\d\d:?\d\d)?(?:\s*\(.{0,200}\))?$""",
    re.IGNORECASE | re.VERBOSE,
)
_COMPACT = re.compile(r"((?:19|20)\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)?(\d{3})?")
_ROUNDED = re.compile(r"\d([.,]\d{1,5})?E\+\d+|\d?\d:\d\d[.,]\d")
"""What Excel makes of milliseconds (1.77244E+12) and of times with fractions (30:00.1)."""


class Times:
    """Reads the times of columns that are written in the same way."""

    def __init__(
        self, table: Table, *columns: str, days: bool = False, day_first: bool | None = None
    ) -> None:
        """With `days`, a date needs no time of day and stands for its midnight.

        Without `day_first`, the file must tell whether 7/3/2026 is in March or in July.
        """
        self._table = table
        self._columns = columns
        self._days = days
        self._numbers = Numbers(table, *columns)
        self._day_first = day_first
        self._day_digits: int | None = None

    def read_ms(self, row: Row, column: str, zone: tzinfo = UTC) -> int:
        """Returns milliseconds since 1970; `zone` is that of a time that names none.

        Raises `CellError` if the cell has no time, and `InvalidArgumentError` if it is ambiguous.
        """
        text = row[column]
        try:
            at_ms = self._read(text, row, column, zone) if len(text) <= MAX_TIME_LENGTH else -1
        except ValueError, OverflowError:
            at_ms = -1
        if at_ms < 0:
            raise CellError(f"{column} is no time", text)
        return at_ms

    def _read(self, text: str, row: Row, column: str, zone: tzinfo) -> int:
        if ":" in text or "T" in text:
            try:
                return iso_to_ms(text, zone)
            except ValueError:
                pass  # it may still be `2026-03-02 9:30 UTC`
        if _ROUNDED.fullmatch(text):
            self._refuse(row, column, "was rounded by a spreadsheet")
        midnight = "0000" if self._days and len(text) == len("20260302") else ""
        if compact := _COMPACT.fullmatch(text + midnight):
            *parts, milliseconds = (int(part or 0) for part in compact.groups())
            moment = datetime(*parts, tzinfo=zone)  # type: ignore[misc,arg-type]
            return round(moment.timestamp() * 1_000) + milliseconds
        if possible_points(text):
            return self._read_number(row, column, zone)
        clock = _CLOCK.search(text)
        date = self._read_date(text[: clock.start()] if clock else text, row, column)
        if clock is None and not self._days:
            raise CellError(f"{column} has a date but no time of day", text)
        return iso_to_ms(f"{date}T{_clock_text(clock) if clock else '00:00'}", zone)

    def _read_date(self, text: str, row: Row, column: str) -> str:
        """Returns the date as in 2026-03-02."""
        if found := _DAY_AND_MONTH.fullmatch(text):
            day, mark, month, year = found.groups()
            if mark != "." and day != month and not self._is_day_first(row, column):
                day, month = month, day
        elif found := next((each for form in _DATES if (each := form.fullmatch(text))), None):
            year, month, day = found["year"], found["month"], found["day"]
            if month.lower() in _MONTHS:
                month = str(_MONTHS.index(month.lower()) + 1)
        else:
            raise ValueError
        return f"{year if len(year) == 4 else '20' + year}-{month:0>2}-{day:0>2}"

    def _is_day_first(self, row: Row, column: str) -> bool:
        """Whether the dates are written as 13/3/2026, and not as 3/13/2026."""
        if self._day_first is None:
            orders = set()
            for each in self._table.scan():
                for name in self._columns:
                    found = _DAY_AND_MONTH.match(each[name])
                    if found and found[2] != "." and max(int(found[1]), int(found[3])) > 12:
                        orders.add(int(found[1]) > 12)
            if len(orders) != 1:
                self._refuse(row, column, "may begin with the day or with the month")
            self._day_first = orders.pop()
        return self._day_first

    def _read_number(self, row: Row, column: str, zone: tzinfo) -> int:
        number = self._numbers.read(row, column)
        for units in UNITS_PER_SECOND:
            if FIRST_S <= number / units < LAST_S:
                return round(number / units * 1_000)
        if not 0 <= number < FIRST_S:
            raise ValueError
        if self._day_digits is None:
            self._day_digits = self._find_day_digits(row, column)
        if not self._day_digits:
            return round(number)
        at_ms = round((number - DAY_OF_1970) * DAY_MS)
        at_ms = at_ms if self._day_digits > MAX_ROUGH_DAY_DIGITS else round(at_ms, -3)
        shown = datetime.fromtimestamp(at_ms / 1_000, UTC)  # days count the time on the wall
        return round(shown.replace(tzinfo=zone).timestamp() * 1_000)

    def _find_day_digits(self, row: Row, column: str) -> int:
        """Returns the digits after the point of spreadsheet days, or 0 for milliseconds."""
        digits = 0
        low, high = float(FIRST_S), 0.0
        for each in self._table.scan():
            for name in self._columns:
                try:
                    number = self._numbers.read(each, name)
                except CellError:
                    continue
                if 0 < number < FIRST_S:
                    low, high = min(low, number), max(high, number)
                    digits = max(digits, len(re.split("[.,]", each[name] + ".")[1]))
        if high >= LAST_DAY or not (digits or self._days):
            return 0
        if low < FIRST_DAY:
            self._refuse(row, column, "may count days, seconds or milliseconds")
        if self._days:
            return 1
        if digits < MIN_DAY_DIGITS:
            self._refuse(row, column, "was rounded by a spreadsheet")
        return digits

    def _refuse(self, row: Row, column: str, reason: str) -> NoReturn:
        raise InvalidArgumentError(
            f"{self._table.name}, line {row.line:,}: {column} {row[column]} {reason}: "
            "save times as in 2026-03-02 09:30:00"
        )


def iso_to_ms(text: str, zone: tzinfo = UTC) -> int:
    """Returns milliseconds since 1970 of an ISO 8601 time, or raises ValueError."""
    moment = datetime.fromisoformat(text)
    return round((moment if moment.tzinfo else moment.replace(tzinfo=zone)).timestamp() * 1_000)


def shows_seconds(text: str) -> bool:
    """Whether a time has seconds, unlike `3/2/2026 9:30`."""
    return text.count(":") != 1


def _clock_text(found: re.Match[str]) -> str:
    """Returns the time of day and the zone in the form of ISO 8601."""
    hour, minute, second, fraction, half, utc, offset = found.groups()
    if half:
        if not 1 <= int(hour) <= 12:
            raise ValueError
        hour = str(int(hour) % 12 + 12 * (half.lower() == "p"))
    return f"{hour:0>2}:{minute}:{second or '00'}.{fraction or '0'}{offset or ('Z' if utc else '')}"

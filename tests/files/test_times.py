"""Times are read as they were meant, or refused."""

from datetime import UTC, datetime

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.rows import CellError
from gaia_grpc.files.sources import bytes_source
from gaia_grpc.files.tables import Table
from gaia_grpc.files.times import Times


def read(*cells: str) -> list[str]:
    text = "".join(f'"{cell}"\tx\n' for cell in ("time", *cells))
    table = Table(bytes_source("a.csv", text.encode()), ("time",))
    times = Times(table, "time")
    moments = [datetime.fromtimestamp(times.read_ms(row, "time") / 1_000, UTC) for row in table]
    return [moment.replace(tzinfo=None).isoformat(" ", "milliseconds") for moment in moments]


@pytest.mark.parametrize(
    "text",
    [
        "2026-03-02T09:30:00Z", "2026-03-02 09:30", "2026-03-02 9:30", "2026-03-02T10:30:00+01:00",
        "2026-03-02 09:30:00.0", "2026-03-02T09:30:00.0000001Z", "20260302T093000Z",
        "2026-03-02 09:30:00 UTC", "2026-03-02 04:30:00 -0500", "2026/03/02 09:30:00",
        "02.03.2026 09:30", "2.3.26 9:30", "2 Mar 2026 09:30", "02-Mar-26 9:30 AM",
        "March 2, 2026 9:30 a.m.", "Mon, 02 Mar 2026 09:30:00 GMT",
        "Mon Mar 02 2026 10:30:00 GMT+0100 (Central European Standard Time)",
        "1772443800", "1772443800.0", "1772443800000", "1,772,443,800,000", "1.7724438000001E12",
        "1772443800000000", "1772443800000000000", "20260302093000", "202603020930",
        "46083.3958333333", "46083,39583",
    ],
)  # fmt: skip
def test_a_time_has_many_forms(text: str) -> None:
    assert read(text) == ["2026-03-02 09:30:00.000"]


def test_noon_and_midnight_are_told_apart() -> None:
    assert read("2 Mar 2026 12:05 AM", "2 Mar 2026 12:05 PM") == [
        "2026-03-02 00:05:00.000",
        "2026-03-02 12:05:00.000",
    ]


@pytest.mark.parametrize(
    "text", ["", "yesterday", "-5", "2026-13-02 09:30", "2026-03-02 09:30 CET", "1899-12-30 09:30"]
)
def test_what_is_no_time_is_said(text: str) -> None:
    with pytest.raises(CellError, match="time is no time"):
        read(text)


def test_a_day_is_not_its_midnight() -> None:
    with pytest.raises(CellError, match="time has a date but no time of day"):
        read("2026-03-02")


def test_one_date_tells_the_order_of_day_and_month_for_all() -> None:
    assert read("3/2/2026 9:30", "3/13/2026 9:30")[0] == "2026-03-02 09:30:00.000"
    assert read("3/2/2026 9:30", "13/3/2026 9:30")[0] == "2026-02-03 09:30:00.000"
    assert read("3-3-2026 9:30") == ["2026-03-03 09:30:00.000"]


@pytest.mark.parametrize(
    ("cells", "message"),
    [
        (["3/2/2026 9:30"], "line 2: time 3/2/2026 9:30 may begin with the day or with the month"),
        (["13/3/2026 9:30", "3/13/2026 9:30"], "may begin with the day or with the month"),
        (["1.77244E+12"], "was rounded by a spreadsheet"),
        (["30:00.1"], "was rounded by a spreadsheet"),
        (["46083.4", "46083.38"], "was rounded by a spreadsheet"),
        (["0.5", "5", "12.25"], "may count days, seconds or milliseconds"),
    ],
)
def test_an_ambiguous_or_rounded_time_is_refused(cells: list[str], message: str) -> None:
    with pytest.raises(InvalidArgumentError, match=message):
        read(*cells)


def test_a_recording_may_begin_at_0() -> None:
    assert read("0", "1000", "72000")[1] == "1970-01-01 00:00:01.000"


def test_days_of_a_spreadsheet_are_read_to_the_second() -> None:
    assert read("46083.37500", "46083.38194", "46084") == [
        "2026-03-02 09:00:00.000",
        "2026-03-02 09:10:00.000",
        "2026-03-03 00:00:00.000",
    ]

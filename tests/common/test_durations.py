"""Durations are read and written in one form."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from gaia_grpc.common.durations import format_duration, parse_duration_ms


@pytest.mark.parametrize(
    ("text", "milliseconds"),
    [
        ("200ms", 200),
        ("1.5s", 1_500),
        ("10m", 600_000),
        ("0s", 0),
        ("1.5h", 5_400_000),
        ("1d", 86_400_000),
        ("0.25s", 250),
        ("1.500s", 1_500),
    ],
)
def test_durations(text: str, milliseconds: int) -> None:
    assert parse_duration_ms(text) == milliseconds


@pytest.mark.parametrize(
    "text",
    ["", "15", "s", "1.5", "-1s", "1e3s", "1 s", "1S", "0.0001s", "1.s", ".5s", "٣s", "1s\n"],
)
def test_bad_durations(text: str) -> None:
    with pytest.raises(ValueError, match=r"duration|milliseconds"):
        parse_duration_ms(text)


@given(st.integers(0, 10**12))
def test_a_duration_is_written_as_it_is_read(milliseconds: int) -> None:
    assert parse_duration_ms(format_duration(milliseconds)) == milliseconds


def test_short_forms() -> None:
    assert [format_duration(ms) for ms in (0, 200, 1_000, 1_500, 90_000, 600_000, 86_400_000)] == [
        "0ms", "200ms", "1s", "1.5s", "90s", "10m", "1d",
    ]  # fmt: skip

"""Numbers are read as they were meant, or refused."""

import pytest

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.numbers import Numbers
from gaia_grpc.files.rows import CellError
from gaia_grpc.files.sources import bytes_source
from gaia_grpc.files.tables import Table


def read(separator: str, *cells: str) -> list[float]:
    text = "".join(f'"{cell}"{separator}x\n' for cell in ("value", *cells))
    table = Table(bytes_source("a.csv", text.encode()), ("value",))
    numbers = Numbers(table, "value")
    return [numbers.read(row, "value") for row in table]


@pytest.mark.parametrize(
    ("text", "number"),
    [
        ("12", 12), ("-1.5", -1.5), ("+.5", 0.5), ("5.", 5), ("0,25", 0.25), ("1e3", 1_000),
        ("1,234.5", 1234.5), ("1.234,5", 1234.5), ("1 234,5", 1234.5), ("1\xa0234", 1_234),
        ("1'234.5", 1234.5), ("1.234.567", 1_234_567), ("12,34,567", 1_234_567),
    ],
)  # fmt: skip
def test_a_number_has_the_forms_of_many_countries(text: str, number: float) -> None:
    assert read("\t", text) == [number]


@pytest.mark.parametrize("text", ["", "many", "1,5,3", "0x1f", "nan", "inf", "1e999", "12%", "-"])
def test_what_is_no_number_is_said(text: str) -> None:
    with pytest.raises(CellError, match="value is no number"):
        read("\t", text)


def test_other_cells_and_the_separator_tell_a_thousand_from_a_fraction() -> None:
    assert read("\t", "1,234", "0,5") == [1.234, 0.5]
    assert read("\t", "1,234", "0.5") == [1_234, 0.5]
    assert read(";", "1.234", "0,5") == [1_234, 0.5]
    assert read(";", "1,234") == [1.234]
    assert read(",", "1,234") == [1_234]
    assert read(",", "1.234") == read("\t", "1.234") == [1.234]


@pytest.mark.parametrize(
    ("separator", "cells"),
    [(";", ["1.234"]), ("\t", ["1,234"]), ("\t", ["0,5", "0.5", "1.234"])],
)
def test_what_may_be_a_thousand_or_a_fraction_is_refused(separator: str, cells: list[str]) -> None:
    with pytest.raises(InvalidArgumentError, match="may be a thousand or a fraction"):
        read(separator, *cells)

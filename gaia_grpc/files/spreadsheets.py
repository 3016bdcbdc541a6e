"""Writes CSV that a spreadsheet opens as it is meant: accents stay, and no text is a formula.

A `'` precedes any text that a spreadsheet would execute or convert. This also applies after a
semicolon, tab or line break, because some spreadsheets start a new cell there.
"""

import csv
import io
import re
from collections.abc import Iterable, Sequence

BYTE_ORDER_MARK = "\ufeff"
"""Without it, Excel reads UTF-8 in the encoding of the machine."""
_CHANGED = re.compile(
    r"""\s*[=+\-@'\t\r]                                  # a formula, or the mark of a text
    | [\s.,:/\-+e]*+\d[\d\s.,:/\-+e]*+(am|pm)?\Z         # a number, date or time: 007, 1e5, 5/1
    | (?=.*\d)[\d\s\-/.]*+(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[\d\s\-/.]*+\Z
    | (true|false)\Z""",
    re.IGNORECASE | re.VERBOSE,
)
_PLAIN_NUMBER = re.compile(r"0|[1-9][0-9]{0,10}")
"""A spreadsheet shows these as they are. With more digits it shows 1.23457E+11."""
_CONTROL = re.compile(
    r"[\x00-\x08\x0b\x0c\x0e-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]|(?<=.)\r(?!\n)", re.DOTALL
)
"""A terminal or an editor would obey these: they also end a line, or reverse the rest of it."""
_INNER_FORMULA = {
    separator: re.compile(rf"""[{other}\t\n](?=[ "']*[=+\-@])""")
    for separator, other in (",;", ";,")
}
"""A spreadsheet that expects another separator than the file's ignores the quotes around a cell.
It then begins a cell at each separator of its own, and at each line break."""
_GUARDED_FORMULA = {
    separator: re.compile(rf"""(?<=[{other}\t\n])'(?=[ "']*[=+\-@])""")
    for separator, other in (",;", ";,")
}


class Verbatim(str):
    """A cell of GAIA's own, such as a time, that the spreadsheet may read as it likes."""

    __slots__ = ()


def csv_text(
    columns: Sequence[str],
    rows: Iterable[Sequence[str | float | None]],
    *,
    decimal_comma: bool = False,
    semicolons: bool = False,
) -> str:
    """Returns a whole file. A text that a spreadsheet would change or run gets a `'` in front.

    So does a formula within a text, where a spreadsheet might split it.
    Where numbers have a `decimal_comma`, Excel expects `semicolons` between the cells. In
    Switzerland it also does so with a decimal point.
    """
    text = io.StringIO()
    separator = ";" if decimal_comma or semicolons else ","
    writer = csv.writer(text, delimiter=separator)
    writer.writerow([_cell(each, decimal_comma, separator) for each in columns])
    writer.writerows([_cell(each, decimal_comma, separator) for each in row] for row in rows)
    return BYTE_ORDER_MARK + text.getvalue()


def original_text(cell: str, separator: str = ",") -> str:
    """Returns the text of a cell that `csv_text` has written, without its added `'`."""
    text = cell[1:] if cell.startswith("'") and _CHANGED.match(cell[1:]) else cell
    return _GUARDED_FORMULA[separator].sub("", text)


def _cell(value: str | float | None, decimal_comma: bool, separator: str) -> str | float | None:
    if isinstance(value, float):
        if value.is_integer():
            return int(value)
        return str(value).replace(".", ",") if decimal_comma else value
    if not isinstance(value, str) or isinstance(value, Verbatim):
        return value
    text = _INNER_FORMULA[separator].sub(r"\g<0>'", _CONTROL.sub(" ", value))
    return f"'{text}" if _CHANGED.match(text) and not _PLAIN_NUMBER.fullmatch(text) else text

"""Reads the numbers of a table, also with decimal commas and with marks between thousands.

`1.234` is a thousand in some countries and little more than one in others. So the other cells
decide, then the separator of the file. What stays ambiguous is refused.
"""

import math
import re

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.rows import CellError, Row
from gaia_grpc.files.tables import Table

_GAPS = re.compile(r"(?<=\d)[ '\u2019\u00a0\u202f](?=\d{3})")
"""Spaces and apostrophes between thousands."""
_FORMS = {
    ".": re.compile(r"[+-]?(\d+|[1-9]\d{0,2}(,\d{2,3})*,\d{3}|(?=\.\d))(\.\d*)?([eE][+-]?\d+)?"),
    ",": re.compile(r"[+-]?(\d+|[1-9]\d{0,2}(\.\d{3})+|(?=,\d))(,\d*)?([eE][+-]?\d+)?"),
}
"""What a number looks like, by its decimal point."""


class Numbers:
    """Reads the numbers of columns that are written in the same way."""

    def __init__(self, table: Table, *columns: str) -> None:
        self._table = table
        self._columns = columns
        self._usual_point: str | None = None

    def read(self, row: Row, column: str) -> float:
        """Returns a finite number.

        Raises `CellError` if the cell has none, and `InvalidArgumentError` if it is ambiguous.
        """
        text = row[column]
        if not text.isdecimal():
            text = _GAPS.sub("", text)
            point = possible_points(text)
            if not point:
                raise CellError(f"{column} is no number", row[column])
            if len(point) > 1:
                point = self._find_usual_point()
            if not point:
                raise InvalidArgumentError(
                    f"{self._table.name}, line {row.line:,}: {column} {text} may be a thousand or "
                    "a fraction: save the numbers without marks between thousands"
                )
            text = text.replace("," if point == "." else ".", "").replace(",", ".")
        number = float(text)
        if not math.isfinite(number):
            raise CellError(f"{column} is no number", row[column])
        return number

    def _find_usual_point(self) -> str:
        """Returns the decimal point that the cells and the separator show, or nothing."""
        if self._usual_point is None:
            shown = set()
            ambiguous = set()
            for row in self._table.scan():
                for column in self._columns:
                    mark = "," if "," in row[column] else "."
                    points = possible_points(_GAPS.sub("", row[column]))
                    if len(points) > 1:
                        ambiguous.add(mark)
                    elif mark in row[column]:
                        shown.add(points)
            shown.discard("")
            # Programs write points. Spreadsheets set cells apart by semicolons where they write
            # commas, and by commas only where they write points.
            usual = "," if self._table.separator == ";" else "."
            if len(shown) == 1:
                usual = shown.pop()
            elif shown or (self._table.separator != "," and ambiguous != {usual}):
                usual = ""
            self._usual_point = usual
        return self._usual_point


def possible_points(text: str) -> str:
    """Returns the decimal points that a number may have, or nothing if it is no number."""
    found = "".join(point for point, form in _FORMS.items() if form.fullmatch(text))
    return found if "." in text or "," in text else found[:1]

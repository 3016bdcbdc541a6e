"""Divides the lines of a table into cells.

A quote is ordinary text in some logs and protects separators in others. So a record is read with
quotes first, over several lines if need be, and without them where that gives no sound record.
"""

from __future__ import annotations

import csv
from collections import deque
from collections.abc import Iterator
from typing import TextIO

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.text import MAX_LINE_LENGTH

MAX_LINES_PER_RECORD = 100

Record = tuple[int, list[str]]
"""Number of its first line, and its cells."""


def read_records(
    text: TextIO, separator: str, width: int, name: str, *, spaced: bool = False
) -> Iterator[Record]:
    """Yields the records of a text; `width` is the usual number of cells.

    With `spaced`, spaces may stand before a quote and at the end of a line, as people type them.
    """
    lines = _Lines(text, name)
    while line := lines.take():
        number = lines.number
        if '"' not in line:
            yield number, line.rstrip("\n").split(separator)
            continue
        cells = _unquote(line, separator, spaced)
        if cells is None:
            cells = _join(line, lines, separator, width, spaced)
        if cells is None:
            cells = [_strip_quotes(cell) for cell in line.rstrip("\n").split(separator)]
        yield number, cells


class _Lines:
    """Lines that can be looked at before they are taken."""

    def __init__(self, text: TextIO, name: str) -> None:
        self._text = text
        self._name = name
        self._ahead: deque[str] = deque()
        self.number = 0
        """Number of the line that was taken last."""

    def take(self) -> str:
        """Returns the next line, or nothing at the end."""
        self.number += 1
        return self._ahead.popleft() if self._ahead else self._read()

    def peek(self, place: int) -> str:
        """Returns a later line; 0 is the next one."""
        while len(self._ahead) <= place:
            if not (line := self._read()):
                return ""
            self._ahead.append(line)
        return self._ahead[place]

    def _read(self) -> str:
        line = self._text.readline(MAX_LINE_LENGTH)
        if len(line) == MAX_LINE_LENGTH:
            raise InvalidArgumentError(
                f"{self._name} is not a table: a line has more than {MAX_LINE_LENGTH:,} characters"
            )
        return line


def _unquote(record: str, separator: str, spaced: bool) -> list[str] | None:
    """Returns the cells, or None if the quotes are not sound."""
    record = record.rstrip(" \n") if spaced else record
    try:
        return next(csv.reader([record], delimiter=separator, strict=True, skipinitialspace=spaced))
    except csv.Error:
        return None


def _join(line: str, lines: _Lines, separator: str, width: int, spaced: bool) -> list[str] | None:
    """Returns the cells of a record with line breaks in its quotes, or None if it is none."""
    record = line
    for place in range(MAX_LINES_PER_RECORD):
        following = lines.peek(place)
        record += following
        cells = _unquote(record, separator, spaced) if '"' in following else None
        # A line that is a whole record shows that the quote was ordinary text. Free text can look
        # like one, so not if it gives the first line just the cells that it lacks.
        completes = line.count(separator) < width - 1 and len(cells or ()) == width
        looks_whole = width > 1 and following.count(separator) == width - 1
        if not following or (looks_whole and not completes):
            return None
        if cells is not None:
            for _ in range(place + 1):
                lines.take()
            return cells
    return None


def _strip_quotes(cell: str) -> str:
    if len(cell) > 1 and cell[0] == cell[-1] == '"':
        return cell[1:-1].replace('""', '"')
    return cell

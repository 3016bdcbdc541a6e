"""Reads the rows of a table by the names of its columns.

The header is the first line that has all required names, so titles above it do not matter. It also
tells the separator: the one that finds the names.
"""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import islice

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.records import Record, read_records
from gaia_grpc.files.rows import Row, RowCounts, shorten
from gaia_grpc.files.sources import Source, refuse_other_kinds
from gaia_grpc.files.text import find_encoding, open_text, tidy
from gaia_grpc.files.workbooks import Sheet, is_workbook, read_sheets

SEPARATORS = (",", ";", "\t", "|")
MAX_LINES_ABOVE = 50
"""Number of lines in which the header is looked for."""
MAX_COLUMNS = 16_384
MAX_CELL_LENGTH = 32_767
"""Both as in Excel. Only cells of the columns that are asked for count."""
MAX_NAME_LENGTH = 256
"""A longer cell is not taken for the name of a column."""
MAX_SHOWN_NAMES = 200


@dataclass(frozen=True, slots=True)
class _Header:
    line: int
    cells: list[str]
    places: dict[str, int]
    """Place of each found column by its asked name."""


class Table:
    """The rows of one file. Each loop over it reads the file anew."""

    def __init__(
        self,
        source: Source,
        required: Sequence[str],
        optional: Sequence[str] = (),
        *,
        values: bool = False,
    ) -> None:
        """Finds the columns. Raises `InvalidArgumentError` if a required one is missing.

        A workbook's `25%` stays that text, or with `values` is 0.25.
        """
        refuse_other_kinds(source)
        self.name = source.name
        self.notes: list[str] = []
        """What the user should know before the rows are used."""
        self.counts = RowCounts()
        """Rows of the last loop. Callers add those that they can't use."""
        self._source = source
        self._values = values
        self._names = (*required, *optional)
        self._required = tuple(required)
        self._sheet: Sheet | None = None
        self._separator = ""
        self._encoding = ""
        if is_workbook(source):
            self._header = self._find_sheet()
        else:
            self._encoding, note = find_encoding(source)
            self.notes += [note] if note else []
            self._header = self._find_separator()

    @property
    def separator(self) -> str:
        """What stands between two cells; nothing in a workbook."""
        return self._separator

    @property
    def columns(self) -> frozenset[str]:
        """The asked names that the file has."""
        return frozenset(self._header.places)

    def __iter__(self) -> Iterator[Row]:
        self.counts = RowCounts()
        return self._read(self.counts)

    def scan(self) -> Iterator[Row]:
        """Yields the rows for a look at all of them, also within another loop."""
        return self._read(RowCounts())

    def _read(self, counts: RowCounts) -> Iterator[Row]:
        header = self._header
        width = len(header.cells)
        missing = dict.fromkeys(self._names, "")
        places = list(header.places.items())
        with self._records(self._separator, width) as records:
            for line, cells in records:
                if line <= header.line or not any(map(tidy, cells)) or cells == header.cells:
                    continue
                counts.read += 1
                if len(cells) > width and any(map(tidy, cells[width:])):
                    counts.skip(line, f"more cells than the header, which has {width}")
                    continue
                row = Row(missing)
                row.line = line
                for name, place in places:
                    if place < len(cells):
                        row[name] = tidy(cells[place])
                if max(map(len, row.values()), default=0) > MAX_CELL_LENGTH:
                    counts.skip(line, f"a cell has more than {MAX_CELL_LENGTH:,} characters")
                    continue
                yield row

    @contextmanager
    def _records(self, separator: str, width: int) -> Iterator[Iterator[Record]]:
        if self._sheet is not None:
            yield self._sheet.rows(values=self._values)
            return
        with open_text(self._source, self._encoding) as text:
            yield read_records(text, separator, width, self.name)

    def _find_separator(self) -> _Header:
        found: list[tuple[_Header, str]] = []
        for separator in SEPARATORS:
            with self._records(separator, 0) as records:
                found.append((self._find_header(islice(records, MAX_LINES_ABOVE)), separator))
        header, self._separator = max(
            found, key=lambda each: (len(each[0].places), len(each[0].cells))
        )
        return self._checked(header)

    def _find_sheet(self) -> _Header:
        found = [
            (self._find_header(islice(sheet.rows(), MAX_LINES_ABOVE)), sheet)
            for sheet in read_sheets(self._source)
        ]
        if not found:
            raise InvalidArgumentError(f"{self.name} is empty")
        fitting = [each for each in found if each[0].places.keys() >= set(self._required)]
        # A hidden sheet is often an older copy of the one that the user sees.
        header, sheet = max(
            fitting or found, key=lambda each: (not each[1].hidden, len(each[0].places))
        )
        self._sheet = sheet
        if sheet.hidden:
            self.notes.append(f"{self.name}: the hidden sheet {shorten(sheet.name)} is read")
        elif len(fitting) > 1:
            self.notes.append(
                f"{self.name}: of {len(fitting)} sheets with these columns, only "
                f"{shorten(sheet.name)} is read"
            )
        bare = set() if self._values else sheet.bare_places()
        if names := [name for name, place in header.places.items() if place in bare]:
            self.notes.append(
                f"{self.name}: numbers under {', '.join(names)} are read without their format, "
                "such as a unit or zeros in front; to keep it, save the file as CSV"
            )
        return self._checked(header)

    def _find_header(self, records: Iterator[Record]) -> _Header:
        """Returns the first record with all required names, or the one with most names."""
        best = _Header(0, [], {})
        for line, cells in records:
            # With the wrong separator a line of text may have any number of cells.
            wide = len(cells) > MAX_COLUMNS
            header = _Header(line, cells, {} if wide else _places(cells, self._names, self.name))
            if len(header.places) > len(best.places) or not best.cells:
                best = header
            if header.places.keys() >= set(self._required):
                return header
        return best

    def _checked(self, header: _Header) -> _Header:
        missing = [name for name in self._required if name not in header.places]
        if missing and len(header.cells) > MAX_COLUMNS:
            raise InvalidArgumentError(f"{self.name} has more than {MAX_COLUMNS:,} columns")
        if missing:
            there = ", ".join(filter(None, map(tidy, header.cells)))[:MAX_SHOWN_NAMES]
            raise InvalidArgumentError(
                f"{self.name} lacks the {'columns' if missing[1:] else 'column'} "
                f"{', '.join(missing)}; its first row has {there or 'nothing'}"
            )
        return header


def _places(cells: Sequence[str], names: Sequence[str], file: str) -> dict[str, int]:
    by_key: dict[str, list[int]] = {}
    for place, cell in enumerate(cells):
        if 0 < len(tidy(cell)) <= MAX_NAME_LENGTH:
            by_key.setdefault(_key(cell), []).append(place)
    found: dict[str, int] = {}
    for name in names:
        places = by_key.get(_key(name), [])
        exact = [place for place in places if tidy(cells[place]) == name]
        if len(exact or places) > 1:
            raise InvalidArgumentError(f"{file} has several columns {name}: rename or delete one")
        if places:
            found[name] = (exact or places)[0]
    return found


def _key(name: str) -> str:
    """Returns what stays the same in all spellings of a name."""
    plain = unicodedata.normalize("NFKD", name).casefold()
    return re.sub(r"[\W_]+", "", plain)

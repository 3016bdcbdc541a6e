"""One row of a table, and the count of those that can't be used."""

from dataclasses import dataclass, field

from gaia_grpc.common.ids import normalize_school_id

MAX_EXAMPLES = 5
MAX_SHOWN_LENGTH = 60


class CellError(Exception):
    """Why a row can't be used, such as `value is no number`, and the text of the cell.

    The reasons are keys in the JSON of `gaia replay`, so their wording stays.
    """

    def __init__(self, reason: str, text: str = "") -> None:
        super().__init__(reason)
        self.reason = reason
        self.text = text


class Row(dict[str, str]):
    """The cells of a row by the names that were asked for, without spaces around them."""

    __slots__ = ("line",)
    line: int
    """Its place in the file, from 1."""


@dataclass(slots=True)
class RowCounts:
    """Counts rows, and says which can't be used."""

    read: int = 0
    """All rows below the header that hold anything."""
    skipped: dict[str, int] = field(default_factory=dict)
    """Rows that can't be used, by reason."""
    place: str = "line"
    """What the number of a row counts."""
    _first_lines: dict[str, int] = field(default_factory=dict)
    _examples: dict[str, list[str]] = field(default_factory=dict)

    def skip(self, line: int, reason: str, cell: str = "") -> None:
        """Counts a row that can't be used because of a cell."""
        self.skipped[reason] = self.skipped.get(reason, 0) + 1
        self._first_lines.setdefault(reason, line)
        examples = self._examples.setdefault(reason, [])
        if cell and len(examples) <= MAX_EXAMPLES and cell not in examples:
            examples.append(cell)

    def texts(self, what: str = "skipped") -> list[str]:
        """Returns a sentence for each reason."""
        return [self._text(what, *each) for each in sorted(self.skipped.items())]

    def _text(self, what: str, reason: str, count: int) -> str:
        rows = "1 row" if count == 1 else f"{count:,} rows"
        cells = [shorten(cell) for cell in self._examples[reason]]
        if len(cells) > MAX_EXAMPLES:
            cells[-1] = "..."
        line = self._first_lines[reason]
        place = f"{self.place} {line:,}" if line else "from an earlier export"
        shown = f": {', '.join(cells)}" if cells else ""
        return f"{rows} {what}: {reason}{shown} ({place}{', ...' if count > 1 else ''})"


def checked_id(text: str, name: str) -> str:
    """Returns the id of a student or an app as the cluster keeps it, or raises `CellError`."""
    if not text:
        raise CellError(f"{name} is missing")
    try:
        return normalize_school_id(text)
    except ValueError:
        raise CellError(f"{name} malformed", text) from None


def shorten(text: str) -> str:
    """Returns the text as it may stand in a message."""
    shown = text if len(text) <= MAX_SHOWN_LENGTH else text[: MAX_SHOWN_LENGTH - 3] + "..."
    return shown if shown.isprintable() else repr(shown)

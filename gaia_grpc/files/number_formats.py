"""What the number formats of an .xlsx workbook add to a value: `25%`, `1/2`, `000417`.

calamine reads only values. A value is never rounded here, since the typed one is what is wanted.
"""

import io
import posixpath
import re
import zipfile
from collections.abc import Callable
from contextlib import suppress
from decimal import Decimal
from fractions import Fraction
from functools import reduce
from xml.parsers import expat

Formats = dict[tuple[int, int], str]
"""The format of each cell that has a telling one, by its row and column from 0."""

UNREADABLE = (zipfile.BadZipFile, expat.ExpatError, SyntaxError, KeyError, ValueError)

_BUILT_IN = {
    **dict.fromkeys(("5", "6", "7", "8", "42", "44"), "$0"),
    "9": "0%",
    "10": "0.00%",
    "12": "# ?/?",
    "13": "# ??/??",
}
_LAYOUT = re.compile(r"[_*].|\[[^$\[\]]*\]|\[\$-[^\[\]]*\]")
"""Padding, colours, conditions and languages."""
_LITERAL = re.compile(r'"[^"]*"|\\.')
_PLAIN = re.compile(r"general|@|[#,]*0?(\.[0#]*)?(e[+-]0+)?", re.IGNORECASE)
_DATE = re.compile("[dmyhs]", re.IGNORECASE)
_PERCENT = re.compile(r"[#,0]+(\.[0#]+)? ?%")
_FRACTION = re.compile(r"(?P<whole>[#0] +)?[?#0]+/(?:(?P<fixed>[1-9]\d*)|(?P<places>[?#0]+))")
_REFERENCE = re.compile(r"([A-Z]+)(\d+)")


class Workbook:
    """The formats of a workbook. Raises `UNREADABLE` for a file that is no .xlsx."""

    def __init__(self, content: bytes) -> None:
        self.archive = zipfile.ZipFile(io.BytesIO(content))
        targets = {
            each["Id"]: posixpath.normpath(posixpath.join("/xl", each["Target"]))[1:]
            for each in self._elements("xl/_rels/workbook.xml.rels", "Relationship")
        }
        self.paths = {
            each["name"]: targets[each["id"]] for each in self._elements("xl/workbook.xml", "sheet")
        }
        self._styles = self._read_styles() if "xl/styles.xml" in self.archive.namelist() else {}

    def formats(self, sheet: str, last_row: int) -> Formats:
        found: Formats = {}
        row, column, code = -1, -1, ""

        def take(name: str, attributes: dict[str, str]) -> None:
            nonlocal row, column, code
            if name == "row":
                row, column = int(attributes.get("r", row + 2)) - 1, -1
                if row > last_row:
                    raise EOFError
            elif name == "c":
                row, column = place_of(attributes.get("r", "")) or (row, column + 1)
                code = self._styles.get(attributes.get("s", "0"), "")
            elif name == "v" and code:
                found[row, column] = code

        if self._styles:
            with suppress(EOFError):
                self._parse(self.paths[sheet], take)
        return found

    def _read_styles(self) -> dict[str, str]:
        codes = dict(_BUILT_IN)
        used: list[str] = []
        parent = ""

        def take(name: str, attributes: dict[str, str]) -> None:
            nonlocal parent
            if name in ("numFmts", "cellStyleXfs", "cellXfs", "dxfs"):
                parent = name
            elif (parent, name) == ("numFmts", "numFmt"):
                codes[attributes["numFmtId"]] = attributes["formatCode"]
            elif (parent, name) == ("cellXfs", "xf"):
                used.append(attributes.get("numFmtId", "0"))

        self._parse("xl/styles.xml", take)
        styles = {str(place): _telling(codes.get(each, "")) for place, each in enumerate(used)}
        return {place: code for place, code in styles.items() if code}

    def _elements(self, path: str, wanted: str) -> list[dict[str, str]]:
        found: list[dict[str, str]] = []

        def take(name: str, attributes: dict[str, str]) -> None:
            if name == wanted:
                found.append({key.rpartition(":")[2]: each for key, each in attributes.items()})

        self._parse(path, take)
        return found

    def _parse(self, path: str, take: Callable[[str, dict[str, str]], None]) -> None:
        parser = expat.ParserCreate()
        parser.StartElementHandler = lambda name, found: take(name.rpartition(":")[2], found)
        with self.archive.open(path) as part:
            parser.ParseFile(part)


def shown(value: float, code: str) -> str | None:
    """Returns a number in its format; None if that is not understood, or would round it."""
    sign, size = "-" if value < 0 else "", abs(value)
    if _PERCENT.fullmatch(code):
        return f"{(Decimal(f'{value:.15g}') * 100).normalize():f}%"
    if re.fullmatch("0+", code):
        return f"{sign}{int(size):0{len(code)}}" if size.is_integer() else None
    if found := _FRACTION.fullmatch(code):
        most = int(found["fixed"] or 10 ** len(found["places"]) - 1)
        below = most if found["fixed"] else Fraction(size).limit_denominator(most).denominator
        above = round(size * below)
        if abs(above / below - size) < 1e-12:
            whole, above = divmod(above, below) if found["whole"] else (0, above)
            parts = [str(whole)] * bool(whole or not above) + [f"{above}/{below}"] * bool(above)
            return sign + " ".join(parts)
    return None


def _telling(code: str) -> str:
    """Returns the format of positive numbers; nothing for a date, or if it only rounds."""
    code = _LAYOUT.sub("", code.partition(";")[0]).replace("\\ ", " ").strip()
    is_date = _DATE.search(re.sub(r"\[[^\[\]]*\]", "", _LITERAL.sub("", code)))
    return "" if is_date or _PLAIN.fullmatch(code) else code


def place_of(reference: str) -> tuple[int, int] | None:
    """Returns the row and column of `B7`, from 0."""
    found = _REFERENCE.fullmatch(reference)
    return (int(found[2]) - 1, _column(found[1])) if found else None


def _column(letters: str) -> int:
    return reduce(lambda number, letter: 26 * number + ord(letter) - 64, letters, 0) - 1

"""The cells of an .xlsx in which a part is underlined, bold or raised. calamine drops that."""

import zipfile
from functools import cached_property
from html import escape
from xml.etree.ElementTree import Element, iterparse

from gaia_grpc.files.number_formats import place_of

_SHARED = "xl/sharedStrings.xml"
_TAGS = {"u": "u", "b": "b", "i": "i", "strike": "s", "superscript": "sup", "subscript": "sub"}


class RichCells:
    def __init__(self, archive: zipfile.ZipFile) -> None:
        self._archive = archive

    def of_sheet(self, path: str, last_row: int) -> dict[tuple[int, int], str]:
        """Returns their HTML, by row and column from 0."""
        found: dict[tuple[int, int], str] = {}
        if not self._shared and b"rPr>" not in self._archive.read(path):
            return found
        row = -1
        with self._archive.open(path) as part:
            for each in (each for _, each in iterparse(part) if _name(each) == "row"):
                row, column = int(each.get("r", row + 2)) - 1, -1
                if row > last_row:
                    break
                for cell in each:
                    row, column = place_of(cell.get("r", "")) or (row, column + 1)
                    for inner in cell:
                        is_shared = cell.get("t") == "s"
                        if (
                            text := self._shared.get(inner.text or "")
                            if is_shared
                            else _html(inner)
                        ):
                            found[row, column] = text
        return found

    @cached_property
    def _shared(self) -> dict[str, str]:
        if _SHARED not in self._archive.namelist() or b"rPr>" not in self._archive.read(_SHARED):
            return {}
        with self._archive.open(_SHARED) as part:
            texts = (_html(each) for _, each in iterparse(part) if each.tag.endswith("}si"))
            return {str(place): text for place, text in enumerate(texts) if text}


def _name(element: Element) -> str:
    return element.tag.rpartition("}")[2]


def _html(string: Element) -> str:
    """Returns nothing if no part has a format."""
    whole = ""
    for run in string:
        text = escape(run.text or "") if _name(run) == "t" else ""
        if _name(run) == "r":
            text = escape(run.findtext("{*}t", ""))
            for each in run.iterfind("{*}rPr/*"):
                value = each.get("val", "")
                tag = _TAGS.get(_name(each)) or _TAGS.get(value)
                if tag and value not in ("0", "false", "none"):
                    text = f"<{tag}>{text}</{tag}>"
        whole += text
    return whole if "<" in whole else ""

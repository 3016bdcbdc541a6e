"""Names the formats of questions that GAIA does not read, with a way to get one that it does."""

import io
import re
import zipfile
from contextlib import suppress
from typing import Final

from gaia_grpc.files.grids import MAX_FILE_BYTES, refusal
from gaia_grpc.files.sources import DAMAGE, Source

_MARKUP: Final = re.compile(r'\s*+(<\?xml|<!|<html|\[?\s*+\{\s*+")')
_QTI: Final = re.compile(
    r"<(questestinterop|assessment(Item|Test)|qti-assessment-(item|test))[\s>]"
)
_HEAD_CHARACTERS: Final = 2_000
_IS_MOODLE: Final = (
    "is Moodle XML, which GAIA does not read. In Moodle's question bank, choose Export, and then "
    "the format GIFT"
)
_IS_QTI: Final = (
    "is in the format QTI, which GAIA does not read. Export the questions as CSV, GIFT or Aiken, "
    "or copy them into a table with the columns question, right and wrong"
)


def refuse_markup(name: str, text: str) -> None:
    """Raises `InvalidArgumentError` for XML, HTML and JSON."""
    head = text[:_HEAD_CHARACTERS].lstrip()
    if head.startswith("<") and "<question " in head.partition("<quiz>")[2]:
        raise refusal("moodle_xml", f"{name} {_IS_MOODLE}")
    if head.startswith("<") and _QTI.search(head):
        raise refusal("qti", f"{name} {_IS_QTI}")
    if _MARKUP.match(text):
        raise refusal("unknown_format", f"{name} is XML or JSON, and no table, GIFT or Aiken")


def refuse_package(source: Source) -> None:
    """Raises `InvalidArgumentError` for a package of QTI, which is a ZIP file as a workbook is."""
    head = b""
    content = io.BytesIO(source.read(MAX_FILE_BYTES))
    with suppress(KeyError, *DAMAGE), zipfile.ZipFile(content) as archive:
        head = archive.read("imsmanifest.xml")
    if b"qti" in head.lower():
        raise refusal("qti", f"{source.name} {_IS_QTI}")

"""Reads text of any ordinary encoding: Unicode, or what Windows and old Macs save.

A byte order mark tells the encoding, then zero bytes tell UTF-16, and whatever is valid UTF-8 is
UTF-8. The whole file decides, since its first accented letter may stand in the last line. What is
left is Windows-1252 or Mac Roman; the reader says which, since other code pages look the same.
"""

from __future__ import annotations

import codecs
import io
import logging
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO, TextIO

from gaia_grpc.common.bounded import MAX_SMALL_FILE_BYTES
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.rows import shorten
from gaia_grpc.files.sources import Source, bytes_source, one_source, refuse_other_kinds

CHUNK_SIZE = 1 << 20
MAX_LINE_LENGTH = 1 << 20
EVIDENCE_SIZE = 1 << 16
"""Number of bytes, of lines that are not ASCII, that tell a code page."""

_MARKS = {
    codecs.BOM_UTF8: "utf-8-sig",
    codecs.BOM_UTF32_LE: "utf-32",  # begins as the next one does
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
}
_CODE_PAGES = {"cp1252": "Windows-1252", "mac_roman": "Mac Roman"}
_LETTERS = frozenset("àáâãäåæçèéêëìíîïñòóôõöøùúûüýÿœßÀÁÂÃÄÅÆÇÈÉÊËÌÍÎÏÑÒÓÔÕÖØÙÚÛÜŒ")
_WORD = re.compile(rb"[A-Za-z\x80-\xff]+")
_SIGNS = re.compile(r"\A[¿¡«„“\u2018]|[»“”…²]\Z|\A[\u2013—§£\u00d7÷]\Z|[\xa0°€\u2019]")
"""Signs of sentences, in their usual places. Elsewhere they are letters of other code pages."""
_CONTROL = re.compile(r"[\x00-\x08\x0e-\x1f]")
_INVISIBLE = "\ufeff\u200b\u200e\u200f\u2060\x00"


class UnknownEncodingError(InvalidArgumentError):
    """The text is in none of the encodings that can be told apart."""


def read_text(path: Path, most_bytes: int = MAX_SMALL_FILE_BYTES) -> str:
    """Returns the text of a file.

    Raises `InvalidArgumentError` if it holds none or more than `most_bytes`, and OSError.
    """
    return read_source(one_source(path, most_bytes), most_bytes)


def decode_text(data: bytes, name: str, most_bytes: int) -> str:
    """Returns the text of bytes; `name` says in an error where they are from."""
    return read_source(bytes_source(name, data), most_bytes)


def read_source(source: Source, most_bytes: int) -> str:
    """Returns the whole text of a source. A doubt about its encoding is logged."""
    if not source.read(most_bytes):
        return ""
    refuse_other_kinds(source)
    encoding, note = find_encoding(source.as_private())  # it may hold a password
    if note:
        logging.getLogger("gaia_grpc.files").warning(note)
    with open_text(source, encoding) as text:
        return text.read()


@contextmanager
def open_text(source: Source, encoding: str) -> Iterator[TextIO]:
    """Opens the text of a source. All line ends are read as `\\n`, and bad bytes as U+FFFD."""
    with source.open() as data, io.TextIOWrapper(data, encoding, errors="replace") as text:
        yield text


def find_encoding(source: Source) -> tuple[str, str]:
    """Returns the encoding, and what the user should know about it, or nothing."""
    head = source.head()
    for mark, encoding in _MARKS.items():
        if head.startswith(mark):
            return encoding, ""
    if b"\x00" in head:
        # Latin text in UTF-16 has a zero in every other byte.
        for encoding, zeros in (("utf-16-le", head[1::2]), ("utf-16-be", head[0::2])):
            text = head[: len(head) // 2 * 2].decode(encoding, "replace")
            if zeros.count(0) > 0.4 * len(zeros) and not _CONTROL.search(text):
                return encoding, ""
        raise InvalidArgumentError(f"{source.name} is not a text file")
    with source.open() as data:
        if _is_utf8(data):
            return "utf-8", ""
    with source.open() as data:
        return _code_page(_evidence(data), source)


def tidy(text: str) -> str:
    """Returns the text without the spaces and invisible characters around it."""
    return text.strip().strip(_INVISIBLE).strip()


def _is_utf8(data: IO[bytes]) -> bool:
    decoder = codecs.getincrementaldecoder("utf-8")()
    try:
        while chunk := data.read(CHUNK_SIZE):
            decoder.decode(chunk)
        decoder.decode(b"", final=True)
    except UnicodeDecodeError:
        return False
    return True


def _evidence(data: IO[bytes]) -> list[bytes]:
    """Returns the first lines that are not ASCII."""
    found: list[bytes] = []
    size = 0
    while size < EVIDENCE_SIZE and (line := data.readline(MAX_LINE_LENGTH)):
        if not line.isascii():
            found.append(line)
            size += len(line)
    return found


def _code_page(lines: list[bytes], source: Source) -> tuple[str, str]:
    name = source.name
    valid = sum(_is_utf8(io.BytesIO(line)) for line in lines)
    if valid > len(lines) / 2:
        return "utf-8", f"{name} has damaged characters in {len(lines) - valid} lines or more"
    words = [word for line in lines for word in _WORD.findall(line) if not word.isascii()]
    likely = {
        encoding: sum(_is_western(word.decode(encoding, "replace")) for word in words)
        for encoding in _CODE_PAGES
    }
    best = max(likely, key=likely.__getitem__)
    example = shorten(next((word.decode(best, "replace") for word in words), ""))
    is_unsure = likely[best] < 0.8 * len(words) or len(set(likely.values())) < len(likely)
    sentences = [word.decode("cp1252", "replace") for word in words]
    with_signs = sum(all(map(_is_western, _SIGNS.split(each))) for each in sentences)
    if is_unsure and likely[best] < with_signs >= 0.9 * len(words):
        best, example = "cp1252", shorten(sentences[0])
    elif is_unsure:
        guess = "" if source.private else f" ({example!r}?)"
        raise UnknownEncodingError(
            f"{name}: the encoding of its accented letters can't be told{guess}: save it as UTF-8"
        )
    shown = "" if source.private else f", as in {example!r}"
    return best, f"{name} is not in Unicode; it is read as {_CODE_PAGES[best]}{shown}"


def _is_western(word: str) -> bool:
    """Whether it looks like a word in a language of Western Europe, unlike `JosÈ` or `M√ºller`."""
    foreign = [letter for letter in word if not letter.isascii()]
    usual_case = word.isupper() or not word[1:] or word[1:].islower()
    return set(foreign) <= _LETTERS and len(foreign) <= (len(word) + 1) / 2 and usual_case

"""Reads a set of questions from a table, Kahoot's workbook or GIFT, and writes one as a table."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import islice
from typing import Final

from gaia.answer.v1 import answer_pb2

from gaia_grpc.common.bounded import size_text
from gaia_grpc.common.question_limits import MAX_SET_SIZE, MAX_TITLE_CHARACTERS
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.questions.drafts import Draft, Remark, UnfitError, make_question
from gaia_grpc.files.questions.gift import read_gift
from gaia_grpc.files.questions.tables import QuestionTable, write_table
from gaia_grpc.files.sources import Source, bytes_source, refuse_other_kinds
from gaia_grpc.files.tables import MissingColumnError
from gaia_grpc.files.text import UnknownEncodingError, find_encoding, open_text
from gaia_grpc.files.workbooks import is_workbook, unpacked_size

MAX_FILE_BYTES: Final = 1 << 20
MAX_WORKBOOK_BYTES: Final = 8 << 20
"""Unpacked."""
MAX_LEFT_OUT: Final = 200
_SUFFIX: Final = re.compile(r"(\.(csv|tsv|txt|gift|xls[xmb]?|ods|gz))+$", re.IGNORECASE)


@dataclass(slots=True)
class ImportedSet:
    """The set that a file holds. Without questions, `left_out` says why."""

    title: str
    decimal_comma: bool
    questions: list[answer_pb2.Question] = field(default_factory=list)
    left_out: list[Remark] = field(default_factory=list)
    notes: list[Remark] = field(default_factory=list)

    def as_draft(self, classroom_id: str) -> answer_pb2.PutSetRequest:
        return answer_pb2.PutSetRequest(
            classroom_id=classroom_id,
            title=self.title,
            state=answer_pb2.SET_STATE_DRAFT,
            questions=self.questions,
            decimal_comma=self.decimal_comma,
        )


def read_set(
    name: str, data: bytes, true_false: tuple[str, str] = ("True", "False")
) -> ImportedSet:
    """Reads a file, or pasted text without a name. `true_false` are the choices for GIFT's `{T}`.

    A workbook takes a process of its own, so call this in a thread.

    Raises:
        InvalidArgumentError: nothing can be read. `metadata["code"]` is `file_too_large`,
            `unknown_encoding`, `unknown_format`, `no_questions` or `unreadable`.
    """
    source = bytes_source(name or "the text", data)
    title = _SUFFIX.sub("", re.split(r"[/\\]", name)[-1][:1_000])
    try:
        found = _read(source, title, true_false)
    except InvalidArgumentError as error:
        code = "unknown_encoding" if isinstance(error, UnknownEncodingError) else "unreadable"
        raise _refusal(error.metadata.get("code", code), error.message) from error
    if not found.questions and not found.left_out:
        raise _refusal("no_questions", f"{source.name} has no questions")
    return found


def write_set(whole: answer_pb2.GetSetResponse) -> str:
    """Returns CSV from which `read_set` makes the same set."""
    return write_table(whole.set.title, whole.questions, whole.set.decimal_comma)


def _read(source: Source, title: str, true_false: tuple[str, str]) -> ImportedSet:
    with source.open() as file:
        data = file.read(MAX_FILE_BYTES + 1)
    if len(data) > MAX_FILE_BYTES:
        raise _refusal("file_too_large", f"{source.name} has more than {size_text(MAX_FILE_BYTES)}")
    if not data:
        raise _refusal("no_questions", f"{source.name} is empty")
    refuse_other_kinds(source)
    if is_workbook(source) and unpacked_size(data, source.name) > MAX_WORKBOOK_BYTES:
        most = size_text(MAX_WORKBOOK_BYTES)
        raise _refusal("file_too_large", f"{source.name} unpacks to more than {most}")
    try:
        table = None if source.name.lower().endswith(".gift") else QuestionTable(source)
    except MissingColumnError as error:
        if is_workbook(source) or not _is_gift(_text_of(source)[0]):
            text = f"{error.message}. GAIA reads such a table, Kahoot's workbook, and GIFT"
            raise _refusal("unknown_format", text) from error
        table = None
    if table is None:
        text, note = _text_of(source)
        notes = [Remark(0, "encoding", {"text": note})] if note else []
        return _gathered(title, _first(read_gift(text, true_false)), notes, decimal_comma=False)
    rows = _first(table)
    has_comma = table.has_decimal_comma([each for each in rows if isinstance(each, Draft)])
    return _gathered(table.title or title, rows, table.notes, decimal_comma=has_comma)


def _text_of(source: Source) -> tuple[str, str]:
    encoding, note = find_encoding(source)
    with open_text(source, encoding) as text:
        return text.read(), note


def _is_gift(text: str) -> bool:
    """XML and JSON have braces too."""
    return "{" in text and not re.match(r'\s*+(<\?xml|<!|<html|\[?\s*+\{\s*+")', text)


def _first(found: Iterable[Draft | Remark]) -> list[Draft | Remark]:
    """So many fill a set or its list of lines left out, and show that more follow."""
    return list(islice(found, MAX_SET_SIZE + MAX_LEFT_OUT))


def _gathered(
    title: str, found: Iterable[Draft | Remark], notes: list[Remark], *, decimal_comma: bool
) -> ImportedSet:
    result = ImportedSet("", decimal_comma, notes=notes)
    for each in found:
        if len(result.questions) == MAX_SET_SIZE:
            result.left_out.append(Remark(each.line, "set_full", {"most": MAX_SET_SIZE}))
            break
        if len(result.left_out) == MAX_LEFT_OUT:
            result.left_out.append(Remark(each.line, "gave_up", {"most": MAX_LEFT_OUT}))
            break
        if isinstance(each, Remark):
            result.left_out.append(each)
            continue
        try:
            result.questions.append(make_question(each, decimal_comma))
        except UnfitError as error:
            result.left_out.append(Remark(each.line, error.code, error.parameters))
            continue
        # Most files of Moodle have feedback everywhere.
        has_told = any(note.code == "feedback" for note in result.notes)
        result.notes += [note for note in each.notes if note.code != "feedback" or not has_told]
    texts = (title, *(question.text for question in result.questions[:1]))
    titles = (" ".join("".join(c if c.isprintable() else " " for c in t).split()) for t in texts)
    result.title = next(filter(None, titles), "")[:MAX_TITLE_CHARACTERS].strip()
    return result


def _refusal(code: str, message: str) -> InvalidArgumentError:
    return InvalidArgumentError(message, metadata={"code": code})

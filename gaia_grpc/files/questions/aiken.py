"""Reads Aiken, Moodle's text format for questions with one right choice.

    Which planet is largest?
    A. Mars
    B) Jupiter
    ANSWER: B

The line with the answer ends a question. Feedback below it is dropped.
"""

import re
import textwrap
from collections import deque
from collections.abc import Iterator, Sequence
from itertools import islice, pairwise
from string import ascii_uppercase
from typing import Final

from gaia_grpc.files.questions.drafts import FEEDBACK_LABEL, Draft, Remark, UnfitError
from gaia_grpc.files.text import tidy

_MAX_FEEDBACK_LINES: Final = 20
_CHOICE: Final = re.compile(r"\s*+([A-Za-z])[.)](?:\s++|(?![a-zA-Z]\.))(.*)")
_ANSWER: Final = re.compile(r"\s*+ANSWER\s*+:\s*+(.*)", re.IGNORECASE)
_LETTERS: Final = re.compile(r"[A-Z][.)]?(?:[ ,;]++[A-Z][.)]?)*+")


def count_questions(text: str) -> int:
    """Counts the places at which an answer follows a choice."""
    lines = [line for _, line in _lines(text) if not FEEDBACK_LABEL.match(line)]
    return sum(
        bool(_ANSWER.match(line) and _CHOICE.match(above)) for above, line in pairwise(lines)
    )


def read_aiken(text: str) -> Iterator[Draft | Remark]:
    """Yields each question, or why it is left out."""
    first, block, lines = 0, list[str](), deque(_lines(text))
    while lines:
        number, line = lines.popleft()
        if FEEDBACK_LABEL.match(line) and lines and _ANSWER.match(lines[0][1]):
            line, lines[0] = lines[0][1], (0, line)  # as if it stood alone below the answer
        answer = _ANSWER.match(line)
        if not answer and _lacks_answer(block, line):
            yield Remark(first, "no_right")
            block = []
        first = first if block else number
        if not answer:
            block.append(line)
            continue
        has_feedback = _drop_feedback(lines)
        try:
            draft = _question(first, block, answer[1])
            if has_feedback:
                draft.note("feedback")
            yield draft
        except UnfitError as error:
            yield Remark(first, error.code, error.parameters)
        block = []
    if block:
        yield Remark(first, "no_right")


def _drop_feedback(lines: deque[tuple[int, str]]) -> bool:
    """Drops labelled paragraphs, or only the first line of one that runs into the next question."""
    before = len(lines)
    while lines and FEEDBACK_LABEL.match(lines[0][1]):
        ahead = list(islice(lines, _MAX_FEEDBACK_LINES))
        length = sum(number == ahead[0][0] + at for at, (number, _) in enumerate(ahead))
        choices = [at for at, (_, line) in enumerate(ahead[: length + 1]) if _CHOICE.match(line)]
        if choices[:1] == [1]:
            break  # it is the next question itself
        for _ in range(1 if choices or length == _MAX_FEEDBACK_LINES else length):
            lines.popleft()
    return len(lines) < before


def _lines(text: str) -> Iterator[tuple[int, str]]:
    for number, written in enumerate(text.split("\n"), 1):
        if line := tidy(written):
            yield number, written[: len(written) - len(written.lstrip())] + line


def _choices_at_end(block: Sequence[str]) -> list[str]:
    """Returns the last lines without their letters, if these are A, B, C and so on."""
    last = _CHOICE.match(block[-1]) if block else None
    count = ascii_uppercase.index(last[1].upper()) + 1 if last else 0
    found = [each for each in map(_CHOICE.match, block[len(block) - count :]) if each]
    letters = "".join(each[1] for each in found).upper()
    return [each[2] for each in found] if letters == ascii_uppercase[:count] else []


def _lacks_answer(block: Sequence[str], line: str) -> bool:
    """Whether a line begins the next question, although no answer has followed the choices."""
    return not _CHOICE.match(line) and len(_choices_at_end(block)) > 1


def _question(line: int, block: Sequence[str], key: str) -> Draft:
    choices = _choices_at_end(block)
    if not choices:
        raise UnfitError("bad_choices")
    # "B. Jupiter" is no list of letters, but names one choice beyond doubt.
    named = _CHOICE.match(key)
    if named and (named[1].upper(), named[2]) in zip(ascii_uppercase, choices, strict=False):
        key = named[1]
    if not key:
        raise UnfitError("no_right")
    right = {*re.findall("[A-Z]", key.upper())}
    if not _LETTERS.fullmatch(key.upper()) or right - {*ascii_uppercase[: len(choices)]}:
        raise UnfitError("bad_key", value=key)
    draft = Draft(line, textwrap.dedent("\n".join(block[: -len(choices)])), "choice")
    if len(block) > len(choices) + 1:
        draft.note("joined")
    draft.offer([(text, ascii_uppercase[at] in right) for at, text in enumerate(choices)])
    return draft

"""Reads GIFT, Moodle's text format for questions.

    ::Title:: Ice is {=less ~more#Think of icebergs} dense than water.

An empty line ends a question. GAIA can ask those with one right choice, true or false, a short
answer, a number, or an essay.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from decimal import Decimal
from fractions import Fraction
from typing import Final, NamedTuple

from gaia_grpc.files.questions.drafts import Draft, Remark, UnfitError, value_of, without_exponent
from gaia_grpc.files.questions.markup import plain_text
from gaia_grpc.files.text import tidy

MAX_ANSWERS: Final = 100
GAP: Final = "_____"
_ESCAPED: Final = {each: chr(0x10FF00 + place) for place, each in enumerate("\\~=#{}:n")}
"""While the syntax is read, a character of private use stands for each escaped one."""
_UNESCAPED: Final = {ord(mask): "\n" if each == "n" else each for each, mask in _ESCAPED.items()}
_FORMAT: Final = re.compile(r"\s*\[(html|markdown|plain|moodle)\]")
_LOOKS_LIKE_HTML: Final = re.compile(r"</[a-z]{1,10}>|<img |<br ?/?>", re.IGNORECASE)
_WEIGHT: Final = re.compile(r"\s*%(-?[0-9]{1,3}(?:\.[0-9]{1,20})?)%")
_FENCE: Final = re.compile(r"\A\s*+```[a-z]*+$|^```\s*+\Z", re.MULTILINE)
"""Around a text that was copied from a chat or a wiki."""
_TRUTH: Final = {"T": True, "TRUE": True, "F": False, "FALSE": False}


class _Answer(NamedTuple):
    mark: str
    percent: float
    text: str


def read_gift(text: str, true_false: tuple[str, str]) -> Iterator[Draft | Remark]:
    """Yields each question, or why it is left out."""
    text = _FENCE.sub("", text.translate(dict.fromkeys(_UNESCAPED)))
    masked = re.sub(r"\\([\\~=#{}:n])", lambda found: _ESCAPED[found[1]], text)
    for line, block in _blocks(masked):
        try:
            yield _question(line, block, true_false)
        except UnfitError as error:
            yield Remark(line, error.code, error.parameters)


def _blocks(text: str) -> Iterator[tuple[int, str]]:
    """Yields the questions with their first lines. An empty line among the answers ends none."""
    first, parts, is_open = 0, list[str](), False
    for number, paragraph in _paragraphs(text):
        if parts and (not is_open or "{" in paragraph):
            yield first, "\n".join(parts)
            parts, is_open = [], False
        first = first if parts else number
        parts.append(paragraph)
        if "{" in paragraph or "}" in paragraph:
            is_open = paragraph.rfind("{") > paragraph.rfind("}")
    if parts:
        yield first, "\n".join(parts)


def _paragraphs(text: str) -> Iterator[tuple[int, str]]:
    first, lines = 0, list[str]()
    for number, line in enumerate(map(tidy, [*text.split("\n"), ""]), 1):
        if line and not line.startswith(("//", "$CATEGORY:")):
            first = first if lines else number
            lines.append(line)
        elif not line and lines:
            yield first, "\n".join(lines)
            lines = []


def _question(line: int, block: str, true_false: tuple[str, str]) -> Draft:
    title = ""
    if block.startswith("::") and "::" in block[2:]:
        title, _, block = block[2:].partition("::")
    if block.count("{") != block.count("}") or block.find("{") > block.find("}"):
        raise UnfitError("open_brace")
    if block.count("{") != 1:
        raise UnfitError("several_gaps" if "{" in block else "no_braces")
    before, body, after = re.split("[{}]", block)
    markup = found[1] if (found := _FORMAT.match(before)) else "moodle"
    draft = Draft(line, _asked(before, after, markup) or _shown(title, "plain"), "free")
    if "\\(" in block or "$$" in block:
        draft.note("formula")
    body, _, feedback = body.strip().partition("####")
    if feedback.strip() or "#" in body[1:]:
        draft.note("feedback")
    truth = _TRUTH.get(body.partition("#")[0].strip().upper())
    if truth is not None:
        draft.kind, draft.place = "choice", 2 - truth
        draft.right, draft.wrong = [true_false[not truth]], [true_false[truth]]
    elif body.startswith("#"):
        _add_numbers(draft, _answers(draft, body[1:]))
    elif body.strip():
        _add_texts(draft, _answers(draft, body), markup)
    return draft


def _asked(before: str, after: str, markup: str) -> str:
    """Returns the question, with a gap if the answers stand within it."""
    whole = _shown(before + after, markup)
    first = _shown(before, markup)
    is_stop = whole.removeprefix(first).strip() == "." and first.endswith(("?", ".", "!"))
    return first if whole == first or is_stop else _shown(before + GAP + after, markup)


def _shown(text: str, markup: str) -> str:
    """Returns a text as Moodle shows it."""
    if found := _FORMAT.match(text):
        markup, text = found[1], text[found.end() :]
    text = text.translate(_UNESCAPED)
    if markup == "html" or (markup != "plain" and _LOOKS_LIKE_HTML.search(text)):
        text, has_media = plain_text(text)
    else:
        has_media = "@@PLUGINFILE@@" in text or (markup == "markdown" and "![" in text)
    if has_media:
        raise UnfitError("picture")
    return text.strip()


def _answers(draft: Draft, body: str) -> list[_Answer]:
    """A single right answer needs no mark."""
    first, *others = re.split("(?=[=~])", body)
    if others[MAX_ANSWERS:]:
        raise UnfitError("too_many", column="answer", most=MAX_ANSWERS)
    found = []
    for each in ["=" + first, *others] if first.strip() else others:
        mark, text = each[0], each[1:].partition("#")[0]
        percent = 100.0 if mark == "=" else 0.0
        if weight := _WEIGHT.match(text):
            percent, text = float(weight[1]), text[weight.end() :]
        found.append(_Answer(mark, percent, text.strip()))
    if any(0 < each.percent < 100 for each in found):
        draft.note("partial_credit")
    return found


def _add_texts(draft: Draft, answers: list[_Answer], markup: str) -> None:
    right = [each.text for each in answers if each.percent >= 100]
    if any(each.mark == "~" for each in answers):
        if not right and sum(each.percent > 0 for each in answers) > 1:
            raise UnfitError("several_right")
        draft.kind, draft.right = "choice", [_shown(each, markup) for each in right]
        draft.wrong = [_shown(each.text, markup) for each in answers if each.percent < 100]
    elif answers[1:] and all("->" in each.text for each in answers):
        raise UnfitError("matching")
    else:
        draft.kind, draft.right = "text", [_shown(each, "plain") for each in right]
        if any("*" in each.replace("\\*", "") for each in draft.right):
            draft.note("wildcard")
        draft.right = [each.replace("\\*", "*") for each in draft.right]


def _add_numbers(draft: Draft, answers: list[_Answer]) -> None:
    ranges = [_range(each.text) for each in answers if each.percent >= 100]
    if len({tolerance for _, tolerance in ranges}) > 1:
        raise UnfitError("several_tolerances")
    draft.kind, draft.right = "number", [_written(middle) for middle, _ in ranges]
    draft.tolerance = _written(ranges[0][1]) if ranges and ranges[0][1] else ""


def _range(text: str) -> tuple[Fraction, Fraction]:
    """Returns the middle and the tolerance of `3`, `3:1` or `2..4`."""
    if ".." not in text:
        middle, _, tolerance = text.partition(":")
        return _value(middle), _value(tolerance or "0")
    low, high = sorted(map(_value, text.split("..", 1)))
    return (low + high) / 2, (high - low) / 2


def _value(text: str) -> Fraction:
    return value_of(without_exponent(text.strip().translate(_UNESCAPED)))


def _written(value: Fraction) -> str:
    """Returns a decimal if one is exact, else a fraction."""
    decimal = Decimal(value.numerator) / value.denominator
    return f"{decimal:f}" if decimal == value else str(value)

"""Reads GIFT, Moodle's text format for questions.

    ::Title:: Ice is {=less ~more#Think of icebergs} dense than water.

An empty line ends a question. GAIA can ask those with one right choice, true or false, a short
answer, a number, or an essay.

A question also ends when the line after its `}` begins with a `::title::`. If each answer is on its
own line, a `=` inside an answer needs no backslash.
"""

import html
import re
import textwrap
from collections.abc import Iterator
from decimal import Decimal
from fractions import Fraction
from typing import Final, NamedTuple

from gaia_grpc.files.questions.drafts import (
    FEEDBACK_LABEL,
    TRUTHS,
    Draft,
    Remark,
    UnfitError,
    value_of,
    without_exponent,
)
from gaia_grpc.files.questions.markup import plain_text, unescape
from gaia_grpc.files.text import tidy

MAX_ANSWERS: Final = 100
GAP: Final = "_____"
_ESCAPED: Final = {each: chr(0x10FF00 + place) for place, each in enumerate("\\~=#{}:n")}
"""While the syntax is read, a character of private use stands for each escaped one."""
_UNESCAPED: Final = {ord(mask): "\n" if each == "n" else each for each, mask in _ESCAPED.items()}
_FORMAT: Final = re.compile(r"\s*\[(html|markdown|plain|moodle)\]")
_LOOKS_LIKE_HTML: Final = re.compile(r"</[a-z][a-z1-6]{0,9}>|<img |<br ?/?>", re.IGNORECASE)
_WEIGHT: Final = re.compile(r"\s*%(-?[0-9]{1,3}(?:[.,][0-9]{1,20})?)%")
_FENCE: Final = re.compile(r"\A\s*+```[a-z]*+$|^```\s*+\Z", re.MULTILINE)
"""Around a text that was copied from a chat or a wiki."""
_TRUTH: Final = {"T": True, "F": False} | {
    word.upper(): word == pair[0] for pair in TRUTHS for word in pair
}
_CODE: Final = re.compile(r"(`[^`]++`)")
_ABOUT_HTML: Final = re.compile(r"\b(?:X?HTML5?|XML|tags?|etiquetas?|balises?)\b")
_STRAY_START: Final = re.compile(r"[^\n]*\?\n[^\n]*\?\s*+\Z|(?s:.*)\n::")
"""A question without answers, or any text before a title."""
_INNER_MARK: Final = re.compile(r"[ \t][=~][^\s=]")


class _Answer(NamedTuple):
    mark: str
    percent: float
    text: str


def read_gift(text: str, true_false: tuple[str, str]) -> Iterator[Draft | Remark]:
    """Yields each question, or why it is left out."""
    text = _FENCE.sub("", text.translate(dict.fromkeys(_UNESCAPED)))
    masked = re.sub(r"\\([\\~=#{}:n])", lambda found: _ESCAPED[found[1]], text)
    masked = re.sub(r"(?<=&)#(?=x?[0-9a-fA-F]{1,6};)", _ESCAPED["#"], masked)
    follows_text = False
    for line, block in _blocks(masked):
        try:
            draft = _question(line, block.strip(), true_false)
            if follows_text and not block.lstrip().startswith("::"):
                draft.note("follows_text")
            yield draft
        except UnfitError as error:
            yield Remark(line, error.code, error.parameters)
        follows_text = "{" not in block


def _blocks(text: str) -> Iterator[tuple[int, str]]:
    """Yields the questions with their first lines. An empty line among the answers ends none."""
    first, parts, is_open = 0, list[str](), False
    for number, paragraph in _paragraphs(text):
        has_only_answers = paragraph.lstrip().startswith("{") and paragraph.endswith("}")
        goes_on = has_only_answers and len(parts) == 1 and "{" not in parts[0]
        if parts and not goes_on and (not is_open or "{" in paragraph):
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
    for number, written in enumerate([*text.split("\n"), ""], 1):
        line = tidy(written)
        is_next = lines and lines[-1].endswith("}") and line.startswith("::") and "::" in line[2:]
        if lines and (is_next or not line):
            yield first, textwrap.dedent("\n".join(lines))
            lines = []
        if line and not line.startswith(("//", "$CATEGORY:")):
            first = first if lines else number
            lines.append(written[: len(written) - len(written.lstrip())] + line)


def _question(line: int, block: str, true_false: tuple[str, str]) -> Draft:
    title = ""
    if block.startswith("::") and "::" in block[2:]:
        title, _, block = block[2:].partition("::")
    if block.count("{") != block.count("}") or block.find("{") > block.find("}"):
        raise UnfitError("open_brace")
    if block.count("{") != 1:
        raise UnfitError("several_gaps" if "{" in block else "no_braces")
    before, body, after = re.split("[{}]", block)
    rest, _, below = after.partition("\n")
    if has_feedback := bool(FEEDBACK_LABEL.match(below)):
        after, below = rest, ""
    markup = found[1] if (found := _FORMAT.match(before)) else "moodle"
    if re.match("[0-9]{0,3}:[A-Z_]{2,20}:", body):
        raise UnfitError("cloze")
    if markup == "moodle" and _ABOUT_HTML.search(before) and not before.lstrip().startswith("<p"):
        markup = "typed"
    asked, title = _asked(before, after, markup), _shown(title, "plain")
    if title.endswith("?") and "?" not in asked:
        asked = f"{title}\n{asked}"
    draft = Draft(line, asked or title, "free", is_verbatim=markup != "typed")
    body, _, feedback = body.strip().partition("####")
    if below.strip() or _STRAY_START.match(before) or FEEDBACK_LABEL.match(before):
        draft.note("joined")
    if has_feedback or feedback.strip() or "#" in body[1:]:
        draft.note("feedback")
    truth = _TRUTH.get(body.partition("#")[0].strip().upper())
    if truth is not None:
        draft.ask_truth(truth, true_false)
    elif body.startswith("#"):
        draft.kind = "number"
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
    has_media = "@@PLUGINFILE@@" in text or ("![" in text and "](" in text)
    shown, shows_media = text, False
    if markup == "html":
        shown, shows_media = plain_text(text)
    elif markup != "plain":
        parts = _CODE.split(text)
        parts[1::2] = map(html.escape, parts[1::2])
        safe = "".join(parts)
        if markup != "typed" and _LOOKS_LIKE_HTML.search(safe):
            shown, shows_media = plain_text(safe, keeps_spaces=True)
        elif markup != "typed" or "&lt;" in text:
            shown = unescape(safe)
    if has_media or shows_media:
        raise UnfitError("picture")
    return textwrap.dedent(shown).strip()


def _divided(draft: Draft, body: str) -> list[str]:
    """Returns the answers with their marks. Where each has a line, a `=` within it is text."""
    first, *lines = re.split(r"(?m)^[^\S\n]*+(?=[=~])", body)
    inner = [bool(_INNER_MARK.search(each.partition("#")[0][2:])) for each in lines]
    has_right = any(each.startswith(("=", "~%", "~=")) for each in lines)
    if lines[1:] and has_right and not first.strip() and not all(inner):
        if not any(each.startswith("=") for each in lines):
            lines = [each[1:] if each.startswith("~=") else each for each in lines]
        is_unsure = any(inner) or any(re.search(r"~\D", each[2:]) for each in lines)
    else:
        first, *lines = re.split("(?=[=~])", body)
        lines = ["=" + first, *lines] if first.strip() else lines
        is_tight = re.search(r"[^\s~]=", body) and not re.search(r"\S~", body)
        is_loose = re.search(r"\S [=~] ", body) and not body.startswith(("= ", "~ "))
        is_unsure = draft.kind != "number" and bool(first.strip() or is_tight or is_loose)
    # C# has no feedback.
    if is_unsure or re.search(r"\b[A-G]#(?!\w)", body):
        draft.note("bare_sign")
    return lines


def _answers(draft: Draft, body: str) -> list[_Answer]:
    """A single right answer needs no mark."""
    answers = _divided(draft, body)
    if answers[MAX_ANSWERS:]:
        raise UnfitError("too_many", column="answer", most=MAX_ANSWERS)
    found = []
    for each in answers:
        mark, text = each[0], each[1:].partition("#")[0]
        if "#" in each and not text.strip() and draft.kind != "number":
            raise UnfitError("empty_choice")
        percent = 100.0 if mark == "=" else 0.0
        if weight := _WEIGHT.match(text):
            percent, text = float(weight[1].replace(",", ".")), text[weight.end() :]
        found.append(_Answer(mark, percent, text.strip()))
    if any(0 < each.percent < 100 for each in found):
        draft.note("partial_credit")
    return found


def _add_texts(draft: Draft, answers: list[_Answer], markup: str) -> None:
    right = [each.text for each in answers if each.percent >= 100]
    if any(each.mark == "~" for each in answers):
        if not right and sum(each.percent > 0 for each in answers) > 1:
            raise UnfitError("several_right")
        # A choice such as <br> would vanish.
        texts = [_shown(each.text, markup) or _shown(each.text, "plain") for each in answers]
        draft.offer([(text, e.percent >= 100) for text, e in zip(texts, answers, strict=True)])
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
    draft.right = [_written(middle) for middle, _ in ranges]
    draft.tolerance = _written(ranges[0][1]) if ranges and ranges[0][1] else ""


def _range(text: str) -> tuple[Fraction, Fraction]:
    """Returns the middle and the tolerance of `3`, `3:1` or `2..4`."""
    if ".." not in text:
        middle, _, tolerance = text.partition(":")
        return _value(middle), _value(tolerance or "0")
    low, high = sorted(map(_value, text.split("..", 1)))
    return (low + high) / 2, (high - low) / 2


def _value(text: str) -> Fraction:
    return value_of(text.strip().translate(_UNESCAPED))


def _written(value: Fraction) -> str:
    """Returns a decimal if one is exact, else a fraction."""
    decimal = Decimal(value.numerator) / value.denominator
    if decimal != value:
        return str(value)
    return min(f"{decimal:f}", without_exponent(f"{decimal.normalize():e}"), key=len)

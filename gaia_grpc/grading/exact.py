"""A text without loss: when two are the same answer, and in what they differ.

`text.py` keeps what makes texts alike, and drops the rest. Here only case, spaces and the form of a
decimal are given up. A character that no list names stays, as a sign.

`0,5` equals `.50`. These pairs are not equal: `1/2` and `0.5`; `1 2` and `12`; `(2,1)` and
`(2,10)`; `5 mW` and `5 MW`. Nor are `1,500` and `1500`, because the meaning of the comma depends on
the language.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import groupby

from gaia_grpc.grading.text import COMMON, LOOK_ALIKES, NUMBER_WORDS, decimal

FILLERS = frozenset(
    "a an the it its is are that they because so there "  # noqa: SIM905
    "der das dem den ein eine einen es ist sind dass weil "
    "el la los las un una son que porque".split()
)
"""One of them more or less changes no verdict."""
NAMES = NUMBER_WORDS | {"fünf": "5", "minus": "-", "menos": "-"}
STOPS = frozenset(".。।\u06d4\u0589።។")
PAUSES = STOPS | frozenset(",;、،")
PROSE = frozenset("!?¡¿'\"„“”«»")
"""Punctuation beside a word; signs elsewhere, as in `5!` and `f'`."""
UNIT_LINKS = frozenset({"per", "pro", "por", "square", "cubic"})
"""A unit goes on after them: `60 km per hour`, `12 square metres`."""
UNIT_POWERS = frozenset({"squared", "cubed", "cuadrado", "cuadrados", "cúbico", "cúbicos"})

_NUMBER = re.compile(
    r"(?<![\d.,/])[1-9]\d{0,2}(?: \d{3})+(?![\d/]|[.,]\d)"  # 16 000
    r"|(?:(?<![\w.])\.)?\d+(?:[.,]\d+)*"
)
_THOUSANDS = re.compile(r"\d{1,3}(,\d\d)*(,\d{3})+(\.\d+)?")
_CLEAR = re.compile(r"0|0\.\d+|[1-9]\d*(\.(\d\d?|\d{4,}))?")
"""A number that has one value in every language."""
_MEGA = re.compile(r"(?<=[\d ])M(?=(?:W|Wh|V|J|N|Hz|Pa|Ω)\b)")
"""Its case is a factor of a billion."""


class Exact:
    """A text as its words, numbers and signs."""

    __slots__ = ("content", "formula", "key", "numbered", "parts", "sequence", "written")

    def __init__(self, text: str) -> None:
        self.written = " ".join(unicodedata.normalize("NFC", text).translate(LOOK_ALIKES).split())
        """With its case and its final stop."""
        tokens = list(_tokens(_MEGA.sub("mega", self.written).lower()))
        if tokens[1:] and tokens[-1] in STOPS:
            tokens.pop()
        self.key = "".join(
            f" {token}" if is_number(before) and is_number(token) else token
            for before, token, _ in _with_neighbours(tokens)
        )
        """The same for texts that differ only in case, spaces, a final stop, or as 0,5 and .50."""
        meant = [
            token
            for before, token, after in _with_neighbours(tokens)
            if not _is_punctuation(before, token, after)
        ]
        self.sequence = [NAMES.get(token, token) for token in meant]
        """Its words, numbers and signs, without punctuation."""
        self.content = [
            token
            for _, token, after in _with_neighbours(self.sequence)
            # No article stands before a small word, a sign or the end: `bulb a is lit`.
            if token not in FILLERS or (token == "a" and (after in COMMON or not is_word(after)))
        ]
        self.parts = Counter(self.content)
        self.numbered = frozenset(
            (part, repeat) for part, count in self.parts.items() for repeat in range(count)
        )
        """`parts` as a set, which is quicker to compare."""
        self.formula = tuple(NAMES.get(token, token) for token in _formula(meant))
        """Its numbers and signs with their units and variables, in their order."""

    @property
    def shape(self) -> tuple[str, ...]:
        """The formula, with 0 for each number whose value is clear."""
        return tuple("0" if _CLEAR.fullmatch(each) else each for each in self.formula)


def is_number(token: str) -> bool:
    return token[:1].isdecimal()


def is_word(token: str) -> bool:
    return bool(token) and _is_letter(token[0])


def is_sign(token: str) -> bool:
    return bool(token) and not is_number(token) and not is_word(token)


def _is_letter(character: str) -> bool:
    """Vowel signs and accents are parts of their words."""
    return unicodedata.category(character)[0] in "LM"


def _tokens(text: str) -> Iterator[str]:
    text = re.sub(r"\d", lambda digit: str(int(digit[0])), text.replace("...", "…"))
    text = re.sub(r"(?<=[^\W\d]{2})([!?])[!?]+", r"\1", text)
    done = 0
    for found in _NUMBER.finditer(text):
        yield from _words_and_signs(text[done : found.start()])
        number, done = found[0].replace(" ", ""), found.end()
        before, after = text[: found.start()].rstrip()[-1:], text[done:].lstrip()[:1]
        is_pair = before in ("(", "[") and after in (")", "]")  # (2,10) is not (2,1)
        # 2,3,5 is a list.
        if (is_pair or number.count(",") > 1) and not _THOUSANDS.fullmatch(number):
            yield from map(decimal, re.split("(,)", number))
        else:
            yield decimal(number)
    yield from _words_and_signs(text[done:])


def _words_and_signs(text: str) -> Iterator[str]:
    for letters, run in groupby(text, _is_letter):
        part = "".join(run)
        yield from [part] if letters else part.replace(" ", "")


def _with_neighbours(tokens: Sequence[str]) -> Iterator[tuple[str, str, str]]:
    return zip(["", *tokens], tokens, [*tokens[1:], ""], strict=False)


def _is_punctuation(before: str, token: str, after: str) -> bool:
    beside_a_word = any(is_word(each) and len(each) > 1 for each in (before, after))
    return token in PAUSES or (token in PROSE and beside_a_word and not is_number(before))


def _formula(tokens: Sequence[str]) -> Iterator[str]:
    is_in = False
    for before, token, after in _with_neighbours(tokens):
        goes_on = before in UNIT_LINKS or token in UNIT_LINKS or token in UNIT_POWERS
        is_in = (is_in and goes_on) or _is_of_formula(before, token, after)
        if is_in:
            yield token


def _is_of_formula(before: str, token: str, after: str) -> bool:
    if token in ("-", ":"):  # between words they are mostly punctuation
        return not (is_word(before) and is_word(after) and len(after) > 2)
    return not is_word(token) or token in NAMES or _is_unit_or_variable(before, token, after)


def _is_unit_or_variable(before: str, word: str, after: str) -> bool:
    if is_number(before) and (word not in COMMON or not after):
        return True
    is_short = len(word) == 1 or (len(word) == 2 and word not in COMMON)
    return is_short and (is_sign(before) or is_sign(after))

"""Decides whether a child may see a model's hint. In doubt the teacher's hint is shown instead.

Nothing tells which part of a right answer is its result. So a hint may have no part of it that the
question does not have too, and none at all if the result may be in the question.

Nor may a hint have a new number where a right answer has one, most of another student's answer, a
link, or more than 300 characters.
"""

import re
import unicodedata
from collections.abc import Sequence, Set

from gaia_grpc.grading.marks import Marked, Question
from gaia_grpc.grading.text import COMMON, NUMBER_WORDS, ROOT_LETTERS, Text, share

MAX_HINT_CHARS = 300
GIVES_AWAY = 0.6
"""A hint may not have this share of the grams of a right answer, or of another student's."""
SHORT_WORDS = 3
"""In a reference of so few words, each may be the result, even one that the question has."""

_LINK = re.compile(r"://|\bwww\.|\w@\w|\w\.[a-z]{2,}\b|\d\.\d+\.\d+\.\d", re.IGNORECASE)
_UNSPACED = "\u0e00-\u0eff\u1000-\u109f\u1780-\u17ff\u3040-\u9fff\uac00-\ud7af"
"""In these scripts spaces do not end each word, so each letter counts as one."""
_WORD = re.compile(rf"\d+|[{_UNSPACED}]|(?:(?![{_UNSPACED}])[^\W\d_])+")
_CHOICE = re.compile(
    r"\b(?:or|oder|o|which|welche\w?|cual de)\b|"
    r"\A(?>.*?\ba[:).]).*\bb[:).]|\A(?>.*?\b1[:)]).*\b2[:)]",
    re.DOTALL,
)
_LARGER_NUMBER = re.compile(
    r"teen|\b(?:eleven|twel[vf]|(?:twen|thir|for|fif|six|seven|eigh|nine)t[yi]|hal[fb]|third|"
    r"quarter|dozen|elf|once|doce|trece|catorce|quince|dieci|veint|treinta|mil\b|mitad|medio)|"
    r"hundred|thousand|million|zwolf|zehn|zig\b|dreissig|hundert|tausend|viertel|drittel|"
    r"(?:cuar|cincu|ses|set|och|nov)enta|cien"
)


def checked_hint(hint: str, question: Question, examples: Sequence[Marked]) -> str:
    """Returns the hint if a child may see it. An empty one stands for the teacher's."""
    hint = " ".join(hint.split())
    if len(hint) > MAX_HINT_CHARS or not hint.isprintable() or _LINK.search(hint):
        return ""
    rights, grams = (*question.references, *question.rubric), Text(hint).grams
    secrets = (*rights, *(each.text for each in examples))
    if any(share(Text(each).grams, grams) >= GIVES_AWAY for each in secrets):
        return ""
    asked, told = _words(question.text), _words(hint)
    # Of a few choices, a hint can name the right one by its place, or rule out the others.
    if _CHOICE.search(_folded(question.text)):
        return ""
    if any(_roots(_words(each)) <= _roots(asked) for each in question.references):
        return ""
    return "" if any(_shows(_words(each), asked, told) for each in rights) else hint


def _shows(right: Set[str], asked: Set[str], told: Set[str]) -> bool:
    """Returns whether the words of a hint have a part of a right answer."""
    if numbers := set(filter(str.isdigit, right)):
        # Any new number may be the result in another form, as 50 % is 0.5.
        if set(filter(str.isdigit, told)) - (asked - numbers):
            return True
        if any(_LARGER_NUMBER.search(each) for each in told - asked):
            return True
    secret = _roots(right) - (_roots(asked) if len(right) > SHORT_WORDS else set())
    # Within a word too, for compounds.
    return any(
        root == word or (len(root) == ROOT_LETTERS and root in word)
        for root in secret
        for word in told
    )


def _roots(words: Set[str]) -> set[str]:
    return {each if each.isdigit() else each[:ROOT_LETTERS] for each in words}


def _words(text: str) -> set[str]:
    """Returns the words that carry meaning, and each run of digits."""
    return {NUMBER_WORDS.get(each, each) for each in _WORD.findall(_folded(text))} - COMMON


def _folded(text: str) -> str:
    """Returns the text without case and marks."""
    letters = unicodedata.normalize("NFKD", text).casefold()
    bare = "".join(each for each in letters if not unicodedata.category(each).startswith("M"))
    return unicodedata.normalize("NFC", bare)

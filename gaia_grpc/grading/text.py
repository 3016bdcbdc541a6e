"""What the embedded grader sees of a text: its words, letters, negations and numbers.

Case, accents, most signs and the endings of words are dropped; `exact.py` keeps them. The lists of
words are English, German and Spanish. A word that means something else in another of the three is
left out: `die`, `war`, `once`.
"""

import math
import re
import unicodedata
from collections.abc import Set
from itertools import pairwise

STEM_LETTERS = 5
GRAM_LETTERS = 4
ROOT_LETTERS = 4
"""`dense` and `density` have two stems, and one root."""


def _words(text: str) -> frozenset[str]:
    return frozenset(text.split())


COMMON = _words(
    "a an the is are was were be to of in on at it its and or that this they them will would i you "
    "he she we has have had do does did for with by as so because there "
    "der das dem des ein eine einen einem einer ist sind wird werden und oder dass weil sie er wir "
    "ich zu im von mit auf fur sich "
    "el la los las un una es esta estan y o que porque de del al en con por para se su lo"
)
NEGATIONS = _words(
    "no not never none nothing cannot without neither dont doesnt didnt isnt arent wasnt cant wont "
    "werent hasnt havent hadnt couldnt wouldnt shouldnt mustnt neednt aint "
    "nicht nichts nie niemals nein ohne weder kein keine keinen keinem keiner keines keins "
    "ni nunca nada nadie jamas tampoco sin ningun ninguna ninguno"
)
NUMBER_WORDS = {
    word: str(value)
    for language in (
        "zero one two three four five six seven eight nine ten",
        "null eins zwei drei vier funf sechs sieben acht neun zehn",
        "cero uno dos tres cuatro cinco seis siete ocho nueve diez",
    )
    for value, word in enumerate(language.split())
}

LOOK_ALIKES = str.maketrans(
    dict.fromkeys("\u2018\u2019\u00b4\u02bc`", "'")
    | dict.fromkeys("\u2010\u2011\u2012\u2013\u2014\N{MINUS SIGN}", "-")
    | {chr(0xFEE0 + code): chr(code) for code in range(0x21, 0x7F)}  # the full-width forms
)
"""What keyboards type for the same character."""
_SIGNS = str.maketrans(
    {"\N{MULTIPLICATION SIGN}": "*", "≠": " not "}
    # Else the normal form would make 21/2 of 2½, and 102 of 10².
    | {sign: f" {sign}" for sign in "¼½¾⅓⅔⅛"}
    | {sign: f"^{sign}" for sign in "²³⁴⁵⁶⁷⁸⁹"}
)
_ACCENT = re.compile("[\u0300-\u036f]")
_TOKEN = re.compile(
    r"(?P<number>(?:(?<![\w)])-)?(?:(?<![\w.])\.)?\d+(?:[.,/:\u2044]\d+)*)"
    r"|(?P<sign>[<>≤≥+*÷^])|[^\W\d_][\w{marks}]*".format(
        # `\w` lacks the vowel signs of Indic scripts, Thai and others, and would cut their words.
        marks="".join(
            each for each in map(chr, range(0x400, 0x3100)) if unicodedata.category(each)[0] == "M"
        )
    )
)
_DECIMAL = re.compile(r"(-?)(\d*)[.,](\d+)")


class Text:
    """A text, taken apart."""

    __slots__ = ("grams", "negations", "numbers", "pairs", "stems", "terms", "words")

    def __init__(self, text: str) -> None:
        tokens: list[str] = []
        stems: list[str] = []
        numbers: list[str] = []
        for found in _TOKEN.finditer(plain(text)):
            token = decimal(found[0]) if found["number"] else NUMBER_WORDS.get(found[0], found[0])
            tokens.append(token)
            stems.append(token[:STEM_LETTERS] if token[0].isalpha() else token)
            if not token[0].isalpha():
                numbers.append(token)
        line = f" {' '.join(tokens)} "
        self.stems = frozenset(stems)
        self.words = frozenset(s for s, t in zip(stems, tokens, strict=True) if t not in COMMON)
        """The stems that carry meaning."""
        self.terms = frozenset(tokens) - COMMON
        """The same words in full length."""
        self.pairs = frozenset(pairwise(stems))
        self.grams = frozenset(line[at : at + GRAM_LETTERS] for at in range(len(line) - 3))
        self.negations = sum(token in NEGATIONS for token in tokens)
        self.numbers = tuple(dict.fromkeys(numbers))
        """Numbers and signs of arithmetic, in the order in which they first occur."""


def share(whole: Set[object], part: Set[object]) -> float:
    """Returns the share of `whole` that `part` has too; 0 if `whole` is empty."""
    return len(whole & part) / len(whole) if whole else 0.0


def cosine(one: Set[object], other: Set[object]) -> float:
    """Returns how alike two sets are, from 0 to 1; 0 if one is empty."""
    return len(one & other) / math.sqrt(len(one) * len(other)) if one and other else 0.0


def plain(text: str) -> str:
    """Returns the text without case and accents."""
    folded = unicodedata.normalize("NFKD", text.translate(LOOK_ALIKES).translate(_SIGNS)).casefold()
    return _ACCENT.sub("", folded).replace("n't", " not")


def decimal(written: str) -> str:
    """Returns 0.5 for .5, 0,5 and 0.50. A fraction stays: reducing it may be the exercise."""
    found = _DECIMAL.fullmatch(written)
    if found is None:
        return written.replace("\u2044", "/")
    sign, whole, decimals = found.groups()
    if len(decimals) == 3 and whole.strip("0"):  # 1,500 is 1.5 or 1500, by the language
        return written
    return f"{sign}{whole or 0}.{decimals}".rstrip("0").removesuffix(".")

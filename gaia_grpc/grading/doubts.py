"""The rules of the embedded grader: where likeness to the known texts proves nothing.

Its models drop most signs, accents, endings, small words and the order of words. A rule speaks
against a verdict if the answer differs in one of these from the texts that the verdict rests on.

"Correct" is blocked if the answer:

- differs from the correct answers in its numbers, symbols, units, negations or accents;
- is a correct answer with one or two new words, one word replaced, or its words in another order;
- is a short correct answer with one word missing;
- contains any new word, where the question asks for a single word.

"Wrong" is blocked if the answer:

- contains a symbol that no known answer contains;
- differs from a known answer only in a symbol, a negation or an accent;
- may be the correct result in another format, such as `16,000`, `16k` or `10/2`;
- contains a new form of a short word from a reference, such as `density` for `dense`;
- contains new words, and resembles no wrong answer.
"""

from collections.abc import Sequence
from operator import ne
from typing import NamedTuple

from gaia_grpc.grading.exact import Exact, is_number, is_sign, is_word
from gaia_grpc.grading.marks import Question
from gaia_grpc.grading.text import ROOT_LETTERS, STEM_LETTERS, Text, cosine, plain, share

NEAR = 2
"""Two texts are near if they differ in at most so many words and signs."""
SHORT = 8
"""In a text of at most so many words and signs, each may be what was asked for."""
UNLIKE = 0.05
"""Texts with less likeness of their letters have nothing in common."""
SAME_WORDS, MIN_KEPT_OF_SAME, MIN_KEPT, MIN_PAIRS = 0.9, 0.8, 0.3, 5
"""For `_is_scrambled`."""


class Reading(NamedTuple):
    """A text as the models see it, and as it was written."""

    text: Text
    exact: Exact

    @classmethod
    def of(cls, text: str) -> Reading:
        return cls(Text(text), Exact(text))


class KnownTexts:
    """The references of a question, and the answers that its teacher has marked."""

    def __init__(self, question: Question, references: Sequence[Reading]) -> None:
        self._asked = Text(question.text)
        self._spelling_counts = question.spelling_counts
        self._references = references
        self._known = {each.exact.written: (each, True) for each in references}

    def add(self, reading: Reading, correct: bool) -> None:
        """Takes a mark. Of two for the same text, the later one holds."""
        self._known[reading.exact.written] = reading, correct

    def verdict_of(self, answer: Reading) -> bool | None:
        """Returns the verdict of equal texts: none for `co`, if `CO` is right and `Co` wrong."""
        if known := self._known.get(answer.exact.written):
            return known[1]
        verdicts = self._verdicts_of_equals(answer)
        return verdicts.pop() if len(verdicts) == 1 and not self._spelling_counts else None

    def speaks_against(self, answer: Reading, correct: bool) -> bool:
        """Whether a rule speaks against this verdict for an answer that has none yet."""
        right, wrong = self._marked(correct=True), self._marked(correct=False)
        if not right or self._verdicts_of_equals(answer):
            return True
        if correct:
            return self._spelling_counts or self._may_be_wrong(answer, right)
        return self._may_be_right(answer, right, wrong)

    def guess(self, answer: Reading, correct: bool) -> bool:
        """Returns the likelier verdict where none is shown: a result decides before the words."""
        right = self._marked(correct=True)
        results = [self._result(each) for each in right]
        if all(results):
            return self._result(answer) in results
        return correct and not _is_scrambled(answer.text, [each.text for each in right])

    def _marked(self, *, correct: bool) -> list[Reading]:
        return [each for each, verdict in self._known.values() if verdict == correct]

    def _verdicts_of_equals(self, answer: Reading) -> set[bool]:
        key = answer.exact.key
        return {verdict for each, verdict in self._known.values() if each.exact.key == key}

    def _may_be_wrong(self, answer: Reading, right: Sequence[Reading]) -> bool:
        text, exact = answer
        texts = [each.text for each in right]
        most_alike = max(texts, key=lambda each: (cosine(text.grams, each.grams), each.negations))
        return (
            text.negations != most_alike.negations
            or all(exact.formula != each.exact.formula for each in right)
            or self._turns_on_a_new_word(text, texts)
            or self._is_near_miss(exact, right)
            or _has_other_accents(exact, right)
            or _is_scrambled(text, texts)
        )

    def _may_be_right(
        self, answer: Reading, right: Sequence[Reading], wrong: Sequence[Reading]
    ) -> bool:
        exact, known = answer.exact, [*right, *wrong]
        results = [self._result(each) for each in right]
        if all(results) and self._result(answer) in results:
            return True  # `12` for `The area is 12 square metres.`
        if any(map(self._is_a_result, self._references)) and not _is_other(exact, right, wrong):
            return True
        new_signs = set(filter(is_sign, exact.formula)).difference(*(k.exact.parts for k in known))
        if new_signs or _has_other_accents(exact, known):
            return True
        if self._may_be_a_paraphrase(answer.text, right, wrong):
            return True
        if self._has_another_form(answer.text, known):
            return True
        nearest, changed = _nearest(exact, known)
        return len(changed) <= NEAR and (
            answer.text.negations != nearest.text.negations or any(map(is_sign, changed))
        )

    def _may_be_a_paraphrase(
        self, text: Text, right: Sequence[Reading], wrong: Sequence[Reading]
    ) -> bool:
        """Whether it has new words, and resembles no wrong answer."""
        rest = text.words.difference(self._asked.words, *(each.text.words for each in right))
        if not rest or any(rest & each.text.words for each in wrong):
            return False
        return all(cosine(text.grams, each.text.grams) < UNLIKE for each in wrong)

    def _has_another_form(self, text: Text, known: Sequence[Reading]) -> bool:
        """Whether the models miss a reference's word, because it stands in a new form.

        To them `density` is as far from `dense` as any other word.
        """
        unknown = text.words.difference(self._asked.words, *(each.text.words for each in known))
        new = [word for word in text.terms if word[:STEM_LETTERS] in unknown]
        seen = self._asked.words | text.words
        return any(
            _is_a_form(*sorted((word, other), key=len))
            for reference in self._references
            for word in reference.text.terms
            if word[:STEM_LETTERS] not in seen
            for other in new
        )

    def _result(self, reading: Reading) -> set[str]:
        """Returns its numbers without those that the question gives."""
        return set(reading.text.numbers) - set(self._asked.numbers)

    def _is_a_result(self, reference: Reading) -> bool:
        length = len(reference.exact.sequence)
        is_formula = 2 * len(reference.exact.formula) > length
        return is_formula or (length <= SHORT and bool(self._result(reference)))

    def _turns_on_a_new_word(self, text: Text, right: Sequence[Text]) -> bool:
        """Whether a word that no right answer has may decide, though all else is alike.

        It stands for one word of a right answer, as `more` for `less`. Or one word is asked for:
        then `Australia` and `Hungary or Austria` are very like `Austria`.
        """
        given = self._asked.terms
        own = text.terms - given
        if not own.difference(*(each.terms for each in right)):
            return False
        if any(len(each.text.terms - given) <= 1 for each in self._references):
            return True
        # For each right answer: how many of its words are missing, and how many are added.
        return min((len(r.terms - text.terms), len(own - r.terms)) for r in right) == (1, 1)

    def _is_near_miss(self, exact: Exact, right: Sequence[Reading]) -> bool:
        """Whether it is a right answer but for a small change that can turn its sense."""
        (_, nearest), changed = _nearest(exact, right)
        if not changed:
            return not any(_only_adds_fillers(exact, each.exact) for each in right)
        if len(changed) > NEAR:
            return False
        added = [each for each in changed if exact.parts[each] > nearest.parts[each]]
        missing = [each for each in changed if each not in added]
        is_short = len(nearest.sequence) <= SHORT
        if not missing:  # a new word may be `hardly`, or a negation in another language
            return not any(word in each.exact.parts for each in right for word in added)
        if not added:
            return is_short and len(missing) == 1
        in_its_place = sum(map(ne, exact.content, nearest.content, strict=False)) == 1
        return (in_its_place or is_short) and not self._is_same_word(added[0], missing[0])

    def _is_same_word(self, word: str, other: str) -> bool:
        """Whether one is the plural, or the references have `word` and a student misspelt it."""
        if min(len(word), len(other)) < 4 or word[:3] != other[:3]:
            return False
        known = {part for each in self._references for part in each.exact.parts}
        return f"{word}s" == other or f"{other}s" == word or (word in known and other not in known)


def _nearest(exact: Exact, known: Sequence[Reading]) -> tuple[Reading, list[str]]:
    """Returns the text with the fewest other words and signs, and those."""
    nearest = min(known, key=lambda each: len(exact.numbered ^ each.exact.numbered))
    return nearest, sorted(part for part, _ in exact.numbered ^ nearest.exact.numbered)


def _is_a_form(short: str, long: str) -> bool:
    """Whether a word that is too short to share its stem has an ending, other than the plural."""
    root = short.removesuffix("e")
    return len(root) == ROOT_LETTERS and len(long) > len(short) + 1 and long.startswith(root)


def _only_adds_fillers(one: Exact, other: Exact) -> bool:
    """Whether the order is the same, and no short text has `das` for `der`, or `are` for `is`."""
    fewer, more = sorted((set(one.sequence), set(other.sequence)), key=len)
    return one.content == other.content and (fewer <= more or len(more) > SHORT)


def _has_other_accents(exact: Exact, known: Sequence[Reading]) -> bool:
    """Whether a word is new, but a known one if accents are dropped."""
    # With the fillers, for `el` and `él`.
    words = {word for each in known for word in each.exact.sequence}
    new = set(exact.sequence) - words
    if all(map(str.isascii, words | new)):
        return False
    return not set(map(plain, new)).isdisjoint(map(plain, words))


def _is_other(exact: Exact, right: Sequence[Reading], wrong: Sequence[Reading]) -> bool:
    """Whether the result is clearly no right one, and not just written in another way.

    So it is if the teacher has marked it as wrong, or if only its one number differs.
    """
    if not exact.formula or any(exact.formula == each.exact.formula for each in right):
        return False
    words = set(filter(is_word, exact.parts))
    if words.difference(*(each.exact.parts for each in (*right, *wrong))):
        return False  # such as `negative`, `half` or `thousand`
    if any(exact.formula == each.exact.formula for each in wrong):
        return True
    numbers = list(filter(is_number, exact.formula))
    return len(numbers) == 1 and any(exact.shape == each.exact.shape for each in right)


def _is_scrambled(text: Text, rights: Sequence[Text]) -> bool:
    """Whether the text has the words of a right answer, but few of them beside their neighbours."""
    right = max(rights, key=lambda r: (cosine(text.stems, r.stems), len(text.pairs & r.pairs)))
    pairs = {pair for pair in text.pairs if right.stems.issuperset(pair)}
    kept = share(pairs, right.pairs)
    if pairs and cosine(text.stems, right.stems) >= SAME_WORDS:
        return kept < MIN_KEPT_OF_SAME
    return len(pairs) >= MIN_PAIRS and kept < MIN_KEPT

"""The embedded grader: compares words, and learns from the teacher's marks of one question.

It understands nothing. It works in three steps:

1. A logistic model compares the answer with the references.
2. Kernel ridge regression over the teacher's marks estimates how far step 1 is off for answers
   like this one. A second logistic model joins both with the likeness to right and wrong answers.
3. The rules of `doubts.py` withhold the verdict where likeness misleads.

It never learns from its own marks. `make fit-grader` fits the weights of both models.

An unsure proposal needs a probability of 80 %. For "wrong" it needs 87.5 %, until the teacher has
marked 5 answers.
"""

import json
import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cache
from operator import mul
from pathlib import Path

from gaia_grpc.grading.doubts import KnownTexts, Reading
from gaia_grpc.grading.marks import Mark, Marked, Question
from gaia_grpc.grading.text import Text, cosine, share

WEIGHTS_FILE = Path(__file__).with_name("weights.json")

SURE = 0.875
"""Smallest chance of a verdict that counts without the teacher."""
SHOWN = 0.8
"""Smallest chance of a verdict that a teacher is shown. Below it, under 80 % are confirmed."""
MIN_MARKS = 5
MIN_LIKENESS = 0.1
"""An answer with less likeness to every known text is something new."""
KERNEL_WIDTH = 0.5
OTHER_NEGATION = 0.7
"""Factor of the kernel if only one of two texts has a negation."""
RIDGE = 0.5


@dataclass(frozen=True, slots=True)
class Weights:
    """The weights of the two logistic models. The last of each is its constant."""

    references: Sequence[float]
    marks: Sequence[float]


@cache
def fitted_weights() -> Weights:
    """Returns the weights that come with GAIA."""
    saved = json.loads(WEIGHTS_FILE.read_text(encoding="utf-8"))
    return Weights(saved["references"], saved["marks"])


@dataclass(slots=True)
class _Answer:
    """A text, and the sums of its comparisons so far. A new mark adds one comparison."""

    reading: Reading
    own_words: frozenset[str]
    """Its words without those of the question."""
    reference_words: frozenset[str]
    logit: float = 0.0
    """Result of step 1."""
    solved: list[float] = field(default_factory=list)
    """Its kernel with each mark, solved by the Cholesky factor of the marks' kernel."""
    right_grams: float = 0.0
    wrong_grams: float = 0.0
    best_right_words: float = 0.0
    best_wrong_words: float = 0.0
    likeness: float = 0.0

    @property
    def text(self) -> Text:
        return self.reading.text


class EmbeddedGrader:
    """Grades the answers to one question."""

    def __init__(
        self, question: Question, marks: Iterable[Marked] = (), weights: Weights | None = None
    ) -> None:
        self._weights = weights or fitted_weights()
        self._asked = Text(question.text)
        references = [Reading.of(text) for text in question.references]
        # With one word that all texts share, two texts that have none of the others are alike.
        self._vocabulary = frozenset({""}).union(*(each.text.words for each in references))
        self._references = [self._new_answer(each) for each in references]
        self._known = KnownTexts(question, references)
        self._answers: dict[str, _Answer] = {}
        self._marks: list[tuple[_Answer, bool]] = []
        self._factor: list[list[float]] = []
        self._misses: list[float] = []
        """How far step 1 was off for each mark, solved like `_Answer.solved`."""
        for mark in marks:
            self.learn(mark)

    def learn(self, mark: Marked) -> None:
        """Takes one more mark of the teacher. Of two for the same text, the later one holds."""
        answer = self._compared(mark.text)
        row = [*answer.solved, math.sqrt(1 + RIDGE - _dot(answer.solved, answer.solved))]
        miss = mark.correct - _sigmoid(answer.logit)
        self._misses.append((miss - _dot(row, self._misses)) / row[-1])
        self._factor.append(row)
        self._marks.append((answer, mark.correct))
        self._known.add(answer.reading, mark.correct)

    def grade(self, text: str) -> Mark:
        """Returns the proposal for an answer."""
        answer = self._compared(text)
        if (known := self._known.verdict_of(answer.reading)) is not None:
            return Mark(known, sure=True, chance=float(known))
        chance = _sigmoid(_dot(self._weights.marks, self.mark_features(text)))
        correct, firmness = chance >= 0.5, max(chance, 1 - chance)
        has_learnt = len(self._marks) >= MIN_MARKS
        if (
            # Until it has seen the words that this teacher accepts, `wrong` is often a paraphrase.
            firmness < (SHOWN if correct or has_learnt else SURE)
            or answer.likeness < MIN_LIKENESS
            or self._known.speaks_against(answer.reading, correct)
        ):
            return Mark(self._known.guess(answer.reading, correct), sure=False)
        return Mark(correct, firmness >= SURE and has_learnt, chance)

    def reference_features(self, text: str) -> list[float]:
        """Returns the inputs of the first logistic model."""
        return self._against_references(self._compared(text))

    def mark_features(self, text: str) -> list[float]:
        """Returns the inputs of the second logistic model."""
        answer = self._compared(text)
        right = sum(correct for _, correct in self._marks)
        wrong = len(self._marks) - right
        return [
            answer.logit,
            _dot(answer.solved, self._misses),
            answer.logit * _dot(answer.solved, answer.solved),  # the variance that marks explain
            math.log((right + 1) / (wrong + 1)),
            answer.right_grams / (right + len(self._references)),
            answer.wrong_grams / max(wrong, 1),
            answer.best_right_words,
            answer.best_wrong_words,
            1.0,
        ]

    def _new_answer(self, reading: Reading) -> _Answer:
        words = reading.text.words
        return _Answer(reading, words - self._asked.words, (words | {""}) & self._vocabulary)

    def _compared(self, text: str) -> _Answer:
        """Returns the answer, compared with the references and all marks."""
        answer = self._answers.get(text)
        if answer is None:
            answer = self._answers[text] = self._new_answer(Reading.of(text))
            answer.logit = _dot(self._weights.references, self._against_references(answer))
            for reference in self._references:
                _compare(answer, reference, correct=True)
        for place in range(len(answer.solved), len(self._marks)):
            (other, correct), row = self._marks[place], self._factor[place]
            kernel = _kernel(answer, other, _compare(answer, other, correct))
            answer.solved.append((kernel - _dot(row, answer.solved)) / row[-1])
        return answer

    def _against_references(self, answer: _Answer) -> list[float]:
        text, references = answer.text, self._references
        best = max((each.text for each in references), key=lambda r: share(r.grams, text.grams))
        return [
            max(share(each.text.words, text.words) for each in references),
            max(share(each.own_words, text.words) for each in references),
            share(best.grams, text.grams),
            float(bool(text.negations) != bool(best.negations)),
            share(set(best.numbers), set(best.numbers) - set(text.numbers)),
            1.0,
        ]


def _compare(answer: _Answer, other: _Answer, correct: bool) -> float:
    """Adds a right or wrong text to the answer's sums, and returns the likeness of their grams."""
    mine, theirs = answer.text.grams, other.text.grams
    common = len(mine & theirs)
    covered = common / len(theirs) if common else 0.0
    likeness = common / math.sqrt(len(mine) * len(theirs)) if common else 0.0
    answer.likeness = max(answer.likeness, likeness)
    if correct:
        answer.right_grams += covered
        words = share(other.own_words, answer.own_words)
        answer.best_right_words = max(answer.best_right_words, words)
    else:
        answer.wrong_grams += covered
        words = share(answer.own_words, other.own_words)
        answer.best_wrong_words = max(answer.best_wrong_words, words)
    return likeness


def _kernel(one: _Answer, other: _Answer, grams: float) -> float:
    words = cosine(one.text.words, other.text.words)
    likeness = (grams + words + cosine(one.reference_words, other.reference_words)) / 3
    same_sign = bool(one.text.negations) == bool(other.text.negations)
    return math.exp((likeness - 1) / KERNEL_WIDTH) * (1.0 if same_sign else OTHER_NEGATION)


def _dot(one: Iterable[float], other: Iterable[float]) -> float:
    """Multiplies as many numbers as the shorter has."""
    total: float = sum(map(mul, one, other, strict=False))
    return total


def _sigmoid(logit: float) -> float:
    return (1 + math.tanh(logit / 2)) / 2

"""The input and the result of a grader."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple


class Marked(NamedTuple):
    """An answer with the teacher's verdict."""

    text: str
    correct: bool


@dataclass(frozen=True, slots=True)
class Question:
    """A question with at least one right answer."""

    text: str
    references: Sequence[str]
    rubric: Sequence[str] = ()
    """Points that a right answer makes; only language models use them."""
    spelling_counts: bool = False
    """Whether a text that differs in case, spaces or a final stop is another answer."""


@dataclass(frozen=True, slots=True)
class Mark:
    """A grader's proposal."""

    correct: bool
    sure: bool
    """Whether it may count without the teacher."""
    chance: float | None = None
    """Chance that the answer is correct, if the grader knows one.

    Without one, the embedded grader's verdict is a guess that no teacher is shown. It is reported
    all the same, so that it replaces an earlier proposal.
    """
    hint: str = ""
    points: Sequence[bool] = ()

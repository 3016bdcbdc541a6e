"""The hand-ins of a class on two days, and the figures that follow from them by hand."""

import itertools
import os
from collections import Counter
from dataclasses import dataclass, field

from tests.web.join.room import CHOICE, FREE, NUMBER, TEXT

QUESTIONS = dict(enumerate((CHOICE, NUMBER, TEXT, FREE), 1))
MOST_TRIES = {1: 1, 2: 5, 3: 5, 4: 1}
WHOLE_CLASS = (
    "Amelie", "Ben", "Carla", "Dario", "Elif", "Émile", "Finn", "Greta", "Hugo", "Ida", "Jonas",
    "Kofi", "Lena", "Łukasz", "Mia", "Milan", "Nora", "Omar", "Özlem", "Paul", "Quinn", "Rosa",
    "Sami", "Sofia", "Tariq", "Uma", "Vera", "Wim", "Yusuf", "Zoë",
)  # fmt: skip
"""In the order of an English page."""
HALF_CLASS = (
    "Amelie", "Ben", "Carla", "Dario", "Elif", "Émile", "Finn", "Greta", "Lena", "Łukasz", "Milan",
    "Özlem", "Tariq", "Yusuf", "Zoë",
)  # fmt: skip
"""It has each plan, and the same hard questions and usual wrong answers."""
LONG = bool(os.environ.get("GAIA_LONG"))
NAMES = WHOLE_CLASS if LONG else HALF_CLASS
SINKS, HIGHER, LOWER, SAME = CHOICE.choices
RIGHT = (HIGHER, "0.92", "0,92")
LIGHT, COLD, AIR = "It is lighter than as much water", "Because it is cold", "There is air in it"
PENGUINS, ICEBERGS = "Penguins push it up", "How deep icebergs go"
EVENING = {
    LIGHT: ("right", ""),
    COLD: ("wrong", "A cold stone sinks."),
    AIR: ("wrong", "Clear ice floats too."),
    PENGUINS: ("wrong", "Your glass has no penguin."),
}
"""The teacher's marks and words. Other texts stay unmarked."""
DRAFTS = {"Amelie": ICEBERGS, "Tariq": "half a thought"}
"""Typed for question 4 when the first lesson ends."""

# Nobody is wrong three times in a day: an alert would then depend on the speed of the machine.
USUAL = (
    ([(1, HIGHER), (2, "0.92"), (3, LIGHT), (4, "The salt")], []),
    ([(1, SINKS), (2, "92"), (2, "0,92"), (3, LIGHT)], [(4, "Dividing")]),
    ([(1, SINKS), (2, "0.92"), (3, COLD)], [(3, "Its density is lower"), (4, "Nothing")]),
    ([(1, HIGHER), (2, "92"), (2, "9.2")], [(2, "0.92"), (3, "It takes more room")]),
    ([(1, LOWER), (2, "9.2")], [(2, "92"), (2, "1.09")]),
    ([(1, SINKS)], [(2, "92"), (2, "0.92")]),
    ([(1, HIGHER), (2, "92"), (3, "No idea"), (4, "All of it")], [(2, "0,92")]),
)
PLANS = dict(zip(WHOLE_CLASS, itertools.cycle(USUAL))) | {
    "Amelie": ([(1, HIGHER), (2, "92"), (3, PENGUINS)], [(2, "0.92"), (4, ICEBERGS)]),
    "Lena": ([(2, "4.6"), (3, AIR)], [(2, "0.92")]),  # loses her phone
    "Tariq": ([(1, SINKS), (3, COLD)], [(3, "It weighs less")]),  # has the school's tablet
    "Zoë": ([], [(1, SAME)]),  # gets that tablet on the second day
    "Yusuf": ([], []),  # is absent
}
"""Each student's questions and texts, for each day."""


@dataclass
class Try:
    name: str
    day: int
    number: int
    text: str
    mark: str
    words: str = ""
    minute: int = 0
    """Of the cluster's clock. It is the one figure that the script can't know."""


def marks(tries: list[Try]) -> tuple[int, int]:
    """Returns how many are right, and how many wrong."""
    found = Counter(each.mark for each in tries)
    return found["right"], found["wrong"]


def percent(tries: list[Try]) -> str:
    right, wrong = marks(tries)
    return f"{int(100 * right / (right + wrong) + 0.5)}%" if right + wrong else ""


@dataclass
class Ledger:
    """All that has happened so far."""

    names: list[str] = field(default_factory=lambda: list(NAMES))
    day: int = 0
    log: list[Try] = field(default_factory=list)
    at: dict[str, int | None] = field(default_factory=dict)
    """The question of each student who is in; None while she is offline."""
    writing: set[str] = field(default_factory=set)

    def add(self, name: str, number: int, text: str) -> Try:
        mark = {3: "to mark", 4: "handed in"}.get(number, "right" if text in RIGHT else "wrong")
        words = QUESTIONS[number].hint if mark == "wrong" else ""
        self.log.append(Try(name, self.day, number, text, mark, words))
        self.at[name] = number
        return self.log[-1]

    def forget(self, name: str) -> None:
        self.names.remove(name)
        self.log = [each for each in self.log if each.name != name]
        del self.at[name]

    def tries(self, **wanted: object) -> list[Try]:
        return [each for each in self.log if wanted.items() <= vars(each).items()]

    def counted(self, **wanted: object) -> list[Try]:
        """Returns the last tries. Here none follows a right one."""
        return list({(each.name, each.number): each for each in self.tries(**wanted)}.values())

    def workers(self, **wanted: object) -> list[str]:
        return [name for name in self.names if self.tries(name=name, **wanted)]

    def hard(self) -> list[tuple[int, list[Try], int]]:
        """Returns each hard question, its wrong first tries, and the number of marked ones."""
        found = []
        for number in QUESTIONS:
            first = [self.tries(name=e, number=number)[0] for e in self.workers(number=number)]
            right, wrong = marks(first)
            if wrong >= max(5, right):
                found.append((number, [e for e in first if e.mark == "wrong"], right + wrong))
        return sorted(found, key=lambda each: -len(each[1]))

    def where(self, name: str) -> str:
        if name not in self.at:
            return "not in"
        if self.at[name] is None:
            return "offline"
        is_done = len(self.counted(name=name)) == len(QUESTIONS)
        return "done" if is_done else f"question {self.at[name]}"

    def who_is_in(self, *, with_done: bool = True) -> str:
        found = Counter(map(self.where, self.names))
        line = f"{len(self.at)} of {len(self.names)} are in"
        line += f" ({found['offline']} offline)" * bool(found["offline"])
        return line + f" · {found['done']} done" * bool(with_done and found["done"])

"""Counts the steps that a backtracking engine takes, and looks for texts on which they explode.

Python's own parser reads the pattern. Checkers that one can install know no possessive repeats,
ignore how a pattern is called, or judge by time. This is a search and no proof: for each repeat it
tries texts that reach it, feed it, and then make the match fail.
"""

import re
from functools import cache
from itertools import product
from re import _compiler, _parser

REPEATS = ("MAX_REPEAT", "MIN_REPEAT", "POSSESSIVE_REPEAT")
CHARACTERS = ("LITERAL", "NOT_LITERAL", "ANY", "IN")
ALPHABET = "1a A0.,-_/:!\n\t\0é"
BOUNDED = 300
"""A repeat up to this count is a constant factor. It is shortened, so that short texts show it."""
PUMPS = 12
MAX_STEPS = 300_000


class TooManyStepsError(Exception):
    pass


def _bounds(least, most):
    return min(least, 4), min(most, 4) if most <= BOUNDED else _parser.MAXREPEAT


class Machine:
    """A pattern as closures. Each takes a position, and returns the end of the match or None."""

    def __init__(self, pattern, flags=0):
        if isinstance(pattern, bytes):
            pattern, flags = pattern.decode("latin-1"), flags | re.ASCII
        self.tree = _parser.parse(pattern, flags)
        self.text, self.steps, self._groups = "", 0, {}
        self._tests, self._alphabet = {}, dict.fromkeys(ALPHABET)
        flags = self.tree.state.flags
        self._match = self._chain(self.tree, flags, lambda at: at)
        self._whole = self._chain(self.tree, flags, lambda at: at if at == len(self.text) else None)

    def run(self, text, mode):
        """Returns the first match's end. `mode` is match, fullmatch, search, or scan for all."""
        self.text, self.steps = text, 0
        if mode in ("match", "fullmatch"):
            return (self._match if mode == "match" else self._whole)(0)
        at, first = 0, None
        while at <= len(text) and (first is None or mode == "scan"):
            end = self._match(at)
            first, at = end if first is None else first, max(at + 1, end or 0)
        return first

    def _chain(self, nodes, flags, then):
        for node in reversed(list(nodes)):
            then = self._link(node, flags, then)
        return then

    def _link(self, node, flags, then):
        kind, value = node[0].name, node[1]
        if kind in (*CHARACTERS, "AT", "FAILURE"):
            return self._step(node, flags, then)
        if kind == "BRANCH":
            ways = [self._chain(each, flags, then) for each in value[1]]
            return lambda at: next((end for way in ways if (end := way(at)) is not None), None)
        if kind == "SUBPATTERN":
            number, more, fewer, nodes = value
            inner = self._chain(nodes, (flags | more) & ~fewer, self._mark((number, 1), then))
            return self._mark((number, 0), inner)
        if kind in ("MAX_REPEAT", "MIN_REPEAT"):
            return self._repeat(value, flags, then, kind == "MAX_REPEAT")
        if kind in ("POSSESSIVE_REPEAT", "ATOMIC_GROUP"):
            nodes = value if kind == "ATOMIC_GROUP" else [(_parser.MAX_REPEAT, value)]
            once = self._chain(nodes, flags, lambda at: at)
            return lambda at: None if (end := once(at)) is None else then(end)
        if kind in ("ASSERT", "ASSERT_NOT"):
            look, wanted = self._chain(value[1], flags, lambda at: at), kind == "ASSERT"
            back = value[1].getwidth()[0] if value[0] < 0 else 0
            return lambda at: (
                then(at) if (at >= back and look(at - back) is not None) == wanted else None
            )
        assert kind == "GROUPREF", f"{kind} is not known here"

        def again(at):
            known = self.text[self._groups.get((value, 0), 0) : self._groups.get((value, 1), 0)]
            self.steps += len(known)
            return then(at + len(known)) if self.text.startswith(known, at) else None

        return again

    def _mark(self, key, then):
        return lambda at: self._groups.update({key: at}) or then(at)

    def _step(self, node, flags, then):
        """The real engine judges each single character and anchor."""
        if id(node) not in self._tests:
            alone = _parser.SubPattern(_parser.State(), [node])
            self._tests[id(node)] = _compiler.compile(alone, flags).match
        for kind, value in node[1] if node[0].name == "IN" else [node]:
            if kind.name in ("LITERAL", "NOT_LITERAL", "RANGE"):
                self._alphabet[chr(value[0] if kind.name == "RANGE" else value)] = None
        test, width = self._tests[id(node)], node[0].name != "AT"

        def step(at):
            self.steps += 1
            if self.steps > MAX_STEPS:
                raise TooManyStepsError
            return then(at + width) if test(self.text, at) else None

        return step

    def _repeat(self, value, flags, then, is_greedy):
        (least, most), rounds = _bounds(*value[:2]), []

        def go_on(at, count=0):
            if not is_greedy and count >= least and (end := then(at)) is not None:
                return end
            if count < most:
                rounds.append((at, count + 1))
                end = body(at)
                rounds.pop()
                if end is not None:
                    return end
            return then(at) if is_greedy and count >= least else None

        def after(at):
            start, count = rounds.pop()
            end = then(at) if at == start else go_on(at, count)
            rounds.append((start, count))
            return end

        body = self._chain(value[2], flags, after)
        return go_on

    # --- texts to try

    def attacks(self):
        """Returns triples of a start, a part to repeat, and an end."""
        kinds = {}
        for each in self._alphabet:  # one of the characters that the pattern treats alike
            kinds.setdefault(tuple(bool(test(each)) for test in self._tests.values()), each)
        self._alphabet = [*kinds.values()]
        found = []
        for start, body in self._loops(self.tree, ""):
            feeds = [each for each in self._samples(body) if each]
            pumps = [*feeds, start, *(start + each for each in feeds[:4])]
            pumps += [one + other for one, other in product(feeds[:3], repeat=2) if one < other]
            pumps += self._samples(self.tree)[:2]
            refused = [each for each in self._alphabet if each not in feeds][:1]
            found += product([start], filter(None, pumps), ["", "\n\0!", *refused])
        return dict.fromkeys(found)

    def _loops(self, nodes, start):
        """Yields the body of each unbounded repeat, after a text that leads to it."""
        for node in nodes:
            if node[0].name in REPEATS and node[1][1] > BOUNDED:
                yield start, node[1][2]
            for inner in _parts(node):
                yield from self._loops(inner, start)
            start += self._samples([node])[0]

    def _samples(self, nodes):
        """Returns a short text that matches, and those that differ from it at one node."""
        choices = [self._choices(each) or [""] for each in nodes]
        usual = [each[0] for each in choices]
        varied = [
            "".join([*usual[:place], other, *usual[place + 1 :]])
            for place, each in enumerate(choices)
            for other in each[1:]
        ]
        return [*dict.fromkeys(["".join(usual), *varied])][:16]

    def _choices(self, node):
        kind = node[0].name
        if kind in CHARACTERS:
            return [*filter(self._tests[id(node)], self._alphabet)]
        if kind == "ASSERT_NOT" or (kind == "ASSERT" and node[1][0] > 0):
            return []
        inner = [text for each in _parts(node) for text in self._samples(each)]
        if kind in REPEATS:
            least = _bounds(*node[1][:2])[0]
            return [each * least for each in inner] if least else ["", *inner]
        return inner


def _parts(node):
    kind, value = node[0].name, node[1]
    if kind in (*REPEATS, "SUBPATTERN", "ASSERT", "ASSERT_NOT"):
        return [value[-1]]
    return value[1] if kind == "BRANCH" else [value] * (kind == "ATOMIC_GROUP")


@cache
def slow_text(pattern, flags, mode):
    """Returns how to make a text on which the steps grow faster than its length, or nothing."""
    machine = Machine(pattern, flags)
    for start, pump, end in machine.attacks():
        try:
            if not _grows(machine, mode, start, pump, end):
                continue
        except TooManyStepsError:
            pass
        return f"{start!r} + {pump!r} * n + {end!r}"
    return ""


def _grows(machine, mode, start, pump, end):
    def steps(count):
        machine.run(start + pump * count + end, mode)
        return machine.steps

    first = steps(PUMPS)
    if first < PUMPS**2 / 2:
        return False
    second = steps(2 * PUMPS)
    # In a line, the same number of pumps adds the same number of steps.
    return second > 2 * first and steps(3 * PUMPS) - 2 * second + first >= PUMPS**2 / 4

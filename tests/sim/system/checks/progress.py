"""Checks that nobody waits for too long while a majority works."""

import math
from collections import Counter
from contextlib import contextmanager
from typing import NamedTuple

from tests.sim.system.kernel import KERNEL

EVERYBODY = "everybody"
SETTLES = "cluster settles"
"""This wait ends only after all others."""


class Wait(NamedTuple):
    began_s: float
    who: str
    timer_s: float
    calls: int
    margin_s: float


class Progress:
    """A wait counts from its own start, or from the last start or end of a fault."""

    def __init__(self, timeline, plan):
        self.excused = Counter()
        """Peers with a fault, or `EVERYBODY`."""
        self.longest = Counter()
        """The longest wait of each kind, as a share of the limit."""
        self.quiet_since_s = math.inf
        self._timeline, self._plan = timeline, plan
        self._waits = {}
        self._changed_s = 0.0

    def begin(self, kind, subject, who="", *, timer_s=0, calls=0, margin_s=0):
        """In a quiet period, it may take `timer_s` and the time of so many `calls`, if given.

        `margin_s` raises the general limit. Unlike `timer_s`, it lets no fault begin sooner.
        """
        self._waits.setdefault((kind, subject), Wait(KERNEL.now, who, timer_s, calls, margin_s))

    def extend(self, kind, subject, timer_s):
        """Lets an open wait take so much longer."""
        if wait := self._waits.get((kind, subject)):
            self._waits[kind, subject] = wait._replace(timer_s=wait.timer_s + timer_s)

    def end(self, kind, subject):
        if wait := self._waits.pop((kind, subject), None):
            self._check_strictly(kind, subject, wait)
            self._timeline.counts[kind] += 1

    def forget(self):
        self._waits.clear()

    def subjects(self, kind):
        return [subject for each, subject in self._waits if each == kind]

    @contextmanager
    def of(self, kind, subject, who="", **limits):
        self.begin(kind, subject, who, **limits)
        try:
            yield
        finally:
            self.end(kind, subject)

    @contextmanager
    def during_fault(self, *excused):
        self._changed_s = KERNEL.now
        self.excused.update(excused)
        yield
        self.excused.subtract(excused)
        self._changed_s = KERNEL.now

    def has_waits_from_before(self, at_s):
        waits = [wait for (kind, _), wait in self._waits.items() if kind != SETTLES]
        return any(at.began_s + at.timer_s < at_s and not self.excused[at.who] for at in waits)

    def check(self):
        for (kind, subject), wait in self._waits.items():
            self._check_strictly(kind, subject, wait)
            if not (self.excused[EVERYBODY] or self.excused[wait.who]):
                self._check_limit(kind, subject, wait, self._plan.max_wait_s + wait.margin_s)

    def _check_strictly(self, kind, subject, wait):
        if wait.calls and wait.began_s >= self.quiet_since_s:
            limit_s = wait.calls * self._plan.call_s
            self._check_limit(f"{kind}, without a fault", subject, wait, limit_s)

    def _check_limit(self, kind, subject, wait, limit_s):
        waited_s = KERNEL.now - max(wait.began_s, self._changed_s) - wait.timer_s
        self.longest[kind] = max(self.longest[kind], waited_s / limit_s)
        if waited_s > limit_s:
            text = f"{kind}: {subject} has waited for {waited_s:.2f} s, since {wait.began_s:.3f}"
            self._timeline.fail(text)

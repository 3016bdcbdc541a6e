"""Checks that nobody waits for too long while a majority works."""

from collections import Counter
from contextlib import contextmanager

from tests.sim.system.kernel import KERNEL

EVERYBODY = "everybody"


class Progress:
    """A wait counts from its own start, or from the last start or end of a fault."""

    def __init__(self, timeline, max_wait_s):
        self.excused = Counter()
        """Peers with a fault, or `EVERYBODY`."""
        self.longest = Counter()
        """The longest wait of each kind, as a share of the limit."""
        self._timeline, self._max_wait_s = timeline, max_wait_s
        self._waits = {}
        self._changed_s = 0.0

    def begin(self, kind, subject, who=""):
        self._waits.setdefault((kind, subject), (KERNEL.now, who))

    def end(self, kind, subject):
        if self._waits.pop((kind, subject), None):
            self._timeline.counts[kind] += 1

    def subjects(self, kind):
        return [subject for each, subject in self._waits if each == kind]

    @contextmanager
    def of(self, kind, subject, who=""):
        self.begin(kind, subject, who)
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
        return any(began < at_s and not self.excused[who] for began, who in self._waits.values())

    def check(self):
        for (kind, subject), (began_s, who) in self._waits.items():
            if not (self.excused[EVERYBODY] or self.excused[who]):
                waited_s = KERNEL.now - max(began_s, self._changed_s)
                self.longest[kind] = max(self.longest[kind], waited_s / self._max_wait_s)
                if waited_s > self._max_wait_s:
                    text = f"{kind}: {subject} has waited for {waited_s:.0f} s, since {began_s:.3f}"
                    self._timeline.fail(text)

"""The one queue in which calls of metrics wait for the log, and its one rule for overtaking.

**A call never passes an earlier one with the same student, source or timeline.** These are its
subjects. A window stays in the classroom of its last batch, a source's later epoch makes an earlier
one too old, and a timeline's clock makes earlier batches late.

Apart from that, urgent calls pass those that may wait. So when the peers fall behind, the backlog
grows here and not in the log, where a request for help would wait behind it.

A command may be lost, or its entry may leave batches. So its subjects are reserved until it ends.
"""

from collections import OrderedDict
from collections.abc import Collection, Hashable, Iterable
from itertools import count, islice
from typing import Protocol

from gaia.metrics.v1 import metrics_pb2


class HasSubjects(Hashable, Protocol):
    subjects: frozenset[str]


def subjects_of(batches: Iterable[metrics_pb2.MetricBatch]) -> frozenset[str]:
    """Equal ids of two kinds count as one subject, which only keeps more calls in order."""
    found: set[str] = set()
    for batch in batches:
        found.update((batch.student_id, batch.source_id, batch.timeline_id))
    found.discard("")
    return frozenset(found)


class _Lane[Call: HasSubjects]:
    def __init__(self) -> None:
        self.calls: OrderedDict[Call, int] = OrderedDict()
        """In the order of their turns, each with the number of its arrival."""
        self.by_subject: dict[str, OrderedDict[Call, None]] = {}
        """In the order that must be kept."""

    def add(self, call: Call, number: int) -> None:
        self.calls[call] = number
        for subject in call.subjects:
            if (others := self.by_subject.get(subject)) is None:
                self.by_subject[subject] = others = OrderedDict()
            others[call] = None

    def discard(self, call: Call) -> None:
        if self.calls.pop(call, None) is not None:
            for subject in call.subjects:
                del (others := self.by_subject[subject])[call]
                if not others:
                    del self.by_subject[subject]


class Backlog[Call: HasSubjects]:
    """The waiting calls of one peer; not thread-safe."""

    def __init__(self) -> None:
        self._urgent: _Lane[Call] = _Lane()
        self._patient: _Lane[Call] = _Lane()
        """A call here has no later one with a common subject in the other lane."""
        self._numbers = count()
        self._reserved: dict[str, object] = {}
        """The command that has batches of each subject."""

    def __len__(self) -> int:
        return len(self._urgent.calls) + len(self._patient.calls)

    @property
    def urgent(self) -> Iterable[Call]:
        return self._urgent.calls

    @property
    def patient(self) -> Collection[Call]:
        """The calls that may wait."""
        return self._patient.calls

    def patient_of(self, subject: str, limit: int) -> list[Call]:
        """Returns a subject's first calls that may wait, in their order."""
        return list(islice(self._patient.by_subject.get(subject, ()), limit))

    def add(self, call: Call, *, may_wait: bool) -> None:
        if may_wait or self._patient.calls:
            self._patient.add(call, next(self._numbers))
            if not may_wait:
                self.hurry(call)
        else:
            self._urgent.add(call, next(self._numbers))

    def discard(self, call: Call) -> None:
        self._urgent.discard(call)
        self._patient.discard(call)

    def hurry(self, call: Call) -> None:
        """Makes a call that may wait urgent, with all that it must not pass."""
        lane = self._patient
        if call not in lane.calls:
            return
        found = [(lane.calls[call], call)]
        lane.discard(call)
        for number, later in found:  # the list grows
            for subject in later.subjects:
                while others := lane.by_subject.get(subject):
                    if lane.calls[first := next(iter(others))] > number:
                        break
                    found.append((lane.calls[first], first))
                    lane.discard(first)
        for number, each in sorted(found):
            self._urgent.add(each, number)

    def may_go(self, call: Call, command: object) -> bool:
        """Returns whether batches of a waiting call would pass no others in this command."""
        urgent, patient = self._urgent.by_subject, self._patient.by_subject
        for subject in call.subjects:
            if self._reserved.get(subject, command) is not command:
                return False
            if next(iter(urgent.get(subject) or patient[subject])) is not call:
                return False
        return True

    def reserve(self, call: Call, command: object) -> None:
        """Notes that the command has batches of this call."""
        self._reserved.update(dict.fromkeys(call.subjects, command))

    def release(self, calls: Iterable[Call]) -> None:
        """Notes the end of the command that had batches of these calls."""
        for call in calls:
            for subject in call.subjects:
                self._reserved.pop(subject, None)

    def put_back(self, call: Call) -> None:
        """Makes a call the first of all, since an entry has left batches of it."""
        self.discard(call)
        lane = self._urgent
        lane.add(call, next(self._numbers))
        lane.calls.move_to_end(call, last=False)
        for subject in call.subjects:
            lane.by_subject[subject].move_to_end(call, last=False)

    def let_others_go_first(self, call: Call) -> None:
        """Gives a call the last turn. Those that must not pass it still wait for it."""
        for lane in (self._urgent, self._patient):
            if call in lane.calls:
                lane.calls.move_to_end(call)

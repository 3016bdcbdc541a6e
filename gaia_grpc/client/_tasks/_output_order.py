"""Lets a replay write the output of concurrent steps in the order of the earlier run.

A replayed step returns at once, but its words may have stood between those of others. So each part
of them is written when the output has reached that part's stored offset. An offset may never be
reached, as after a change of code. The step then writes the rest when it returns.
"""

import threading
from collections import deque
from collections.abc import Callable, Sequence

from gaia_grpc.client._tasks._step_effects import StepEffects, open_effects

Sink = Callable[[bytes, bool], None]
"""Gets the next bytes, and whether an earlier run has written them."""


class StoredOutput:
    """The part of a replayed step's output that this run has not written yet."""

    def __init__(self, data: bytes, spans: Sequence[int]) -> None:
        """`spans` are those of `StepEffects`. A stored journal may have none."""
        self.steps_around = open_effects.get()
        self.parts: deque[tuple[int, bytes]] = deque() if spans else deque([(-1, data)])
        offset = start = 0
        for gap, size in zip(spans[::2], spans[1::2], strict=True):
            self.parts.append((offset + gap, data[start : start + size]))
            offset, start = offset + gap + size, start + size


class OutputOrder:
    """Any thread may call it. The sink is an argument, since a field would make a cycle."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._size = 0
        self._expected: dict[int, list[StoredOutput]] = {}
        """By the offset of their next part. Steps from before and after a crash may share one."""

    def write(self, data: bytes, sink: Sink) -> None:
        with self._lock:
            while due := self._expected.get(self._size):
                self._repeat_part(due[0], sink)
            sink(data, False)
            self._note(data, open_effects.get())

    def expect(self, stored: StoredOutput) -> None:
        """The function has called this step."""
        with self._lock:
            self._list(stored)

    def forget(self, stored: StoredOutput) -> None:
        with self._lock:
            self._unlist(stored)

    def repeat(self, stored: StoredOutput, sink: Sink) -> None:
        """Writes the rest of it, and the parts of other steps that stood in between."""
        with self._lock:
            while stored.parts:
                self._repeat_part(self._expected.get(self._size, [stored])[0], sink)

    def _list(self, stored: StoredOutput) -> None:
        if stored.parts:
            self._expected.setdefault(stored.parts[0][0], []).append(stored)

    def _unlist(self, stored: StoredOutput) -> None:
        if stored.parts and stored in self._expected.get(offset := stored.parts[0][0], ()):
            self._expected[offset].remove(stored)
            if not self._expected[offset]:
                del self._expected[offset]

    def _repeat_part(self, stored: StoredOutput, sink: Sink) -> None:
        self._unlist(stored)
        _, data = stored.parts.popleft()
        self._list(stored)
        sink(data, True)
        self._note(data, stored.steps_around)

    def _note(self, data: bytes, steps: Sequence[StepEffects]) -> None:
        for each in steps if data else ():
            each.add_output(data, self._size)
        self._size += len(data)

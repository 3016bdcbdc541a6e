"""Lets calls of metrics that nobody waits for (`may_wait`) rest, and then go on together.

Devices that send one after the other would pay for a round of the log each. And code that runs once
after each sleep takes several times as long as in a row. So such calls rest until `SHARE_S` after
the last ones went, and are then checked, packed and proposed together. They were admitted before:
each has its own caller and deadline, and a peer that stops waits for them.

Any other call goes at once, and takes along only those of its own sender, which it must not pass.
One portion is under way at a time. So when the peers fall behind, the backlog grows here and not in
the log, where a request for help would wait behind it.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Sequence
from contextvars import Context, copy_context
from functools import partial

from gaia_grpc.common.expiries import Expiries
from gaia_grpc.errors import OverloadedError
from gaia_grpc.services.metrics.time_slices import TimeSlices
from gaia_grpc.services.open_call import OpenCall
from gaia_grpc.services.port.deadlines import LEAST_TIMEOUT_S

SHARE_S = 0.1
PORTION = 100
"""So many calls are worth a round of their own."""
LOOK_S = 0.01
"""Between looks whether the last portion is done."""
LEAST_TIME_S = 0.5
MAX_BYTES = 8 << 10
"""A call with less time, or a larger one, does not rest. Resting calls don't count at the gate."""
RETRY_MS = 1_000

Sender = tuple[str, str]
"""A connection, and the `sender_id` of a program that forwards the batches of others."""
Held = tuple[OpenCall, float, Context]
"""A call, the end of its time, and the variables that name its caller."""


class Sharing:
    """The resting calls of one peer."""

    def __init__(
        self, submit: Callable[[OpenCall, float], None], slices: TimeSlices, max_resting: int
    ) -> None:
        """`submit` gets each call with the seconds that it has left."""
        self.resting = 0
        self._submit = submit
        self._slices = slices
        self._max_resting = max_resting
        self._held: dict[Sender, list[Held]] = {}
        self._portion: list[Held] = []
        self._expiries = Expiries()
        self._until_s = 0.0
        self._timer: asyncio.TimerHandle | None = None

    def add(self, calls: Sequence[OpenCall], connection: str, timeout_s: float) -> None:
        """Takes the calls of the running caller. None rests for more than half of its time."""
        ends_s, variables = time.monotonic() + timeout_s, copy_context()
        going: list[Held] = []
        for call in calls:
            request = call.request
            sender = connection, request.sender_id
            if not request.may_wait or timeout_s < LEAST_TIME_S or request.ByteSize() > MAX_BYTES:
                if sender in self._held:
                    going += self._take(sender)
                going.append((call, ends_s, variables))
            elif self.resting >= self._max_resting:
                text = f"{self.resting} calls with metrics are waiting at this peer"
                call.end(OverloadedError(text, retry_after_ms=RETRY_MS))
            else:
                self._held.setdefault(sender, []).append((call, ends_s, variables))
                self._expiries.add(call, timeout_s / 2, partial(self._wake_sender, sender))
                self.resting += 1
        self._go(going)
        if self.resting and (self._timer is None or self.resting >= PORTION):
            self._look()

    def wake(self, connection: str) -> None:
        """Ends the rest of the calls of a connection."""
        for sender in [each for each in self._held if each[0] == connection]:
            self._wake_sender(sender)

    def _wake_sender(self, sender: Sender) -> None:
        self._go(self._take(sender))

    def _look(self) -> None:
        """Lets the oldest calls go if their time has come, and plans the next look."""
        while self._portion and self._portion[-1][0].has_ended:
            self._portion.pop()
        now_s = time.monotonic()
        is_due = self.resting >= PORTION or now_s + LOOK_S / 2 >= self._until_s
        if self.resting and is_due and not self._portion:
            while self._held and len(self._portion) < PORTION:
                self._portion += self._take(next(iter(self._held)))
            self._until_s = now_s if self.resting else now_s + SHARE_S
            self._go(self._portion[:])
        if self.resting and self._timer is None:
            wait_s = max(self._until_s - now_s, LOOK_S)
            self._timer = asyncio.get_running_loop().call_later(wait_s, self._on_timer)

    def _on_timer(self) -> None:
        self._timer = None
        self._look()

    def _take(self, sender: Sender) -> list[Held]:
        calls = self._held.pop(sender)
        self.resting -= len(calls)
        for call, _, _ in calls:
            self._expiries.remove(call)
        return calls

    def _go(self, calls: Sequence[Held]) -> None:
        if calls:
            self._slices.run(partial(self._submit_all, calls))

    def _submit_all(self, calls: Sequence[Held]) -> None:
        now_s = time.monotonic()
        for call, ends_s, variables in calls:
            try:
                if not call.has_ended:
                    variables.run(self._submit, call, max(ends_s - now_s, LEAST_TIMEOUT_S))
            except Exception as error:
                call.end(error)

"""Decides how much of the event loop's time a snapshot may take.

A snapshot slows every call down. That is worthwhile only while the log grows quickly, because the
log can't be shortened before the snapshot is complete.

    the log                                    share of the loop
    grows quickly, beyond `GENTLE_GROWTH`      up to a half (the snapshot hurries)
    grows quickly, below that                  a fifth
    grows slowly                               a sixteenth, so that most calls meet no slice
    does not grow                              a fifth

The log's size stays bounded: beyond `GENTLE_GROWTH`, each further `QUICK_GROWTH` makes the snapshot
hurry for `QUICK_MS`. So a snapshot that needs to hurry for 20 s is complete before the log has
grown by 45 % of its limit, unless the log grows so quickly that the snapshot hurries all the time.
"""

SLICE_S, MAX_SLICE_S = 0.001, 0.010
HURRIED_PAUSE_S = 0.001
GENTLE_PAUSE_S = 0.004
LONG_PAUSE_S = 0.015
GENTLE_GROWTH = 0.25
QUICK_GROWTH = 0.01
"""Both are shares of the log's limit."""
QUICK_MS = 1_000
"""After each `QUICK_GROWTH`, the log counts as growing quickly for this time."""
IDLE_MS = 100
"""Without a new entry for this time, the log does not grow."""


class Pacing:
    """The slices of one snapshot, and the pauses between them."""

    def __init__(self, *, is_awaited: bool) -> None:
        self.is_awaited = is_awaited
        """Whether somebody waits for the snapshot, which then always hurries."""
        self._growth = 0.0
        self._counted_growth = 0.0
        self._quick_ms = 0
        self._idle_ms = IDLE_MS

    @property
    def _hurries(self) -> bool:
        return self.is_awaited or (self._quick_ms > 0 and self._growth >= GENTLE_GROWTH)

    def slice_s(self, paused_s: float) -> float:
        """Returns the length of the slice after a pause that really took `paused_s`.

        On an overloaded loop each pause lasts a long iteration. With slices of a fixed length, the
        snapshot would fall ever further behind, and the log would fill the memory.
        """
        return min(max(paused_s / 2, SLICE_S), MAX_SLICE_S) if self._hurries else SLICE_S

    @property
    def pause_s(self) -> float:
        if self._hurries:
            return HURRIED_PAUSE_S
        return GENTLE_PAUSE_S if self._quick_ms or self._idle_ms >= IDLE_MS else LONG_PAUSE_S

    def on_tick(self, growth: float, tick_ms: int) -> None:
        """Takes the log's growth since the snapshot began, as a share of the log's limit."""
        self._idle_ms = 0 if growth > self._growth else self._idle_ms + tick_ms
        self._growth = growth
        self._quick_ms = max(0, self._quick_ms - tick_ms)
        if growth >= self._counted_growth + QUICK_GROWTH:
            self._counted_growth = growth
            self._quick_ms = QUICK_MS

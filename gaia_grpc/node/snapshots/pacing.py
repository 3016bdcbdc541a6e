"""Decides how much of the event loop's time a snapshot may take.

A snapshot that hurries slows every call down. That is worthwhile only while the log grows quickly,
because the log can't be shortened before the snapshot is complete.

The log's size stays bounded: beyond `GENTLE_GROWTH`, each further `HURRY_GROWTH` makes the snapshot
hurry for `HURRY_MS`. So a snapshot that would hurry for 20 s is complete before the log has grown
by 45 % of its limit, unless the log grows so quickly that the snapshot hurries all the time.
"""

from __future__ import annotations

HURRIED_PAUSE_S = 0.001
GENTLE_PAUSE_S = 0.004
GENTLE_GROWTH = 0.25
HURRY_GROWTH = 0.01
"""Both are shares of the log's limit."""
HURRY_MS = 1_000


class Pacing:
    """The pauses between the slices of one snapshot."""

    def __init__(self, *, is_awaited: bool) -> None:
        self.is_awaited = is_awaited
        """Whether somebody waits for the snapshot, which then always hurries."""
        self._hurry_from = GENTLE_GROWTH
        self._hurry_ms = 0

    @property
    def pause_s(self) -> float:
        return HURRIED_PAUSE_S if self.is_awaited or self._hurry_ms else GENTLE_PAUSE_S

    def on_tick(self, growth: float, tick_ms: int) -> None:
        """Takes the log's growth since the snapshot began, as a share of the log's limit."""
        self._hurry_ms = max(0, self._hurry_ms - tick_ms)
        if growth >= self._hurry_from:
            self._hurry_from = growth + HURRY_GROWTH
            self._hurry_ms = HURRY_MS

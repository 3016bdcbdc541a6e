"""Decides when a peer cleans its files of data that has left the state.

A cleaning takes a snapshot of the whole state, and any teacher can cause one. So:

- A cleaning that is needed begins after a bounded time. Later deletions don't postpone it.
- After a cleaning, a peer pauses for `PAUSE_MS`, or `SPACING` times as long as a snapshot takes.
  All deletions of that time share the next one.
- No two peers begin together. Their turns go by the wall clock, which they share also while the
  log is idle. It only chooses a place in a round, so a wrong clock prevents no cleaning.
"""

DELAY_MS = 1_000
"""Lets followers get the deletion's entry, or they would need the snapshot."""
PAUSE_MS = 30_000
SPACING = 10
ROUND_MS = 6_000
"""Each peer has one turn in this time, which doubles until the peers' snapshots fit into it."""


class Cleaning:
    """The times of one peer's cleanings. `now_ms` is any monotonic time."""

    def __init__(self, delay_ms: int, round_ms: int) -> None:
        self.delay_ms = delay_ms
        """Least time from the need for a cleaning to its beginning."""
        self.takes_ms = 0
        """How long a cleaning is expected to take."""
        self._round_ms = round_ms
        self._due_ms: int | None = None
        self._paused_until_ms = 0

    def is_due(self, now_ms: int, wall_ms: int, place: float | None) -> bool:
        """Call it while a cleaning is needed and none runs. For `place`, see `rota.place_of`."""
        if self._due_ms is None:
            self._due_ms = max(now_ms + self.delay_ms, self._paused_until_ms)
            if place is not None:
                self._due_ms += self._until_turn_ms(wall_ms + self._due_ms - now_ms, place)
        return now_ms >= self._due_ms

    def give_up_turn(self) -> None:
        """Notes that no cleaning is needed, or that a snapshot runs which may replace it."""
        self._due_ms = None

    def pause(self, now_ms: int) -> None:
        """Notes that a cleaning has ended, well or not."""
        self._due_ms = None
        self._paused_until_ms = now_ms + max(PAUSE_MS, SPACING * self.takes_ms)

    def _until_turn_ms(self, wall_ms: int, place: float) -> int:
        shortest_ms = round_ms = self._round_ms
        while round_ms < SPACING * self.takes_ms:
            round_ms *= 2
        # Peers may differ in their round. So each also keeps its place in the shortest one.
        turn_ms = int(place * round_ms) // shortest_ms * shortest_ms + round(place * shortest_ms)
        return (turn_ms - wall_ms) % round_ms

"""Longer timeouts after false alarms and failed elections.

On an overloaded machine a leader may be silent for longer than an election timeout, although it is
alive. Each election then costs more work than it saves, and the next one follows soon. So a peer
that was wrong about a silence waits several times as long, until there was no false alarm for some
minutes. A dead process is found by its broken connection (`peer_lost`), which takes no longer.

An election needs round trips and writes of unknown duration. So each failed one doubles the time
for the next, until a leader has committed an entry: a majority that can commit can also elect.

By default, the failure of the leader's machine or network is detected after 0.3 to 0.5 s. After a
false alarm, that takes up to eight times as long.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from gaia_grpc.raft.types import NodeId

STEP = 4
MOST = 8
MAX_BACKOFF = 16
CALM_TIMEOUTS = 300
"""After so many election timeouts without a false alarm, the wait is halved: two minutes."""


@dataclass(slots=True)
class Patience:
    """`factor` multiplies the election timeout of a peer that follows a leader or is one."""

    factor: int = 1
    backoff: int = 1
    """Multiplies the timeouts of an election, and a new leader's time for its first commit."""
    _suspects: Sequence[NodeId] = ()
    _ticks: int = 0
    """Since the last alarm, or since the factor was halved."""

    def suspect(self, silent: Sequence[NodeId]) -> None:
        """Notes that these peers were silent for too long."""
        self._suspects = silent
        self._ticks = 0

    def heard(self, from_node: NodeId) -> None:
        """Notes a message: if its sender was just suspected, the alarm was false."""
        if from_node in self._suspects:
            self._suspects = ()
            self.factor = min(self.factor * STEP, MOST)

    def keep(self) -> None:
        """Notes a silence that half of the factor would not have covered."""
        self._ticks = 0

    def election_failed(self) -> None:
        self.backoff = min(2 * self.backoff, MAX_BACKOFF)

    def tick(self, timeout_ticks: int) -> None:
        """Forgets a suspicion after one election timeout, and false alarms after some minutes."""
        self._ticks += 1
        if self._ticks >= timeout_ticks:
            self._suspects = ()
        if self.factor > 1 and self._ticks >= CALM_TIMEOUTS * timeout_ticks:
            self.factor //= 2
            self._ticks = 0

"""Log time at a replica, which stamps its own entries.

Every replica has a clock of its own. Apply takes the highest stamp, so a slow or paused one changes
nothing. No clock runs far past the last entry: while the servers of the stream don't answer, log
time stands still. It catches up by the replica's and the servers' wall clocks.
"""

import asyncio
from collections.abc import Callable, Sequence

from gaia.command.v1 import command_pb2

from gaia_grpc.config import StreamConfig
from gaia_grpc.node.api import Applied
from gaia_grpc.node.clock import Clock, LogClock
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.loop.pending import Proposal
from gaia_grpc.node.loop.real_time import Clocks
from gaia_grpc.node.stream.api import LogStream

ADVANCE_TIME = command_pb2.Command(advance_time=command_pb2.AdvanceTime()).SerializeToString()
TURN_MS = 100


async def read_clocks(
    stream: LogStream, clock: Clock, other_leads_ms: Callable[[], Sequence[int]]
) -> Clocks:
    """Returns two clocks that must both have reached a time: the own one, and that of the others.

    The latter is the server's, unless most replicas show an earlier time: a server may share this
    replica's machine, and with it a wrong clock.
    """
    server_ms = await stream.wall_ms()
    leads_ms = [server_ms - clock.wall_ms()] if server_ms else []
    if others_ms := other_leads_ms():
        replicas_ms = sorted([0, *others_ms])
        leads_ms.append(replicas_ms[(len(replicas_ms) - 1) // 2])
    if not leads_ms:
        return Clocks((0,), 1)
    return Clocks((0, min(leads_ms)), 2, is_one_machine=not others_ms)


class ReplicaTime:
    """Appends AdvanceTime when it is due, or when the log was silent. Replicas take turns."""

    def __init__(
        self,
        applier: Applier,
        clock: Clock,
        config: StreamConfig,
        propose: Callable[[bytes], Proposal],
        rank: Callable[[], int],
    ) -> None:
        """`rank` returns how many living replicas come before this one.

        Each waits `TURN_MS` longer than the one before it. Two at once do no harm: the second finds
        nothing due.
        """
        self._applier = applier
        self._clock = LogClock(clock)
        self._config = config
        self._propose = propose
        self._rank = rank
        self._pending = False

    def now_ms(self) -> int:
        """Returns the log time for the next entry."""
        applied_ms = self._applier.machine.stamp_ms
        now_ms = self._clock.advance_ms(applied_ms + self._config.ahead_ms)
        if now_ms < applied_ms:
            self._clock.start(applied_ms)
        return max(now_ms, applied_ms)

    def on_tick(self, *, is_probe: bool) -> None:
        """Proposes AdvanceTime if it is needed; one at a time.

        A probe is needed at once: nothing else shows when the servers answer again.
        """
        now_ms = self.now_ms()
        if self._pending:
            return
        machine, config = self._applier.machine, self._config
        due_ms = machine.next_due_ms()
        needed_ms = machine.stamp_ms + config.silence_ms
        if due_ms is not None:
            needed_ms = min(needed_ms, due_ms)
        needed_ms = min(needed_ms + TURN_MS * self._rank(), machine.stamp_ms + config.ahead_ms)
        if is_probe or now_ms >= needed_ms:
            self._pending = True
            self._propose(ADVANCE_TIME).future.add_done_callback(self._advanced)

    def _advanced(self, future: asyncio.Future[Applied]) -> None:
        self._pending = False
        if not future.cancelled():
            future.exception()  # the next tick proposes another one

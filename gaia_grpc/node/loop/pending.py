"""Commands and reads that wait at a leader until the next turn."""

import asyncio
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass
from typing import Protocol

from gaia_grpc.common.expiries import Expiries
from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import GaiaError, OutcomeUnknownError, OverloadedError
from gaia_grpc.node.api import Applied
from gaia_grpc.raft.effects import ReadId

RETRY_AFTER_MS = 50
_FRAME_OVERHEAD_BYTES = 64 << 10

ReadFuture = asyncio.Future[tuple[int, int]]


def max_command_size_bytes(limits: LimitsConfig) -> int:
    """Returns the size that one frame between peers can hold, but at most twice a client's message.

    Peers stand still while they receive a command. For one of 60 MB that is longer than an election
    timeout.
    """
    return min(
        limits.peer_max_message_size_bytes - _FRAME_OVERHEAD_BYTES,
        2 * limits.max_message_size_bytes,
    )


class Waiting(Protocol):
    """The part of a future that an entry of the log needs."""

    def done(self) -> bool: ...

    def set_result(self, applied: Applied, /) -> None: ...

    def set_exception(self, error: Exception, /) -> None: ...


@dataclass(slots=True)
class Proposal:
    """One command for the log. Once it is `admitted`, only the log decides its outcome."""

    command: bytes
    future: asyncio.Future[Applied]
    admitted: bool = False


def limit_wait(
    proposal: Proposal, expiries: Expiries, timeout_s: float, not_applied: Callable[[], GaiaError]
) -> asyncio.Future[Applied]:
    """Returns the future of the outcome, which after the timeout has what is known.

    That is `OutcomeUnknownError` once the command may have reached the log, else `not_applied`.
    """
    future = proposal.future

    def expire() -> None:
        if not future.done():
            unknown = OutcomeUnknownError("not committed in time")
            future.set_exception(unknown if proposal.admitted else not_applied())

    expiries.add(future, timeout_s, expire)
    future.add_done_callback(expiries.remove)
    return future


def ignore_outcome(future: asyncio.Future[Applied]) -> None:
    """The callback for an entry that nobody awaits. It keeps asyncio from logging its error."""
    if not future.cancelled():
        future.exception()


class ProposalQueue:
    """Commands collected between two turns."""

    def __init__(self) -> None:
        self._proposals: deque[Proposal] = deque()
        self.size_bytes = 0

    def __len__(self) -> int:
        return len(self._proposals)

    def put(self, command: bytes, future: asyncio.Future[Applied] | None = None) -> Proposal:
        proposal = Proposal(command, future or asyncio.get_running_loop().create_future())
        self._proposals.append(proposal)
        self.size_bytes += len(command)
        return proposal

    def take(self) -> list[Proposal]:
        """Empties the queue, and returns the commands whose callers still wait, in order."""
        taken = [proposal for proposal in self._proposals if not proposal.future.done()]
        self._proposals.clear()
        self.size_bytes = 0
        return taken

    def refuse(self, error: Callable[[], GaiaError]) -> None:
        """Ends all waits with an error.

        Each caller gets an error object of its own. A shared one would collect the tracebacks of
        all.
        """
        for proposal in self.take():
            proposal.future.set_exception(error())


class ReadQueue:
    """Reads collected for the next round, and those whose round is under way."""

    def __init__(self, peer_uuid: str, boot: int, max_reads: int) -> None:
        self._peer_uuid = peer_uuid
        self._boot = boot
        self._max_reads = max_reads
        self._rounds = 0
        self._gathered: list[ReadFuture] = []
        self._under_way: dict[ReadId, list[ReadFuture]] = {}
        self._count = 0

    def __len__(self) -> int:
        """Number of all waiting reads, at most `max_reads`."""
        return self._count

    def put(self) -> ReadFuture:
        """Queues a read; raises `OverloadedError`."""
        if self._count >= self._max_reads:
            raise OverloadedError("too many reads are waiting", retry_after_ms=RETRY_AFTER_MS)
        future: ReadFuture = asyncio.get_running_loop().create_future()
        self._gathered.append(future)
        self._count += 1
        return future

    def has_gathered(self) -> bool:
        return bool(self._gathered)

    def has_round_under_way(self) -> bool:
        return bool(self._under_way)

    def start_round(self) -> ReadId:
        """Gives all collected reads one id."""
        self._rounds += 1
        read_id = ReadId(self._peer_uuid, self._boot, self._rounds)
        self._under_way[read_id], self._gathered = self._gathered, []
        return read_id

    def grant(self, read_id: ReadId, index: int, elapsed_ms: int) -> None:
        """Lets the reads of a round be served from `index` on."""
        for future in self._end(read_id):
            future.set_result((index, elapsed_ms))

    def drop(self, read_id: ReadId, error: Callable[[], GaiaError]) -> None:
        """Ends the reads of a round with an error: they must be requested again."""
        for future in self._end(read_id):
            future.set_exception(error())

    def drop_gathered(self, error: Callable[[], GaiaError]) -> None:
        """Ends the reads that are in no round yet: another peer must answer them."""
        gathered, self._gathered = self._gathered, []
        self._count -= len(gathered)
        for future in gathered:
            if not future.done():
                future.set_exception(error())

    def drop_all(self, error: Callable[[], GaiaError]) -> None:
        """Ends all reads with an error."""
        self.drop_gathered(error)
        for read_id in list(self._under_way):
            self.drop(read_id, error)

    def _end(self, read_id: ReadId) -> list[ReadFuture]:
        futures = self._under_way.pop(read_id, [])
        self._count -= len(futures)
        return [future for future in futures if not future.done()]

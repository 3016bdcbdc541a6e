"""Sends a large command to the log in pieces, between the commands of others.

As one entry, it would hold up all that comes after it: a follower on a slow line has that only once
it has every byte of the entry. Few pieces are in the log at a time, so another command waits for
little. The state machine puts the pieces together (`add_piece`).

A few large commands take turns, and the others wait in order. If all took turns, a backlog would
make all of them late, and their retries would add to it. For the same reason, new ones are refused
while the backlog is long.

The last piece decides. If one before it fails, the command is not applied. Once begun, a command is
sent to its end even if its caller is gone: a repeated request then finds its outcome.

A command is never applied in part: a new leader's first entry drops all pieces of the previous
leader (`state/requests/pieces.py`). On JetStream, `node/stream/pieces.py` sends them one at a time.
"""

import asyncio
from collections import deque
from collections.abc import Callable

from gaia.command.v1 import command_pb2

from gaia_grpc.errors import GaiaError, OverloadedError
from gaia_grpc.node.api import Applied
from gaia_grpc.node.loop.applier import ProposalDroppedError
from gaia_grpc.node.loop.pending import Proposal
from gaia_grpc.node.memory_limit import memory_limit_bytes

PIECE_BYTES = 128 << 10
MAX_PIECES_UNDER_WAY = 8
"""Pieces in the log that are not applied yet, of all commands together."""
MAX_COMMANDS_UNDER_WAY = 8
MAX_BACKLOG_S = 1.5
"""Well below the 5 s after which a client sends its request again."""
BACKLOG_RETRY_AFTER_MS = 2_000
"""Long, since each retry carries all its bytes again."""
MEMORY_SHARE = 48
"""The backlog may have one part in so many of the peer's memory. A call keeps about six copies."""


class LargeCommands:
    """The commands that one leader sends in pieces."""

    def __init__(self, propose: Callable[[bytes], Proposal]) -> None:
        """`propose` queues an entry for the log; it raises if the peer is stopping."""
        self.size_bytes = 0
        """Bytes of the commands that are not applied yet."""
        self._max_size_bytes = memory_limit_bytes() // MEMORY_SHARE
        self._propose = propose
        self._room = asyncio.Semaphore(MAX_PIECES_UNDER_WAY)
        self._turns = asyncio.Semaphore(MAX_COMMANDS_UNDER_WAY)
        self._began_s: dict[int, float] = {}
        """When each unfinished command arrived, oldest first."""
        self._last_number = 0
        self._sending: dict[int, asyncio.Task[None]] = {}

    def put(self, command: bytes) -> Proposal:
        """Begins to send a command; its future ends like that of any other.

        Raises `OverloadedError`.
        """
        loop = asyncio.get_running_loop()
        if self._is_behind(loop.time()) or self.size_bytes > self._max_size_bytes:
            raise OverloadedError(
                f"{len(self._sending)} large writes are waiting",
                retry_after_ms=BACKLOG_RETRY_AFTER_MS,
            )
        proposal = Proposal(command, loop.create_future())
        self._last_number += 1
        number = self._last_number
        self.size_bytes += len(command)
        self._began_s[number] = loop.time()
        name = f"large-command-{number}"
        task = self._sending[number] = loop.create_task(self._in_turn(number, proposal), name=name)
        task.add_done_callback(lambda _: self._ended(number, proposal))
        return proposal

    def _is_behind(self, now_s: float) -> bool:
        """Whether a new command would wait for a turn, and the present ones are slow.

        The time of a turn counts too. If a command outlasts its caller's attempt, the retry puts
        all its bytes into the log again.
        """
        if len(self._began_s) < MAX_COMMANDS_UNDER_WAY:
            return False
        return now_s - next(iter(self._began_s.values())) > MAX_BACKLOG_S

    async def _in_turn(self, number: int, proposal: Proposal) -> None:
        async with self._turns:
            await self._send(number, proposal)

    def _ended(self, number: int, proposal: Proposal) -> None:
        task = self._sending.pop(number)
        del self._began_s[number]
        self.size_bytes -= len(proposal.command)
        if task.cancelled():
            proposal.future.cancel()
        elif (error := task.exception()) is not None:
            if isinstance(error, GaiaError | ProposalDroppedError):
                error.__traceback__ = None  # its frames hold the command, and futures that hold it
            if not proposal.future.done():
                proposal.future.set_exception(error)

    async def _send(self, number: int, proposal: Proposal) -> None:
        command = proposal.command
        under_way: deque[asyncio.Future[Applied]] = deque()
        term = 0
        for position, start in enumerate(range(0, len(command), PIECE_BYTES)):
            await self._room.acquire()
            if position == 0 and proposal.future.done():
                self._room.release()
                return  # the caller is gone before it began
            proposal.admitted = True
            try:
                while under_way and under_way[0].done():
                    term = _term_of(under_way.popleft().result(), term)
                piece = command_pb2.AddPiece(
                    number=number,
                    position=position,
                    data=command[start : start + PIECE_BYTES],
                    last=start + PIECE_BYTES >= len(command),
                    oldest_number=next(iter(self._sending)),
                )
                future = self._propose(
                    command_pb2.Command(add_piece=piece).SerializeToString()
                ).future
            except BaseException:
                self._room.release()
                raise
            future.add_done_callback(self._piece_ended)
            under_way.append(future)
        for future in under_way:
            applied = await future
            term = _term_of(applied, term)
        if not proposal.future.done():
            proposal.future.set_result(applied)

    def _piece_ended(self, future: asyncio.Future[Applied]) -> None:
        self._room.release()
        if not future.cancelled():
            future.exception()  # retrieved, as only the first error of a command counts


def _term_of(applied: Applied, term: int) -> int:
    """Returns the term of a piece. All pieces need the same one: a new term drops the earlier."""
    if term not in (0, applied.term):
        raise ProposalDroppedError
    return applied.term

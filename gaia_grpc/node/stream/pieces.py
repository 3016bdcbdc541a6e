"""Sends a large command to the stream in pieces, as `node/loop/large_commands.py` does for Raft.

The state machine expects the pieces of one leader, in order. A stream has many senders, and may
lose or reorder entries. So a command is numbered by the index of an entry that is its own, and each
piece waits until the one before it is applied. The state machine drops all pieces at an entry that
is skipped; the command then begins again.
"""

import asyncio
from collections.abc import Callable

from gaia.command.v1 import command_pb2

from gaia_grpc.node.api import Applied
from gaia_grpc.node.loop.large_commands import PIECE_BYTES, LargeCommands
from gaia_grpc.node.loop.pending import Proposal
from gaia_grpc.node.stream.api import LogStream
from gaia_grpc.node.stream.replica_time import ADVANCE_TIME

MAX_AGE_ENTRIES = 100_000
"""A command that began so many entries ago has lost its replica. The next one drops its pieces."""
_OVERHEAD_BYTES = 512
"""Room for the other fields of a piece, and for the stamp of a command."""
_MIN_PIECE_BYTES = 1_024
_MIN_PAUSE_S = 0.05
_MAX_PAUSE_S = 2.0


class StreamPieces(LargeCommands):
    """The commands that one replica sends in pieces."""

    def __init__(self, propose: Callable[[bytes], Proposal], stream: LogStream) -> None:
        super().__init__(propose)
        self._stream = stream
        self._numbering = asyncio.Lock()

    @property
    def piece_bytes(self) -> int:
        """The largest command that goes whole, and the size of the pieces of a larger one."""
        fits = self._stream.max_entry_size_bytes - _OVERHEAD_BYTES
        return max(_MIN_PIECE_BYTES, min(PIECE_BYTES, fits))

    async def _send(self, number: int, proposal: Proposal) -> None:
        pause_s = _MIN_PAUSE_S
        while not proposal.future.done():
            applied = await self._send_once(proposal)
            if applied is None:
                await asyncio.sleep(pause_s)
                pause_s = min(2 * pause_s, _MAX_PAUSE_S)
            elif not proposal.future.done():
                proposal.future.set_result(applied)

    async def _send_once(self, proposal: Proposal) -> Applied | None:
        """Returns the outcome of the command; None if it was not applied."""
        async with self._numbering:  # two of these in one entry would get the same number
            applied = await self._propose(ADVANCE_TIME).future
        if proposal.future.done():
            return None  # the caller is gone before it began
        proposal.admitted = True
        command, number, size_bytes = proposal.command, applied.index, self.piece_bytes
        for position, start in enumerate(range(0, len(command), size_bytes)):
            piece = command_pb2.AddPiece(
                number=number,
                position=position,
                data=command[start : start + size_bytes],
                last=start + size_bytes >= len(command),
                oldest_number=number - MAX_AGE_ENTRIES,
            )
            async with self._room:
                data = command_pb2.Command(add_piece=piece).SerializeToString()
                applied = await self._propose(data).future
            if command_pb2.CommandResult.FromString(applied.result).refusal.reason == "PIECES_LOST":
                return None
        return applied

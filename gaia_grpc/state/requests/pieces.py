"""Large commands that arrive in pieces, so that other writes need not wait for all of their bytes.

Nothing happens until the last piece: then the machine applies the whole command at once. The leader
that sent a piece also sends the rest. So all pieces are dropped when another leader begins, and
those of a command that its leader gave up when the next piece comes. Their memory is thus bounded
by what one leader accepts at a time.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final

from gaia.command.v1 import command_pb2

from gaia_grpc.state.base.context import CommandHandler, QueryHandler
from gaia_grpc.state.base.refusal import FAILED_PRECONDITION, refused
from gaia_grpc.state.base.snapshot import Part, Section

NO_QUERIES: Final[Mapping[str, QueryHandler]] = {}


class PieceTable:
    """The pieces of commands that are not complete yet, by the number of the command."""

    def __init__(self) -> None:
        self._pieces: dict[int, list[bytes]] = {}
        self._whole: bytes | None = None
        self.commands: Mapping[str, CommandHandler] = {"add_piece": self.add}
        self.queries = NO_QUERIES
        self.parts: Sequence[Part] = (Section("piece", self._freeze, self._load),)

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def add(self, body: command_pb2.AddPiece) -> command_pb2.CommandResult:
        """Keeps a piece. After the last one, `take_whole` returns the command."""
        for number in [number for number in self._pieces if number < body.oldest_number]:
            del self._pieces[number]
        pieces = self._pieces.setdefault(body.number, [])
        if len(pieces) != body.position:
            del self._pieces[body.number]
            raise refused(
                FAILED_PRECONDITION,
                "PIECES_LOST",
                f"piece {body.position} of a command came after {len(pieces)} pieces",
                transient=True,
            )
        pieces.append(body.data)
        self._whole = b"".join(self._pieces.pop(body.number)) if body.last else None
        return command_pb2.CommandResult(done=command_pb2.Done())

    def take_whole(self) -> bytes | None:
        """Returns the command that the last piece has completed, once."""
        whole, self._whole = self._whole, None
        return whole

    def clear(self) -> None:
        """Drops all pieces: their leader sends no more."""
        self._pieces.clear()

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # The pieces themselves never change, so a list of them is a copy.
        kept = [
            (number, position, data)
            for number, pieces in sorted(self._pieces.items())
            for position, data in enumerate(pieces)
        ]
        return (
            command_pb2.AddPiece(number=number, position=position, data=data).SerializeToString(
                deterministic=True
            )
            for number, position, data in kept
        )

    def _load(self, data: bytes) -> None:
        self.add(command_pb2.AddPiece.FromString(data))

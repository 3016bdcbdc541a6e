"""The error of an entry that can't be applied.

Operators send its message to developers, so it holds nothing from users. That rules out the text of
the original exception: a `KeyError` quotes its key, which may be a student's name.
"""

from enum import Enum, auto

from gaia_grpc.errors import InvariantError


class Stage(Enum):
    """The part of apply that failed."""

    DECODING = auto()
    COMMAND = auto()
    ERASING = auto()


class ApplyError(InvariantError):
    """An entry can't be applied. `__cause__` is the original exception, and is not for logs."""

    def __init__(
        self,
        message: str,
        stage: Stage,
        command: str = "unknown",
        *,
        sender: str = "",
        timer: tuple[str, int | str] | None = None,
    ) -> None:
        super().__init__(message)
        self.stage = stage
        self.command = command
        """Name of the command; in a shared entry, of the one that failed."""
        self.sender = sender
        """Its principal, or else its client id. It may name a person."""
        self.timer = timer
        """Kind and key of the timer that failed. A key that is text may name a person."""

    @property
    def timer_text(self) -> str:
        """The timer as a log may show it; empty if none failed."""
        if self.timer is None:
            return ""
        kind, key = self.timer
        return f"{kind}:{key}" if isinstance(key, int) else kind


def command_failed(
    index: int,
    name: str,
    sender: str,
    error: Exception,
    timer: tuple[str, int | str] | None = None,
) -> ApplyError:
    """Returns the error for an exception in a command, or in a timer that it fired."""
    message = f"applying entry {index} ({name}) failed: {_safe_text(error)}"
    return ApplyError(message, Stage.COMMAND, name, sender=sender, timer=timer)


def erasing_failed(index: int, name: str, error: Exception) -> ApplyError:
    """Returns the error for an exception in the erasing that follows a command."""
    message = f"erasing after entry {index} failed: {_safe_text(error)}"
    return ApplyError(message, Stage.ERASING, name)


def _safe_text(error: Exception) -> str:
    # The texts of the state's own invariants hold only numbers and names from the code.
    return error.message if isinstance(error, InvariantError) else type(error).__name__

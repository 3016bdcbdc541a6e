"""The counters that a worker shows to its program."""

from dataclasses import dataclass, field


@dataclass(slots=True)
class WorkerCounters:
    """Counters of one worker."""

    busy: int = 0
    """Handlers that run now, those with a lost claim included."""
    claimed: int = 0
    completed: int = 0
    failed: int = 0
    """Attempts that the worker reported as failed."""
    released: int = 0
    """Tasks that went back to the queue; such attempts do not count."""
    lost: int = 0
    """Attempts that lost their claim: cancelled, expired, or the session failed."""
    extended: int = 0
    registrations: int = 0
    errors: list[str] = field(default_factory=list)
    """The latest errors of calls, at most 20, oldest first."""
    abandoned: int = 0
    """Handlers that still run although their claim has ended. They have no slot."""

    def note(self, error: BaseException | str) -> None:
        """Adds an error to `errors`."""
        text = error if isinstance(error, str) else f"{type(error).__name__}: {error}"
        self.errors = [*self.errors[-19:], text]

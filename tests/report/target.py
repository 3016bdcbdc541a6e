"""One sentence that must hold, and what shows that it does."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Target:
    """Shown by tests, by a figure of `make bench`, or by a command."""

    text: str
    tests: tuple[str, ...] = ()
    """Names of test functions; `*` stands for any text. All must pass."""
    value: str = ""
    """A value that one of the tests records (`record_property`)."""
    case: str = ""
    """A case of `make bench`."""
    figure: str = ""
    """Begin of the name of one of its figures."""
    beside: tuple[tuple[str, str, str], ...] = ()
    """Figures that are told with it, without a limit: words, case, and begin of the name."""
    command: str = ""
    """It must end with 0. If there is a limit, the last number that it prints is the value."""
    limit: float | None = None
    """By default the required value of the figure."""
    bound: float | None = None
    """A value that is still good enough."""
    unit: str = ""
    at_least: bool = False
    """Whether higher values are better."""
    reason: str = ""
    """Why it is so, if one may expect something else."""

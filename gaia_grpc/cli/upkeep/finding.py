"""The result of one check."""

from dataclasses import dataclass

from gaia_grpc.cli.output import printable


@dataclass(frozen=True, slots=True)
class Finding:
    """`text` says how it is or, unless `well`, what to do.

    A `warning` deserves a look, but may be as intended: it is `well`, so the exit code stays 0.
    """

    subject: str
    well: bool
    text: str
    warning: bool = False

    def line(self) -> str:
        mark = "warn" if self.warning else "ok" if self.well else "FIX"
        return f"{mark:4} {printable(f'{self.subject}: {self.text}')}"

"""The output and cost of a durable step. Its claim reports both to every step that is running."""

from contextvars import ContextVar
from dataclasses import dataclass, field


@dataclass
class StepEffects:
    output: bytearray = field(default_factory=bytearray)
    costs: list[float] = field(default_factory=list)
    spans: tuple[()] | list[int] = ()
    """Its place in the run's output: a number of other bytes, of its own, and so on."""
    end: int = 0
    """The offset in the run's output at which its last write has ended."""

    def add_output(self, data: bytes, offset: int) -> None:
        if not self.spans:
            self.spans = [offset, len(data)]
        elif offset == self.end:
            self.spans[-1] += len(data)
        else:
            self.spans += offset - self.end, len(data)
        self.output += data
        self.end = offset + len(data)


open_effects: ContextVar[tuple[StepEffects, ...]] = ContextVar("gaia_effects", default=())
"""Those of the running step and of the steps around it."""

"""The kinds of tasks and flows in a mix. A kind is also the task's type."""

from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random
from typing import NamedTuple

from gaia_grpc.state.tasks.record import Task

TICK_MS = 10_000
"""The length of each claim."""
TICKS = 180
INTERVAL_MS = 60_000
"""The default of task.ageing_interval."""
ROOT_KINDS = ("scan", "poll", "night", "sync", "nest", "stopped")
KINDS_WITH_ROUNDS = ("loop", "chat", "batches", "restless", "host")


class Turn(NamedTuple):
    """What a flow starts before it leaves its worker: a map, a wait, or both."""

    child_kind: str = ""
    child_count: int = 0
    wait_ms: int | None = None
    """A wait of 0 has ended before the flow leaves its worker."""
    continues: bool = False
    """Whether it then continues as new, which cancels what this turn has started."""


class Line(NamedTuple):
    """Tasks that agree in this differ only in their age. With a fair key, they form a line."""

    kind: str
    priority: int
    fair_key: str


@dataclass(eq=False)
class Job:
    """A task or flow. Each claim performs the next turn of its plan, or else completes it."""

    line: Line
    plan: list[Turn]
    record: Task
    """Only its number and state are read."""
    above: list[Job] = field(default_factory=list)
    """The flows above it, its parent first."""
    turns_done: int = 0
    wait: Task | None = None
    """The wait that its last turn has started."""
    has_continued: bool = False
    """Whether its last turn has ended a round."""

    @property
    def priority(self) -> int:
        return self.line.priority

    @property
    def is_in_line(self) -> bool:
        return bool(self.line.fair_key)

    @property
    def is_new(self) -> bool:
        return not self.turns_done

    @property
    def is_child(self) -> bool:
        return bool(self.above)

    @property
    def lines_up_to_root(self) -> set[Line]:
        return {each.line for each in (self, *self.above)}

    def __str__(self) -> str:
        return f"{self.record.task_id} {tuple(self.line)}"


def draw_plan(draw: Random, kind: str) -> list[Turn]:
    def pause() -> Turn:
        return Turn(wait_ms=draw.choice([1, 1, 2 * TICK_MS, 3 * INTERVAL_MS]))

    match kind:
        case "part":  # a plain task
            return []
        case "scan":  # waits a few times for another service
            return [pause() for _ in range(draw.randint(1, 3))]
        case "poll":  # never ends, and is always ready
            return [Turn(wait_ms=draw.choice([0, 1, 1]))] * TICKS
        case "night":  # sleeps long, and then starts much work
            return [Turn(wait_ms=10 * INTERVAL_MS), Turn("part", 30)]
        case "sync":  # never ends, and spends most of its time in maps
            return [Turn("part", draw.randint(10, 25)), pause()] * 20
        case "class":
            return [Turn("part", 12)]
        case "nest":  # has child flows
            return [Turn(draw.choice(["scan", "class"]), draw.randint(1, 4)), pause()]
        case "stopped":  # gets a stop signal while its descendants are queued
            below = draw.choice([("part", 40), ("class", 4), ("nest", 3)])
            return [Turn(*below, wait_ms=draw.randint(8, 25) * TICK_MS), Turn(wait_ms=1)]
    return _plan_with_rounds(draw, kind, pause)


def _plan_with_rounds(draw: Random, kind: str, pause: Callable[[], Turn]) -> list[Turn]:
    """All of these live for ever."""
    next_round = Turn(continues=True)
    match kind:
        case "loop":  # never waits
            return [next_round] * TICKS
        case "chat":
            return [*(pause() for _ in range(draw.randint(1, 3))), next_round] * TICKS
        case "batches":  # has a map in each round, and never waits
            return [Turn("part", draw.randint(3, 25)), next_round] * TICKS
        case "restless":  # gives up the map of each round
            return [Turn("part", 3, continues=True)] * TICKS
        case "host":  # has such flows as its children
            return [Turn(draw.choice(["loop", "chat", "batches"]), draw.randint(1, 3))]
    raise ValueError(kind)

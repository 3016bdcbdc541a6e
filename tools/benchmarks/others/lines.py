"""Case about the price of lines: a task among many classes, compared with one among few.

Two state machines take turns in short rounds, so that both meet the same machine. It counts their
CPU time alone: in a whole call, disk and network would hide a difference of a few percent.
"""

import asyncio
import gc
import itertools
import statistics
import time
from typing import Any

from gaia.command.v1 import command_pb2

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import FEATURE_LEVEL, stamp
from gaia_grpc.state.machine import StateMachine
from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure

NOW_MS = 1_700_000_000_000
WAITING = 20_000
ROUNDS = 150
CYCLES = 200
BATCH = 1_000
FEW, MANY = 10, 10_000


async def lines(bed: Bed) -> list[Figure]:
    """Compares many lines with few."""
    return await asyncio.to_thread(_measure, bed.scaled(WAITING), bed.scaled(ROUNDS))


def _measure(waiting: int, rounds: int) -> list[Figure]:
    many, few = Queue(MANY, waiting), Queue(FEW, waiting)
    gc.disable()  # a collection would fall into one side's round by chance
    try:
        pairs = [(many.cycle_us(), few.cycle_us()) for _ in range(rounds)]
    finally:
        gc.enable()
    many_us, few_us = (statistics.median(side) for side in zip(*pairs, strict=True))
    ratio = statistics.median(first / second for first, second in pairs)
    name = f"a task with {MANY:,} classes waiting, compared with {FEW}"
    how = (
        f"CPU time of the state machine to enqueue, claim and complete, {waiting:,} tasks waiting; "
        f"median of {rounds} pairs of rounds; {many_us:.0f} and {few_us:.0f} µs"
    )
    return [Figure(name, ratio, "x", how, 1.25, samples=rounds)]


class Queue:
    """A state machine with one session, and tasks that wait in the lines of some classes."""

    def __init__(self, classes: int, waiting: int) -> None:
        self._machine = StateMachine()
        self._keys = itertools.cycle(range(classes))
        self._spent_s = 0.0
        self._apply(found_cluster={"cluster_id": "bench", "feature_level": FEATURE_LEVEL})
        registered = self._apply(register_session={"name": "w", "max_concurrent_tasks": 1})
        self._session_id = registered.session.session.session_id
        for start in range(0, waiting, BATCH):
            count = min(BATCH, waiting - start)
            self._apply(enqueue_tasks={"tasks": [self._spec() for _ in range(count)]})

    def cycle_us(self) -> float:
        self._spent_s = 0.0
        for _ in range(CYCLES):
            self._apply(enqueue_tasks={"tasks": [self._spec()]})
            claim = {"session_id": self._session_id, "max_tasks": 1}
            [task] = self._apply(claim_tasks=claim).claim.tasks
            done = {"task_id": task.task_id, "claim_token": task.claim_token}
            self._apply(complete_tasks={"session_id": self._session_id, "completions": [done]})
        return self._spent_s / CYCLES * 1e6

    def _spec(self) -> dict[str, Any]:
        line = {"fair_key": f"class-{next(self._keys)}"}
        return {"task_type": "bench", "affinity": "general", "payload": b"x" * 100, **line}

    def _apply(self, **body: Any) -> command_pb2.CommandResult:
        data = stamp(command_pb2.Command(**body).SerializeToString(), NOW_MS, NOW_MS)
        begin_s = time.thread_time()
        result = self._machine.apply(self._machine.applied_index + 1, EntryKind.COMMAND, data)
        self._spent_s += time.thread_time() - begin_s
        return command_pb2.CommandResult.FromString(result)

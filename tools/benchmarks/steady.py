"""Task cycles at full rate for ten minutes: none may be refused, and memory must stop growing."""

from tools.benchmarks.bed import Bed
from tools.benchmarks.figures import Figure, resident_bytes
from tools.benchmarks.load import repeat
from tools.benchmarks.queue import IN_FLIGHT, register_session, run_cycle

PERIODS = 10
STEPS = 12
STEP_S = 5.0
"""Time between two samples of the memory."""


async def steady(bed: Bed) -> list[Figure]:
    """Measures the memory of each minute, with the default limits. A refusal ends the case."""
    session_id, task_type = await register_session(bed), bed.name("steady")
    figures = []
    for period in range(1, (1 if bed.quick else PERIODS) + 1):
        cycles, took_s, most_bytes = 0, 0.0, 0
        for _ in range(STEPS):
            calls = await repeat(
                lambda: run_cycle(bed, session_id, task_type), bed.seconds(STEP_S), IN_FLIGHT
            )
            cycles, took_s = cycles + len(calls.durations), took_s + calls.seconds
            most_bytes = max(most_bytes, *map(resident_bytes, bed.pids))
        how = f"3 peers, fsync, {IN_FLIGHT} in flight, {cycles / took_s:,.0f} task cycles a second"
        name = f"most memory of a peer in minute {period}"
        figures.append(Figure(name, most_bytes / 2**20, "MB", how, samples=cycles))
    return figures

"""Cases about the pause in writes when the leader is killed, stopped or paused."""

import asyncio
import signal
import time
from collections.abc import Awaitable, Callable

from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure

CALL_TIMEOUT_S = 30.0
ROUNDS = 100
PAUSE_S = 1.0
TASK_TYPE = "bench.failover"


async def kill(bed: Bed) -> list[Figure]:
    """Kills the leader's process (SIGKILL): its connections break at once."""
    return [
        await _measure(
            bed,
            "a write acknowledged after kill -9 of the leader, p99",
            signal.SIGKILL,
            bed.cluster.aio.restart,
            guide=1_000.0,
            first=100.0,
        )
    ]


async def terminate(bed: Bed) -> list[Figure]:
    """Stops the leader (SIGTERM): it hands leadership over first."""

    async def restart(leader: str) -> None:
        await bed.cluster.aio.terminate(leader)
        await bed.cluster.aio.restart(leader)

    return [
        await _measure(
            bed,
            "a write acknowledged after SIGTERM of the leader, p99",
            signal.SIGTERM,
            restart,
            first=600.0,
        )
    ]


async def pause(bed: Bed) -> list[Figure]:
    """Pauses the leader's process (SIGSTOP): its connections stay open, but it does not answer."""

    async def resume(leader: str) -> None:
        # Peers become patient with leaders that are silent for a moment only.
        await asyncio.sleep(PAUSE_S)
        bed.cluster.resume(leader)
        await asyncio.to_thread(bed.cluster.wait_ready)

    return [
        await _measure(
            bed,
            "a write acknowledged after SIGSTOP of the leader, p99",
            signal.SIGSTOP,
            resume,
        )
    ]


async def _measure(
    bed: Bed,
    name: str,
    number: signal.Signals,
    repair: Callable[[str], Awaitable[object]],
    *,
    guide: float | None = None,
    first: float | None = None,
) -> Figure:
    """Measures, `ROUNDS` times, the time from the signal until the next write is acknowledged.

    The write before the signal went to the leader. So the client tries the lost peer first.
    """
    durations: list[float] = []
    for _ in range(2 if bed.quick else ROUNDS):
        leader = await bed.cluster.aio.leader()
        await bed.client.tasks.enqueue(TASK_TYPE)
        bed.cluster.peer(leader).send(number)
        begin_s = time.perf_counter()
        await bed.client.tasks.enqueue(TASK_TYPE, timeout=CALL_TIMEOUT_S)
        durations.append(time.perf_counter() - begin_s)
        await repair(leader)
        await bed.cluster.aio.wait_applied_equal(HANG_TIMEOUT_S)
    return Figure.of_durations(
        name,
        durations,
        "3 peers, fsync, 1 client of the SDK; from the signal to the acknowledgement; "
        f"worst {max(durations) * 1e3:,.0f} ms",
        guide=guide,
        first=first,
    )

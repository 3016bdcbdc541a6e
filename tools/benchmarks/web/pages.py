"""The web pages: how soon 100 of them have an alert, and one the weeks of a class."""

import asyncio
import json
import sys
import tempfile
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

lazy from websockets import Subprotocol
lazy from websockets.asyncio.client import connect

from gaia_grpc.testing.process import PROGRAM, free_ports, peer_environment
from gaia_grpc.web.access import load_tokens
from tools.benchmarks.alerts import error_batches
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, cpu_seconds, quantile
from tools.benchmarks.stream import now_ms

PAGES = 100
ALERTS = 50
PAUSE_S = 0.2


@asynccontextmanager
async def _web_process(cluster: Sequence[str]) -> AsyncIterator[tuple[str, str, int]]:
    """Yields the socket's address, the teachers' token and the process id of one `gaia web`."""
    (port,) = free_ports(1)
    with tempfile.TemporaryDirectory(prefix="gaia-bench-") as folder:
        secret_file = Path(folder) / "tokens.json"
        process = await asyncio.create_subprocess_exec(
            sys.executable, *PROGRAM, "web", "--cluster", ",".join(cluster),
            "--listen", f"127.0.0.1:{port}", "--secret-file", str(secret_file),
            stdout=asyncio.subprocess.PIPE,
            env=peer_environment(),
        )  # fmt: skip
        try:
            assert process.stdout is not None  # noqa: S101 - it is a pipe
            async with asyncio.timeout(HANG_TIMEOUT_S):
                while b"ready" not in await process.stdout.readline():
                    continue
            yield f"ws://127.0.0.1:{port}/ws", load_tokens(secret_file).teacher, process.pid
        finally:
            process.terminate()
            await process.wait()


async def open_board(
    stack: AsyncExitStack,
    address: str,
    token: str,
    classroom_id: str,
    alerted: asyncio.Queue[tuple[str, float]],
    teacher_id: str = "",
) -> None:
    """Subscribes as a page with the board does; `alerted` gets new alerts: student and time."""
    page = await stack.enter_async_context(
        connect(address, subprotocols=[Subprotocol("gaia.v1")], proxy=None)
    )
    await page.send(json.dumps({"type": "hello", "token": token}))
    room, own = {"classroom_id": classroom_id}, {"teacher_id": teacher_id}
    for topic, about in (("classrooms", own), ("classroom", room), ("alerts", room)):
        await page.send(json.dumps({"type": "subscribe", "id": topic, "topic": topic, **about}))
    ready = asyncio.Event()

    async def read() -> None:
        async for text in page:
            message = json.loads(text)
            if message["type"] == "snapshot" and message["id"] == "alerts":
                ready.set()
            if message["type"] == "alert" and message["event"]["change"] == "ALERT_CHANGE_OPENED":
                alerted.put_nowait((message["event"]["alert"]["studentId"], time.perf_counter()))

    stack.callback(asyncio.create_task(read()).cancel)
    async with asyncio.timeout(HANG_TIMEOUT_S):
        await ready.wait()


async def pages(bed: Bed) -> list[Figure]:
    """Measures the time from a student's errors to the alert on each page."""
    classroom_id = bed.name("pages")
    count, alerts = bed.scaled(PAGES), bed.scaled(ALERTS)
    students = [f"{classroom_id}.{number}" for number in range(alerts)]
    begun: dict[str, float] = {}
    alerted: asyncio.Queue[tuple[str, float]] = asyncio.Queue()
    async with AsyncExitStack() as stack:
        address, token, pid = await stack.enter_async_context(_web_process(bed.client.addresses))
        for _ in range(count):
            await open_board(stack, address, token, classroom_id, alerted)
        cpu_s, begin_s = cpu_seconds(pid), time.perf_counter()
        for student in students:
            begun[student] = time.perf_counter()
            await bed.client.metrics.publish(error_batches(classroom_id, [student], now_ms()))
            await asyncio.sleep(PAUSE_S)
        async with asyncio.timeout(HANG_TIMEOUT_S):
            arrivals = [await alerted.get() for _ in range(count * alerts)]
        busy = (cpu_seconds(pid) - cpu_s) / (time.perf_counter() - begin_s)
    durations = [at_s - begun[student] for student, at_s in arrivals]
    return _figures(durations, busy, f"{count} open boards of one class, {alerts} alerts")


async def open_weeks(bed: Bed, classroom_id: str) -> tuple[float, int]:
    """Returns the seconds until the page of a class's weeks has its records, and their number.

    It starts a web process, since a running one may still hold them.
    """
    wanted = {"type": "subscribe", "id": "term", "topic": "term", "classroom_id": classroom_id}
    async with (
        _web_process(bed.client.addresses) as (address, token, _),
        connect(address, subprotocols=[Subprotocol("gaia.v1")], proxy=None, max_size=None) as page,
        asyncio.timeout(HANG_TIMEOUT_S),
    ):
        await page.send(json.dumps({"type": "hello", "token": token}))
        await page.recv()
        begin_s = time.perf_counter()
        await page.send(json.dumps(wanted))
        while (message := json.loads(await page.recv()))["type"] == "progress":
            continue
        took_s = time.perf_counter() - begin_s
    return took_s, sum(len(each["students"]) for each in message.get("lessons", ()))


def _figures(durations: Sequence[float], busy: float, size: str) -> list[Figure]:
    how = f"3 peers, fsync, 1 web process, {size}"
    return [
        Figure(
            "from errors to the alert on a page, slowest page",
            max(durations) * 1e3,
            "ms",
            how,
            guide=1_000.0,
            samples=len(durations),
            p50=quantile(durations, 50) * 1e3,
        ),
        Figure("CPU of the web process meanwhile", busy * 100, "%", how, samples=len(durations)),
    ]

"""The case of browsers: each has a pass and a connection to one web process of a secure cluster."""

import asyncio
import gc
import json
import random
import tempfile
import time
from array import array
from collections.abc import Callable, MutableSequence, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from pathlib import Path

from gaia.access.v1 import access_pb2
from gaia.metrics.v1.metrics_pb2 import ListAggregatesRequest

from gaia_grpc.client.calls.pages import pages
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.testing.web_process import WebProcess
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, cpu_seconds, peak_resident_mb, resident_bytes
from tools.benchmarks.web.pages import open_board
from tools.benchmarks.web.simulated import Browser

BROWSERS = 2_000
SECONDS = 20
WARM_UP_SECONDS = 6
"""All browsers begin within a second, and the web process then needs 3 s to adapt."""
ALERTS = 200
CLASS_SIZE = 25
AT_ONCE = 50
"""Browsers that get their passes, or connect, at the same time."""
TEACHER = "bench-teacher"
WORK = ("keypress",) * 2
STUCK = ("error",) * 5


@dataclass(slots=True)
class _Lesson:
    """The measurements of one run. Alerts count from the plan, so a slow server can't hide."""

    seconds: int
    alerted: asyncio.Queue[tuple[str, float]] = field(default_factory=asyncio.Queue)
    ages_s: MutableSequence[float] = field(default_factory=lambda: array("f"))
    alerts_s: list[float] = field(default_factory=list)
    used_s: Sequence[float] = ()
    """CPU time of the web process, of each peer, and of this process."""


async def browsers(bed: Bed, count: int = BROWSERS, seconds: int = SECONDS) -> list[Figure]:
    """Measures what a browser costs the web process and the peers, and how soon alerts arrive."""
    count, lesson = bed.scaled(count), _Lesson(2 if bed.quick else seconds)
    students = [(f"student-{each}", f"class-{each // CLASS_SIZE}") for each in range(count)]
    rooms = [room for _, room in students[::CLASS_SIZE]]
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        app, teacher = await found_school(bed, folder, students)
        door = folder / "door.json"
        web = await asyncio.to_thread(WebProcess, bed.cluster.addresses, credentials=door)
        pid = stack.enter_context(web).process.pid
        # The first call loads code.
        everybody = await open_browsers(stack, web, app, students[:1])
        before_bytes = resident_bytes(pid)
        for first in range(1, count, AT_ONCE):
            everybody += await open_browsers(stack, web, app, students[first : first + AT_ONCE])
        idle_kb = (resident_bytes(pid) - before_bytes) / count / 1e3
        for room in rooms:
            await open_board(stack, f"ws://{web.address}/ws", teacher, room, lesson.alerted)
        gc.freeze()  # a pause of these simulated browsers would count as GAIA's
        stack.callback(gc.unfreeze)
        async with asyncio.timeout(seconds + HANG_TIMEOUT_S):
            await _hold_lesson(bed, everybody, lesson, [pid, *bed.pids])
            memory_mb = peak_resident_mb([pid]), peak_resident_mb(bed.pids)
            await _check_stored_once(bed, rooms, everybody)
        return _figures(count, lesson, idle_kb, *memory_mb)


async def found_school(
    bed: Bed, folder: Path, students: Sequence[tuple[str, str]]
) -> tuple[str, str]:
    """Makes rosters and the door's file; returns the tokens of the app and of the teacher."""
    for first in range(0, len(students), CLASS_SIZE):
        ids = [student_id for student_id, _ in students[first : first + CLASS_SIZE]]
        await bed.client.classrooms.put(students[first][1], teacher_ids=[TEACHER], student_ids=ids)
    put = access_pb2.PutPrincipalRequest
    _, app, teacher = [
        await keep_principal(
            Path(bed.cluster.credentials), each, folder / f"{each.principal_id}.json"
        )
        for each in (
            put(principal_id="door", role=access_pb2.ROLE_DOOR),
            put(principal_id="app", role=access_pb2.ROLE_APP, all_classrooms=True),
            put(principal_id=TEACHER, role=access_pb2.ROLE_TEACHER),
        )
    ]
    return app, teacher


async def open_browsers(
    stack: AsyncExitStack, web: WebProcess, app: str, students: Sequence[tuple[str, str]]
) -> list[Browser]:
    """Returns browsers that have a pass, and have sent their first batch."""
    host, _, port = web.address.partition(":")

    async def open_one(student_id: str, classroom_id: str) -> Browser:
        loop = asyncio.get_running_loop()
        _, browser = await loop.create_connection(Browser, host, int(port))
        stack.callback(browser.close)
        browser.student_id, browser.token = student_id, app
        asked = {"studentId": student_id, "classroomId": classroom_id, "appName": "math"}
        browser.token = json.loads(await browser.post("/passes", json.dumps(asked)))["pass"]
        await browser.publish(WORK)
        return browser

    async with asyncio.timeout(HANG_TIMEOUT_S):
        return await asyncio.gather(*(open_one(*each) for each in students))


def stopwatch(pids: Sequence[int]) -> Callable[[], list[float]]:
    """Returns what tells the CPU seconds from now on: of each process, and last of this one."""

    def look() -> list[float]:
        return [*map(cpu_seconds, pids), time.process_time()]

    before = look()
    return lambda: [now - then for now, then in zip(look(), before, strict=True)]


async def _hold_lesson(
    bed: Bed, everybody: Sequence[Browser], lesson: _Lesson, pids: Sequence[int]
) -> None:
    interval_s, alerts = bed.seconds(1.0), min(bed.scaled(ALERTS), len(everybody))
    draw = random.Random(0)
    stuck_in = {each: draw.randrange(lesson.seconds) for each in draw.sample(everybody, alerts)}
    stuck_at_s: dict[str, float] = {}
    begin_s = time.perf_counter() + WARM_UP_SECONDS * interval_s

    async def work(browser: Browser, offset: float) -> None:
        for second in range(-WARM_UP_SECONDS, lesson.seconds):
            due_s = begin_s + (second + offset) * interval_s
            await asyncio.sleep(due_s - time.perf_counter())
            if not second:
                browser.on_stored = lesson.ages_s.append
            if stuck := stuck_in.get(browser) == second:
                stuck_at_s[browser.student_id] = due_s
            await browser.record(STUCK if stuck else WORK)

    async with asyncio.TaskGroup() as group:
        for browser in everybody:
            group.create_task(work(browser, draw.random()))
        await asyncio.sleep(begin_s - time.perf_counter())
        used = stopwatch(pids)
    lesson.used_s = used()
    while stuck_at_s:
        student_id, at_s = await lesson.alerted.get()
        if student_id in stuck_at_s:
            lesson.alerts_s.append(at_s - stuck_at_s.pop(student_id))


async def _check_stored_once(bed: Bed, rooms: Sequence[str], everybody: Sequence[Browser]) -> None:
    for first in range(0, len(everybody), AT_ONCE):
        await asyncio.gather(*(each.publish() for each in everybody[first : first + AT_ONCE]))
    stored = {
        each.student_id: each.accepted_total
        for room in rooms
        async for each in pages(
            bed.client.connection,
            lambda peer: peer.metrics.ListAggregates,
            ListAggregatesRequest(classroom_id=room),
            "aggregates",
        )
    }
    for each in everybody:
        if (count := stored.get(each.student_id, 0)) != each.recorded:
            raise GaiaError(f"{each.student_id} sent {each.recorded} metrics; {count} are stored")


def _figures(
    count: int, lesson: _Lesson, idle_kb: float, web_mb: float, peer_mb: float
) -> list[Figure]:
    samples = count * lesson.seconds
    web_us, *peers_us, own_us = (each / samples * 1e6 for each in lesson.used_s)
    named = f"{count:,} browsers"
    how = (
        "3 secure peers, fsync, 1 web process without TLS, a board for each class; each browser "
        f"has a connection and a pass, and records 2 metrics a second for {lesson.seconds} s; "
        "every metric was stored once"
    )
    return [
        Figure(
            f"CPU of the web process for a browser's second, {named}",
            web_us,
            "us",
            how,
            first=500.0,
            samples=samples,
            operations=samples,
            peer_cpu_us=sum(peers_us),
            client_cpu_us=own_us,
            peak_peer_mb=peer_mb,
        ),
        Figure.of_durations(
            f"from errors in a browser to the alert on a board, p99, {named}",
            lesson.alerts_s,
            how,
            first=250.0,
        ),
        Figure.of_durations(
            f"age of a batch's oldest metric at its response, p99, {named}", lesson.ages_s, how
        ),
        Figure(f"peak memory of the web process, {named}", web_mb, "MB", how, samples=1),
        Figure(
            f"memory of the web process for an idle connection, {named}",
            idle_kb,
            "kB",
            "growth of its resident set by a connection, a pass and one call",
            first=50.0,
            samples=count,
        ),
    ]

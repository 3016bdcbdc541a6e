"""The case of a school: how many students one secure cluster serves, with a board for each class.

Classes are added step by step, until alerts come late. Each student sends a batch every second, as
an app does that records keys.
"""

import asyncio
import gc
import tempfile
import time
from collections.abc import Awaitable, Callable, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.common.credentials import read_credentials
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.testing.cluster import Cluster
from gaia_grpc.testing.web_process import WebProcess
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed, make_bed
from tools.benchmarks.figures import Figure, cpu_seconds, peak_resident_mb, quantile
from tools.benchmarks.simulated import Device
from tools.benchmarks.web.browsers import open_browsers
from tools.benchmarks.web.pages import open_board

CLASS_SIZE = 25
STEPS = (20, 30, 40, 60, 80, 100, 120, 160)
"""Numbers of classes."""
WARM_UP_BATCHES = 4
BATCHES = 16
"""Batches of each student in a step. One of them has an answer."""
ALERTS = 100
LATE_S = 1.0
"""A step holds if 99 of 100 alerts are on their board sooner."""
WAIT_S = 30.0
TYPING = ("keypress", "keypress")
ANSWER = (*TYPING, "correct")
STUCK = ("error",) * 5
GRPC, BROWSERS = "by gRPC", "by browser"

Send = Callable[[Sequence[str]], Awaitable[None]]


@dataclass(frozen=True, slots=True)
class _Step:
    """The measurements of one size. CPU time is in cores."""

    students: int
    alerts_s: Sequence[float]
    busiest_peer: float
    peers: float
    web: float
    peak_peer_mb: float

    @property
    def holds(self) -> bool:
        return quantile(self.alerts_s, 99) <= LATE_S


@dataclass(slots=True)
class _School:
    """Classes with their students' apps and their teachers' boards."""

    bed: Bed
    stack: AsyncExitStack
    folder: Path
    way: str
    students: dict[str, Send] = field(default_factory=dict)
    alerted: asyncio.Queue[tuple[str, float]] = field(default_factory=asyncio.Queue)
    """Students whose alert has reached a board, and when."""

    async def admit(self, name: str, role: access_pb2.Role.ValueType, *classes: str) -> str:
        """Returns the token of a new principal, whose file is `NAME.json`."""
        wanted = access_pb2.PutPrincipalRequest(principal_id=name, role=role, classroom_ids=classes)
        operator = Path(self.bed.cluster.credentials)
        return await keep_principal(operator, wanted, self.folder / f"{name}.json")

    async def add_class(self, web: WebProcess) -> None:
        room = self.bed.name("class")
        ids = [f"{room}.{each}" for each in range(self.bed.scaled(CLASS_SIZE))]
        await self.bed.client.classrooms.put(room, teacher_ids=[f"{room}.t"], student_ids=ids)
        teacher = await self.admit(f"{room}.t", access_pb2.ROLE_TEACHER)
        app = await self.admit(f"{room}.app", access_pb2.ROLE_APP, room)
        if self.way == GRPC:
            for student_id in ids:
                self.students[student_id] = await self._connect(student_id, room)
        else:
            for each in await open_browsers(self.stack, web, app, [(one, room) for one in ids]):
                self.students[each.student_id] = each.record
        address = f"ws://{web.address}/ws"
        await open_board(self.stack, address, teacher, room, self.alerted, f"{room}.t")

    async def _connect(self, student_id: str, room: str) -> Send:
        addresses = self.bed.cluster.addresses
        credentials = read_credentials(self.folder / f"{room}.app.json")
        device = Device(
            addresses[len(self.students) % len(addresses)], student_id, room, credentials
        )
        self.stack.push_async_callback(device.close)
        async with asyncio.timeout(HANG_TIMEOUT_S):
            await device.connect()
        return device.send

    async def work(self, batches: int, stuck: Sequence[str] = ()) -> list[float]:
        """Sends by a fixed plan; returns the times from the plan to the alerts of `stuck`."""
        interval_s, begin_s = self.bed.seconds(1.0), time.perf_counter()
        stuck_in = {student_id: place % batches for place, student_id in enumerate(stuck)}
        due: dict[str, float] = {}

        async def attend(place: int, student_id: str, send: Send) -> None:
            for batch in range(batches):
                due_s = begin_s + (batch + place / len(self.students)) * interval_s
                await asyncio.sleep(due_s - time.perf_counter())
                if stuck_in.get(student_id) == batch:
                    due[student_id] = due_s
                    await send(STUCK)
                else:
                    await send(TYPING if (place + batch) % BATCHES else ANSWER)

        delays_s: list[float] = []
        async with asyncio.TaskGroup() as group:
            for place, (student_id, send) in enumerate(self.students.items()):
                group.create_task(attend(place, student_id, send))
            while len(delays_s) < len(stuck):
                student_id, at_s = await self.alerted.get()
                if student_id in due:
                    delays_s.append(at_s - due.pop(student_id))
        return delays_s


async def capacity(bed: Bed) -> list[Figure]:
    """Measures a school of simulated devices, and on another cluster one of browsers."""
    figures = _figures(GRPC, await _grow(bed, GRPC))
    async with make_bed(Cluster(3, secure=True), quick=bed.quick) as other:
        return figures + _figures(BROWSERS, await _grow(other, BROWSERS))


async def _grow(bed: Bed, way: str) -> list[_Step]:
    """Returns the steps up to the first that does not hold."""
    steps: list[_Step] = []
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        school = _School(bed, stack, folder, way)
        await school.admit("door", access_pb2.ROLE_DOOR)
        door = folder / "door.json"
        web = await asyncio.to_thread(WebProcess, bed.cluster.addresses, credentials=door)
        stack.enter_context(web)
        stack.callback(gc.unfreeze)
        sizes = (1, 2) if bed.quick else STEPS
        for before, classes in zip((0, *sizes), sizes, strict=False):
            known = len(school.students)
            for _ in range(classes - before):
                await school.add_class(web)
            # No real device has the objects of a thousand clients to search for garbage.
            gc.freeze()
            new = list(school.students)[known:]
            steps.append(await _measure(school, web, new[:: max(len(new) // ALERTS, 1)]))
            if not steps[-1].holds:
                break
    return steps


async def _measure(school: _School, web: WebProcess, stuck: Sequence[str]) -> _Step:
    bed = school.bed
    await school.work(2 if bed.quick else WARM_UP_BATCHES)
    pids = [*bed.pids, web.process.pid]
    before_s, begin_s = [cpu_seconds(pid) for pid in pids], time.perf_counter()
    try:
        async with asyncio.timeout(BATCHES + WAIT_S):
            alerts_s = await school.work(2 if bed.quick else BATCHES, stuck)
    except TimeoutError:
        alerts_s = [WAIT_S]
    took_s = time.perf_counter() - begin_s
    *peers, own = [(cpu_seconds(pid) - s) / took_s for pid, s in zip(pids, before_s, strict=True)]
    memory_mb = peak_resident_mb(bed.pids)
    return _Step(len(school.students), alerts_s, max(peers), sum(peers), own, memory_mb)


def _figures(way: str, steps: Sequence[_Step]) -> list[Figure]:
    figures = [
        Figure.of_durations(
            f"from errors to the alert on a board, p99, {step.students:,} students {way}",
            step.alerts_s,
            f"cores: {step.busiest_peer:.2f} in the busiest peer, {step.peers:.2f} in all three, "
            f"{step.web:.2f} in the web process; a peer has {step.peak_peer_mb:.0f} MB",
        )
        for step in steps
    ]
    held = [step for step in steps if step.holds]
    how = (
        f"3 secure peers, fsync, 1 web process without TLS; a board for each {CLASS_SIZE} "
        "students, who send a batch a second each; the simulated students cost little, but share "
        "the machine"
    )
    most = held[-1].students if held else 0
    name = f"students {way} whose alerts come within {LATE_S:.0f} s"
    return [*figures, Figure(name, most, "", how, higher_is_better=True, samples=len(steps))]

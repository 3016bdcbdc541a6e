"""The case of browsers: each has a pass and a connection to one web process of a secure cluster."""

from __future__ import annotations

import asyncio
import gzip
import json
import re
import secrets
import tempfile
import time
from collections.abc import Callable, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from pathlib import Path
from typing import cast

from gaia.access.v1 import access_pb2
from gaia.alert.v1 import alert_pb2

from gaia_grpc.benchmarks.bed import HANG_TIMEOUT_S, Bed
from gaia_grpc.benchmarks.figures import Figure, cpu_seconds, resident_bytes
from gaia_grpc.benchmarks.stream import now_ms
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.testing.web_process import SocketAlerts, WebProcess

BROWSERS = 2_000
CALLS = 20
"""Calls of each browser, one a second."""
ALERTS = 200
CLASS_SIZE = 25
AT_ONCE = 50
"""Browsers that get their passes, or connect, at the same time."""
TEACHER = "bench-teacher"
PUBLISH = "/api/gaia.metrics.v1.MetricsService/PublishMetrics"
HEAD = (
    "POST {path} HTTP/1.1\r\nHost: gaia.school.example\r\nConnection: keep-alive\r\n"
    'sec-ch-ua-platform: "Chrome OS"\r\nAuthorization: Bearer {token}\r\n'
    "User-Agent: Mozilla/5.0 (X11; CrOS x86_64 14541.0.0) AppleWebKit/537.36 (KHTML, like Gecko) "
    "Chrome/140.0.0.0 Safari/537.36\r\n"
    'sec-ch-ua: "Chromium";v="140", "Not=A?Brand";v="24"\r\nContent-Type: application/json\r\n'
    "sec-ch-ua-mobile: ?0\r\nAccept: */*\r\nOrigin: https://math.example\r\n"
    "Sec-Fetch-Site: cross-site\r\nSec-Fetch-Mode: cors\r\nSec-Fetch-Dest: empty\r\n"
    "Referer: https://math.example/\r\nAccept-Encoding: gzip, deflate, br, zstd\r\n"
    "Accept-Language: en-US,en;q=0.9\r\nContent-Length: {length}\r\n\r\n"
)
"""As many headers as a browser sends: each costs the server time."""
BATCH = '{"batches":[{"sourceId":"%s","sourceEpoch":1,"sequence":%d,"sentAtMs":%d,"metrics":[%s]}]}'
METRIC = '{"metricType":"%s","value":1,"eventTimeMs":%d}'
WORK = ("keypress",) * 2
STUCK = ("error",) * 5
SEND_AGAIN = b""
LAST_CHUNK = b"\r\n0\r\n\r\n"
RETRY_S = 1.0
_LENGTH = re.compile(rb"content-length: (\d+)", re.IGNORECASE)


def _join_chunks(body: bytes) -> bytes:
    size, _, rest = body.partition(b"\r\n")
    length = int(size, 16)
    return rest[:length] + _join_chunks(rest[length + 2 :]) if length else b""


class Browser(asyncio.Protocol):
    """One connection with one call at a time. An HTTP library costs more than the server."""

    def __init__(self) -> None:
        self.student_id = ""
        self.token = ""
        self._source_id = secrets.token_hex(12)
        self._sequence = 0
        self._received = b""
        self._answer: asyncio.Future[bytes] | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def connection_lost(self, error: Exception | None) -> None:
        if self._answer is not None and not self._answer.done():
            self._answer.set_exception(GaiaError("the web process closed a connection"))

    def data_received(self, data: bytes) -> None:
        self._received += data
        head, ended, body = self._received.partition(b"\r\n\r\n")
        if not ended or self._answer is None or self._answer.done():
            return
        length = _LENGTH.search(head)
        is_chunked = length is None and b"chunked" in head
        if body.endswith(LAST_CHUNK) if is_chunked else not length or len(body) >= int(length[1]):
            self._received = b""
            body = _join_chunks(body) if is_chunked else body
            body = gzip.decompress(body) if b"content-encoding: gzip" in head else body
            if head.startswith(b"HTTP/1.1 200"):
                self._answer.set_result(body)
            elif head.startswith((b"HTTP/1.1 429", b"HTTP/1.1 503")):
                self._answer.set_result(SEND_AGAIN)
            else:
                self._answer.set_exception(GaiaError(f"a call was refused: {body!r}"))

    async def post(self, path: str, body: str, headers: str = "") -> bytes:
        """Returns the body of the answer. Like the SDK, it tries again if the server says so."""
        head = HEAD.format(path=path, token=self.token, length=len(body))
        head = head.replace("\r\n", f"\r\n{headers}", 1)
        while True:
            self._answer = asyncio.get_running_loop().create_future()
            self.transport.write((head + body).encode())
            if (answer := await self._answer) != SEND_AGAIN:
                return answer
            await asyncio.sleep(RETRY_S)

    async def publish(self, metric_types: Sequence[str]) -> None:
        """Sends one batch, and waits until it is stored."""
        self._sequence += 1
        at_ms = now_ms()
        metrics = ",".join([METRIC % (each, at_ms) for each in metric_types])
        answer = await self.post(PUBLISH, BATCH % (self._source_id, self._sequence, at_ms, metrics))
        # A repeated call may find its batch stored.
        if b"BATCH_STATUS_ACCEPTED" not in answer and b"BATCH_STATUS_DUPLICATE" not in answer:
            raise GaiaError(f"a batch was not stored: {answer!r}")


@dataclass(slots=True)
class _Lesson:
    """The measurements of one run. Delays count from the plan, so a slow server can't hide."""

    calls_s: list[float] = field(default_factory=list)
    alerts_s: list[float] = field(default_factory=list)
    stuck_at_s: dict[str, float] = field(default_factory=dict)
    took_s: float = 0.0


async def browsers(bed: Bed) -> list[Figure]:
    """Measures what a call costs the web process and the peers, and how soon alerts arrive."""
    count = bed.scaled(BROWSERS)
    students = [(f"student-{each}", f"class-{each // CLASS_SIZE}") for each in range(count)]
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        app, teacher = await found_school(bed, folder, students)
        web = stack.enter_context(
            await asyncio.to_thread(
                WebProcess, bed.cluster.addresses, credentials=folder / "door.json"
            )
        )
        board = SocketAlerts(f"ws://{web.address}/ws", teacher, {})
        await stack.enter_async_context(board)
        await open_browsers(stack, web, app, students[:1])  # loads what the first call needs
        before_bytes = resident_bytes(web.process.pid)
        everybody: list[Browser] = []
        for first in range(0, count, AT_ONCE):
            everybody += await open_browsers(stack, web, app, students[first : first + AT_ONCE])
        idle_kb = (resident_bytes(web.process.pid) - before_bytes) / count / 1e3
        used = stopwatch([web.process.pid, *bed.pids])
        lesson = await _hold_lesson(bed, everybody, board)
        return _figures(count, lesson, used(), idle_kb)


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
        transport, browser = await loop.create_connection(Browser, host, int(port))
        stack.callback(transport.close)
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


async def _hold_lesson(bed: Bed, everybody: Sequence[Browser], board: SocketAlerts) -> _Lesson:
    lesson = _Lesson()
    interval_s, calls = bed.seconds(1.0), 2 if bed.quick else CALLS
    alerts = bed.scaled(ALERTS)
    # Place of a browser -> the call in which its student is stuck.
    stuck_in = {each * len(everybody) // alerts: each % calls for each in range(alerts)}
    begin_s = time.perf_counter()

    async def work(place: int, browser: Browser) -> None:
        for call in range(calls):
            due_s = begin_s + (call + place / len(everybody)) * interval_s
            await asyncio.sleep(due_s - time.perf_counter())
            if stuck := stuck_in.get(place) == call:
                lesson.stuck_at_s[browser.student_id] = due_s
            await browser.publish(STUCK if stuck else WORK)
            lesson.calls_s.append(time.perf_counter() - due_s)

    async with asyncio.timeout(HANG_TIMEOUT_S), asyncio.TaskGroup() as group:
        for place, browser in enumerate(everybody):
            group.create_task(work(place, browser))
        while len(lesson.alerts_s) < alerts:
            event = await board.next(HANG_TIMEOUT_S)
            if event.change == alert_pb2.ALERT_CHANGE_OPENED:
                due_s = lesson.stuck_at_s.pop(event.alert.student_id, None)
                if due_s is not None:
                    lesson.alerts_s.append(time.perf_counter() - due_s)
    lesson.took_s = time.perf_counter() - begin_s
    return lesson


def _figures(count: int, lesson: _Lesson, used_s: Sequence[float], idle_kb: float) -> list[Figure]:
    calls = len(lesson.calls_s)
    web_us, *peers_us, own_us = (each / calls * 1e6 for each in used_s)
    named = f"{count:,} browsers"
    how = (
        "3 secure peers, fsync, 1 web process without TLS; each browser has a connection and a "
        f"pass, and sends 2 metrics a second in one call; {calls / lesson.took_s:,.0f} calls a "
        "second were answered"
    )
    return [
        Figure(
            f"CPU of the web process for a call, {named}",
            web_us,
            "us",
            f"{how}, in {used_s[0] / lesson.took_s:.2f} cores",
            first=500.0,
            samples=calls,
        ),
        Figure(
            f"CPU of the busiest peer for a call, {named}",
            max(peers_us),
            "us",
            how,
            first=100.0,
            samples=calls,
            operations=calls,
            peer_cpu_us=sum(peers_us),
            client_cpu_us=own_us,
        ),
        Figure.of_durations(
            f"from errors in a browser to the alert on a board, p99, {named}",
            lesson.alerts_s,
            how,
            first=200.0,
        ),
        Figure.of_durations(
            f"from a call's due time to its answer, p99, {named}", lesson.calls_s, how
        ),
        Figure(
            f"memory of the web process for an idle connection, {named}",
            idle_kb,
            "kB",
            "growth of its resident set by a connection, a pass and one call",
            first=50.0,
            samples=count,
        ),
    ]

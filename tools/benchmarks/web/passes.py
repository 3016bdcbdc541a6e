"""The case of passes: ten students send the most expensive requests, while others ask for help."""

import asyncio
import gc
import json
import tempfile
import time
from collections import Counter
from collections.abc import Sequence
from contextlib import AsyncExitStack
from pathlib import Path

from gaia.alert.v1 import alert_pb2
from gaia.lesson.v1 import lesson_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import GaiaError
from gaia_grpc.testing.web_process import SocketAlerts, WebProcess
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, quantile
from tools.benchmarks.stream import now_ms
from tools.benchmarks.web import costly
from tools.benchmarks.web.browsers import CLASS_SIZE, found_school, stopwatch
from tools.benchmarks.web.simulated import Browser

USUAL_REQUESTS = 600
BUSY_REQUESTS = 1_200
"""Requests for help, each of another student, since a second one opens no alert."""
INTERVAL_S = 0.1
CONNECTIONS = 6
ROOM = "class-0"
"""The classroom of the ten."""
TIMES_USUAL = 3.0


class _School:
    """The students who ask for help, and their teacher's board."""

    def __init__(self, app: str, browsers: Sequence[Browser], board: SocketAlerts) -> None:
        self._app = app
        self._browsers = browsers
        self._board = board

    async def get_passes(self, students: Sequence[tuple[str, str]]) -> dict[str, str]:
        """Returns the pass of each student."""

        async def ask(first: int, browser: Browser) -> None:
            browser.token = self._app
            for student_id, classroom_id in students[first::CONNECTIONS]:
                asked = {"studentId": student_id, "classroomId": classroom_id, "appName": "math"}
                answer = await browser.post("/passes", json.dumps(asked))
                found[student_id] = json.loads(answer)["pass"]

        found: dict[str, str] = {}
        await asyncio.gather(*(ask(*each) for each in enumerate(self._browsers)))
        return found

    async def ask_for_help(self, passes: Sequence[tuple[str, str]]) -> list[float]:
        """Sends by a fixed plan; returns the times from the plan to the alerts on the board."""
        begin_s = time.perf_counter()
        due = {student: begin_s + place * INTERVAL_S for place, (student, _) in enumerate(passes)}

        async def ask(first: int, browser: Browser) -> None:
            for student_id, browser.token in passes[first::CONNECTIONS]:
                await asyncio.sleep(due[student_id] - time.perf_counter())
                await browser.publish(("help",))

        delays_s: list[float] = []
        async with asyncio.TaskGroup() as group:
            for each in enumerate(self._browsers):
                group.create_task(ask(*each))
            while len(delays_s) < len(passes):
                event = await self._board.next(HANG_TIMEOUT_S)
                if event.change == alert_pb2.ALERT_CHANGE_OPENED and event.alert.student_id in due:
                    delays_s.append(time.perf_counter() - due.pop(event.alert.student_id))
        return delays_s


async def passes(bed: Bed) -> list[Figure]:
    """Measures requests for help without and with the ten. Fails if they do lasting harm."""
    usual = bed.scaled(USUAL_REQUESTS)
    count = CLASS_SIZE + usual + bed.scaled(BUSY_REQUESTS)
    students = [(f"student-{each}", f"class-{each // CLASS_SIZE}") for each in range(count)]
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        app, teacher = await found_school(bed, folder, students)
        await _hold_past_lesson(bed, students[CLASS_SIZE - 1][0])
        door = folder / "door.json"
        web = await asyncio.to_thread(WebProcess, bed.cluster.addresses, credentials=door)
        stack.enter_context(web)
        board = SocketAlerts(f"ws://{web.address}/ws", teacher, {})
        await stack.enter_async_context(board)
        school = _School(app, [await _connect(stack, web) for _ in range(CONNECTIONS)], board)
        ten = await school.get_passes(students[: len(costly.KINDS)])
        pages = {
            kind: costly.Page(web.address, token, make())
            for token, (kind, make) in zip(ten.values(), costly.KINDS.items(), strict=True)
        }
        others = list((await school.get_passes(students[CLASS_SIZE:])).items())
        gc.freeze()
        stack.callback(gc.unfreeze)

        past, term = await _past_lessons(bed), (await bed.client.cluster.status()).term
        usual_s = await school.ask_for_help(others[:usual])
        used, begin_s = stopwatch([web.process.pid, *bed.pids]), time.perf_counter()
        async with asyncio.TaskGroup() as group:
            loops = [group.create_task(page.run()) for page in pages.values()]
            busy_s = await school.ask_for_help(others[usual:])
            async with asyncio.timeout(HANG_TIMEOUT_S):
                for page in pages.values():
                    await page.answered.wait()
            for each in loops:
                each.cancel()
        cores = [each / (time.perf_counter() - begin_s) for each in used()]
        if (await bed.client.cluster.status()).term != term:
            raise GaiaError("the leader has not stayed")
        if len(past) != 1 or await _past_lessons(bed) != past:
            raise GaiaError("the lessons of the past have changed")
    statuses = sum((page.statuses for page in pages.values()), Counter[int]())
    return _figures(usual_s, busy_s, cores, statuses)


async def _connect(stack: AsyncExitStack, web: WebProcess) -> Browser:
    host, _, port = web.address.partition(":")
    loop = asyncio.get_running_loop()
    transport, browser = await loop.create_connection(Browser, host, int(port))
    stack.callback(transport.close)
    return browser


async def _hold_past_lesson(bed: Bed, student_id: str) -> None:
    """Gives the class of the ten a question, and a record of a week ago."""
    await bed.client.questions.put(ROOM, costly.QUESTION, "Why does ice float?", ["It is lighter."])
    batch = metrics_pb2.MetricBatch(
        source_id="last-week", source_epoch=1, sequence=1, sent_at_ms=now_ms(),
        classroom_id=ROOM, student_id=student_id, app_name="math",
    )  # fmt: skip
    for minute in range(45):
        time_ms = batch.sent_at_ms - 7 * costly.DAY_MS - minute * costly.MINUTE_MS
        batch.metrics.add(metric_type="correct", value=1, event_time_ms=time_ms)
    await bed.client.metrics.publish([batch])


async def _past_lessons(bed: Bed) -> list[lesson_pb2.Lesson]:
    """Returns the records of the ten that began before all that a pass may still send."""
    request = lesson_pb2.ListLessonsRequest(classroom_id=ROOM, page_size=1_000, with_lone_work=True)
    page = await bed.client.call(lambda peer: peer.lessons.ListLessons, request)
    before_ms = now_ms() - 90 * costly.MINUTE_MS
    return [each for each in page.lessons if each.start_ms < before_ms]


def _figures(
    usual_s: Sequence[float],
    busy_s: Sequence[float],
    cores: Sequence[float],
    statuses: Counter[int],
) -> list[Figure]:
    name = "from a request for help to the alert on a board, p99"
    how = (
        f"3 secure peers, fsync, 1 web process without TLS; {1 / INTERVAL_S:.0f} requests a second"
    )
    web, *peers, _ = cores
    answers = ", ".join(f"{count:,} times {status}" for status, count in sorted(statuses.items()))
    busy = (
        f"each of {len(costly.KINDS)} passes sends another expensive request on "
        f"{costly.CONNECTIONS} connections, and they got {answers}; cores: {web:.2f} in the web "
        f"process, {max(peers):.2f} in the busiest peer"
    )
    return [
        Figure.of_durations(f"{name}, as usual", usual_s, how),
        Figure.of_durations(f"{name}, while passes send all they can", busy_s, f"{how}; {busy}"),
        Figure(
            "that p99 with such passes, divided by the usual one",
            quantile(busy_s, 99) / quantile(usual_s, 99),
            "times",
            "the leader has stayed, and the lessons of the past are unchanged",
            first=TIMES_USUAL,
            samples=len(busy_s),
        ),
    ]

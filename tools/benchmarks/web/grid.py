"""A lesson on GAIA's own pages: students join by a code and answer, and teachers watch the grid."""

import asyncio
import gc
import json
import random
import secrets
import tempfile
import time
from collections.abc import Sequence
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

from gaia.answer.v1 import answer_pb2
lazy from websockets import Subprotocol
lazy from websockets.asyncio.client import connect

from gaia_grpc.testing.web_process import WebProcess
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, quantile
from tools.benchmarks.web.browsers import CLASS_SIZE, TEACHER, found_school, stopwatch
from tools.benchmarks.web.pages import open_board
from tools.benchmarks.web.simulated import Browser

CLASSES = 20
RUSH = 30
"""Students who join in the same moment."""
QUESTIONS = 10
ANSWERS = 4
"""Answers that each student hands in."""
ANSWER_EVERY_S = 15.0
READS_MARK_S = 1.0
API = "/api/gaia.answer.v1.AnswerService/"
SWITCHES = {"classroom.join_codes": "on", "classroom.own_classes": "on"}

Cell = tuple[str, str]
"""Classroom, and the text of an answer."""


class Lesson:
    """The pages of one web process."""

    def __init__(self, bed: Bed, stack: AsyncExitStack, web: WebProcess, teacher: str) -> None:
        self._bed, self._stack, self._web, self._teacher = bed, stack, web, teacher
        self._pressed_s: dict[Cell, float] = {}
        self._places: dict[str, dict[str, Any]] = {}
        """By pass."""
        self.delays_s: asyncio.Queue[float] = asyncio.Queue()

    async def open_class(self, size: int) -> tuple[answer_pb2.QuestionSet, str]:
        """Makes a class with an open set, its board and its grid; returns the set and the code."""
        client = self._bed.client
        room = self._bed.name("grid")
        names = {f"{room}.{number}": f"Student{number}" for number in range(size)}
        await client.classrooms.put(room, teacher_ids=[TEACHER], student_ids=list(names))
        await client.own_classes.change(room, names=names)
        question = answer_pb2.Question(
            kind=answer_pb2.QUESTION_KIND_NUMBER, text="How many?", references=["0"]
        )
        question.number.tolerance = "1"
        made = await client.sets.put(
            room, "Bench", [question] * QUESTIONS, state=answer_pb2.SET_STATE_OPEN
        )
        address = f"ws://{self._web.address}/ws"
        await open_board(self._stack, address, self._teacher, room, asyncio.Queue())
        await self._open_grid(address, made)
        return made, (await client.joining.open(room)).code

    async def _open_grid(self, address: str, made: answer_pb2.QuestionSet) -> None:
        page = await self._stack.enter_async_context(
            connect(address, subprotocols=[Subprotocol("gaia.v1")], proxy=None)
        )
        await page.send(json.dumps({"type": "hello", "token": self._teacher}))
        about = {"type": "subscribe", "topic": "set", "classroom_id": made.classroom_id}
        await page.send(json.dumps({**about, "id": "board"}))
        await page.send(json.dumps({**about, "id": "grid", "set_id": made.set_id}))

        async def read() -> None:
            async for text in page:
                message = json.loads(text)
                for each in message.get("answers", ()) if message.get("id") == "grid" else ():
                    if pressed_s := self._pressed_s.pop((made.classroom_id, each["text"]), 0):
                        self.delays_s.put_nowait(time.perf_counter() - pressed_s)

        self._stack.callback(asyncio.create_task(read()).cancel)

    async def _connect(self) -> Browser:
        host, _, port = self._web.address.partition(":")
        loop = asyncio.get_running_loop()
        transport, browser = await loop.create_connection(Browser, host, int(port))
        self._stack.callback(transport.close)
        return browser

    async def join(self, code: str, number: int) -> str:
        """Joins as the page does, up to its questions, and keeps waiting. Returns the pass."""
        browser = await self._connect()
        offered = json.loads(await browser.post("/join/names", json.dumps({"code": code})))
        [ticket] = [at["ticket"] for at in offered["names"] if at["name"] == f"Student{number}"]
        taken = json.dumps({"ticket": ticket, "key": secrets.token_hex()})
        browser.token = json.loads(await browser.post("/join/take", taken))["pass"]

        async def follow(work: bytes) -> None:
            while True:
                asked = {"knownVersion": json.loads(work)["version"], "wait": "25s"}
                body = json.dumps(asked | {"withClosed": True})
                header = f"Gaia-Place: {self._tell(browser.token)}\r\n"
                work = await browser.post(f"{API}GetWork", body, header)

        first = await browser.post(f"{API}GetWork", '{"withClosed":true}')
        self._stack.callback(asyncio.create_task(follow(first)).cancel)
        return str(browser.token)

    def _tell(self, token: str, **changes: str) -> str:
        """Returns a page's next message about its place."""
        place = self._places.setdefault(token, {"tab": "a", "serial": 0})
        place.update(changes, serial=place["serial"] + 1)
        return json.dumps(place)

    async def work(self, made: answer_pb2.QuestionSet, token: str, number: int, count: int) -> None:
        """Answers at random moments, one in five wrongly, and then moves on."""
        draw = random.Random(f"{made.set_id}/{number}")
        reads_s = self._bed.seconds(READS_MARK_S)
        for place in range(count):
            pause_s = self._bed.seconds(ANSWER_EVERY_S)
            thinks_s = draw.uniform(0, 2 * pause_s if place else pause_s)
            await asyncio.sleep(thinks_s - (reads_s if place else 0))
            text = f"{7 * (draw.random() < 0.2)}.{place}{number:02d}1"
            self._pressed_s[made.classroom_id, text] = time.perf_counter()
            browser = await self._connect()
            browser.token = token
            body = {"questionId": made.question_ids[place], "answerKey": text, "text": text}
            await browser.post(f"{API}SubmitAnswer", json.dumps(body))
            await asyncio.sleep(reads_s)
            moved = self._tell(token, questionId=made.question_ids[place + 1])
            await browser.post("/join/place", moved)
            browser.transport.close()


async def large_grid(bed: Bed) -> list[Figure]:
    """Measures `grid` with 1,000 students."""
    return await grid(bed, 2 * CLASSES, 500.0)


async def grid(bed: Bed, classes: int = CLASSES, goal_ms: float = 200.0) -> list[Figure]:
    """Measures the time from a student's press to the grid, and a class that joins at once."""
    classes, size, answers = (1, 5, 2) if bed.quick else (classes, CLASS_SIZE, ANSWERS)
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        await bed.client.cluster.update_settings(SWITCHES)
        _, teacher = await found_school(bed, folder, [])
        door = folder / "door.json"
        web = await asyncio.to_thread(WebProcess, bed.cluster.addresses, credentials=door)
        lesson = Lesson(bed, stack, stack.enter_context(web), teacher)
        students = []
        for _ in range(classes):
            made, code = await lesson.open_class(size)
            passes = await asyncio.gather(*(lesson.join(code, each) for each in range(size)))
            students += [(made, token, number) for number, token in enumerate(passes)]
        gc.freeze()  # a pause of these simulated pages would count as GAIA's
        stack.callback(gc.unfreeze)
        used = stopwatch([web.process.pid, *bed.pids])
        working = asyncio.gather(*(lesson.work(*each, answers) for each in students))
        stack.callback(working.cancel)
        rush = size if bed.quick else RUSH
        _, code = await lesson.open_class(rush)
        await asyncio.sleep(bed.seconds(ANSWER_EVERY_S))
        begin_s = time.perf_counter()
        await asyncio.gather(*(lesson.join(code, each) for each in range(rush)))
        joined_s = time.perf_counter() - begin_s
        await working
        async with asyncio.timeout(HANG_TIMEOUT_S):
            delays_s = [await lesson.delays_s.get() for _ in range(len(students) * answers)]
        web_s, *peers_s, _ = used()
    how = (
        f"3 secure peers, fsync, 1 web process, {classes} classes of {size} with board and grid, "
        f"an answer every {ANSWER_EVERY_S:.0f} s"
    )
    costs = [
        Figure(f"CPU of {who} for an answer", cpu_s / count * 1e3, "ms", how, samples=count)
        for who, cpu_s in (("the web process", web_s), ("all peers", sum(peers_s)))
        for count in [len(delays_s)]
    ]
    return [*_figures(delays_s, joined_s, rush, how, goal_ms), *costs]


def _figures(
    delays_s: Sequence[float], joined_s: float, rush: int, how: str, goal_ms: float
) -> list[Figure]:
    return [
        Figure(
            "from a student's press to the grid, p99",
            quantile(delays_s, 99) * 1e3,
            "ms",
            how,
            first=goal_ms,
            samples=len(delays_s),
            p50=quantile(delays_s, 50) * 1e3,
        ),
        Figure(
            "a class joins at once meanwhile, the last student",
            joined_s * 1e3,
            "ms",
            f"{how}; {rush} join",
            first=3_000.0,
            samples=rush,
        ),
    ]

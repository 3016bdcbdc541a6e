"""The students' page, while one teacher imports costly files and another exports long answers."""

import asyncio
import base64
import io
import json
import random
import tempfile
import time
import zipfile
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

from gaia.access.v1 import access_pb2
from gaia.answer.v1 import answer_pb2
lazy from websockets import Subprotocol
lazy from websockets.asyncio.client import connect

from gaia_grpc.common.question_limits import MAX_SET_SIZE, MAX_TEXT_CHARACTERS
from gaia_grpc.errors import GaiaError
from gaia_grpc.files import grids
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.testing.web_process import WebProcess
from tools.benchmarks.bed import HANG_TIMEOUT_S, Bed
from tools.benchmarks.figures import Figure, quantile
from tools.benchmarks.web.browsers import TEACHER, found_school

STUDENTS = 40
ROUNDS = 3
LOAD_EVERY_S = 0.02
PART_CHARACTERS = 30_000


def costly_files() -> dict[str, bytes]:
    """Each is within the limits of size, and takes another part of the readers the most time."""
    size = grids.MAX_FILE_BYTES - 100
    row = "Why?" + ",1" * (grids.MAX_COLUMNS - 1) + "\n"
    texts = {
        "tags.gift": "[html]" + "<b><u>a" * (size // 7) + "{T}",
        "digits.csv": "question,right\n" + ("'" + "1" * 32_000 + "x,a\n") * 32,
        "quotes.csv": "question,right\n" + ('a","' * 250 + "\n") * grids.MAX_ROWS,
        "wide.csv": "question" + ",option" * 99 + ",right" * 100 + "\n" + row * grids.MAX_ROWS,
    }
    return {"full.xlsx": _full_workbook()} | {name: text.encode() for name, text in texts.items()}


def _full_workbook() -> bytes:
    text = '<c t="inlineStr"><is><t>%s</t></is></c>'
    head = text % "question" + text % "option" * 99 + text % "right" * 100
    rows = [head, *["<c><v>1</v></c>" * grids.MAX_COLUMNS] * grids.MAX_ROWS]
    office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    link = f'<Relationships><Relationship Id="a" Type="{office}/%s" Target="%s"/></Relationships>'
    parts = {
        "_rels/.rels": link % ("officeDocument", "xl/workbook.xml"),
        "xl/_rels/workbook.xml.rels": link % ("worksheet", "worksheets/a.xml"),
        "xl/workbook.xml": f'<workbook xmlns:r="{office}"><sheets><sheet name="a" r:id="a"/>'
        "</sheets></workbook>",
        "xl/worksheets/a.xml": f"<worksheet><sheetData><row>{'</row><row>'.join(rows)}</row>"
        "</sheetData></worksheet>",
    }
    with zipfile.ZipFile(made := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, part in parts.items():
            archive.writestr(name, part)
    return made.getvalue()


def _longest(number: int) -> str:
    """Digits cost the check for formulas most, and wide characters the compression."""
    signs = range(0x30, 0x3A) if number % 2 else range(0x1F600, 0x1F650)
    return "".join(map(chr, random.Random(number).choices(signs, k=MAX_TEXT_CHARACTERS - 1))) + "x"


async def _answered_set(bed: Bed, students: int, questions: int) -> answer_pb2.QuestionSet:
    client, room = bed.client, bed.name("imports")
    ids = [f"{room}.{number}" for number in range(students)]
    await client.classrooms.put(room, teacher_ids=[TEACHER], student_ids=ids)
    free = answer_pb2.QUESTION_KIND_FREE
    asked = [answer_pb2.Question(kind=free, text=_longest(each)) for each in range(questions)]
    made = await client.sets.put(room, "Bench", asked, state=answer_pb2.SET_STATE_OPEN)
    for place, question_id in enumerate(made.question_ids, 2):
        texts = {each: _longest(number) for number, each in enumerate(ids, place * students)}
        await asyncio.gather(
            *(client.answers.submit(room, each, "gaia", question_id, texts[each]) for each in ids)
        )
    return made


async def _act(web: WebProcess, token: str, **fields: Any) -> tuple[float, int]:
    """Does as a page does. Returns the seconds, and the lines of CSV that came."""
    address, lines = f"ws://{web.address}/ws", 0
    async with connect(address, subprotocols=[Subprotocol("gaia.v1")], proxy=None) as page:
        await page.send(json.dumps({"type": "hello", "token": token}))
        begin_s, left = time.perf_counter(), json.dumps({"type": "act", "id": "a", **fields})
        while left:
            text, left = left[:PART_CHARACTERS], left[PART_CHARACTERS:]
            await page.send(json.dumps({"type": "part", "text": text, "last": not left}))
        while (message := json.loads(await page.recv()))["type"] not in ("done", "error"):
            lines += message.get("text", "").count("\n")
        if message["type"] == "error" and message["reason"] != "TOO_COSTLY":
            raise GaiaError(f"{fields['do']} was refused: {message['message']}")
        return time.perf_counter() - begin_s, lines


async def _load(web: WebProcess) -> float:
    begin_s, (host, _, port) = time.perf_counter(), web.address.partition(":")
    reader, writer = await asyncio.open_connection(host, int(port))
    try:
        writer.write(f"GET /join HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n".encode())
        if not (await reader.read()).startswith(b"HTTP/1.1 200"):
            raise GaiaError("/join did not load")
    finally:
        writer.close()
    return time.perf_counter() - begin_s


async def imports(bed: Bed) -> list[Figure]:
    """Loads /join at a fixed rate, so that a pause counts for each student who meets it."""
    students, questions = (2, 10) if bed.quick else (STUDENTS, MAX_SET_SIZE)
    files = [*costly_files().items()][:1] if bed.quick else [*costly_files().items()] * ROUNDS
    reads_s, exports_s, loads = list[float](), list[float](), []
    async with AsyncExitStack() as stack, asyncio.timeout(HANG_TIMEOUT_S):
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-bench-")))
        _, teacher = await found_school(bed, folder, [])
        put = access_pb2.PutPrincipalRequest(principal_id="importer", role=access_pb2.ROLE_TEACHER)
        other = await keep_principal(Path(bed.cluster.credentials), put, folder / "other.json")
        made = await _answered_set(bed, students, questions)
        web = stack.enter_context(
            await asyncio.to_thread(
                WebProcess, bed.cluster.addresses, credentials=folder / "door.json"
            )
        )

        async def read() -> None:
            for name, content in files:
                data = base64.b64encode(content).decode()
                reads_s.append((await _act(web, other, do="read_set", name=name, data=data))[0])

        async def export() -> None:
            ids = {"classroom_id": made.classroom_id, "set_id": made.set_id}
            while not reading.done():
                took_s, lines = await _act(web, teacher, do="export_set", in_parts=True, **ids)
                if lines != 1 + students * questions:
                    raise GaiaError(f"the export has {lines} lines")
                exports_s.append(took_s)
                await asyncio.wait([reading], timeout=None if bed.quick else 0)

        async with asyncio.TaskGroup() as group:
            reading = group.create_task(read())
            exporting = group.create_task(export())
            while not exporting.done():
                loads.append(group.create_task(_load(web)))
                await asyncio.sleep(LOAD_EVERY_S * (10 if bed.quick else 1))
    how = f"3 secure peers, 1 web process, exports of {students * questions:,} longest answers"
    measured = (
        ("/join during imports and exports, p99", [each.result() for each in loads], 200.0),
        ("a costly import meanwhile, p99", reads_s, None),
        ("an export meanwhile, p99", exports_s, None),
    )
    return [
        Figure(
            name,
            quantile(s, 99) * 1e3,
            "ms",
            how,
            first=goal,
            samples=len(s),
            p50=quantile(s, 50) * 1e3,
        )
        for name, s, goal in measured
    ]

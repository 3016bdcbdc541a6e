"""Files of sets that go out: the questions, and the answers."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Any

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.files.answer_tables import AnswerTables
from gaia_grpc.files.questions import sets as question_sets
from gaia_grpc.files.spreadsheets import csv_text
from gaia_grpc.web.messages import MAX_TEXT, Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.own_classes import read_join
from gaia_grpc.web.topics.sets import subject_of

_PART_CHARACTERS = 2_000
_PAGE_SIZE = 200
"""A page of answers is parsed on the loop that serves everybody."""


async def write_set(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns `csv` of questions, which need not be saved."""
    head = answer_pb2.QuestionSet(
        title=request.text("title", longest=MAX_TEXT), decimal_comma=request.flag("decimal_comma")
    )
    questions = request.records("questions", answer_pb2.Question)
    whole = answer_pb2.GetSetResponse(set=head, questions=questions)
    return {"csv": await asyncio.to_thread(question_sets.write_set, whole)}


async def export_set(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns `csv` or its `parts`: the answers by try, or `by_student`."""
    by_student, decimal_comma = request.flag("by_student"), request.flag("decimal_comma")
    write = partial(csv_text, decimal_comma=decimal_comma, semicolons=request.flag("semicolons"))
    tables = await _read_answers(client, request, names)
    if by_student:
        columns, rows = tables.by_student(await _title_of(client, tables.found.set.classroom_id))
    else:
        sign = "," if decimal_comma else "."
        columns, rows = tables.by_try(sign if request.flag("numbers") else "")
    # Row by row on the loop: a busy thread would make it wait after each of its system calls.
    parts, start = [write(columns, [])], write([], [])
    for row in rows:
        if len(parts[-1]) >= _PART_CHARACTERS:
            parts.append("")
            await asyncio.sleep(0)
        parts[-1] += write([], [row]).removeprefix(start)
    return {"parts": parts} if request.flag("in_parts") else {"csv": "".join(parts)}


async def _title_of(client: Client, classroom_id: str) -> str:
    try:
        return (await client.classrooms.get(classroom_id)).classroom.name or classroom_id
    except NotFoundError:
        return classroom_id


async def _read_answers(client: Client, request: Request, names: Names) -> AnswerTables:
    classroom_id, set_id = subject_of(request)
    words, order = request.texts_by_key("words"), request.texts("order")
    found = await client.sets.get(classroom_id, set_id)
    tries: dict[tuple[str, str], list[answer_pb2.Answer]] = {}
    for question_id in found.set.question_ids:
        async for each in client.answers.list(
            classroom_id, question_id=question_id, page_size=_PAGE_SIZE
        ):
            tries.setdefault((each.student_id, question_id), []).append(each)
    join = await read_join(client, classroom_id)
    members = [each.student_id for each in join.members] if join else []
    known = {key: each["name"] for key, each in (await names.of((), members)).items()}
    students = {*members, *(student_id for student_id, _ in tries)}
    by_name = sorted(students, key=lambda each: (known.get(each, "").casefold(), each))
    named = {each: known.get(each) for each in (*order, *by_name) if each in students}
    return AnswerTables(found, named, tries, words)

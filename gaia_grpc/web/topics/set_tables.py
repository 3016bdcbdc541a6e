"""Files of sets that go out: the questions, and the answers.

Fields on the socket:

- `export_set`: `classroom_id`, `set_id`; optional `by_student` (otherwise a row for each try),
  `numbers` (answers such as `0.75` are not escaped with `'`), `order`, `decimal_comma`,
  `semicolons`, and `words` for headings and marks. The response has `csv`.
- `write_set`: `title`, `questions`, `decimal_comma`. The response has `csv`.
"""

import asyncio
from collections.abc import Collection, Iterable, Sequence
from functools import partial
from typing import Any

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.files.answer_tables import AnswerTables
from gaia_grpc.files.lesson_tables import Cells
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
    tables = await _read_answers(client, request, names)
    if by_student:
        columns, rows = tables.by_student(await title_of(client, tables.found.set.classroom_id))
    else:
        sign = "," if decimal_comma else "."
        columns, rows = tables.by_try(sign if request.flag("numbers") else "")
    return await csv_response(request, columns, rows)


async def csv_response(
    request: Request, columns: Sequence[str], rows: Iterable[Cells]
) -> dict[str, Any]:
    """Returns `csv` or its `parts`, in the dialect that the request names."""
    write = partial(
        csv_text, decimal_comma=request.flag("decimal_comma"), semicolons=request.flag("semicolons")
    )
    # Row by row on the loop: a busy thread would make it wait after each of its system calls.
    parts, start = [write(columns, [])], write([], [])
    for row in rows:
        if len(parts[-1]) >= _PART_CHARACTERS:
            parts.append("")
            await asyncio.sleep(0)
        parts[-1] += write([], [row]).removeprefix(start)
    return {"parts": parts} if request.flag("in_parts") else {"csv": "".join(parts)}


async def title_of(client: Client, classroom_id: str) -> str:
    try:
        return (await client.classrooms.get(classroom_id)).classroom.name or classroom_id
    except NotFoundError:
        return classroom_id


async def _read_answers(client: Client, request: Request, names: Names) -> AnswerTables:
    classroom_id, set_id = subject_of(request)
    words = request.texts_by_key("words")
    request.texts("order")  # refuses too long a list before the answers are read
    found = await client.sets.get(classroom_id, set_id)
    tries: dict[tuple[str, str], list[answer_pb2.Answer]] = {}
    for question_id in found.set.question_ids:
        async for each in client.answers.list(
            classroom_id, question_id=question_id, page_size=_PAGE_SIZE
        ):
            tries.setdefault((each.student_id, question_id), []).append(each)
    deleted: dict[tuple[str, str], answer_pb2.QuestionResult] = {}
    if found.set.keeps_results:
        async for result in client.sets.results(classroom_id, set_id=set_id, only_deleted=True):
            deleted |= {(result.student_id, at.question_id): at for at in result.questions}
    writers = {student_id for student_id, _ in (*tries, *deleted)}
    named = await named_students(client, request, names, writers)
    return AnswerTables(found, named, tries, words, deleted)


async def named_students(
    client: Client, request: Request, names: Names, writers: Collection[str]
) -> dict[str, str | None]:
    """Returns the names of the class's members and of `writers`, in the request's `order`."""
    join = await read_join(client, request.text("classroom_id", required=True))
    members = [each.student_id for each in join.members] if join else []
    known = {key: each["name"] for key, each in (await names.of((), members)).items()}
    students = {*members, *writers}
    by_name = sorted(students, key=lambda each: (known.get(each, "").casefold(), each))
    return {
        each: known.get(each) for each in (*request.texts("order"), *by_name) if each in students
    }

"""Files of sets that go out: the questions, and the answers."""

from __future__ import annotations

import asyncio
from functools import partial
from typing import Any

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client
from gaia_grpc.files.questions import sets as question_sets
from gaia_grpc.files.spreadsheets import csv_text
from gaia_grpc.web.messages import MAX_TEXT, Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.own_classes import read_join
from gaia_grpc.web.topics.sets import subject_of

COLUMNS = ("name", "student_id", "number", "question", "try", "answer", "mark")
_PART_CHARACTERS = 2_000
_PAGE_SIZE = 200
"""A page of answers is parsed on the loop that serves everybody."""
_VERDICTS = {answer_pb2.VERDICT_CORRECT: "correct", answer_pb2.VERDICT_WRONG: "wrong"}


def outcome_of(answer: answer_pb2.Answer) -> str:
    """Returns correct, wrong, received or open."""
    if answer.mark.state == answer_pb2.ANSWER_STATE_RECEIVED:
        return "received"
    return _VERDICTS.get(answer.mark.verdict, "open")


async def write_set(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns `csv` of questions, which need not be saved."""
    head = answer_pb2.QuestionSet(
        title=request.text("title", longest=MAX_TEXT), decimal_comma=request.flag("decimal_comma")
    )
    questions = request.records("questions", answer_pb2.Question)
    whole = answer_pb2.GetSetResponse(set=head, questions=questions)
    return {"csv": await asyncio.to_thread(question_sets.write_set, whole)}


async def export_set(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns `csv` or its `parts`: a row for each try, and for each question without one."""
    classroom_id, set_id = subject_of(request)
    words = request.texts_by_key("words")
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
    missing = words.get("deleted", "deleted") if found.set.answers_expired else None
    rows: list[tuple[str | int | None, ...]] = []
    for student_id in sorted(students, key=lambda each: (known.get(each, "").casefold(), each)):
        for number, question in enumerate(found.questions, 1):
            start = known.get(student_id), student_id, number, question.text
            rows += [
                (*start, place, each.text, words.get(outcome_of(each), outcome_of(each)))
                for place, each in enumerate(tries.get((student_id, question.question_id), ()), 1)
            ] or [(*start, None, None, missing)]
    write = partial(
        csv_text,
        [words.get(each, each) for each in COLUMNS],
        decimal_comma=request.flag("decimal_comma"),
        semicolons=request.flag("semicolons"),
    )
    # Row by row on the loop: a busy thread would make it wait after each of its system calls.
    parts = [head := write([])]
    for row in rows:
        if len(parts[-1]) >= _PART_CHARACTERS:
            parts.append("")
            await asyncio.sleep(0)
        parts[-1] += write([row]).removeprefix(head)
    return {"parts": parts} if request.flag("in_parts") else {"csv": "".join(parts)}

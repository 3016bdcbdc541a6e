"""The scores of a class in all its sets, for the page and as CSV.

Fields on the socket:

- `read_results`: `classroom_id`. The response has `sets`, the number of `deleted_sets`, and
  `students`. Each student has a `total` of sets done, right, out of and unmarked, and for each set
  one of `cells`: its kind and the last three numbers. In `total`, open homework counts only as
  unmarked.
- `export_results`: `classroom_id`; optional `time_zone`, `order`, `decimal_comma`, `semicolons` and
  `words`. The response has `csv`. With `with_scores` it also has the same figures as `scores`, in
  the form of `read_results`.
- `count_answers`: `classroom_id`. The response has `counts`: each student's answers in the class,
  including those whose texts were deleted.
"""

import asyncio
from collections import Counter
from collections.abc import Iterable
from typing import Any

from gaia_grpc.client import Client
from gaia_grpc.files.result_tables import ResultTable, total_of
from gaia_grpc.files.zones import find_zone
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.set_tables import csv_response, named_students, title_of

_PAGE_SIZE = 200
"""A page of results is parsed on the loop that serves everybody."""


async def read_results(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns the `sets` that are columns, and for each student her `total` and `cells`."""
    table = await _read(client, request)
    return await _scores(table, await named_students(client, request, names, table.student_ids))


async def _scores(table: ResultTable, student_ids: Iterable[str]) -> dict[str, Any]:
    columns, students = table.columns(), []
    for student_id in student_ids:
        cells = table.row(student_id, columns)
        total = total_of(cells, columns)
        students.append({"student_id": student_id, "total": total, "cells": cells})
        await asyncio.sleep(0)
    sets = [plain(each) for each in columns]
    return {"sets": sets, "students": students, "deleted_sets": table.deleted_sets()}


async def export_results(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns the same table as `csv`, or its `parts`."""
    zone_name = request.text("time_zone")
    zone = await asyncio.to_thread(find_zone, zone_name) if zone_name else None
    table = await _read(client, request)
    named = await named_students(client, request, names, table.student_ids)
    title = await title_of(client, request.text("classroom_id"))
    columns, rows = table.sheet(named, title, request.texts_by_key("words"), zone)
    scores = {"scores": await _scores(table, named)} if request.flag("with_scores") else {}
    return await csv_response(request, columns, rows) | scores


async def count_answers(client: Client, request: Request, names: Names) -> dict[str, Any]:
    """Returns how many answers the removal of each student would delete."""
    classroom_id, counts = request.text("classroom_id", required=True), Counter[str]()
    async for result in client.sets.results(classroom_id, page_size=_PAGE_SIZE):
        counts[result.student_id] += sum(each.tries for each in result.questions)
    questions = [each async for each in client.questions.list(classroom_id)]
    for question_id in (each.question_id for each in questions if not each.set_id):
        answers = client.answers.list(classroom_id, question_id=question_id, page_size=_PAGE_SIZE)
        counts.update([each.student_id async for each in answers])
    return {"counts": counts}


async def _read(client: Client, request: Request) -> ResultTable:
    classroom_id = request.text("classroom_id", required=True)
    table = ResultTable([each async for each in client.sets.list(classroom_id)])
    async for result in client.sets.results(classroom_id, page_size=_PAGE_SIZE):
        table.add(result)
    return table

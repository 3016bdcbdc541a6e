"""WatchAnswers: reads a classroom's sets and questions and some answers, and sends what differs.

A question has about as many answers as its class has students, so reading them all again is cheap.
It also follows rosters and deletions, which a list of changes would have to know about. Of a set it
first reads the questions whose counts have changed; all are read at least every 5 s.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Iterator, Mapping
from typing import Any, Final, NamedTuple

from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import SET_STATE_OPEN
from gaia.command.v1 import query_pb2

from gaia_grpc.errors import NotFoundError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.access.caller import signed
from gaia_grpc.services.ingress import Ingress, read
from gaia_grpc.services.listing import CHUNKS
from gaia_grpc.services.progress import Progress
from gaia_grpc.state.base.commands import SETS_LEVEL
from gaia_grpc.state.base.topics import classroom_answers

INTERVAL_S: Final = 5.0
LEAST_PAUSE_S: Final = 0.050
PAUSE_A_RECORD_S: Final = 0.000_5
"""A watch of many answers reads less often: it takes at most a twentieth of the peer's time."""

Records = Mapping[str, Any]
"""Messages by their ids."""


class Picture(NamedTuple):
    """All that a watch shows at one moment."""

    sets: Records
    questions: Records
    answers: Records


async def watch_answers(
    ingress: Ingress, request: answer_pb2.WatchAnswersRequest
) -> AsyncIterator[answer_pb2.WatchAnswersResponse]:
    """Yields the messages of a watch, without end."""
    topic = classroom_answers(request.classroom_id)
    progress = Progress(ingress.log, topic, round(INTERVAL_S * 1000))
    loop = asyncio.get_running_loop()
    sent, whole_s = Picture({}, {}, {}), 0.0
    # The first picture holds all that the caller has written.
    consistency = ReadConsistency.LINEARIZABLE
    while True:
        if is_whole := loop.time() >= whole_s:
            whole_s = loop.time() + INTERVAL_S
        found, count = await _read_all(ingress, request, consistency, None if is_whole else sent)
        messages = list(_changes(sent, found))
        begins_empty = consistency is ReadConsistency.LINEARIZABLE and not messages
        if progress.is_due(has_news=bool(messages)) or begins_empty:
            messages.append(answer_pb2.WatchAnswersResponse())
        for place, message in enumerate(messages, 1):
            message.more = place < len(messages)
            yield message
        sent, consistency = found, ReadConsistency.LOCAL
        await progress.wait(max(LEAST_PAUSE_S, PAUSE_A_RECORD_S * count))


async def _read_all(
    ingress: Ingress,
    request: answer_pb2.WatchAnswersRequest,
    consistency: ReadConsistency,
    known: Picture | None,
) -> tuple[Picture, int]:
    """Returns the picture, and how many records were read. What does not exist has no answers.

    With `known` it reads only the answers to questions whose counts differ, if there are such.
    """

    async def listed(name: str, **fields: str) -> list[Any]:
        nonlocal consistency
        body: Any = {name: {"classroom_id": request.classroom_id, **fields}}
        fresh, consistency = consistency, ReadConsistency.LOCAL
        try:
            return await _read(ingress, query_pb2.Query(**body), fresh)
        except NotFoundError as error:
            if "classroom" in error.metadata:
                raise
            return []  # it was deleted a moment ago

    of_sets = bool(request.set_id or request.open_sets)
    has_sets = of_sets or ingress.has_level(SETS_LEVEL)
    sets = {each.set_id: each for each in await listed("list_sets")} if has_sets else {}
    chosen = [
        set_id
        for set_id, each in sets.items()
        if set_id == request.set_id or (request.open_sets and each.state == SET_STATE_OPEN)
    ]
    questions = {
        each.question_id: each
        for set_id in (chosen if of_sets else [""])
        for each in await listed("list_questions", set_id=set_id)
    }
    wanted = [each for each in questions if of_sets or each == request.question_id]
    answers: dict[str, Any] = {}
    if known and (changed := [at for at in wanted if known.questions.get(at) != questions[at]]):
        same = set(wanted) - set(changed)
        answers = {key: each for key, each in known.answers.items() if each.question_id in same}
        wanted = changed
    read_count = len(sets) + len(questions) - len(answers)
    for question_id in wanted:
        found = await listed("list_answers", question_id=question_id)
        answers.update({each.answer_id: each for each in found})
    return Picture(sets, questions, answers), read_count + len(answers)


async def _read(
    ingress: Ingress, query: query_pb2.Query, consistency: ReadConsistency
) -> list[Any]:
    name = query.WhichOneof("body") or ""
    body = getattr(signed(query), name)
    body.page_size, field = CHUNKS[name]
    timeout_s = ingress.consensus.default_timeout_ms / 1000
    records: list[Any] = []
    while True:
        page = getattr(await read(ingress.log, query, consistency, timeout_s), name)
        records += getattr(page, field)
        if not page.next_page_token:
            return records
        body.page_token, consistency = page.next_page_token, ReadConsistency.LOCAL
        await asyncio.sleep(0)


def _changes(before: Picture, now: Picture) -> Iterator[answer_pb2.WatchAnswersResponse]:
    """Yields the differences, in messages no larger than one read."""
    for noun, old, new in zip(("set", "question", "answer"), before, now, strict=True):
        most, field = CHUNKS[f"list_{noun}s"]
        changed = [record for key, record in new.items() if key not in old or old[key] != record]
        parts: list[dict[str, Any]] = [
            {field: changed[start : start + most]} for start in range(0, len(changed), most)
        ]
        if removed := [key for key in old if key not in new]:
            parts.append({f"removed_{noun}_ids": removed})
        for part in parts:
            yield answer_pb2.WatchAnswersResponse(**part)

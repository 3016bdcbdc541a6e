"""WatchAnswers: reads the questions of a classroom and the answers to one, and sends what differs.

A question has about as many answers as its class has students, so reading them all again is cheap.
It also follows rosters and deletions, which a list of changes would have to know about.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Iterator, Mapping
from typing import Any, Final

from gaia.answer.v1 import answer_pb2
from gaia.command.v1 import query_pb2

from gaia_grpc.errors import NotFoundError
from gaia_grpc.node.api import ReadConsistency
from gaia_grpc.services.access.caller import signed
from gaia_grpc.services.ingress import Ingress, read
from gaia_grpc.services.listing import RECORDS_PER_READ
from gaia_grpc.state.base.topics import classroom_answers

INTERVAL_S: Final = 5.0
LEAST_PAUSE_S: Final = 0.050
PAUSE_A_RECORD_S: Final = 0.000_5
"""A watch of many answers reads less often: it takes at most a twentieth of the peer's time."""

Records = Mapping[str, Any]
"""Messages by their ids."""


async def watch_answers(
    ingress: Ingress, request: answer_pb2.WatchAnswersRequest
) -> AsyncIterator[answer_pb2.WatchAnswersResponse]:
    """Yields the messages of a watch, without end."""
    log, topic = ingress.log, classroom_answers(request.classroom_id)
    loop = asyncio.get_running_loop()
    sent: tuple[Records, Records] = ({}, {})
    # The first picture holds all that the caller has written.
    consistency, due_s = ReadConsistency.LINEARIZABLE, 0.0
    while True:
        version = log.topic_version(topic)
        found = await _read_all(ingress, request, consistency)
        messages = list(_changes(sent, found))
        # A peer without contact to the cluster falls silent, so its clients move to another one.
        if not messages and loop.time() >= due_s and (not due_s or log.status().writable):
            messages.append(answer_pb2.WatchAnswersResponse())
        for place, message in enumerate(messages, 1):
            message.more = place < len(messages)
            yield message
        if messages or loop.time() >= due_s:
            due_s = loop.time() + INTERVAL_S
        sent, consistency = found, ReadConsistency.LOCAL
        await asyncio.sleep(max(LEAST_PAUSE_S, PAUSE_A_RECORD_S * sum(map(len, found))))
        await log.wait_topic(topic, version, timeout_s=max(due_s - loop.time(), 0.0))


async def _read_all(
    ingress: Ingress, request: answer_pb2.WatchAnswersRequest, consistency: ReadConsistency
) -> tuple[Records, Records]:
    """Returns the questions and the answers. A question that does not exist has none."""
    room = answer_pb2.ListQuestionsRequest(classroom_id=request.classroom_id)
    listed = await _read(ingress, query_pb2.Query(list_questions=room), consistency)
    questions = {each.question_id: each for each in listed}
    if request.question_id not in questions:
        return questions, {}
    query = query_pb2.Query()
    query.list_answers.classroom_id = request.classroom_id
    query.list_answers.question_id = request.question_id
    try:
        listed = await _read(ingress, query, ReadConsistency.LOCAL)
    except NotFoundError:  # it was deleted a moment ago
        listed = []
    return questions, {each.answer_id: each for each in listed}


async def _read(
    ingress: Ingress, query: query_pb2.Query, consistency: ReadConsistency
) -> list[Any]:
    name = query.WhichOneof("body") or ""
    body = getattr(signed(query), name)
    field, body.page_size = RECORDS_PER_READ[name]
    timeout_s = ingress.consensus.default_timeout_ms / 1000
    records: list[Any] = []
    while True:
        page = getattr(await read(ingress.log, query, consistency, timeout_s), name)
        records += getattr(page, field)
        if not page.next_page_token:
            return records
        body.page_token, consistency = page.next_page_token, ReadConsistency.LOCAL
        await asyncio.sleep(0)


def _changes(
    before: tuple[Records, Records], now: tuple[Records, Records]
) -> Iterator[answer_pb2.WatchAnswersResponse]:
    """Yields the differences, in messages no larger than one read."""
    for noun, old, new in zip(("question", "answer"), before, now, strict=True):
        field, most = RECORDS_PER_READ[f"list_{noun}s"]
        changed = [record for key, record in new.items() if key not in old or old[key] != record]
        parts: list[dict[str, Any]] = [
            {field: changed[start : start + most]} for start in range(0, len(changed), most)
        ]
        if removed := [key for key in old if key not in new]:
            parts.append({f"removed_{noun}_ids": removed})
        for part in parts:
            yield answer_pb2.WatchAnswersResponse(**part)

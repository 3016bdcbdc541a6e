"""Puts the changes that WatchAnswers sends together to whole pictures; reads that wait."""

from collections.abc import AsyncGenerator, Callable, Sequence
from contextlib import aclosing
from typing import Any, NamedTuple

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.calls.answer_changes import RECORDS, watch_changes
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.peer import Peer


class AnswerView(NamedTuple):
    """The questions of a classroom by id, and the answers to one of them, oldest first."""

    questions: Sequence[answer_pb2.Question]
    answers: Sequence[answer_pb2.Answer]


class _SetItems(NamedTuple):
    sets: Sequence[answer_pb2.QuestionSet]
    questions: Sequence[answer_pb2.Question]
    answers: Sequence[answer_pb2.Answer]


class SetView(_SetItems):
    """The `sets` of a classroom, oldest first, with the watched `questions` and their `answers`.

    It is a tuple of these three. Beside them, `places` says where the students are, sorted by id.
    In a watch of one set, `deleted` has the results of the answers that are no longer stored.
    """

    places: Sequence[answer_pb2.Place] = ()
    deleted: Sequence[answer_pb2.Result] = ()


async def read_waiting(
    connection: Connection, method: Callable[[Peer], Any], request: Any, wait: Seconds
) -> Any:
    """Makes a call that may wait at the peer, beside its usual time."""
    wait_s = to_seconds(wait)
    if wait_s:
        request.wait.FromMilliseconds(round(wait_s * 1000))
    return await connection.call(
        method,
        request,
        timeout=connection.timeout + wait_s,
        attempt_timeout=connection.attempt_timeout + wait_s,
    )


async def watch_answers(
    connection: Connection, request: answer_pb2.WatchAnswersRequest
) -> AsyncGenerator[AnswerView]:
    """Yields each picture that differs in more than its sets."""
    last = None
    async with aclosing(watch_sets(connection, request)) as views:
        async for _, questions, answers in views:
            if (questions, answers) != last:
                yield (last := AnswerView(questions, answers))


async def watch_sets(
    connection: Connection, request: answer_pb2.WatchAnswersRequest
) -> AsyncGenerator[SetView]:
    """Yields each picture that differs from the one before, over all reconnects."""
    known: dict[str, dict[str, Any]] = {name: {} for name in RECORDS}
    last = None
    async with aclosing(watch_changes(connection, request)) as updates:
        async for update in updates:
            for name, records in known.items():
                update.apply(name, records)
            sets, questions, answers, results, places = (
                [records[key] for key in sorted(records)] for records in known.values()
            )
            view = SetView(sets, questions, answers)
            view.places, view.deleted = places, results
            if last is None or (view, places, results) != (last, last.places, last.deleted):
                last = view
                yield view

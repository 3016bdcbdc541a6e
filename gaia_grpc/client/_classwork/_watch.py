"""Puts the changes that WatchAnswers sends together to whole pictures; reads that wait."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Callable, Sequence
from contextlib import aclosing
from typing import Any, Final, NamedTuple

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client.calls._arguments import Seconds, to_seconds
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.peer import Peer
from gaia_grpc.client.streams import ResumableStream

SILENCE_S: Final = 16.0
"""A healthy peer sends a message every 5 s."""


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
    """

    places: Sequence[answer_pb2.Place] = ()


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
) -> AsyncGenerator[AnswerView, None]:
    """Yields each picture that differs in more than its sets."""
    last = None
    async with aclosing(watch_sets(connection, request)) as views:
        async for _, questions, answers in views:
            if (questions, answers) != last:
                yield (last := AnswerView(questions, answers))


async def watch_sets(
    connection: Connection, request: answer_pb2.WatchAnswersRequest
) -> AsyncGenerator[SetView, None]:
    """Yields each picture that differs from the one before, over all reconnects."""
    sets: dict[str, answer_pb2.QuestionSet] = {}
    questions: dict[str, answer_pb2.Question] = {}
    answers: dict[str, answer_pb2.Answer] = {}
    places: dict[str, answer_pb2.Place] = {}

    def begin() -> answer_pb2.WatchAnswersRequest:
        # Each call begins with all that there is.
        sets.clear()
        questions.clear()
        answers.clear()
        places.clear()
        return request

    stream = ResumableStream(
        connection, lambda peer: peer.answers.WatchAnswers, begin, silence=SILENCE_S
    )
    last = None
    try:
        while (message := await stream.next()) is not None:
            sets.update({each.set_id: each for each in message.sets})
            questions.update({each.question_id: each for each in message.questions})
            answers.update({each.answer_id: each for each in message.answers})
            places.update({each.student_id: each for each in message.places})
            for set_id in message.removed_set_ids:
                del sets[set_id]
            for question_id in message.removed_question_ids:
                del questions[question_id]
            for answer_id in message.removed_answer_ids:
                del answers[answer_id]
            for student_id in message.removed_place_ids:
                del places[student_id]
            if message.more:
                continue
            view = SetView(
                [sets[key] for key in sorted(sets)],
                [questions[key] for key in sorted(questions)],
                [answers[key] for key in sorted(answers)],
            )
            view.places = [places[key] for key in sorted(places)]
            if last is None or view != last or view.places != last.places:
                last = view
                yield view
    finally:
        await stream.close()

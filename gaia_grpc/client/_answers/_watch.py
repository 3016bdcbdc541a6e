"""Puts the changes that WatchAnswers sends together to whole pictures."""

from __future__ import annotations

from collections.abc import AsyncGenerator, Sequence
from typing import Final, NamedTuple

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client.connection import Connection
from gaia_grpc.client.streams import ResumableStream

SILENCE_S: Final = 16.0
"""A healthy peer sends a message every 5 s."""


class AnswerView(NamedTuple):
    """The questions of a classroom by id, and the answers to one of them, oldest first."""

    questions: Sequence[answer_pb2.Question]
    answers: Sequence[answer_pb2.Answer]


async def watch_answers(
    connection: Connection, request: answer_pb2.WatchAnswersRequest
) -> AsyncGenerator[AnswerView, None]:
    """Yields each picture that differs from the one before, over all reconnects."""
    questions: dict[str, answer_pb2.Question] = {}
    answers: dict[str, answer_pb2.Answer] = {}

    def begin() -> answer_pb2.WatchAnswersRequest:
        # Each call begins with all that there is.
        questions.clear()
        answers.clear()
        return request

    stream = ResumableStream(
        connection, lambda peer: peer.answers.WatchAnswers, begin, silence=SILENCE_S
    )
    last = None
    try:
        while (message := await stream.next()) is not None:
            questions.update({each.question_id: each for each in message.questions})
            answers.update({each.answer_id: each for each in message.answers})
            for question_id in message.removed_question_ids:
                del questions[question_id]
            for answer_id in message.removed_answer_ids:
                del answers[answer_id]
            if message.more:
                continue
            view = AnswerView(
                [questions[key] for key in sorted(questions)],
                [answers[key] for key in sorted(answers)],
            )
            if view != last:
                last = view
                yield view
    finally:
        await stream.close()

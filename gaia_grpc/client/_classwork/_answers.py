"""The calls of AnswerService that are about answers and marks."""

import uuid
from collections.abc import AsyncGenerator, AsyncIterator, Mapping, Sequence
from typing import NamedTuple

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client._classwork._watch import AnswerView, watch_answers
from gaia_grpc.client._tasks._usage import Usage, optional_usage
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api, to_seconds
from gaia_grpc.client.resources import LINEARIZABLE, Consistency, duration
from gaia_grpc.errors import OutcomeUnknownError


class HandIn(NamedTuple):
    """A stored answer. Its first four fields are the arguments of `AnswersApi.get_mark`."""

    classroom_id: str
    student_id: str
    app_name: str
    answer_key: str
    answer_id: str
    attempts_left: int


@checked_api
class AnswersApi(Api):
    """Written answers: an app hands them in, a worker proposes a mark, the teacher decides."""

    # --- apps

    async def submit(
        self,
        classroom_id: str,
        student_id: str,
        app_name: str,
        question_id: str,
        text: str,
        *,
        answer_key: str | None = None,
        deadline: Seconds | None = None,
        hold_key: str = "",
        timeout: Seconds | None = None,
    ) -> HandIn:
        """Hands in a student's answer.

        The same `answer_key` is stored once; by default it is a new one. If no worker has proposed
        a mark within `deadline` (2 minutes), the answer goes to the teacher. With the `hold_key`
        of a device that has joined, it is refused once that hold has ended (NAME_FREED).

        Raises:
            ResourceExhaustedError: the student has no attempt left (TOO_MANY_ATTEMPTS).
            OutcomeUnknownError: repeat the call with the `answer_key` of its metadata.
        """
        key = answer_key or uuid.uuid4().hex
        request = answer_pb2.SubmitAnswerRequest(
            classroom_id=classroom_id,
            student_id=student_id,
            app_name=app_name,
            answer_key=key,
            question_id=question_id,
            text=text,
            deadline=None if deadline is None else duration(deadline),
            hold_key=hold_key,
        )
        try:
            stored = await self._call(lambda peer: peer.answers.SubmitAnswer, request, timeout)
        except OutcomeUnknownError as error:
            error.metadata = {**error.metadata, "answer_key": key}
            raise
        ids = classroom_id, student_id, app_name, key
        return HandIn(*ids, stored.answer_id, stored.attempts_left)

    async def get_mark(
        self,
        classroom_id: str,
        student_id: str,
        app_name: str,
        answer_key: str,
        *,
        wait: Seconds = 0.0,
        until_open: bool = False,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> answer_pb2.Mark:
        """Returns the mark of a hand-in; waits up to `wait` seconds (at most 60) for one.

        Without a mark it has only a `state`. With `until_open` the wait also ends when the answer
        goes to the teacher.
        """
        wait, timeout = to_seconds(wait), to_seconds(timeout)
        request = answer_pb2.GetMarkRequest(
            classroom_id=classroom_id,
            student_id=student_id,
            app_name=app_name,
            answer_key=answer_key,
            wait=duration(wait) if wait else None,
            until_open=until_open,
            consistency=consistency,
        )
        found = await self._connection.call(
            lambda peer: peer.answers.GetMark,
            request,
            timeout=(self._connection.timeout if timeout is None else timeout) + wait,
            attempt_timeout=self._connection.attempt_timeout + wait,
        )
        return found.mark

    # --- teachers

    def list(
        self,
        classroom_id: str,
        *,
        question_id: str = "",
        student_id: str = "",
        state: answer_pb2.AnswerState.ValueType = answer_pb2.ANSWER_STATE_UNSPECIFIED,
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[answer_pb2.Answer]:
        """Yields the answers of a classroom, oldest first."""
        request = answer_pb2.ListAnswersRequest(
            classroom_id=classroom_id,
            question_id=question_id,
            student_id=student_id,
            state=state,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.answers.ListAnswers, request, "answers")

    def watch(self, classroom_id: str, question_id: str = "") -> AsyncGenerator[AnswerView]:
        """Yields all questions and the answers to one: at once, and after each change."""
        request = answer_pb2.WatchAnswersRequest(classroom_id=classroom_id, question_id=question_id)
        return watch_answers(self._connection, request)

    async def mark(
        self,
        classroom_id: str,
        answer_ids: Sequence[str],
        correct: bool,
        *,
        hint: str = "",
        teacher_id: str = "",
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Gives up to 200 answers the teacher's mark; returns how many have changed."""
        request = answer_pb2.MarkAnswersRequest(
            classroom_id=classroom_id,
            verdict=answer_pb2.VERDICT_CORRECT if correct else answer_pb2.VERDICT_WRONG,
            hint=hint,
            teacher_id=teacher_id,
            request_id=request_id,
        )
        return await self._mark(request, answer_ids, timeout)

    async def undo(
        self,
        classroom_id: str,
        answer_ids: Sequence[str],
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Takes the teacher's marks back; returns how many answers had one."""
        request = answer_pb2.MarkAnswersRequest(
            classroom_id=classroom_id, undo=True, request_id=request_id
        )
        return await self._mark(request, answer_ids, timeout)

    async def _mark(
        self, request: answer_pb2.MarkAnswersRequest, ids: Sequence[str], timeout: Seconds | None
    ) -> int:
        request.answer_ids.extend([ids] if isinstance(ids, str) else ids)
        marked = await self._call(lambda peer: peer.answers.MarkAnswers, request, timeout)
        return marked.changed

    # --- workers

    async def work(
        self, task_id: str, claim_token: int, session_id: str, *, timeout: Seconds | None = None
    ) -> answer_pb2.GetGradingWorkResponse:
        """Reads what a claimed `gaia.grade` or `gaia.regrade` asks for. It may have no answers."""
        request = answer_pb2.GetGradingWorkRequest(
            task_id=task_id, claim_token=claim_token, session_id=session_id
        )
        return await self._call(lambda peer: peer.answers.GetGradingWork, request, timeout)

    async def report(
        self,
        task_id: str,
        claim_token: int,
        session_id: str,
        proposals: Mapping[str, answer_pb2.Proposal],
        *,
        usage: Usage | None = None,
        timeout: Seconds | None = None,
    ) -> int:
        """Completes that task with proposals by `answer_id`; returns how many were stored."""
        request = answer_pb2.ReportMarksRequest(
            task_id=task_id,
            claim_token=claim_token,
            session_id=session_id,
            marks=[
                answer_pb2.ProposedMark(answer_id=answer_id, proposal=proposal)
                for answer_id, proposal in proposals.items()
            ],
            usage=optional_usage("usage", usage),
        )
        reported = await self._call(lambda peer: peer.answers.ReportMarks, request, timeout)
        return reported.stored

"""The calls of AnswerService that are about questions."""

from collections.abc import AsyncIterator, Sequence

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency


@checked_api
class QuestionsApi(Api):
    """The questions of a classroom, to which students write answers."""

    async def put(
        self,
        classroom_id: str,
        question_id: str,
        text: str,
        references: Sequence[str],
        *,
        app_name: str = "",
        rubric: Sequence[str] = (),
        hint: str = "",
        teacher_marks_all: bool = False,
        spelling_counts: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> bool:
        """Creates or replaces a question; returns whether it is new.

        Args:
            classroom_id: the classroom.
            question_id: its id within the classroom.
            text: what the students are asked. It can't change once the question has answers.
            references: 1 to 20 right answers.
            app_name: the only app that may hand in answers; by default every app.
            rubric: up to 8 points that a right answer makes, for language models.
            hint: what a student sees with a wrong answer.
            teacher_marks_all: no mark of a worker counts without the teacher.
            spelling_counts: case, a final stop and spaces count when a grader compares texts.
            request_id: makes a retry safe; by default a new one.
            timeout: seconds for the call.
        """
        request = answer_pb2.PutQuestionRequest(
            classroom_id=classroom_id,
            question_id=question_id,
            app_name=app_name,
            text=text,
            references=[references] if isinstance(references, str) else references,
            rubric=rubric,
            hint=hint,
            teacher_marks_all=teacher_marks_all,
            spelling_counts=spelling_counts,
            request_id=request_id,
        )
        stored = await self._call(lambda peer: peer.answers.PutQuestion, request, timeout)
        return stored.created

    def list(
        self, classroom_id: str, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[answer_pb2.Question]:
        """Yields the questions of a classroom by id, each with the counts of its answers."""
        request = answer_pb2.ListQuestionsRequest(
            classroom_id=classroom_id, page_size=page_size, consistency=consistency
        )
        return self._pages(lambda peer: peer.answers.ListQuestions, request, "questions")

    async def texts(
        self, classroom_id: str, *, app_name: str = "", consistency: Consistency = LINEARIZABLE
    ) -> Sequence[answer_pb2.QuestionText]:
        """Reads only the ids and texts, the newest first. An app may call it."""
        request = answer_pb2.ListQuestionTextsRequest(
            classroom_id=classroom_id, app_name=app_name, consistency=consistency
        )
        found = self._pages(lambda peer: peer.answers.ListQuestionTexts, request, "questions")
        return [each async for each in found]

    async def delete(
        self,
        classroom_id: str,
        question_id: str,
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Deletes a question with its answers; returns how many it had. It can't be undone."""
        request = answer_pb2.DeleteQuestionRequest(
            classroom_id=classroom_id, question_id=question_id, request_id=request_id
        )
        deleted = await self._call(lambda peer: peer.answers.DeleteQuestion, request, timeout)
        return deleted.removed_answers

"""The calls of AnswerService that are about sets of questions."""

from __future__ import annotations

from collections.abc import AsyncGenerator, AsyncIterator, Sequence

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client._classwork._watch import SetView, read_waiting, watch_sets
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.calls.pages import pages
from gaia_grpc.client.connection import Connection
from gaia_grpc.client.resources import LINEARIZABLE, Consistency


@checked_api
class SetsApi:
    """Sets of questions, which students answer on the page that GAIA ships."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection

    async def put(
        self,
        classroom_id: str,
        title: str,
        questions: Sequence[answer_pb2.Question],
        *,
        state: answer_pb2.SetState.ValueType = answer_pb2.SET_STATE_DRAFT,
        decimal_comma: bool = False,
        set_id: str = "",
        version: int = 0,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> answer_pb2.QuestionSet:
        """Creates a set, or replaces the one with this `set_id` and `version` as a whole.

        A question that keeps its `question_id` keeps its answers. Those left out are deleted.

        Raises:
            FailedPreconditionError: the version is outdated (SET_CHANGED), or a question with
                answers would ask something else (QUESTION_HAS_ANSWERS).
            InvalidArgumentError: `metadata["question"]` is the place of a faulty one, from 1.
        """
        request = answer_pb2.PutSetRequest(
            classroom_id=classroom_id,
            set_id=set_id,
            version=version,
            title=title,
            state=state,
            questions=questions,
            decimal_comma=decimal_comma,
            request_id=request_id,
        )
        stored = await self._connection.call(
            lambda peer: peer.answers.PutSet, request, timeout=timeout
        )
        return stored.set

    async def get(
        self,
        classroom_id: str,
        set_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> answer_pb2.GetSetResponse:
        """Reads a set and its questions, each with the counts of its answers."""
        request = answer_pb2.GetSetRequest(
            classroom_id=classroom_id, set_id=set_id, consistency=consistency
        )
        return await self._connection.call(
            lambda peer: peer.answers.GetSet, request, timeout=timeout
        )

    def list(
        self, classroom_id: str, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[answer_pb2.QuestionSet]:
        """Yields the sets of a classroom, oldest first."""
        request = answer_pb2.ListSetsRequest(
            classroom_id=classroom_id, page_size=page_size, consistency=consistency
        )
        return pages(self._connection, lambda peer: peer.answers.ListSets, request, "sets")

    async def set_state(
        self, classroom_id: str, set_id: str, state: answer_pb2.SetState.ValueType
    ) -> answer_pb2.QuestionSet:
        """Opens or closes a set, or makes it a draft again. It reads the set and puts it back."""
        found = await self.get(classroom_id, set_id)
        return await self.put(
            classroom_id,
            found.set.title,
            found.questions,
            state=state,
            decimal_comma=found.set.decimal_comma,
            set_id=set_id,
            version=found.set.version,
        )

    async def lead(
        self,
        classroom_id: str,
        set_id: str,
        *,
        paused: bool | None = None,
        paced_question_id: str | None = None,
        reveal: str = "",
        unreveal: str = "",
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> answer_pb2.QuestionSet:
        """Pauses an open set, or keeps the pages at one question; "" ends that, and None keeps it.

        `reveal` ends the attempts at the question with this id, and `unreveal` gives them back.
        """
        request = answer_pb2.LeadSetRequest(
            classroom_id=classroom_id,
            set_id=set_id,
            paused=paused,
            paced_question_id=paced_question_id,
            reveal_question_id=reveal,
            unreveal_question_id=unreveal,
            request_id=request_id,
        )
        stored = await self._connection.call(
            lambda peer: peer.answers.LeadSet, request, timeout=timeout
        )
        return stored.set

    async def copy(
        self, classroom_id: str, set_id: str, to_classroom_id: str, *, request_id: str = ""
    ) -> answer_pb2.QuestionSet:
        """Makes a draft with the same questions and without answers; returns it."""
        found = await self.get(classroom_id, set_id)
        for question in found.questions:
            question.ClearField("counts")  # so that a retry is the same request
        return await self.put(
            to_classroom_id,
            found.set.title,
            found.questions,
            decimal_comma=found.set.decimal_comma,
            request_id=request_id,
        )

    async def delete(
        self,
        classroom_id: str,
        set_id: str,
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Deletes a set with its answers; returns how many it had. It can't be undone."""
        request = answer_pb2.DeleteSetRequest(
            classroom_id=classroom_id, set_id=set_id, request_id=request_id
        )
        deleted = await self._connection.call(
            lambda peer: peer.answers.DeleteSet, request, timeout=timeout
        )
        return deleted.removed_answers

    async def remove_answers(
        self,
        classroom_id: str,
        set_id: str,
        student_id: str,
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Deletes a student's answers to a set with their counts; returns how many."""
        request = answer_pb2.RemoveAnswersRequest(
            classroom_id=classroom_id, set_id=set_id, student_id=student_id, request_id=request_id
        )
        removed = await self._connection.call(
            lambda peer: peer.answers.RemoveAnswers, request, timeout=timeout
        )
        return removed.removed_answers

    def watch(
        self, classroom_id: str, set_id: str = "", *, with_places: bool = False
    ) -> AsyncGenerator[SetView, None]:
        """Yields all sets, with the questions and answers of one: at once, and after each change.

        Without `set_id` it has those of the sets that are open. `with_places` adds who is where.
        """
        request = answer_pb2.WatchAnswersRequest(
            classroom_id=classroom_id, set_id=set_id, open_sets=not set_id, with_places=with_places
        )
        return watch_sets(self._connection, request)

    async def work(
        self,
        classroom_id: str,
        student_id: str,
        *,
        hold_key: str = "",
        with_closed: bool = False,
        set_id: str = "",
        known_version: str = "",
        wait: Seconds = 0.0,
        consistency: Consistency = LINEARIZABLE,
    ) -> answer_pb2.GetWorkResponse:
        """Reads what a student sees; for doors. Hand in with `answers.submit`, as the app `gaia`.

        `with_closed` also lists the closed sets with her answers, and `set_id` reads only one set.
        With `known_version` it waits up to `wait` seconds (at most 60) for a change.
        """
        request = answer_pb2.GetWorkRequest(
            classroom_id=classroom_id,
            student_id=student_id,
            hold_key=hold_key,
            with_closed=with_closed,
            set_id=set_id,
            known_version=known_version,
            consistency=consistency,
        )
        found: answer_pb2.GetWorkResponse = await read_waiting(
            self._connection, lambda peer: peer.answers.GetWork, request, wait
        )
        return found

    async def report_places(
        self,
        reporter_id: str,
        reports: Sequence[answer_pb2.PlaceReport],
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> bool:
        """Reports up to 200 changed places, and keeps the earlier ones online for 45 s; for doors.

        Returns True if the cluster did not know the reporter: then send all places again.
        """
        request = answer_pb2.ReportPlacesRequest(
            reporter_id=reporter_id, places=reports, request_id=request_id
        )
        stored = await self._connection.call(
            lambda peer: peer.answers.ReportPlaces, request, timeout=timeout
        )
        return stored.was_unknown

"""The calls of AnswerService that are about sets of questions."""

from collections.abc import AsyncGenerator, AsyncIterator, Sequence

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client._classwork._watch import SetView, read_waiting, watch_sets
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency
from gaia_grpc.common.question_limits import MAX_IMPORTED_RESULTS


@checked_api
class SetsApi(Api):
    """Sets of questions, which students answer on the page that GAIA ships."""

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
        stored = await self._call(lambda peer: peer.answers.PutSet, request, timeout)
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
        return await self._call(lambda peer: peer.answers.GetSet, request, timeout)

    def list(
        self, classroom_id: str, *, page_size: int = 1_000, consistency: Consistency = LINEARIZABLE
    ) -> AsyncIterator[answer_pb2.QuestionSet]:
        """Yields the sets of a classroom, oldest first."""
        request = answer_pb2.ListSetsRequest(
            classroom_id=classroom_id, page_size=page_size, consistency=consistency
        )
        return self._pages(lambda peer: peer.answers.ListSets, request, "sets")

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
        stored = await self._call(lambda peer: peer.answers.LeadSet, request, timeout)
        return stored.set

    async def assign(
        self,
        classroom_id: str,
        set_id: str,
        *,
        due_ms: int | None = None,
        shows_right_answers: bool | None = None,
        reopen_for: str = "",
        close_for: str = "",
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> answer_pb2.QuestionSet:
        """Opens a set as homework until `due_ms`; 0 removes the due time, and None keeps it.

        `shows_right_answers` lets students read the right answers once the set is closed.
        `reopen_for` opens a closed set for the student with this id, and `close_for` ends that.

        Raises:
            InvalidArgumentError: `due_ms` is past, or more than 60 days ahead (BAD_DUE_TIME).
        """
        request = answer_pb2.AssignSetRequest(
            classroom_id=classroom_id,
            set_id=set_id,
            due_ms=due_ms,
            shows_right_answers=shows_right_answers,
            reopen_student_id=reopen_for,
            close_student_id=close_for,
            request_id=request_id,
        )
        stored = await self._call(lambda peer: peer.answers.AssignSet, request, timeout)
        return stored.set

    def results(
        self,
        classroom_id: str,
        *,
        set_id: str = "",
        student_id: str = "",
        only_scores: bool = False,
        only_deleted: bool = False,
        page_size: int = 0,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[answer_pb2.Result]:
        """Yields the results by set and student. They remain when the answers have expired.

        `only_scores` leaves out the single questions. `only_deleted` counts only the answers that
        `answers.list` no longer returns.
        """
        request = answer_pb2.ListResultsRequest(
            classroom_id=classroom_id,
            set_id=set_id,
            student_id=student_id,
            only_scores=only_scores,
            only_deleted=only_deleted,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.answers.ListResults, request, "results")

    async def import_results(
        self,
        target: answer_pb2.QuestionSet,
        source: answer_pb2.QuestionSet,
        results: Sequence[answer_pb2.Result],
    ) -> int:
        """Copies the results of another cluster's set `source` to its copy; for operators.

        Returns how many were stored. A student who has answered in `target` is skipped.
        """
        ids, count = dict(zip(source.question_ids, target.question_ids, strict=True)), 0
        for start in range(0, max(len(results), 1), MAX_IMPORTED_RESULTS):
            request = answer_pb2.ImportResultsRequest(
                classroom_id=target.classroom_id,
                set_id=target.set_id,
                results=results[start : start + MAX_IMPORTED_RESULTS],
                source=source,
            )
            for result in request.results:
                # A teacher may have added a question since the source was read.
                known = [each for each in result.questions if each.question_id in ids]
                result.ClearField("questions")
                for each in known:
                    result.questions.add(
                        question_id=ids[each.question_id], tries=each.tries, outcome=each.outcome
                    )
            stored = await self._connection.call(lambda peer: peer.answers.ImportResults, request)
            count += stored.imported
        return count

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
        deleted = await self._call(lambda peer: peer.answers.DeleteSet, request, timeout)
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
        removed = await self._call(lambda peer: peer.answers.RemoveAnswers, request, timeout)
        return removed.removed_answers

    def watch(
        self, classroom_id: str, set_id: str = "", *, with_places: bool = False
    ) -> AsyncGenerator[SetView]:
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
        stored = await self._call(lambda peer: peer.answers.ReportPlaces, request, timeout)
        return stored.was_unknown

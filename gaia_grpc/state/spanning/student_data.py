"""DeleteStudentData: removes one student's records from every table, in one command.

Each table spares the records that the call's school does not reach (`Context.sees`).

The log still holds the student's data until it is compacted, and this command holds the id. So the
node drops the log up to `last_index` as soon as a snapshot covers it.

A command that was under way reaches the log later, with its text, even if apply refuses it. The
state no longer knows whom it has deleted. So for a day, any text about an unknown answer, alert,
task or student sets `late_index`, and each peer then cleans its disk again.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Final

from gaia.answer.v1.answer_pb2 import Place
from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import answer_record_pb2, command_pb2, join_record_pb2, snapshot_pb2

from gaia_grpc.common.roster_limits import OWN_PREFIX
from gaia_grpc.state.access.table import AccessTable
from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.answers.record import answer_number_of
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import LEAVING_LEVEL, SHARES_LEVEL, STUDENT_TASKS_LEVEL
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part, Section
from gaia_grpc.state.history.histories import Histories
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.table import MetricsTable
from gaia_grpc.state.requests.table import RequestTable
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.spanning.student_schools import StudentSchools
from gaia_grpc.state.spanning.student_tasks import StudentTasks

LATE_MS: Final = 86_400_000
"""As long as a browser keeps an unsent answer."""


class StudentDataTable:
    def __init__(
        self,
        context: Context,
        requests: RequestTable,
        metrics: MetricsTable,
        histories: Histories,
        alerts: AlertsTable,
        classrooms: ClassroomTable,
        access: AccessTable,
        lessons: LessonTable,
        answers: AnswerTable,
        tasks: StudentTasks,
    ) -> None:
        self._context = context
        self._requests = requests
        self._metrics = metrics
        self._alerts = alerts
        self._classrooms = classrooms
        self._access = access
        self._lessons = lessons
        self._answers = answers
        self._histories = histories
        self._tasks = tasks
        self._schools = StudentSchools(context, classrooms, lessons, answers, tasks)
        tasks.tasks.on_missing(self._note_missing_task)
        self.last_index = 0
        """Index of the last deletion; 0 if there was none."""
        self.late_index = 0
        self._last_ms = 0
        self.with_text: Mapping[str, Callable[[Any], bool]] = {
            "submit_answer": self._is_stray_answer,
            "report_marks": lambda body: any(
                each.proposal.hint and self._lacks_answer(each.answer_id) for each in body.marks
            ),
            "mark_answers": lambda body: (
                bool(body.hint) and any(map(self._lacks_answer, body.answer_ids))
            ),
            "resolve_alert": lambda body: bool(body.note) and self._lacks_alert(body.alert_id),
            "record_intervention": self._is_stray_note,
            "put_own_class": self._has_stray_name,
            "import_classrooms": lambda body: classrooms.exports.refuses(body.exports),
            # A web process reports a deleted student as offline a moment later.
            "report_places": lambda body: any(
                self._is_stray_answer(at.place) for at in body.places
            ),
        }
        """The commands with text by or about a student, and whether that student may be gone."""
        self.commands: Mapping[str, CommandHandler] = {"delete_student_data": self._delete_one}
        self.queries: Mapping[str, QueryHandler] = {"task_deletion": tasks.deletion}
        self.parts: Sequence[Part] = (Section("deletions", self._freeze, self._load),)

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def _delete_one(self, body: command_pb2.DeleteStudentData) -> command_pb2.CommandResult:
        if not body.same_people:
            self._schools.check_one(body.student_id)
        return self.delete(body)

    def delete(self, body: command_pb2.DeleteStudentData) -> command_pb2.CommandResult:
        """Deletes a student, even one without records: the log may still hold metrics."""
        if not body.student_id:
            raise refusal.invalid("student_id", "student_id is empty")
        student_id = body.student_id
        context = self._context
        is_shared = self._classrooms.shares(student_id, context.school_id)
        of_tasks = classroom_pb2.DeleteStudentDataResponse()
        self._tasks.forget(student_id, of_tasks)
        removed_answers = self._answers.forget_student(student_id)
        removed_results = self._answers.forget_results(student_id)
        events, alerts = self._alerts.forget_student(student_id)
        answer = classroom_pb2.DeleteStudentDataResponse(
            removed_windows=self._metrics.forget_student(student_id),
            removed_alerts=alerts,
            removed_alert_events=events,
            removed_history=self._histories.forget_student(student_id),
            removed_memberships=self._classrooms.forget_student(student_id),
            removed_lessons=self._lessons.forget_student(student_id),
            removed_answers=removed_answers,
            removed_results=removed_results,
            compact_through_index=context.index,
            id_is_shared=is_shared and context.feature_level >= SHARES_LEVEL,
        )
        answer.MergeFrom(of_tasks)
        self._requests.forget_student(
            student_id, lambda room: self._classrooms.is_foreign(room, context.school_id)
        )
        self._access.forget_student(student_id)
        self.last_index = self._context.index
        if context.feature_level >= LEAVING_LEVEL:
            self._last_ms = context.now_ms
        return command_pb2.CommandResult(deleted=answer)

    # --- text that comes after a deletion

    def note_text(self, name: str, body: Any) -> None:
        """Looks at a command of `with_text`, before it is judged or found to be a retry."""
        if self._is_recent() and self.with_text[name](body):
            self.late_index = self._context.index

    def _note_missing_task(self) -> None:
        if self._is_recent() and self._context.feature_level >= STUDENT_TASKS_LEVEL:
            self.late_index = self._context.index

    def _is_recent(self) -> bool:
        return bool(self._last_ms) and self._context.now_ms < self._last_ms + LATE_MS

    def _lacks_answer(self, answer_id: str) -> bool:
        return answer_number_of(answer_id) not in self._answers.store.answers

    def _lacks_alert(self, alert_id: str) -> bool:
        try:
            self._alerts.existing(alert_id)
        except refusal.Refused:
            return True
        return False

    def _is_stray_answer(self, body: answer_record_pb2.SubmitAnswer | Place) -> bool:
        needs_roster = self._context.secure or body.student_id.startswith(OWN_PREFIX)
        return needs_roster and not self._classrooms.names(body.classroom_id, "", body.student_id)

    def _is_stray_note(self, body: command_pb2.RecordIntervention) -> bool:
        if body.alert_id:
            return bool(body.note) and self._lacks_alert(body.alert_id)
        return bool(body.note) and not self._classrooms.classrooms_with(body.student_id)

    def _has_stray_name(self, body: join_record_pb2.PutOwnClass) -> bool:
        names = self._classrooms.names
        return not all(names(body.classroom_id, "", each.student_id) for each in body.names)

    # --- snapshots

    def _freeze(self) -> Iterator[bytes]:
        # No record if nothing was deleted: an older version could not read it.
        if not self.last_index:
            return iter(())
        stored = snapshot_pb2.Deletions(
            last_index=self.last_index,
            last_ms=self._last_ms,
            late_index=self.late_index,
            stopped_task_numbers=list(self._tasks.tasks.forgetting.stopped),
        )
        return iter((stored.SerializeToString(deterministic=True),))

    def _load(self, data: bytes) -> None:
        stored = snapshot_pb2.Deletions.FromString(data)
        self.last_index, self.late_index = stored.last_index, stored.late_index
        self._last_ms = stored.last_ms
        self._tasks.tasks.forgetting.stopped.update(dict.fromkeys(stored.stopped_task_numbers))

"""ImportClassrooms and DeleteClassroom: change many rosters at once, and delete classrooms.

A classroom takes along all records that carry its id, on every timeline. Rights follow that id, so
the teachers of a later classroom with the same id would see whatever stayed. Only the records of
lessons stay, marked so that no teacher sees them.
"""

from collections.abc import Mapping, Sequence

from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2

from gaia_grpc.state.access.table import AccessTable
from gaia_grpc.state.alerts.table import AlertsTable
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base.context import CommandHandler, Context, QueryHandler
from gaia_grpc.state.base.snapshot import Part
from gaia_grpc.state.history.histories import Histories
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.metrics.table import MetricsTable
from gaia_grpc.state.schools.classrooms import ClassroomTable


class ImportTable:
    """Has no records of its own."""

    def __init__(
        self,
        context: Context,
        metrics: MetricsTable,
        histories: Histories,
        alerts: AlertsTable,
        classrooms: ClassroomTable,
        access: AccessTable,
        lessons: LessonTable,
        answers: AnswerTable,
    ) -> None:
        self._context = context
        self._metrics = metrics
        self._histories = histories
        self._alerts = alerts
        self._classrooms = classrooms
        self._access = access
        self._lessons = lessons
        self._answers = answers
        self.commands: Mapping[str, CommandHandler] = {
            "delete_classroom": self.delete,
            "import_classrooms": self.import_all,
        }
        self.queries: Mapping[str, QueryHandler] = {}
        self.parts: Sequence[Part] = ()

    def settings_changed(self) -> None:
        """No state here depends on settings."""

    def delete(self, body: command_pb2.DeleteClassroom) -> command_pb2.CommandResult:
        """Deletes one classroom."""
        item = classroom_pb2.ClassroomImport(classroom_id=body.classroom_id, delete=True)
        return self.import_all(command_pb2.ImportClassrooms(classrooms=[item]))

    def import_all(self, body: command_pb2.ImportClassrooms) -> command_pb2.CommandResult:
        """Makes all changes, or none."""
        schools = self._classrooms.import_all(body)
        deleted = set(schools)
        removed = classroom_pb2.ClassroomData()
        if deleted:
            removed.answers = self._answers.forget_classrooms(deleted)
            windows = self._metrics.forget_classrooms(deleted)
            removed.windows = len(windows)
            removed.alerts, removed.interventions = self._alerts.forget_classrooms(deleted, windows)
            removed.history = self._histories.forget_classrooms(deleted)
            self._lessons.retire_classrooms(schools)
            if removed.ListFields():  # of students who have left the roster
                self._context.note_deletion()
            removed.apps = self._access.forget_classrooms(deleted)
        return command_pb2.CommandResult(classroom_data=removed)

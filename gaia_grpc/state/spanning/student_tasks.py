"""The tasks and schedules of a student, as far as the school of a call reaches them.

One without a school is in reach like a record without a classroom (schools/sight.py).
"""

from collections.abc import Iterator
from typing import Final

from gaia.classroom.v1 import classroom_pb2
from gaia.classroom.v1.student_data_pb2 import UncertainTasks
from gaia.command.v1 import query_pb2

from gaia_grpc.state.answers.grading import GRADE, REGRADE
from gaia_grpc.state.base.commands import STUDENT_TASKS_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.spanning.schedules import ScheduleTable
from gaia_grpc.state.tasks.students import Group
from gaia_grpc.state.tasks.table import TaskTable

OWN_TYPES: Final = (GRADE, REGRADE)
"""They hold only the number of an answer or a question."""
MOST_TYPES: Final = 100


class StudentTasks:
    def __init__(self, context: Context, tasks: TaskTable, schedules: ScheduleTable) -> None:
        self._context = context
        self.tasks = tasks
        self.schedules = schedules

    def schools_of(self, student_id: str) -> set[str]:
        """Returns the schools of all that name the student, whether in reach or not."""
        return {school for _, school in (*self._groups(student_id), *self._named(student_id))}

    def numbers(self, student_id: str, after: int = 0) -> Iterator[int]:
        """Yields the numbers of the tasks, ascending."""
        return self.tasks.students.numbers(self._groups_in_reach(student_id), after)

    def schedule_names(self, student_id: str) -> list[str]:
        return [name for name, school in self._named(student_id) if self._sees(school, student_id)]

    def forget(self, student_id: str, answer: classroom_pb2.DeleteStudentDataResponse) -> None:
        """Must precede the change of the rosters, which decide what is in reach."""
        if self._context.feature_level < STUDENT_TASKS_LEVEL:
            return
        for name in self.schedule_names(student_id):
            self.schedules.remove(name)
            answer.removed_schedules += 1
        groups = self._groups_in_reach(student_id)
        answer.removed_tasks = sum(map(self.tasks.students.count, groups))
        self.tasks.forgetting.begin(groups)

    def deletion(self, body: query_pb2.TaskDeletionQuery, now_ms: int) -> query_pb2.QueryResult:
        del now_ms
        state = query_pb2.TaskDeletion(
            is_running=self.tasks.forgetting.is_running(body.student_id),
            deletion_index=self.tasks.deletion_index,
            uncertain_tasks=self.uncertain(body.student_id),
        )
        return query_pb2.QueryResult(task_deletion=state)

    def uncertain(self, student_id: str) -> UncertainTasks | None:
        """Describes what may be the student's, and is not in reach; None if there is nothing."""
        types, declared = set[str](), []
        for name, _, task in self.schedules.templates():
            # Any worker may put a schedule, so it can't speak for the other tasks of its type.
            if self.schedules.holds_no_student_data(name):
                declared.append((name, task.task_type))
            elif not task.student_id:
                types.add(task.task_type)
        types = {*types, *self.tasks.unnamed_types(declared)}.difference(OWN_TYPES)
        listed = [each for each in sorted(types) if not self.tasks.holds_no_student_data(each)]
        count = 0
        if (sight := self._context.sight) is not None and not sight.sees_school(""):
            groups = [group for group, school in self._groups(student_id) if not school]
            count = sum(map(self.tasks.students.count, groups))
            count += sum([not school for _, school in self._named(student_id)])
        if not listed and not count:
            return None
        return UncertainTasks(unnamed_task_types=listed[:MOST_TYPES], without_school=count)

    def _groups(self, student_id: str) -> list[tuple[Group, str]]:
        groups = self.tasks.students.groups_of(student_id)
        return [(each, self.tasks.school_of(each.school_id, each.account)) for each in groups]

    def _groups_in_reach(self, student_id: str) -> list[Group]:
        return [each for each, school in self._groups(student_id) if self._sees(school, student_id)]

    def _named(self, student_id: str) -> list[tuple[str, str]]:
        """Returns the name and the school of each schedule."""
        templates = self.schedules.templates()
        return [(name, school) for name, school, task in templates if task.student_id == student_id]

    def _sees(self, school_id: str, student_id: str) -> bool:
        sight = self._context.sight
        if sight is None:
            return True
        return sight.sees_school(school_id) if school_id else sight.sees("", student_id)

"""Keeps a call that names no school from taking the children of two schools for one student."""

from gaia_grpc.common.ids import name_first
from gaia_grpc.state.answers.table import AnswerTable
from gaia_grpc.state.base import refusal
from gaia_grpc.state.base.commands import ONE_PERSON_LEVEL
from gaia_grpc.state.base.context import Context
from gaia_grpc.state.lessons.store import SEVERAL_SCHOOLS
from gaia_grpc.state.lessons.table import LessonTable
from gaia_grpc.state.schools.classrooms import ClassroomTable
from gaia_grpc.state.spanning.student_tasks import StudentTasks


class StudentSchools:
    """Rosters are not enough: a school may get an id after another one's child has left."""

    def __init__(
        self,
        context: Context,
        classrooms: ClassroomTable,
        lessons: LessonTable,
        answers: AnswerTable,
        tasks: StudentTasks,
    ) -> None:
        self._tasks = tasks
        self._context = context
        self._classrooms = classrooms
        self._lessons = lessons.store
        self._answers = answers.store

    def check_one(self, student_id: str) -> None:
        """Raises `Refused` if the call reaches the records of several schools under this id."""
        sight = self._context.sight
        if self._context.feature_level < ONE_PERSON_LEVEL or (sight and sight.school_id):
            return
        if len(schools := self._schools_of(student_id)) > 1:
            raise refusal.refused(
                refusal.FAILED_PRECONDITION,
                "IDS_SHARED",
                f"several schools have a student {student_id}: {name_first(sorted(schools))}. Name "
                "the school, or confirm that they are the same person",
                transient=True,  # a kept outcome would name the student after the deletion
            )

    def _schools_of(self, student_id: str) -> set[str]:
        school_of = self._classrooms.school_of
        schools = self._classrooms.schools_with(student_id)
        schools.update(self._tasks.schools_of(student_id))
        schools.update(self._classrooms.exports.schools_with(student_id))
        schools.update(map(school_of, self._answers.rooms_with(student_id)))
        for answer in self._answers.of_student(student_id):
            schools.add(school_of(answer.question.classroom_id))
        for book in self._lessons.books_with(student_id):
            for lesson in book.lessons:
                if lesson.place_of(student_id) is not None:
                    is_deleted = lesson.start_ms <= book.deleted_ms
                    schools.add(
                        book.deleted_school_id if is_deleted else school_of(book.classroom_id)
                    )
        return schools - {"", SEVERAL_SCHOOLS}

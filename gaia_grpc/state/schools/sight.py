"""The records that a call reaches: those of its teacher's rosters, and of the school that it names.

A record belongs to the school of its classroom. One without a classroom belongs to the schools
whose rosters name its student. What belongs to no school is there for all of them.
"""

from dataclasses import dataclass

from gaia_grpc.state.schools.classrooms import ClassroomTable


@dataclass(frozen=True, slots=True)
class Sight:
    """An empty `teacher_id` or `school_id` sets no limit."""

    classrooms: ClassroomTable
    teacher_id: str = ""
    school_id: str = ""
    strict: bool = False
    """Hides what belongs to no school too, since it may be about another school's child."""
    closed_ids: tuple[str, ...] = ()
    """Classrooms of the teacher that the call's token does not open."""

    def sees(self, classroom_id: str, student_id: str) -> bool:
        """Returns whether a record is in reach; "" is every student."""
        if classroom_id in self.closed_ids:
            return False
        if self.teacher_id and not self.classrooms.names(classroom_id, self.teacher_id, student_id):
            return False
        if not self.school_id:
            return True
        if classroom_id or self.strict:
            return self.sees_school(self.classrooms.school_of(classroom_id))
        schools = self.classrooms.schools_with(student_id)
        return not schools or self.school_id in schools

    def sees_school(self, school_id: str) -> bool:
        """Returns whether the records of a school are in reach; "" is no school."""
        return self.school_id in ("", school_id) or not (school_id or self.strict)

    def sees_student(self, student_id: str) -> bool:
        """Returns False for a teacher who does not have the student."""
        return not self.teacher_id or bool(self.classrooms_with(student_id))

    def sees_past(self, student_id: str) -> bool:
        """Returns whether what was measured in the student's earlier classrooms is in reach."""
        return not self.teacher_id and self.classrooms.schools_with(student_id) <= {self.school_id}

    def classrooms_with(self, student_id: str) -> list[str]:
        """Returns the classrooms in reach whose rosters name the student, sorted."""
        ids = self.classrooms.classrooms_with(student_id)
        return [classroom_id for classroom_id in ids if self.sees(classroom_id, student_id)]

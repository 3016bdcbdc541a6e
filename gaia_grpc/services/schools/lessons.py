"""LessonService: lists the records of lessons, and ends a lesson at a teacher's word."""

from collections.abc import Iterator

from gaia.lesson.v1 import lesson_pb2

from gaia_grpc.errors import FieldViolation
from gaia_grpc.services.access.rights import TEACHER
from gaia_grpc.services.methods import Service, page, write
from gaia_grpc.services.port.validation import NOT_NEGATIVE, OPTIONAL_SCHOOL_ID, SCHOOL_ID


def _check_selection(request: lesson_pb2.ListLessonsRequest) -> Iterator[FieldViolation]:
    if not request.classroom_id and not request.student_id:
        yield FieldViolation("classroom_id", "is required unless student_id is set")


class LessonService(Service):
    """See `protos/gaia/lesson/v1/lesson.proto`."""

    contract = lesson_pb2.DESCRIPTOR

    ListLessons = page(
        TEACHER,
        audited=True,
        rules={
            "classroom_id": OPTIONAL_SCHOOL_ID,
            "student_id": OPTIONAL_SCHOOL_ID,
            "start_ms": NOT_NEGATIVE,
            "end_ms": NOT_NEGATIVE,
        },
        check=_check_selection,
    )
    EndLesson = write(
        TEACHER,
        audited=True,
        rules={"classroom_id": SCHOOL_ID},
        answer={"ended": lambda result: result.lesson_end.ended},
    )

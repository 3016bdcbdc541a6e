"""ClassroomService and LessonService: typed calls."""

from collections.abc import AsyncIterator, Sequence

from gaia.classroom.v1 import classroom_pb2, student_data_pb2
from gaia.lesson.v1 import lesson_pb2

from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency


@checked_api
class ClassroomsApi(Api):
    """Calls of ClassroomService: members of classrooms. Ids are the school's pseudonyms."""

    async def put(
        self,
        classroom_id: str,
        *,
        name: str = "",
        teacher_ids: Sequence[str] = (),
        student_ids: Sequence[str] = (),
        same_people: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> classroom_pb2.PutClassroomResponse:
        """Creates a classroom, or replaces it with all its members.

        Raises `FailedPreconditionError` (IDS_SHARED) if its school would get the id of another
        school's teacher or student, unless they are the `same_people`.
        """
        request = classroom_pb2.PutClassroomRequest(
            classroom_id=classroom_id,
            name=name,
            teacher_ids=teacher_ids,
            student_ids=student_ids,
            same_people=same_people,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.classrooms.PutClassroom, request, timeout)

    async def change(
        self,
        classroom_id: str,
        *,
        add_teacher_ids: Sequence[str] = (),
        add_student_ids: Sequence[str] = (),
        remove_teacher_ids: Sequence[str] = (),
        remove_student_ids: Sequence[str] = (),
        same_people: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> classroom_pb2.ChangeClassroomResponse:
        """Adds and removes members of a classroom; all others stay.

        A classroom that does not exist yet is created. `same_people` is as for `put`.
        """
        request = classroom_pb2.ChangeClassroomRequest(
            classroom_id=classroom_id,
            add_teacher_ids=add_teacher_ids,
            add_student_ids=add_student_ids,
            remove_teacher_ids=remove_teacher_ids,
            remove_student_ids=remove_student_ids,
            same_people=same_people,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.classrooms.ChangeClassroom, request, timeout)

    async def delete(
        self, classroom_id: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> classroom_pb2.DeleteClassroomResponse:
        """Deletes a classroom with its metrics, alerts and interventions. It can't be undone."""
        request = classroom_pb2.DeleteClassroomRequest(
            classroom_id=classroom_id, request_id=request_id
        )
        return await self._call(lambda peer: peer.classrooms.DeleteClassroom, request, timeout)

    async def import_all(
        self,
        classrooms: Sequence[classroom_pb2.ClassroomImport],
        *,
        same_people: bool = False,
        prefixed_ids: bool | None = None,
        exports: Sequence[classroom_pb2.KeptExport] = (),
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> classroom_pb2.ImportClassroomsResponse:
        """Creates, replaces and deletes many classrooms: all or none. Others stay.

        Raises `FailedPreconditionError` (CLASSROOM_CHANGED) for an outdated `expected_update_time`.
        Its reason IDS_SHARED means that a school would get the id of another school's teacher or
        student; `same_people` allows that. `prefixed_ids` tells later runs of `gaia classrooms
        import` whether the ids of the client's school have its prefix, and `exports` are the rows
        that this command keeps.
        """
        request = classroom_pb2.ImportClassroomsRequest(
            classrooms=classrooms,
            same_people=same_people,
            prefixed_ids=prefixed_ids,
            exports=exports,
            request_id=request_id,
        )
        return await self._call(lambda peer: peer.classrooms.ImportClassrooms, request, timeout)

    async def get(
        self,
        classroom_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> classroom_pb2.GetClassroomResponse:
        """Reads one classroom."""
        request = classroom_pb2.GetClassroomRequest(
            classroom_id=classroom_id, consistency=consistency
        )
        return await self._call(lambda peer: peer.classrooms.GetClassroom, request, timeout)

    def list(
        self,
        *,
        teacher_id: str = "",
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[classroom_pb2.Classroom]:
        """Yields all classrooms, or all of one teacher, in the order of their ids."""
        request = classroom_pb2.ListClassroomsRequest(
            teacher_id=teacher_id, page_size=page_size, consistency=consistency
        )
        return self._pages(lambda peer: peer.classrooms.ListClassrooms, request, "classrooms")

    async def put_seats(
        self,
        classroom_id: str,
        student_ids: Sequence[str],
        *,
        turned: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> classroom_pb2.PutSeatsResponse:
        """Replaces the seating plan: `student_ids` by place, with "" for a free one."""
        seats = [
            classroom_pb2.Seat(place=place, student_id=student_id)
            for place, student_id in enumerate(student_ids)
            if student_id
        ]
        request = classroom_pb2.PutSeatsRequest(
            classroom_id=classroom_id, seats=seats, turned=turned, request_id=request_id
        )
        return await self._call(lambda peer: peer.classrooms.PutSeats, request, timeout)

    async def get_seats(
        self,
        classroom_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> classroom_pb2.GetSeatsResponse:
        """Reads the seating plan. The answer has no `plan` if nobody has saved one."""
        request = classroom_pb2.GetSeatsRequest(classroom_id=classroom_id, consistency=consistency)
        return await self._call(lambda peer: peer.classrooms.GetSeats, request, timeout)

    async def export_student_data(
        self, student_id: str, *, same_people: bool = False
    ) -> student_data_pb2.StudentData:
        """Reads all data of one student from the replicated state, in as many calls as it takes.

        Raises `FailedPreconditionError` (IDS_SHARED) if the client has no school and several
        schools have this id, unless their students are the `same_people`.
        """
        request = classroom_pb2.ExportStudentDataRequest(
            student_id=student_id, same_people=same_people
        )
        data = student_data_pb2.StudentData()
        while True:
            page = await self._connection.call(
                lambda peer: peer.classrooms.ExportStudentData, request
            )
            data.MergeFrom(page.data)
            if not page.next_page_token:
                return data
            request.page_token = page.next_page_token

    async def delete_student_data(
        self,
        student_id: str,
        *,
        same_people: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> classroom_pb2.DeleteStudentDataResponse:
        """Deletes all data of one student from the replicated state. It can't be undone.

        Each peer then cleans its files by itself, with a snapshot at or after the answer's
        `compact_through_index`. `same_people` is as for `export_student_data`. Tasks that name no
        student stay, and the answer's `uncertain_tasks` has their types.
        """
        request = classroom_pb2.DeleteStudentDataRequest(
            student_id=student_id, same_people=same_people, request_id=request_id
        )
        return await self._call(lambda peer: peer.classrooms.DeleteStudentData, request, timeout)


@checked_api
class LessonsApi(Api):
    """Calls of LessonService: what each student did in each lesson."""

    def list(
        self,
        classroom_id: str = "",
        *,
        student_id: str = "",
        start_ms: int = 0,
        end_ms: int = 0,
        totals_only: bool = False,
        with_lone_work: bool = False,
        page_size: int = 1_000,
        consistency: Consistency = LINEARIZABLE,
    ) -> AsyncIterator[lesson_pb2.Lesson]:
        """Yields the lessons of a classroom, of a student, or of both, newest first.

        With `start_ms` or `end_ms` it yields those that overlap this time. `totals_only` leaves out
        the students. `with_lone_work` adds the work outside lessons, which has `lone_work` set.
        """
        request = lesson_pb2.ListLessonsRequest(
            classroom_id=classroom_id,
            student_id=student_id,
            start_ms=start_ms,
            end_ms=end_ms,
            totals_only=totals_only,
            with_lone_work=with_lone_work,
            page_size=page_size,
            consistency=consistency,
        )
        return self._pages(lambda peer: peer.lessons.ListLessons, request, "lessons")

    async def latest(
        self,
        classroom_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> lesson_pb2.ListLessonsResponse:
        """Reads the running or last lesson of a classroom, if any, and the retention."""
        request = lesson_pb2.ListLessonsRequest(
            classroom_id=classroom_id, page_size=1, consistency=consistency
        )
        return await self._call(lambda peer: peer.lessons.ListLessons, request, timeout)

    async def end(
        self, classroom_id: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> lesson_pb2.EndLessonResponse:
        """Ends the running lesson of a classroom and closes its open alerts."""
        request = lesson_pb2.EndLessonRequest(classroom_id=classroom_id, request_id=request_id)
        return await self._call(lambda peer: peer.lessons.EndLesson, request, timeout)

"""The calls of JoinService."""

from collections.abc import AsyncGenerator, Mapping, Sequence
from typing import Final

from gaia.join.v1 import join_pb2

from gaia_grpc.client._classwork._watch import read_waiting
from gaia_grpc.client.calls._api import Api
from gaia_grpc.client.calls._arguments import Seconds, checked_api
from gaia_grpc.client.resources import LINEARIZABLE, Consistency

WATCH_WAIT_S: Final = 15.0
"""A peer that has lost its cluster is noticed at the next call."""


@checked_api
class JoiningApi(Api):
    """Students join a classroom by a code. A device that has joined holds one name."""

    # --- teachers

    async def open(
        self, classroom_id: str, *, week: bool = False, timeout: Seconds | None = None
    ) -> join_pb2.Code:
        """Draws a code for 15 minutes. Its holds last for the lesson, or with `week` for 7 days."""
        stay = join_pb2.STAY_WEEK if week else join_pb2.STAY_LESSON
        request = join_pb2.OpenJoinRequest(classroom_id=classroom_id, stay=stay)
        opened = await self._call(lambda peer: peer.joining.OpenJoin, request, timeout)
        return opened.code

    async def close(
        self, classroom_id: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> None:
        """Ends the code. Those who have joined stay."""
        request = join_pb2.CloseJoinRequest(classroom_id=classroom_id, request_id=request_id)
        await self._call(lambda peer: peer.joining.CloseJoin, request, timeout)

    async def get(
        self,
        classroom_id: str = "",
        *,
        known_version: str = "",
        wait: Seconds = 0.0,
        consistency: Consistency = LINEARIZABLE,
    ) -> join_pb2.GetJoinResponse:
        """Reads the code, the typed names and the holds; without a classroom only the settings.

        With `known_version` it waits up to `wait` seconds (at most 60) for a change.
        """
        request = join_pb2.GetJoinRequest(
            classroom_id=classroom_id, known_version=known_version, consistency=consistency
        )
        found: join_pb2.GetJoinResponse = await read_waiting(
            self._connection, lambda peer: peer.joining.GetJoin, request, wait
        )
        return found

    async def watch(self, classroom_id: str = "") -> AsyncGenerator[join_pb2.GetJoinResponse]:
        """Yields the same at once, and after each change. It ends with the first error."""
        version = ""
        while True:
            found = await self.get(classroom_id, known_version=version, wait=WATCH_WAIT_S)
            if found.version != version:
                version = found.version
                yield found

    async def free(
        self,
        classroom_id: str,
        student_ids: Sequence[str] = (),
        *,
        everybody: bool = False,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Signs the devices of these students out, or all; returns how many there were."""
        request = join_pb2.FreeNamesRequest(
            classroom_id=classroom_id,
            student_ids=student_ids,
            everybody=everybody,
            request_id=request_id,
        )
        answer = await self._call(lambda peer: peer.joining.FreeNames, request, timeout)
        return answer.freed

    async def confirm(
        self,
        classroom_id: str,
        members: Sequence[join_pb2.Member],
        *,
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Lets the devices of these members see all their answers; returns how many waited.

        Pass members as `get` returns them. A device that has joined since is not confirmed.
        """
        request = join_pb2.ConfirmNamesRequest(classroom_id=classroom_id, request_id=request_id)
        for each in members:
            request.names.add(student_id=each.student_id, hold_start_ms=each.hold.start_ms)
        answer = await self._call(lambda peer: peer.joining.ConfirmNames, request, timeout)
        return answer.confirmed

    async def issue_links(
        self,
        classroom_id: str,
        *,
        replace: Sequence[str] = (),
        address: str = "",
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> int:
        """Gives each student a personal link unless she has one; returns how many are new.

        The students in `replace` get new links, and their old ones stop working. `address` says
        where the links lead; the cluster only stores it, as `links_address`.
        """
        request = join_pb2.IssueLinksRequest(
            classroom_id=classroom_id,
            replace_student_ids=replace,
            address=address,
            request_id=request_id,
        )
        response = await self._call(lambda peer: peer.joining.IssueLinks, request, timeout)
        return response.issued

    async def links(
        self,
        classroom_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> join_pb2.ListLinksResponse:
        """Reads the ids of the personal links. Only a web process can make addresses of them."""
        request = join_pb2.ListLinksRequest(classroom_id=classroom_id, consistency=consistency)
        return await self._call(lambda peer: peer.joining.ListLinks, request, timeout)

    # --- doors

    async def look_up_link(
        self,
        link_id: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> join_pb2.LookUpLinkResponse:
        """Reads the student and the key of a link. Raises `NotFoundError` (NO_SUCH_LINK)."""
        request = join_pb2.LookUpLinkRequest(link_id=link_id, consistency=consistency)
        return await self._call(lambda peer: peer.joining.LookUpLink, request, timeout)

    async def look_up(
        self, code: str, *, consistency: Consistency = LINEARIZABLE, timeout: Seconds | None = None
    ) -> join_pb2.LookUpCodeResponse:
        """Reads the classroom of a code. Raises `NotFoundError` (NO_SUCH_CODE)."""
        request = join_pb2.LookUpCodeRequest(code=code, consistency=consistency)
        return await self._call(lambda peer: peer.joining.LookUpCode, request, timeout)

    async def take(
        self,
        code: str,
        classroom_id: str,
        student_id: str,
        hold_key: str,
        *,
        earlier_key: str = "",
        has_unsent_text: bool = False,
        timeout: Seconds | None = None,
    ) -> join_pb2.Hold:
        """Takes a name under a device's secret key. Raises `AlreadyExistsError` (NAME_HELD).

        With the key of its last hold as `earlier_key`, a device sees its answers again. With
        `has_unsent_text`, a device that the cluster does not remember waits for the teacher.
        """
        request = join_pb2.TakeNameRequest(
            code=code,
            classroom_id=classroom_id,
            student_id=student_id,
            hold_key=hold_key,
            earlier_key=earlier_key,
            has_unsent_text=has_unsent_text,
        )
        taken = await self._call(lambda peer: peer.joining.TakeName, request, timeout)
        return taken.hold

    async def hold(
        self,
        classroom_id: str,
        student_id: str,
        hold_key: str,
        *,
        consistency: Consistency = LINEARIZABLE,
        timeout: Seconds | None = None,
    ) -> join_pb2.Hold:
        """Reads a device's hold. Raises `FailedPreconditionError` (NAME_FREED) if it has ended."""
        request = join_pb2.GetHoldRequest(
            classroom_id=classroom_id,
            student_id=student_id,
            hold_key=hold_key,
            consistency=consistency,
        )
        found = await self._call(lambda peer: peer.joining.GetHold, request, timeout)
        return found.hold

    async def leave(
        self, classroom_id: str, student_id: str, hold_key: str, *, timeout: Seconds | None = None
    ) -> None:
        """Ends a device's own hold."""
        request = join_pb2.LeaveNameRequest(
            classroom_id=classroom_id, student_id=student_id, hold_key=hold_key
        )
        await self._call(lambda peer: peer.joining.LeaveName, request, timeout)


@checked_api
class OwnClassesApi(Api):
    """Classes that a teacher makes from names. They need the setting `classroom.own_classes`."""

    async def create(
        self,
        name: str,
        student_names: Sequence[str],
        *,
        teacher_id: str = "",
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> str:
        """Makes a class of up to 60 students; returns its id. `joining.get` has theirs.

        A teacher's token needs no `teacher_id`.
        """
        request = join_pb2.PutOwnClassRequest(
            name=name, teacher_id=teacher_id, add_names=student_names, request_id=request_id
        )
        made = await self._call(lambda peer: peer.joining.PutOwnClass, request, timeout)
        return made.classroom_id

    async def change(
        self,
        classroom_id: str,
        *,
        name: str = "",
        add_names: Sequence[str] = (),
        names: Mapping[str, str] | None = None,
        remove_student_ids: Sequence[str] = (),
        request_id: str = "",
        timeout: Seconds | None = None,
    ) -> None:
        """Renames a class, adds students, or removes them with all their data.

        `names` has new names by student id. It also works in a class that is not her own.
        """
        request = join_pb2.PutOwnClassRequest(
            classroom_id=classroom_id,
            name=name,
            add_names=add_names,
            remove_student_ids=remove_student_ids,
            request_id=request_id,
        )
        for student_id, typed in sorted((names or {}).items()):
            request.names.add(student_id=student_id, name=typed)
        await self._call(lambda peer: peer.joining.PutOwnClass, request, timeout)

    async def delete(
        self, classroom_id: str, *, request_id: str = "", timeout: Seconds | None = None
    ) -> None:
        """Deletes a class with all data of its students. It can't be undone."""
        request = join_pb2.DeleteOwnClassRequest(classroom_id=classroom_id, request_id=request_id)
        await self._call(lambda peer: peer.joining.DeleteOwnClass, request, timeout)

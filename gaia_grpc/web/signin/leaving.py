"""Takes from a teacher the courses that she has left.

No LMS reports that. So before she gets a token, the list of each of her courses is read. If it
neither confirms her nor shows that she has left, she stays on the roster, and the token does not
open that course.
"""

import asyncio
import random
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final
from urllib.parse import urlsplit

import structlog
from gaia.classroom.v1.classroom_pb2 import ChangeClassroomRequest, Classroom
from joserfc.jwk import RSAKey

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.web.signin import courses
from gaia_grpc.web.signin.config import Platform, is_safe_url
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.provider import Remote
from gaia_grpc.web.signin.tokens import TIMEOUT_S

LISTS_TIMEOUT_S: Final = 30.0
LISTS_AT_ONCE: Final = 4

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@dataclass(frozen=True, slots=True)
class CourseCheck:
    """The check of one teacher's courses."""

    door: Client
    remote: Remote
    platform: Platform
    visit: courses.Visit
    trusts_roles: bool
    """Whether the LMS lists no teacher as a learner; Moodle does."""
    _settled: set[str] = field(default_factory=set)
    """The courses whose lists have told whether she teaches them."""

    async def run(self, key: RSAKey, classrooms: Sequence[Classroom]) -> list[str]:
        """Returns the courses that stay in doubt, except the one that she has launched."""
        own = [at for at in classrooms if at.classroom_id.startswith(f"{self.platform.name}:")]
        if todo := [each for each in own if each.members_url]:
            await self._read_all(key, todo)
        return sorted({at.classroom_id for at in own} - self._settled - {self.visit.classroom_id})

    async def _read_all(self, key: RSAKey, todo: list[Classroom]) -> None:
        random.shuffle(todo)  # or a slow LMS would always close the same
        try:
            async with asyncio.timeout(LISTS_TIMEOUT_S):
                token = await courses.access_token(self.remote, key, self.platform)
                await asyncio.gather(*(self._work(token, todo) for _ in range(LISTS_AT_ONCE)))
        except (RefusalError, TimeoutError) as error:
            detail = error.detail if isinstance(error, RefusalError) else "the LMS is too slow"
            log.warning("members_unreadable", lms=self.platform.name, detail=detail)

    async def _work(self, token: str, todo: list[Classroom]) -> None:
        while todo:
            classroom = todo.pop()
            try:
                await self._check(token, classroom)
            except (RefusalError, GaiaError) as error:
                detail = error.detail if isinstance(error, RefusalError) else error.instance_reason
                log.warning("members_unreadable", classroom=classroom.classroom_id, detail=detail)

    async def _check(self, token: str, classroom: Classroom) -> None:
        # The roster's address may be old, and its server no longer the LMS's. The launch is signed.
        if not _is_same_server(classroom.members_url, self.visit.members_url):
            raise RefusalError("setup", "its list is not at the server that this launch names")
        teacher_id = self.visit.person_id
        members = await courses.read_list(self.remote, token, self.platform, classroom.members_url)
        if teacher_id not in members.teacher_ids:
            may_assist = not self.trusts_roles and teacher_id in members.student_ids
            if may_assist or teacher_id in members.unclear_ids:
                return
            request = ChangeClassroomRequest(
                classroom_id=classroom.classroom_id, remove_teacher_ids=[teacher_id]
            )
            await self.door.call(
                lambda peer: peer.classrooms.ChangeClassroom, request, timeout=TIMEOUT_S
            )
        self._settled.add(classroom.classroom_id)


def _is_same_server(one: str, other: str) -> bool:
    return is_safe_url(one) and is_safe_url(other) and urlsplit(one)[:2] == urlsplit(other)[:2]

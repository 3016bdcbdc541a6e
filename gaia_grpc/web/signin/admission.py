"""Admits the user of a checked launch: a teacher to the board, a student to an activity.

A manager who is not enrolled joins the roster by pressing "Open the board", until another teacher
opens a link, or the manager opens another course's board. Anyone without a role in the course is
refused.
"""

import asyncio
import base64
import json
import math
import secrets
import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass
from html import escape
from typing import Final
from urllib.parse import quote

import structlog
from gaia.answer.v1.answer_pb2 import GetWorkRequest
from google.protobuf.json_format import MessageToJson

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.access import client_of
from gaia_grpc.web.doors.passes import Pass, Seal
from gaia_grpc.web.signin import browser, courses, linking
from gaia_grpc.web.signin.config import FRAGMENT, Activity, Platform
from gaia_grpc.web.signin.courses import Members, Visit
from gaia_grpc.web.signin.leaving import CourseCheck
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.pages import Page, RefusalError
from gaia_grpc.web.signin.platforms import Platforms
from gaia_grpc.web.signin.provider import Json, Remote
from gaia_grpc.web.signin.rosters import Roster
from gaia_grpc.web.signin.tokens import TIMEOUT_S, sign_in, sign_out

PASS_LIFETIME_S: Final = 4 * 3_600
"""Also the time for which the button "Open the board" works."""
MEMBERS_TIMEOUT_S: Final = 30.0
STUDENT_TIMEOUT_S: Final = 5.0
"""A student waits no longer for the list, which only tells whether it is a teacher's preview."""
BOARD_COOKIE: Final = "__Host-gaia-board"
"""Says only that this browser has got a token within a token's lifetime."""
_BOARD_RULES: Final = "Max-Age=43200; Path=/; HttpOnly; SameSite=None; Secure"
_NEW_TAB: Final = 'target="_blank" rel="noopener"'

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@dataclass(frozen=True, slots=True)
class Launch:
    """A launch that has passed all checks."""

    platform: Platform
    claims: Json
    nonce: str
    in_tab: bool
    """Whether the browser has said that it is in no frame."""
    has_board: bool
    """Whether the browser has `BOARD_COOKIE`."""
    framed_by: str
    """Origin of the page around it; empty if that is unknown."""


class Admission:
    """See the module."""

    def __init__(
        self,
        public_url: str,
        door: Client,
        names: Names,
        remote: Remote,
        secret: str,
        platforms: Platforms,
    ) -> None:
        self._public_url = public_url
        self._door = door
        self._names = names
        self._remote = remote
        self._platforms = platforms
        self._tickets = browser.States(secret, "board", PASS_LIFETIME_S)
        self._previews = browser.States(secret, "preview", PASS_LIFETIME_S)
        self._seal = Seal(secret)

    async def admit(self, page: Page, launch: Launch) -> None:
        visit = courses.visit_in(launch.platform, launch.claims)
        role = courses.role_in_course(launch.claims.get(f"{courses.CLAIM}roles"))
        if not role:
            raise RefusalError("no_role")
        if role == courses.TEACHER:
            await self._admit_teacher(page, launch, visit)
            return
        app_name, activity = linking.activity_in(launch.platform, launch.claims)
        if role == courses.STUDENT and await self._admit_student(launch, visit):
            url = self._with_pass(visit, app_name, activity)
        else:
            url = self._preview_url(visit, activity)
        is_own = activity is linking.OWN_QUESTIONS
        if is_own and launch.framed_by not in ("", *await self._platforms.origins()):
            cure = f'add origins = ["{launch.framed_by}"] to [lti.{visit.lms}]'
            log.warning("frame_not_allowed", detail=cure)
            html = page.link(url, "new_tab", _NEW_TAB) + page.for_support(cure)
            await page.show(page.words("own_questions"), html)
        else:
            await page.send_to(url)

    # --- students

    async def _admit_student(self, launch: Launch, visit: Visit) -> bool:
        """Returns False for a teacher's preview."""
        roster = await Roster.open(self._door, visit, launch.nonce)
        if not roster.has_only_student:
            members = await self._members(launch.platform, visit, STUDENT_TIMEOUT_S)
            if roster.is_preview(members, is_live=courses.is_moodle(launch.claims)):
                return False
            await roster.add_student()
        self._remember_name(launch, visit)
        return True

    def _with_pass(self, visit: Visit, app_name: str, activity: Activity) -> str:
        """Returns the address of the activity, with a pass."""
        ids = (visit.person_id, visit.classroom_id, app_name)
        end_s = math.ceil(time.time()) + PASS_LIFETIME_S
        given = self._seal.close(Pass(self._seal.holder("", *ids), "", *ids, "", end_s))
        if activity.launch == FRAGMENT:
            return f"{activity.url}{'&' if '#' in activity.url else '#'}gaia_pass={given}"
        account = {"homePage": self._public_url, "name": visit.person_id}
        return browser.with_query(
            activity.url,
            {
                "endpoint": f"{self._public_url}/xapi/",
                "auth": f"Basic {base64.b64encode(f':{given}'.encode()).decode()}",
                "actor": json.dumps({"objectType": "Agent", "account": account}),
                # Adapt ignores a launch without it.
                **({} if "activity_id=" in activity.url else {"activity_id": activity.url}),
            },
        )

    # --- previews

    def _preview_url(self, visit: Visit, activity: Activity) -> str:
        """Returns where somebody looks at an activity without a pass, so nothing is recorded."""
        if activity is not linking.OWN_QUESTIONS:
            return activity.url
        ticket = self._previews.close({"lms": visit.lms, "classroom": visit.classroom_id})
        return f"{activity.url}#gaia_preview={ticket}"

    async def preview(self, sealed: str) -> str:
        """Returns the open sets of a preview's course, as the JSON of GetWork."""
        ticket = self._previews.open(sealed)
        if ticket is None or ticket["lms"] not in await self._platforms.last_known():
            raise NotFoundError("the preview has ended: open it from the course again")
        request = GetWorkRequest(classroom_id=ticket["classroom"])
        work = await self._door.call(lambda peer: peer.answers.GetWork, request, timeout=TIMEOUT_S)
        return MessageToJson(work)

    # --- teachers

    async def _admit_teacher(self, page: Page, launch: Launch, visit: Visit) -> None:
        roster = await Roster.open(self._door, visit, launch.nonce)
        members = await self._members(launch.platform, visit, MEMBERS_TIMEOUT_S)
        # A manager of the LMS may look at every course, and must not join each by that.
        is_guest = members is not None and not members.has(visit.person_id)
        if not is_guest:
            await self._add_teacher(launch.platform, roster, members)
        self._remember_name(launch, visit)
        notes = {
            "no_members": members is None,
            "not_enrolled": is_guest and not roster.has_teacher,
            "own_groups": roster.is_limited,
        }
        trusts_roles = not courses.is_moodle(launch.claims)
        # A teacher has few tokens, and an LMS may open a window by itself each time she looks. So
        # only a press makes one, or the first window of a browser.
        if launch.in_tab and not launch.has_board and members is not None and not is_guest:
            await self._send_to_board(page, launch.platform, visit, trusts_roles, has_joined=True)
            return
        flags = {"joins": "1" * is_guest, "trusts_roles": "1" * trusts_roles}
        ticket = self._tickets.close({"visit": json.dumps(asdict(visit)), **flags})
        html = f"<p>{page.words('board_help')}</p>"
        place = f'method="post" {"" if launch.in_tab else _NEW_TAB}'  # no site may frame the board
        html += page.form("/lti/board", {"ticket": ticket}, page.words("open_board"), place)
        try:
            _, activity = linking.activity_in(launch.platform, launch.claims)
            html += page.link(
                self._preview_url(visit, activity), "preview", _NEW_TAB, style="button"
            )
        except RefusalError as error:
            html += f"<p>{page.words(error.why)}</p>{page.for_support(error.detail)}"
        html += "".join(f'<p class="soft">{page.words(key)}</p>' for key in notes if notes[key])
        await page.show(escape(visit.title or "GAIA"), html)

    async def open_board(self, page: Page, sealed: str) -> None:
        """Answers the button of a teacher's launch."""
        ticket = self._tickets.open(sealed)
        if ticket is None:
            raise RefusalError("stale_launch")
        visit = Visit(**json.loads(ticket["visit"]))
        platform = (await self._platforms.last_known()).get(visit.lms)
        if platform is None:
            raise RefusalError("stale_launch")
        if ticket["joins"]:
            roster = await Roster.open(self._door, visit, secrets.token_hex(24))
            members = await self._members(platform, visit, MEMBERS_TIMEOUT_S)
            await self._add_teacher(platform, roster, members)
        trusts_roles, has_joined = bool(ticket.get("trusts_roles")), bool(ticket["joins"])
        await self._send_to_board(page, platform, visit, trusts_roles, has_joined=has_joined)

    async def _add_teacher(
        self, platform: Platform, roster: Roster, members: Members | None
    ) -> None:
        await roster.add_teacher(members, separate_groups=platform.separate_groups)
        if members is not None:
            self._names.remember(members.names)

    async def _send_to_board(
        self, page: Page, platform: Platform, visit: Visit, trusts_roles: bool, *, has_joined: bool
    ) -> None:
        """A course that she `has_joined` in this request needs no check."""
        token = await self._sign_in(visit)
        checked = visit.classroom_id if has_joined else ""
        hers = client_of(self._door, token).classrooms.list()  # a door may list none
        others = [each async for each in hers if each.classroom_id != checked]
        check = CourseCheck(self._door, self._remote, platform, visit, trusts_roles)
        if closed := await check.run(self._platforms.key, others):
            await sign_out(self._door, token)
            token = await self._sign_in(visit, closed)
        cookie = "set-cookie", f"{BOARD_COOKIE}=1; {_BOARD_RULES}"
        await page.send_to(f"/class/{quote(visit.classroom_id, safe='')}#{token}", [cookie])

    async def _sign_in(self, visit: Visit, closed_ids: Sequence[str] = ()) -> str:
        try:
            return await sign_in(self._door, visit.person_id, secrets.token_hex(24), closed_ids)
        except NotFoundError:
            raise RefusalError("stale_launch", "the teacher has left the roster") from None

    # --- both

    def _remember_name(self, launch: Launch, visit: Visit) -> None:
        if name := courses.name_in(launch.claims):
            self._names.remember({visit.person_id: name})

    async def _members(self, platform: Platform, visit: Visit, limit_s: float) -> Members | None:
        key = self._platforms.key
        try:
            async with asyncio.timeout(limit_s):
                found = await courses.read_members(self._remote, key, platform, visit.members_url)
        except (RefusalError, TimeoutError) as error:
            detail = error.detail if isinstance(error, RefusalError) else "the LMS is too slow"
        else:
            if visit.person_id not in found.unclear_ids:
                return found
            detail = "the list's entry for the visitor can't be read"
        log.warning("members_unreadable", classroom=visit.classroom_id, detail=detail)
        return None

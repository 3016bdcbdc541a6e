"""What an LMS says of a course: in a launch, and by Names and Role Provisioning 2.0."""

import hashlib
import secrets
import time
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final
from urllib.parse import urljoin, urlsplit

from joserfc import jwt
from joserfc.jwk import RSAKey

from gaia_grpc.common.ids import is_plain_id, normalize_school_id
from gaia_grpc.common.roster_limits import MAX_GROUPS, MAX_STUDENTS
from gaia_grpc.web.signin.config import Platform
from gaia_grpc.web.signin.names import Name, make_name
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.provider import Json, Remote, RemoteRefusalError, text_in

CLAIM: Final = "https://purl.imsglobal.org/spec/lti/claim/"
TEACHER: Final = "teacher"
STUDENT: Final = "student"
TEST_STUDENT: Final = "test student"
MAX_PAGES: Final = 500
_MEMBERSHIP: Final = "http://purl.imsglobal.org/vocab/lis/v2/membership"
_TEACHING: Final = (
    "Instructor",
    "TeachingAssistant",
    f"{_MEMBERSHIP}#Instructor",
    f"{_MEMBERSHIP}#TeachingAssistant",
    f"{_MEMBERSHIP}/Instructor#TeachingAssistant",
)
_LEARNING: Final = ("Learner", f"{_MEMBERSHIP}#Learner")
_TEST_USER: Final = "http://purl.imsglobal.org/vocab/lti/system/person#TestUser"
_MEMBERS_CLAIM: Final = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"
SCOPE: Final = "https://purl.imsglobal.org/spec/lti-nrps/scope/contextmembership.readonly"
_CONTAINER: Final = "application/vnd.ims.lti-nrps.v2.membershipcontainer+json"


def role_in_course(roles: object) -> str:
    """Returns one of the three roles, or nothing. One in the institution is none in the course."""
    listed = roles if isinstance(roles, list) else []
    if _TEST_USER in listed:
        return TEST_STUDENT
    if any(each in _TEACHING for each in listed):
        return TEACHER
    return STUDENT if any(each in _LEARNING for each in listed) else ""


def is_moodle(claims: Json) -> bool:
    return text_in(claims, f"{CLAIM}tool_platform", "product_family_code") == "moodle"


def id_at(platform: Platform, given: str) -> str:
    """Returns GAIA's id for a course or person of an LMS."""
    plain = f"{platform.name}:{given}"
    with suppress(ValueError):
        if normalize_school_id(plain) == plain:
            return plain
    return f"{platform.name}:{hashlib.sha256(given.encode()).hexdigest()[:32]}"


def name_in(person: Json) -> Name | None:
    """Returns the name in the claims of a launch, or in a member."""
    return make_name(*(text_in(person, each) for each in ("given_name", "family_name", "name")))


@dataclass(frozen=True, slots=True)
class Visit:
    """Who comes from which course, by GAIA's ids."""

    lms: str
    classroom_id: str
    person_id: str
    title: str
    members_url: str
    group_ids: list[str]
    own_groups: bool
    """Whether the LMS says that it shows this person only these groups."""


def visit_in(platform: Platform, claims: Json) -> Visit:
    """Returns what a launch says. Raises `RefusalError`."""
    course = text_in(claims, f"{CLAIM}context", "id")
    if not course:
        raise RefusalError("setup", "the launch comes from no course")
    custom = claims.get(f"{CLAIM}custom")
    custom = custom if isinstance(custom, dict) else {}
    # A variable that the LMS does not know comes back as it is, and its `$` is in no id.
    groups = {each.strip() for each in str(custom.get("groups") or "").split(",")}
    group_ids = sorted(filter(is_plain_id, groups))[:MAX_GROUPS]
    own_groups = str(custom.get("own_groups")).lower() == "true"
    is_teacher = role_in_course(claims.get(f"{CLAIM}roles")) == TEACHER
    return Visit(
        lms=platform.name,
        classroom_id=id_at(platform, course),
        person_id=id_at(platform, text_in(claims, "sub")),
        title=text_in(claims, f"{CLAIM}context", "title"),
        members_url=text_in(claims, _MEMBERS_CLAIM, "context_memberships_url"),
        # Her limit must also hold if the LMS names nobody's groups.
        group_ids=group_ids or ["gaia.none"] * (own_groups and is_teacher),
        own_groups=own_groups,
    )


@dataclass(slots=True)
class Members:
    """The active members of a course, by GAIA's ids."""

    teacher_ids: set[str] = field(default_factory=set)
    student_ids: set[str] = field(default_factory=set)
    names: dict[str, Name] = field(default_factory=dict)
    unclear_ids: set[str] = field(default_factory=set)
    """Those whose status or roles can't be read. They keep what they have."""

    def has(self, person_id: str) -> bool:
        return person_id in self.teacher_ids or person_id in self.student_ids

    def add(self, platform: Platform, member: object) -> bool:
        """Returns whether the entry can be read."""
        if not isinstance(member, dict):
            return False
        number = member.get("user_id")  # Classera sends one
        given = str(number) if type(number) is int else text_in(member, "user_id")
        if not given:
            return False
        person_id, roles = id_at(platform, given), member.get("roles")
        status = "active" if member.get("status") is None else text_in(member, "status").lower()
        if status in ("inactive", "deleted"):
            return True
        has_roles = isinstance(roles, list) and all(isinstance(each, str) for each in roles)
        if status != "active" or not has_roles:
            self.unclear_ids.add(person_id)
            return False
        if (role := role_in_course(roles)) in (TEACHER, STUDENT):
            (self.teacher_ids if role == TEACHER else self.student_ids).add(person_id)
            if name := name_in(member):
                self.names[person_id] = name
        return True


async def read_members(remote: Remote, key: RSAKey, platform: Platform, url: str) -> Members:
    """Returns all pages of the list at `url`, or raises `RefusalError`: never a part of it."""
    if not url:
        raise RefusalError("setup", "the LMS does not offer Names and Role Provisioning")
    return await read_list(remote, await access_token(remote, key, platform), platform, url)


async def read_list(remote: Remote, token: str, platform: Platform, url: str) -> Members:
    """The same with an access token."""
    bearer = f"Bearer {token}"
    members = Members()
    readable: set[bool] = set()
    for _ in range(MAX_PAGES):
        page = await remote.ask(url, accept=_CONTAINER, authorization=bearer)
        listed = page.json.get("members")
        if not isinstance(listed, list):
            raise RefusalError("setup", "the list of members has another form")
        readable.update(members.add(platform, each) for each in listed)
        if len(members.student_ids) > MAX_STUDENTS:
            break
        if not page.next_url:
            if readable == {False}:
                raise RefusalError("setup", "no member of the list can be read")
            return members
        try:
            before, url = url, urljoin(url, page.next_url)
        except ValueError:
            raise RefusalError("setup", "the list of members goes on at no valid address") from None
        if urlsplit(url)[:2] != urlsplit(before)[:2]:
            raise RefusalError("setup", "the list of members goes on at another server")
    raise RefusalError("setup", f"the course has over {MAX_STUDENTS} students or {MAX_PAGES} pages")


async def access_token(remote: Remote, key: RSAKey, platform: Platform) -> str:
    now_s = int(time.time())
    claims = {
        "iss": platform.client_id,
        "sub": platform.client_id,
        "aud": platform.audience or platform.token_url,
        "iat": now_s - 5,
        "exp": now_s + 60,
        "jti": secrets.token_hex(16),
    }
    form = {
        "grant_type": "client_credentials",
        "client_assertion_type": "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
        "client_assertion": jwt.encode({"alg": "RS256", "kid": key.kid}, claims, key),
        "scope": SCOPE,
    }
    try:
        return text_in((await remote.ask(platform.token_url, form)).json, "access_token")
    except RefusalError as error:
        # An LMS that can't fetch the keys seldom says so: Moodle answers with a 404 page.
        is_vague = isinstance(error, RemoteRefusalError) and not error.is_explained
        hint = "; check that the LMS can fetch /lti/keys" * (is_vague and error.why == "invalid")
        raise RefusalError(error.why, f"no access token: {error.detail}{hint}") from None

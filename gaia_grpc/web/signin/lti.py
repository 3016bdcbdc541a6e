"""/lti/: teachers and students come from an LMS, by LTI 1.3.

    /lti/login    the LMS begins a launch; the browser gets a secret and goes back to the LMS
    /lti/launch   the LMS posts its ID token; it counts only in the browser with that secret
    /lti/keys     the public key with which the LMS checks requests for a course's members

In a frame, some browsers keep only a partitioned cookie, and others only sessionStorage. So the
secret is in both, and either is enough.
"""

from __future__ import annotations

import asyncio
import base64
import json
import math
import secrets
import time
from dataclasses import dataclass
from functools import partial
from html import escape
from pathlib import Path
from typing import Final
from urllib.parse import parse_qsl, quote, urlsplit

import structlog
from gaia.classroom.v1 import classroom_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.config import netloc
from gaia_grpc.web.doors.exchange import Exchange
from gaia_grpc.web.doors.passes import Pass, Seal
from gaia_grpc.web.signin import browser, courses
from gaia_grpc.web.signin.config import FRAGMENT, DoorsConfig, Platform
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.pages import Page, RefusalError
from gaia_grpc.web.signin.provider import Issuer, Json, Remote, text_in
from gaia_grpc.web.signin.tokens import sign_in

CLAIM: Final = "https://purl.imsglobal.org/spec/lti/claim/"
MEMBERS_CLAIM: Final = "https://purl.imsglobal.org/spec/lti-nrps/claim/namesroleservice"
PASS_LIFETIME_S: Final = 4 * 3_600
MEMBERS_TIMEOUT_S: Final = 30.0
HINTS: Final[tuple[str, ...]] = ("login_hint", "lti_message_hint")
"""Parameters that the LMS wants back as it sent them."""
SCRIPT: Final = '<script type="module" src="/lti/launch.js"></script>'

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@dataclass(frozen=True, slots=True)
class Launch:
    """A launch that has passed all checks."""

    platform: Platform
    claims: Json
    nonce: str
    classroom_id: str
    person_id: str


class LtiDoor:
    """See the module."""

    def __init__(
        self, config: DoorsConfig, door: Client, names: Names, remote: Remote, secret: str
    ) -> None:
        """Raises `ConfigError` if the key for the LMS can't be read or made."""
        self._public_url = config.public_url
        self._platforms = {each.name: each for each in config.platforms}
        self._issuers = {
            each.name: Issuer(remote, each.issuer, each.client_id) for each in config.platforms
        }
        self._door = door
        self._names = names
        self._remote = remote
        self._states = browser.States(secret, "lti")
        self._seal = Seal(secret)
        self._key = courses.load_key(config.key_file) if config.platforms else None
        self._script = (Path(__file__).parent / "launch.js").read_bytes()

    async def __call__(self, exchange: Exchange) -> None:
        exchange.require_method("GET", "POST")
        page = Page(exchange)
        match exchange.path.rstrip("/"):
            case "/lti/keys":
                keys = [self._key.as_dict(private=False)] if self._key else []
                await exchange.answer(200, json.dumps({"keys": keys}).encode())
            case "/lti/launch.js":
                await exchange.answer(200, self._script, "text/javascript")
            case "/lti/login":
                await page.explaining(partial(self._login, exchange, page), "not_opened", "")
            case "/lti/launch":
                await page.explaining(partial(self._launch, exchange, page), "not_opened", "")
            case _:
                raise NotFoundError("LTI has the addresses /lti/login, /lti/launch and /lti/keys")

    async def _login(self, exchange: Exchange, page: Page) -> None:
        fields = await browser.fields_of(exchange)
        fitting = [
            each
            for each in self._platforms.values()
            if each.issuer == fields.get("iss")
            and fields.get("client_id") in (None, each.client_id)
        ]
        if len(fitting) != 1:
            sent = [name for name in ("iss", "client_id") if name in fields]
            named = " and ".join(f"{name} {fields[name][:200]!r}" for name in sent) or "no iss"
            raise RefusalError("setup", f"no single [lti] table fits a login with {named}")
        [platform] = fitting
        nonce, proof = secrets.token_hex(24), secrets.token_hex(24)
        hints = {name: fields[name] for name in HINTS if name in fields}
        state = {"lms": platform.name, "nonce": nonce, "proof": browser.digest(proof), **hints}
        query = {
            **dict(parse_qsl(urlsplit(platform.auth_url).query)),  # a form replaces the query
            "scope": "openid",
            "response_type": "id_token",
            "response_mode": "form_post",
            "prompt": "none",
            "client_id": platform.client_id,
            "redirect_uri": f"{self._public_url}/lti/launch",
            "state": self._states.close(state),
            "nonce": nonce,
            **hints,
        }
        attributes = f'data-nonce="{nonce}" data-proof="{proof}"'
        html = page.form(platform.auth_url, query, "go_on", attributes) + SCRIPT
        cookie = _set_cookie(nonce, proof, browser.LIFETIME_S)
        await page.show(page.words("wait"), html, headers=[cookie])

    async def _launch(self, exchange: Exchange, page: Page) -> None:
        fields = await browser.fields_of(exchange)
        state = self._states.open(fields.get("state", ""))
        if state is None or state["lms"] not in self._platforms:
            raise RefusalError("stale_launch")
        if "id_token" not in fields:
            raise RefusalError("denied", f"the LMS answered {fields.get('error', '')[:40]!r}")
        if not self._is_same_browser(exchange, fields, state):
            await self._ask_for_proof(page, fields, state)
            return
        launch = await self._check(
            self._platforms[state["lms"]], fields["id_token"], state["nonce"]
        )
        role = courses.role_in_course(launch.claims.get(f"{CLAIM}roles"))
        if not role:
            raise RefusalError("no_role")
        used = [_set_cookie(launch.nonce, "", 0)]
        if role == courses.STUDENT:
            await page.send_to(await self._admit_student(launch), used)
            return
        board, trouble = await self._admit_teacher(launch)
        if exchange.header("sec-fetch-dest") == "document" and not trouble:
            await page.send_to(board, used)
            return
        # The board lets no site frame it.
        html = f"<p>{page.words('board_help')}</p>"
        html += page.link(board, "open_board", 'target="_blank" rel="noopener"')
        if trouble:
            html += f'<p class="soft">{page.words("no_members")}</p>'
        title = text_in(launch.claims, f"{CLAIM}context", "title") or "GAIA"
        await page.show(escape(title), html, headers=used)

    def _is_same_browser(
        self, exchange: Exchange, fields: dict[str, str], state: dict[str, str]
    ) -> bool:
        proofs = [browser.cookie_of(exchange, _cookie_name(state["nonce"]))]
        # Another site could post a launch of its own, together with its secret.
        origin = exchange.header("origin").partition("://")[2].lower()
        if origin == netloc(self._public_url):
            proofs.append(fields.get("proof", ""))
        return state["proof"] in map(browser.digest, proofs)

    async def _ask_for_proof(
        self, page: Page, fields: dict[str, str], state: dict[str, str]
    ) -> None:
        """Lets the browser look in its storage; after that, offers to begin anew in a tab."""
        if "asked" not in fields:
            again = {"state": fields["state"], "id_token": fields["id_token"]}
            attributes = f'method="post" data-nonce="{state["nonce"]}"'
            form = page.form(
                "/lti/launch", again | {"asked": "1", "proof": ""}, "go_on", attributes
            )
            await page.show(page.words("wait"), form + SCRIPT)
            return
        platform = self._platforms[state["lms"]]
        login = {"iss": platform.issuer, "client_id": platform.client_id}
        login |= {name: state[name] for name in HINTS if name in state}
        html = f"<p>{page.words('no_storage')}</p>"
        html += page.form("/lti/login", login, "new_tab", 'method="post" target="_blank"')
        await page.show(page.words("not_opened"), html, 403)

    async def _check(self, platform: Platform, id_token: str, nonce: str) -> Launch:
        claims = await self._issuers[platform.name].claims(id_token, platform.keys_url, nonce)
        for name, known in (
            ("deployment_id", platform.deployments),
            ("version", ("1.3.0",)),
            ("message_type", ("LtiResourceLinkRequest",)),
        ):
            if (given := text_in(claims, CLAIM + name)) not in known:
                raise RefusalError("setup", f"the launch has the unknown {name} {given[:100]!r}")
        course = text_in(claims, f"{CLAIM}context", "id")
        if not course:
            raise RefusalError("setup", "the launch comes from no course")
        ids = [courses.id_at(platform, each) for each in (course, text_in(claims, "sub"))]
        return Launch(platform, claims, nonce, *ids)

    async def _join(self, launch: Launch, role: str) -> classroom_pb2.Classroom:
        classroom = await courses.join(
            self._door, launch.classroom_id, launch.person_id, role, launch.nonce
        )
        if name := courses.name_in(launch.claims):
            self._names.remember({launch.person_id: name})
        return classroom

    async def _admit_teacher(self, launch: Launch) -> tuple[str, bool]:
        """Returns the link to the board, and whether the course's members could not be read."""
        classroom = await self._join(launch, courses.TEACHER)
        members = await self._members(launch)
        if members is not None:
            members.teacher_ids.add(launch.person_id)
            self._names.remember(members.names)
        title = text_in(launch.claims, f"{CLAIM}context", "title")
        await courses.update_roster(self._door, classroom, title, members)
        token = await sign_in(self._door, launch.person_id, f"{launch.nonce}:token")
        return f"/class/{quote(launch.classroom_id, safe='')}#{token}", members is None

    async def _members(self, launch: Launch) -> courses.Members | None:
        url = text_in(launch.claims, MEMBERS_CLAIM, "context_memberships_url")
        if self._key is None:  # then there is no LMS either
            return None
        try:
            async with asyncio.timeout(MEMBERS_TIMEOUT_S):
                return await courses.read_members(self._remote, self._key, launch.platform, url)
        except (RefusalError, TimeoutError) as error:
            detail = error.detail if isinstance(error, RefusalError) else "the LMS is too slow"
            log.warning("members_unreadable", classroom=launch.classroom_id, detail=detail)
            return None

    async def _admit_student(self, launch: Launch) -> str:
        """Returns the address of the activity, with a pass."""
        activities = launch.platform.activities
        app_name = text_in(launch.claims, f"{CLAIM}custom", "activity").strip()
        if not app_name and len(activities) == 1:
            [app_name] = activities
        if app_name not in activities:
            known = ", ".join(activities) or "(none is set up)"
            raise RefusalError("no_activity", f"the custom parameter activity must be: {known}")
        await self._join(launch, courses.STUDENT)
        ids = (launch.person_id, launch.classroom_id, app_name)
        end_s = math.ceil(time.time()) + PASS_LIFETIME_S
        given = self._seal.close(Pass(self._seal.holder("", *ids), "", *ids, "", end_s))
        activity = activities[app_name]
        if activity.launch == FRAGMENT:
            return f"{activity.url}{'&' if '#' in activity.url else '#'}gaia_pass={given}"
        account = {"homePage": self._public_url, "name": launch.person_id}
        return browser.with_query(
            activity.url,
            {
                "endpoint": f"{self._public_url}/xapi/",
                "auth": f"Basic {base64.b64encode(f':{given}'.encode()).decode()}",
                "actor": json.dumps({"objectType": "Agent", "account": account}),
            },
        )


def _cookie_name(nonce: str) -> str:
    """A page of a course may hold several launches at once."""
    return f"__Host-gaia-lti-{nonce[:12]}"


def _set_cookie(nonce: str, value: str, age_s: int) -> tuple[str, str]:
    rules = f"Max-Age={age_s}; Path=/; HttpOnly; SameSite=None; Secure; Partitioned"
    return "Set-Cookie", f"{_cookie_name(nonce)}={value}; {rules}"

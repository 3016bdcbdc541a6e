"""/lti/: teachers and students come from an LMS, by LTI 1.3.

    /lti/login      the LMS begins a launch; the browser gets a secret and goes back to the LMS
    /lti/launch     the LMS posts its ID token; it counts only in the browser with that secret
    /lti/board      a teacher has pressed "Open the board"
    /lti/choose     a teacher has picked the activity of a link
    /lti/preview    the students' page asks for the questions of a teacher's preview
    /lti/keys       the public key with which the LMS checks what GAIA sends it
    /lti/register/  an LMS registers itself

In a frame, some browsers keep only a partitioned cookie, and others only what launch.js stores. So
the secret is in both, and either is enough. There is no second try: an LMS takes each hint once.
"""

import json
import secrets
from functools import lru_cache, partial
from pathlib import Path
from typing import Final
from urllib.parse import parse_qsl, urlsplit

from gaia_grpc.client import Client
from gaia_grpc.errors import NotFoundError
from gaia_grpc.web.config import netloc
from gaia_grpc.web.doors.exchange import Exchange
from gaia_grpc.web.signin import browser, linking
from gaia_grpc.web.signin.admission import BOARD_COOKIE, Admission, Launch
from gaia_grpc.web.signin.config import DoorsConfig, Platform, origin_of
from gaia_grpc.web.signin.courses import CLAIM
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.pages import SCRIPT, Page, RefusalError
from gaia_grpc.web.signin.platforms import Platforms
from gaia_grpc.web.signin.provider import Issuer, Json, Remote, reason_in, text_in
from gaia_grpc.web.signin.registration import Registrar

HINTS: Final[tuple[str, ...]] = ("login_hint", "lti_message_hint")
"""Parameters that the LMS wants back as it sent them."""
_REGISTER: Final = "/lti/register/"


class LtiDoor:
    """See the module."""

    def __init__(
        self,
        config: DoorsConfig,
        door: Client,
        names: Names,
        remote: Remote,
        secret: str,
        platforms: Platforms,
    ) -> None:
        self._public_url = config.public_url
        self._has_tables = bool(config.platforms)
        self._launch_url = f"{config.public_url}/lti/launch"
        self._platforms = platforms
        # An issuer remembers its keys, which belong to their address.
        self._issuer = lru_cache(256)(
            lambda issuer, client_id, keys_url: Issuer(remote, issuer, client_id)
        )
        self._admission = Admission(config.public_url, door, names, remote, secret, platforms)
        self._registrar = Registrar(config.public_url, door, remote, platforms)
        self._states = browser.States(secret, "lti")
        self._choices = linking.Choices(secret, platforms, self._launch_url)
        self._script = (Path(__file__).parent / "launch.js").read_bytes()

    async def __call__(self, exchange: Exchange) -> None:
        exchange.require_method("GET", "POST")
        page, path = Page(exchange), exchange.path.rstrip("/")
        steps = {
            "/lti/login": self._login,
            "/lti/launch": self._launch,
            "/lti/board": self._board,
            "/lti/choose": self._choose,
        }
        if path in steps:
            await page.explaining(partial(steps[path], exchange, page), "not_opened", "")
        elif path.startswith(_REGISTER):
            work = partial(self._registrar.register, exchange, page, path.removeprefix(_REGISTER))
            await page.explaining(work, "not_registered", "")
        elif path == "/lti/preview":
            ticket = exchange.header("authorization").removeprefix("Bearer ")
            await exchange.answer(200, (await self._admission.preview(ticket)).encode())
        elif path == "/lti/keys":
            has_lms = self._has_tables or await self._platforms.last_known()
            keys = [self._platforms.key.as_dict(private=False)] if has_lms else []
            await exchange.answer(200, json.dumps({"keys": keys}).encode())
        elif path == "/lti/launch.js":
            await exchange.answer(200, self._script, "text/javascript")
        else:
            raise NotFoundError("LTI has the addresses /lti/login, /lti/launch and /lti/keys")

    async def _login(self, exchange: Exchange, page: Page) -> None:
        fields = await browser.fields_of(exchange)
        platform = await self._sender(fields)
        nonce, proof = secrets.token_hex(24), secrets.token_hex(24)
        state = {"lms": platform.name, "nonce": nonce, "proof": browser.digest(proof)}
        if exchange.header("sec-fetch-dest") == "iframe":
            state["around"] = origin_of(exchange.header("referer"))
        query = {
            **dict(parse_qsl(urlsplit(platform.auth_url).query)),  # a form replaces the query
            "scope": "openid",
            "response_type": "id_token",
            "response_mode": "form_post",
            "prompt": "none",
            "client_id": platform.client_id,
            "redirect_uri": self._launch_url,
            "state": self._states.close(state),
            "nonce": nonce,
            **{name: fields[name] for name in HINTS if name in fields},
        }
        attributes = f'data-nonce="{nonce}" data-proof="{proof}"'
        html = page.form(platform.auth_url, query, page.words("go_on"), attributes) + SCRIPT
        cookie = _set_cookie(nonce, proof, browser.LIFETIME_S)
        await page.show(page.words("wait"), html, headers=[cookie])

    async def _sender(self, fields: dict[str, str]) -> Platform:
        """Returns the LMS that has begun a launch."""

        def fitting(platforms: dict[str, Platform]) -> list[Platform]:
            return [
                each
                for each in platforms.values()
                if each.issuer == fields.get("iss")
                and fields.get("client_id") in (None, each.client_id)
            ]

        found = fitting(self._platforms.configured) or fitting(await self._platforms.current())
        if len(found) != 1:
            sent = [name for name in ("iss", "client_id") if name in fields]
            named = " and ".join(f"{name} {fields[name][:200]!r}" for name in sent) or "no iss"
            where = "no single [lti] table or line of `gaia lms list`"
            detail = f"{where} fits a login with {named}"
            known = (await self._platforms.last_known()).values()
            if not found and fields.get("iss") in [each.issuer for each in known]:
                detail += "; if the LMS has GAIA twice, register again and update the old tool"
            raise RefusalError("setup", detail)
        return found[0]

    async def _launch(self, exchange: Exchange, page: Page) -> None:
        fields = await browser.fields_of(exchange)
        state = self._states.open(fields.get("state", ""))
        if state is None:
            raise RefusalError("stale_launch")
        name, nonce = state["lms"], state["nonce"]
        platforms = self._platforms
        platform = platforms.configured.get(name) or (await platforms.current()).get(name)
        if platform is None:
            raise RefusalError("stale_launch")
        if "id_token" not in fields:
            why = "stale_launch" if fields.get("error") == "launch_no_longer_valid" else "denied"
            raise RefusalError(why, f"the LMS answered {reason_in(fields)!r}")
        if not self._is_same_browser(exchange, fields, state):
            await _ask_for_proof(page, fields, nonce)
            return
        claims = await self._check(platform, fields["id_token"], nonce)
        exchange.add_header(*_set_cookie(nonce, "", 0))
        if claims[f"{CLAIM}message_type"] == linking.DEEP_LINKING:
            await self._choices.offer(page, platform, claims)
            return
        in_tab = exchange.header("sec-fetch-dest") == "document"
        has_board = bool(browser.cookie_of(exchange, BOARD_COOKIE))
        launch = Launch(platform, claims, nonce, in_tab, has_board, state.get("around", ""))
        await self._admission.admit(page, launch)

    async def _board(self, exchange: Exchange, page: Page) -> None:
        exchange.require_method("POST")
        fields = await browser.fields_of(exchange)
        await self._admission.open_board(page, fields.get("ticket", ""))

    async def _choose(self, exchange: Exchange, page: Page) -> None:
        exchange.require_method("POST")
        fields = await browser.fields_of(exchange)
        await self._choices.send(page, fields.get("choice", ""))

    def _is_same_browser(
        self, exchange: Exchange, fields: dict[str, str], state: dict[str, str]
    ) -> bool:
        proofs = [browser.cookie_of(exchange, _cookie_name(state["nonce"]))]
        # Another site could post a launch of its own, together with its secret.
        origin = exchange.header("origin").partition("://")[2].lower()
        if origin == netloc(self._public_url):
            proofs.append(fields.get("proof", ""))
        return state["proof"] in map(browser.digest, proofs)

    async def _check(self, platform: Platform, id_token: str, nonce: str) -> Json:
        issuer = self._issuer(platform.issuer, platform.client_id, platform.keys_url)
        claims = await issuer.claims(id_token, platform.keys_url, nonce)
        for name, known in (
            ("deployment_id", platform.deployments),
            ("version", ("1.3.0",)),
            ("message_type", ("LtiResourceLinkRequest", linking.DEEP_LINKING)),
        ):
            given = text_in(claims, CLAIM + name)
            if not given or (known and given not in known):
                raise RefusalError("setup", f"the launch has the unknown {name} {given[:100]!r}")
        return claims


async def _ask_for_proof(page: Page, fields: dict[str, str], nonce: str) -> None:
    """Lets the browser look for the secret, once."""
    if "asked" in fields:
        raise RefusalError("no_storage")
    again = {"state": fields["state"], "id_token": fields["id_token"], "asked": "1", "proof": ""}
    attributes = f'method="post" data-nonce="{nonce}"'
    form = page.form("/lti/launch", again, page.words("go_on"), attributes)
    await page.show(page.words("wait"), form + SCRIPT)


def _cookie_name(nonce: str) -> str:
    """A page of a course may hold several launches at once."""
    return f"__Host-gaia-lti-{nonce[:12]}"


def _set_cookie(nonce: str, value: str, age_s: int) -> tuple[str, str]:
    rules = f"Max-Age={age_s}; Path=/; HttpOnly; SameSite=None; Secure; Partitioned"
    return "set-cookie", f"{_cookie_name(nonce)}={value}; {rules}"

"""/lti/register/SECRET: an LMS registers itself (Dynamic Registration 1.0), once for each secret.

Nothing is sent to any server before the cluster has confirmed the secret.

The LMS's issuer must be on the server that serves its configuration. Any other LMS is configured by
hand. A new address invalidates an unused one; the old registration stays valid until it is used.
"""

import hashlib
from collections.abc import Awaitable
from typing import Final
from urllib.parse import urlsplit

import structlog
from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import AlreadyExistsError, InvalidArgumentError, NotFoundError
from gaia_grpc.web.doors.exchange import Exchange
from gaia_grpc.web.signin import browser, courses
from gaia_grpc.web.signin.config import is_safe_url, origin_of
from gaia_grpc.web.signin.linking import DEEP_LINKING
from gaia_grpc.web.signin.pages import SCRIPT, Page, RefusalError
from gaia_grpc.web.signin.platforms import Platforms
from gaia_grpc.web.signin.provider import Answer, Json, Remote, text_in
from gaia_grpc.web.signin.tokens import TIMEOUT_S

TOOL: Final = "https://purl.imsglobal.org/spec/lti-tool-configuration"
PLATFORM: Final = "https://purl.imsglobal.org/spec/lti-platform-configuration"
_ENDPOINTS: Final = (
    "authorization_endpoint", "token_endpoint", "jwks_uri", "registration_endpoint",
)  # fmt: skip
_PARAMETERS: Final = {
    "moodle": {"groups": "$Moodle.Person.userGroupIds"},
    "canvas": {
        "groups": "$Canvas.course.sectionIds",
        "own_groups": "$Canvas.course.sectionRestricted",
    },
}
"""By product, the custom parameters that tell about groups."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


class Registrar:
    """See the module."""

    def __init__(self, public_url: str, door: Client, remote: Remote, platforms: Platforms) -> None:
        self._public_url = public_url
        self._door = door
        self._remote = remote
        self._platforms = platforms

    async def register(self, exchange: Exchange, page: Page, secret: str) -> None:
        digest = hashlib.sha256(secret.encode(errors="replace")).digest()
        lms = await self._invited(digest)
        fields = await browser.fields_of(exchange)
        url, token = fields.get("openid_configuration"), fields.get("registration_token")
        if not url:
            await page.show(page.words("register"), f"<p>{page.words('register_help')}</p>")
            return
        bearer = {"authorization": f"Bearer {token}"} if token else {}
        offer = await _granted(self._remote.ask(url, None, **bearer))
        issuer = _checked_issuer(offer, url, lms)
        product = text_in(offer, PLATFORM, "product_family_code")
        tool = self._tool(product)
        made = await _granted(self._remote.send(offer["registration_endpoint"], tool, **bearer))
        # The hosted Canvas has one issuer for all schools, and their pages at other origins.
        origins = {origin_of(url), origin_of(exchange.header("referer"))} - {""}
        registration = access_pb2.LmsRegistration(
            issuer=issuer,
            client_id=text_in(made, "client_id"),
            # In Canvas the client is the school's own, and each installation is a deployment.
            deployment_id="" if product == "canvas" else text_in(made, TOOL, "deployment_id"),
            auth_url=offer["authorization_endpoint"],
            token_url=offer["token_endpoint"],
            keys_url=offer["jwks_uri"],
            audience=text_in(offer, "authorization_server"),
            origins=sorted(origins),
        )
        await self._store(lms.lms_id, digest, registration)
        html = f"<p data-registered>{page.words('registered_help')}</p>{SCRIPT}"
        await page.show(page.words("registered"), html)

    async def _invited(self, digest: bytes) -> access_pb2.Lms:
        """Returns whose address it is. Refuses now what would fail after the LMS's part."""
        if not self._public_url:
            raise RefusalError("setup", "gaia web needs a file of --doors with public_url")
        request = access_pb2.ListLmsRequest(secret_sha256=digest)
        found = await self._door.call(lambda peer: peer.access.ListLms, request, timeout=TIMEOUT_S)
        if not found.systems:
            raise _used_up()
        lms, who = found.systems[0], access_pb2.GetPrincipalRequest()
        own = await self._door.call(lambda peer: peer.access.GetPrincipal, who, timeout=TIMEOUT_S)
        is_operator = own.principal.role == access_pb2.ROLE_OPERATOR
        if f"{lms.lms_id}:" not in own.principal.id_prefixes and not is_operator:
            raise RefusalError("setup", f"gaia web needs a door with --prefix {lms.lms_id}:")
        if lms.lms_id in self._platforms.configured:
            raise RefusalError("setup", f"[lti.{lms.lms_id}] has an issuer, which would win")
        _ = self._platforms.key
        return lms

    def _tool(self, product: str) -> Json:
        """Returns what GAIA says of itself."""
        launch = f"{self._public_url}/lti/launch"
        message: Json = {"type": DEEP_LINKING, "target_link_uri": launch}
        tool = {
            "domain": urlsplit(launch).netloc,
            "target_link_uri": launch,
            "claims": ["iss", "sub", "name", "given_name", "family_name"],
            "custom_parameters": _PARAMETERS.get(product, {}),
            "messages": [message],
        }
        if product == "canvas":
            message["placements"] = ["link_selection"]
            tool["https://canvas.instructure.com/lti/privacy_level"] = "name_only"
        return {
            "application_type": "web",
            "response_types": ["id_token"],
            "grant_types": ["implicit", "client_credentials"],
            "initiate_login_uri": f"{self._public_url}/lti/login",
            "redirect_uris": [launch],
            "client_name": "GAIA",
            "jwks_uri": f"{self._public_url}/lti/keys",
            "token_endpoint_auth_method": "private_key_jwt",
            "scope": courses.SCOPE,
            TOOL: tool,
        }

    async def _store(
        self, lms_id: str, digest: bytes, registration: access_pb2.LmsRegistration
    ) -> None:
        request = access_pb2.RegisterLmsRequest(
            lms_id=lms_id, secret_sha256=digest, registration=registration
        )
        try:
            await self._door.call(lambda peer: peer.access.RegisterLms, request, timeout=TIMEOUT_S)
        except NotFoundError:
            raise _used_up() from None
        except (AlreadyExistsError, InvalidArgumentError) as error:
            raise RefusalError("setup", error.message) from None
        self._platforms.changed()


async def _granted(request: Awaitable[Answer]) -> Json:
    """Here a refusal is about GAIA, and not about the person."""
    try:
        return (await request).json
    except RefusalError as error:
        why = "lms_refused" if error.why == "invalid" else error.why
        raise RefusalError(why, error.detail) from None


def _checked_issuer(offer: Json, url: str, lms: access_pb2.Lms) -> str:
    """Returns the issuer of an LMS's configuration that has all that GAIA needs."""
    for name in _ENDPOINTS:
        if not is_safe_url(text_in(offer, name)):
            raise RefusalError("setup", f"the LMS names no {name} with https")
    issuer, known = text_in(offer, "issuer"), lms.registration.issuer or lms.removed_issuer
    if not issuer:
        raise RefusalError("setup", "the LMS names no issuer")
    if known not in ("", issuer):
        raise RefusalError("setup", f"{lms.lms_id} is the name of the LMS {known}")
    if not is_safe_url(issuer) or _server(issuer) != _server(url):
        detail = f"the issuer {issuer[:200]!r} is not at {_server(url)}, which has named it"
        if not known:
            raise RefusalError("setup", f"{detail}; if that is right, enter the LMS by hand")
        log.warning("issuer_elsewhere", detail=detail)  # an older release has accepted it
    return issuer


def _server(url: str) -> str:
    return origin_of(url) or urlsplit(url).netloc.rpartition("@")[2]


def _used_up() -> RefusalError:
    return RefusalError("stale_address", "`gaia lms add NAME --pages URL` makes a new one")

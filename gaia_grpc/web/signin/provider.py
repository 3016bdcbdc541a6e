"""Requests to a provider or an LMS, and the check of its ID tokens. All raise `RefusalError`."""

import asyncio
import base64
import json
import math
import os
import socket
import ssl
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from itertools import islice
from typing import Any, Final, NamedTuple
from urllib.parse import quote_plus, unquote_plus, urlsplit

import httpx
import structlog
from joserfc import jwk, jws, jwt
from joserfc.errors import ExceededSizeError, JoseError

from gaia_grpc.web.signin.config import is_safe_url
from gaia_grpc.web.signin.pages import RefusalError

TIMEOUT_S: Final = 10.0
MAX_ANSWER_BYTES: Final = 8 << 20
MAX_REASON_CHARACTERS: Final = 300
CLOCK_LEEWAY_S: Final = 60
KEYS_LIFETIME_S: Final = 3_600
"""After this time, a key that its owner has withdrawn no longer counts."""
UNKNOWN_KEY_PAUSE_S: Final = 60
FAILURE_PAUSE_S: Final = 2
MAX_HEADER_BYTES: Final = 16 << 10
"""Of an ID token. Some issuers put their chain of certificates there."""
_ALGORITHMS: Final = [f"{kind}{bits}" for kind in ("RS", "PS", "ES") for bits in (256, 384, 512)]
_REGISTRY: Final = jws.JWSRegistry(algorithms=_ALGORITHMS, strict_check_header=False)
_REGISTRY.max_header_length = MAX_HEADER_BYTES
_URL_SAFE: Final = str.maketrans("+/", "-_", "=")
"""Schoology has published its keys in plain base64."""
_MALFORMED: Final = (JoseError, ValueError, TypeError, KeyError, RecursionError)
_EXPLANATIONS: Final = ("error_description", "errorMessage", "errors", "message")
_SECRET_FIELDS: Final = ("client_secret", "client_assertion", "code", "code_verifier")

Json = dict[str, Any]

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


class Answer(NamedTuple):
    json: Json
    next_url: str
    """Address of the next page, by the header Link."""


class RemoteRefusalError(RefusalError):
    """Another server has answered, but not as asked."""

    def __init__(self, where: str, status: int, found: object, secrets: Iterable[str]) -> None:
        what = reason_in(found, secrets) if isinstance(found, dict) else "no JSON object"
        why = "unreachable" if httpx.codes.is_server_error(status) else "invalid"
        super().__init__(why, f"{where} answered {status} {what}".strip())
        self.is_explained = isinstance(found, dict) and any(map(found.get, _EXPLANATIONS))


def reason_in(found: Mapping[str, object], secrets: Iterable[str] = ()) -> str:
    """Returns why a server refuses, as one line for the log: without secrets and mail addresses."""
    given = [found.get(name) for name in ("error", *_EXPLANATIONS)]
    text = ": ".join(dict.fromkeys(islice(_texts(given, depth=5), 20)))
    for each in secrets:
        if len(each) >= 8:  # a shorter one may be a part of any word
            text = text.replace(each, "…")
    text = "".join(at if at.isprintable() else " " for at in text[: 2 * MAX_REASON_CHARACTERS])
    return " ".join("…" if "@" in word else word for word in text.split())[:MAX_REASON_CHARACTERS]


def _secrets_in(form: Json, authorization: str) -> list[str]:
    """Returns the secrets of a request, as they were sent and as the server has decoded them."""
    scheme, _, credentials = authorization.partition(" ")
    plain = [credentials, *(form.get(name, "") for name in _SECRET_FIELDS)]
    if scheme == "Basic":
        plain.append(unquote_plus(base64.b64decode(credentials).decode().partition(":")[2]))
    # The longest first: a visitor chooses `code`, and a part of a secret must not split it.
    return sorted({*plain, *map(quote_plus, plain)}, key=len, reverse=True)


def _texts(found: object, depth: int) -> Iterator[str]:
    """Canvas has its `errors` as a text, in lists, and in objects by field."""
    if isinstance(found, str) and found:
        yield found
    elif isinstance(found, list | dict) and depth:
        for each in islice(found.values() if isinstance(found, dict) else found, 10):
            yield from _texts(each, depth - 1)


class Remote:
    """The servers of others. It follows no redirect."""

    def __init__(self) -> None:
        self._http: httpx.AsyncClient | None = None

    async def ask(self, url: str, form: Json | None = None, **headers: str) -> Answer:
        """Gets a JSON object; with a `form` by POST."""
        return await self._request("GET" if form is None else "POST", url, headers, data=form)

    async def send(self, url: str, content: Json, **headers: str) -> Answer:
        """Posts a JSON object, and gets one."""
        return await self._request("POST", url, headers, json=content)

    async def _request(
        self, method: str, url: str, headers: dict[str, str], **content: Any
    ) -> Answer:
        if not is_safe_url(url):
            raise RefusalError("setup", "the server named an address without https")
        # Made late, since it takes a moment to load the certificates.
        self._http = self._http or httpx.AsyncClient(timeout=TIMEOUT_S, verify=_trusted())
        # Without the query, which may have a secret.
        where = f"{urlsplit(url).hostname}{urlsplit(url).path}"[:200]
        body = bytearray()
        try:
            async with (
                asyncio.timeout(TIMEOUT_S),
                self._http.stream(
                    method, url, headers={"accept": "application/json", **headers}, **content
                ) as response,
            ):
                async for piece in response.aiter_bytes():
                    body += piece
                    if len(body) > MAX_ANSWER_BYTES:
                        raise RefusalError("setup", f"the answer of {where} is too large")
        except (httpx.HTTPError, httpx.InvalidURL, TimeoutError, ValueError) as error:
            raise _failure(where, error) from None
        found = None
        with suppress(ValueError, RecursionError):
            found = json.loads(body)
        if not response.is_success or not isinstance(found, dict):
            sent = _secrets_in(content.get("data") or {}, headers.get("authorization", ""))
            raise RemoteRefusalError(where, response.status_code, found, sent)
        return Answer(found, _next_url(response))

    async def close(self) -> None:
        if self._http is not None:
            await self._http.aclose()


def _next_url(response: httpx.Response) -> str:
    """A link may have several relations, in any letter case (RFC 8288)."""
    for link in response.links.values():
        if any(name.lower() == "rel" and "next" in link[name].lower().split() for name in link):
            return link["url"]
    return ""


def _trusted() -> ssl.SSLContext:
    """httpx knows only the public CAs, and a school installs its own on the machine."""
    try:
        context = httpx.create_ssl_context()
    except OSError as error:
        why = "it has no certificate" if isinstance(error, ssl.SSLError) else error.strerror
        raise RefusalError("setup", f"SSL_CERT_FILE can't be used: {why}") from None
    if not os.environ.get("SSL_CERT_FILE") and not os.environ.get("SSL_CERT_DIR"):
        context.load_default_certs()
    return context


def _failure(where: str, error: BaseException) -> RefusalError:
    """Names the cause of a failed request. The error's own text may quote a header's secret."""
    cause: BaseException | None = error
    what = type(error).__name__
    while cause is not None:
        if isinstance(cause, ssl.SSLCertVerificationError):
            cure = "for a CA of your own, install it here or set SSL_CERT_FILE, and restart"
            detail = f"its certificate is not trusted ({cause.verify_message}); {cure}"
            return RefusalError("setup", f"{where}: {detail}")
        if isinstance(cause, ssl.SSLError):
            what = f"TLS fails ({getattr(cause, 'reason', None) or type(cause).__name__})"
        elif isinstance(cause, socket.gaierror):
            what = "the name is not in the DNS"
        elif isinstance(cause, TimeoutError | httpx.TimeoutException):
            what = f"no answer within {TIMEOUT_S:g} s"
            break
        elif isinstance(cause, OSError) and cause.errno:
            what = os.strerror(cause.errno)
        if isinstance(cause, BaseExceptionGroup):  # one for each address of the host
            cause = cause.exceptions[0]
        else:
            cause = cause.__cause__ or cause.__context__
    return RefusalError("unreachable", f"{where}: {what}")


class Issuer:
    """Checks the ID tokens that one issuer makes for one client."""

    def __init__(
        self,
        remote: Remote,
        issuer: str,
        client_id: str,
        now_s: Callable[[], float] = time.monotonic,
    ) -> None:
        self._remote = remote
        self._issuer = issuer
        self._client_id = client_id
        self._now_s = now_s
        self._keys: list[jwk.Key] = []
        self._fetched_s = -math.inf
        self._failure: tuple[RefusalError, float] | None = None
        self._fetching = asyncio.Lock()

    async def claims(self, id_token: str, keys_url: str, nonce: str) -> Json:
        """Returns the claims, if signature, issuer, audience, times and nonce are right."""
        try:
            header = jws.extract_compact(id_token.encode(), registry=_REGISTRY).headers()
            if header["alg"] not in _ALGORITHMS:
                named = f"{str(header['alg'])[:20]!r}, not with one of {', '.join(_ALGORITHMS)}"
                raise RefusalError("invalid", f"the ID token is signed with {named}")
            key = await self._key(header.get("kid"), keys_url)
            claims = jwt.decode(id_token, key, registry=_REGISTRY).claims
        except ExceededSizeError as error:
            detail = f"the ID token is too large: {error.description}"
            raise RefusalError("invalid", detail) from None
        except _MALFORMED:
            raise RefusalError("invalid", "the ID token has no valid signature") from None
        audiences = (
            claims.get("aud") if isinstance(claims.get("aud"), list) else [claims.get("aud")]
        )
        sole = self._client_id if audiences == [self._client_id] else None
        now_s = time.time()
        checks = {
            "issuer": claims.get("iss") == self._issuer,
            "audience": self._client_id in (audiences or ())
            and claims.get("azp", sole) == self._client_id,
            "nonce": claims.get("nonce") == nonce,
            "subject": bool(text_in(claims, "sub")),
            "time; check the clocks": _seconds(claims.get("exp")) > now_s - CLOCK_LEEWAY_S
            and _seconds(claims.get("nbf", 0)) < now_s + CLOCK_LEEWAY_S,
        }
        for what, is_right in checks.items():
            if not is_right:
                raise RefusalError("invalid", f"the ID token has a wrong {what}")
        # No refusal: the nonce shows that the token is new. But GAIA's own may seem expired there.
        if _seconds(claims.get("iat")) > now_s + CLOCK_LEEWAY_S:
            log.warning("clocks_differ", detail=f"{self._issuer} is ahead of this machine")
        return claims

    async def _key(self, key_id: object, keys_url: str) -> jwk.Key:
        # Anybody can send a token, and must not make this process flood the issuer.
        async with self._fetching:
            pause_s = KEYS_LIFETIME_S if self._find(key_id) else UNKNOWN_KEY_PAUSE_S
            if self._now_s() - self._fetched_s >= pause_s:
                await self._fetch(keys_url)
        key = self._find(key_id)
        if key is None:
            raise RefusalError("invalid", "the ID token is signed with an unknown key")
        return key

    def _find(self, key_id: object) -> jwk.Key | None:
        found = [each for each in self._keys if key_id in (None, each.kid)]
        return found[0] if found and (key_id or len(found) == 1) else None

    async def _fetch(self, keys_url: str) -> None:
        if self._failure is not None and self._now_s() < self._failure[1]:
            raise RefusalError(self._failure[0].why, self._failure[0].detail)
        try:
            listed = (await self._remote.ask(keys_url)).json.get("keys")
        except RefusalError as error:
            self._failure = error, self._now_s() + FAILURE_PAUSE_S
            raise
        self._keys, self._fetched_s = [], self._now_s()
        for each in listed if isinstance(listed, list) else ():
            # A key of a kind that is unknown here must not spoil the others.
            with suppress(*_MALFORMED):
                if each["kty"] in ("RSA", "EC") and each.get("use", "sig") == "sig":
                    given = [name for name in ("n", "e", "x", "y") if name in each]
                    numbers = {name: text_in(each, name).translate(_URL_SAFE) for name in given}
                    self._keys.append(jwk.import_key(each | numbers))


def text_in(found: object, *path: str) -> str:
    """Returns the text at a path in JSON; empty if there is none."""
    for key in path:
        found = found.get(key) if isinstance(found, dict) else None
    # JSON can hold half a character, which nothing else can encode.
    return found.encode(errors="replace").decode() if isinstance(found, str) else ""


def _seconds(value: object) -> float:
    """Returns a time, or what fails each comparison."""
    return value if isinstance(value, int | float) else math.nan

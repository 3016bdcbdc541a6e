"""Turns a token into role, teacher and credential.

A secure cluster knows each token itself. An open one knows no people, so there are three tokens,
for teachers, operators and apps, in a file that all web processes share. It also has the key of the
passes.

An existing secret file is never modified, so it may be read-only. The operators' token may also
call the whole HTTP API.
"""

import base64
import hmac
import json
import re
import secrets
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.client import LINEARIZABLE, LOCAL, Client
from gaia_grpc.client.resources import Consistency
from gaia_grpc.common.bounded import parse_json, read_small
from gaia_grpc.common.ids import SIGNED_IN
from gaia_grpc.common.private_files import create_once, narrow
from gaia_grpc.errors import (
    ConfigError,
    OutcomeUnknownError,
    UnauthenticatedError,
    UnavailableError,
)

TEACHER = "teacher"
OPERATOR = "operator"
APP = "app"
PASS_KEY = "pass_key"
ROLES = (TEACHER, OPERATOR)
MIN_TOKEN_LENGTH = 16
TOKEN = re.compile(r"[\w-]{16,128}", re.ASCII)
ASK_TIMEOUT_S = 5.0
BRIEF_TIMEOUT_S = 1.0
"""For a peer that may hang, and for a majority that is probably lost."""
ROLES_OF_PAGES = {
    access_pb2.ROLE_TEACHER: TEACHER,
    access_pb2.ROLE_OPERATOR: OPERATOR,
    access_pb2.ROLE_READER: OPERATOR,
}
"""The roles that have a page. A reader can't act there."""


@dataclass(frozen=True, slots=True)
class Visitor:
    """Whoever opened a socket."""

    role: str
    teacher_id: str = ""
    """Empty if the token belongs to all teachers: then each request names the teacher."""
    credential: str = ""
    """What the cluster wants to see; empty in an open cluster. Visitors share subscriptions only
    with the same credential."""
    only_reads: bool = False
    signed_in: bool = False
    """Whether the token comes from a sign-in or an LMS, so that its owner may end it."""
    only_status: bool = False
    """Whether only a single peer has accepted the token, as it does for `gaia status`. That peer
    may have missed a revocation, so the visitor gets nothing but the status."""


async def ask_who(client: Client, token: str, *, is_stopped: bool = False) -> Visitor | None:
    """Returns whose token it is in a secure cluster; None if its owner has no page.

    `is_stopped` says that the cluster takes no writes. Raises `UnavailableError` or
    `OutcomeUnknownError` if no peer answers, or no majority for a token that is no operator's.
    """
    if not TOKEN.fullmatch(token):
        return None
    try:
        timeout_s = BRIEF_TIMEOUT_S if is_stopped else ASK_TIMEOUT_S
        return await _ask(client, token, LINEARIZABLE, timeout=timeout_s)
    except UnavailableError, OutcomeUnknownError:
        visitor = await _ask(
            client, token, LOCAL, timeout=ASK_TIMEOUT_S, attempt_timeout=BRIEF_TIMEOUT_S
        )
        if visitor is None or visitor.role != OPERATOR:
            raise
        return replace(visitor, only_status=True)


async def _ask(
    client: Client,
    token: str,
    consistency: Consistency,
    timeout: float,
    attempt_timeout: float | None = None,
) -> Visitor | None:
    try:
        answer = await client_of(client, token).call(
            lambda peer: peer.access.GetPrincipal,
            access_pb2.GetPrincipalRequest(consistency=consistency),
            timeout=timeout,
            attempt_timeout=attempt_timeout,
        )
    except UnauthenticatedError:
        return None
    role = ROLES_OF_PAGES.get(answer.principal.role)
    only_reads = answer.principal.role == access_pb2.ROLE_READER
    if role is None:
        return None
    signed_in = role == TEACHER and answer.principal.principal_id.startswith(SIGNED_IN)
    return Visitor(role, answer.principal.teacher_id, token, only_reads, signed_in)


def client_of(client: Client, token: str) -> Client:
    """Returns a client that calls with a visitor's token, over the same channels."""
    if not token:
        return client
    return Client(client.connection.with_token(token), connect_timeout=0, clock=None)


@dataclass(frozen=True, slots=True)
class Tokens:
    """The content of a secret file: the tokens of an open cluster, and the key of the passes."""

    teacher: str
    operator: str
    app: str = ""
    pass_key: str = ""

    def role_of(self, token: str) -> str:
        """Returns whose token it is; empty if it is nobody's."""
        given = token.encode()
        known = {OPERATOR: self.operator, TEACHER: self.teacher, APP: self.app}
        # Compares all, in a time that tells nothing about them.
        fitting = [role for role, own in known.items() if hmac.compare_digest(given, own.encode())]
        return fitting[0] if fitting and token else ""

    def identify(self, token: str) -> Visitor | None:
        """Returns whose token it is; None if its owner has no page."""
        role = self.role_of(token)
        return Visitor(role) if role in ROLES else None


def load_tokens(path: Path) -> Tokens:
    """Reads the tokens, or makes new ones if there is no file. Only the owner may read the file.

    Raises:
        ConfigError: the file holds something else.
    """
    try:
        _create(path)
    except FileExistsError:
        with suppress(OSError):  # such as a secret that a container mounts
            narrow(path)
    try:
        found = parse_json(read_small(path).decode("utf-8-sig"))
        tokens = [found[role] for role in ROLES]
        # Older files have only these two. What follows from them is the same on every machine,
        # and needs no write.
        tokens += [found.get(name) or derive(":".join(tokens), name) for name in (APP, PASS_KEY)]
    except OSError as error:
        raise ConfigError(f"{path}: can't be read: {error.strerror}") from error
    except ValueError, KeyError, TypeError:
        tokens = []
    if not all(isinstance(each, str) and len(each) >= MIN_TOKEN_LENGTH for each in tokens):
        tokens = []
    if not tokens or len(set(tokens)) != len(tokens):
        raise ConfigError(
            f"{path} holds no tokens for web pages: choose another --secret-file, "
            "or delete this one to get new tokens"
        )
    return Tokens(*tokens)


def derive(secret: str, purpose: str) -> str:
    """Returns another secret, which tells nothing about the first."""
    digest = hmac.digest(secret.encode(), purpose.encode(), "sha256")
    return base64.urlsafe_b64encode(digest[:24]).decode()


def _create(path: Path) -> None:
    """Writes new tokens; raises `FileExistsError` if another process was faster."""
    if path.exists():
        raise FileExistsError
    tokens = {name: secrets.token_urlsafe(24) for name in (*ROLES, APP, PASS_KEY)}
    create_once(path, json.dumps(tokens, indent=2).encode())

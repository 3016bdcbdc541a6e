"""Turns a token into role, teacher and credential.

A secure cluster knows each token itself. An open one knows no people, so there are two tokens, one
for teachers and one for operators, in a file that all web processes share.
"""

from __future__ import annotations

import hmac
import json
import os
import re
import secrets
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.private_files import narrow
from gaia_grpc.errors import ConfigError, UnauthenticatedError

TEACHER = "teacher"
OPERATOR = "operator"
ROLES = (TEACHER, OPERATOR)
MIN_TOKEN_LENGTH = 16
TOKEN = re.compile(r"[\w-]{16,128}", re.ASCII)
ASK_TIMEOUT_S = 5.0
ROLES_OF_PAGES = {
    access_pb2.ROLE_TEACHER: TEACHER,
    access_pb2.ROLE_OPERATOR: OPERATOR,
    access_pb2.ROLE_READER: OPERATOR,
}
"""Who has a page. A reader can't act there."""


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


async def ask_who(client: Client, token: str) -> Visitor | None:
    """Returns whose token it is in a secure cluster; None if its owner has no page.

    Raises `UnavailableError` if no peer answers.
    """
    if not TOKEN.fullmatch(token):
        return None
    try:
        answer = await client_of(client, token).call(
            lambda peer: peer.access.GetPrincipal,
            access_pb2.GetPrincipalRequest(),
            timeout=ASK_TIMEOUT_S,
        )
    except UnauthenticatedError:
        return None
    role = ROLES_OF_PAGES.get(answer.principal.role)
    only_reads = answer.principal.role == access_pb2.ROLE_READER
    return None if role is None else Visitor(role, answer.principal.teacher_id, token, only_reads)


def client_of(client: Client, token: str) -> Client:
    """Returns a client that calls with a visitor's token, over the same channels."""
    if not token:
        return client
    return Client(client.connection.with_token(token), connect_timeout=0, clock=None)


@dataclass(frozen=True, slots=True)
class Tokens:
    """The two tokens of an open cluster."""

    teacher: str
    operator: str

    def identify(self, token: str) -> Visitor | None:
        """Returns whose token it is; None if it is nobody's."""
        given = token.encode()
        # Compares both, in a time that tells nothing about them.
        teacher = hmac.compare_digest(given, self.teacher.encode())
        operator = hmac.compare_digest(given, self.operator.encode())
        if operator:
            return Visitor(OPERATOR)
        return Visitor(TEACHER) if teacher else None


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
        found = json.loads(path.read_text(encoding="utf-8"))
        tokens = [found[role] for role in ROLES]
    except (ValueError, KeyError, TypeError):
        tokens = []
    if not all(isinstance(each, str) and len(each) >= MIN_TOKEN_LENGTH for each in tokens):
        tokens = []
    if len(set(tokens)) != len(ROLES):
        raise ConfigError(
            f"{path} holds no tokens for web pages: choose another --secret-file, "
            "or delete this one to get new tokens"
        )
    return Tokens(*tokens)


def _create(path: Path) -> None:
    """Writes new tokens; raises `FileExistsError` if another process was faster."""
    if path.exists():
        raise FileExistsError
    path.parent.mkdir(parents=True, exist_ok=True)
    # Written aside and linked, so that no other process reads half a file.
    draft = path.with_name(f"{path.name}.{os.getpid()}")
    descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    try:
        with os.fdopen(descriptor, "w", encoding="utf-8") as file:
            json.dump({role: secrets.token_urlsafe(24) for role in ROLES}, file, indent=2)
        os.link(draft, path)
    finally:
        draft.unlink()

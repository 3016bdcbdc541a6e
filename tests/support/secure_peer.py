"""A secure peer for service tests: principals by name, each with its name as token."""

import hashlib
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

from gaia.access.v1 import access_pb2
from gaia.classroom.v1 import classroom_pb2
from gaia.command.v1 import command_pb2

from tests.support.handled_log import HandledLog
from tests.support.served_peer import TIMEOUT_S, ServedPeer, serve_peer

PRINCIPALS: dict[str, dict[str, Any]] = {
    "kim": {"role": access_pb2.ROLE_TEACHER},
    "lee": {"role": access_pb2.ROLE_TEACHER},
    "w1": {"role": access_pb2.ROLE_WORKER},
    "w2": {"role": access_pb2.ROLE_WORKER},
    "tablets": {"role": access_pb2.ROLE_APP, "classroom_ids": ["5b"]},
    "page": {"role": access_pb2.ROLE_READER},
}


def digest(token: str) -> bytes:
    return hashlib.sha256(token.encode()).digest()


def as_(token: str) -> dict[str, Any]:
    """Returns the arguments of a call by the owner of a token."""
    return {"metadata": (("authorization", f"Bearer {token}".strip()),), "timeout": TIMEOUT_S}


async def appoint(node: HandledLog, token: str = "pat") -> None:
    """Makes the state secure, as a peer does when it founds a cluster."""
    body = command_pb2.AppointOperator(principal_id=token, token_sha256=digest(token))
    command = command_pb2.Command(appoint_operator=body)
    await node.propose(command.SerializeToString(), timeout_s=TIMEOUT_S)


async def add(peer: ServedPeer, name: str, **fields: Any) -> access_pb2.Credential:
    """Adds a principal whose token is its name."""
    put = access_pb2.PutPrincipalRequest(principal_id=name, **fields)
    await peer.access.PutPrincipal(put, **as_("pat"))
    issue = access_pb2.IssueCredentialRequest(principal_id=name, token_sha256=digest(name))
    return (await peer.access.IssueCredential(issue, **as_("pat"))).credential


@asynccontextmanager
async def serve_school(
    node: HandledLog | None = None, data_dir: str = "unused", **limits: int
) -> AsyncIterator[ServedPeer]:
    """Serves a peer with an operator `pat`, `PRINCIPALS`, and kim's classroom 5b of ana and ben."""
    async with serve_peer(node, secure=True, data_dir=data_dir, **limits) as peer:
        await appoint(peer.node)
        for name, fields in PRINCIPALS.items():
            await add(peer, name, **fields)
        roster = classroom_pb2.PutClassroomRequest(
            classroom_id="5b", teacher_ids=["kim"], student_ids=["ana", "ben"]
        )
        await peer.classrooms.PutClassroom(roster, **as_("pat"))
        yield peer

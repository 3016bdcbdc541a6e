"""Asks the cluster for a teacher's token, and ends it. The cluster sees only its hash."""

import hashlib
from collections.abc import Sequence
from typing import Final

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import make_token

TIMEOUT_S: Final = 10.0


async def sign_in(
    door: Client, teacher_id: str, request_id: str, closed_ids: Sequence[str] = ()
) -> str:
    """Returns a new token, which opens all classrooms of the teacher but `closed_ids`.

    Raises:
        NotFoundError: no roster names the teacher.
        AlreadyExistsError: `request_id` has had its token.
    """
    token = make_token()
    request = access_pb2.SignInRequest(
        teacher_id=teacher_id,
        token_sha256=_hash(token),
        request_id=request_id,
        closed_classroom_ids=closed_ids,
    )
    await door.call(lambda peer: peer.access.SignIn, request, timeout=TIMEOUT_S)
    return token


async def sign_out(door: Client, token: str) -> None:
    request = access_pb2.SignOutRequest(token_sha256=_hash(token))
    await door.call(lambda peer: peer.access.SignOut, request, timeout=TIMEOUT_S)


def _hash(token: str) -> bytes:
    return hashlib.sha256(token.encode()).digest()

"""The side of a machine that joins a secure cluster with a join token."""

import asyncio

import grpc
import structlog
from gaia.access.v1 import access_pb2, access_pb2_grpc

from gaia_grpc.errors import StartupError, UnavailableError
from gaia_grpc.tls.join_token import JoinToken

TIMEOUT_S = 30.0
PAUSE_S = 0.5
_FOR_GOOD = (
    grpc.StatusCode.UNAUTHENTICATED,
    grpc.StatusCode.PERMISSION_DENIED,
    grpc.StatusCode.INVALID_ARGUMENT,
    grpc.StatusCode.UNIMPLEMENTED,
)
"""Other refusals may end: another machine joins at this moment, or a firewall is still closed."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.tls")


async def ask_to_join(
    token: JoinToken, request: access_pb2.JoinPeerRequest
) -> access_pb2.JoinPeerResponse:
    """Makes one JoinPeer call, to the peer that made the token and to nobody else.

    Raises `StartupError` if it refuses for good, else `UnavailableError`: a later call may succeed.
    """
    credentials, options = await token.trust()
    header = (("authorization", f"Bearer {token.secret}"),)
    async with grpc.aio.secure_channel(token.address, credentials, options=options) as channel:
        stub = access_pb2_grpc.AccessServiceStub(channel)
        try:
            return await stub.JoinPeer(request, timeout=TIMEOUT_S, metadata=header)
        except grpc.aio.AioRpcError as error:
            kind = StartupError if error.code() in _FOR_GOOD else UnavailableError
            raise kind(f"{token.address} lets nobody in: {error.details()}") from error


async def become_member(token: JoinToken, request: access_pb2.JoinPeerRequest) -> None:
    """Repeats the second call until this peer has a vote, or logs why it will get none.

    The end of the join token ends it in any case.
    """
    known = ""
    while True:
        try:
            answer = await ask_to_join(token, request)
        except UnavailableError as error:
            if error.message != known:
                log.warning("joining_waits", reason=error.message)
            known = error.message
        except StartupError as error:
            log.error("not_a_member", reason=error.message)
            return
        else:
            members = ", ".join(member.node_id for member in answer.members)
            log.info("member", node=answer.node_id, members=members)
            return
        await asyncio.sleep(PAUSE_S)

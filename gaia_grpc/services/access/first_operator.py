"""Appoints the first operator of a secure cluster, so that the first caller can't become one.

The founding peer makes a token before its start and keeps it in `operator.json`. While the state
has no operator, that token becomes the one of the principal `operator`.
"""

import asyncio
import hashlib

import structlog
from gaia.access.v1 import access_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.errors import (
    FailedPreconditionError,
    NotFoundError,
    OutcomeUnknownError,
    UnavailableError,
)
from gaia_grpc.node.api import ReadConsistency, ReplicatedLog
from gaia_grpc.services.ingress import propose, read

PRINCIPAL = "operator"
TIMEOUT_S = 5.0
PAUSE_S = 0.2

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


async def appoint_first_operator(replicated: ReplicatedLog, token: str) -> None:
    """Returns once the cluster has an operator; the token becomes one's if there was none."""
    while True:
        try:
            if not await is_secure(replicated, ReadConsistency.LINEARIZABLE):
                await appoint(replicated, PRINCIPAL, hashlib.sha256(token.encode()).digest())
                log.info("first_operator", principal=PRINCIPAL)
            return
        except UnavailableError, OutcomeUnknownError:
            await asyncio.sleep(PAUSE_S)


async def is_secure(replicated: ReplicatedLog, consistency: ReadConsistency) -> bool:
    """Returns whether the state has an operator, so that nobody may do anything without rights."""
    query = query_pb2.Query(get_principal=access_pb2.GetPrincipalRequest(principal_id=PRINCIPAL))
    try:
        await read(replicated, query, consistency, TIMEOUT_S)
    except FailedPreconditionError:
        return False
    except NotFoundError:
        return True  # the operator has another name
    return True


async def appoint(replicated: ReplicatedLog, principal_id: str, token_sha256: bytes) -> None:
    """Gives an operator a token for which this peer vouches."""
    body = command_pb2.AppointOperator(principal_id=principal_id, token_sha256=token_sha256)
    command = command_pb2.Command(appoint_operator=body).SerializeToString(deterministic=True)
    await propose(replicated, command, TIMEOUT_S)

"""Principals for the programs beside a local secure cluster, so that none is an operator."""

import hashlib
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import make_token, read_credentials, write_credentials
from gaia_grpc.errors import ConfigError, UnauthenticatedError


async def keep_principal(operator: Path, wanted: access_pb2.PutPrincipalRequest, file: Path) -> str:
    """Returns the token in a credentials file; first makes principal and file if it has ended.

    `operator` is the credentials file that may do so. Raises `GaiaError` and `OSError`.
    """
    async with Client.connect(credentials=operator, targets=_addresses(operator)) as client:
        with suppress(ConfigError, UnauthenticatedError):
            token = read_credentials(file).token
            await client.connection.with_token(token).call(
                lambda peer: peer.access.GetPrincipal, access_pb2.GetPrincipalRequest()
            )
            return token
        token = make_token()
        issue = access_pb2.IssueCredentialRequest(
            principal_id=wanted.principal_id, token_sha256=hashlib.sha256(token.encode()).digest()
        )
        issue.retire_others.SetInParent()  # at once: their file is lost
        await client.call(lambda peer: peer.access.PutPrincipal, wanted)
        await client.call(lambda peer: peer.access.IssueCredential, issue)
    write_credentials(file, replace(read_credentials(operator), token=token))
    return token


def _addresses(file: Path) -> tuple[str, ...]:
    """GAIA_CLUSTER may name another cluster."""
    return read_credentials(file).addresses

"""Clients of the people and programs in a simulated class.

In a secure cluster each has a credential of its own, and so no more rights than in a school.
"""

import hashlib
from collections.abc import Sequence

from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import make_token

TEACHER = access_pb2.ROLE_TEACHER
WORKER = access_pb2.ROLE_WORKER
APP = access_pb2.ROLE_APP


class People:
    """Lets people and programs into the cluster of `operator`."""

    def __init__(self, operator: Client, *, secure: bool) -> None:
        """In an open cluster all share the client of `operator`."""
        self._operator = operator
        self.secure = secure

    async def admit(
        self,
        name: str,
        role: access_pb2.Role.ValueType,
        *,
        classroom_ids: Sequence[str] = (),
        student_id: str = "",
    ) -> Client:
        """Returns a client that calls with a new credential; it needs no `close`."""
        if not self.secure:
            return self._operator
        await self._operator.call(
            lambda peer: peer.access.PutPrincipal,
            access_pb2.PutPrincipalRequest(
                principal_id=name, role=role, classroom_ids=classroom_ids, student_id=student_id
            ),
        )
        token = make_token()
        digest = hashlib.sha256(token.encode()).digest()
        await self._operator.call(
            lambda peer: peer.access.IssueCredential,
            access_pb2.IssueCredentialRequest(principal_id=name, token_sha256=digest),
        )
        connection = self._operator.connection.with_token(token)
        return Client(connection, connect_timeout=0, clock=None)

"""The programs' principals in a secure cluster, and their credentials files."""

import hashlib
import uuid
from collections.abc import Sequence
from dataclasses import replace

from gaia.access.v1 import access_pb2

from gaia_grpc.common.credentials import (
    Credentials,
    make_token,
    read_credentials,
    write_credentials,
)
from gaia_grpc.testing._conformance._programs import SENDER, SUBSCRIBER, WORKER, Program
from gaia_grpc.testing._conformance._work import CLASSROOM, Work

ROLES = {
    WORKER: access_pb2.ROLE_WORKER,
    SUBSCRIBER: access_pb2.ROLE_OPERATOR,  # a teacher would need a roster with each round's student
    SENDER: access_pb2.ROLE_APP,
}


class Tokens:
    def __init__(self, work: Work) -> None:
        self._work = work
        self._credential_ids: dict[Program, str] = {}

    def admit(self, program: Program, addresses: Sequence[str], ca: bytes) -> None:
        """Adds its principal, and writes its credentials file."""
        request = access_pb2.PutPrincipalRequest(
            principal_id=program.name,
            role=ROLES[program.role],
            classroom_ids=[CLASSROOM] if program.role == SENDER else [],
            request_id=str(uuid.uuid4()),
        )
        self._work.call("PutPrincipal", request)
        credentials = Credentials(tuple(addresses), ca, self._issue(program))
        write_credentials(program.credentials, credentials)

    def renew(self, program: Program) -> None:
        """Writes a new token into its file, and then revokes the old one at once."""
        request = access_pb2.RevokeCredentialRequest(
            principal_id=program.name,
            credential_id=self._credential_ids[program],
            request_id=str(uuid.uuid4()),
        )
        renewed = replace(read_credentials(program.credentials), token=self._issue(program))
        write_credentials(program.credentials, renewed)
        self._work.call("RevokeCredential", request)

    def _issue(self, program: Program) -> str:
        token = make_token()
        request = access_pb2.IssueCredentialRequest(
            principal_id=program.name,
            token_sha256=hashlib.sha256(token.encode()).digest(),
            request_id=str(uuid.uuid4()),
        )
        issued = self._work.call("IssueCredential", request)
        self._credential_ids[program] = issued.credential.credential_id
        return token

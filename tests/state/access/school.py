"""A secure state machine for tests: every command and query has the credential of its caller."""

import hashlib
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from gaia.access.v1 import access_pb2
from gaia.command.v1 import command_pb2, query_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.metrics.lessons import ROOM, Lesson

OPERATOR = access_pb2.ROLE_OPERATOR
TEACHER = access_pb2.ROLE_TEACHER
WORKER = access_pb2.ROLE_WORKER
APP = access_pb2.ROLE_APP
READER = access_pb2.ROLE_READER


def digest(token: str) -> bytes:
    return hashlib.sha256(token.encode()).digest()


class School(Lesson):
    """The caller is `pat`, an operator, except within `caller`."""

    def __init__(self, *settings: tuple[str, str], level: int = FEATURE_LEVEL) -> None:
        self.credential = 0
        """Number of the caller's credential."""
        self.credentials: dict[str, int] = {}
        super().__init__(*settings, level=level)

    def secure(self) -> School:
        """Appoints the first operator."""
        body = {"principal_id": "pat", "token_sha256": digest("pat")}
        self.do(appoint_operator=body)
        self.credential = self.credentials["pat"] = self.find("pat").credential
        return self

    def apply(self, command: command_pb2.Command) -> command_pb2.CommandResult:
        """Adds the credential, to each item of a shared command."""
        shared = {"record_heartbeats": "heartbeats", "publish_metrics": "batches"}
        name = command.WhichOneof("body") or ""
        if name in shared:
            for item in getattr(getattr(command, name), shared[name]):
                item.credential = item.credential or self.credential
        else:
            command.credential = command.credential or self.credential
        return super().apply(command)

    def query(self, **query: Any) -> query_pb2.QueryResult:
        return super().query(**{"credential": self.credential, **query})

    def find(self, token: str) -> query_pb2.FindCredentialResult:
        """Returns the owner of a token."""
        asked = {"token_sha256": digest(token)}
        return self.ask(find_credential=asked, credential=0).find_credential

    def add(self, name: str, role: access_pb2.Role.ValueType, **fields: Any) -> int:
        """Adds a principal with one token, its name; returns the number of the credential."""
        self.do(put_principal={"principal_id": name, "role": role, **fields})
        self.issue(name, name)
        return self.credentials[name]

    def issue(self, name: str, token: str, **fields: Any) -> access_pb2.Credential:
        """Adds a token to a principal."""
        body = {"principal_id": name, "token_sha256": digest(token), **fields}
        credential = self.do(issue_credential=body).credential
        self.credentials[token] = self.find(token).credential
        return credential

    def principal(self, name: str) -> access_pb2.Principal:
        return self.ask(get_principal={"principal_id": name}).get_principal.principal

    def stored(self, section: str) -> list[bytes]:
        """Returns the records of one section of a snapshot, which peers compare by their hash."""
        return list(next(each for each in self.machine.parts if each.name == section).freeze())

    def revoke(self, token: str) -> command_pb2.CommandResult:
        """Returns any result."""
        found = self.find(token).principal
        ids = {
            "principal_id": found.principal_id,
            "credential_id": found.credentials[0].credential_id,
        }
        return self.apply_fields(revoke_credential=ids)

    @contextmanager
    def caller(self, token: str) -> Iterator[None]:
        """Makes the owner of a token the caller."""
        before, self.credential = self.credential, self.credentials[token]
        try:
            yield
        finally:
            self.credential = before


def with_class(level: int = FEATURE_LEVEL) -> School:
    """Returns a school with the teachers kim and lee, pupils ana and ben, an app and a worker."""
    school = School(level=level).secure()
    school.do(
        put_classroom={
            "classroom_id": ROOM, "teacher_ids": ["kim"], "student_ids": ["ana", "ben"],
        }
    )  # fmt: skip
    school.do(
        put_classroom={"classroom_id": "room-2", "teacher_ids": ["lee"], "student_ids": ["cem"]}
    )
    school.add("kim", TEACHER)
    school.add("lee", TEACHER)
    school.add("tablets", APP, classroom_ids=[ROOM])
    school.add("w1", WORKER)
    school.add("w2", WORKER)
    school.add("page", READER)
    return school

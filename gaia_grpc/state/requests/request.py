"""The caller and the request_id of a command."""

from dataclasses import dataclass

from gaia.command.v1 import command_pb2

from gaia_grpc.state.requests.series import Series


@dataclass(slots=True)
class Request:
    """Each read from a message is slow, so merged calls share the fields of their caller."""

    principal: str
    """As the command names it. In a secure cluster, the credential decides instead."""
    client_id: str
    credential: int
    school_id: str
    ingress_assigned: bool = False
    request_id: str = ""
    digest: bytes = b""
    series: Series | None = None
    number: int = 0
    """Its number in the series."""


def request_of(command: command_pb2.Command) -> Request:
    return Request(
        command.principal,
        command.client_id,
        command.credential,
        command.school_id,
        command.ingress_assigned,
        command.request_id,
        command.request_digest,
    )

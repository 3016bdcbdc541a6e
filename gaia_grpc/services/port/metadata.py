"""Ids and other values in the metadata of a call."""

from collections.abc import Iterable

from gaia_grpc.common.channels import WRONG_PEER
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id
from gaia_grpc.errors import FailedPreconditionError, FieldViolation, InvalidArgumentError

Metadata = Iterable[tuple[str, str | bytes]] | None


def find_text(metadata: Metadata, wanted: str) -> str | None:
    """Returns the value under a key, in whatever form it has; None if there is none."""
    for key, value in metadata or ():
        if key == wanted:
            return value if isinstance(value, str) else ""
    return None


def is_sampled(metadata: Metadata) -> bool:
    """Returns whether the lowest flag of the `traceparent` is set. Apps set other flags too."""
    return (find_text(metadata, "traceparent") or "").endswith(tuple("13579bdf"))


def check_id(key: str, value: str) -> str:
    """Returns the id. Raises `InvalidArgumentError` if it is not plain."""
    if not is_plain_id(value):
        raise InvalidArgumentError(
            f"metadata {key}: {PLAIN_RULE}", [FieldViolation(key, PLAIN_RULE)]
        )
    return value


def check_peer(wanted: str | None, node_id: str) -> None:
    """Refuses a call that is meant for another peer, to which a load balancer did not give it."""
    if wanted and wanted != node_id:
        raise FailedPreconditionError(
            f"this call is for the peer {wanted[:128]!r}, but has reached {node_id}",
            metadata={"node_id": node_id},
            reason=WRONG_PEER,
        )

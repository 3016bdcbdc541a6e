"""gRPC calls that the SDK does not have, such as those of `gaia call`."""

from collections.abc import Iterator
from contextlib import contextmanager

import grpc
from google.rpc import error_details_pb2
from grpc_status import rpc_status

from gaia_grpc.common import credentials
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.errors import GaiaError, UnavailableError

MAX_MESSAGE_SIZE_BYTES = 64 << 20


@contextmanager
def open_channel(address: str) -> Iterator[grpc.Channel]:
    """Opens a channel to one peer, for messages of any size that a peer sends.

    Its calls use the same credentials as the SDK.
    """
    options = [
        *CONNECT_OPTIONS,
        ("grpc.max_receive_message_length", MAX_MESSAGE_SIZE_BYTES),
        ("grpc.max_send_message_length", MAX_MESSAGE_SIZE_BYTES),
    ]
    calls, channel = credentials.open_channel(address, options, credentials.find_credentials(None))
    try:
        yield calls
    finally:
        channel.close()


def to_command_error(error: grpc.RpcError) -> GaiaError:
    """Returns an error of one line: status code, message, reason and invalid fields."""
    if not isinstance(error, grpc.Call):
        return UnavailableError(str(error))
    code = error.code()
    text = error.details() or ""
    if code in (grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED):
        text += "; `gaia status` shows the peers"
    extras: list[str] = []
    status = rpc_status.from_call(error) if error.trailing_metadata() else None
    for detail in status.details if status else ():
        if detail.Is(error_details_pb2.ErrorInfo.DESCRIPTOR):
            info = error_details_pb2.ErrorInfo()
            detail.Unpack(info)
            extras.append(f"reason {info.reason}")
            extras += [f"{key} {info.metadata[key]}" for key in sorted(info.metadata)]
        elif detail.Is(error_details_pb2.BadRequest.DESCRIPTOR):
            bad = error_details_pb2.BadRequest()
            detail.Unpack(bad)
            extras += [f"{item.field}: {item.description}" for item in bad.field_violations]
    suffix = f" ({'; '.join(extras)})" if extras else ""
    return GaiaError(f"{code.name}: {text}{suffix}")

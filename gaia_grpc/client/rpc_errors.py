"""Translates gRPC errors into exceptions of `gaia_grpc.errors`.

The reason in `google.rpc.ErrorInfo` (domain `gaia`) decides, then the status code. Codes of a
rejection mean that the call was definitely not applied. UNAVAILABLE means that only with the reason
NO_QUORUM or DRAINING. After any other error the outcome is unknown. A status that a proxy wrote is
never a rejection, whatever its code.
"""

import re

import grpc
from google.protobuf.message import DecodeError
from google.rpc import error_details_pb2, status_pb2

from gaia_grpc.errors import (
    DOMAIN,
    AlreadyExistsError,
    DrainingError,
    FailedPreconditionError,
    FieldViolation,
    GaiaError,
    InvalidArgumentError,
    NotFoundError,
    NotLeaderError,
    OutcomeUnknownError,
    OutOfRangeError,
    OverloadedError,
    PermissionDeniedError,
    ResourceExhaustedError,
    StaleClaimError,
    StaleLockError,
    UnauthenticatedError,
    UnavailableError,
    UnimplementedError,
    WrongCellError,
)

DETAILS_KEY = "grpc-status-details-bin"
LEADER_KEY = "gaia-leader"
_REASON_KEY = "gaia-reason"

UNREACHABLE = "UNREACHABLE"
"""Reason if there was no connection: the request was not sent, so it was not applied."""

PROXY_ERROR = "PROXY_ERROR"
"""Reason if no peer wrote the status. The outcome is unknown even after a 404: a proxy may send its
error page after it has forwarded the request."""

_NOT_FROM_PEER = "the response is not from a GAIA peer"

_OWN_TEXTS = {
    grpc.StatusCode.UNIMPLEMENTED: re.compile(
        "Method not (found|implemented)!|can't be in a batch"
    ),
    grpc.StatusCode.RESOURCE_EXHAUSTED: re.compile(
        r"message larger than max|metadata size exceeds|the metadata has \d+ bytes"
    ),
    grpc.StatusCode.UNKNOWN: re.compile("^Unexpected <class |^the handler failed"),
}
"""Texts that peers of any release, and both transports on either side, write without a reason."""

_HTTP_ERROR = re.compile(r"header with status|HTTP status is|RST_STREAM with error code 0\b")

_NOT_CONNECTED = ("failed to connect to all addresses", "errors resolving", "DNS resolution failed")
"""Texts of gRPC if there was no connection. With any other text the request may have been sent."""

_CLOSED_BY_SERVER = re.compile("Socket closed|Connection reset|Broken pipe")
"""A secure peer closes a connection without TLS, and can't tell its client why."""

_BY_REASON: dict[str, type[GaiaError]] = {
    error.reason: error
    for error in (
        DrainingError,
        OutcomeUnknownError,
        OverloadedError,
        StaleClaimError,
        StaleLockError,
        UnavailableError,
        WrongCellError,
    )
}

_BY_CODE: dict[grpc.StatusCode, type[GaiaError]] = {
    grpc.StatusCode.NOT_FOUND: NotFoundError,
    grpc.StatusCode.ALREADY_EXISTS: AlreadyExistsError,
    grpc.StatusCode.FAILED_PRECONDITION: FailedPreconditionError,
    grpc.StatusCode.OUT_OF_RANGE: OutOfRangeError,
    grpc.StatusCode.RESOURCE_EXHAUSTED: ResourceExhaustedError,
    grpc.StatusCode.UNIMPLEMENTED: UnimplementedError,
    grpc.StatusCode.PERMISSION_DENIED: PermissionDeniedError,
    grpc.StatusCode.UNAUTHENTICATED: UnauthenticatedError,
}


def leader_hint(metadata: grpc.aio.Metadata | None) -> str:
    """Returns the leader's client address from the trailers; empty if they have none."""
    return _text_trailer(metadata, LEADER_KEY)


def _text_trailer(metadata: grpc.aio.Metadata | None, name: str) -> str:
    for key, value in metadata or ():
        if key == name and isinstance(value, str):
            return value
    return ""


def to_gaia_error(error: grpc.aio.AioRpcError) -> GaiaError:
    """Returns the exception for a failed attempt. The caller raises it `from error`."""
    code = error.code()
    text = error.details() or code.name
    info, violations, retry_after_ms = _details(error)
    reason = info.reason if info is not None and info.domain == DOMAIN else ""
    reason = reason or _text_trailer(error.trailing_metadata(), _REASON_KEY)
    if not reason and _is_from_proxy(code, text):
        return OutcomeUnknownError(_proxy_text(code, text), reason=PROXY_ERROR)
    metadata = dict(info.metadata) if info is not None else {}
    if code is grpc.StatusCode.INVALID_ARGUMENT:
        return InvalidArgumentError(text, violations, metadata=metadata, reason=reason or None)
    if reason == NotLeaderError.reason:
        return NotLeaderError(text, leader_id=metadata.get("leader_id", ""))
    if code is grpc.StatusCode.UNAVAILABLE and not reason:
        if any(known in text for known in _NOT_CONNECTED):
            return UnavailableError(_unreachable_text(text), reason=UNREACHABLE)
        return OutcomeUnknownError(f"the connection was lost: {text}")
    if code is grpc.StatusCode.UNIMPLEMENTED and not reason:  # with one, the peer says why
        text += "; a new call works once every peer is upgraded"
    known = _BY_REASON.get(reason) or _BY_CODE.get(code) or OutcomeUnknownError
    return known(
        text,
        metadata=metadata,
        retry_after_ms=retry_after_ms,
        reason=reason or (code.name if known is OutcomeUnknownError else None),
    )


def check_request_size(error: grpc.aio.AioRpcError, size_bytes: int) -> None:
    """Raises the peer's own error if gRPC has refused the request, by a far higher limit."""
    found = re.search(r"message larger than max \(\d+ vs\. (\d+)\)", error.details() or "")
    if found is not None and size_bytes > int(found[1]):
        text = (
            f"the request has {size_bytes} bytes, which is too large: by default a payload or a "
            "result may have 1 MiB, and a whole request 16 MiB"
        )
        raise InvalidArgumentError(text, reason="MESSAGE_TOO_LARGE") from error


def is_proxy_response(error: BaseException | None) -> bool:
    """Returns whether a proxy responded. Its 502 or 503 has the reason of a lost connection."""
    return isinstance(error, OutcomeUnknownError) and (
        error.instance_reason == PROXY_ERROR or _HTTP_ERROR.search(error.message) is not None
    )


def names_proxy_refusal(error: GaiaError) -> bool:
    """Returns whether a proxy refused the call, or the StreamCalls that was to carry it."""
    return _NOT_FROM_PEER in error.message


def names_proxy(error: GaiaError) -> bool:
    """The same for any response of a proxy, also if it only reports that no peer runs."""
    return names_proxy_refusal(error) or _HTTP_ERROR.search(error.message) is not None


def _is_from_proxy(code: grpc.StatusCode, text: str) -> bool:
    """Returns whether a status without a reason comes from neither a peer nor gRPC itself."""
    if code.name in ("UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED"):
        return False  # a broken connection looks the same, and is retried too
    if code is grpc.StatusCode.INTERNAL:  # gRPC uses it for many errors of its own
        return _HTTP_ERROR.search(text) is not None
    # A proxy's text can't be relied on: Envoy writes a gRPC status, and grpcio sometimes reports an
    # error page as UNKNOWN, without its HTTP status.
    own = _OWN_TEXTS.get(code)
    return own is None or own.search(text) is None


def _proxy_text(code: grpc.StatusCode, text: str) -> str:
    if code.name in ("PERMISSION_DENIED", "UNAUTHENTICATED", "RESOURCE_EXHAUSTED"):
        cause = "a proxy blocks the call"
    else:
        cause = "a proxy has no route to the cluster, or the address belongs to another server"
    return f"{_NOT_FROM_PEER} ({code.name}: {text}); probably {cause}"


def _unreachable_text(text: str) -> str:
    """Returns the address and the cause from gRPC's long text about a failed connection."""
    found = re.search(r"last error: \w+: (?:ipv[46]:)?(?P<address>\S+): (?P<cause>.+)$", text)
    if found is None:
        return f"no connection: {text}"
    cause = found["cause"].removeprefix("Failed to connect to remote host: ")
    if _CLOSED_BY_SERVER.search(cause) and "handshake" not in cause.lower():
        cause += " (if the cluster is secure, GAIA_CREDENTIALS must name your credentials file)"
    return f"no connection to {found['address']}: {cause}"


def _details(
    error: grpc.aio.AioRpcError,
) -> tuple[error_details_pb2.ErrorInfo | None, list[FieldViolation], int | None]:
    """Returns ErrorInfo, field violations and retry time (ms), as far as the error has them."""
    info: error_details_pb2.ErrorInfo | None = None
    violations: list[FieldViolation] = []
    retry_after_ms: int | None = None
    for key, value in error.trailing_metadata() or ():
        if key != DETAILS_KEY or not isinstance(value, bytes):
            continue
        try:
            status = status_pb2.Status.FromString(value)
        except DecodeError:
            continue  # no peer wrote it
        for detail in status.details:
            if detail.Is(error_details_pb2.ErrorInfo.DESCRIPTOR):
                info = error_details_pb2.ErrorInfo()
                detail.Unpack(info)
            elif detail.Is(error_details_pb2.BadRequest.DESCRIPTOR):
                bad = error_details_pb2.BadRequest()
                detail.Unpack(bad)
                violations += [
                    FieldViolation(item.field, item.description) for item in bad.field_violations
                ]
            elif detail.Is(error_details_pb2.RetryInfo.DESCRIPTOR):
                retry = error_details_pb2.RetryInfo()
                detail.Unpack(retry)
                retry_after_ms = retry.retry_delay.ToMilliseconds()
    return info, violations, retry_after_ms

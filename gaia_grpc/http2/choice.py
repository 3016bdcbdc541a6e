"""The choice between the transports grpcio and nghttp2."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Sequence
from importlib import import_module
from typing import TYPE_CHECKING, Any, Final, Protocol, cast

from gaia_grpc.errors import ConfigError

if TYPE_CHECKING:  # the command line reads the names, and must show its help at once
    import grpc

    from gaia_grpc.http2.tls import ClientTls

GRPCIO: Final = "grpcio"
NGHTTP2: Final = "nghttp2"
TRANSPORTS: Final = (GRPCIO, NGHTTP2)
VARIABLE: Final = "GAIA_TRANSPORT"

Options = Sequence[tuple[str, Any]]
"""gRPC's channel arguments. Both transports take their numbers from these."""


Trailers = tuple[tuple[str, Any], ...]


class PlainCall(Protocol):
    """A call with one request and one response, which a server has handed to a `FlatPath`."""

    on_leave: Callable[[], None] | None
    """The server calls this if the client leaves first."""

    def invocation_metadata(self) -> Any: ...

    def peer(self) -> str: ...

    def time_remaining(self) -> float | None: ...

    def answer(self, response: bytes, trailers: Trailers) -> None: ...

    def end_with(self, code: grpc.StatusCode, text: str, trailers: Trailers) -> None: ...

    def go_on(self) -> None:
        """Gives the call to its handler after all."""


class FlatPath(Protocol):
    """Serves calls of some methods without their handler's task, and keeps their deadlines."""

    @property
    def methods(self) -> Collection[str]: ...

    def take(self, method: str, request: bytes, call: PlainCall) -> bool:
        """Returns False if the call needs its handler."""


def choose_transport(name: str | None = None, source: str = "transport") -> str:
    """Returns the transport with this name; by default that of GAIA_TRANSPORT, or grpcio.

    Raises `ConfigError` for an unknown name, which it says came from `source`, and for a transport
    that is not installed.
    """
    if name is None:
        name, source = os.environ.get(VARIABLE, "").strip().lower() or GRPCIO, VARIABLE
    if name not in TRANSPORTS:
        raise ConfigError(f"{source} must be {' or '.join(TRANSPORTS)}, not {name!r}")
    if name == NGHTTP2:
        import_module("gaia_grpc.http2.connection")
    return name


def create_nghttp2_server(
    interceptor: grpc.aio.ServerInterceptor | None,
    options: Options,
    plain: FlatPath | None = None,
    **limits: Any,
) -> grpc.aio.Server:
    """Returns a server on the event loop. `limits` are fields of `Limits`."""
    from gaia_grpc.http2.limits import Limits
    from gaia_grpc.http2.server import Server

    server = Server(Limits.from_options(options, **limits), interceptor, plain)
    return cast("grpc.aio.Server", server)


def open_channel(
    transport: str, address: str, options: Options, tls: ClientTls | None = None
) -> grpc.aio.Channel:
    """Returns a channel, which connects on first use."""
    import grpc

    if transport == NGHTTP2:
        from gaia_grpc.http2.channel import Channel

        return cast("grpc.aio.Channel", Channel(address, options, tls))
    if tls is None:
        return grpc.aio.insecure_channel(address, options=options)
    name = [("grpc.ssl_target_name_override", tls.name)] if tls.name else []
    return grpc.aio.secure_channel(address, tls.for_grpcio(), options=[*options, *name])

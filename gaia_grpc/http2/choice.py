"""The choice between the transports grpcio and nghttp2."""

import os
from importlib import import_module
from typing import Any, Final, cast

lazy import grpc

from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.types import FlatPath, Hold, Intake, Options
lazy from gaia_grpc.http2.channel import Channel
lazy from gaia_grpc.http2.limits import Limits
lazy from gaia_grpc.http2.server import Server
lazy from gaia_grpc.http2.tls import ClientTls

GRPCIO: Final = "grpcio"
NGHTTP2: Final = "nghttp2"
TRANSPORTS: Final = (GRPCIO, NGHTTP2)
AUTO: Final = "auto"
"""No choice: grpcio, except between peers that have nghttp2."""
VARIABLE: Final = "GAIA_TRANSPORT"


def choose_transport(name: str | None = None, source: str = "transport") -> str:
    """Returns the transport with this name; by default that of GAIA_TRANSPORT, or grpcio.

    Raises `ConfigError` for an unknown name, which it says came from `source`, and for a transport
    that is not installed.
    """
    if name is None:
        name, source = _from_variable(), VARIABLE
    if name == AUTO:
        return GRPCIO
    if name not in TRANSPORTS:
        raise ConfigError(f"{source} must be {GRPCIO}, {NGHTTP2} or {AUTO}, not {name!r}")
    if name == NGHTTP2:
        import_module("gaia_grpc.http2.connection")
    return name


def choose_peer_transport(name: str | None = None) -> str:
    """Returns the transport between peers. Without a choice it is nghttp2, if that is installed."""
    if (name or _from_variable()) != AUTO:
        return choose_transport(name)
    try:
        return choose_transport(NGHTTP2)
    except ConfigError:
        return GRPCIO


def describe_transports(for_clients: str, between_peers: str) -> str:
    """Returns both names for a reader. A replica of JetStream has no peer port."""
    return f"{for_clients} for clients" + (between_peers and f", {between_peers} between peers")


def _from_variable() -> str:
    return os.environ.get(VARIABLE, "").strip().lower() or AUTO


def create_nghttp2_server(
    interceptor: grpc.aio.ServerInterceptor | None,
    options: Options,
    plain: FlatPath | None = None,
    hold: Hold | None = None,
    intake: Intake | None = None,
    **limits: Any,
) -> grpc.aio.Server:
    """Returns a server on the event loop. `limits` are fields of `Limits`."""
    server = Server(Limits.from_options(options, **limits), interceptor, plain, hold, intake)
    return cast("grpc.aio.Server", server)


def open_channel(
    transport: str, address: str, options: Options, tls: ClientTls | None = None
) -> grpc.aio.Channel:
    """Returns a channel, which connects on first use."""
    if transport == NGHTTP2:
        return cast("grpc.aio.Channel", Channel(address, options, tls))
    if tls is None:
        return grpc.aio.insecure_channel(address, options=options)
    name = [("grpc.ssl_target_name_override", tls.name)] if tls.name else []
    return grpc.aio.secure_channel(address, tls.for_grpcio(), options=[*options, *name])

"""The bounds of the transport nghttp2.

services/client_port.py and transport/options.py set the sizes of messages and the times of pings
for the two ports. A call that a bound refuses had no effect; it gets UNAVAILABLE, unless it is too
large. Many open calls lengthen garbage collections, which can start an election on a busy machine.
`pytest -rP tests/http2/test_floods.py` prints the memory that each kind of flood takes.

The peer logs `transport_limit` for connections, pings and memory.
"""

from dataclasses import dataclass
from typing import Any

from gaia_grpc.http2.types import Options


@dataclass(frozen=True, slots=True)
class Limits:
    """The bounds of a server or a channel. Those that gRPC has too begin with its defaults."""

    max_received_bytes: int = 4 << 20
    """Size of a message, also after decompression."""
    max_sent_bytes: int = (1 << 31) - 1
    window_bytes: int = 256 << 10
    """A stream's sender stops after so many bytes behind a message that nobody has read."""
    max_metadata_bytes: int = 16 << 10
    """Larger headers fail their call. As in HTTP/2, each field counts 32 bytes more."""
    max_header_bytes: int = 128 << 10
    """Larger headers end their connection, since nghttp2 can't skip them. So do over 1,024 fields
    or 9 frames."""
    keepalive_s: float = 0.0
    """A connection that is silent for so long gets a ping; 0 for never."""
    keepalive_timeout_s: float = 20.0
    pings_without_calls: bool = False

    # --- only for servers

    max_connections: int = 20_000
    max_handshakes: int = 2_048
    """Connections that have not finished TLS and sent their settings. Beyond it the oldest ends."""
    handshake_s: float = 20.0
    max_streams: int = 20_000
    """Open calls of one connection. A gateway has those of all its callers on one."""
    max_resets: int = 20_000
    """Calls that a client may cancel at once. nghttp2's own 1,000 are too few for a gateway."""
    resets_per_s: int = 1_000
    """Further cancellations. Beyond them the connection gets GOAWAY."""
    min_ping_interval_s: float = 300.0
    max_early_pings: int = 2
    """Pings that may come sooner than that while the server sends nothing, as in gRPC."""
    request_s: float = 30.0
    """Time for the request of a call that has only one, plus a second for each `request_rate`."""
    request_rate: int = 10_000
    max_buffered_bytes: int = 256 << 20
    """Unread requests, unsent responses and the open calls themselves, over all connections.
    Beyond it those with the most have their unfinished requests refused, or get GOAWAY."""
    max_running_bytes: int = 256 << 20
    """Requests above 32 KiB whose handlers are running. Beyond it a new one is refused."""

    @classmethod
    def from_options(cls, options: Options, **others: Any) -> Limits:
        """Returns the limits that gRPC's channel arguments set, and `others`."""
        usual, given = cls(), dict(options)

        def seconds(name: str, default_s: float) -> float:
            return float(given[name] / 1000) if name in given else default_s

        received = given.get("grpc.max_receive_message_length", usual.max_received_bytes)
        connections = given.get("grpc.max_allowed_incoming_connections", usual.max_connections)
        values = {
            "max_received_bytes": received,
            "max_sent_bytes": given.get("grpc.max_send_message_length", usual.max_sent_bytes),
            "keepalive_s": seconds("grpc.keepalive_time_ms", usual.keepalive_s),
            "keepalive_timeout_s": seconds("grpc.keepalive_timeout_ms", usual.keepalive_timeout_s),
            "pings_without_calls": bool(given.get("grpc.keepalive_permit_without_calls")),
            "min_ping_interval_s": seconds(
                "grpc.http2.min_ping_interval_without_data_ms", usual.min_ping_interval_s
            ),
            "max_connections": min(connections, usual.max_connections),
            # The largest message must pass, whatever size an operator allows.
            "max_buffered_bytes": max(usual.max_buffered_bytes, 4 * received),
            "max_running_bytes": max(usual.max_running_bytes, 4 * received),
        }
        return cls(**values | others)

"""Limits and deadlines of the peer transport, and the gRPC arguments made from them."""

from dataclasses import dataclass, replace

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.http2.choice import GRPCIO

ChannelArguments = list[tuple[str, int | str]]


@dataclass(frozen=True, slots=True)
class TransportOptions:
    """`gaia_grpc.server` fills these from the configuration."""

    transport: str = GRPCIO
    """The implementation of gRPC."""
    vote_timeout_ms: int = 8_000
    """Deadline of RequestVote: the longest election. The core ignores a vote that is too late."""
    transfer_timeout_ms: int = 300
    """Deadline of TimeoutNow. A late one would depose a leader that no longer hands over."""
    connect_timeout_ms: int = 500
    max_connect_timeout_ms: int = 8_000
    """Time to open a stream, before it counts as broken. Each timeout doubles it."""
    unreachable_after_ms: int = 1_000
    """A peer that has accepted no stream for so long can't be called."""
    backoff_min_ms: int = 50
    backoff_max_ms: int = 500
    """Pauses between connection attempts grow from the first to the second. gRPC's own default of 1
    s and more would keep a restarted peer out of its cluster."""
    keepalive_interval_ms: int = 5_000
    keepalive_timeout_ms: int = 3_000
    """A peer that vanished silently (power, cable) is noticed after both together. grpcio
    applies the second only to TCP's acknowledgements, and only on Linux."""
    ping_timeout_ms: int = 30_000
    """So long grpcio waits for the response to a ping, even while other data comes. On a slow link
    the ping waits behind entries and forwarded calls."""
    closing_timeout_ms: int = 300
    """Time that `close` waits for a follower to receive the CLOSING frame."""
    max_message_size_bytes: int = 64 << 20
    max_queue_frames: int = 4_096
    max_queue_size_bytes: int = 64 << 20
    """Limit for entries that wait for one peer; beyond either limit, messages are dropped."""
    max_votes_in_flight: int = 16
    max_forwards_in_flight: int = 20_000
    """Limit for one peer's calls to the leader; the leader has the same limit for each peer."""
    max_frame_calls: int = 256
    max_frame_size_bytes: int = 1 << 20
    """Forwarded calls share a frame up to these limits."""
    max_shared_call_size_bytes: int = 128 << 10
    """Larger calls are forwarded over another connection, so that no small one waits for them."""
    snapshot_chunk_size_bytes: int = 256 << 10
    snapshot_rate_size_bytes_per_s: int = 64 << 20
    """A snapshot is sent no faster than this, so that heartbeats and entries are not late."""
    snapshot_open_timeout_ms: int = 5_000
    """Time until the receiver has accepted an offer."""
    snapshot_chunk_timeout_ms: int = 10_000
    """Time to read and send one chunk, which includes waiting for the receiver's disk. The receiver
    waits as long for the next chunk."""
    snapshot_finish_timeout_ms: int = 60_000
    """Time until the receiver has checked and synced the whole snapshot."""


def for_snapshots(options: TransportOptions) -> TransportOptions:
    """A snapshot has deadlines of its own, and on a slow link a ping waits behind its chunks."""
    longest_ms = options.snapshot_finish_timeout_ms
    return replace(options, keepalive_timeout_ms=longest_ms, ping_timeout_ms=longest_ms)


def channel_arguments(options: TransportOptions) -> ChannelArguments:
    """gRPC options of the channel to one peer."""
    return [
        *CONNECT_OPTIONS,
        ("grpc.keepalive_time_ms", options.keepalive_interval_ms),
        ("grpc.keepalive_timeout_ms", options.keepalive_timeout_ms),
        ("grpc.http2.ping_timeout_ms", options.ping_timeout_ms),
        ("grpc.http2.max_pings_without_data", 0),
        ("grpc.max_receive_message_length", options.max_message_size_bytes),
        ("grpc.max_send_message_length", options.max_message_size_bytes),
        ("grpc.enable_retries", 0),
    ]


def server_arguments(options: TransportOptions) -> ChannelArguments:
    """gRPC options of the server on the peer port."""
    return [
        # Without it a second process on the same port starts, and gets half of the connections.
        ("grpc.so_reuseport", 0),
        ("grpc.max_receive_message_length", options.max_message_size_bytes),
        ("grpc.max_send_message_length", options.max_message_size_bytes),
        ("grpc.http2.min_ping_interval_without_data_ms", options.keepalive_interval_ms // 2),
    ]

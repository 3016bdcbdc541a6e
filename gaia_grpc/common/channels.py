"""gRPC options with which all of GAIA's programs connect."""

REQUIRE_LEADER = ("gaia-require-leader", "true")
"""Metadata with which a peer that has lost its quorum refuses a call at once."""
PEER_KEY = "gaia-peer"
WRONG_PEER = "WRONG_PEER"
"""Metadata with the only peer that may serve a call, and the reason with which others refuse it."""
SHUFFLE = (
    "grpc.service_config",
    '{"loadBalancingConfig": [{"pick_first": {"shuffleAddressList": true}}]}',
)
"""With this option, a channel tries the addresses of a DNS name in random order."""

CONNECT_OPTIONS: tuple[tuple[str, int], ...] = (
    # With gRPC's own pauses, a restarted peer would be unreachable for seconds.
    ("grpc.initial_reconnect_backoff_ms", 50),
    ("grpc.max_reconnect_backoff_ms", 500),
    # Not a pause, but the time that one attempt to connect gets. A slow line needs it.
    ("grpc.min_reconnect_backoff_ms", 5_000),
    # A container that restarts has a new address under its old name. gRPC's own 30 s would leave it
    # out for as long.
    ("grpc.dns_min_time_between_resolutions_ms", 500),
    # A broken connection of one channel must not break the calls of another.
    ("grpc.use_local_subchannel_pool", 1),
    # HTTP_PROXY is meant for the web, and would apply even to loopback addresses.
    ("grpc.enable_http_proxy", 0),
)

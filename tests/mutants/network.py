"""Deliberate bugs in the transport between peers, and in gRPC on nghttp2."""

from tests.mutants.catalogue import Mutant

MUTANTS = (
    Mutant(
        "transport",
        "a stream gets a fixed time to open",
        "gaia_grpc/transport/links.py",
        "max(self._min_s, min(2 * (now_s() - began_s), self._max_s))",
        "self._min_s",
        ("tests/sim/system/test_system.py::test_a_slow_cluster_replaces_its_leader",),
    ),
    Mutant(
        "transport",
        "a command that timed out counts as not applied",
        "gaia_grpc/transport/forward_session.py",
        "UnavailableError if call.is_read else OutcomeUnknownError",
        "UnavailableError",
        ("tests/transport/test_forward.py::test_errors_of_the_leader_come_as_failures",),
    ),
    Mutant(
        "transport",
        "an old leader interrupts a newer snapshot",
        "gaia_grpc/transport/snapshot_intake.py",
        "if offer.term < current.offer.term:",
        "if False:",
        (
            "tests/transport/test_snapshots.py::"
            "test_a_deposed_leader_does_not_push_its_successor_out",
        ),
    ),
    Mutant(
        "http2",
        "a decompressed message has no size limit",
        "gaia_grpc/http2/messages.py",
        "if len(content) > max_bytes:",
        "if False:",
        (
            "tests/http2/test_limits.py::"
            "test_a_fault_of_grpc_gets_a_status_and_the_connection_stays",
        ),
    ),
    Mutant(
        "http2",
        "a lost connection's memory stays counted",
        "gaia_grpc/http2/server_connection.py",
        "    def on_lost(self) -> None:\n        self.count()\n",
        "    def on_lost(self) -> None:\n        pass\n",
        ("tests/http2/test_limits.py::test_a_silent_client_gets_a_ping_and_then_loses_its_calls",),
    ),
    Mutant(
        "http2",
        "early pings add up although the server sends",
        "gaia_grpc/http2/server_connection.py",
        "self.has_sent, self._early_pings = False, 0",
        "self.has_sent = False",
        ("tests/http2/test_limits.py::test_a_response_resets_the_count_of_early_pings",),
    ),
)

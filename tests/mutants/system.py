"""Faults between the layers. `python -m tests.sim.teeth --system` finds them by random seeds."""

from tests.mutants.catalogue import Mutant

MUTANTS = (
    Mutant(
        "system",
        "elections have fixed timeouts",
        "gaia_grpc/raft/patience.py",
        "MAX_BACKOFF = 16\n",
        "MAX_BACKOFF = 1\n",
        ("tests/raft/test_slow_elections.py::test_a_slow_majority_elects_a_leader",),
    ),
    Mutant(
        "system",
        "the last attempt in the log takes the grant",
        "gaia_grpc/state/base/commands.py",
        "SHARED_WAITS_LEVEL: Final = 27\n",
        "SHARED_WAITS_LEVEL: Final = 1_000\n",
        (
            "tests/state/test_shared_waits.py::"
            "test_a_late_attempt_that_leaves_takes_nothing_from_the_open_one",
        ),
    ),
    Mutant(
        "system",
        "each connection resolves its name within its deadline",
        "gaia_grpc/http2/channel.py",
        "            hosts = await resolve(self._address)\n"
        "            async with asyncio.timeout(self._connect_s):\n",
        "            from gaia_grpc.common.addresses import find_hosts\n"
        "            async with asyncio.timeout(self._connect_s):\n"
        "                hosts = await find_hosts(self._address)\n",
        ("tests/sim/system/test_system.py::test_peers_reconnect_while_name_servers_are_silent",),
    ),
    Mutant(
        "system",
        "health ignores forwarding",
        "gaia_grpc/node/peer.py",
        " and not is_behind and self._could_forward\n",
        " and not is_behind\n",
        (
            "tests/e2e/test_cut_off.py::"
            "test_an_idle_follower_that_cannot_connect_to_its_leader_is_not_healthy",
        ),
    ),
    Mutant(
        "system",
        "responses go to the stream that arrived last",
        "gaia_grpc/transport/append_session.py",
        "        self._routes[self._peer] = self\n",
        "        self._routes[self._peer], self._routes = self, {}\n",
        (
            "tests/transport/test_appends.py::"
            "test_an_abandoned_stream_that_arrives_late_does_not_keep_the_responses",
        ),
    ),
    Mutant(
        "system",
        "a leader with a full disk refuses all writes",
        "gaia_grpc/node/handover.py",
        "        elif self._is_stuck():\n",
        "        elif engine.disk.full:\n"
        "            engine.set_out_of_space(True)\n"
        "        elif self._is_stuck():\n",
        (
            "tests/node/test_disk_handover.py::"
            "test_leader_with_a_full_disk_hands_over_and_refuses_no_write",
        ),
    ),
    Mutant(
        "system",
        "a peer serves calls without its state",
        "gaia_grpc/services/port/state_gate.py",
        "        self._is_open = False\n",
        "        self._is_open = True\n",
        ("tests/services/test_state_gate.py::test_small_calls_pass_only_once_the_state_is_loaded",),
    ),
    Mutant(
        "system",
        "equally slow disks pass the leadership around",
        "gaia_grpc/node/handover.py",
        "        elif self._is_stuck():\n",
        "        elif self._is_stuck() or engine.disk.stalled:\n",
        (
            "tests/node/test_disk_handover.py::"
            "test_equally_slow_disks_keep_their_leader_and_stop_its_time",
        ),
    ),
)

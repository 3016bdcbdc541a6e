"""Faults between the layers. `python -m tests.sim.teeth --system` finds them by random seeds."""

from tests.mutants.catalogue import Mutant

_DISKS = "tests/node/test_failing_disks.py::"

MUTANTS = (
    Mutant(
        "system",
        "a refused journal is deleted",
        "gaia_grpc/storage/database.py",
        "            if journal.has_lost_commits:\n",
        "            if journal.has_lost_commits:\n"
        "                sqlite3.connect(path).execute('PRAGMA page_count').connection.close()\n",
        ("tests/storage/test_damage.py::test_a_refused_directory_stays_refused_for_each_reader",),
    ),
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
    Mutant(
        "system",
        "failing disks: a removal is not checked",
        "gaia_grpc/node/members/reconfiguration.py",
        "    return voters - len(failed) < majority(voters)\n",
        "    return False\n",
        (_DISKS + "test_no_removal_leaves_a_majority_that_stores_nothing",),
    ),
    Mutant(
        "system",
        "failing disks: a member that responds counts as storing",
        "gaia_grpc/node/members/storing.py",
        "waited_ms > self._limit_ms() or not",
        "not",
        (_DISKS + "test_a_follower_whose_disk_hangs_is_reported",),
    ),
    Mutant(
        "system",
        "failing disks: writes get the time of the pause",
        "gaia_grpc/node/loop/leader_time.py",
        "        return not self.clock.paused or self._is_recent\n",
        "        return True\n",
        (_DISKS + "test_a_write_during_an_outage_gets_the_time_of_its_end",),
    ),
    Mutant(
        "system",
        "failing disks: a snapshot transfer is no progress",
        "gaia_grpc/node/handover.py",
        "            self._stuck_ticks = 0\n",
        "            pass\n",
        (_DISKS + "test_the_leader_waits_for_the_snapshot_that_restores_its_majority",),
    ),
    Mutant(
        "system",
        "failing disks: a full disk gets offers without a pause",
        "gaia_grpc/transport/snapshot_outbox.py",
        "MIN_FULL_PAUSE_S = 0.25\n",
        "MIN_FULL_PAUSE_S = 0.0\n",
        ("tests/transport/test_snapshot_outbox.py::test_offers_to_a_full_disk_back_off",),
    ),
    Mutant(
        "system",
        "failing disks: no space for a snapshot is not reported",
        "gaia_grpc/node/snapshots/transfer.py",
        "            engine.set_snapshot_fits(False)\n",
        "",
        (_DISKS + "test_a_snapshot_that_does_not_fit_is_a_full_disk",),
    ),
    Mutant(
        "system",
        "failing disks: a partial snapshot keeps the disk full",
        "gaia_grpc/storage/snapshot_handles.py",
        "            if is_full(error):\n",
        "            if False:\n",
        (_DISKS + "test_a_snapshot_that_does_not_fit_is_a_full_disk",),
    ),
)

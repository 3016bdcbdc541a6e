"""Compares the time that each write gets with the real time at which it enters the log."""

from gaia.command.v1.command_pb2 import Command

from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.raft.node import RaftNode
from gaia_grpc.raft.types import EntryKind
from tests.sim.system.hooks import around, before

MAX_LAG_S = 4
"""Log time catches up once it is 3 s behind."""
SKIP_STEPS = 4
"""A skip is already so many fsyncs and round trips old when it is applied."""
OF_THE_LEADER = ("advance_time", "catch_up", "renew_cluster")


def check_times(world):
    appended = {}
    """The real time of each entry that is not committed yet."""
    skipped_to_ms = 0

    def propose(usual, core, commands):
        # A leader whose own clock is wrong may notice a lag only at its next regular check.
        if all(peer.clock_error_s == world.skipped_s for peer in world.peers):
            appended.update(dict.fromkeys(commands, world.wall_ms()))
        return usual(core, commands)

    def committing(_, __, entries):
        nonlocal skipped_to_ms
        for entry in entries:
            if entry.kind is not EntryKind.COMMAND or entry.data not in appended:
                continue
            command, real_ms = Command.FromString(entry.data), appended.pop(entry.data)
            skipped_to_ms = max(skipped_to_ms, command.catch_up.to_ms)
            if command.WhichOneof("body") not in OF_THE_LEADER:
                lag_s = (real_ms - max(command.elapsed_ms, skipped_to_ms)) / 1000
                is_recent = lag_s <= MAX_LAG_S + SKIP_STEPS * world.plan.step_s
                world.expect(is_recent, f"entry {entry.index} is backdated by {lag_s:.1f} s")
                world.timeline.counts["dated writes"] += 1

    around(RaftNode, "propose", propose)
    before(Applier, "committed", committing)

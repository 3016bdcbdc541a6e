"""Checks at the end of a run: the histories as in `tests/chaos`, and leaks."""

from tests.chaos import end_checks, queue_checks
from tests.chaos.final_state import read_peers
from tests.chaos.witness import check_real_time
from tests.sim.system.checks.monitors import applied
from tests.sim.system.disk import SNAPSHOTS
from tests.sim.system.world import until, within


async def check_histories(world):
    index = max(map(applied, world.peers))
    await until(lambda: min(map(applied, world.peers)) >= index)
    index = min(map(applied, world.peers))
    hashes = {peer.name: peer.status(index).state_hash.hex() for peer in world.peers}
    hashes = {name: each for name, each in hashes.items() if each}  # none from before a snapshot
    world.expect(len(set(hashes.values())) == 1, f"the states differ at {index}: {hashes}")
    history = world.history
    # `States` compares the peers, so one peer is enough.
    final = await read_peers({world.peers[0].name: world.peers[0].address})
    [tasks], [events] = final.tasks.values(), final.events.values()
    newest = events[-1][0] if events else 0
    for listener in world.listeners:
        await listener.catch_up(newest)
        listener.received.events = [each for each in listener.received.events if each[0] <= newest]
    received = [listener.received for listener in world.listeners]
    recorded = [task for task in tasks if task.task_type.startswith(("job", "register", "sdk"))]
    for check in (
        check_real_time(history),
        end_checks.check_linearizable(
            history, world.initial_setting, upgrades=bool(world.plan.first_level)
        ),
        end_checks.check_settings(history),
        end_checks.check_streams(received, final.events, final.operational),
        end_checks.check_metrics(history.of("publish_metrics"), final.students),
        queue_checks.check_durable(history, final.tasks),
        queue_checks.check_once(history, recorded),
        queue_checks.check_intervals(tasks),
        queue_checks.check_tokens(history),
    ):
        world.expect(check.passed, f"{check.name}: {check.violations[:3]}")
    world.timeline.counts["recorded calls"] += len(history)


def _leaks(peer):
    calls, applier = peer.port.calls, peer.engine.applier
    found = {
        "calls": calls.running,
        "streams": calls.is_busy,
        "proposals": applier.waiting_proposals or applier.waiting_size_bytes,
        "reads": applier.waiting_reads or len(peer.engine._reads),
        "metrics": peer.port.metric_gate.metrics or peer.port.metric_gate.size_bytes,
        "deleted data": peer.engine.core.first_index <= applier.machine.cleaning_index,
        "old snapshots": len(peer.disk.durable_snapshots()) > 1,
        "unfinished snapshots": any((peer.disk.folder / SNAPSHOTS).glob("*.tmp")),
    }
    return [name for name, number in found.items() if number]


async def check_leaks(world):
    """Once all clients are gone, no peer holds anything for them."""
    for machine in world.clients:
        machine.kill()
    world.progress.forget()
    for peer in world.peers:
        await within(120, lambda peer=peer: not _leaks(peer))
        world.expect(not _leaks(peer), f"{peer.name} leaks {_leaks(peer)}")
        own = peer.status()
        most = 2 * world.plan.snapshot_every + world.plan.keep_entries
        if not world.timeline.counts["logged snapshot_given_up"]:
            world.expect(own.applied_index - own.snapshot_index < most + 50, "no snapshot is taken")

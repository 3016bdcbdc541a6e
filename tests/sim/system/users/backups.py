"""Backups during faults, and a restore at the end of a run."""

import asyncio
import math
import shutil
from contextlib import AsyncExitStack, aclosing, suppress
from copy import deepcopy

import grpc

from gaia_grpc import errors
from gaia_grpc.offline import recovery
from tests.sim.system.faults.operations import add_empty_peer
from tests.sim.system.users.mirrors import Mirrors, Records
from tests.sim.system.users.raw import TRANSIENT, RawClient
from tests.sim.system.users.scenario import User, has, listed, refused, scenario
from tests.sim.system.world import until

WATCHED = ("tasks", "sessions", "board", "questions", "answers")
LOST_ENTRIES = 30
"""So many that the first changes in the restored cluster have indexes that watches have passed."""


async def _download(user, peer):
    """Returns the file of a backup with all that the peer has applied."""
    timeout_s, path = user.world.plan.max_wait_s, user.world.folder / f"{user.name}.backup"
    status = await user.raw.attempt(peer, "GetStatus", timeout_s)
    taken = await user.raw.attempt(peer, "TakeSnapshot", timeout_s)
    first, *rest = await listed(user.raw.start(peer, "DownloadSnapshot", timeout_s))
    head, content = first.file, [each.data for each in rest]
    found = recovery.save_backup(path, head.index, head.term, head.sha256, content)
    has(found, size_bytes=head.size_bytes)
    if head.index == taken.index:
        has(found, state_hash=taken.state_hash)
    # A peer does not know the hash of a snapshot that it has yet to load.
    if head.state_hash or (user.is_quiet and head.index == taken.index):
        has(found, state_hash=head.state_hash)
    assert found.index >= taken.index, "a backup is older than its snapshot"
    assert taken.index >= status.applied_index or not user.is_quiet, "a snapshot is too old"
    return path


@scenario
async def backup(user):
    world = user.world
    if world.plan.bytes_per_s == math.inf:
        await _back_up(user)
    else:
        # The scenarios share a machine, and a snapshot is more than `QUEUED_BYTES` on its line.
        await until(world.add_user(user.name, _back_up_alone(world, user.name)).done)


async def _back_up_alone(world, name):
    async with aclosing(RawClient(world, world.random(f"{name} stubs"))) as raw:
        await _back_up(User(world, name, None, raw))


async def _back_up(user):
    peer = user.draw.choice(user.world.peers)
    if peer.bytes_per_s < math.inf:
        # Heartbeats would wait behind the download, which causes an election (recovery.md).
        peer = max(user.world.peers, key=lambda each: each.bytes_per_s)
    with suppress(grpc.aio.AioRpcError, *TRANSIENT):
        await _download(user, peer)
        user.count("backups")


async def restore(world):
    """Follows "Restore" of the manual after all machines are lost."""
    draw = world.random("restore")
    raw, (first, *others) = RawClient(world, draw), world.peers
    async with world.connect(draw, timeout=300) as client, AsyncExitStack() as stack:
        user = User(world, "restore", client, raw)
        records = Records(user)
        await records.create(with_output=False)
        await records.add(1)
        mirrors = await stack.enter_async_context(Mirrors(records, client, WATCHED).running())
        saved = deepcopy(records.expected)
        kept = (await client.tasks.enqueue("restored", b"kept")).task
        await raw.attempt(first, "GetTask", 30, task_id=kept.task_id)
        path = await _download(user, first)
        if draw.random() < 0.5:  # as after the loss of the majority
            await asyncio.sleep(0.1)  # a peer may apply an entry before its own disk has it
            path = path.with_stem("survivor")
            recovery.back_up_directory(first.disk.save()[0], path)
        lost = (await client.tasks.enqueue("restored", b"lost")).task
        old_lock = (await client.locks.acquire("restored", owner="a")).lock
        waiting = asyncio.create_task(refused(errors.NotFoundError, client.tasks.result(lost)))
        for _ in range(LOST_ENTRIES):
            await client.locks.renew(old_lock)
        await records.add(1)
        await mirrors.check(world.plan.max_wait_s)
        old_id = (await client.cluster.status()).cluster_id
        running = await client.alerts.listen(classroom_id="restored").open()
        world.timeline.note_fault("all machines are lost, and a backup is restored")
        for peer in world.peers:
            peer.kill()
        world.witness.forget()
        await until(first.start(_restore_directory(first, path)).done)
        first.joins = True
        first.boot()
        for peer in others:
            await add_empty_peer(world, draw, [first], peer)
        records.expected = saved
        await mirrors.check(world.plan.max_wait_s)
        await records.add(1)
        await mirrors.check(world.plan.max_wait_s)
        await asyncio.wait_for(waiting, world.plan.max_wait_s)
        has((await raw.call("GetTask", task_id=kept.task_id)).task, payload=b"kept")
        assert (await client.tasks.enqueue("restored")).task.task_id != lost.task_id
        await refused(errors.NotFoundError, client.tasks.result(lost))
        lock = has(await client.locks.acquire("restored", owner="b"), acquired=True).lock
        assert lock.fencing_token > old_lock.fencing_token, "a restore reuses a token"
        resumed = client.alerts.listen(after_sequence=1, cluster_id=old_id)
        for listener, timeout_s in ((resumed, 5), (running, world.plan.max_wait_s)):
            error = await refused(errors.FailedPreconditionError, listener.next(timeout_s))
            has(error, instance_reason="CLUSTER_MISMATCH")
    world.timeline.counts["restores"] += 1


async def _restore_directory(peer, path):
    peer.disk.replace()
    recovery.restore_directory(path, peer.disk.folder, peer.name, peer.peer_address)
    shutil.rmtree(peer.disk.folder / "tls", ignore_errors=True)
    peer.disk.crash(loses_unsynced=True)

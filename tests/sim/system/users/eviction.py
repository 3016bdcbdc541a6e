"""Records leave the cluster: by small bounds of tasks and alert events, and by a deletion."""

import asyncio
from functools import partial

from gaia_grpc import errors
from gaia_grpc.client import task_filter
from tests.chaos.queue_controls import retried
from tests.sim.system.users.raw import RawClient
from tests.sim.system.users.scenario import User, listed, refused, same
from tests.sim.system.world import within

MOST_TASKS = 2_000


async def evict(world):
    most, draw = world.plan.retained, world.random("eviction")
    bounds = dict.fromkeys(("task.max_finished", "alert.retained_events"), str(most))
    async with world.connect(draw, timeout=300) as client:
        user = User(world, "evicted", client, RawClient(world, draw))
        await client.cluster.update_settings(bounds)
        await asyncio.gather(_evict_tasks(user, most), _evict_events(user, most))


async def _evict_tasks(user, most):
    """The oldest finished tasks go, and no unfinished one."""
    tasks = user.client.tasks
    unfinished, made, left = (await tasks.enqueue("unfinished")).task, [], []
    while left == made:  # each task that finishes evicts a few
        assert len(made) < MOST_TASKS, "no task is evicted"
        made += [each.task_id for each in (await tasks.enqueue_batch([user.name] * most)).tasks]
        await tasks.cancel_all(task_filter(task_type=user.name))
        await user.pause(0.3)
        left = await listed(tasks.list(task_type=user.name), "task_id")
    same(left, made[len(made) - len(left) :])
    await refused(errors.NotFoundError, tasks.result(made[0]))
    await user.stored(unfinished)
    user.count("evicted tasks")


async def _evict_events(user, most):
    """A subscriber learns that it has missed events."""
    for number in range(most + 3):
        async with user.client.metrics.buffer(student_id=f"last-{number}", app_name="math") as app:
            app.record("help")
    await user.world.all_serving()
    await asyncio.sleep(1)
    await refused(errors.OutOfRangeError, user.client.alerts.listen(after_sequence=1).next(30))
    user.count("evicted alert events")


async def erase(world):
    """After the next snapshot, no file of any peer has the payload of a deleted task."""

    def files_with_it():
        files = [path for peer in world.peers for path in peer.disk.folder.rglob("*")]
        return [path.name for path in files if path.is_file() and secret in path.read_bytes()]

    draw = world.random("erasure")
    raw, secret = RawClient(world, draw), draw.randbytes(16)
    async with world.connect(draw, timeout=300) as client:
        await client.tasks.cancel(await client.tasks.enqueue("erased", secret * 1_000))
        assert files_with_it()
        await client.tasks.delete_all(task_filter(task_type="erased"))
    for peer in world.peers:
        for rpc in ("GetQueueStats", "TakeSnapshot"):
            await retried(partial(raw.attempt, peer, rpc, 30))
    await within(15, lambda: not files_with_it(), 1)
    same(files_with_it(), [])
    world.timeline.counts["erased payloads"] += 1

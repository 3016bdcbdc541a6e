"""Dead letters are requeued in groups, and keep their order."""

import asyncio
import itertools
import json
import random
from collections import Counter

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import connect_blocking, new_task, task_filter
from gaia_grpc.client.tasks import TasksApi
from gaia_grpc.common.requeues import REQUEUED_AT_ONCE, independent_groups
from tests.support.patience import PATIENCE_S

COUNT = 300
NUMBERS = itertools.count()


@pytest.fixture
def client(cluster3):
    with connect_blocking(cluster3.addresses, timeout=PATIENCE_S) as client:
        yield client
        client.tasks.cancel_all(task_filter(newer_than=3_600))
        client.tasks.delete_all(task_filter(newer_than=3_600))


@pytest.fixture
def calls(monkeypatch):
    counts, usual = Counter(), TasksApi.requeue

    async def counting(*arguments, **options):
        counts["round trips"] += not counts["open"]
        counts["open"] += 1
        try:
            return await usual(*arguments, **options)
        finally:
            counts["open"] -= 1

    monkeypatch.setattr(TasksApi, "requeue", counting)
    return counts


async def claim_all(client, count):
    session = await client.sessions.register(f"all-{next(NUMBERS)}", max_concurrent_tasks=count)
    claimed = []
    while len(claimed) < count:
        claimed += (await client.tasks.claim(session.session.session_id, max_tasks=100)).tasks
    return claimed


def in_order_of_claims(cluster, count):
    """Fails the tasks for good."""

    async def run():
        async with cluster.client(timeout=PATIENCE_S) as client:
            claimed = await claim_all(client, count)
            await asyncio.gather(*(client.tasks.fail(at, "503", permanent=True) for at in claimed))
            return [each.task_id for each in claimed]

    return asyncio.run(run())


@pytest.mark.parametrize(
    "words",
    ["--failed", pytest.param("--failed --from-start", marks=pytest.mark.long), "--cause {}"],
)
def test_the_writes_overlap_and_keep_the_order(gaia, cluster3, client, calls, words):
    pair = [[new_task("draft"), new_task("mark", depends_on=[f"#{at}"])] for at in range(0, 200, 2)]
    for _ in range(COUNT // 100):
        client.tasks.enqueue_batch([each for two in pair for each in two])
    drafts = in_order_of_claims(cluster3, COUNT)
    causes = json.loads(gaia("tasks", "dead", "--by-cause", "--type", "draft", "--json")[1])
    words = words.format(causes["causes"][0]["cause"]).split()
    code, out, _ = gaia("tasks", "requeue", *words, "--json")
    assert 0 < calls["round trips"] <= 6
    done = json.loads(out)["requeued"]
    assert (code, len(done), done) == (0, COUNT * (1 + ("--failed" in words)), sorted(done))
    assert in_order_of_claims(cluster3, COUNT) == drafts


@pytest.mark.parametrize("seed", range(20))
def test_a_task_follows_its_parent_and_dependencies_and_no_other_is_overtaken(seed):
    draw, tasks = random.Random(seed), []
    for number in range(500):
        near = [f"t{number - draw.randint(1, 9):03}" for _ in range(draw.choice([0, 0, 1, 3]))]
        parent = near.pop() if near and draw.random() < 0.5 else ""
        tasks.append(task_pb2.Task(task_id=f"t{number:03}", parent_task_id=parent, depends_on=near))
    groups = list(independent_groups(tasks))
    sent = [each for group in groups for each in group]
    assert sorted(sent) == [each.task_id for each in tasks]
    assert max(map(len, groups)) <= REQUEUED_AT_ONCE
    place = {each: index for index, group in enumerate(groups) for each in group}
    for task in tasks:
        for earlier in (task.parent_task_id, *task.depends_on):
            assert place.get(earlier, -1) < place[task.task_id]
    free = {each.task_id for each in tasks if not (each.parent_task_id or each.depends_on)}
    assert [each for each in sent if each in free] == sorted(free)

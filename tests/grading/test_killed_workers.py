"""A budget, a limit and a pause hold on both engines, while worker processes are killed."""

import threading
from collections import Counter
from dataclasses import replace

import pytest
from gaia.answer.v1 import answer_pb2

from gaia_grpc.grading.model import EXAMPLE_ANSWER
from gaia_grpc.testing import Cluster, JetStreamCluster
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few
from tests.support.stand_in import Says
from tests.support.worker_process import graded, worker_process

pytestmark = [
    pytest.mark.e2e,
    pytest.mark.timeout(600),
]

SETTINGS = {
    "session.heartbeat_interval": "1s",
    "session.degraded_after": "5s",
    "session.failed_after": "10s",
}
DEAREST = Says(tokens=(13_000, 2_048))


@pytest.mark.long
@pytest.mark.parametrize("engine", few([Cluster, JetStreamCluster], 1))
async def test_the_provider_bills_at_most_the_cap(engine, stand_in):
    estimate = stand_in.grader("openai").estimate
    options = (*stand_in.options("openai"), "--name", "grader", "--concurrency", "2")
    stand_in.usual = DEAREST

    def billed():
        served = [each for each in stand_in.calls if each.says.status == 200]
        return sum(EXAMPLE_ANSWER not in each.prompt for each in served)

    async with engine(settings=SETTINGS) as cluster, cluster.client(timeout=PATIENCE_S) as client:
        await client.budgets.put("default", 10.5 * estimate.cost)
        await client.limits.put("openai:small", requests_per_minute=120)
        await client.questions.put("5b", "q", "Why does a puddle dry?", ["It evaporates."])
        for number in range(15):
            await client.answers.submit("5b", f"s{number}", "app", "q", "Birds", deadline=600)
        # Each worker takes its name over when the cluster has failed the one before.
        for calls in (2, 4):
            stand_in.script = [Says(), *[replace(DEAREST, gate=threading.Event())] * 2]
            async with worker_process(cluster, *options):
                await until(lambda calls=calls: billed() == calls)
        stand_in.script = [Says(), *[Says(status=429, headers={"retry-after": "2"})] * 2]
        async with worker_process(cluster, *options, "--concurrency", "1"):
            await graded(client)
        answers = [each async for each in client.answers.list("5b")]
        [budget] = [each.status async for each in client.budgets.list()]
        [limit] = [each.status async for each in client.limits.list()]
        await cluster.aio.assert_equal_logs_and_hashes(PATIENCE_S)
    assert (billed(), limit.pauses_total) == (10, 1)
    assert (budget.spent_micros, budget.reserved_micros) == (10 * estimate.message().cost_micros, 0)
    assert {each.mark.state for each in answers} == {answer_pb2.ANSWER_STATE_OPEN}
    assert Counter(each.proposal.marker for each in answers) == {
        answer_pb2.MARKER_MODEL: 6,
        answer_pb2.MARKER_EMBEDDED: 9,
    }

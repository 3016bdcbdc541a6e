"""A student is deleted while a model marks her answer, on three real peers."""

import asyncio
import threading
from contextlib import aclosing, suppress
from types import SimpleNamespace

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.errors import DomainError
from gaia_grpc.grading.handlers import GRADE, ModelHandler
from gaia_grpc.testing import Cluster
from tests.e2e.support import eventually
from tests.e2e.test_student_data import files_with
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S
from tests.support.stand_in import WRONG, Says

pytestmark = [pytest.mark.slow, pytest.mark.e2e]

SECRET = "Annabel spilled lemonade"
PATIENT = {"session.degraded_after": "1h", "session.failed_after": "2h"}


async def test_a_late_hint_that_quotes_her_leaves_every_disk_and_is_paid_for(stand_in):
    gate, grader = threading.Event(), stand_in.grader("openai")
    stand_in.usual = Says({**WRONG, "hint": f"You wrote: {SECRET}"}, gate=gate)
    async with (
        aclosing(grader.provider),
        Cluster(settings=PATIENT) as cluster,
        cluster.client(timeout=PATIENCE_S) as client,
    ):
        await client.budgets.put("default", 10)
        await client.questions.put("5b", "q", "Why does a puddle dry?", ["It evaporates."])
        await client.answers.submit("5b", "ana", "app", "q", SECRET, deadline=600)
        session = (await client.sessions.register("grader", estimate=grader.estimate)).session
        [task] = (await client.tasks.claim(session.session_id, task_types=[GRADE])).tasks
        # A whole worker might hear of the cancellation in time, and report nothing.
        job = SimpleNamespace(task=task, task_id=task.task_id, claim_token=task.claim_token)
        job.use, job.usage = lambda **_: None, None
        marking = asyncio.create_task(ModelHandler(client, grader).grade(job))
        await until(lambda: stand_in.calls)
        folders = [cluster.peer(name).data_dir for name in cluster.node_ids]
        assert any(files_with(each, SECRET) for each in folders)

        line = f"classrooms forget-student ana --yes --cluster {','.join(cluster.addresses)}"
        assert await asyncio.to_thread(main, line.split()) == 0
        gate.set()
        with pytest.raises(DomainError):
            await marking
        await asyncio.to_thread(cluster.wait_applied_equal)

        async def is_gone():
            with suppress(FileNotFoundError):  # a snapshot is being replaced
                return not any(files_with(each, SECRET) for each in folders)

        await eventually(is_gone, "the hint is in no file")
        [budget] = [each.status async for each in client.budgets.list()]
        assert budget.spent_micros == grader.estimate.message().cost_micros > 0

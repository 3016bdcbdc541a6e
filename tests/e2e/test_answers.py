"""Written answers on three real peers."""

import asyncio

from gaia.answer.v1 import answer_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.client import Usage
from tests.e2e.support import eventually
from tests.e2e.test_student_data import files_with, take_snapshots
from tests.support.patience import PATIENCE_S

SECRET = "my-name-is-Annabel"
WRONG = answer_pb2.Proposal(
    verdict=answer_pb2.VERDICT_WRONG, sure=True, hint=SECRET, marker=answer_pb2.MARKER_MODEL
)


async def test_marks_outlive_the_leader_and_a_forgotten_text_or_name_is_in_no_file(gaia_cluster):
    cluster = await asyncio.to_thread(gaia_cluster, 3)
    async with cluster.client() as client:
        await client.cluster.update_settings({"classroom.own_classes": "on"})
        await client.classrooms.put("5b", student_ids=["ana", "ben"])
        await client.own_classes.change("5b", names={"ana": SECRET})
        await client.questions.put("5b", "q", "Why does ice float?", ["less dense"])
        watch = client.answers.watch("5b", "q")
        await anext(watch)
        ins = [await client.answers.submit("5b", "ana", "math", "q", SECRET) for _ in range(3)]
        await client.answers.submit("5b", "ben", "math", "q", "it is light", deadline=3_600)
        waiting = asyncio.create_task(client.answers.get_mark(*ins[0][:4], wait=60))
        session_id = (await client.sessions.register("grader")).session.session_id
        [task] = (await client.tasks.claim(session_id, task_types=["gaia.grade"])).tasks
        report = (task.task_id, task.claim_token, session_id, {ins[0].answer_id: WRONG})
        await take_snapshots(client, cluster)

        leader = await cluster.aio.leader()
        await cluster.aio.kill(leader)
        for _ in range(2):
            await client.answers.report(*report, usage=Usage(input_tokens=70))
        assert (await waiting).hint == SECRET
        assert (await client.tasks.get(task.task_id)).task.usage.input_tokens == 70
        ids = [each.answer_id for each in ins[1:]]
        await client.answers.mark("5b", ids, correct=False, hint=SECRET)
        async with asyncio.timeout(PATIENCE_S):
            while sum(bool(each.mark.verdict) for each in (await anext(watch)).answers) < 3:
                pass
        await watch.aclose()
        assert "wrong_answers" in [each.pattern async for each in client.alerts.list()]
        metrics = (await client.metrics.aggregate("ana", "math")).aggregate.metrics
        assert {each.metric_type: each.count for each in metrics} == {"error": 3, "hand_in": 3}

        await cluster.aio.restart(leader)
        await cluster.aio.assert_equal_logs_and_hashes()
        folders = [cluster.peer(name).data_dir for name in cluster.node_ids]
        assert all(files_with(folder, SECRET) for folder in folders)
        line = f"classrooms forget-student ana --yes --cluster {','.join(cluster.addresses)}"
        assert await asyncio.to_thread(main, line.split()) == 0

        async def gone():
            return not any(files_with(folder, SECRET) for folder in folders)

        await eventually(gone, "the text is in no file")
        assert [each.text async for each in client.answers.list("5b")] == ["it is light"]

"""Tasks that name their student, from typed tasks to the commands, on a real peer."""

import asyncio
import json
import shlex
from datetime import timedelta

import pytest

from gaia_grpc.app import App, Mailbox
from gaia_grpc.cli.main import main
from gaia_grpc.client import Client, Worker, current_job, new_task
from gaia_grpc.errors import NotFoundError
from gaia_grpc.testing import Cluster

PATIENCE_S = 120
WICKED = "<b>Zoë</b> asks"
app, inbox = App(), Mailbox("inbox", str)


@app.task("whose")
async def whose(_: None) -> str:
    return current_job().student_id


@app.flow("tutor-chat")
async def chat(is_last_round: bool) -> list[str]:
    if not is_last_round:
        current_job().write(await inbox.next(timeout=timedelta(days=1)))
        return chat.continue_as_new(True)
    return [current_job().student_id, *await whose.map("child", [None])]


@pytest.fixture
def run(capsys):
    async def run(line, code=0):
        assert await asyncio.to_thread(main, shlex.split(line)) == code
        return capsys.readouterr()

    return run


async def test_local_gives_the_student_to_rounds_and_children():
    assert await chat.local(False, signals={inbox: ["hi"]}, student_id="ana") == ["ana", "ana"]


async def test_the_commands_cover_her_tasks_and_name_what_they_can_not(run, monkeypatch):
    async with Cluster(1) as cluster, Client.connect(cluster.addresses) as client:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        await app.register(worker := Worker(client, name="tutor"))
        async with worker:
            handle = await chat.enqueue(False, student_id="ana")
            await handle.send(inbox, WICKED)
            assert await handle.result(timeout=PATIENCE_S) == ["ana", "ana"]
        many = [new_task("essay", b"\xff", student_id="ana")] * 600  # several entries delete them
        await client.tasks.enqueue_batch(many)
        await run("tasks enqueue essay --student ben")
        await run("schedules put remind-ana --type essay --every 300d --payload hi --student ana")
        await run("tasks enqueue mail")
        assert "whose" in (listed := (await run("tasks list --student ana --limit 9")).out)
        assert "mail" not in listed

        exported = await run("classrooms export-student ana", 3)
        assert "not exported" in exported.err
        data = json.loads(exported.out)
        assert (data["tasks"][0]["output"], data["tasks"][0]["result"]) == (WICKED, '["ana","ana"]')
        assert data["tasks"][-1]["payloadBase64"] == "/w=="
        assert data["schedules"][0]["task"]["payload"] == "hi"
        page = (await run("classrooms export-student ana --html", 3)).out
        assert "&lt;b&gt;Zoë&lt;/b&gt; asks" in page
        assert "may be incomplete" in page

        deleted = await client.classrooms.delete_student_data("ana")
        assert (deleted.removed_tasks, deleted.removed_schedules) == (len(data["tasks"]), 1)
        assert deleted.compact_through_index > deleted.applied_index
        left = [(each.task_type, each.student_id) async for each in client.tasks.list()]
        assert left == [("essay", "ben"), ("mail", "")]
        with pytest.raises(NotFoundError):
            await client.tasks.get(handle.task_id)

        assert "cancelled 1 task" in (await run("tasks cancel --student ben --yes")).out
        said = await run("classrooms forget-student ben --yes", 3)
        assert ("1 task, 0 schedules" in said.out, "Their types: mail." in said.err) == (True, True)
        await run("tasks policy put mail --retention 30d --final-error Bounced")
        declared = (await run("tasks policy put mail --no-student-data")).out
        assert declared.split()[-3:] == ["30d", "Bounced", "none"]
        for command in ("forget-student ben --yes", "export-student ben"):
            assert "name no student" not in (await run(f"classrooms {command}")).err


async def test_a_worker_declares_its_schedule_in_a_secure_cluster(run, monkeypatch, tmp_path):
    nightly = App()

    @nightly.task("clean-up")
    async def clean_up(_: None) -> None:
        pass

    async with Cluster(1, secure=True) as cluster:
        monkeypatch.setenv("GAIA_CLUSTER", cluster.addresses[0])
        monkeypatch.setenv("GAIA_CREDENTIALS", str(cluster.credentials))
        await run(f"access add cleaner --role worker --to {tmp_path}")
        async with Client.connect(credentials=tmp_path / "cleaner.json") as client:
            for declares, code in ((False, 3), (True, 0)):
                spec = clean_up.spec(None)
                nightly.schedule("nightly", spec, every=300 * 86_400, no_student_data=declares)
                await nightly.register(Worker(client, name="cleaner"))
                await client.schedules.trigger("nightly")
                await run("classrooms export-student ana", code)
            await client.tasks.enqueue("clean-up", b"null")
        assert "Their types: clean-up." in (await run("classrooms export-student ana", 3)).err

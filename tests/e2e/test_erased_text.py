"""A student's text comes in by every way, and each kind of deletion takes it out of every file."""

import asyncio
import json
import os
import time
import urllib.request
from base64 import b64encode
from contextlib import AsyncExitStack, suppress
from datetime import timedelta

import pytest
from gaia.answer.v1.answer_pb2 import QUESTION_KIND_FREE, SET_STATE_OPEN, Question
from gaia.task.v1.task_pb2 import TASK_STATE_FAILED

from gaia_grpc.app import App, Mailbox, Signal, step
from gaia_grpc.cli.main import main
from gaia_grpc.client import Worker, current_job, new_task
from gaia_grpc.testing import Cluster, JetStreamCluster, WebProcess, free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT
from tests.support.quick_run import few

WAYS_IN = (
    "name", "answer", "draft", "chat", "signal", "output", "step", "failure", "schedule", "xapi",
)  # fmt: skip
WAYS_OUT = ("remove", "command", "rpc", "class")
OPTIONS = {
    "program": ("-m", "tests.support.eager_cleaning_peer"),
    "settings": {**PATIENT, "classroom.own_classes": "on"},
}
SERVERS_LOGS_S = 180
"""NATS servers compact their own Raft logs so often."""

app = App()
inbox, verdict = Mailbox("inbox", str), Signal("verdict", str)


def marker(who, way):
    return f"zebra-{who}-{way}"


@app.task("check")
async def check(who: str) -> None:
    raise ValueError(marker(who, "failure"))


@app.flow("chat")
async def chat(who: str) -> None:
    async def reply() -> str:
        current_job().write(marker(who, "output"))
        return marker(who, "step")

    await inbox.next(timeout=timedelta(days=1))
    await step("reply", reply)
    await verdict.wait(timeout=timedelta(days=1))
    await inbox.next(timeout=timedelta(days=1))


def send_statement(web, room, student_id, who):
    statement = {
        "actor": {"account": {"homePage": f"https://{marker(who, 'xapi')}", "name": student_id}},
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
        "object": {"id": "https://oak.example/q1"},
        "result": {"success": False, "response": marker(who, "xapi")},
    }
    login = b64encode(f"math:{web.app_token}".encode()).decode()
    headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
    url = f"{web.origin}/xapi/class/{room}/statements"
    request = urllib.request.Request(url, json.dumps(statement).encode(), headers)
    with urllib.request.urlopen(request, timeout=PATIENCE_S) as response:
        assert response.headers["Gaia-Outcome"] == "counted=1"


async def plant(client, web, who):
    """Returns the classroom and the id of a new student, whose texts the cluster gets."""
    room = await client.own_classes.create(who, [marker(who, "name")], teacher_id="kim")
    [student_id] = [each.student_id for each in (await client.joining.get(room)).members]
    asked = [Question(kind=QUESTION_KIND_FREE, text="How are you?")]
    made = await client.sets.put(room, "Feelings", asked, state=SET_STATE_OPEN)
    answer = marker(who, "answer")
    await client.answers.submit(room, student_id, "gaia", made.question_ids[0], answer)
    await client.tasks.enqueue("essay", marker(who, "draft").encode(), student_id=student_id)
    template = new_task("essay", marker(who, "schedule").encode(), student_id=student_id)
    await client.schedules.put(who, template, every=86_400)
    await asyncio.to_thread(send_statement, web, room, student_id, who)
    specs = (
        chat.spec(who, student_id=student_id),
        check.spec(who, student_id=student_id, max_retries=0),
    )
    flow, failing = (await client.tasks.enqueue_batch(specs)).tasks
    await client.tasks.send_message(flow, "inbox", json.dumps(marker(who, "chat")).encode())
    await client.tasks.send_signal(flow, "verdict", json.dumps(marker(who, "signal")).encode())
    assert (await client.tasks.wait(failing)).state == TASK_STATE_FAILED
    return room, student_id


async def gaia(cluster, *words):
    return await asyncio.to_thread(main, [*words, "--cluster", ",".join(cluster.addresses)])


def contents(place, *, with_servers_logs=True):
    """Returns all bytes of a file or a folder."""
    found = []
    for path in (place, *place.rglob("*")):
        with suppress(FileNotFoundError, IsADirectoryError):
            if with_servers_logs or "$SYS" not in path.parts:
                found.append(path.read_bytes())
    return b"".join(found)


async def wait_for(places, *, present=(), absent=(), timeout_s=PATIENCE_S, **options):
    until_s = time.monotonic() + timeout_s
    for place in places:
        while True:
            data = await asyncio.to_thread(contents, place, **options)
            found = [each for each in (*present, *absent) if each.encode() in data]
            if found == [*present] or time.monotonic() > until_s:
                break
            await asyncio.sleep(0.2)
        assert found == [*present], place


@pytest.mark.usefixtures("forked_programs")
@pytest.mark.parametrize("is_one_down", few([True, False], 1))
@pytest.mark.parametrize("engine", ["raft", "jetstream"])
async def test_a_deleted_student_is_in_no_file(tmp_path, engine, is_one_down):
    ways = few(WAYS_OUT, 4 if engine == "raft" else 2)
    async with AsyncExitStack() as stack:
        if engine == "raft":
            cluster = Cluster(3, **OPTIONS)
        elif os.environ.get("GAIA_LONG"):
            cluster = JetStreamCluster(**OPTIONS)
        else:
            nats = NatsServers(tmp_path, free_ports(2))
            await asyncio.to_thread(nats.start)
            stack.callback(nats.stop)
            alone = {"GAIA_STREAM_COPIES": "1"}
            cluster = JetStreamCluster(nats=nats, environment=alone, **OPTIONS)
        await stack.enter_async_context(cluster)
        client = await stack.enter_async_context(cluster.client(timeout=PATIENCE_S))
        peers = [cluster.peer(name) for name in cluster.node_ids]
        servers = [] if engine == "raft" else [at.data_dir for at in cluster.nats.servers.values()]
        places = [each.data_dir for each in peers] + servers
        kept = [marker("stays", way) for way in WAYS_IN]

        with await asyncio.to_thread(WebProcess, cluster.addresses) as web:
            await app.register(worker := Worker(client, name="w"))
            async with worker:
                students = {who: await plant(client, web, who) for who in (*ways, "stays")}
                planted = [marker(who, way) for who in students for way in WAYS_IN]
                await wait_for(servers or places, present=planted)

        for way in ways:
            room, student_id = students[way]
            assert await gaia(cluster, "backup", str(tmp_path / f"before-{way}")) == 0
            await wait_for([tmp_path / f"before-{way}"], present=[marker(way, "answer")])
            if is_one_down:
                down = await cluster.aio.follower(PATIENCE_S) if engine == "raft" else "n2"
                await cluster.aio.kill(down)
            if way == "remove":
                await client.own_classes.change(room, remove_student_ids=[student_id])
            elif way == "class":
                await client.own_classes.delete(room)
            elif way == "rpc":
                await client.classrooms.delete_student_data(student_id)
            else:
                words = ("classrooms", "forget-student", student_id, "--yes")
                assert await gaia(cluster, *words) == is_one_down
            wanted = {
                "present": kept,
                "absent": [marker(way, each) for each in WAYS_IN],
                "with_servers_logs": False,
            }
            if is_one_down:
                await wait_for({*places} - {cluster.peer(down).data_dir}, **wanted)
                await cluster.aio.restart(down)
            await wait_for(places, **wanted)
            assert await gaia(cluster, "backup", str(tmp_path / way)) == 0
            await wait_for([tmp_path / way], **wanted)

        gone = [marker(who, way) for who in ways for way in WAYS_IN]
        everything = [*places, *(each.log_path for each in peers)]
        await wait_for(everything, absent=gone, timeout_s=SERVERS_LOGS_S + PATIENCE_S)

"""The socket gaia.v1, with real peers and real web processes."""

import asyncio
from collections.abc import Iterator
from contextlib import AsyncExitStack
from pathlib import Path

import pytest

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.support.patience import PATIENCE_S
from tests.web.support import (
    Socket,
    WebProcess,
    open_socket,
    raise_alert,
    web_processes,
    work,
)

pytestmark = pytest.mark.e2e


@pytest.fixture
def web(cluster3: Cluster, tmp_path: Path) -> Iterator[WebProcess]:
    with web_processes(cluster3.addresses, tmp_path) as (only,):
        yield only


async def subscribe(socket: Socket, **request: object) -> dict:
    """Subscribes as "a"; returns the first message."""
    await socket.send(type="subscribe", id="a", **request)
    return await socket.receive("snapshot", "alert", "error", name="a")


async def test_alert_a1_reaches_the_socket_and_says_why(cluster3: Cluster, web: WebProcess) -> None:
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        welcome = await socket.receive("welcome")
        assert (welcome["role"], welcome["live"]) == ("teacher", True)
        assert (await subscribe(socket, topic="alerts", classroom_id="see"))["alerts"] == []
        await raise_alert(client, "ana", "see")
        alert = (await socket.receive("alert"))["event"]["alert"]
        assert (alert["studentId"], alert["state"]) == ("ana", "ALERT_STATE_OPEN")
        assert (alert["pattern"], alert["severity"]) == ("excessive_errors", "SEVERITY_HIGH")
        assert alert["explanation"].startswith("5 errors in 60 s")

        act = {"type": "act", "request_id": "tap", "alert_id": alert["alertId"]}
        for _ in range(2):  # a repeated tap is the same tap
            await socket.send(**act, id="x", do="acknowledge", teacher_id="kim")
            done = await socket.receive("done", "error")
            assert done["alert"]["acknowledgedBy"] == "kim"
        await socket.send(**act, id="y", do="resolve", teacher_id="kim")
        assert (await socket.receive("done", "error"))["code"] == "ALREADY_EXISTS"


async def test_alert_a4_interventions_are_linked_and_shown(
    cluster3: Cluster, web: WebProcess
) -> None:
    kinds = ["help", "encouragement", "feedback", "reassign", "referral"]
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        await raise_alert(client, "ivy", "visits")
        found = await subscribe(socket, topic="alerts", classroom_id="visits")
        alert_id = found["alerts"][0]["alertId"]
        visit = {"do": "intervene", "student_id": "ivy", "teacher_id": "kim", "alert_id": alert_id}
        for kind in kinds:
            await socket.send(type="act", id=kind, kind=kind, **visit)
            assert (await socket.receive("done", name=kind))["intervention"]["kind"] == kind
        await socket.send(type="subscribe", id="b", topic="classroom", classroom_id="visits")
        shown = (await socket.receive("snapshot", name="b"))["visits"]["ivy"]
        assert [each["kind"] for each in shown] == kinds[::-1]  # the newest first
        assert {each["alertId"] for each in shown} == {alert_id}


async def test_alert_a5_nothing_is_missed_or_doubled_over_killed_processes(
    cluster3: Cluster, tmp_path: Path
) -> None:
    """The client goes on at its cursor, at another web process, while the leader is killed."""
    students = [f"pupil-{number:02}" for number in range(12)]
    seen: list[dict] = []

    async def read(socket: Socket, count: int) -> str:
        cursor = ""
        while len(seen) < count:
            message = await socket.receive("alert", name="a")
            seen.append(message["event"])
            cursor = message["cursor"]
        return cursor

    with web_processes(cluster3.addresses, tmp_path, 2) as (first, second):
        async with Client.connect(cluster3.addresses) as client:
            async with open_socket(first) as socket:
                await subscribe(socket, topic="alerts", classroom_id="killed")
                for student in students[:4]:
                    await raise_alert(client, student, "killed")
                cursor = await read(socket, 3)  # the fourth is on its way, and gets lost
                first.kill()
            await asyncio.to_thread(cluster3.kill, await asyncio.to_thread(cluster3.leader))
            for student in students[4:8]:
                await raise_alert(client, student, "killed")
            async with open_socket(second) as socket:
                request = {"topic": "alerts", "classroom_id": "killed", "after": cursor}
                await socket.send(type="subscribe", id="a", **request)
                await read(socket, 6)
                await asyncio.to_thread(cluster3.heal)
                await asyncio.to_thread(cluster3.kill, await asyncio.to_thread(cluster3.leader))
                for student in students[8:]:
                    await raise_alert(client, student, "killed")
                await read(socket, len(students))
    assert [each["alert"]["studentId"] for each in seen] == students
    sequences = [int(each["sequence"]) for each in seen]
    assert sequences == sorted(set(sequences))


async def test_a_cursor_of_another_cluster_begins_anew(cluster3: Cluster, web: WebProcess) -> None:
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        await raise_alert(client, "ben", "anew")
        request = {"topic": "alerts", "classroom_id": "anew", "after": "elsewhere:7"}
        first = await subscribe(socket, **request)
        assert first["type"] == "snapshot"
        assert [each["studentId"] for each in first["alerts"]] == ["ben"]
        assert first["cursor"].partition(":")[0] != "elsewhere"


async def test_alert_a3_a_class_is_told_each_time_it_changes(
    cluster3: Cluster, web: WebProcess
) -> None:
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        await client.classrooms.put("work", teacher_ids=["kim"], student_ids=["wim", "wyn"])
        await work(client, "wim", "work", "correct", "correct", "error")
        await client.alerts.intervene("help", student_id="wim", teacher_id="kim", app_name="math")
        found = await subscribe(socket, topic="classroom", classroom_id="work")
        assert found["classroom"]["studentIds"] == ["wim", "wyn"]
        assert [each["studentId"] for each in found["aggregates"]] == ["wim"]
        for counts in (found["aggregates"][0]["answers"], found["lessons"]["wim"]):
            assert (sum(counts["right"]), sum(counts["wrong"])) == (2, 1)
        assert found["visits"]["wim"][0]["kind"] == "help"

        await work(client, "wyn", "work", "keypress", app="essay")
        news = await socket.receive("changed", name="a")
        assert [each["studentId"] for each in news["aggregates"]] == ["wyn"]
        assert sum(map(int, news["aggregates"][0]["answers"]["other"])) == 1
        for count in (2, 3):
            await work(client, "wyn", "work", "keypress", app="essay")
            news = await socket.receive("changed", name="a")
            assert news["aggregates"][0]["metrics"][0]["count"] == str(count)


async def test_alert_a2_reaches_three_teachers_while_a_fourth_reads_nothing(
    cluster3: Cluster, web: WebProcess
) -> None:
    async with AsyncExitStack() as stack:
        client = await stack.enter_async_context(Client.connect(cluster3.addresses))
        stuck = await stack.enter_async_context(open_socket(web, max_queue=1, ping_interval=None))
        teachers = [await stack.enter_async_context(open_socket(web)) for _ in range(3)]
        for socket in (stuck, *teachers):
            await socket.send(type="subscribe", id="a", topic="alerts", classroom_id="stuck")
        for socket in teachers:
            await socket.receive("snapshot", name="a")
        stuck.connection.transport.pause_reading()
        for number in range(5):
            await raise_alert(client, f"stuck-{number}", "stuck")
            for socket in teachers:
                event = (await socket.receive("alert"))["event"]
                assert event["alert"]["studentId"] == f"stuck-{number}"


async def test_defect_21_clients_that_leave_during_a_burst_disturb_nobody(
    cluster3: Cluster, web: WebProcess
) -> None:
    """The defect: a client that leaves closes a queue into which others still write."""
    students = [f"burst-{number}" for number in range(8)]
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as stays:
        await subscribe(stays, topic="alerts", classroom_id="burst")

        async def come_and_go() -> None:
            for _ in range(10):
                async with open_socket(web) as socket:
                    await socket.send(
                        type="subscribe", id="a", topic="alerts", classroom_id="burst"
                    )

        async with asyncio.TaskGroup() as group:
            for _ in range(4):
                group.create_task(come_and_go())
            for student in students:
                await raise_alert(client, student, "burst")
        events = [(await stays.receive("alert"))["event"] for _ in students]
        assert [each["alert"]["studentId"] for each in events] == students


async def test_defect_22_a_silent_client_gets_events_and_pings(
    cluster3: Cluster, web: WebProcess
) -> None:
    """The defect: the server can't write while it waits for the client's next message."""
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        await subscribe(socket, topic="alerts", classroom_id="silent")
        pong = await socket.connection.ping()
        await raise_alert(client, "sia", "silent")
        assert (await socket.receive("alert"))["event"]["alert"]["studentId"] == "sia"
        async with asyncio.timeout(PATIENCE_S):
            await pong


async def test_a_teacher_finds_the_class_that_has_a_lesson(
    cluster3: Cluster, web: WebProcess
) -> None:
    async with Client.connect(cluster3.addresses) as client, open_socket(web) as socket:
        for name in ("lesson-a", "lesson-b"):
            await client.classrooms.put(name, teacher_ids=["lee"], student_ids=["ana"])
        await work(client, "ana", "lesson-b", "correct")
        found = await subscribe(socket, topic="classrooms", teacher_id="lee")
        assert [each["classroomId"] for each in found["classrooms"]] == ["lesson-a", "lesson-b"]
        assert found["active"] == ["lesson-b"]


async def test_operators_see_peers_sessions_and_tasks(cluster3: Cluster, web: WebProcess) -> None:
    async with (
        Client.connect(cluster3.addresses) as client,
        open_socket(web, web.tokens.operator) as socket,
    ):
        await client.sessions.register("grader-1", specialty="math", max_concurrent_tasks=1)
        await client.tasks.enqueue("grade", b"essay")
        found = {}
        for topic in ("cluster", "sessions", "tasks"):
            await socket.send(type="subscribe", id=topic, topic=topic)
            found[topic] = await socket.receive("snapshot", name=topic)
        peers = found["cluster"]["peers"].values()
        assert sorted(each["nodeId"] for each in peers) == ["n1", "n2", "n3"]
        assert [each["name"] for each in found["sessions"]["sessions"]] == ["grader-1"]
        assert [each["taskType"] for each in found["tasks"]["tasks"]] == ["grade"]

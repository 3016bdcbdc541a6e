"""The pages of a secure cluster: each visitor sees what the own token allows."""

import asyncio
from collections.abc import AsyncIterator
from functools import partial
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import uvicorn
from gaia.access.v1 import access_pb2
from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import LINEARIZABLE, LOCAL, Client
from gaia_grpc.errors import UnavailableError
from gaia_grpc.web import access
from gaia_grpc.web import site as sites
from gaia_grpc.web import socket as sockets
from gaia_grpc.web.app import create_app
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.server import _listen
from tests.services.test_access import BATCH
from tests.support.failed_flow import fail_flow
from tests.support.secure_peer import add, as_, serve_school
from tests.support.served_peer import TIMEOUT_S, ServedPeer, eventually
from tests.web.support import Socket, open_socket


class Pages:
    """A web process within the test, and the peer that it shows."""

    def __init__(self, peer: ServedPeer, site: sites.Site, address: str) -> None:
        self.peer = peer
        self.site = site
        self._web: Any = SimpleNamespace(address=address)

    def visit(self, token: str, **options: Any) -> Any:
        return open_socket(self._web, token, **options)


@pytest.fixture
async def pages(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> AsyncIterator[Pages]:
    async with serve_school(data_dir=str(tmp_path)) as peer:
        connect = Client.connect

        def connect_as_reader(targets: Any, **options: Any) -> Client:
            client = connect(targets, **options)
            client.connection.metadata += as_("page")["metadata"]
            return client

        monkeypatch.setattr(Client, "connect", connect_as_reader)
        peer.node.set_status(members=(), leader="")
        for name, role in (("teacher-kim-token", "TEACHER"), ("operator-pat-token", "OPERATOR")):
            teacher = {"teacher_id": "kim"} if role == "TEACHER" else {}
            await add(peer, name, role=access_pb2.Role.Value(f"ROLE_{role}"), **teacher)
        await add(peer, "reader-rae-long-token", role=access_pb2.ROLE_READER)
        await add(peer, "worker-w9-long-token", role=access_pb2.ROLE_WORKER)
        config = WebConfig([peer.address], "127.0.0.1:0")
        async with sites.open_site(config, None) as site:
            with _listen("127.0.0.1:0") as listener:
                options = uvicorn.Config(
                    create_app(site), ws="websockets-sansio", log_config=None, lifespan="off"
                )
                server = uvicorn.Server(options)
                serving = asyncio.create_task(server._serve([listener]))
                yield Pages(peer, site, f"127.0.0.1:{listener.getsockname()[1]}")
                await site.send_away()
                server.should_exit = True
                await serving


async def subscribed(socket: Socket, topic: str, **fields: str) -> dict[str, Any]:
    """Subscribes; returns the first answer."""
    await socket.send(type="subscribe", id=topic, topic=topic, **fields)
    return await socket.receive("snapshot", "error", name=topic)


async def test_a_board_knows_its_teacher(pages: Pages) -> None:
    request = metrics_pb2.PublishMetricsRequest(batches=[BATCH])
    await pages.peer.metrics.PublishMetrics(request, **as_("tablets"))
    async with pages.visit("teacher-kim-token") as socket:
        welcome = await socket.receive("welcome")
        assert (welcome["role"], welcome["teacher_id"]) == ("teacher", "kim")
        # The browser may still have the name of whoever used it before.
        found = await subscribed(socket, "classrooms", teacher_id="lee")
        assert [each["classroomId"] for each in found["classrooms"]] == ["5b"]
        room = await subscribed(socket, "classroom", classroom_id="5b")
        assert [each["studentId"] for each in room["aggregates"]] == ["ana"]
        assert (await subscribed(socket, "cluster"))["code"] == "PERMISSION_DENIED"


async def test_an_operator_sees_the_cluster(pages: Pages) -> None:
    async with pages.visit("operator-pat-token") as socket:
        assert (await socket.receive("welcome"))["role"] == "operator"
        assert (await subscribed(socket, "cluster"))["type"] == "snapshot"


async def test_only_those_who_may_read_a_payload_get_it(pages: Pages) -> None:
    request = task_pb2.EnqueueTaskRequest(task_type="essay", payload=b"private" * 3_000)
    task_id = (await pages.peer.tasks.EnqueueTask(request, **as_("pat"))).task_id
    async with (
        pages.visit("operator-pat-token") as pat,
        pages.visit("reader-rae-long-token") as rae,
    ):
        payload = (await subscribed(pat, "task", task_id=task_id))["contents"]["payload"]
        assert (payload["bytes"], len(payload["text"]), payload["is_cut"]) == (21_000, 20_000, True)
        found = await subscribed(rae, "task", task_id=task_id)
        assert found["task"]["taskType"] == "essay"
        assert found["contents"]["payload"] == {"bytes": 0, "text": "", "is_cut": False}
    async with pages.visit("teacher-kim-token") as kim:
        assert (await subscribed(kim, "task", task_id=task_id))["code"] == "PERMISSION_DENIED"


async def test_a_reader_gets_no_traceback_step_output_or_header(pages: Pages) -> None:
    async with Client.connect([pages.peer.address]) as client:
        client.connection.metadata = as_("pat")["metadata"]
        flow, child = await fail_flow(client, 1, "private")
    for token, may_read in (("operator-pat-token", True), ("reader-rae-long-token", False)):
        async with pages.visit(token) as socket:
            found = await subscribed(socket, "task", task_id=child)
        assert found["related"]["parent"][0]["taskId"] == flow
        for text in ("Traceback", "draft: ", "You wrote", "r-17", "private"):
            assert (text in str(found)) == may_read, text


@pytest.mark.parametrize("token", ["worker-w9-long-token", "nobody-has-this-token", "short", ""])
async def test_others_have_no_page(pages: Pages, token: str) -> None:
    async with pages.visit(token) as socket:
        assert await socket.closed_with() == 4401


async def test_the_pages_come_back_when_their_own_token_is_replaced(pages: Pages) -> None:
    """The process reads the status with a token of its own."""
    delete = access_pb2.DeletePrincipalRequest(principal_id="page")
    await pages.peer.access.DeletePrincipal(delete, **as_("pat"))
    async with pages.visit("operator-pat-token") as socket:
        await socket.receive_until(lambda message: message.get("live") is False)
        await add(pages.peer, "page", role=access_pb2.ROLE_READER)
        await socket.receive_until(lambda message: message.get("live") is True)


async def test_a_page_ends_with_its_token(pages: Pages) -> None:
    async with pages.visit("teacher-kim-token") as socket:
        assert (await subscribed(socket, "alerts"))["type"] == "snapshot"
        delete = access_pb2.DeletePrincipalRequest(principal_id="teacher-kim-token")
        await pages.peer.access.DeletePrincipal(delete, **as_("pat"))
        assert await socket.closed_with() == 4401


@pytest.mark.parametrize("token", ["operator-pat-token", "reader-rae-long-token"])
async def test_the_page_of_operators_ends_with_its_token_too(pages, token, monkeypatch):
    monkeypatch.setattr(sockets, "HEARTBEAT_S", 0.02)
    async with pages.visit(token) as socket:
        assert (await subscribed(socket, "sessions"))["type"] == "snapshot"
        delete = access_pb2.DeletePrincipalRequest(principal_id=token)
        await pages.peer.access.DeletePrincipal(delete, **as_("pat"))
        async with asyncio.timeout(TIMEOUT_S):
            assert await socket.closed_with() == 4401


async def test_a_reader_is_refused_a_classroom(pages):
    async with pages.visit("reader-rae-long-token") as socket:
        answer = await subscribed(socket, "classroom", classroom_id="5b")
        assert answer["code"] == "PERMISSION_DENIED"


async def test_each_topic_tells_a_role_what_it_may_not_see(pages):
    """The operator comes first, so that a feed with her rights is running for the others."""
    await add(pages.peer, "teacher-lee-token", role=access_pb2.ROLE_TEACHER, teacher_id="lee")
    request = task_pb2.EnqueueTaskRequest(task_type="essay", student_id="ana")
    task_id = (await pages.peer.tasks.EnqueueTask(request, **as_("pat"))).task_id
    fields = {"classroom_id": "5b", "student_id": "ana", "task_id": task_id}
    fields["address"] = "https://gaia.school.example"
    of_classes = {"alerts", "projector", *sockets.TEACHER_FEEDS}
    of_cluster = set(sockets.TOPICS) - of_classes
    refusals = {
        "operator-pat-token": set(),
        "reader-rae-long-token": {"tasks", *of_classes},
        "teacher-kim-token": of_cluster,
        "teacher-lee-token": {"answers", "set", "projector", *of_cluster},
    }
    for token, refused in refusals.items():
        found = {}
        for topic in sockets.TOPICS:
            async with pages.visit(token) as socket:
                found[topic] = await subscribed(socket, topic, **fields)
        assert {topic for topic, each in found.items() if "code" in each} == refused, token
        is_hidden = token in ("reader-rae-long-token", "teacher-lee-token")
        assert ("'ana'" not in str(found)) == is_hidden, token
    # The cluster hides a class from another teacher. Without it, her pages say that it is not hers.
    assert [found[topic]["classroom"] for topic in ("classroom", "lesson", "term")] == [None] * 3


async def test_a_reader_is_refused_a_requeue_of_many_tasks(pages):
    async with pages.visit("reader-rae-long-token") as socket:
        await socket.send(type="act", id="a", do="requeue", task_type="grade", error="timeout")
        assert (await socket.receive("done", "error", name="a"))["code"] == "PERMISSION_DENIED"


async def test_only_an_operator_cancels_pauses_and_resumes_and_the_audit_names_them(pages):
    request = task_pb2.EnqueueTaskRequest(task_type="grade")
    task = (await pages.peer.tasks.EnqueueTask(request, **as_("pat"))).task
    fields = {"task_id": task.task_id, "task_type": "grade", "reason": "a bad prompt"}
    for token in ("reader-rae-long-token", "teacher-kim-token", "operator-pat-token"):
        async with pages.visit(token) as socket:
            for action in ("cancel", "pause", "resume"):
                await socket.send(type="act", id=action, do=action, **fields)
                answer = await socket.receive("done", "error", name=action)
                assert answer.get("code") == (None if "operator" in token else "PERMISSION_DENIED")
    audit = await pages.peer.access.ListAuditEvents(
        access_pb2.ListAuditEventsRequest(), **as_("pat")
    )
    own = [each.method for each in audit.events if each.principal_id == "operator-pat-token"]
    methods = {each.rpartition("/")[2] for each in own}
    assert methods == {"CancelTask", "PauseTaskType", "ResumeTaskType"}


@pytest.fixture
def outage(pages, monkeypatch):
    """Decides which reads of a visitor's token fail, and what the process knows of the peers."""
    outage = SimpleNamespace(failing=[], on_failure=lambda _: None, timeouts_s=[])
    outage.state = {"now_ms": 0, "live": True, "writable": True}
    client_of = access.client_of

    async def call(client, method, request, **options):
        if request.consistency == LINEARIZABLE:
            outage.timeouts_s.append(options["timeout"])
        if request.consistency in outage.failing:
            outage.on_failure(request.consistency)
            raise UnavailableError("no answer")
        return await client.call(method, request)

    async def three_checks():
        count = len(outage.timeouts_s)
        await eventually(lambda: len(outage.timeouts_s) >= count + 3)

    outage.three_checks = three_checks
    monkeypatch.setattr(
        access, "client_of", lambda *who: SimpleNamespace(call=partial(call, client_of(*who)))
    )
    monkeypatch.setattr(pages.site.cells.own.pulse, "state", lambda: dict(outage.state))
    monkeypatch.setattr(sockets, "HEARTBEAT_S", 0.01)
    return outage


async def test_without_a_majority_an_operator_only_sees_the_peers_until_it_is_back(pages, outage):
    outage.failing = [LINEARIZABLE]
    for token in ("teacher-kim-token", "nobody-has-this-token"):
        async with pages.visit(token) as socket:
            assert await socket.closed_with() == sockets.TRY_LATER
    async with pages.visit("operator-pat-token", max_queue=None) as socket:
        assert (await socket.receive("welcome"))["only_status"]
        found = await subscribed(socket, "cluster")
        assert (set(found), len(found["peers"])) == ({"type", "id", "peers"}, 1)
        await outage.three_checks()
        assert (await subscribed(socket, "sessions")).get("code") == "UNAVAILABLE"
        await socket.send(type="act", id="a", do="pause", task_type="grade", reason="a bad prompt")
        assert (await socket.receive("done", "error", name="a")).get("code") == "UNAVAILABLE"
        outage.failing = []
        assert await socket.closed_with() == sockets.GOING_AWAY


async def test_an_operators_socket_ends_only_if_the_peers_answer_all_but_its_token(pages, outage):
    async with pages.visit("operator-pat-token", max_queue=None) as socket:
        assert not (await socket.receive("welcome"))["only_status"]
        await outage.three_checks()
        for before, after in ((False, False), (False, True), (True, False)):

            def end_outage(consistency, is_live=after):
                if consistency == LOCAL:
                    outage.failing, outage.state["live"] = [], is_live

            outage.failing, outage.state["live"] = [LINEARIZABLE, LOCAL], before
            outage.on_failure = end_outage
            await outage.three_checks()
        outage.failing, outage.state["live"] = [LINEARIZABLE, LOCAL], True
        outage.on_failure = lambda _: None
        assert await socket.closed_with() == sockets.TRY_LATER


async def test_a_visitor_waits_briefly_for_a_majority_only_if_a_peer_says_it_is_lost(pages, outage):
    for live, writable in ((True, True), (False, False), (True, False)):
        outage.state |= {"live": live, "writable": writable}
        await pages.site.identify("teacher-kim-token")
    assert outage.timeouts_s == [access.ASK_TIMEOUT_S] * 2 + [access.BRIEF_TIMEOUT_S]

"""The feed of a board, read step by step."""

from types import SimpleNamespace

from gaia_grpc.client import Client
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics.classroom import ClassroomFeed
from tests.support.fake_node import FakeNode
from tests.support.served_peer import serve_peer


async def test_a_deleted_student_leaves_the_last_hour_when_she_leaves_the_roster():
    async with serve_peer(FakeNode()) as peer, Client.connect(peer.address) as client:
        await client.classrooms.put("5b", student_ids=["ana", "ben"])
        await client.questions.put("5b", "q", "Why?", ["so"])
        for each in ("ana", "ben"):
            await client.answers.submit("5b", each, "math", "q", "cold")
        now_ms = (await client.cluster.status()).elapsed_ms
        feed = ClassroomFeed(client, "5b", SimpleNamespace(now_ms=lambda: now_ms), Names())
        await feed._read_classroom()
        await feed._read_lessons()
        assert sorted(feed.read(0)[0]["lessons"]) == ["ana", "ben"]
        await client.classrooms.delete_student_data("ana")
        await feed._read_lessons()
        await feed._read_classroom()
        assert list(feed.read(0)[0]["lessons"]) == ["ben"]

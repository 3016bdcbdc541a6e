"""Sets and typed names on the socket of a secure cluster."""

import pytest
from gaia.access.v1 import access_pb2

from gaia_grpc.client import Client
from tests.support.secure_peer import add, as_
from tests.web.sets.ice import SETTINGS
from tests.web.test_secure import pages, subscribed  # noqa: F401

QUESTION = {"kind": "QUESTION_KIND_FREE", "text": "Why?"}


async def done(socket, do, **fields):
    await socket.send(type="act", id=do, do=do, **fields)
    return await socket.receive("done", "error", name=do)


@pytest.fixture
async def allowed(pages):  # noqa: F811
    async with Client.connect(pages.peer.address) as client:
        client.connection.metadata = as_("pat")["metadata"]
        await client.cluster.update_settings(SETTINGS)
    return pages


async def test_a_class_with_its_names_and_its_code_is_only_its_teachers(allowed):
    await add(allowed.peer, "teacher-lee-token", role=access_pb2.ROLE_TEACHER, teacher_id="lee")
    async with allowed.visit("teacher-kim-token") as kim, allowed.visit("teacher-lee-token") as lee:
        assert (await subscribed(kim, "classrooms"))["allowed"]["own_classes"]
        made = await done(kim, "put_own_class", name="6a", add_names=["Ana Berg"], teacher_id="lee")
        room = {"classroom_id": made["classroom_id"]}
        stored = await done(kim, "put_set", **room, title="Ice", questions=[QUESTION])
        both = room | {"set_id": stored["set"]["setId"]}
        code = (await done(kim, "open_join", **room))["code"]["code"]
        for topic in ("set", "classroom", "answers", "term"):
            names = (await subscribed(kim, topic, **both))["names"]
            assert list(names.values()) == [{"name": "Ana Berg", "short": "Ana"}], topic
        wall = both | {"address": "http://127.0.0.1"}
        shown = await subscribed(kim, "projector", **wall)
        assert (shown["door"]["code"], shown["set"]) == (code, None)  # it is a draft

        for topic in ("set", "projector"):
            assert (await subscribed(lee, topic, **wall))["code"] == "NOT_FOUND"
        assert (await subscribed(lee, "term", **room))["names"] == {}
        for action in ("export_set", "open_join", "delete_set", "delete_own_class"):
            assert (await done(lee, action, **both))["code"] == "NOT_FOUND", action


async def test_a_field_of_a_wrong_type_is_named(pages):  # noqa: F811
    wrong = [
        ("put_set", {"questions": [{"text": 5}]}),
        ("put_set", {"questions": [{"text": "\ud83d"}]}),
        ("put_set", {"questions": ["Why?"]}),
        ("put_set", {"version": 1.5}),
        ("put_set", {"state": "ajar"}),
        ("confirm_names", {"members": ["ana"]}),
        ("read_set", {"data": "ä"}),
        ("put_own_class", {"names": {"\ud83d": "Ana"}}),
    ]
    async with pages.visit("teacher-kim-token") as kim:
        for action, fields in wrong:
            error = await done(kim, action, classroom_id="5b", title="Ice", **fields)
            assert (error["code"], *fields) == (
                "INVALID_ARGUMENT",
                error["message"].split()[0].strip(":"),
            )

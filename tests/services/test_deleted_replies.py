"""A deletion by filter while a chat runs."""

from gaia.task.v1.task_pb2 import TaskFilter

from tests.services.test_dialogs import chats, rig

__all__ = ["chats", "rig"]


async def test_a_repeated_request_still_gets_its_reply(chats):
    async with chats.rig.worker():
        for text in ("ice", "wood"):
            await chats.say(text, fair_key="ana")
        await chats.state()
        await chats.tasks.delete_all(TaskFilter(fair_key="ana"))
        assert await chats.say("ice") == "About ice"
    assert chats.calls["ice"] == 1

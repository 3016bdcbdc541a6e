"""While peers are upgraded, each call of a dialog is refused clearly, and works afterwards."""

import asyncio

import pytest

from gaia_grpc.client import Client
from gaia_grpc.errors import FailedPreconditionError, TaskFailedError, UnimplementedError
from gaia_grpc.testing import Cluster
from tests.compat.releases import PEERS, released_program, wait_for_level_of_today
from tests.compat.test_upgrade import SETTINGS, lead, upgrade
from tests.compat.test_upgraded_flows import NO_APP
from tests.services.test_dialogs import Chats, inbox, tutor
from tests.services.test_typed_tasks import Rig
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e
REFUSALS = UnimplementedError, FailedPreconditionError
"""Those of an old peer, and of an upgraded one."""


async def test_dialogs_are_refused_until_the_last_peer_of_0_12_0_is_upgraded():
    old = dict.fromkeys(PEERS, released_program("0.12.0"))
    async with (
        Cluster(settings=SETTINGS, environment_of=old) as cluster,
        Client.connect(cluster.addresses, timeout=PATIENCE_S) as client,
    ):
        chats, closing = Chats(rig := Rig(client)), []

        @rig.app.flow("quiz")
        async def quiz(_: None) -> str:
            return await inbox.next(timeout=3_600, close=True)

        async with rig.worker():
            for node_id in PEERS:
                early = await chats.chat.enqueue([], delay=3_600)
                for call in (chats.chat.ensure("ana", []), chats.state(), early.ask(tutor, "ice")):
                    with pytest.raises(REFUSALS, match="every peer is upgraded"):
                        await call
                closing.append(await quiz.enqueue(None))
                with pytest.raises(TaskFailedError, match="close works once every peer is upgr"):
                    await closing[-1].result(timeout=PATIENCE_S)
                await asyncio.to_thread(upgrade, cluster, node_id, NO_APP)
                await asyncio.to_thread(lead, cluster, node_id)
            await asyncio.to_thread(wait_for_level_of_today, cluster)
            assert await chats.say("ice") == "About ice"
            for each in closing:
                await rig.tasks.requeue(each.task_id)
                await each.send(inbox, "7")
                assert await each.result(timeout=PATIENCE_S) == "7"

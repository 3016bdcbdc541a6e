"""Which calls about mailboxes a peer passes on to the log."""

import grpc
import pytest
from gaia.task.v1.task_pb2 import AddWaitRequest, SendSignalRequest

from gaia_grpc.state.base.commands import CONVERSATION_LEVEL
from tests.support.served_peer import failure_of

WAIT = {"task_id": "t-000000000001", "claim_token": 1, "session_id": "s", "duration": {}}
SIGNAL = {"task_id": "t-000000000001", "value": b"1"}


async def test_only_mailboxes_are_refused_until_every_peer_is_upgraded(peer):
    """An older leader would take a message for a signal without a name."""
    peer.node.set_status(feature_level=CONVERSATION_LEVEL - 1)
    for call in (
        peer.tasks.SendSignal(SendSignalRequest(**SIGNAL, mailbox="chat", message_id="a")),
        peer.tasks.AddWait(AddWaitRequest(**WAIT, mailbox="chat")),
    ):
        failed = await failure_of(call)
        assert failed.metadata["required_feature_level"] == str(CONVERSATION_LEVEL)
    failed = await failure_of(peer.tasks.SendSignal(SendSignalRequest(**SIGNAL, signal="go")))
    assert failed.code is grpc.StatusCode.NOT_FOUND


@pytest.mark.parametrize(
    ("signal", "code"),
    [("", grpc.StatusCode.NOT_FOUND), ("go", grpc.StatusCode.INVALID_ARGUMENT)],
)
async def test_a_wait_for_a_message_names_no_signal(peer, signal, code):
    request = AddWaitRequest(**WAIT, mailbox="chat", signal=signal)
    assert (await failure_of(peer.tasks.AddWait(request))).code is code

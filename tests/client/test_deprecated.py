"""Released names that will go: they work, and warn only those who use them."""

import subprocess
import sys

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client.calls.groups import CallGroups
from gaia_grpc.client.peer import Peer


async def test_call_groups_warn_at_the_users_line_and_still_send():
    peer = Peer("127.0.0.1:1")  # warnings are errors here, so a peer gives none
    request, metadata = task_pb2.EnqueueTaskRequest(task_type="essay"), (("key", "value"),)
    with pytest.warns(DeprecationWarning, match="CallGroups") as made:
        CallGroups(peer.batches)
    with pytest.warns(DeprecationWarning, match="CallGroups") as started:
        sent = peer.groups.start(lambda *given, **named: (given, named), request, 2.0, metadata)
    assert sent == ((request,), {"timeout": 2.0, "metadata": metadata})
    assert made[-1].filename == started[-1].filename == __file__
    await peer.channel.close()


@pytest.mark.slow
def test_an_import_gives_no_warning():
    code = "from gaia_grpc.client import *; from gaia_grpc.client.calls.groups import CallGroups"
    subprocess.run([sys.executable, "-W", "error::DeprecationWarning", "-c", code], check=True)

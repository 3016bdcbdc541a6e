"""JoinPeer and join tokens, at a secure client port."""

from types import SimpleNamespace

import grpc
import pytest
from gaia.access.v1 import access_pb2
from gaia.cluster.v1 import cluster_pb2
from google.protobuf.duration_pb2 import Duration

from gaia_grpc.services.access.joining import Admission
from tests.support.fake_node import FakeControl, FakeNode
from tests.support.secure_peer import as_, digest, serve_school
from tests.support.served_peer import failure_of

HOUR = Duration(seconds=3_600)


async def test_10_a_join_token_is_good_for_nothing_else() -> None:
    async with serve_school() as peer:
        invitation = access_pb2.InvitePeerRequest(secret_sha256=digest("secret"), lifetime=HOUR)
        await peer.access.InvitePeer(invitation, **as_("pat"))
        for call in (
            peer.cluster.GetStatus(cluster_pb2.GetStatusRequest(), **as_("secret")),
            peer.cluster.AddPeer(
                cluster_pb2.AddPeerRequest(node_id="n9", peer_address="127.0.0.1:9"),
                **as_("secret"),
            ),
            peer.access.JoinPeer(
                access_pb2.JoinPeerRequest(peer_address="127.0.0.1:9"), **as_("pat")
            ),
        ):
            assert (await failure_of(call)).code is grpc.StatusCode.PERMISSION_DENIED


@pytest.mark.parametrize("token", ["", "secret"])
async def test_9_only_an_invited_machine_is_let_in(token: str) -> None:
    async with serve_school() as peer:
        request = access_pb2.JoinPeerRequest(peer_address="127.0.0.1:9")
        failure = await failure_of(peer.access.JoinPeer(request, **as_(token)))
        assert failure.code is grpc.StatusCode.UNAUTHENTICATED


async def test_each_machine_gets_a_free_name_and_the_same_one_when_it_asks_again():
    node = FakeNode()
    admission = Admission(SimpleNamespace(log=node), FakeControl(node), lambda: (b"ca", b"key"))
    names = []
    for port in (7, 8, 7):
        request = access_pb2.JoinPeerRequest(peer_address=f"127.0.0.1:{port}")
        names.append((await admission.join(request, None)).node_id)
    assert names == ["n4", "n5", "n4"]

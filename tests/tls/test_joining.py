"""A machine that was let in goes on asking for its vote, whatever happens meanwhile."""

import asyncio
from pathlib import Path

import grpc
import pytest
from gaia.access.v1 import access_pb2, access_pb2_grpc

from gaia_grpc.tls import joining
from gaia_grpc.tls.join_token import make_token
from tests.client.fake_peer import Context
from tests.support.certificates import Authority
from tests.support.patience import PATIENCE_S

REQUEST = access_pb2.JoinPeerRequest(node_id="n3", peer_uuid="uuid", peer_address="127.0.0.1:9")


class Inviter(access_pb2_grpc.AccessServiceServicer):
    """Refuses with these codes, one a call, then lets everybody in."""

    def __init__(self, *codes: grpc.StatusCode) -> None:
        self.codes = list(codes)
        self.calls = 0

    async def JoinPeer(
        self, request: access_pb2.JoinPeerRequest, context: Context
    ) -> access_pb2.JoinPeerResponse:
        self.calls += 1
        if self.codes:
            await context.abort(self.codes.pop(0), "not now")
        return access_pb2.JoinPeerResponse(node_id=request.node_id)


async def served(
    inviter: Inviter, credentials: grpc.ServerCredentials, address: str
) -> tuple[grpc.aio.Server, str]:
    server = grpc.aio.server(options=(("grpc.so_reuseport", 0),))
    access_pb2_grpc.add_AccessServiceServicer_to_server(inviter, server)
    port = server.add_secure_port(address, credentials)
    await server.start()
    return server, f"127.0.0.1:{port}"


async def test_a_restart_and_another_machine_that_joins_end_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(joining, "PAUSE_S", 0.01)
    peer = Authority(tmp_path / "cluster").credentials("uuid")
    inviter = Inviter(grpc.StatusCode.FAILED_PRECONDITION, grpc.StatusCode.UNAVAILABLE)
    server, address = await served(inviter, peer.of_client_port(), "127.0.0.1:0")
    await server.stop(None)
    token = make_token(address, peer.folder.current.own.certificate)
    async with asyncio.timeout(PATIENCE_S):
        member = asyncio.create_task(joining.become_member(token, REQUEST))
        await asyncio.wait({member}, timeout=0.2)
        assert not member.done()
        server, _ = await served(inviter, peer.of_client_port(), address)
        await member
    await server.stop(None)
    assert inviter.calls == 3


async def test_the_end_of_the_token_ends_it(tmp_path: Path) -> None:
    peer = Authority(tmp_path / "cluster").credentials("uuid")
    inviter = Inviter(grpc.StatusCode.UNAUTHENTICATED)
    server, address = await served(inviter, peer.of_client_port(), "127.0.0.1:0")
    token = make_token(address, peer.folder.current.own.certificate)
    async with asyncio.timeout(PATIENCE_S):
        await joining.become_member(token, REQUEST)
    await server.stop(None)
    assert inviter.calls == 1

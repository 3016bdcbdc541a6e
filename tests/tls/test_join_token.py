"""Join tokens reach only the peer that made them."""

from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import grpc
import pytest
from gaia.cluster.v1 import cluster_pb2, cluster_pb2_grpc

from gaia_grpc.errors import ConfigError, StartupError, UnavailableError
from gaia_grpc.tls.join_token import JoinToken, make_token
from tests.client.fake_peer import FakePeer
from tests.support.certificates import Authority


@pytest.fixture
async def peer() -> AsyncIterator[FakePeer]:
    peer = FakePeer()
    yield peer
    await peer.stop()


async def test_8_a_token_with_another_pin_sends_nothing(tmp_path: Path, peer: FakePeer) -> None:
    authority = Authority(tmp_path / "cluster")
    credentials = authority.credentials("uuid")
    await peer.start(credentials=credentials.of_client_port())
    token = make_token(peer.address, credentials.folder.current.own.certificate)
    tls, options = await JoinToken.parse(f" {token}\n").trust()
    async with grpc.aio.secure_channel(peer.address, tls, options=options) as channel:
        stub = cluster_pb2_grpc.ClusterServiceStub(channel)
        assert (await stub.GetStatus(cluster_pb2.GetStatusRequest())).node_id == "fake"
    peer.requests.clear()
    other = make_token(peer.address, authority.credentials("uuid-2").folder.current.own.certificate)
    with pytest.raises(StartupError, match="another peer answers"):
        await other.trust()
    assert not peer.requests


async def test_a_token_says_if_its_peer_is_gone_or_open(tmp_path: Path, peer: FakePeer) -> None:
    certificate = Authority(tmp_path / "cluster").credentials("uuid").folder.current.own.certificate
    await peer.start()
    token = make_token(peer.address, certificate)
    with pytest.raises(StartupError, match="does not use TLS"):
        await token.trust()
    await peer.stop()
    with pytest.raises(UnavailableError, match=f"{peer.address}, which the join token names"):
        await replace(token).trust()


@pytest.mark.parametrize(
    "text", ["", "gaia-join", "gaia-join.n1:50051.pin", "gaia-join.n1.pin.secret", "x.n1:1.a.b"]
)
def test_what_is_no_token(text: str) -> None:
    with pytest.raises(ConfigError, match=r"HOST:PORT"):
        JoinToken.parse(text)


def test_a_token_survives_its_way_and_hides_its_secret() -> None:
    token = JoinToken("n1.school.example:50051", "pin", "secret")
    assert JoinToken.parse(str(token)) == token
    assert "secret" not in repr(token)

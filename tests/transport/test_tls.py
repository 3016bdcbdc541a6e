"""The peer port of a secure cluster: who is let in, and how connections get a new certificate."""

import asyncio
import ssl
from collections.abc import Mapping, Sequence
from datetime import timedelta
from pathlib import Path
from typing import Any

import grpc
import pytest
import structlog
from gaia.raft.v1 import raft_pb2 as pb
from gaia.raft.v1 import raft_pb2_grpc

from gaia_grpc.http2.tls import ClientTls
from gaia_grpc.raft.messages import AppendResponse
from gaia_grpc.raft.types import NodeId
from gaia_grpc.tls.doubts import explain_certificate
from gaia_grpc.tls.ports import PeerCredentials
from gaia_grpc.transport import channels
from gaia_grpc.transport.api import ForwardedCall, IdentifyRequest
from tests.support.certificates import Authority, now
from tests.transport.peers import WAIT_S, Cluster, Peer

A, B = NodeId("a"), NodeId("b")


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path / "cluster")


async def vote(
    peer: Peer, credentials: grpc.ChannelCredentials | None, uuid: str
) -> grpc.aio.AioRpcError:
    """Asks for a vote in the name of `a`, with any certificate; returns the refusal."""
    options = [("grpc.ssl_target_name_override", "peer.gaia")]
    channel = (
        grpc.aio.insecure_channel(peer.address)
        if credentials is None
        else grpc.aio.secure_channel(peer.address, credentials, options=options)
    )
    hello = pb.Hello(
        cluster_id="cluster",
        from_node_id="a",
        from_peer_uuid=uuid,
        to_node_id=peer.node_id,
        to_peer_uuid=peer.recorder.peer_uuid,
    )
    async with channel:
        stub: Any = raft_pb2_grpc.RaftServiceStub(channel)
        with pytest.raises(grpc.aio.AioRpcError) as caught:
            await stub.RequestVote(pb.RequestVoteRequest(hello=hello, term=1), timeout=WAIT_S)
    return caught.value


async def test_peers_of_one_cluster_reach_each_other(
    cluster: Cluster, authority: Authority
) -> None:
    a, b = await cluster(2, tls=authority.credentials)
    assert a.transport is not None
    a.append("b", data=b"entry")
    await a.recorder.until(lambda: bool(a.recorder.payloads(AppendResponse)))
    for size_bytes in (1, a.options.max_shared_call_size_bytes + 1):  # each has its own channel
        await a.transport.forward(B, ForwardedCall(b"x" * size_bytes, 10_000), WAIT_S)
    identity = await a.transport.identify_at(b.address, IdentifyRequest(A, "uuid-a"), WAIT_S)
    assert identity.peer_uuid == "uuid-b"


async def test_31_only_a_certificate_of_the_cluster_opens_the_peer_port(
    cluster: Cluster, authority: Authority, tmp_path: Path
) -> None:
    _, b = await cluster(2, tls=authority.credentials)
    foreign = Authority(tmp_path / "other").credentials("uuid-a").folder.current.own
    for credentials in (
        None,
        grpc.ssl_channel_credentials(authority.ca),
        grpc.ssl_channel_credentials(authority.ca, foreign.key, foreign.certificate),
    ):
        assert (await vote(b, credentials, "uuid-a")).code() is grpc.StatusCode.UNAVAILABLE
    assert not b.recorder.envelopes


async def test_32_a_certificate_is_good_for_its_own_data_directory_only(
    cluster: Cluster, authority: Authority
) -> None:
    _, b = await cluster(2, tls=authority.credentials)
    credentials = authority.credentials("uuid-c").to_peers().for_grpcio()
    for uuid in ("uuid-a", ""):
        refusal = await vote(b, credentials, uuid)
        assert refusal.code() is grpc.StatusCode.FAILED_PRECONDITION
        assert refusal.details() == f"its certificate does not name the data directory {uuid}"
    assert not b.recorder.envelopes


async def test_a_peer_with_other_data_at_the_same_address_gets_no_entries(
    cluster: Cluster, authority: Authority
) -> None:
    a, b = await cluster(2, tls=authority.credentials)
    assert a.transport is not None
    a.recorder.accepted[B] = "uuid-replaced"  # another machine has taken over the name
    a.transport.set_peers({B: b.address})
    a.append("b", data=b"entry")
    await a.recorder.until(lambda: bool(a.recorder.broken))
    assert not b.recorder.envelopes
    a.recorder.accepted[B] = "uuid-b"
    a.transport.set_peers({B: b.address})
    a.append("b", data=b"entry")
    await b.recorder.until(lambda: bool(b.recorder.envelopes))


async def test_a_new_certificate_means_new_connections_and_no_election(
    cluster: Cluster, authority: Authority, monkeypatch: pytest.MonkeyPatch
) -> None:
    shown: list[str] = []
    to_peers = PeerCredentials.to_peers

    def noted(credentials: PeerCredentials, name: str) -> ClientTls:
        shown.append("certificate")
        return to_peers(credentials, name)

    monkeypatch.setattr(PeerCredentials, "to_peers", noted)
    a, b, c = await cluster(3, tls=authority.credentials)
    assert a.transport is not None
    appended(a, "b", "c")
    await a.recorder.until(lambda: len(a.recorder.payloads(AppendResponse)) == 2)
    shown.clear()
    a.transport.renew_connections()
    await a.recorder.until(lambda: sorted(a.recorder.broken) == ["b", "c"])
    assert shown
    appended(a, "b", "c")
    await a.recorder.until(lambda: len(a.recorder.payloads(AppendResponse)) == 4)
    assert [a.transport.stats()[peer.node_id].connects for peer in (b, c)] == [2, 2]
    for peer in (b, c):
        assert peer.transport is not None
        await peer.transport._servicer._probes.join(WAIT_S)
        assert not peer.recorder.gone


def appended(peer: Peer, *to: str) -> None:
    for each in to:
        peer.append(each, data=b"entry")


async def test_the_log_says_why_a_peer_is_not_reached(
    cluster: Cluster, authority: Authority, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(channels, "LOOK_INTERVAL_S", 0.01)
    monkeypatch.setattr(channels, "PATIENCE_S", 0)
    a, b, c, d = await cluster(4, tls=authority.credentials)
    assert a.transport is not None
    for peer in (b, c):
        await peer.stop()
    b.tls = Authority(tmp_path / "other").credentials("uuid-b")
    c.tls = None
    for peer in (b, c):
        peer.bind()
        await peer.start()
    a.recorder.accepted[d.node_id] = "uuid-replaced"
    a.transport.set_peers(a.addresses)
    expected = {
        "b": "its certificate is of another cluster",
        "c": "it does not use TLS: its data directory has no folder tls/",
        "d": "its certificate is that of another data directory than uuid-replaced",
    }
    with structlog.testing.capture_logs() as logs:
        while len(reasons(logs)) < len(expected):
            appended(a, *expected)
            await asyncio.sleep(0.01)
    assert reasons(logs) == expected


def reasons(logs: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    return {
        entry["peer"]: entry["reason"] for entry in logs if entry["event"] == "peer_not_reached"
    }


def test_a_wrong_clock_is_named_with_its_days(authority: Authority) -> None:
    shown = authority.credentials("uuid-a").folder.current.own.certificate
    certificate = ssl.PEM_cert_to_DER_cert(shown.decode())
    for days, expected in ((0, ""), (396, ""), (400, "3 days off"), (-401, "35 days off")):
        moment = now() + timedelta(days=days)
        reason = explain_certificate(certificate, authority.ca, "uuid-a", moment)
        assert expected in reason
        assert bool(reason) == bool(expected)

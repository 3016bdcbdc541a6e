"""`gaia status` shows peers that were overloaded."""

import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.cli.status import _find_exposed, _is_complete, _print_refused


def test_peers_that_refused_or_sampled_metrics_say_so(capsys: pytest.CaptureFixture[str]) -> None:
    def answer(name: str, **counts: int) -> cluster_pb2.GetStatusResponse:
        metrics = cluster_pb2.MetricIngest(accepted_total=12_000, **counts)
        return cluster_pb2.GetStatusResponse(node_id=name, metrics=metrics)

    _print_refused([
        answer("n1"),
        answer("n2", refused_total=5_000, refused_call_total=50),
        answer("n3", sampled_total=30),
    ])  # fmt: skip
    lines = capsys.readouterr().out.splitlines()
    begin = "metrics since its start: 12,000 accepted"
    assert lines == [
        f"n2: {begin}, 5,000 rejected (apps send them again), 0 left out",
        f"n3: {begin}, 0 rejected (apps send them again), 30 left out",
    ]


async def test_a_cluster_that_others_reach_without_tls_is_called_open(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def answers(peer_address: str) -> dict[str, cluster_pb2.GetStatusResponse | None]:
        member = cluster_pb2.PeerStatus(node_id="n1", peer_address=peer_address)
        return {"127.0.0.1:50051": cluster_pb2.GetStatusResponse(peers=[member])}

    assert await _find_exposed(answers("127.0.0.1:50151")) == ""
    assert await _find_exposed(answers("192.0.2.1:50151")) == "192.0.2.1:50151"
    assert await _find_exposed(answers("n1.invalid:50151")) == "n1.invalid:50151"
    monkeypatch.setenv("GAIA_CREDENTIALS", "kim.json")
    assert await _find_exposed(answers("192.0.2.1:50151")) == ""


def test_a_cluster_is_complete_once_every_member_has_the_data() -> None:
    def answer(name: str, applied: int, **fields: bool) -> cluster_pb2.GetStatusResponse:
        peers = [cluster_pb2.PeerStatus(node_id=each) for each in ("n1", "n2")]
        return cluster_pb2.GetStatusResponse(
            node_id=name, applied_index=applied, peers=peers, **{"writable": True, **fields}
        )

    level = answer("n1", 7)
    assert _is_complete({"a": level, "b": answer("n2", 8)}, 7)
    assert not _is_complete({"a": level, "b": answer("n2", 6)}, 7), "it lags"
    assert not _is_complete({"a": level, "b": answer("n2", 7, writable=False)}, 7)
    assert not _is_complete({"a": level, "b": None}, 7), "a member is silent"
    assert not _is_complete({"a": None}, 0)


@pytest.mark.parametrize(
    ("writable", "code", "verdict"),
    [
        (True, 0, "writes go through n2 to jetstream"),
        (False, 1, "no replica can write to jetstream"),
    ],
)
def test_among_replicas_nobody_leads(
    writable: bool,
    code: int,
    verdict: str,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    answers = {
        f"127.0.0.1:{name[1]}": cluster_pb2.GetStatusResponse(
            node_id=name,
            leader_id=name,
            role=cluster_pb2.PEER_ROLE_REPLICA,
            engine="jetstream",
            writable=writable and name == "n2",
        )
        for name in ("n1", "n2")
    }
    monkeypatch.setattr("gaia_grpc.cli.status.peer_statuses", lambda *_: answers)
    assert main(["status"]) == code
    text = capsys.readouterr().out
    assert verdict in text
    assert text.splitlines()[1].split()[2:4] == ["replica", "no"]
    assert "leader" not in text.lower()
    main(["status", "--json"])
    assert '"leaderId": "",' in capsys.readouterr().out

"""Secure peers: their data directories have a folder `tls/`, and both ports speak TLS."""

from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from typing import Any

import grpc
import pytest
import structlog
from gaia.alert.v1 import alert_pb2, alert_pb2_grpc
from gaia.raft.v1 import raft_pb2, raft_pb2_grpc

from gaia_grpc.cli.secure.expiry import days_left
from gaia_grpc.common.peer_names import ANY_PEER, CLUSTER
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import ConfigError
from gaia_grpc.services.access import certificates as reports
from gaia_grpc.tls import certificates, folder
from gaia_grpc.tls.certificates import PEER_VALIDITY, make_ca, make_key, make_peer_certificate
from tests.server.test_server import make_configs, refused, running
from tests.support.certificates import Authority, now
from tests.support.served_peer import TIMEOUT_S, eventually, failure_of


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path / "cluster")


def secure(authority: Authority, tmp_path: Path, count: int = 1) -> list[PeerConfig]:
    configs = make_configs(tmp_path, count)
    for config in configs:
        authority.equip(Path(config.data_dir))
    return configs


async def test_three_secure_peers_serve_clients_with_the_ca(
    authority: Authority, tmp_path: Path
) -> None:
    configs = secure(authority, tmp_path, 3)
    async with running(*configs, operator=authority.operator) as peers:
        for number, peer in enumerate(peers):
            assert (await peer.enqueue(f"k-{number}")).task.task_id
    async with running(*configs, operator=authority.operator) as peers:
        assert (await peers[0].enqueue("k-2")).existing


async def test_5_a_plaintext_client_is_unavailable_at_a_secure_port(
    authority: Authority, tmp_path: Path
) -> None:
    (config,) = secure(authority, tmp_path)
    async with running(config, operator=authority.operator) as (peer,):
        for address in (peer.server.config.listen, config.peer_listen):
            async with grpc.aio.insecure_channel(address) as channel:
                call = channel.unary_unary("/gaia.task.v1.TaskService/GetTask")
                failure = await failure_of(call(b"", timeout=TIMEOUT_S))
            assert failure.code is grpc.StatusCode.UNAVAILABLE


class School:
    """A CA that tablets know already, and two files with its certificate for a name."""

    def __init__(
        self, root: Path, monkeypatch: pytest.MonkeyPatch, *, days_left: int = 397
    ) -> None:
        self.ca = make_ca(now())
        self.certificate, self.key = root / "school.pem", root / "school.key"
        with monkeypatch.context() as names:
            names.setattr(certificates, "CLUSTER", "gaia.school.example")
            names.setattr(certificates, "ANY_PEER", "school.example")
            made = now() - PEER_VALIDITY + timedelta(days=days_left, hours=1)
            pair = make_peer_certificate(self.ca, make_key(), "school", (), made)
        self.certificate.write_bytes(pair.certificate)
        self.key.write_bytes(pair.key)


async def connects(address: str, ca: bytes, name: str) -> bool:
    """Returns whether a new connection that asks for this name succeeds."""
    options = [("grpc.ssl_target_name_override", name), ("grpc.use_local_subchannel_pool", 1)]
    credentials = grpc.ssl_channel_credentials(ca)
    async with grpc.aio.secure_channel(address, credentials, options=options) as channel:
        call = channel.unary_unary("/grpc.health.v1.Health/Check")
        try:
            return bool(await call(b"", timeout=TIMEOUT_S))
        except grpc.aio.AioRpcError as error:
            return error.code() is not grpc.StatusCode.UNAVAILABLE


async def test_33_clients_see_the_schools_own_certificate_until_its_files_do_not_fit(
    authority: Authority, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(folder, "LOOK_INTERVAL_S", 0.01)
    school = School(tmp_path, monkeypatch)
    name = "gaia.school.example"
    (config,) = secure(authority, tmp_path)
    config = replace(config, tls_cert=str(school.certificate), tls_key=str(school.key))
    with structlog.testing.capture_logs() as logs:
        async with running(config, operator=authority.operator) as (peer,):
            address = peer.server.config.listen
            assert await connects(address, school.ca.certificate, name)
            assert await connects(address, authority.ca, CLUSTER)
            assert not await connects(address, authority.ca, name)
            # The peer reads in a thread, and must not see the file while it is empty.
            (other := tmp_path / "other.key").write_bytes(make_key())
            other.replace(school.key)
            await eventually(lambda: any(x["event"] == "certificates_refused" for x in logs))
            assert await connects(address, school.ca.certificate, name)  # with the old pair
            renewed = School(tmp_path, monkeypatch)
            await eventually(lambda: sum(x.get("shown_to") == "clients" for x in logs) == 2)
            assert await connects(address, renewed.ca.certificate, name)
    refusal = next(entry for entry in logs if entry["event"] == "certificates_refused")
    assert refusal["log_level"] == "error"
    assert refusal["reason"].endswith("the key does not belong to the certificate")


async def test_34_the_days_left_of_the_schools_certificate_are_told(
    authority: Authority, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (config,) = secure(authority, tmp_path)
    async with running(config, operator=authority.operator) as (peer,):
        assert await days_left([peer.server.config.listen], authority.operator) == 396
    school = School(tmp_path, monkeypatch, days_left=29)
    config = replace(config, tls_cert=str(school.certificate), tls_key=str(school.key))
    async with running(config, operator=authority.operator) as (peer,):
        addresses = [peer.server.config.listen, "127.0.0.1:1"]  # nobody is at the second one
        assert await days_left(addresses, authority.operator) == 29


async def test_34_an_alert_tells_that_the_schools_certificate_ends(
    authority: Authority, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(folder, "LOOK_INTERVAL_S", 0.01)
    monkeypatch.setattr(reports, "LOOK_S", 0.01)
    school = School(tmp_path, monkeypatch, days_left=29)
    (config,) = secure(authority, tmp_path)
    config = replace(config, tls_cert=str(school.certificate), tls_key=str(school.key))
    async with running(config, operator=authority.operator) as (peer,):
        alerts = alert_pb2_grpc.AlertServiceStub(authority.operator.sign(peer.channel))
        operational = alert_pb2.AlertFilter(kind=alert_pb2.ALERT_KIND_OPERATIONAL)
        request = alert_pb2.SubscribeAlertsRequest(after_sequence=0, filter=operational)
        stream: Any = alerts.SubscribeAlerts(request, timeout=TIMEOUT_S)

        async def next_alert() -> alert_pb2.Alert:
            while not (message := await stream.read()).HasField("event"):
                pass
            return message.event.alert

        alert = await next_alert()
        assert (alert.pattern, alert.subject) == ("certificate_expires", config.node_id)
        assert alert.severity == alert_pb2.SEVERITY_MEDIUM
        School(tmp_path, monkeypatch, days_left=6)
        assert (await next_alert()).severity == alert_pb2.SEVERITY_HIGH
        School(tmp_path, monkeypatch, days_left=31)
        assert (await next_alert()).state == alert_pb2.ALERT_STATE_RESOLVED


def audit_of(config):
    return "".join(each.read_text() for each in Path(config.data_dir).glob("audit/*.jsonl"))


async def test_only_a_peers_own_certificate_appoints_an_operator_there(
    authority: Authority, tmp_path: Path
) -> None:
    first, second = secure(authority, tmp_path, 2)
    async with running(first, second, operator=authority.operator):
        tls = authority.credentials("another-peer").to_peers().for_grpcio()
        options = [("grpc.ssl_target_name_override", ANY_PEER)]
        async with grpc.aio.secure_channel(first.peer_listen, tls, options=options) as channel:
            request = raft_pb2.AppointOperatorRequest(principal_id="pat", token_sha256=bytes(32))
            stub = raft_pb2_grpc.RecoveryServiceStub(channel)
            failure = await failure_of(stub.AppointOperator(request, timeout=TIMEOUT_S))
        assert failure.code is grpc.StatusCode.PERMISSION_DENIED
    assert '"target": "principal:pat", "code": "PERMISSION_DENIED"' in audit_of(first)


async def test_a_secure_peer_with_files_that_do_not_fit_does_not_start(
    authority: Authority, tmp_path: Path
) -> None:
    (config,) = secure(authority, tmp_path)
    (Path(config.data_dir) / "tls" / "ca.pem").unlink()
    assert "ca.pem: can't be read" in (await refused(config)).message


async def test_the_schools_certificate_needs_a_secure_peer(tmp_path: Path) -> None:
    (config,) = make_configs(tmp_path)
    error = await refused(replace(config, tls_cert="school.pem", tls_key="school.key"))
    assert isinstance(error, ConfigError)
    assert "--tls-cert needs a secure peer" in error.message

"""The choice of a transport, and a secure cluster with peers of both."""

import json
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest
from gaia.cluster.v1.cluster_pb2 import TransferLeadershipRequest

from gaia_grpc.cli.main import main
from gaia_grpc.client import Client
from gaia_grpc.common.credentials import read_credentials
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.config import load_peer_config
from gaia_grpc.config.saved import save_options
from gaia_grpc.errors import ConfigError, GaiaError
from gaia_grpc.http2.channel import Channel
from gaia_grpc.http2.choice import AUTO, GRPCIO, NGHTTP2, VARIABLE
from gaia_grpc.testing import Cluster, peer_environment
from tests.e2e.test_other_clients import need
from tests.support.lazy_names import replace_everywhere
from tests.support.patience import PATIENCE_S


@pytest.fixture(autouse=True)
def no_variable(monkeypatch):
    monkeypatch.delenv(VARIABLE, raising=False)


def test_a_peer_takes_the_flag_then_the_variable_then_the_file_and_a_secure_one_keeps_it(tmp_path):
    flags = {"secure": True, "host": "127.0.0.1", "data_dir": str(tmp_path)}

    def loaded(flag=None, **variables):
        return load_peer_config({**flags, "transport": flag}, environ=variables)

    assert loaded().transport == loaded(GAIA_TRANSPORT="").transport == AUTO
    save_options(loaded(GAIA_TRANSPORT="NGHTTP2"))
    assert loaded().transport == NGHTTP2
    assert loaded(GAIA_TRANSPORT=GRPCIO).transport == GRPCIO
    assert loaded(NGHTTP2, GAIA_TRANSPORT=GRPCIO).transport == NGHTTP2
    save_options(loaded(GRPCIO))
    assert loaded().peer_transport == GRPCIO
    save_options(loaded(AUTO))
    assert "transport" not in (tmp_path / "serve.toml").read_text()  # so 0.3.0 can read it
    with pytest.raises(ConfigError, match="must be grpcio, nghttp2 or auto, not 'h2'"):
        loaded("h2")


def test_without_a_choice_peers_use_nghttp2_between_themselves_if_it_is_installed(monkeypatch):
    def ports(name=None):
        config = load_peer_config(
            {"secure": True, "host": "127.0.0.1", "transport": name}, environ={}
        )
        return config.client_transport, config.peer_transport

    assert [ports(), ports(GRPCIO), ports(NGHTTP2)] == [
        (GRPCIO, NGHTTP2), (GRPCIO, GRPCIO), (NGHTTP2, NGHTTP2)
    ]  # fmt: skip
    monkeypatch.setitem(sys.modules, "ngh2", None)
    monkeypatch.delitem(sys.modules, "gaia_grpc.http2.connection")
    assert ports() == (GRPCIO, GRPCIO)


async def test_the_sdk_takes_its_argument_then_the_variable(monkeypatch):
    async def uses_nghttp2(**options):
        async with Client.connect("127.0.0.1:1", connect_timeout=0, **options) as client:
            return isinstance(client.peer("127.0.0.1:2").channel, Channel)

    assert not await uses_nghttp2()
    assert await uses_nghttp2(transport=NGHTTP2)
    assert await uses_nghttp2(transport=NGHTTP2, school="north")
    monkeypatch.setenv(VARIABLE, NGHTTP2)
    assert await uses_nghttp2()
    assert not await uses_nghttp2(transport=GRPCIO)
    monkeypatch.setenv(VARIABLE, "h2")
    with pytest.raises(ConfigError, match="GAIA_TRANSPORT must be"):
        await uses_nghttp2()


@pytest.mark.parametrize(
    "command",
    [
        "serve --secure --host 127.0.0.1 --data-dir DIR",
        "up --data-dir DIR",
        "demo",
        "init --new --host 127.0.0.1 --root DIR",
    ],
)
def test_without_the_extra_a_command_says_what_to_install(command, tmp_path, monkeypatch, capsys):
    monkeypatch.setitem(sys.modules, "ngh2", None)
    monkeypatch.delitem(sys.modules, "gaia_grpc.http2.connection")
    assert main([*command.replace("DIR", str(tmp_path)).split(), "--transport", NGHTTP2]) == 2
    assert "pip install 'gaia-grpc[nghttp2]'" in capsys.readouterr().err
    assert list(tmp_path.iterdir()) == []


def test_the_flag_holds_for_the_processes_of_its_command_and_no_longer(monkeypatch):
    inherited = []

    def plan_cluster(*arguments, **options):
        inherited.append(peer_environment()[VARIABLE])
        raise ConfigError("enough")

    replace_everywhere(monkeypatch, "gaia_grpc.cli.local_cluster.plan_cluster", plan_cluster)
    main(["up", "--transport", NGHTTP2])
    assert inherited == [NGHTTP2]
    assert VARIABLE not in os.environ


def test_init_writes_the_choice_into_the_peers_file_and_keeps_it(tmp_path):
    def written(*flags):
        assert main(["init", "--new", "--host", "127.0.0.77", "--root", str(tmp_path), *flags]) == 0
        return load_peer_config({}, config_file=tmp_path / "etc/gaia/peer.toml").transport

    assert [written("--transport", NGHTTP2), written()] == [NGHTTP2, NGHTTP2]
    assert [written("--transport", GRPCIO), written("--transport", AUTO)] == [GRPCIO, AUTO]


@pytest.fixture(scope="module")
def mixed():
    chosen = {"n1": NGHTTP2, "n2": AUTO, "n3": GRPCIO}
    variables = {node: {VARIABLE: name} for node, name in chosen.items()}
    with Cluster(3, secure=True, environment_of=variables) as cluster:
        yield cluster


@pytest.mark.e2e
def test_the_ready_line_and_the_doctor_name_both_transports(mixed, capsys):
    main(["doctor", "--credentials", mixed.credentials])
    said = " ".join(capsys.readouterr().out.split())
    expected = {"n1": (NGHTTP2, NGHTTP2), "n2": (GRPCIO, NGHTTP2), "n3": (GRPCIO, GRPCIO)}
    for node, (clients, peers) in expected.items():
        assert f" transport={clients} peer_transport={peers}" in mixed.log(node)
        assert f"{node}: {clients} for clients, {peers} between peers" in said
        maps = Path(f"/proc/{mixed.peer(node).pid}/maps")
        assert not maps.exists() or ("/ngh2/" in maps.read_text()) == (peers == NGHTTP2)


@pytest.mark.e2e
def test_grpcurl_lists_calls_and_shows_error_details(mixed, tmp_path):
    need("grpcurl")
    credentials = read_credentials(Path(mixed.credentials))
    (tmp_path / "ca.pem").write_bytes(credentials.ca)

    def grpcurl(*arguments, token=credentials.token):
        *options, what = arguments
        options += ["-cacert", str(tmp_path / "ca.pem"), "-authority", CLUSTER]
        options += ["-H", f"authorization: Bearer {token}".strip()]
        command = ["grpcurl", *options, mixed.address("n1"), what]
        done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_S)
        return done.stdout + done.stderr

    assert "gaia.task.v1.TaskService" in grpcurl("list").split()
    assert json.loads(grpcurl("-d", '{"service": "liveness"}', "grpc.health.v1.Health/Check")) == {
        "status": "SERVING"
    }
    assert "Unauthenticated" in grpcurl("list", token="")
    assert "google.rpc.BadRequest" in grpcurl("gaia.task.v1.TaskService/EnqueueTask")


@pytest.mark.e2e
async def test_peers_and_clients_of_both_transports_form_one_cluster(mixed):
    options = {"timeout": PATIENCE_S}
    async with (
        mixed.client(transport=GRPCIO, **options) as usual,
        mixed.client(transport=NGHTTP2, **options) as other,
    ):
        ids = []
        for leader in mixed.node_ids:
            while await mixed.aio.leader(PATIENCE_S) != leader:
                request = TransferLeadershipRequest(node_id=leader)
                with suppress(GaiaError):  # an election may be in the way
                    await usual.call(lambda peer: peer.cluster.TransferLeadership, request)
            ids += [
                (await each.tasks.enqueue("grade", bytes(300_000))).task_id
                for each in (usual, other)
            ]
        await mixed.aio.kill(await mixed.aio.leader(PATIENCE_S))
        for task_id in ids:
            assert len((await other.tasks.get(task_id)).task.payload) == 300_000
    await mixed.aio.heal()
    await mixed.aio.assert_equal_logs_and_hashes(PATIENCE_S)

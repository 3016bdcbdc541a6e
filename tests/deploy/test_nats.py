"""A secure cell uses only NATS servers that keep others out, as those of our configuration do.

Everything stays on loopback, which counts as a network here.
"""

import asyncio
import os
import re
import ssl
import subprocess
from dataclasses import replace

import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.config import load_peer_config
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.node.stream.jetstream import connection
from gaia_grpc.node.stream.opening import make_stream
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.offline.recovery import CellTarget, restore_stream
from gaia_grpc.server.peer_server import PeerServer
from gaia_grpc.testing import Cluster, free_ports
from gaia_grpc.testing.nats_servers import NatsServers, find_nats_server
from tests.deploy.readers import DEPLOY
from tests.support.local_cluster import until
from tests.support.nats_cell import ALONE
from tests.support.pages import FENCED, ROOT

TLS = 'tls { cert_file: "FOLDER/nats.pem", key_file: "FOLDER/nats.key" }\n'
LOGIN = "include ./password.conf\nauthorization { user: gaia, password: $GAIA_NATS_PASSWORD }\n"


@pytest.fixture(autouse=True)
def files(tmp_path, monkeypatch):
    """Runs the manual's commands."""
    manual = (ROOT / "docs/operators/jetstream.md").read_text()
    [script] = [code for _, code in FENCED.findall(manual) if "openssl" in code]
    script = re.sub(r"10\.0\.0\.2\d", "127.0.0.1", script)
    subprocess.run(["sh", "-ec", script], cwd=tmp_path, check=True, capture_output=True)
    assert {each.stat().st_mode & 0o777 for each in tmp_path.iterdir()} == {0o600}
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "nats.pem"))
    monkeypatch.setenv("GAIA_STREAM_COPIES", "1")


@pytest.fixture
def network(monkeypatch):
    async def is_loopback(address):
        return False

    monkeypatch.setattr(connection, "is_loopback", is_loopback)


@pytest.fixture
def nats(tmp_path):
    servers = NatsServers(tmp_path, free_ports(2))
    yield servers
    servers.stop()


def start(nats, settings, folder):
    nats.stop()
    nats.settings = settings.replace("FOLDER", str(folder))
    nats.start()


async def serve(nats, folder, **flags):
    """Starts a secure peer and stops it again; raises its error."""
    given = {"engine": nats.url, "cell": "north", "engine_credentials": str(folder / "nats-login")}
    given |= {"node_id": "n1", "listen": "127.0.0.1:0", "data_dir": str(folder / "peer")}
    server, stop = PeerServer(load_peer_config(given | flags)), asyncio.Event()
    running = asyncio.create_task(server.run(stop))
    await until(lambda: running.done() or server.ready.is_set())
    stop.set()
    await running


@pytest.mark.usefixtures("network")
@pytest.mark.parametrize(
    ("settings", "lacks"), [("", "TLS or a credential"), (TLS, "a credential"), (LOGIN, "TLS")]
)
async def test_a_secure_peer_refuses_an_open_server_at_each_start(nats, tmp_path, settings, lacks):
    start(nats, settings, tmp_path)
    refusal = f"admits clients without {lacks}, .* GAIA_INSECURE=1"
    with pytest.raises(ConfigError, match=refusal):
        await serve(nats, tmp_path, secure=True, bootstrap=True)
    await serve(nats, tmp_path, secure=True, bootstrap=True, insecure=True)
    assert (tmp_path / "peer/operator.json").exists()
    with pytest.raises(ConfigError, match=refusal):
        await serve(nats, tmp_path)
    (tmp_path / "peer/serve.toml").unlink()  # as in a cell that was made secure later
    with pytest.raises(ConfigError, match=refusal):
        await serve(nats, tmp_path)
    start(nats, TLS + LOGIN, tmp_path)
    await serve(nats, tmp_path)


@pytest.mark.usefixtures("network")
async def test_a_server_with_only_a_system_account_is_open(nats, tmp_path):
    """Its greeting says that it requires a credential."""
    start(nats, TLS + "accounts { $SYS { users: [{user: admin, password: secret}] } }\n", tmp_path)
    with pytest.raises(ConfigError, match="admits clients without a credential"):
        await serve(nats, tmp_path, secure=True, bootstrap=True, engine_credentials="")


async def test_a_server_on_loopback_may_be_open(nats, tmp_path):
    nats.start()
    await serve(nats, tmp_path, secure=True, bootstrap=True)


@pytest.mark.usefixtures("network")
async def test_a_secure_backup_is_not_restored_to_an_open_server(nats, tmp_path, monkeypatch):
    with Cluster(1, secure=True) as cluster:
        words = ("backup", str(tmp_path / "backup"), "--credentials", cluster.credentials)
        assert await asyncio.to_thread(main, words) == 0
    nats.start()
    arguments = (tmp_path / "backup", CellTarget(nats.url, "north"), tmp_path / "peer")
    with pytest.raises(ConfigError, match="admits clients without"):
        await restore_stream(*arguments)
    monkeypatch.setenv("GAIA_INSECURE", "1")
    assert (await restore_stream(*arguments)).secure  # without --force, so the cell was not there


def start_shipped(nats, folder):
    text = (DEPLOY / "nats/nats-server.conf").read_text().replace("/etc/nats", str(folder))
    for number, server in enumerate(nats.servers.values(), start=21):
        text = text.replace(f"10.0.0.{number}:6222", server.peer_address)
    for name, server in nats.servers.items():
        own = text.replace("server_name: s1", f"server_name: {name}")
        own = own.replace("0.0.0.0:4222", server.address)
        own = own.replace("0.0.0.0:6222", server.peer_address)
        assert "0.0.0.0" not in own
        assert "10.0.0." not in own
        (folder / name).with_suffix(".conf").write_text(
            own.replace("/var/lib/nats", str(server.data_dir))
        )
        server.run([find_nats_server(), "-c", str(folder / f"{name}.conf")], os.environ)


@pytest.mark.usefixtures("network")
async def test_the_shipped_file_keeps_others_out_and_the_streams_of_open_servers(tmp_path):
    nats, streams = NatsServers(tmp_path, free_ports(6)), []
    config = replace(ALONE, copies=3)

    async def open_cell(url, login, *, secure=True):
        streams.append(stream := make_stream(url, "north", str(login), config, secure=secure))
        await insist(config, lambda: stream.open(create=not secure))
        return stream

    try:
        nats.start()
        old = await open_cell(nats.url, tmp_path / "nats-login", secure=False)
        await insist(config, lambda: old.found(b"stored while open"))
        await old.close()
        nats.stop()
        start_shipped(nats, tmp_path)
        url = nats.url.replace("nats://", "tls://")
        new = await open_cell(url, tmp_path / "nats-login")
        [entry] = await insist(config, lambda: new.read(1, 1))
        assert entry.data == b"stored while open"
        with pytest.raises(StartupError, match="refuses the credential"):
            await open_cell(url, "")

        host, port = nats.servers["s1"].peer_address.split(":")
        reader, writer = await asyncio.open_connection(host, port, ssl=ssl.create_default_context())
        with pytest.raises(ssl.SSLError, match="CERTIFICATE"):
            await reader.readline()  # a further server, without the certificate
        writer.close()
    finally:
        for stream in streams:
            await stream.close()
        nats.stop()

"""`gaia serve --secure` creates a cluster of one, and `gaia serve` alone goes on with it."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path

import pytest

from gaia_grpc.client import Client
from gaia_grpc.config import PeerConfig, load_peer_config
from gaia_grpc.config.saved import save_options
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.server.peer_server import PeerServer
from tests.server.test_server import make_configs, refused, running
from tests.support.ports import free_port


def load(environ: dict[str, str] | None = None, **flags: object) -> PeerConfig:
    return load_peer_config(flags, environ=environ or {})


def test_what_is_not_given_is_derived_from_the_host() -> None:
    config = load(secure=True, host="school-1.example")
    assert (config.node_id, config.data_dir, config.bootstrap) == ("n1", "gaia-data", True)
    assert config.listen == "school-1.example:50051"
    assert config.peers == (("n1", "school-1.example:50151"),)
    other = load(secure=True, host="::1", node_id="first", peer_listen="[::1]:7")
    assert (other.listen, other.peers) == ("[::1]:50051", (("first", "[::1]:7"),))
    with pytest.raises(ConfigError, match="--host is missing"):
        load(secure=True)


def test_a_peer_that_listens_everywhere_is_reached_at_its_host(tmp_path: Path) -> None:
    """As in a container, or where a machine does not have its public address itself."""
    everywhere = {"listen": "0.0.0.0:1", "peer_listen": "[::]:2", "data_dir": str(tmp_path)}
    config = load(secure=True, host="school-1.example", **everywhere)
    assert (config.listen, config.peer_listen) == ("0.0.0.0:1", "[::]:2")
    assert config.client_address == "school-1.example:1"
    assert config.peers == (("n1", "school-1.example:2"),)
    save_options(config)
    assert load(data_dir=str(tmp_path)) == config


def test_given_options_are_kept_and_later_ones_replace_them(tmp_path: Path) -> None:
    place = str(tmp_path / "data")
    Path(place).mkdir()
    first = load(
        secure=True, host="10.0.0.11", node_id="a", data_dir=place, advertise="school:1",
        settings=[("task.max_retries", "5")],
    )  # fmt: skip
    save_options(first)
    assert load(data_dir=place) == first
    assert load({"GAIA_DATA_DIR": place}) == first
    moved = load(data_dir=place, host="10.0.0.12", peers={"a": "10.0.0.12:50151", "b": "b:1"})
    assert (moved.listen, moved.node_id) == ("10.0.0.12:50051", "a")
    save_options(moved)
    assert load(data_dir=place) == moved
    assert (Path(place) / "serve.toml").stat().st_mode & 0o777 == 0o600


@asynccontextmanager
async def secure_peer(config: PeerConfig) -> AsyncIterator[Client]:
    """Runs the peer; yields a client with the file that it wrote for its first operator."""
    server, stop = PeerServer(config), asyncio.Event()
    ready = asyncio.ensure_future(server.ready.wait())
    running_peer = asyncio.ensure_future(server.run(stop))
    try:
        await asyncio.wait((ready, running_peer), return_when=asyncio.FIRST_COMPLETED)
        async with Client.connect(credentials=Path(config.data_dir) / "operator.json") as client:
            yield client
    finally:
        ready.cancel()
        stop.set()
        await running_peer


async def test_a_secure_cluster_of_one_goes_on_without_options(tmp_path: Path) -> None:
    place = str(tmp_path / "data")
    ports = {name: f"127.0.0.1:{free_port()}" for name in ("listen", "peer_listen")}
    async with secure_peer(load(secure=True, data_dir=place, **ports)) as client:
        before = await client.cluster.status()
        await client.tasks.enqueue("grade", idempotency_key="k-1")
    async with secure_peer(load(data_dir=place)) as client:
        assert (await client.cluster.status()).cluster_id == before.cluster_id
        assert (await client.tasks.enqueue("grade", idempotency_key="k-1")).existing
    assert not load(data_dir=place).bootstrap, "the saved options may outlive the log"
    (tmp_path / "data" / "tls").rename(tmp_path / "lost")
    error = await refused(load(data_dir=place))
    assert isinstance(error, StartupError)
    assert "copy the folder from another peer" in error.message


@pytest.mark.parametrize("others", [{"join": True}, {"peers": "n1=127.0.0.1:1,n2=127.0.0.1:2"}])
async def test_a_secure_cluster_begins_on_one_machine(
    tmp_path: Path, others: dict[str, object]
) -> None:
    config = load(secure=True, host="127.0.0.1", data_dir=str(tmp_path / "data"), **others)
    error = await refused(config)
    assert isinstance(error, ConfigError)
    assert "prints how the others join" in error.message
    assert not (tmp_path / "data" / "tls").exists()


async def test_an_open_cluster_does_not_become_secure_by_accident(tmp_path: Path) -> None:
    (config,) = make_configs(tmp_path)
    async with running(config):
        pass
    error = await refused(replace(config, secure=True))
    assert isinstance(error, ConfigError)
    assert "holds an open cluster" in error.message
    async with running(config):
        pass

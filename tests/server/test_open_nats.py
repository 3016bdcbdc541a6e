"""An open peer on JetStream. Quick tests import test_server.py, and have no client of NATS."""

from dataclasses import replace
from unittest.mock import AsyncMock

from gaia_grpc.node.stream.jetstream import connection
from gaia_grpc.testing.nats_servers import NatsServers
from tests.server.test_server import make_configs, running
from tests.support.nats_cell import ALONE
from tests.support.ports import free_port


async def test_an_open_peer_uses_an_open_nats_server_beyond_loopback(tmp_path, monkeypatch):
    monkeypatch.setattr(connection, "is_loopback", AsyncMock(return_value=False))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "tls").mkdir()  # the working directory is not the data directory
    nats = NatsServers(tmp_path, [free_port(), free_port()])
    config = replace(make_configs(tmp_path)[0], engine=nats.url, stream=ALONE)
    nats.start()
    try:
        for cell, data_dir in (("north", str(tmp_path / "n1")), ("south", "")):
            async with running(replace(config, cell=cell, data_dir=data_dir)):
                pass
    finally:
        nats.stop()

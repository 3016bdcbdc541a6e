"""`--credentials`, and what commands say if only one side speaks TLS."""

import asyncio
import json
import os
from collections.abc import Awaitable, Callable
from pathlib import Path

import pytest

from gaia_grpc.cli.main import main
from tests.client.fake_peer import FakePeer
from tests.server.test_server import make_configs, running
from tests.support.certificates import TOKEN, Authority

Gaia = Callable[..., Awaitable[tuple[int, str, str]]]


@pytest.fixture
def gaia(capsys: pytest.CaptureFixture[str]) -> Gaia:
    """Returns a function that runs a command beside the peers of this process."""

    async def run(*arguments: str) -> tuple[int, str, str]:
        capsys.readouterr()
        code = await asyncio.to_thread(main, arguments)
        captured = capsys.readouterr()
        return code, captured.out, captured.err

    return run


def write(path: Path, address: str, ca: bytes) -> str:
    path.write_text(json.dumps({"addresses": [address], "ca": ca.decode(), "token": TOKEN}))
    return str(path)


async def test_5_commands_use_a_secure_cluster_with_the_credentials_file(
    tmp_path: Path, gaia: Gaia, monkeypatch: pytest.MonkeyPatch
) -> None:
    authority = Authority(tmp_path / "cluster")
    (config,) = make_configs(tmp_path)
    authority.equip(Path(config.data_dir))
    async with running(config, operator=authority.operator) as (peer,):
        address = peer.server.config.listen
        code, _, error = await gaia("status", "--cluster", address)
        assert code == 1
        assert f"{address} uses TLS" in error
        assert "GAIA_CREDENTIALS" in error
        tokens = ("--secret-file", str(tmp_path / "tokens.json"))
        assert await gaia("web", "--cluster", address, *tokens) == (1, "", error)
        file = write(tmp_path / "kim.json", address, authority.ca)
        code, out, _ = await gaia("status", "--credentials", file)
        assert (code, "certificates: 396 days left" in out) == (0, True)
        assert "GAIA_CREDENTIALS" not in os.environ
        code, out, _ = await gaia("call", "ClusterService/GetStatus", "--credentials", file)
        assert (code, '"nodeId": "n1"' in out) == (0, True)
        other = write(tmp_path / "other.json", address, Authority(tmp_path / "other").ca)
        monkeypatch.setenv("GAIA_CREDENTIALS", other)
        code, _, error = await gaia("tasks", "list")
        assert code == 1
        assert f"{address} has no valid certificate of the cluster that {other} is for" in error


async def test_credentials_for_an_open_cluster_are_refused_with_the_reason(
    tmp_path: Path, gaia: Gaia
) -> None:
    plain = await FakePeer().start()
    file = write(tmp_path / "kim.json", plain.address, Authority(tmp_path / "cluster").ca)
    code, _, error = await gaia("status", "--credentials", file)
    await plain.stop()
    assert code == 1
    assert f"{plain.address} uses no TLS" in error

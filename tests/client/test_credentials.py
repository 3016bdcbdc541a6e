"""Clients of a secure cluster: the credentials file, TLS, and the token in every call."""

import json
import subprocess
import sys
from collections.abc import AsyncIterator
from pathlib import Path

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client, connect_blocking
from gaia_grpc.common import credentials
from gaia_grpc.errors import ConfigError, UnavailableError
from tests.client.fake_peer import FakePeer
from tests.support.certificates import Authority

TOKEN = "gaia_secret"


@pytest.fixture
def authority(tmp_path: Path) -> Authority:
    return Authority(tmp_path / "cluster")


@pytest.fixture
async def secure(authority: Authority) -> AsyncIterator[FakePeer]:
    tls = authority.credentials("uuid").of_client_port()
    peer = await FakePeer().start(credentials=tls)
    peer.answers["GetTask"] = get_task
    yield peer
    await peer.stop()


async def get_task(request: task_pb2.GetTaskRequest, context: object) -> task_pb2.GetTaskResponse:
    return task_pb2.GetTaskResponse(task=task_pb2.Task(task_id=request.task_id))


@pytest.fixture
def file(tmp_path: Path, authority: Authority, secure: FakePeer) -> Path:
    return write(tmp_path, addresses=[secure.address], ca=authority.ca.decode(), token=TOKEN)


def write(folder: Path, **content: object) -> Path:
    path = folder / "kim.json"
    path.write_text(json.dumps(content), encoding="utf-8")
    return path


async def test_every_call_has_the_token(file: Path, secure: FakePeer) -> None:
    async with Client.connect(credentials=file) as client:
        await client.tasks.get("t-1")
        await client.peer().tasks.GetTask(task_pb2.GetTaskRequest(task_id="t-2"))
        await client.cluster.statuses()
    methods = {method for method, _, _ in secure.requests}
    assert methods == {"GetStatus", "GetTask"}
    assert set(secure.tokens) == {f"Bearer {TOKEN}"}


async def test_a_program_for_an_open_cluster_takes_the_file_from_the_environment(
    file: Path, secure: FakePeer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GAIA_CREDENTIALS", str(file))
    async with Client.connect(secure.address) as client:
        assert (await client.tasks.get("t-1")).task.task_id == "t-1"
    async with Client.connect() as client:
        assert client.addresses == (secure.address,)
    monkeypatch.setenv("GAIA_CLUSTER", "127.0.0.1:1")  # after a move, all peers have new addresses
    assert Client.connect().addresses == ("127.0.0.1:1",)


def empty(file):
    """As a shell does when it begins to write a file."""
    file.write_text("")


async def test_a_new_token_in_the_file_needs_no_restart(
    file: Path, secure: FakePeer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(credentials, "LOOK_INTERVAL_S", 0)
    async with Client.connect(credentials=file) as client:
        write(file.parent, addresses=[secure.address], token="gaia_new")
        await client.tasks.get("t-1")
        write(file.parent, token="gaia_of_a_file_without_addresses")
        await client.tasks.get("t-1")
        write(file.parent, addresses=[secure.address], token="gaia_newer")
        await client.tasks.get("t-1")
        empty(file)
        await client.tasks.get("t-1")
        write(file.parent, addresses=[secure.address], token="gaia_newest")
        await client.tasks.get("t-1")
    calls = zip(secure.requests, secure.tokens, strict=True)
    assert [token for (name, _, _), token in calls if name == "GetTask"] == [
        f"Bearer gaia_{name}" for name in ("new", "new", "newer", "newer", "newest")
    ]


async def test_no_token_is_sent_without_tls(file: Path) -> None:
    plain = await FakePeer().start()
    try:
        with pytest.raises(UnavailableError):
            await Client.connect(plain.address, credentials=file, connect_timeout=0.2)
        assert not plain.requests
        async with Client.connect(plain.address, credentials="") as client:
            await client.cluster.status()
        assert set(plain.tokens) == {""}
    finally:
        await plain.stop()


async def test_a_peer_of_another_cluster_gets_no_call(tmp_path: Path, secure: FakePeer) -> None:
    other = Authority(tmp_path / "other").ca.decode()
    file = write(tmp_path, addresses=[secure.address], ca=other, token=TOKEN)
    with pytest.raises(UnavailableError, match="CERTIFICATE_VERIFY_FAILED"):
        await Client.connect(credentials=file, connect_timeout=0.2)
    assert not secure.requests


def test_the_blocking_client_takes_the_file_too(tmp_path: Path, authority: Authority) -> None:
    file = write(tmp_path, addresses=["127.0.0.1:1"], ca=authority.ca.decode(), token=TOKEN)
    with connect_blocking(credentials=file, connect_timeout=0) as client:
        assert client.addresses == ("127.0.0.1:1",)


@pytest.mark.parametrize(
    ("content", "message"),
    [
        ('{"addresses"', "holds no JSON"),
        ("[]", "is not a credentials file"),
        ('{"ca": ""}', "addresses is not a list"),
        ('{"addresses": ["nowhere"]}', "addresses is not a list"),
        ('{"addresses": 3}', "addresses is not a list"),
        ('{"addresses": ["a:1"], "ca": "ca.pem"}', "ca is not a certificate"),
        ('{"addresses": ["a:1"], "token": "a\\nb"}', "token is not plain text"),
    ],
)
def test_a_file_that_is_wrong_is_named_with_its_fault(
    tmp_path: Path, content: str, message: str
) -> None:
    path = tmp_path / "kim.json"
    path.write_text(content)
    with pytest.raises(ConfigError, match=message) as caught:
        Client.connect(credentials=path)
    assert str(path) in caught.value.message


@pytest.mark.slow
def test_the_sdk_works_without_cryptography() -> None:
    code = "import sys; sys.modules['cryptography'] = None; import gaia_grpc.client"
    assert subprocess.run([sys.executable, "-c", code], check=False).returncode == 0

"""The pages speak TLS with the files that they are given."""

import asyncio
import ssl
from functools import partial
from pathlib import Path

import pytest
import structlog

from gaia_grpc.common.tls_look import shown_certificate
from gaia_grpc.errors import ConfigError
from gaia_grpc.tls.certificates import make_ca, make_key, make_peer_certificate
from gaia_grpc.web import certificate
from gaia_grpc.web.access import Tokens
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.server import serve
from tests.support.certificates import now
from tests.support.patience import PATIENCE_S
from tests.support.served_peer import eventually


def write(folder: Path) -> bytes:
    """Writes a new certificate of 127.0.0.1 and its key; returns the certificate (DER)."""
    made = make_peer_certificate(make_ca(now()), make_key(), "board", ["127.0.0.1"], now())
    (folder / "key.pem").write_bytes(made.key)
    (folder / "cert.pem").write_bytes(made.certificate)
    return ssl.PEM_cert_to_DER_cert(made.certificate.decode())


async def test_a_renewed_certificate_needs_no_restart_and_a_wrong_one_is_left_alone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(certificate, "LOOK_INTERVAL_S", 0.01)
    first = write(tmp_path)
    files = (tmp_path / "cert.pem", tmp_path / "key.pem")
    ready: asyncio.Future[str] = asyncio.get_running_loop().create_future()
    config = WebConfig(["127.0.0.1:1"], "127.0.0.1:0", certificate=files)
    serving = asyncio.create_task(serve(config, Tokens("t" * 20, "o" * 20), ready.set_result))
    try:
        async with asyncio.timeout(PATIENCE_S):
            address = await ready
            while (shown := await shown_certificate(address, PATIENCE_S)) is None:
                pass
            assert shown == first
            for _ in range(2):
                with structlog.testing.capture_logs() as logs:
                    files[1].write_bytes(make_key())
                    await eventually(partial(bool, logs))
                assert logs[0]["event"] == "certificate_refused"
                assert await shown_certificate(address, PATIENCE_S) == shown
                shown = write(tmp_path)
                while await shown_certificate(address, PATIENCE_S) != shown:
                    pass
    finally:
        serving.cancel()
        await asyncio.wait({serving})


async def test_a_change_directly_after_the_start_is_noticed(tmp_path, monkeypatch):
    monkeypatch.setattr(certificate, "LOOK_INTERVAL_S", 0.01)
    write(tmp_path)
    files = (tmp_path / "cert.pem", tmp_path / "key.pem")
    (other := tmp_path / "other.pem").write_bytes(make_key())
    with structlog.testing.capture_logs() as logs, certificate.renewed_context(files):
        other.replace(files[1])
        await eventually(partial(bool, logs))
    assert logs[0]["event"] == "certificate_refused"


def test_files_that_do_not_fit_are_told_at_the_start(tmp_path: Path) -> None:
    write(tmp_path)
    (tmp_path / "key.pem").write_bytes(make_key())
    files = (tmp_path / "cert.pem", tmp_path / "key.pem")
    with (
        pytest.raises(ConfigError, match=r"key.pem: .*KEY_VALUES_MISMATCH"),
        certificate.renewed_context(files),
    ):
        pass

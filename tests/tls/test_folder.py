"""Certificates that a peer makes, renews and checks."""

import errno
import os
import ssl
import subprocess
import sys
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import structlog

from gaia_grpc.errors import ConfigError
from gaia_grpc.tls import certificates, folder
from gaia_grpc.tls.certificates import (
    CA_VALIDITY,
    PEER_VALIDITY,
    Pair,
    load,
    make_ca,
    make_key,
    make_peer_certificate,
    names_of,
    validity,
)
from gaia_grpc.tls.folder import TlsFolder, create

NOW = datetime(2026, 9, 1, 8, tzinfo=UTC)
UUID = "0b7c"


class Clock:
    def __init__(self) -> None:
        self.now = NOW

    def __call__(self) -> datetime:
        return self.now


@pytest.fixture
def clock() -> Clock:
    return Clock()


@pytest.fixture
def opened(tmp_path: Path, clock: Clock) -> Callable[..., TlsFolder]:
    """Opens a new folder as a peer does at its start."""
    create(tmp_path / "tls", NOW)

    def open_folder(hosts: tuple[str, ...] = (), uuid: str = UUID, **options: object) -> TlsFolder:
        return TlsFolder(tmp_path / "tls", uuid, hosts, clock, **options)  # type: ignore[arg-type]

    return open_folder


def handshake(client: ssl.SSLContext, server: Pair, tmp_path: Path, name: str) -> None:
    """Does a TLS handshake in memory; raises `ssl.SSLError` if the client refuses the server."""
    for part, data in (("shown.pem", server.certificate), ("shown.key", server.key)):
        (tmp_path / part).write_bytes(data)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "shown.pem", tmp_path / "shown.key")
    to_server, to_client = ssl.MemoryBIO(), ssl.MemoryBIO()
    sides = [
        client.wrap_bio(to_client, to_server, server_hostname=name),
        context.wrap_bio(to_server, to_client, server_side=True),
    ]
    while sides:
        try:
            sides[0].do_handshake()
            sides.pop(0)
        except ssl.SSLWantReadError:
            sides.reverse()


@pytest.mark.parametrize(
    "name", ["cluster.gaia", "peer.gaia", f"{UUID}.peer.gaia", "n1.school.example", "10.0.0.11"]
)
def test_a_certificate_is_good_for_each_name_of_its_peer(
    opened: Callable[..., TlsFolder], tmp_path: Path, name: str
) -> None:
    current = opened(("n1.school.example", "10.0.0.11")).current
    client = ssl.create_default_context(cadata=current.ca.decode())
    handshake(client, current.own, tmp_path, name)
    with pytest.raises(ssl.SSLCertVerificationError):
        handshake(client, current.own, tmp_path, "other.peer.gaia")


def test_keys_are_private_and_modes_that_are_too_wide_are_corrected(
    opened: Callable[..., TlsFolder], tmp_path: Path
) -> None:
    opened()
    path = tmp_path / "tls"
    path.chmod(0o755)
    (path / "ca.key").chmod(0o644)
    opened()
    assert path.stat().st_mode & 0o777 == 0o700
    modes = {file.name: file.stat().st_mode & 0o777 for file in path.iterdir()}
    assert modes == {"ca.pem": 0o600, "ca.key": 0o600, "peer.key": 0o600}


def test_a_folder_that_a_container_mounts_may_be_read_only(
    opened: Callable[..., TlsFolder], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    own_ca(tmp_path / "tls")
    (tmp_path / "tls" / "peer.key").chmod(0o644)

    def refuse(path: Path, mode: int) -> None:
        raise OSError(errno.EROFS, "Read-only file system")

    monkeypatch.setattr(Path, "chmod", refuse)
    with structlog.testing.capture_logs() as logs:
        opened()
    assert ("not_private", "Read-only file system") in {
        (entry["event"], entry.get("reason")) for entry in logs
    }


def test_a_host_that_is_no_name_is_left_out(opened: Callable[..., TlsFolder]) -> None:
    certificate = load(opened((f"{'n' * 64}.example", "schüler.example")).current.own.certificate)
    assert names_of(certificate[0])[3:] == ("xn--schler-5ya.example",)


def test_each_start_makes_a_new_certificate_for_the_same_key(
    opened: Callable[..., TlsFolder], clock: Clock
) -> None:
    before = opened().current
    clock.now += timedelta(days=800)
    after = opened().current
    assert after.own.key == before.own.key
    assert after.ca == before.ca
    begin, end = validity(after.own.certificate)
    assert (clock.now - begin, end - clock.now) == (timedelta(days=365), timedelta(days=397))


def test_a_running_peer_renews_its_certificate_in_time(
    opened: Callable[..., TlsFolder], clock: Clock
) -> None:
    certificates_of = opened()
    for _ in range(2):
        before = certificates_of.current
        clock.now += timedelta(days=96)
        assert not certificates_of.look()
        assert certificates_of.current is before
        clock.now += timedelta(days=2)
        assert certificates_of.look()
        _, end = validity(certificates_of.current.own.certificate)
        assert end == clock.now + timedelta(days=397)
        assert not certificates_of.look()


def test_a_clock_that_is_set_right_after_the_start_gives_a_new_certificate(
    opened: Callable[..., TlsFolder], clock: Clock
) -> None:
    clock.now = datetime(2070, 1, 1, tzinfo=UTC)
    certificates_of = opened()
    clock.now = NOW
    assert certificates_of.look()
    assert validity(certificates_of.current.own.certificate)[0] < NOW


def own_ca(path: Path, uuid: str = UUID) -> Pair:
    """Puts a peer's certificate of a CA into the folder whose key stays elsewhere."""
    ca = make_ca(NOW)
    pair = make_peer_certificate(ca, make_key(), uuid, (), NOW)
    (path / "ca.key").unlink(missing_ok=True)
    replace_file(path / "ca.pem", ca.certificate)
    replace_file(path / "peer.pem", pair.certificate)
    replace_file(path / "peer.key", pair.key)
    return pair


def replace_file(path, content):
    """Gives the file a new inode, since two quick writes may get the same modification time."""
    (draft := path.with_suffix(".new")).write_bytes(content)
    draft.replace(path)


def test_a_certificate_of_the_schools_own_ca_is_used_as_it_is(
    opened: Callable[..., TlsFolder], tmp_path: Path, clock: Clock
) -> None:
    pair = own_ca(tmp_path / "tls")
    certificates_of = opened()
    assert certificates_of.current.own == pair
    clock.now += timedelta(days=380)
    assert not certificates_of.look()  # renewing is the school's
    renewed = own_ca(tmp_path / "tls")
    assert certificates_of.look()
    assert certificates_of.current.own == renewed


@pytest.mark.parametrize("fault", ["missing", "empty", "replaced", "overwritten"])
def test_a_fault_of_the_files_is_logged_once_each_time_that_it_returns(opened, tmp_path, fault):
    own_ca(tmp_path / "tls")
    key, certificates_of = tmp_path / "tls" / "peer.key", opened()
    for _ in range(2):
        before = certificates_of.current
        if fault == "missing":
            key.unlink()
        elif fault == "overwritten":  # as `cp -p` does: only the modification time differs
            key.write_bytes(make_key())
            os.utime(key, ns=(0, 0))
        else:
            replace_file(key, make_key() if fault == "replaced" else b"")
        with structlog.testing.capture_logs() as logs:
            assert [certificates_of.look(), certificates_of.look()] == [False, False]
        assert [entry["event"] for entry in logs] == ["certificates_refused"]
        assert certificates_of.current is before
        renewed = own_ca(tmp_path / "tls")
        assert certificates_of.look()
        assert certificates_of.current.own == renewed


def test_files_that_are_written_again_with_the_same_content_are_no_change(opened, tmp_path):
    pair = own_ca(tmp_path / "tls")
    certificates_of = opened()
    replace_file(tmp_path / "tls" / "peer.pem", pair.certificate)
    assert not certificates_of.look()


def test_a_running_peer_stops_renewing_once_the_school_issues_its_certificate(
    opened, tmp_path, clock
):
    certificates_of = opened()
    pair = own_ca(tmp_path / "tls")
    assert certificates_of.look()
    clock.now += timedelta(days=380)
    assert not certificates_of.look()
    assert (certificates_of.current.own, certificates_of.authority()) == (pair, None)


def test_the_first_end_is_that_of_what_the_peer_does_not_renew(
    opened: Callable[..., TlsFolder], tmp_path: Path
) -> None:
    assert opened().current.first_end() == NOW + CA_VALIDITY
    files = (tmp_path / "school.pem", tmp_path / "school.key")
    school = make_peer_certificate(make_ca(NOW), make_key(), "school", (), NOW - timedelta(days=9))
    files[0].write_bytes(school.certificate)
    files[1].write_bytes(school.key)
    assert opened(for_clients=files).current.first_end() == NOW + PEER_VALIDITY - timedelta(days=9)
    own_ca(tmp_path / "tls")
    assert opened().current.first_end() == NOW + PEER_VALIDITY


def test_files_that_do_not_fit_are_refused_with_their_name(
    opened: Callable[..., TlsFolder], tmp_path: Path
) -> None:
    path = tmp_path / "tls"
    own_ca(path, uuid="another")
    with pytest.raises(ConfigError, match=r"peer\.pem: .* lacks the name 0b7c\.peer\.gaia"):
        opened()
    own_ca(path)
    (path / "ca.pem").write_bytes(make_ca(NOW).certificate)
    with pytest.raises(ConfigError, match=r"peer\.pem: .* was not issued by the CA in ca\.pem"):
        opened()
    own_ca(path)
    (path / "peer.key").write_bytes(make_key())
    with pytest.raises(ConfigError, match=r"peer\.key: the key does not belong"):
        opened()
    (path / "peer.key").write_text("secret")
    with pytest.raises(ConfigError, match=r"peer\.key: it holds no private key in PEM form"):
        opened()
    (path / "peer.pem").unlink()
    with pytest.raises(ConfigError, match=r"peer\.pem: can't be read: No such file"):
        opened()


@pytest.mark.slow
def test_only_secure_peers_load_cryptography() -> None:
    code = "import gaia_grpc.server.process, gaia_grpc.client, gaia_grpc.cli.main, sys; "
    code += "sys.exit('cryptography' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", code], check=False).returncode == 0
    assert certificates.__name__ in sys.modules
    assert folder.NAME == "tls"

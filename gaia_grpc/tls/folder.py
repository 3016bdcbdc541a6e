"""The folder `tls/` in a peer's data directory, and the certificates that the peer shows now.

ca.pem      the CA of the cluster; whoever has a certificate of it is a peer
ca.key      its key: then this peer makes its own certificate, at each start and in time
peer.key    this peer's key, which stays
peer.pem    only without ca.key: this peer's certificate, made by the school's own CA
"""

import threading
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

import structlog

from gaia_grpc.common import file_state
from gaia_grpc.common.bounded import read_small
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.common.private_files import make_private_folder, narrow, write_private
from gaia_grpc.errors import ConfigError
from gaia_grpc.tls.certificates import (
    Pair,
    check_pair,
    check_peer,
    handshake_fault,
    load,
    make_ca,
    make_key,
    make_peer_certificate,
    uuid_in,
    validity,
)

NAME = "tls"
CA_CERTIFICATE = "ca.pem"
CA_KEY = "ca.key"
PEER_CERTIFICATE = "peer.pem"
PEER_KEY = "peer.key"
NAMES = (CA_CERTIFICATE, CA_KEY, PEER_CERTIFICATE, PEER_KEY)

RENEW_BEFORE = timedelta(days=300)
"""A certificate that ends earlier than this is replaced."""
LOOK_INTERVAL_S = 60.0
"""A machine without a battery for its clock may get the right time a moment after its start."""

Signature = tuple[tuple[int, ...], ...]

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.tls")


@dataclass(frozen=True, slots=True)
class Certificates:
    """All that one peer shows to others, and checks them with."""

    ca: bytes
    own: Pair
    for_clients: Pair | None = None
    """The school's own certificate, for clients that do not ask for the names of the cluster."""
    renews_own: bool = True
    """Whether the peer has the key of the CA, and so makes its own certificate."""

    def first_end(self) -> datetime:
        """Returns when the first certificate ends that this peer does not renew."""
        kept = [self.ca]
        if self.for_clients is not None:
            kept.append(self.for_clients.certificate)
        if not self.renews_own:
            kept.append(self.own.certificate)
        return min(each.not_valid_after_utc for text in kept for each in load(text))


def create(path: Path, now: datetime) -> None:
    """Makes the folder `path` with the CA of a new cluster, all or nothing; raises `OSError`."""
    fill(path, make_ca(now))


def copy_ca(source: Path, path: Path) -> None:
    """Makes the folder `path` for another peer of the cluster of `source`; raises `OSError`."""
    fill(path, Pair((source / CA_CERTIFICATE).read_bytes(), (source / CA_KEY).read_bytes()))


def fill(path: Path, ca: Pair) -> None:
    """Makes the folder `path` with a CA, all or nothing; raises `OSError`."""
    part = path.with_name(f".{path.name}.part")
    make_private_folder(part)
    write_private(part / CA_KEY, ca.key)
    write_private(part / CA_CERTIFICATE, ca.certificate)
    part.rename(path)


def own_pair(path: Path, shown: bytes) -> Pair:
    """Returns a certificate for whoever reads the folder of a running peer, with its key.

    `shown` is the certificate (DER) of that peer. Raises `ConfigError`.
    """
    if not (path / CA_KEY).exists():
        return _read_pair(path / PEER_CERTIFICATE, path / PEER_KEY)
    ca = _read_pair(path / CA_CERTIFICATE, path / CA_KEY)
    peer_uuid = uuid_in(shown)
    return make_peer_certificate(ca, _read(path / PEER_KEY), peer_uuid, (), datetime.now(UTC))


class TlsFolder:
    """The certificates of one peer. `current` may be read by any thread."""

    def __init__(
        self,
        path: Path,
        peer_uuid: str,
        hosts: Iterable[str],
        now: Callable[[], datetime],
        *,
        for_clients: tuple[Path, Path] | None = None,
    ) -> None:
        """Reads the files and makes this peer's certificate.

        Args:
            path: the folder.
            peer_uuid: identity of the data directory.
            hosts: names and addresses at which others reach this peer.
            now: the clock.
            for_clients: files with the school's own certificate and its key.

        Raises:
            ConfigError: a file is missing, or does not fit the others.
        """
        self._path = path
        self.peer_uuid = peer_uuid
        self._hosts = tuple(hosts)
        self.now = now
        self._for_clients = for_clients
        self._stop = threading.Event()
        self._make_private()
        self._make_key()
        self._seen = self._signature()
        self.current = self._read()
        self._report()

    def watch(self, on_change: Callable[[], object]) -> None:
        """Looks at the files and the clock every minute, in a thread, until `close`.

        `on_change` is called in that thread.
        """

        def work() -> None:
            while not self._stop.wait(LOOK_INTERVAL_S):
                if self.look():
                    on_change()

        # Not on the loop, which a slow disk would block.
        threading.Thread(target=work, name="tls-files", daemon=True).start()

    def close(self) -> None:
        self._stop.set()

    def authority(self) -> tuple[bytes, bytes] | None:
        """Returns certificate and key of the CA, for a new peer; None if the key is not here."""
        if not self._has_ca_key:
            return None
        return _read(self._path / CA_CERTIFICATE), _read(self._path / CA_KEY)

    def look(self) -> bool:
        """Takes changed files, and renews this peer's certificate in time.

        Returns whether `current` is new. Files that do not fit are logged, and the old ones stay.
        """
        signature = self._signature()
        if signature == self._seen and not self._is_due():
            return False
        self._seen = signature
        try:
            found = self._read()
        except ConfigError as error:
            log.error("certificates_refused", reason=error.message, now="the old ones stay")
            return False
        if found == self.current:
            return False
        self.current = found
        self._report()
        return True

    @property
    def _has_ca_key(self) -> bool:
        return (self._path / CA_KEY).exists()

    def _is_due(self) -> bool:
        if not self._has_ca_key:
            return False
        begin, end = validity(self.current.own.certificate)
        return not begin < self.now() < end - RENEW_BEFORE

    def _read(self) -> Certificates:
        ca = _read(self._path / CA_CERTIFICATE)
        renews_own = self._has_ca_key
        own = self._make_own() if renews_own else self._read_own(ca)
        school = None if self._for_clients is None else _read_pair(*self._for_clients)
        return Certificates(ca, own, school, renews_own)

    def _make_private(self) -> None:
        for path in (self._path, *(self._path / name for name in NAMES)):
            try:
                if path.exists() and narrow(path):
                    log.warning("made_private", path=str(path), now="only its owner may read it")
            except OSError as error:  # such as a secret that a container mounts
                log.warning("not_private", path=str(path), reason=error.strerror)

    def _make_key(self) -> None:
        path = self._path / PEER_KEY
        if path.exists() or not self._has_ca_key:
            return
        with os_errors_as(ConfigError, f"{path}: can't be written"):
            write_private(path, make_key())

    def _make_own(self) -> Pair:
        ca = _read_pair(self._path / CA_CERTIFICATE, self._path / CA_KEY)
        key = _read(self._path / PEER_KEY)
        try:
            return make_peer_certificate(ca, key, self.peer_uuid, self._hosts, self.now())
        except ConfigError as error:
            raise ConfigError(f"{self._path / PEER_KEY}: {error.message}") from error

    def _read_own(self, ca: bytes) -> Pair:
        own = _read_pair(self._path / PEER_CERTIFICATE, self._path / PEER_KEY)
        try:
            check_peer(own.certificate, ca, self.peer_uuid)
        except ConfigError as error:
            raise ConfigError(f"{self._path / PEER_CERTIFICATE}: {error.message}") from error
        if fault := handshake_fault(load(own.certificate)[0]):
            path = str(self._path / PEER_CERTIFICATE)
            log.warning("certificate_unfit_for_peers", path=path, reason=f"it {fault}")
        return own

    def _report(self) -> None:
        shown = {"peers": self.current.own, "clients": self.current.for_clients}
        for to, pair in shown.items():
            if pair is not None:
                begin, end = validity(pair.certificate)
                days = {"shown_to": to, "first_day": f"{begin:%F}", "last_day": f"{end:%F}"}
                if begin < self.now() < end:
                    log.info("certificate", **days)
                else:
                    log.error("certificate_not_valid_today", **days)

    def _signature(self) -> Signature:
        """Returns what changes when a file is written."""
        paths = [*(self._path / name for name in NAMES), *(self._for_clients or ())]
        return tuple(file_state.signature(path) for path in paths)


def _read(path: Path) -> bytes:
    with os_errors_as(ConfigError, f"{path}: can't be read"):
        return read_small(path)


def _read_pair(certificate: Path, key: Path) -> Pair:
    pair = Pair(_read(certificate), _read(key))
    try:
        check_pair(pair)
    except ConfigError as error:
        raise ConfigError(f"{certificate} and {key}: {error.message}") from error
    return pair

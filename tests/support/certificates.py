"""Certificates for tests: folders `tls/` whose peers belong to one cluster."""

import shutil
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from gaia_grpc.common.credentials import Credentials, write_credentials
from gaia_grpc.tls.folder import TlsFolder, create
from gaia_grpc.tls.ports import PeerCredentials

TOKEN = "gaia_operator"


def now() -> datetime:
    return datetime.now(UTC)


class Authority:
    """The CA of one cluster."""

    def __init__(self, root: Path) -> None:
        self._root = root
        create(root / "tls", now())

    @property
    def ca(self) -> bytes:
        return (self._root / "tls" / "ca.pem").read_bytes()

    @property
    def operator(self) -> Credentials:
        """Credentials of the first operator."""
        return Credentials((), self.ca, TOKEN)

    def equip(self, data_dir: Path) -> None:
        """Gives a data directory what a founding peer has."""
        shutil.copytree(self._root / "tls", data_dir / "tls")
        write_credentials(data_dir / "operator.json", replace(self.operator, addresses=("a:1",)))

    def credentials(self, peer_uuid: str) -> PeerCredentials:
        """Returns the credentials of a peer with that uuid."""
        self.equip(self._root / peer_uuid)
        folder = TlsFolder(self._root / peer_uuid / "tls", peer_uuid, ("127.0.0.1",), now)
        return PeerCredentials(folder)

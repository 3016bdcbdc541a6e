"""One CA for all peers on this machine, so that they form a secure cluster."""

from collections.abc import Iterable
from datetime import UTC, datetime
from pathlib import Path

from gaia_grpc.common.credentials import (
    Credentials,
    make_token,
    read_credentials,
    write_credentials,
)
from gaia_grpc.common.private_files import write_private
lazy from gaia_grpc.tls import folder


class SharedAuthority:
    """The CA in the folder `tls` of `root`; each peer gets a copy of it."""

    def __init__(self, root: Path) -> None:
        self._folder = root / "tls"
        self.credentials = root / "operator.json"
        """A credentials file for clients, after `admit`."""

    @property
    def exists(self) -> bool:
        return self._folder.is_dir()

    def admit(self, addresses: Iterable[str]) -> None:
        """Writes the credentials file of an operator; its token stays the same."""
        if not self.exists:
            self._folder.parent.mkdir(parents=True, exist_ok=True)
            folder.create(self._folder, datetime.now(UTC))
        ca = (self._folder / folder.CA_CERTIFICATE).read_bytes()
        known = self.credentials.exists()
        token = read_credentials(self.credentials).token if known else make_token()
        write_credentials(self.credentials, Credentials(tuple(addresses), ca, token))

    def adopt(self, data_dir: Path) -> bool:
        """Takes the CA of a restored peer; returns False if it has none."""
        if has_ca := (data_dir / folder.NAME).is_dir():
            folder.copy_ca(data_dir / folder.NAME, self._folder)
        return has_ca

    def equip(self, data_dir: Path) -> None:
        """Gives a peer the CA, and the token that the first of them gives to the operator."""
        if not (data_dir / folder.NAME).is_dir():
            data_dir.mkdir(parents=True, exist_ok=True)
            folder.copy_ca(self._folder, data_dir / folder.NAME)
            write_private(data_dir / self.credentials.name, self.credentials.read_bytes())

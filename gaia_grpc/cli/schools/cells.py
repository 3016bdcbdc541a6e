"""How a command reaches the other cells of a platform."""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from gaia_grpc.client import Client
from gaia_grpc.common.credentials import find_credentials
from gaia_grpc.errors import ConfigError, NotFoundError
from gaia_grpc.files.cells import read_cells


@dataclass(frozen=True, slots=True)
class Door:
    """The addresses of a cell, and the file with its credentials if it is secure."""

    addresses: tuple[str, ...]
    credentials: str | Path = ""

    def client(self, school: str | None = None) -> Client:
        """Returns a client that connects with its first call."""
        return Client.connect(
            self.addresses, credentials=self.credentials, school=school, connect_timeout=0
        )


def doors_in(file: Path) -> dict[str, Door]:
    """Returns the cells of a file of cells."""
    return {
        name: Door(entry.addresses, (entry.credentials and entry.credentials.path) or "")
        for name, entry in read_cells(file).items()
    }


async def doors_known_to(client: Client) -> dict[str, Door]:
    """Returns the cells that the client's peers know."""
    cells = await client.schools.cells()
    if not cells:
        raise NotFoundError("the peers know no cells: start them with --cell NAME --cells FILE")
    if find_credentials(None):
        raise ConfigError("each secure cell has its own credentials: name them by --cells FILE")
    return {cell.cell_id: Door(tuple(cell.client_addresses)) for cell in cells}


async def check_target(client: Client, cell_id: str) -> None:
    """Raises `ConfigError` unless the client's peers can send a school on to this cell."""
    own = (await client.cluster.status()).cell_id
    others = [cell.cell_id for cell in await client.schools.cells() if cell.cell_id != own]
    if cell_id not in others:
        known = ", ".join(others) or "none"
        raise ConfigError(
            f"--to: {cell_id!r} is not one of the other cells; the peers know {known}"
        )


def door_to(doors: Mapping[str, Door], cell_id: str) -> Door:
    """Returns one cell; raises `ConfigError` if the file of cells lacks it."""
    if cell_id not in doors:
        raise ConfigError(f"--cells: the file has no cell {cell_id!r}")
    return doors[cell_id]

"""The file that tells each peer of a platform where all cells are.

    [cells]
    north = ["10.0.1.11:50051", "10.0.1.12:50051"]
    south = "south.json"

A secure cell has the name of a credentials file, which holds its addresses and CA, and a token.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from gaia_grpc.common.addresses import parse_targets
from gaia_grpc.common.credentials import Credentials, read_credentials
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.files.documents import read_toml

MAX_CELLS: Final = 1_000
"""The answer of ListCells has no pages."""


@dataclass(frozen=True, slots=True)
class CellEntry:
    """One line of the file."""

    cell_id: str
    addresses: tuple[str, ...]
    credentials: Credentials | None = None
    """Only of a secure cell."""


def read_cells(path: Path, own_cell: str | None = None) -> Mapping[str, CellEntry]:
    """Returns the cells by name, sorted. Raises `ConfigError` that names the line or key."""
    content = read_toml(path)
    unknown = sorted(content.keys() - {"cells"})
    if unknown:
        raise ConfigError(f"{path}: there is no table or key {unknown[0]!r}, only [cells]")
    cells = content.get("cells")
    if not isinstance(cells, dict) or not cells:
        raise ConfigError(f'{path}: needs a table [cells] with lines like north = ["HOST:PORT"]')
    if len(cells) > MAX_CELLS:
        raise ConfigError(f"{path}: has {len(cells)} cells, at most {MAX_CELLS} are allowed")
    if own_cell is not None and own_cell not in cells:
        raise ConfigError(f"{path}: has no cell {own_cell!r}, which --cell names")
    return {name: _entry(path, name, cells[name]) for name in sorted(cells)}


def _entry(path: Path, name: str, value: object) -> CellEntry:
    if not is_plain_id(name):
        raise ConfigError(f"{path}: the cell {name!r}: its name {PLAIN_RULE}")
    place = f"{path}: cells.{name}"
    if isinstance(value, str) and ":" not in value:
        try:
            known = read_credentials(path.parent / value)
        except ConfigError as error:
            raise ConfigError(f"{place}: {error.message}") from error
        return CellEntry(name, known.addresses, known)
    texts = [value] if isinstance(value, str) else value
    if not isinstance(texts, list) or not all(isinstance(text, str) for text in texts):
        raise ConfigError(f"{place}: is neither a list of HOST:PORT nor a credentials file")
    try:
        return CellEntry(name, parse_targets(",".join(texts)))
    except ConfigError as error:
        raise ConfigError(f"{place}: {error.message}") from error

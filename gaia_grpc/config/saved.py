"""The options of a secure peer: what is not given is derived, and what is given is kept.

They are kept in `serve.toml` in the data directory, so `gaia serve` alone goes on after a reboot.
"""

import json
from collections.abc import Mapping
from dataclasses import fields
from pathlib import Path

from gaia_grpc.common.addresses import is_wildcard, split_address
from gaia_grpc.common.private_files import write_private
from gaia_grpc.config.peer import PeerConfig
from gaia_grpc.errors import ConfigError

FILE_NAME = "serve.toml"
DATA_DIR = "gaia-data"
FIRST_PEER = "n1"
CLIENT_PORT = 50_051
PEER_PORT = 50_151
_KEPT = (
    "secure", "node_id", "host", "listen", "advertise", "peer_listen", "metrics_listen", "traces",
    "tls_cert", "tls_key", "cell", "cells", "engine", "engine_credentials", "bootstrap", "join",
    "transport", "peers", "settings",
)  # fmt: skip


def find_saved(flags: Mapping[str, object], variables: Mapping[str, str]) -> Path | None:
    """Returns the file in the data directory, if there is one."""
    directory = flags.get("data_dir") or variables.get("GAIA_DATA_DIR") or DATA_DIR
    path = Path(str(directory)) / FILE_NAME
    return path if path.is_file() else None


def derive_options(values: Mapping[str, object]) -> dict[str, object]:
    """Returns the options that a secure peer has unless others are given."""
    host = str(values.get("host") or "")
    engine = values.get("engine")
    if not host and not (values.get("listen") and (engine or values.get("peer_listen"))):
        raise ConfigError(
            "--host is missing: the name or address at which other machines reach this one"
        )
    place = f"[{host}]" if ":" in host else host
    listen, peer_listen = f"{place}:{CLIENT_PORT}", f"{place}:{PEER_PORT}"
    given = str(values.get("listen") or listen)
    clients = reached_at(host, given)
    own = reached_at(host, str(values.get("peer_listen") or peer_listen))
    return {
        "node_id": FIRST_PEER,
        "listen": listen,
        "advertise": "" if clients == given else clients,
        "peer_listen": "" if engine else peer_listen,
        "peers": () if engine else ((values.get("node_id") or FIRST_PEER, own),),
        "data_dir": DATA_DIR,
        "bootstrap": not (engine or values.get("join")),
    }


def reached_at(host: str, address: str) -> str:
    """Returns where others reach `address`, which may stand for all addresses of the machine."""
    if not host or not is_wildcard(address):
        return address
    place = f"[{host}]" if ":" in host else host
    return f"{place}:{split_address(address)[1]}"


def save_options(config: PeerConfig) -> None:
    """Keeps the options for the next start, except those that would be derived."""
    given = {name: getattr(config, name) for name in _KEPT}
    standard = {each.name: each.default for each in fields(PeerConfig)} | derive_options(given)
    tables: list[str] = []
    lines: list[str] = []
    for name, value in given.items():
        if value == standard[name]:
            continue
        if isinstance(value, tuple):
            tables += [f"[{name}]", *(f"{_text(key)} = {_text(item)}" for key, item in value)]
        else:
            lines.append(f"{name} = {_text(value)}")
    path = Path(config.data_dir) / FILE_NAME
    content = "\n".join([*lines, *tables, ""]).encode()
    if not path.exists() or path.read_bytes() != content:
        write_private(path, content)


def _text(value: object) -> str:
    """Returns a TOML value. Texts and switches look the same in JSON."""
    return json.dumps(value, ensure_ascii=False)

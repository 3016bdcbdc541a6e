"""Reads the units as they are installed: with the operator's edits and drop-ins."""

import re
from pathlib import Path
from typing import Final

from gaia_grpc.cli.init import files
from gaia_grpc.cli.init.machine import Machine

_PATH: Final = re.compile(r"""(?<![\w:/.}])/[^\s"',:]+""")
_READ_BY_SYSTEMD: Final = ("EnvironmentFile", "LoadCredential")


def directive(machine: Machine, unit: str, key: str) -> str:
    """Returns the last value of a key; empty if there is none."""
    return ["", *(value for name, value in _directives(machine, unit) if name == key)][-1]


def named_paths(machine: Machine, unit: str) -> set[Path]:
    """Returns the absolute paths in a unit, its variables and the peer's options."""
    directives = _directives(machine, unit)
    texts = [value for key, value in directives if not key.startswith(_READ_BY_SYSTEMD)]
    sources = {Path(value.lstrip("-")) for key, value in directives if key == "EnvironmentFile"}
    sources.add(machine.path(files.ENVIRONMENT.get(unit, files.PEER_TOML)))
    texts += [line for source in sources for line in _lines(source)]
    return {Path(found) for text in texts for found in _PATH.findall(text)}


def _directives(machine: Machine, unit: str) -> list[tuple[str, str]]:
    file = machine.path(f"{files.UNITS}/{unit}")
    sources = (file, *sorted(file.with_name(f"{unit}.d").glob("*.conf")))
    pairs = (line.partition("=") for source in sources for line in _lines(source))
    return [(key.strip(), value.strip()) for key, _, value in pairs]


def _lines(file: Path) -> list[str]:
    try:
        text = file.read_text(encoding="utf-8", errors="replace")
    except FileNotFoundError, PermissionError:  # a dry run needs no root
        return []
    kept = (line for line in text.splitlines() if not line.lstrip().startswith(("#", ";")))
    return "\n".join(kept).replace("\\\n", " ").splitlines()

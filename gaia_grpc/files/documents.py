"""Reads a TOML file: the configuration of a peer, of the cells, or of the doors."""

import re
import tomllib
from pathlib import Path
from typing import Any, Final

from gaia_grpc.common.bounded import is_too_deep
from gaia_grpc.errors import ConfigError, InvalidArgumentError
from gaia_grpc.files.text import read_text

MAX_TOML_DEPTH: Final = 20
_TOO_DEEP: Final = f"it is nested more than {MAX_TOML_DEPTH} levels deep"
_TEXT_OR_COMMENT: Final = re.compile(
    r'"""(?:[^"\\]|\\.|"(?!""))*+"{0,5}'
    r"|'''(?:[^']|'(?!''))*+'{0,5}"
    r'|"(?:[^"\\\n]|\\.)*+"?'
    r"|'[^'\n]*+'?"
    r"|#[^\n]*+",
    re.DOTALL,
)


def read_toml(path: Path) -> dict[str, Any]:
    """Returns the tables of a file. Raises `ConfigError`, which names the file."""
    try:
        return _parse(read_text(path))
    except OSError as error:
        raise ConfigError(f"{path}: can't be read: {error.strerror}") from error
    except InvalidArgumentError as error:
        raise ConfigError(error.message) from error
    except ValueError as error:
        raise ConfigError(f"{path}: {' '.join(str(error).split())}") from error


def _parse(text: str) -> dict[str, Any]:
    # The parser's memory grows with the square of the parts of a key such as `a.b.c`.
    keys = re.split(r"[=,\n]", _TEXT_OR_COMMENT.sub("", text))
    if any(key.count(".") >= MAX_TOML_DEPTH for key in keys):
        raise ValueError(_TOO_DEEP)
    try:
        tables = tomllib.loads(text)
    except RecursionError:
        raise ValueError(_TOO_DEEP) from None
    if is_too_deep(tables, MAX_TOML_DEPTH):
        raise ValueError(_TOO_DEEP)
    str(tables)  # raises ValueError for a hexadecimal number that no message could show
    return tables

"""Reads small files and JSON with bounds on size and depth, so that a wrong file costs little."""

import errno
import json
from pathlib import Path
from typing import Any, Final

MAX_SMALL_FILE_BYTES: Final = 1 << 20
"""Configuration, credentials, keys and certificates. A bundle of all public CAs takes a quarter."""
MAX_JSON_DEPTH: Final = 100
TOO_DEEP: Final = f"it is nested more than {MAX_JSON_DEPTH} levels deep"


def read_small(path: Path, most_bytes: int = MAX_SMALL_FILE_BYTES) -> bytes:
    """Returns the bytes of a file or pipe. Raises OSError, also if there are too many."""
    check_path(path)
    with path.open("rb") as file:
        content = file.read(most_bytes + 1)
    if len(content) > most_bytes:
        raise OSError(errno.EFBIG, f"it has more than {size_text(most_bytes)}", str(path))
    return content


def check_path(path: Path) -> None:
    """Raises OSError for a name that no file can have, where `open` would raise ValueError."""
    try:
        path.stat()
    except ValueError:
        raise OSError(errno.EINVAL, "this is no name of a file", ascii(str(path))) from None


def parse_json(text: str) -> Any:
    """Returns the value of JSON. Raises ValueError, also if it is nested too deep."""
    try:
        value = json.loads(text)
    except RecursionError:
        raise ValueError(TOO_DEEP) from None
    if is_too_deep(value):
        raise ValueError(TOO_DEEP)
    return value


def is_too_deep(value: Any, most: int = MAX_JSON_DEPTH) -> bool:
    """Returns whether lists and dicts are nested more than `most` levels deep."""
    level = [value] if isinstance(value, dict | list) else []
    for _ in range(most):
        level = [
            part
            for each in level
            for part in (each.values() if isinstance(each, dict) else each)
            if isinstance(part, (dict, list))
        ]
        if not level:
            return False
    return True


def size_text(size_bytes: int) -> str:
    """Returns a limit as the manual writes it, such as `16 MiB`."""
    for unit, shift in (("GiB", 30), ("MiB", 20), ("KiB", 10)):
        if size_bytes and not size_bytes % (1 << shift):
            return f"{size_bytes >> shift:,} {unit}"
    return f"{size_bytes:,} bytes"

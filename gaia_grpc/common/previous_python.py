"""The Python on which the peers ran before 0.14.0. Their results below level 34 depend on it."""

import os
import sys
from pathlib import Path
from typing import Final

from gaia_grpc.errors import ConfigError

VARIABLE: Final = "GAIA_PREVIOUS_PYTHON"
FILE_NAME: Final = "previous-python"
"""In the virtual environment. deploy/install.sh writes it."""
PYTHONS: Final = ("3.11", "3.12", "3.13", "3.14", "3.15")


def previous_python() -> str:
    """Returns the version that the variable or the file states, or "". Raises `ConfigError`."""
    source, text = VARIABLE, os.environ.get(VARIABLE, "").strip()
    if not text and (path := Path(sys.prefix, FILE_NAME)).exists():
        source, text = str(path), path.read_text(encoding="utf-8-sig").strip()
    version = ".".join(text.split(".")[:2])
    if version and version not in PYTHONS:
        raise ConfigError(f"{source} must be one of {', '.join(PYTHONS)}, not {text!r}")
    return version

"""Recorded data of real students, which is no part of the project."""

import os
from pathlib import Path

DATA = Path(os.environ.get("GAIA_DATA", Path(__file__).resolve().parents[3] / "shared/data"))

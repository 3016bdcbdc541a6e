"""Finds and reads the research logs."""

import csv
import gzip
import os
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from gaia_grpc.errors import ConfigError

VARIABLE = "GAIA_DATA"
COGNITIVE_TUTOR = "cognitive_tutor_algebra_2006_07_sample.tsv.gz"
ASSISTMENTS = "assistments_2009_10_table.csv.gz"
SWELL = "swell_kw_keyboard_frustration_per_minute.csv.gz"
FREIHAUT = "freihaut_keyboard_features.csv.gz"
STEP_TABLES = (
    "algebra.csv.gz", "fractions.csv.gz", "geography.csv.gz", "rotation.csv.gz",
    "statistics.csv.gz", "vocabulary.csv.gz",
)  # fmt: skip
"""A row for each step: student, begin_s, answer_s, end_s, wrong, hints, right."""
TIME_FORMAT = "%Y-%m-%d %H:%M:%S.%f"


def _named_folder() -> str:
    if not os.environ.get(VARIABLE):
        raise ConfigError(f"name the folder of the data with --data or {VARIABLE}")
    return os.environ[VARIABLE]


def data_folder(option: str = "") -> Path:
    """The folder of the logs; raises `ConfigError` if one of them is missing."""
    folder = Path(option or _named_folder())
    absent = [
        name
        for name in (COGNITIVE_TUTOR, ASSISTMENTS, SWELL, FREIHAUT, *STEP_TABLES)
        if not (folder / name).is_file()
    ]
    if absent:
        raise ConfigError(
            f"the research logs are not in {folder} (absent: {', '.join(absent)});"
            f" name their folder with --data or {VARIABLE}"
        )
    return folder


def answers_folder(option: str = "") -> Path:
    """The folder of the marked answers; raises `ConfigError` if there is none."""
    folder = Path(option or Path(_named_folder(), "answers"))
    if not folder.exists():
        raise ConfigError(
            f"there are no marked answers in {folder}; name their folder with --data, or the one"
            f" above it with {VARIABLE}"
        )
    return folder


def rows(path: Path) -> Iterator[Mapping[str, str]]:
    """The rows of a table."""
    delimiter = "\t" if ".tsv" in path.name else ","
    with gzip.open(path, "rt", encoding="utf-8", newline="") as text:
        yield from csv.DictReader(text, delimiter=delimiter, restval="")


def time_ms(text: str) -> int | None:
    """A time of the logs in milliseconds since 1970; None if the field has none."""
    try:
        moment = datetime.strptime(text, TIME_FORMAT).replace(tzinfo=UTC)
    except ValueError:
        return None
    return round(moment.timestamp() * 1_000)


def count(text: str) -> int:
    """A whole number; 0 for an empty field."""
    return int(float(text)) if text else 0

"""Gives the lines of the audit log their true dates, after log time was corrected.

A shift must be made once, even if the peer is killed in the middle. So all new files are written
aside, with the list of shifts that they include. One rename makes them valid, and what is left to
do then can be repeated.
"""

import json
import os
import re
import shutil
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from itertools import groupby
from pathlib import Path
from typing import Final

from gaia_grpc.common.private_files import FILE_MODE, FOLDER_MODE, write_private
from gaia_grpc.common.shift import Shift
from gaia_grpc.common.syncing import sync_file

KEPT_SHIFTS: Final = 100
"""More than the cluster remembers."""
DONE: Final = "shifts.json"
DRAFT: Final = "shifting.part"
READY: Final = "shifting"
TIME: Final = re.compile(rb'\{"time": "(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3})Z"')
EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
MILLISECOND: Final = timedelta(milliseconds=1)


def shift_files(folder: Path, shifts: Sequence[Shift]) -> list[Shift]:
    """Makes those shifts that the folder lacks, and returns them. Raises `OSError`."""
    _finish(folder)
    done: list[Shift] = []
    with suppress(FileNotFoundError):
        done = [Shift(*each) for each in json.loads((folder / DONE).read_bytes())["shifts"]]
    new = [shift for shift in shifts if shift not in done]
    if not new:
        return []
    first_day = _text(min(shift.since_ms for shift in new))[:10].decode()
    old = sorted(path for path in folder.glob("*.jsonl") if path.stem >= first_day)
    draft = folder / DRAFT
    shutil.rmtree(draft, ignore_errors=True)
    folder.mkdir(mode=FOLDER_MODE, exist_ok=True)
    draft.mkdir(mode=FOLDER_MODE)
    for day, lines in groupby(_shifted(old, new), key=lambda each: each[0]):
        flags = os.O_WRONLY | os.O_CREAT | os.O_APPEND
        with os.fdopen(os.open(draft / f"{day}.jsonl", flags, FILE_MODE), "ab") as file:
            file.writelines(line for _, line in lines)
            file.flush()
            sync_file(file.fileno())
    gone = [path.name for path in old if not (draft / path.name).exists()]
    listed = {"shifts": [*done, *new][-KEPT_SHIFTS:], "gone": gone}
    write_private(draft / DONE, json.dumps(listed).encode())
    draft.rename(folder / READY)
    _finish(folder)
    return new


def _shifted(paths: Sequence[Path], shifts: Sequence[Shift]) -> Iterator[tuple[str, bytes]]:
    """Yields each line with its new day."""
    for path in paths:
        with path.open("rb") as file:
            for line in file:
                found = TIME.match(line)
                if found is None or not line.endswith(b"\n"):
                    continue  # a power failure cut it short, and no reader shows it
                time_ms = (datetime.fromisoformat(f"{found[1].decode()}Z") - EPOCH) // MILLISECOND
                for shift in shifts:
                    time_ms = shift.move(time_ms)
                text = _text(time_ms)
                yield text[:10].decode(), line[: found.start(1)] + text + line[found.end(1) :]


def _text(time_ms: int) -> bytes:
    return (EPOCH + time_ms * MILLISECOND).isoformat(timespec="milliseconds")[:23].encode()


def _finish(folder: Path) -> None:
    ready = folder / READY
    if (ready / DONE).exists():
        for name in json.loads((ready / DONE).read_bytes())["gone"]:
            (folder / name).unlink(missing_ok=True)
        for path in (*ready.glob("*.jsonl"), ready / DONE):
            path.replace(folder / path.name)
    with suppress(FileNotFoundError):
        ready.rmdir()

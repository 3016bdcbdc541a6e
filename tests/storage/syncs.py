"""Lets one sync of a program fail. A build of SQLite uses either fsync or fdatasync."""

import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from functools import cache
from pathlib import Path
from typing import NamedTuple

from tests.support.patience import PATIENCE_S

FOLDER = "{folder}"
"""Stands for the data directory in a program's arguments."""


class Sync(NamedTuple):
    fault: str
    """The argument of strace's `inject` that lets it fail."""
    is_ignored: bool
    """SQLite syncs the directory of a new journal, and ignores an error. Ours comes before it."""


def run_traced(options, arguments, folder):
    # Coverage writes files of its own, which must not meet the fault.
    quiet = {key: value for key, value in os.environ.items() if not key.startswith("COVERAGE_")}
    program = [str(folder) if each == FOLDER else each for each in arguments]
    return subprocess.run(
        ["strace", "-f", "-qq", *options, sys.executable, *program],
        capture_output=True, timeout=3 * PATIENCE_S, check=False, env=quiet,
    )  # fmt: skip


def run_with_fault(arguments, folder, fault):
    options = ["-o", os.devnull, "-e", f"trace={fault.split(':')[0]}", "-e", f"inject={fault}"]
    return run_traced(options, arguments, folder)


@cache
def syncs_of(arguments):
    """Returns the syncs of a run without faults, in their order."""
    with tempfile.TemporaryDirectory() as scratch:
        trace, folder = Path(scratch, "trace"), Path(scratch, "n1").resolve()
        done = run_traced(["-y", "-o", trace, "-e", "trace=fsync,fdatasync"], arguments, folder)
        assert done.returncode == 0, done.stderr
        calls = re.findall(r"(f\w*sync)\(\d+<(.*)>\)", trace.read_text())
    syncs, counts, previous = [], Counter(), ""
    for call, path in calls:
        counts[call] += 1
        is_ignored = path == str(folder) and previous.endswith(("-wal", "-journal"))
        syncs.append(Sync(f"{call}:error=EIO:when={counts[call]}", is_ignored))
        previous = path
    return syncs

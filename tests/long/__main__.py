"""Runs the parts of `make long`, also after one has failed, and prints the table of results.

Without an option, it forgets all results and runs every part.
"""

import argparse
import os
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path

from tests.long.parts import PARTS, Parts, files_by_part
from tests.long.results import FAILED, PASSED, UNFINISHED, Result, Results

ROOT = Path(__file__).resolve().parents[2]
RESULTS = ".cache/long"
INTERRUPTED = 130


def parse(arguments: Sequence[str], parts: Parts) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.long", description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--part", nargs="+", choices=list(parts), help="run only these parts")
    choice.add_argument("--resume", action="store_true", help="run the parts that have not passed")
    choice.add_argument("--table", action="store_true", help="only print the table")
    parser.add_argument("pytest", nargs="*", help="after `--`: options of pytest for each part")
    return parser.parse_args(arguments)


def current_commit(root: Path) -> str:
    """Returns the commit's short hash, with `-dirty` if tracked files differ from it."""
    command = ["git", "describe", "--always", "--dirty", "--abbrev=8", "--exclude=*"]
    try:
        return subprocess.check_output(command, cwd=root, text=True).strip()
    except OSError, subprocess.CalledProcessError:  # an archive of the source has no history
        return "unknown"


def run_pytest(arguments: Sequence[str], root: Path) -> bool:
    """Returns whether the tests have passed."""
    command = [sys.executable, "-m", "pytest", *arguments]
    process = subprocess.Popen(command, cwd=root, env=os.environ | {"GAIA_LONG": "1"})
    try:
        return process.wait() == 0
    finally:
        # Ctrl-C reaches pytest too, which needs time to stop its peers.
        process.wait()


def run_part(
    part: str, files: Sequence[Path], options: Sequence[str], root: Path, results: Results
) -> None:
    commit, began = current_commit(root), time.monotonic()
    # If this run is killed, an earlier success must not count.
    results.forget(part)
    results.save(part, Result(commit, UNFINISHED))
    paths = [str(file.relative_to(root)) for file in files]
    arguments = [*options, f"--junitxml={results.report_of(part)}", *paths]
    # Without paths, pytest would run the tests of all parts.
    has_passed = bool(paths) and run_pytest(arguments, root)
    seconds = round(time.monotonic() - began)
    results.save(part, Result(commit, PASSED if has_passed else FAILED, seconds))


def main(arguments: Sequence[str], parts: Parts = PARTS, root: Path = ROOT) -> int:
    """Returns 0 if the named parts have passed, or without names all parts."""
    options = parse(arguments, parts)
    results, files = Results(root / RESULTS), files_by_part(parts, root / "tests")
    required = options.part or list(parts)
    if options.table:
        chosen = []
    elif options.resume:
        chosen = [part for part in parts if not results.has_passed(part)]
    else:
        chosen = required
        for part in chosen:
            results.forget(part)
    try:
        for number, part in enumerate(chosen, 1):
            print(f"part {part} ({number} of {len(chosen)}), files: {len(files[part])}", flush=True)
            run_part(part, files[part], options.pytest, root, results)
    except KeyboardInterrupt:
        return INTERRUPTED
    finally:
        print("", *results.table(list(parts), current_commit(root)), sep="\n")
    return 0 if all(map(results.has_passed, required)) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

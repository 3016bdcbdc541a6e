"""Finds the lines to break. Paths are relative to the working directory."""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

HUNK = re.compile(r"^@@ \S+ \+(\d+)(?:,(\d+))? @@", re.MULTILINE)


def chosen_lines(places: Sequence[Path], since: str) -> dict[Path, set[int]]:
    """Returns the lines of these files and folders; with `since`, those changed after that commit.

    A moved file is compared with the file that it was. Raises `ValueError` if a place or the commit
    does not exist.
    """
    if missing := [str(place) for place in places if not place.exists()]:
        raise ValueError(f"there is no file or folder {', '.join(missing)}")
    found = [file for place in places for file in (place, *place.rglob("*.py"))]
    files = sorted(
        {file.resolve().relative_to(Path.cwd()) for file in found if file.suffix == ".py"}
    )
    if not since:
        return {file: _all_lines(file) for file in files}
    names = [str(place) for place in places]
    changed = _changed_files(since)
    untracked = _git("ls-files", "--others", "--exclude-standard", "--", *names).splitlines()
    return {
        file: _changed_lines(changed[file], since) if file in changed else _all_lines(file)
        for file in files
        if file in changed or str(file) in untracked
    }


def _changed_files(since: str) -> dict[Path, list[str]]:
    """Returns the paths of each changed file: its old one if it has moved, and its present one.

    This compares the whole tree, since the old path may be outside the chosen places.
    """
    listed = _git("diff", "--name-status", "--find-renames", "--relative", since).splitlines()
    paths = (line.split("\t")[1:] for line in listed)
    return {Path(each[-1]): each for each in paths}


def _all_lines(file: Path) -> set[int]:
    return set(range(1, len(file.read_bytes().splitlines()) + 1))


def _changed_lines(paths: Sequence[str], since: str) -> set[int]:
    options = "--unified=0", "--no-color", "--no-ext-diff", "--find-renames"
    diff = _git("diff", *options, since, "--", *paths)
    lines: set[int] = set()
    for first, count in HUNK.findall(diff):
        lines.update(range(int(first), int(first) + int(count or 1)))
    return lines


def _git(*arguments: str) -> str:
    result = subprocess.run(["git", *arguments], capture_output=True, encoding="utf-8", check=False)
    if result.returncode != 0:
        raise ValueError(f"git {arguments[0]} failed: {result.stderr.strip()}")
    return result.stdout

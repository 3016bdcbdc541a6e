"""Finds the lines to break. Paths are relative to the working directory."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

HUNK = re.compile(r"^@@ \S+ \+(\d+)(?:,(\d+))? @@", re.MULTILINE)


def chosen_lines(places: Sequence[Path], since: str) -> dict[Path, set[int]]:
    """Returns the lines of these files and folders; with `since`, those changed after that commit.

    Raises `ValueError` if a place or the commit does not exist.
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
    changed = _git("diff", "--name-only", "--relative", since, "--", *names).splitlines()
    untracked = _git("ls-files", "--others", "--exclude-standard", "--", *names).splitlines()
    return {
        file: _changed_lines(file, since) if str(file) in changed else _all_lines(file)
        for file in files
        if str(file) in changed or str(file) in untracked
    }


def _all_lines(file: Path) -> set[int]:
    return set(range(1, len(file.read_bytes().splitlines()) + 1))


def _changed_lines(file: Path, since: str) -> set[int]:
    diff = _git("diff", "--unified=0", "--no-color", "--no-ext-diff", since, "--", str(file))
    lines: set[int] = set()
    for first, count in HUNK.findall(diff):
        lines.update(range(int(first), int(first) + int(count or 1)))
    return lines


def _git(*arguments: str) -> str:
    result = subprocess.run(["git", *arguments], capture_output=True, encoding="utf-8", check=False)
    if result.returncode != 0:
        raise ValueError(f"git {arguments[0]} failed: {result.stderr.strip()}")
    return result.stdout

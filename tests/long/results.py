"""Keeps the last result of each part in a folder, and shows them as a table."""

import json
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path

from tests.long.parts import LIMIT_MINUTES

PASSED, FAILED, UNFINISHED = "passed", "FAILED", "unfinished"


@dataclass(frozen=True)
class Result:
    commit: str = "-"
    outcome: str = "not run"
    seconds: int | None = None


class Results:
    """Each part has its own files, so runs of different parts don't overwrite each other."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def report_of(self, part: str) -> Path:
        """Returns the file for pytest's report, which has each test's time and error."""
        return self._folder / f"{part}.xml"

    def _file_of(self, part: str) -> Path:
        return self._folder / f"{part}.json"

    def get(self, part: str) -> Result:
        file = self._file_of(part)
        return Result(**json.loads(file.read_bytes())) if file.exists() else Result()

    def has_passed(self, part: str) -> bool:
        return self.get(part).outcome == PASSED

    def save(self, part: str, result: Result) -> None:
        self._folder.mkdir(parents=True, exist_ok=True)
        draft = self._folder / f"{part}.tmp"
        draft.write_text(json.dumps(asdict(result)), encoding="utf-8")
        draft.replace(self._file_of(part))

    def forget(self, part: str) -> None:
        self._file_of(part).unlink(missing_ok=True)
        self.report_of(part).unlink(missing_ok=True)

    def table(self, parts: Sequence[str], commit: str) -> Iterator[str]:
        """Yields a line for each part, and a summary that compares their commits with `commit`."""
        row = "{:<15} {:<15} {:<11} {}".format
        yield row("part", "commit", "result", "time")
        for part in parts:
            result = self.get(part)
            yield row(part, result.commit, result.outcome, _duration(result.seconds))
        passed = [self.get(part) for part in parts if self.has_passed(part)]
        current = sum(each.commit == commit for each in passed)
        yield f"{len(passed)} of {len(parts)} parts have passed, {current} of them at {commit}"


def _duration(seconds: int | None) -> str:
    if seconds is None:
        return "-"
    note = f" (over {LIMIT_MINUTES} min)" if seconds > LIMIT_MINUTES * 60 else ""
    return f"{seconds // 60} min {seconds % 60:02} s{note}"

"""Runs the tests, the benchmarks and the commands that the targets name."""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from fnmatch import fnmatch
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from tests.mutants.catalogue import ROOT, named_tests
from tests.report.target import Target

LIMIT_S = 7_200
"""Ends a run that hangs."""


@dataclass(slots=True)
class FunctionResult:
    """The outcome of one test function, over all its parameters."""

    passed: int = 0
    problems: list[str] = field(default_factory=list)
    """Names of the cases that failed or were skipped."""
    values: dict[str, str] = field(default_factory=dict)
    """What it recorded."""


@dataclass(frozen=True, slots=True)
class CommandResult:
    code: int
    seconds: float
    number: float | None
    """The last number that it printed."""


@dataclass(slots=True)
class Measured:
    """All results of one run."""

    tests: dict[str, FunctionResult] = field(default_factory=dict)
    """By the name of the function."""
    figures: list[dict[str, Any]] = field(default_factory=list)
    """As in `bench.json`."""
    commands: Mapping[str, CommandResult] = field(default_factory=dict)
    machine: str = ""


def find_tests(targets: Iterable[Target]) -> list[str]:
    """Returns `path::name` of all tests that the targets name."""
    patterns = sorted({pattern for target in targets for pattern in target.tests})
    known = sorted(named_tests())
    return [
        test for test in known if any(fnmatch(test.rpartition("::")[2], each) for each in patterns)
    ]


def measure(targets: Iterable[Target], folder: Path, *, runs: int, quick: bool) -> Measured:
    """Runs the tests `runs` times and all else once.

    `quick` only tries out the benchmarks, and leaves the commands out.
    """
    targets = list(targets)
    folder.mkdir(parents=True, exist_ok=True)
    found = Measured()
    if tests := find_tests(targets):
        for _ in range(runs):
            results = folder / "tests.xml"
            results.unlink(missing_ok=True)
            run(
                ["-m", "pytest", "-q", f"--junitxml={results}", "-o", "junit_family=xunit1", *tests]
            )
            read_tests(results, found.tests)
    beside = {case for target in targets for _, case, _ in target.beside}
    if cases := sorted({target.case for target in targets if target.case} | beside):
        (folder / "bench.json").unlink(missing_ok=True)
        only = [word for case in cases for word in ("--only", case)]
        run(["-m", "tools.benchmarks", "--out", str(folder), *only, *["--quick"] * quick])
        report = json.loads((folder / "bench.json").read_text(encoding="utf-8"))
        found.figures, found.machine = report["figures"], report["machine"]
    if not quick:
        commands = sorted({target.command for target in targets if target.command})
        found.commands = {command: run_command(command) for command in commands}
    return found


def run(arguments: list[str]) -> None:
    """Runs Python; the results are in files, so a failure needs no notice here."""
    subprocess.run([sys.executable, *arguments], cwd=ROOT, timeout=LIMIT_S, check=False)


def run_command(command: str) -> CommandResult:
    """Runs a command as a developer would, without the options of `make report`."""
    environment = {name: value for name, value in os.environ.items() if "MAKE" not in name}
    programs = [str(Path(sys.executable).parent), environment.get("PATH", "")]
    environment["PATH"] = os.pathsep.join(programs)
    begin_s = time.monotonic()
    done = subprocess.run(
        command,
        shell=True,
        cwd=ROOT,
        env=environment,
        stdout=subprocess.PIPE,
        text=True,
        timeout=LIMIT_S,
        check=False,
    )
    sys.stdout.write(done.stdout)
    numbers = re.findall(r"\d+(?:\.\d+)?", done.stdout)
    number = float(numbers[-1]) if numbers else None
    return CommandResult(done.returncode, time.monotonic() - begin_s, number)


def read_tests(path: Path, found: dict[str, FunctionResult]) -> None:
    """Adds the results that pytest wrote as XML."""
    if not path.exists():
        return
    for case in ElementTree.parse(path).iter("testcase"):
        name = case.get("name", "")
        result = found.setdefault(name.partition("[")[0], FunctionResult())
        problem = next((each for each in case if each.tag in ("failure", "error", "skipped")), None)
        if problem is None:
            result.passed += 1
        else:
            result.problems.append(f"{name} {problem.tag}")
        for each in case.iter("property"):
            result.values[each.get("name", "")] = each.get("value", "")

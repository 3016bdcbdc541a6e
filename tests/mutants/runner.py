"""Applies mutants, one at a time, in temporary copies of the project and runs their tests."""

import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from queue import SimpleQueue

from tests.mutants.catalogue import ROOT, Mutant

COPIED = (
    "gaia_grpc",
    "generated",
    "tests",
    "tools",
    "protos",
    "pyproject.toml",
    "README.md",
    "Makefile",
)
BASELINE_LIMIT_S = 600.0
PYTEST = (
    "-m", "pytest", "-q", "-x", "--no-header", "--tb=no", "-rfE", "-p", "no:cacheprovider",
)  # fmt: skip
TESTS_FAILED = 1
"""Exit code of pytest if a test failed. All others except 0 mean that the tests did not run."""


@dataclass(frozen=True, slots=True)
class Verdict:
    """The result for one mutant."""

    mutant: Mutant
    killed_by: str
    """The first test that failed, or `time limit`; empty if there is a problem."""
    problem: str
    """The reason why `make mutants` fails: no test failed, or the tests did not run."""
    seconds: float


@dataclass(frozen=True, slots=True)
class Run:
    """One run of pytest."""

    exit_code: int
    """-1 after a timeout."""
    output: str
    seconds: float

    def first_failure(self) -> str:
        """Returns the test that failed first; empty if none did."""
        match = re.search(r"^(?:FAILED|ERROR) ([^\s\[]+)", self.output, re.MULTILINE)
        return match[1] if match else ""


@contextmanager
def private_copy() -> Iterator[Path]:
    """Yields a temporary copy of the project, which may be changed."""
    with tempfile.TemporaryDirectory(prefix="gaia-mutants-") as name:
        folder = Path(name)
        # Another process may be writing byte code, under a temporary name.
        ignored = shutil.ignore_patterns("node_modules", "*.pyc.*")
        for item in COPIED:
            source = ROOT / item
            if source.is_dir():
                shutil.copytree(source, folder / item, ignore=ignored)
            else:
                shutil.copy(source, folder / item)
        # The copy keeps the times of the files, so their byte code stays valid. None may be written
        # later, because Python does not notice a second change of a file within a second.
        packages = [str(folder / item) for item in ("gaia_grpc", "generated", "tests/support")]
        compile_all = [sys.executable, "-m", "compileall", "-q", *packages]
        subprocess.run(compile_all, check=True, timeout=120)
        found = _python(folder, ["-c", "import gaia_grpc; print(gaia_grpc.__file__)"], 30).output
        if not found.startswith(str(folder)):
            raise RuntimeError(f"Python imports another copy: {found.strip()}")
        yield folder


def _python(folder: Path, arguments: Sequence[str], limit_s: float) -> Run:
    """Runs Python in the copy; after a timeout, ends it and its child processes."""
    environment = {key: value for key, value in os.environ.items() if not key.startswith("COV")}
    environment |= {
        "PYTHONPATH": os.pathsep.join((str(folder), str(folder / "generated"))),
        "PYTHONDONTWRITEBYTECODE": "1",
        "GRPC_VERBOSITY": "NONE",
    }
    began = time.monotonic()
    process = subprocess.Popen(
        [sys.executable, *arguments],
        cwd=folder,
        env=environment,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    )
    try:
        output, _ = process.communicate(timeout=limit_s)
        code = process.returncode
    except subprocess.TimeoutExpired:
        # SIGINT first: fixtures then stop their peers, which SIGKILL to this group does not reach.
        os.killpg(process.pid, signal.SIGINT)
        try:
            output, _ = process.communicate(timeout=20)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            output, _ = process.communicate()
        code = -1
    return Run(code, output, time.monotonic() - began)


def run_tests(folder: Path, tests: Iterable[str], limit_s: float) -> Run:
    """Runs tests in a copy."""
    return _python(folder, [*PYTEST, *sorted(set(tests))], limit_s)


def judge(folder: Path, mutant: Mutant) -> Verdict:
    """Applies the mutant, runs its tests and restores the file."""
    path = folder / mutant.path
    clean, before = path.read_text(encoding="utf-8"), path.stat()
    try:
        mutated = mutant.apply(clean)
    except ValueError as error:
        return Verdict(mutant, "", str(error), 0.0)
    path.write_text(mutated, encoding="utf-8")
    try:
        run = run_tests(folder, mutant.tests, mutant.limit_s)
    finally:
        path.write_text(clean, encoding="utf-8")
        os.utime(path, ns=(before.st_atime_ns, before.st_mtime_ns))  # its byte code is valid again
    if run.exit_code == -1:
        return Verdict(mutant, "time limit", "", run.seconds)
    if run.exit_code == TESTS_FAILED and run.first_failure():
        return Verdict(mutant, run.first_failure(), "", run.seconds)
    problem = "survived" if run.exit_code == 0 else f"its tests did not run:\n{run.output[-800:]}"
    return Verdict(mutant, "", problem, run.seconds)


def baseline(mutants: Sequence[Mutant]) -> Run:
    """Runs the tests of all mutants without any bug; they must pass."""
    with private_copy() as folder:
        return run_tests(folder, (t for m in mutants for t in m.tests), BASELINE_LIMIT_S)


def run_mutants(
    mutants: Sequence[Mutant], jobs: int, report: Callable[[Verdict], None]
) -> list[Verdict]:
    """Returns the verdicts in the order of the mutants; `report` gets each at once."""
    folders: SimpleQueue[Path] = SimpleQueue()

    def judge_in_free_copy(mutant: Mutant) -> Verdict:
        folder = folders.get()
        try:
            verdict = judge(folder, mutant)
        finally:
            folders.put(folder)
        report(verdict)
        return verdict

    with _copies(jobs) as made, ThreadPoolExecutor(jobs) as pool:
        for folder in made:
            folders.put(folder)
        return list(pool.map(judge_in_free_copy, mutants))


@contextmanager
def _copies(count: int) -> Iterator[list[Path]]:
    if count == 0:
        yield []
        return
    with private_copy() as first, _copies(count - 1) as others:
        yield [first, *others]

"""Collects the tests with pytest, judges the mutants in place of pytest's run, and prints them."""

import argparse
import re
import signal
import sys
import time
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

import hypothesis
import pytest

from tests.mutants.mechanical.judging import Judge, Verdict
from tests.mutants.mechanical.lines import chosen_lines
from tests.mutants.mechanical.rewriting import Kind, Mutant, RewrittenFiles

PACKAGE = Path("gaia_grpc")
PYTEST = (
    "-qq", "-n0", "--timeout=0", "--tb=line", "--assert=plain", "--capture=sys",
    "-p", "no:cacheprovider", "-m", "not long and not e2e",
)  # fmt: skip
LISTED = re.compile(r"(\S+\.py):\d+:\d+ [^`]+`.*`")
"""The label of a mutant in an earlier output, with its file."""
STOP_SIGNALS = (signal.SIGHUP, signal.SIGINT, signal.SIGTERM)
ALL_KILLED, SOME_REMAIN, ERROR = 0, 1, 2


def add_options(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("mechanical mutants, instead of the known bugs")
    add = group.add_argument
    add("--in", dest="places", nargs="+", type=Path, metavar="PATH", help="these files or folders")
    add("--since", default="", metavar="COMMIT", help="the lines changed since this commit")
    add(
        "--tests",
        nargs="+",
        metavar="PATH",
        help="default: the folders of the same names in tests/",
    )
    add(
        "--again", type=Path, metavar="FILE", help="only the mutants that this earlier output lists"
    )
    add(
        "--kind",
        type=Kind,
        choices=list(Kind),
        help="only changes of conditions and statements, or only swaps of a name for its sibling, "
        "such as now_ms for work_ms, or a term for an index (default: both)",
    )
    add("--budget", type=float, default=10, metavar="S", help="CPU time of one mutant's tests (10)")
    add(
        "--wait", type=float, default=10, metavar="S", help="a test's delay before its timeout (10)"
    )
    add("--killed", action="store_true", help="also list each killed mutant with its test")


def run(options: argparse.Namespace) -> int:
    try:
        lines = chosen_lines(options.places or [PACKAGE], options.since)
        listed = options.again.read_text(encoding="utf-8") if options.again else None
    except (OSError, ValueError) as error:
        return _fail(str(error))
    labels: set[str] = set()

    def is_wanted(mutant: Mutant) -> bool:
        labels.add(mutant.label)
        return options.kind in (None, mutant.kind) and (listed is None or mutant.label in listed)

    files = RewrittenFiles(lines, is_wanted)
    for match in LISTED.finditer(listed or ""):
        if Path(match[1]) in lines and match[0] not in labels:
            return _fail(f"not applied, because its line is not chosen, or has moved: {match[0]}")
    if not files.mutants:
        return _fail("the chosen lines have no mutants")
    tests = options.tests or _test_folders(mutant.path for mutant in files.mutants)
    if not tests:
        return _fail("no folder of tests has the name of this code; name the tests")
    files.install()
    plugin = Plugin(files, options)
    for number in STOP_SIGNALS:
        if signal.getsignal(number) is not signal.SIG_IGN:  # as under `nohup`
            signal.signal(number, _interrupt)
    pytest.main([*PYTEST, *tests], [plugin])
    if signal.getsignal(signal.SIGTERM) is signal.SIG_IGN:
        return _fail("interrupted")
    return _fail("the tests did not run") if plugin.exit_code is None else plugin.exit_code


def _interrupt(*_: object) -> None:
    """Lets each process end its forks, undisturbed by a second signal."""
    for number in STOP_SIGNALS:
        signal.signal(number, signal.SIG_IGN)
    raise KeyboardInterrupt


def _test_folders(paths: Iterable[Path]) -> list[str]:
    folders = {Path("tests", *path.parts[1:2]) for path in paths}
    return sorted(str(folder) for folder in folders if folder.is_dir())


def _has_connected() -> bool:
    """An import of the SDK at the top of this file would load it without its mutants."""
    home = sys.modules.get("gaia_grpc.client.process.home")
    return home is not None and home._process is not None


def _show(text: str) -> None:
    print(text, file=sys.__stdout__, flush=True)


def _fail(reason: str) -> int:
    _show(f"error: {reason}")
    return ERROR


class Plugin:
    def __init__(self, files: RewrittenFiles, options: argparse.Namespace) -> None:
        self._files, self._options = files, options
        self.exit_code: int | None = None

    def pytest_sessionstart(self) -> None:
        """The first failing example is enough: shrinking it would end in a timeout."""
        phases = (hypothesis.Phase.explicit, hypothesis.Phase.generate)
        hypothesis.settings.register_profile("mutants", hypothesis.settings(), phases=phases)
        hypothesis.settings.load_profile("mutants")

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        if bypassed := self._files.bypassed():
            names = ", ".join(map(str, bypassed))
            self.exit_code = _fail(f"no mutant was applied: the tests import another {names}")
        elif _has_connected():
            self.exit_code = _fail("a test file connects at its import, so no fork could connect")
        elif session.items and not session.testsfailed:
            self.exit_code = self._judge(session.items)
        return True

    def _judge(self, items: list[pytest.Item]) -> int:
        options, began = self._options, time.monotonic()
        judge = Judge(items, self._files.mutants, options.budget, options.wait)
        _show(f"running {len(items)} tests without a mutant")
        failing = judge.first_pass(options.jobs)
        for item in failing:
            _show(f"left out, because it fails without a mutant: {item.nodeid}")
        if len(failing) == len(items):
            return _fail("all tests fail without a mutant")
        if not (mutants := judge.mutants):
            return _fail("the lines that the tests reach have no name with a sibling")
        counts: Counter[Verdict] = Counter()
        for each in judge.judgments(options.jobs):
            counts[each.verdict] += 1
            if each.verdict is not Verdict.KILLED or options.killed:
                detail = f" ({each.detail})" if each.detail else ""
                _show(f"{each.verdict:<11} {each.mutant.label}{detail}")
        summary = ", ".join(
            f"{counts[verdict]} {verdict}" for verdict in Verdict if counts[verdict]
        )
        _show(f"{len(mutants)} mutants in {time.monotonic() - began:.0f} s: {summary}")
        if counts[Verdict.NOT_APPLIED]:
            return _fail("a mutant was not applied: its tests reach it only in some runs")
        return ALL_KILLED if counts[Verdict.KILLED] == len(mutants) else SOME_REMAIN

"""Compares what was measured with the targets."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum
from fnmatch import fnmatch

from tests.report.measure import Measured
from tests.report.target import Target
from tools.benchmarks.run import number


class Verdict(StrEnum):
    MET = "met"
    GOOD_ENOUGH = "good enough"
    MISSED = "missed"
    NOT_SHOWN = "not shown"


@dataclass(frozen=True, slots=True)
class Line:
    """One line of the report."""

    text: str
    shown_by: str
    measured: str
    wanted: str
    verdict: Verdict
    note: str = ""

    @property
    def ok(self) -> bool:
        return self.verdict in (Verdict.MET, Verdict.GOOD_ENOUGH)


def judge(target: Target, measured: Measured) -> Line:
    """Returns the line of a target. It is not shown unless all that it names was run."""
    results = [
        (name, result)
        for pattern in target.tests
        for name, result in measured.tests.items()
        if fnmatch(name, pattern)
    ]
    shown_by = ", ".join([f"`{each}`" for each in target.tests])
    missing = [
        pattern
        for pattern in target.tests
        if not any(fnmatch(name, pattern) for name, _ in results)
    ]
    problems = [problem for _, result in results for problem in result.problems]
    if missing or problems:
        failed = any(not problem.endswith(" skipped") for problem in problems)
        note = ", ".join(problems) or f"did not run: {', '.join(missing)}"
        verdict = Verdict.MISSED if failed else Verdict.NOT_SHOWN
        return Line(target.text, shown_by, "-", wanted(target), verdict, note)
    if target.command:
        return judge_command(target, measured)
    if target.case:
        return judge_figure(target, measured)
    if target.value:
        texts = [
            result.values[target.value] for _, result in results if target.value in result.values
        ]
        found = re.match(r"[\d.]+", texts[0]) if texts else None
        if found is None:
            return Line(target.text, shown_by, "-", wanted(target), Verdict.NOT_SHOWN, "no value")
        return compare(target, shown_by, float(found[0]))
    passed = sum(result.passed for _, result in results)
    verdict = Verdict.MET if passed else Verdict.NOT_SHOWN
    text = f"{passed} {'test' if passed == 1 else 'tests'} passed"
    return Line(target.text, shown_by, text, "", verdict, target.reason)


def judge_command(target: Target, measured: Measured) -> Line:
    shown_by = f"`{target.command}`"
    result = measured.commands.get(target.command)
    if result is None:
        return Line(target.text, shown_by, "-", wanted(target), Verdict.NOT_SHOWN, "did not run")
    if result.code:
        note = f"ended with {result.code}"
        return Line(target.text, shown_by, "-", wanted(target), Verdict.MISSED, note)
    if target.limit is None:
        took = f"passed in {result.seconds:.0f} s"
        return Line(target.text, shown_by, took, "", Verdict.MET, target.reason)
    if result.number is None:
        return Line(target.text, shown_by, "-", wanted(target), Verdict.NOT_SHOWN, "no value")
    return compare(target, shown_by, result.number)


def judge_figure(target: Target, measured: Measured) -> Line:
    shown_by = f"`make bench ONLY={target.case}`"
    found = [each for each in measured.figures if each["name"].startswith(target.figure)]
    if len(found) != 1 or found[0]["guide"] is None:
        note = f"{len(found)} figures with a limit, not 1"
        return Line(target.text, shown_by, "-", wanted(target), Verdict.NOT_SHOWN, note)
    figure = found[0]
    percentile = next((f"{each} " for each in ("p99", "p50") if each in figure["name"]), "")
    beside = [
        f"{words}: {number(each['value'], each['unit'])}."
        for words, _, name in target.beside
        for each in measured.figures
        if each["name"].startswith(name)
    ]
    limited = Target(
        target.text,
        limit=figure["guide"],
        bound=target.bound,
        unit=figure["unit"],
        at_least=figure["higher_is_better"],
        reason=" ".join([*beside, target.reason]).strip(),
    )
    return compare(limited, shown_by, figure["value"], percentile)


def compare(target: Target, shown_by: str, value: float, prefix: str = "") -> Line:
    """Compares a value with its limit, and says by how much it is missed."""
    measured = prefix + number(value, target.unit)
    note = target.reason
    if meets(target, value, target.limit):
        verdict = Verdict.MET
    else:
        verdict = Verdict.GOOD_ENOUGH if meets(target, value, target.bound) else Verdict.MISSED
        note = f"{miss(target, value)} {note}".strip()
    return Line(target.text, shown_by, measured, wanted(target), verdict, note)


def meets(target: Target, value: float, limit: float | None) -> bool:
    if limit is None:
        return False
    return value >= limit if target.at_least else value <= limit


def miss(target: Target, value: float) -> str:
    """Says by how much a value misses its limit."""
    if not target.limit:
        return f"{number(value)} too many."
    share = abs(value / target.limit - 1)
    return f"{share:.0%} {'less' if target.at_least else 'more'} than wanted."


def wanted(target: Target) -> str:
    """Returns the limit for people."""
    if target.limit is None:
        return ""
    words = "at least" if target.at_least else "at most"
    return f"{words} {number(target.limit, target.unit)}"


def judge_all(
    sections: Mapping[str, tuple[Target, ...]], measured: Measured
) -> dict[str, list[Line]]:
    """Returns the lines of all sections."""
    return {
        title: [judge(target, measured) for target in targets]
        for title, targets in sections.items()
    }

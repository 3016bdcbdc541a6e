"""Finds the tests in which each mutant makes a difference, and runs them with it."""

import multiprocessing
import os
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from enum import StrEnum
from itertools import groupby
from pathlib import Path
from typing import Any

import pytest

from tests.mutants.mechanical.forks import Limited, Outcome, Result, run_in_fork
from tests.mutants.mechanical.rewriting import Kind, Mutant

FIRST_PASS_LIMIT_S = 300.0
SLOWDOWN = 5
"""With a mutant, a test may take this many times as long as without, plus a margin."""
CPU_MARGIN_S = 1.5
MAX_TIMEOUTS = 3
"""After a test that hangs, another may still fail."""


class Verdict(StrEnum):
    KILLED = "killed"
    SURVIVED = "survived"
    UNTESTED = "untested"
    """In no test would it make a difference at its place."""
    TIMEOUT = "timeout"
    CRASHED = "crashed"
    NOT_APPLIED = "not applied"
    """It made no difference in the tests in which the first pass had seen one."""


@dataclass(frozen=True, slots=True)
class Judgment:
    mutant: Mutant
    verdict: Verdict
    detail: str = ""


class Judge:
    def __init__(
        self,
        items: Sequence[pytest.Item],
        mutants: Sequence[Mutant],
        budget_s: float,
        wait_s: float,
    ) -> None:
        self._items = items
        self.mutants = mutants
        """After the first pass, without those whose sibling no test has found."""
        self._budget_s, self._wait_s = budget_s, wait_s
        self._usual: dict[int, Result] = {}
        """By the index of each test that passes without a mutant."""
        self._passes_alone: dict[int, bool] = {}
        self._tests: dict[int, list[int]] = defaultdict(list)
        """By the number of a mutant."""
        self._reach: Counter[tuple[int, Path]] = Counter()
        """How many mutants of a file make a difference in a test."""

    def first_pass(self, jobs: int) -> list[pytest.Item]:
        """Runs all tests without a mutant; returns those that fail, which are left out."""
        indexes = range(len(self._items))
        files = [list(each) for _, each in groupby(indexes, lambda index: self._items[index].path)]
        for results in _in_processes(self._run_file, files, jobs):
            self._usual |= results
        for index, result in self._usual.items():
            for number in result.effective:
                self._tests[number].append(index)
                self._reach[index, self.mutants[number].path] += 1
        found = {number for result in self._usual.values() for number in result.found_siblings}
        self.mutants = [
            each for each in self.mutants if each.kind is not Kind.SIBLINGS or each.number in found
        ]
        return [item for index, item in enumerate(self._items) if index not in self._usual]

    def _run_file(self, indexes: list[int]) -> dict[int, Result]:
        limit_s = FIRST_PASS_LIMIT_S
        results: list[Result] = []
        while rest := indexes[len(results) :]:
            results += run_in_fork(
                [Limited(self._items[each], limit_s, limit_s) for each in rest], None
            )
        pairs = zip(indexes, results, strict=True)
        return {index: result for index, result in pairs if result.outcome is Outcome.PASSED}

    def judgments(self, jobs: int) -> Iterator[Judgment]:
        by_function = groupby(self.mutants, lambda mutant: (mutant.path, mutant.function))
        functions = [list(mutants) for _, mutants in by_function]
        for judgments in _in_processes(self._judge_function, functions, jobs):
            yield from judgments

    def _judge_function(self, mutants: list[Mutant]) -> list[Judgment]:
        killers: set[int] = set()
        return [self._judge(mutant, killers) for mutant in mutants]

    def _judge(self, mutant: Mutant, killers: set[int]) -> Judgment:
        """`killers` are the tests that failed for other mutants of the function, and gains one."""
        if not self._tests[mutant.number]:
            return Judgment(mutant, Verdict.UNTESTED)
        chosen = self._choose(mutant, killers)
        results: list[Result] = []
        unfinished: list[Judgment] = []
        while (rest := chosen[len(results) :]) and len(unfinished) < MAX_TIMEOUTS:
            results += run_in_fork([self._limited(index) for index in rest], mutant.number)
            outcome, last = results[-1].outcome, chosen[len(results) - 1]
            name = self._items[last].nodeid
            if outcome is Outcome.FAILED and self._kills(
                last, mutant, results[-1], last == rest[0]
            ):
                killers.add(last)
                return Judgment(mutant, Verdict.KILLED, name)
            if outcome in (Outcome.TIMEOUT, Outcome.CRASHED):
                unfinished.append(Judgment(mutant, Verdict[outcome.name], name))
        if unfinished:
            return unfinished[0]
        verdict = Verdict.SURVIVED if _applied(mutant, results) else Verdict.NOT_APPLIED
        return Judgment(
            mutant, verdict, f"{len(chosen)} of {len(self._tests[mutant.number])} tests"
        )

    def _choose(self, mutant: Mutant, killers: set[int]) -> list[int]:
        """Returns the tests that fit the budget; quick ones that use much of the file go first."""

        def rank(index: int) -> tuple[bool, float]:
            cost_s = self._usual[index].cpu_s
            return index not in killers, cost_s / self._reach[index, mutant.path] ** 2

        chosen, spent_s = [], 0.0
        for index in sorted(self._tests[mutant.number], key=rank):
            if spent_s < self._budget_s:
                chosen.append(index)
                spent_s += self._usual[index].cpu_s
        return chosen

    def _limited(self, index: int) -> Limited:
        usual = self._usual[index]
        cpu_s, wall_s = (
            SLOWDOWN * usual.cpu_s + CPU_MARGIN_S,
            SLOWDOWN * usual.wall_s + self._wait_s,
        )
        return Limited(self._items[index], cpu_s, wall_s)

    def _kills(self, index: int, mutant: Mutant, failure: Result, ran_alone: bool) -> bool:
        """Returns whether the mutant made this test fail, and not another order of the tests."""
        if not ran_alone:
            [failure] = run_in_fork([self._limited(index)], mutant.number)
        if failure.outcome is not Outcome.FAILED or not _applied(mutant, [failure]):
            return False
        if index not in self._passes_alone:
            [result] = run_in_fork([self._limited(index)], None)
            self._passes_alone[index] = result.outcome is Outcome.PASSED
        return self._passes_alone[index]


def _applied(mutant: Mutant, results: Sequence[Result]) -> bool:
    return any(mutant.number in result.effective for result in results)


_work: Callable[[Any], Any]
"""Forks inherit it, because pytest's items can't be pickled."""


def _do_work(argument: Any) -> Any:
    try:
        return _work(argument)
    except KeyboardInterrupt:
        os._exit(1)  # the pool would go on with the next argument


def _in_processes(work: Callable[[Any], Any], arguments: Sequence[Any], jobs: int) -> Iterator[Any]:
    global _work
    _work = work
    with ProcessPoolExecutor(jobs, multiprocessing.get_context("fork")) as pool:
        try:
            futures = [pool.submit(_do_work, argument) for argument in arguments]
            yield from (future.result() for future in futures)
        except BaseException:
            for worker in multiprocessing.active_children():
                worker.terminate()
            raise

"""`make sim ONLY=core SEEDS=1000`, or `SEED=7` for one seed with all its details.

It counts simulated events, such as `crashes 310 in 49 seeds`, which are not failures. Its result
follows, with a command for each failed seed. A run also fails if some kind of fault never occurred.
"""

import argparse
import sys
import time
from collections import Counter
from collections.abc import Callable

from tests.sim.model_work import try_model_work
from tests.sim.runner import (
    DEFAULT_SEEDS,
    Outcome,
    SimulationFailedError,
    Tally,
    regression_seeds,
    results_of,
    run_seed,
    run_seeds,
)
from tests.support.checkers import ViolationError


def show(text: str) -> None:
    """Prints at once, even into a file."""
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def progress(total: int) -> Callable[[Tally, Outcome], None]:
    """Returns a callback that shows failures at once, and the progress now and then."""
    step = max(50, total // 50)

    def report(tally: Tally, outcome: Outcome) -> None:
        if outcome.failure:
            show(f"FAILED: {outcome.failure}")
        if tally.seeds % step == 0:
            show(f"{tally.seeds} of {total} seeds, {len(tally.failures)} failed")

    return report


def run_model_work(seeds: list[int], jobs: int = 1) -> list[int]:
    """Runs the simulation of limits and budgets; returns the seeds that failed."""
    counts: Counter[str] = Counter()
    failed = []
    with results_of(try_model_work, seeds, jobs) as results:
        for seed, result in zip(seeds, results, strict=True):
            if isinstance(result, ViolationError):
                show(f"FAILED: model work, SEED={seed}: {result}")
                failed.append(seed)
            else:
                counts += result
    show(f"model work: {', '.join(f'{name} {count}' for name, count in sorted(counts.items()))}")
    return failed


def run_one(seed: int) -> int:
    """Runs one seed, and shows its options and events."""
    try:
        outcome = run_seed(seed)
    except SimulationFailedError as error:
        show(str(error))
        return 1
    show(f"{outcome.description}\n  trace: {outcome.trace}")
    return 1 if run_model_work([seed]) else 0


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="make sim ONLY=core", description=__doc__)
    parser.add_argument("--seeds", type=int, default=DEFAULT_SEEDS, help="how many")
    parser.add_argument("--first", type=int, default=0, help="the first one")
    parser.add_argument("--seed", type=int, default=None, help="only this one")
    parser.add_argument("--jobs", type=int, default=2, help="how many processes")
    chosen = parser.parse_args(arguments)
    if chosen.seed is not None:
        return run_one(chosen.seed)
    new = range(chosen.first, chosen.first + chosen.seeds)
    seeds = [*(seed for seed in regression_seeds() if seed not in new), *new]
    show(f"{len(new)} seeds, and {len(seeds) - len(new)} more from tests/sim/seeds.txt")
    began = time.monotonic()
    tally = run_seeds(seeds, chosen.jobs, progress(len(seeds)))
    missing = tally.missing()
    show(tally.text())
    failed = sorted(
        {*(outcome.seed for outcome in tally.failures), *run_model_work(seeds, chosen.jobs)}
    )
    took = time.monotonic() - began
    show(f"{tally.seeds - len(failed)} seeds passed, {len(failed)} failed, {took:.0f} s")
    for seed in failed:
        show(f"  make sim ONLY=core SEED={seed}  # repeats it; add it to tests/sim/seeds.txt")
    if missing:
        show(f"never happened in {tally.seeds} seeds: {', '.join(missing)}")
    return 1 if failed or missing else 0


if __name__ == "__main__":
    sys.exit(main())

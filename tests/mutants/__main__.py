"""`make mutants`: puts bugs into the code, one at a time, and checks that a test fails.

    python -m tests.mutants [--only B4] [--fast] [--jobs 2] [--no-baseline]

This uses the known bugs of `catalogue.py`, and prints the test that failed for each. It exits with
1 in three cases: no test noticed a bug, the text to replace is not in its file exactly once, or the
tests fail without any bug.

    python -m tests.mutants [--in PATH] [--since main] [--tests tests/raft] [--kind siblings]

With `--in` or `--since`, it breaks the chosen lines mechanically (see `mechanical/`), and prints
the mutants that no test notices. It exits with 1 if there are any, and with 2 after an error.
"""

import argparse
import sys
import time

from tests.mutants.catalogue import BUG_CLASSES, Mutant, all_mutants
from tests.mutants.mechanical import command as mechanical
from tests.mutants.runner import Verdict, baseline, run_mutants


def chosen(only: str, fast: bool) -> list[Mutant]:
    """Returns the mutants that the options select."""
    known = {mutant.bug for mutant in all_mutants()}
    return [
        mutant
        for mutant in all_mutants()
        if (mutant.fast or not fast)
        and (not only or (mutant.bug == only if only in known else only in mutant.name))
    ]


def show(text: str) -> None:
    """Prints a line without delay, also to a file."""
    sys.stdout.write(f"{text}\n")
    sys.stdout.flush()


def line(verdict: Verdict) -> str:
    """Returns the output line of one mutant."""
    mutant = verdict.mutant
    outcome = verdict.killed_by.removeprefix("tests/") or verdict.problem.upper()
    return f"{mutant.bug:<10} {mutant.name:<52} {verdict.seconds:6.1f} s  {outcome}"


def main() -> int:
    parser = argparse.ArgumentParser(prog="make mutants")
    parser.add_argument("--only", default="", help="a class (B4, task), or a part of a name")
    parser.add_argument("--fast", action="store_true", help="only those whose tests are fast")
    parser.add_argument("--jobs", type=int, default=2, help="mutants at a time")
    parser.add_argument(
        "--no-baseline", action="store_true", help="do not run the tests without bugs first"
    )
    mechanical.add_options(parser)
    arguments = parser.parse_args()
    if arguments.places or arguments.since:
        return mechanical.run(arguments)
    if arguments.tests or arguments.again or arguments.kind:
        parser.error("--tests, --again and --kind need --in or --since")
    mutants = chosen(arguments.only, arguments.fast)
    if not mutants:
        show(f"error: there is no mutant {arguments.only!r}")
        return 2
    began = time.monotonic()
    if not arguments.no_baseline:
        run = baseline(mutants)
        if run.exit_code != 0:
            show(run.output)
            show("error: the tests fail without any mutant")
            return 1
        show(f"without a mutant all tests pass ({run.seconds:.0f} s)")
    verdicts = run_mutants(mutants, arguments.jobs, lambda verdict: show(line(verdict)))
    failures = [verdict for verdict in verdicts if verdict.problem]
    classes = {verdict.mutant.bug for verdict in verdicts} & set(BUG_CLASSES)
    show(
        f"\n{len(verdicts) - len(failures)} of {len(verdicts)} mutants killed, "
        f"{len(classes)} of {len(BUG_CLASSES)} classes, {time.monotonic() - began:.0f} s"
    )
    for verdict in failures:
        show(f"error: {verdict.mutant.label}: {verdict.problem}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())

"""Counts what one operation costs the SDK, the leader and a follower.

    git worktree add --detach ../before main
    make cost ARGS="--checkout ../before --save before.json"      # measures another checkout
    make cost ARGS="--against before.json --by function"          # which functions cost more
    make cost ONLY=cycle,waiting ARGS="--instructions --secure"   # needs valgrind and cc
    make cost ARGS=--write-budget                                 # give the reason in the commit

Bytecodes omit C code, such as protobuf, so judge an optimization by its instructions. A count that
is over 5 % below its budget gets a note. Each count must also stay near the fixed baseline, which
--write-budget does not change; see tests/cost/baseline.py.
"""

import argparse
import json
import shutil
import sys
from pathlib import Path

from tests.cost import baseline, budget
from tests.cost.counts import GROUPS, Counts, table
from tests.cost.loads import LOADS
from tests.cost.measure import ROOT, measure
from tests.cost.scheduler import MeasurementError

WITHOUT_BUDGET = ("only", "instructions", "secure", "checkout", "show")
"""With these options, the counts are not those that the budget describes."""


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m tests.cost",
        description=__doc__,
        epilog="loads:\n"
        + "\n".join(f"  {name:9}{load.operation}" for name, load in LOADS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add = parser.add_argument
    add("--only", metavar="LOADS", help="separated by commas; by default those of the budget")
    add("--instructions", action="store_true", help="count machine instructions, with valgrind")
    add("--secure", action="store_true", help="use TLS and tokens")
    add("--checkout", type=Path, help="measure the code in this folder")
    add("--by", choices=GROUPS, help="show where the bytecodes are")
    add("--top", type=int, default=20, help="the number of rows of --by")
    add("--save", type=Path, metavar="FILE", help="save the counts")
    add("--against", type=Path, metavar="FILE", help="compare with saved counts")
    add("--show", type=Path, metavar="FILE", help="show saved counts instead of measuring")
    add("--write-budget", action="store_true", help="make the counts the new budget")
    return parser


def _read(path: Path, unit: str) -> Counts:
    try:
        counts: Counts = json.loads(path.read_text())[unit]
    except OSError as error:
        sys.exit(f"error: {error}")
    except KeyError, ValueError:
        sys.exit(f"error: {path} has no saved {unit}")
    return counts


def _measure(names: list[str], options: argparse.Namespace) -> Counts:
    checkout = options.checkout or ROOT
    if sys.platform != "linux":
        sys.exit("error: counting needs Linux")
    if not (checkout / "gaia_grpc").is_dir():
        sys.exit(f"error: {checkout} is not a checkout of GAIA")
    if options.instructions and not (shutil.which("valgrind") and shutil.which("cc")):
        sys.exit("error: --instructions needs valgrind and cc (Debian: apt install valgrind gcc)")
    try:
        return measure(names, checkout, instructions=options.instructions, secure=options.secure)
    except MeasurementError as error:
        sys.exit(f"error: {error}")


def main(arguments: list[str] | None = None) -> int:
    parser = _parser()
    options = parser.parse_args(arguments)
    names = list(dict.fromkeys(options.only.split(",") if options.only else budget.LOADS))
    if unknown := [name for name in names if name not in LOADS]:
        parser.error(f"unknown load {unknown[0]!r}; choose from {', '.join(LOADS)}")
    if options.by and options.instructions:
        parser.error("--by works only for bytecodes")
    has_budget = not any(getattr(options, name) for name in WITHOUT_BUDGET)
    if options.write_budget and not has_budget:
        parser.error(f"--write-budget excludes --{', --'.join(WITHOUT_BUDGET)}")
    unit = "instructions" if options.instructions else "bytecodes"
    before = _read(options.against, unit) if options.against else {}
    counts = _read(options.show, unit) if options.show else _measure(names, options)
    if options.only:
        counts = {name: counts[name] for name in names if name in counts}
    print("\n".join(table(counts, before, unit, options.by, options.top)))
    if options.save:
        options.save.write_text(json.dumps({unit: counts}))
    if options.write_budget:
        budget.write(counts)
        print(f"wrote {budget.PATH} for {budget.PYTHON}")
    if not has_budget:
        return 0
    if reason := budget.why_not_applicable():
        print(f"not checked: {reason}")
        return 0
    verdicts = budget.check(counts), baseline.check(counts)
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())

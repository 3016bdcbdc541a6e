"""`python -m tests.sim.teeth` shows which deliberate bugs of the core the simulation finds.

The bugs are those of `tests/mutants`, each applied in a private copy of the tree. Random runs can't
find all of them: some need a rare case, and some are harmless because a second check covers them.
`make mutants` has a test for each. This tool only shows that the simulation finds the usual ones.

With `--system`, the simulation of the whole system looks for the bugs of that class, or of a file
with `BUGS = [dict(name=, path=, old=, new=)]`, where `old` occurs exactly once in `path`. A seed
counts if it fails within the CPU time, and passes without the bug. The exit code is 1 if no bug
is found.
"""

import argparse
import os
import subprocess
import sys
from pathlib import Path

from tests.mutants.catalogue import ROOT, Mutant, all_mutants
from tests.mutants.runner import private_copy
from tests.sim.system.hunting import Hunter, read_bugs

ONE_MUTANT = """
import sys
from tests.sim.runner import try_seed
for seed in range(int(sys.argv[1])):
    outcome = try_seed(seed)
    if outcome.failure:
        print(seed, outcome.failure.splitlines()[0], flush=True)
        sys.exit(1)
"""


def choose_mutants(only: str, file: Path | None, *, is_system: bool) -> list[Mutant]:
    """Returns all bugs for one simulation, or those that `only` names."""
    found = (
        read_bugs(file)
        if file
        else [
            each
            for each in all_mutants()
            if (each.bug == "system" if is_system else each.path.startswith("gaia_grpc/raft/"))
        ]
    )
    return [each for each in found if not only or each.bug == only or only in each.name]


def hunt(folder: Path, mutant: Mutant, program: list[str], limit_s: float) -> str:
    """Returns the first seed that fails with the bug in place, and the reason, or nothing."""
    path = folder / mutant.path
    clean = path.read_text(encoding="utf-8")
    path.write_text(mutant.apply(clean), encoding="utf-8")
    try:
        done = subprocess.run(
            [sys.executable, *program],
            cwd=folder,
            env={
                **os.environ,
                "PYTHONPATH": os.pathsep.join((str(folder), str(folder / "generated"))),
                "PYTHONDONTWRITEBYTECODE": "1",
            },
            capture_output=True,
            text=True,
            timeout=limit_s,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return "time limit: no end"
    finally:
        path.write_text(clean, encoding="utf-8")
    last_lines = (done.stderr or done.stdout).splitlines()[-2:]
    return " ".join(last_lines) if done.returncode else ""


def main(arguments: list[str] | None = None) -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.sim.teeth", description=__doc__)
    parser.add_argument("--seeds", type=int, default=100, help="for one bug, without --system")
    parser.add_argument("--only", default="", help="a class of bugs, as B25, or a part of a name")
    parser.add_argument("--limit", type=float, default=1800.0, help="seconds, without --system")
    parser.add_argument("--system", action="store_true", help="simulate the whole system")
    parser.add_argument("--first", type=int, default=0, help="the first seed of that simulation")
    parser.add_argument("--cpu", type=float, default=120, help="its CPU seconds for one bug")
    parser.add_argument("bugs", type=Path, nargs="?", help="a file with other bugs")
    chosen = parser.parse_args(arguments)
    try:
        mutants = choose_mutants(chosen.only, chosen.bugs, is_system=chosen.system)
        for mutant in mutants:
            mutant.apply((ROOT / mutant.path).read_text(encoding="utf-8"))
    except KeyError as error:
        parser.error(f"{chosen.bugs} lacks {error}")
    except (OSError, ValueError) as error:
        parser.error(str(error))
    if not mutants:
        parser.error(f"no bug matches {chosen.only!r}")
    sys.stderr.write(f"bugs to look for: {len(mutants)}; each may take minutes\n")
    program = ["-c", ONE_MUTANT, str(chosen.seeds)]
    found = 0
    with private_copy() as folder:
        hunter = Hunter(folder) if chosen.system else None
        for mutant in mutants:
            try:
                if hunter:
                    outcome = hunter.hunt(mutant, chosen.first, chosen.cpu)
                else:
                    outcome = hunt(folder, mutant, program, chosen.limit)
            except ValueError as error:
                sys.stdout.write(f"error: {mutant.name}: {error}\n")
                continue
            found += bool(outcome)
            sys.stdout.write(f"{mutant.bug:<6} {mutant.name:<56} {outcome[:200] or 'not found'}\n")
            sys.stdout.flush()
    sys.stdout.write(f"{found} of {len(mutants)} found\n")
    return 0 if found else 1


if __name__ == "__main__":
    sys.exit(main())

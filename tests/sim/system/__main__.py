"""Simulates real peers, SDK clients and plain stubs under faults: `make sim`."""

import argparse
import gc
import json
import os
import pickle
import signal
import sys
import tempfile
import traceback
from collections import Counter
from itertools import count
from pathlib import Path

from tests.sim.system import stdlib

SEED_TIMEOUT_S = 600


def parse_arguments():
    parser = argparse.ArgumentParser(prog="make sim", description=__doc__)
    add = parser.add_argument
    add("--seed", type=int, help="run only this seed, and print its whole timeline")
    add("--seeds", type=int, default=20, help="number of seeds (default: 20)")
    add("--first", type=int, default=0, help="the first seed (default: 0)")
    add("--minutes", type=float, help="start seeds until so many minutes of CPU time are used")
    add("--exitfirst", action="store_true", help="stop at the first seed that fails")
    add("--strict", action="store_true", help="also check the progress of distant SDK clients")
    add("--plan", type=json.loads, default={}, help="JSON with fields that replace a seed's own")
    return parser.parse_args()


def in_child(work):
    """Returns `work(folder)` from a forked process, so that no seed affects the next one."""
    with tempfile.TemporaryDirectory(prefix="gaia-sim-") as name:
        result = Path(name, "result")
        if (pid := os.fork()) == 0:
            try:
                signal.alarm(SEED_TIMEOUT_S)
                result.write_bytes(pickle.dumps(work(Path(name))))
            except Exception:
                traceback.print_exc()
            finally:
                os._exit(0)
        os.waitpid(pid, 0)
        return pickle.loads(result.read_bytes()) if result.exists() else None


def cpu_s():
    return sum(os.times()[:4])


def main():
    chosen = parse_arguments()
    stdlib.replace_before_imports()
    from gaia_grpc.common.open_files import raise_limit
    from tests.sim.system.run import plan_of, run

    raise_limit()
    gc.collect()
    gc.freeze()
    is_single = chosen.seed is not None
    options = {"is_strict": chosen.strict, "is_verbose": is_single}
    seeds = (
        count(chosen.first) if chosen.minutes else range(chosen.first, chosen.first + chosen.seeds)
    )
    results = []
    for seed in [chosen.seed] if is_single else seeds:
        plan = plan_of(seed, **chosen.plan)
        result = in_child(lambda folder, plan=plan: run(plan, folder, **options))
        if result is None:
            sys.exit(f"error: the process of seed {seed} has crashed or timed out")
        results.append(result)
        if result.violations or is_single:
            print(plan, result.timeline, *result.violations, sep="\n")
        verdict = "FAILED" if result.violations else "passed"
        print(f"seed {seed} {verdict}: {result.virtual_s:.0f} s, trace {result.trace}", flush=True)
        is_over = chosen.minutes and cpu_s() >= 60 * chosen.minutes
        if is_over or (result.violations and chosen.exitfirst):
            break
    return summarize(results, chosen)


def summarize(results, chosen):
    counts, longest = Counter(), Counter()
    for result in results:
        counts += result.counts
        longest |= result.longest
    print(f"\n{'event':<36} {'count':>7}  longest wait")
    for name, number in sorted(counts.items()):
        wait = f"  {longest[name]:.0%} of its limit" if name in longest else ""
        print(f"{name:<36} {number:>7}{wait}")
    failed = [result for result in results if result.violations]
    minutes = sum(result.virtual_s for result in results) / 60
    print(
        f"\n{len(results) - len(failed)} seeds passed, {len(failed)} failed; "
        f"{minutes:.1f} virtual minutes in {cpu_s():.0f} s of CPU time"
    )
    same = " with the same ARGS:" if chosen.strict or chosen.plan else ""
    for result in failed:
        cause = result.violations[0].splitlines()[0]
        print(f"  make sim SEED={result.plan.seed}  #{same} {cause}")
    return bool(failed)


if __name__ == "__main__":
    sys.exit(main())

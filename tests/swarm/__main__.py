"""Searches for faults of the state machine with random histories: `make swarm`.

It goes on after a fault, prints the command that repeats it, and exits with 1.
"""

import argparse
import gc
import logging
import random
import sys
from itertools import count, islice

import structlog

from tests.swarm import stdlib
from tests.swarm.groups import AREAS

DEFAULT_CPU_S = 60


def parse_arguments():
    parser = argparse.ArgumentParser(prog="python -m tests.swarm", description=__doc__)
    add = parser.add_argument
    add(
        "--seconds",
        type=float,
        help=f"of CPU time (default: {DEFAULT_CPU_S}, unless --seeds is set)",
    )
    add("--seeds", type=int, help="stop after so many seeds")
    add("--first", type=int, help="the first seed (default: a random one)")
    add("--area", choices=AREAS, help="only this area (default: each seed chooses one)")
    add("--seed", type=int, help="run only this seed, shrink its faults, and print the calls")
    add(
        "--until",
        metavar="TEXT",
        help="stop at a fault whose name has this text, which may be empty",
    )
    add("--cover", action="store_true", help="stop once each command was accepted, or else fail")
    add("--counts", action="store_true", help="print the outcomes of each RPC and command")
    return parser.parse_args()


def main(options):
    """Returns whether it has failed. `stdlib` must be replaced before the product is imported."""
    from tests.swarm.accepted import missing, needless_exceptions
    from tests.swarm.plan import Plan
    from tests.swarm.search import Search, explain

    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    gc.freeze()
    gc.set_threshold(20_000, 10, 10)
    if options.seed is not None:
        return explain(Plan(options.seed, options.area), options.seconds or DEFAULT_CPU_S)

    cpu_s = options.seconds or (float("inf") if options.seeds else DEFAULT_CPU_S)
    first = random.randrange(10**9) if options.first is None else options.first
    print(f"first seed {first}", flush=True)
    search = Search(options.area)
    for seed in islice(count(first), options.seeds):
        search.run(seed)
        if search.cpu_s >= cpu_s:
            break
        if options.until is not None and any(options.until in name for name in search.faults):
            break
        if options.cover and not missing(search.accepted):
            break
    if options.counts:
        search.print_counts()
    search.print_summary()
    if never := missing(search.accepted):
        print("never accepted:", *never)
    if options.cover and (outdated := needless_exceptions(search.accepted)):
        print("remove from NEVER_ACCEPTED:", *outdated)
        return True
    return bool(search.faults or (options.cover and never))


if __name__ == "__main__":
    stdlib.replace_before_imports()
    sys.exit(int(main(parse_arguments())))

"""Prints logs for a released state machine: `python -m tests.swarm.old_logs LEVEL TOP FIRST COUNT`.

Each history begins at LEVEL, and may rise up to TOP. Each line has a seed and its log as JSON.
"""

import gc
import json
import logging
import sys
from itertools import count, islice, takewhile

import structlog

from tests.swarm import stdlib


def main(level, top_level, first_seed, seeds):
    """`stdlib` must be replaced before the product is imported."""
    from gaia.command.v1.command_pb2 import Command

    from gaia_grpc.state.base.commands import DOORS_LEVEL
    from gaia_grpc.state.base.declarations import COMMANDS
    from tests.swarm.history import History
    from tests.swarm.plan import Plan

    def is_known(entry):
        """A leader admits no other command, but the tester has none."""
        name = Command.FromString(entry[1]).WhichOneof("body")
        return name is None or COMMANDS[name].level <= top_level

    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.CRITICAL))
    gc.freeze()
    plans = (Plan(seed, levels=(level, top_level)) for seed in count(first_seed))
    for plan in islice((at for at in plans if level >= DOORS_LEVEL or not at.is_secure), seeds):
        entries = takewhile(is_known, History(plan).log.entries)
        print(json.dumps([plan.seed, [(kind, data.hex()) for kind, data in entries]]))


if __name__ == "__main__":
    stdlib.replace_before_imports()
    main(*map(int, sys.argv[1:]))

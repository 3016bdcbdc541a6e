"""`make soak MINUTES=30`.

It needs Linux, two free cores, and 2 GiB for each of three peers. It prints memory, disk and CPU
use for each minute. It fails if a result is lost or duplicated, a caller starves, a peer dies, or a
peer never frees clients that have left. `python -m tests.soak.waves` measures a peer's memory after
20 waves of 1,000 clients.
"""

import argparse
import asyncio
import sys

from gaia_grpc.client.attempts import LOG
from tests.soak.run import say, soak
from tests.soak.users import BAD_RELEASE

parser = argparse.ArgumentParser(prog="python -m tests.soak", description=__doc__)
parser.add_argument("--minutes", type=float, default=30)
parser.add_argument("--rate", type=float, default=5.6, help="MB of large payloads a second")
parser.add_argument("--seed", type=int, default=1, help="chooses the sizes and times of tasks")
options = parser.parse_args()
LOG.addFilter(lambda record: BAD_RELEASE not in record.getMessage())  # they would bury the report
faults, counts = asyncio.run(soak(options.minutes, options.rate, options.seed))
say(", ".join(f"{name} {count:,}" for name, count in sorted(counts.items())))
say("\n".join(f"FAULT {fault}" for fault in faults) or "passed")
sys.exit(1 if faults else 0)

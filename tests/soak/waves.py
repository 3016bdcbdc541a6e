"""Measures one peer's memory after waves of clients with TLS: `python -m tests.soak.waves`.

The peer freezes its objects in each wave, which is the worst case.
"""

import argparse
import asyncio
import os
import sys

import psutil

from gaia_grpc.common import open_files
from gaia_grpc.http2.choice import NGHTTP2, TRANSPORTS, VARIABLE
from gaia_grpc.testing import Cluster
from tests.soak import probe
from tests.soak.run import say
from tests.soak.visitors import visit

WARM_WAVES = 5
MAX_GROWTH_MB = 10
REST_S = 1


async def measure(cluster, waves, clients):
    """Returns the peer's memory after each wave, in MB."""
    peer, memory_mb = cluster.peer("n1"), []
    for wave in range(1, waves + 1):
        async with visit(cluster.client, clients):
            await probe.freeze(peer)
        await asyncio.sleep(REST_S)
        memory_mb.append(psutil.Process(peer.pid).memory_info().rss / 1e6)
        say(f"wave {wave:2}: {memory_mb[-1]:.1f} MB")
    say(f"never freed: {dict(await probe.thaw(peer))}")
    return memory_mb


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.soak.waves", description=__doc__)
    parser.add_argument("--waves", type=int, default=20)
    parser.add_argument("--clients", type=int, default=1_000)
    parser.add_argument("--transport", choices=TRANSPORTS, help="of the peer; by default each")
    options = parser.parse_args()
    open_files.raise_limit()
    os.environ[VARIABLE] = NGHTTP2  # for the clients, which then need less CPU time
    growths_mb = []
    for transport in [options.transport] if options.transport else TRANSPORTS:
        say(transport)
        environment = {VARIABLE: transport}
        with Cluster(1, secure=True, program=probe.PROGRAM, environment=environment) as cluster:
            memory_mb = asyncio.run(measure(cluster, options.waves, options.clients))
        growths_mb.append(memory_mb[-1] - memory_mb[:WARM_WAVES][-1])
        say(f"{growths_mb[-1]:+.1f} MB since wave {min(WARM_WAVES, options.waves)}")
    return int(max(growths_mb) > MAX_GROWTH_MB)


if __name__ == "__main__":
    sys.exit(main())

"""Measures one peer's memory after waves of clients with TLS: `python -m tests.soak.waves`.

The peer freezes its objects in each wave, which is the worst case. The allocator keeps freed memory
for a while, so single readings differ by 50 MB and more without a leak. The verdict therefore
compares the highest readings of the first five and the last five waves.
"""

import argparse
import asyncio
import sys
from contextlib import asynccontextmanager
from functools import partial

import psutil
from gaia.batch.v1.batch_pb2_grpc import BatchServiceStub
from gaia.task.v1.task_pb2 import GetQueueStatsRequest

from gaia_grpc.common import open_files
from gaia_grpc.common.credentials import find_credentials
from gaia_grpc.http2.choice import NGHTTP2, TRANSPORTS, VARIABLE, open_channel
from gaia_grpc.http2.tls import ClientTls
from gaia_grpc.testing import Cluster
from tests.soak import probe
from tests.soak.run import say
from tests.soak.visitors import visit
from tests.support.streamed_calls import exchange

COMPARED_WAVES = 5
MAX_GROWTH_MB = 10
REST_S = 1


@asynccontextmanager
async def device(cluster):
    """Makes one call on a stream. The SDK would need several times the CPU time of the peer."""
    credentials = find_credentials(cluster.credentials)
    tls = ClientTls(credentials.ca, credentials.server_name)
    async with open_channel(NGHTTP2, cluster.address("n1"), (), tls) as channel:
        metadata = (("authorization", f"Bearer {credentials.token}"),)
        stream = BatchServiceStub(channel).StreamCalls(metadata=metadata)
        [result] = await exchange(stream, GetQueueStatsRequest())
        assert not result.code, result.message
        yield


async def measure(cluster, waves, clients):
    """Returns the peer's memory after each wave, in MB."""
    peer, memory_mb = cluster.peer("n1"), []
    for wave in range(1, waves + 1):
        async with visit(partial(device, cluster), clients):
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
    growths_mb = []
    for transport in [options.transport] if options.transport else TRANSPORTS:
        say(transport)
        environment = {VARIABLE: transport}
        with Cluster(1, secure=True, program=probe.PROGRAM, environment=environment) as cluster:
            memory_mb = asyncio.run(measure(cluster, options.waves, options.clients))
        growths_mb.append(max(memory_mb[-COMPARED_WAVES:]) - max(memory_mb[:COMPARED_WAVES]))
        say(f"{growths_mb[-1]:+.1f} MB since the first waves")
    return int(max(growths_mb) > MAX_GROWTH_MB)


if __name__ == "__main__":
    sys.exit(main())

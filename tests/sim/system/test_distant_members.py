"""An operator founds a cluster of distant peers, and changes its members.

The simulation changes its process permanently, so the test runs it in another one.
"""

import asyncio
import os
import random
import subprocess
import sys
from pathlib import Path

import pytest
from gaia.cluster.v1 import cluster_pb2 as pb

from gaia_grpc.client import Client
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.server.peer_server import PeerServer
from tests.sim.system import stdlib
from tests.sim.system.kernel import KERNEL
from tests.sim.system.network import Machine, Network
from tests.sim.system.timeline import Timeline

NAMES = ("n1", "n2", "n3", "n4")
CLIENT_PORT, PEER_PORT = 50051, 50061
DEADLINE_S = 30
PROGRAM = """
import pathlib, sys
from tests.sim.system import stdlib
stdlib.replace_before_imports()
from tests.sim.system.test_distant_members import simulate
simulate(float(sys.argv[1]), pathlib.Path(sys.argv[2]))
"""


@pytest.mark.parametrize("round_trip_s", [0.35, pytest.param(0.8, marks=pytest.mark.long)])
def test_distant_peers_are_added_redirected_and_removed(round_trip_s, tmp_path):
    done = subprocess.run(
        [sys.executable, "-c", PROGRAM, str(round_trip_s), tmp_path],
        cwd=Path(__file__).parents[3],
        capture_output=True,
        text=True,
    )
    assert done.returncode == 0, done.stdout[-8000:] + done.stderr


def start_peers(machines, folder):
    """The last one waits to be added."""

    members = tuple((each.name, f"{each.host}:{PEER_PORT}") for each in machines)
    for machine, (name, address) in zip(machines, members, strict=True):
        joins, machine.disk.folder = machine is machines[-1], folder / name
        place = name, f"{machine.host}:{CLIENT_PORT}", address, members if joins else members[:-1]
        config = PeerConfig(
            *place, str(folder / name), transport="nghttp2", bootstrap=not joins, join=joins
        )
        machine.start(PeerServer(config).run(asyncio.Event()))


async def operate(machines):

    *founders, new = machines
    addresses = [f"{each.host}:{CLIENT_PORT}" for each in founders]
    timeouts = {"connect_timeout": 0, "timeout": DEADLINE_S, "attempt_timeout": DEADLINE_S}
    async with Client.connect(addresses, **timeouts) as client:

        async def call(method, **fields):
            request = getattr(pb, f"{method}Request")(node_id=new.name, **fields)
            return await client.connection.call(lambda at: getattr(at.cluster, method), request)

        await client.tasks.enqueue("founded")
        began_s = KERNEL.now
        with pytest.raises(FailedPreconditionError, match="no peer answers"):
            await call("AddPeer", peer_address=f"{new.host}:{PEER_PORT + 1}")
        assert KERNEL.now - began_s < DEADLINE_S / 4, "a closed port needs no long wait"

        address = f"{new.host}:{PEER_PORT}"
        added = await call("AddPeer", peer_address=address)
        assert tuple(each.node_id for each in added.peers if each.voter) == NAMES
        await call("RedirectPeer", peer_address=address)
        assert tuple(each.node_id for each in (await call("RemovePeer")).peers) == NAMES[:-1]
        await client.tasks.enqueue("removed")


def simulate(round_trip_s, folder):

    os.environ["GAIA_TRANSPORT"] = "nghttp2"
    timeline = Timeline()
    timeline.capture_logs()
    stdlib.replace_for_run(1)
    network = Network(random.Random(1), timeline)
    machines = [Machine(network, name) for name in NAMES]
    for machine in machines:
        machine.delay_s = round_trip_s / 4
    start_peers(machines, folder)
    operating = Machine(network, "operator").start(operate(machines))
    KERNEL.run(lambda: timeline.violations or operating.done())
    print(timeline.text(whole=True), *timeline.violations, sep="\n", flush=True)
    # The peers still run, so an ordinary exit would wait for them.
    os._exit(1 if timeline.violations or operating.exception() else 0)

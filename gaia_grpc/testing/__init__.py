"""All that tests of an app need: real clusters, simulated students, and checks for leaks.

plugin.py       pytest fixtures and hooks
_failures.py    the peers' logs and stacks in the report of a failed test; keeps its clusters
_apps.py        points each `App` at the test's cluster, and runs its worker
_earlier_tasks.py  keeps the tasks and keys of earlier tests away from that worker
cluster.py      `Cluster`: starts peers, kills, pauses and restarts them
observed.py     the part of `Cluster` that reads, waits and compares
_diagnosis.py   says why a cluster has no leader, and collects its peers' stacks
process.py      one peer as a child process, and free ports
web_process.py  `gaia web` as a child process, and alerts from its socket
probe.py        blocking calls to single peers
authority.py    the CA of a secure cluster on this machine
_principals.py  principals for the programs beside such a cluster
_companion.py   one of them as a child process
_past.py        a backup with simulated weeks, to start a cluster from
_child.py       starts, watches and ends every child process
guard.py        removes processes and files if the test run is killed

simulator.py    `Simulator`: sessions, tasks and students from a seed
traces.py       metrics of simulated students, with and without trouble
leaks.py        `NoLeaks`: fails if a test leaves something behind

injured.py      `InjuredCluster`: a cluster with a network and disks that can fail
network.py      cuts, delays and losses between peers and clients
proxy.py        one TCP proxy of that network
disk.py         a small disk that can be filled
_conformance/   `gaia conformance`: takes programs in any language through such faults

jetstream_cluster.py  `JetStreamCluster`: a cluster whose log is on NATS JetStream
nats_servers.py       its servers
"""

from gaia_grpc.testing.cluster import Cluster
from gaia_grpc.testing.injured import InjuredCluster
from gaia_grpc.testing.jetstream_cluster import JetStreamCluster
from gaia_grpc.testing.leaks import NoLeaks
from gaia_grpc.testing.process import PeerProcess, free_ports, peer_environment
from gaia_grpc.testing.simulator import Simulator
from gaia_grpc.testing.traces import TROUBLES
from gaia_grpc.testing.web_process import SocketAlerts, WebProcess

__all__ = [
    "TROUBLES",
    "Cluster",
    "InjuredCluster",
    "JetStreamCluster",
    "NoLeaks",
    "PeerProcess",
    "Simulator",
    "SocketAlerts",
    "WebProcess",
    "free_ports",
    "peer_environment",
]

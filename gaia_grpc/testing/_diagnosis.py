"""Explains a cluster that does not work: why it has no leader, and where its peers are stuck."""

import re
import signal
import time
from collections.abc import Iterable, Mapping

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.common.stacks import END_LINE, SIGNAL_NAME
from gaia_grpc.testing.process import ServerProcess

STACKS_TIMEOUT_S = 5.0
POLL_S = 0.02
PROBLEM = re.compile(r"\b(warning|error|critical|founding_waits)\b")
"""Finds the log lines that may say why a peer makes no progress."""


def describe_peers(
    peers: Iterable[ServerProcess], statuses: Mapping[str, cluster_pb2.GetStatusResponse]
) -> str:
    """Returns a line for each peer with its state, and another with its last logged problem."""
    lines = []
    for peer in peers:
        lines.append(f"  {peer.node_id} {_describe_state(peer, statuses.get(peer.node_id))}")
        if problems := [line for line in peer.log_tail().splitlines() if PROBLEM.search(line)]:
            lines.append(f"     last problem in its log: {problems[-1]}")
    return "\n".join(lines)


def _describe_state(peer: ServerProcess, status: cluster_pb2.GetStatusResponse | None) -> str:
    if not peer.running:
        return f"has ended with exit code {peer.exit_code}"
    if peer.paused:
        return "is paused"
    if status is None:
        starting = "" if peer.log() else "; it is still starting, and has logged nothing"
        return f"does not respond at {peer.address}{starting}"
    if status.loading:
        return "is loading its state, or waits to found or join the cluster"
    role = cluster_pb2.PeerRole.Name(status.role).removeprefix("PEER_ROLE_").lower()
    facts = [f"is {role} in term {status.term}"]
    if status.leader_id != peer.node_id:
        facts.append(f"follows {status.leader_id}" if status.leader_id else "knows no leader")
    if unreachable := [member.node_id for member in status.peers if not member.reachable]:
        facts.append(f"does not reach {', '.join(unreachable)}")
    if status.disk_full:
        facts.append("its disk is full")
    if status.stalled_write_ms:
        facts.append(f"a write to its disk has hung for {status.stalled_write_ms} ms")
    facts.append("accepts writes" if status.writable else "accepts no writes")
    return "; ".join(facts)


def collect_stacks(peers: Iterable[ServerProcess]) -> str:
    """Makes each running peer print its stacks into its log, and returns them."""
    running = [peer for peer in peers if peer.running]
    offsets = {peer: len(peer.log()) for peer in running if not peer.paused}
    for peer in offsets:
        peer.send(signal.Signals[SIGNAL_NAME])
    deadline = time.monotonic() + STACKS_TIMEOUT_S
    sections = []
    for peer in running:
        text = _wait_for_stacks(peer, offsets[peer], deadline) if peer in offsets else "is paused"
        sections.append(f"--- {peer.node_id} (pid {peer.pid}) ---\n{text}")
    return "\n".join(sections)


def _wait_for_stacks(peer: ServerProcess, offset: int, deadline: float) -> str:
    while END_LINE not in (text := peer.log()[offset:]):
        if time.monotonic() >= deadline or not peer.running:
            if "most recent call first" in text:
                return f"{text}Its main thread ran no Python code for {STACKS_TIMEOUT_S:g} s."
            return (
                "printed no stacks: it is starting, stopped by a signal, or "
                f"stuck while it holds the GIL. `py-spy dump --pid {peer.pid}` shows them too"
            )
        time.sleep(POLL_S)
    return text.partition(END_LINE)[0].rstrip()

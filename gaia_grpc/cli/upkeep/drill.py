"""Proves that a backup becomes a cluster: restores it, starts its peer, and deletes everything."""

import signal
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc

from gaia_grpc.errors import StartupError
lazy from gaia_grpc.cli.local_cluster import last_line
lazy from gaia_grpc.offline.recovery import Recovered, restore_directory
lazy from gaia_grpc.testing.process import PeerProcess, free_ports, peer_environment

START_TIMEOUT_S = 120.0
STOP_TIMEOUT_S = 30.0
LOOK_S = 0.1


def run_drill(file: Path, passphrase: bytes) -> tuple[Recovered, float]:
    """Returns the backup's description, and the seconds until the new cluster accepted writes.

    Raises `StartupError`, and the errors of `restore_directory`.
    """
    began_s = time.monotonic()
    first, second = free_ports(2)
    with tempfile.TemporaryDirectory(prefix="gaia-drill-") as root:
        peer = PeerProcess("n1", Path(root), (first, second))
        found = restore_directory(file, peer.data_dir, "n1", peer.peer_address, None, passphrase)
        peer.spawn(["--peer", f"n1={peer.peer_address}"], peer_environment())
        try:
            _wait_for_writes(peer, began_s + START_TIMEOUT_S)
            took_s = time.monotonic() - began_s
            peer.send(signal.SIGTERM)
            if peer.wait(STOP_TIMEOUT_S):
                raise StartupError(f"the restored peer did not stop cleanly: {_last_line(peer)}")
        finally:
            peer.kill()
    return found, took_s


def _wait_for_writes(peer: Any, until_s: float) -> None:
    """Asks the health service, which needs no credential, also in a secure cluster."""
    ca = peer.data_dir / "tls" / "ca.pem"
    if ca.exists():
        trust = grpc.ssl_channel_credentials(ca.read_bytes())
        channel = grpc.secure_channel(peer.address, trust)
    else:
        channel = grpc.insecure_channel(peer.address)
    with channel:
        health: Any = health_pb2_grpc.HealthStub(channel)
        while time.monotonic() < until_s:
            if not peer.running:
                raise StartupError(f"the restored peer ended: {_last_line(peer)}")
            with suppress(grpc.RpcError):
                answer = health.Check(health_pb2.HealthCheckRequest(), timeout=LOOK_S * 10)
                if answer.status == health_pb2.HealthCheckResponse.SERVING:
                    return
            time.sleep(LOOK_S)
    raise StartupError(f"the restored peer accepts no writes: {_last_line(peer)}")


def _last_line(peer: Any) -> str:
    return last_line(peer) or f"exit code {peer.exit_code}"

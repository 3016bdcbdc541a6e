"""Ports that a test chooses now and opens later."""

from gaia_grpc.testing.process import free_ports


def free_port():
    """Returns a port that no outgoing connection takes."""
    return free_ports(1)[0]

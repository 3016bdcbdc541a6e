"""Ports that a test chooses now and opens later."""

from gaia_grpc.testing.process import free_ports

_given = set()


def free_port():
    """Returns a port that no outgoing connection takes, and that no earlier call returned."""
    while (port := free_ports(1)[0]) in _given:
        pass
    _given.add(port)
    return port

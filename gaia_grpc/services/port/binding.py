"""Binds the ports of a peer."""

import asyncio
import errno
import socket

import grpc

from gaia_grpc.common.addresses import find_hosts, split_address
from gaia_grpc.errors import StartupError

PATIENCE_S = 3.0
"""An outgoing connection of any program may hold the port for some seconds, if it lies in the range
that the system takes ports from (32768 to 60999 on Linux). So may a peer that is just stopping."""
PAUSE_S = 0.1


async def bind(
    server: grpc.aio.Server,
    address: str,
    what: str,
    credentials: grpc.ServerCredentials | None = None,
) -> int:
    """Binds the address and returns the port; raises `StartupError` if that fails.

    With `credentials` the port speaks TLS.
    A name may stand for several addresses, as `localhost` does. All that this machine has are
    bound, or none: otherwise clients would reach two servers by one name.
    """
    loop = asyncio.get_running_loop()
    give_up_s = loop.time() + PATIENCE_S
    while True:
        try:
            hosts = await _free_hosts(address)
        except OSError as error:
            taken = error.errno == errno.EADDRINUSE
            cause = "is in use" if taken else f"can't be bound: {error.strerror or error}"
            can_change = taken or isinstance(error, socket.gaierror)
        else:
            port = _bind_all(server, hosts, split_address(address)[1], credentials)
            if port:
                return port
            cause, can_change = "is in use", True  # since a moment ago
        if not can_change or loop.time() >= give_up_s:
            raise StartupError(f"the {what} {address} {cause}")
        await asyncio.sleep(PAUSE_S)


async def _free_hosts(address: str) -> list[str]:
    """Returns the hosts to bind, as numbers; raises `OSError` if the port of one is taken."""
    port = split_address(address)[1]
    free: list[str] = []
    missing: OSError | None = None
    for host in await find_hosts(address):
        family = socket.AF_INET6 if ":" in host else socket.AF_INET
        try:
            with socket.socket(family) as probe:
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                probe.bind((host, port))
        except OSError as error:
            if error.errno not in (errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT):
                raise
            missing = error  # such as ::1 on a machine without IPv6
        else:
            free.append(f"[{host}]" if ":" in host else host)
    if missing is not None and not free:
        raise missing
    return free


def _bind_all(
    server: grpc.aio.Server,
    hosts: list[str],
    port: int,
    credentials: grpc.ServerCredentials | None,
) -> int:
    """Binds the same port of all hosts and returns it; 0 if it is taken. Port 0: any free one."""
    try:
        for host in hosts:
            if credentials is None:
                port = server.add_insecure_port(f"{host}:{port}")
            else:
                port = server.add_secure_port(f"{host}:{port}", credentials)
    except RuntimeError:
        return 0
    return port

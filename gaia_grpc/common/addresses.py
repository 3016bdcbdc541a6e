"""Addresses of the form HOST:PORT, or [HOST]:PORT for IPv6."""

import re
import socket
from collections.abc import Iterable
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address, ip_address
lazy import asyncio

from gaia_grpc.errors import ConfigError

LOCAL_PEERS = "127.0.0.1:50051,127.0.0.1:50052,127.0.0.1:50053"
"""Those of `gaia up`, which the SDK and the commands call if they get no address."""

_ADDRESS = re.compile(r"(?P<host>\[[^\s\[\]/,;]+\]|[^\s:;\[\]/,]+):(?P<port>\d{1,5})", re.ASCII)


def split_address(address: str) -> tuple[str, int]:
    """Returns host and port; port 0 stands for any free one. Raises `ConfigError`."""
    match = _ADDRESS.fullmatch(address)
    if match is None:
        raise ConfigError(f"{address!r} is not HOST:PORT")
    if int(match["port"]) > 65_535:
        raise ConfigError(f"{address!r} is not HOST:PORT: ports end at 65535")
    return match["host"].strip("[]"), int(match["port"])


def split_target(target: str) -> tuple[str, str]:
    """Returns address and node id of `HOST:PORT/NODE`, a peer behind a load balancer.

    A plain address has an empty node id.
    """
    address, _, node_id = target.partition("/")
    return address, node_id


@lru_cache(maxsize=256)  # each status of a peer asks for every member
def is_wildcard(address: str) -> bool:
    """Returns whether HOST stands for all addresses of a machine, so that nobody can connect to it.

    Systems also take short and odd forms of IPv4 addresses, such as 0 for 0.0.0.0.
    """
    host = address.rpartition(":")[0].strip("[]")
    found: IPv4Address | IPv6Address
    try:
        found = ip_address(host)
    except ValueError:
        try:
            found = IPv4Address(socket.inet_aton(host))
        except OSError:
            return False  # a name
    mapped = found.ipv4_mapped if isinstance(found, IPv6Address) else None
    return (mapped or found).is_unspecified


async def find_hosts(address: str) -> list[str]:
    """Returns the numeric addresses that HOST stands for; raises `OSError` for an unknown name.

    A name may have several: `localhost` is often 127.0.0.1 and ::1.
    """
    host, port = split_address(address)
    try:
        return [str(ip_address(host))]
    except ValueError:
        loop = asyncio.get_running_loop()
        try:
            found = await loop.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        except RuntimeError:  # executors accept no work during `atexit`
            found = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
        return list(dict.fromkeys(str(place[0]) for *_, place in found))


async def is_loopback(address: str) -> bool:
    """Returns whether only this machine reaches HOST; raises `OSError` for an unknown name."""
    for host in await find_hosts(address):
        found = ip_address(host)
        mapped = found.ipv4_mapped if isinstance(found, IPv6Address) else None
        if not (mapped or found).is_loopback:
            return False
    return True


async def own_host_towards(address: str) -> str:
    """Returns the address of this machine on the way to `address`; nothing is sent.

    Raises `OSError` if there is no way.
    """
    host = (await find_hosts(address))[0]
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as probe:
        probe.connect((host, split_address(address)[1]))
        return str(probe.getsockname()[0])


def parse_targets(targets: str | Iterable[str]) -> tuple[str, ...]:
    """Returns the addresses in "HOST:PORT,HOST:PORT" or a list, each once. Raises `ConfigError`."""
    parts = targets.split(",") if isinstance(targets, str) else list(targets)
    addresses = tuple(dict.fromkeys(part.strip() for part in parts if part.strip()))
    if not addresses:
        raise ConfigError("no peer address was given; write it as HOST:PORT")
    for address in addresses:
        if split_address(address)[1] == 0:
            raise ConfigError(f"{address!r}: port 0 is not a port of a peer")
    return addresses

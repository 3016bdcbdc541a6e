"""Finds out whether the process behind an address is gone."""

import asyncio
import contextlib
import errno

from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.resolver import resolve

_WAIT_S = 0.1
_PAUSES_S = (0.0, 0.001, 0.002, 0.005, 0.012, 0.0)
"""After each try. A follower that notices the loss late refuses the other's first pre-vote."""


async def refuses_connections(address: str) -> bool:
    """Returns whether no process listens at `address` (host:port) any more.

    A name may stand for several addresses, and then all of them must refuse, except those that this
    machine has no way to, such as ::1 without IPv6.
    """
    port = split_address(address)[1]
    try:
        hosts = await resolve(address)
    except OSError:
        return False
    answers = [await _refuses(host, port) for host in hosts]
    return True in answers and False not in answers


async def _refuses(host: str, port: int) -> bool | None:
    """Returns whether connections are refused; None if this machine has no such address.

    A process that is being killed may close its connections just before its listening socket. A new
    connection then succeeds and ends at once, so this is tried again. A paused process accepts and
    stays silent: it is alive. A host that does not answer at all also counts as alive, as there is
    no proof.
    """
    for pause_s in _PAUSES_S:
        try:
            async with asyncio.timeout(_WAIT_S):
                reader, writer = await asyncio.open_connection(host, port)
                try:
                    if await reader.read(1):
                        return False
                finally:
                    writer.close()
                    with contextlib.suppress(OSError):
                        await writer.wait_closed()
        except ConnectionRefusedError:
            return True
        except TimeoutError:
            return False
        except OSError as error:
            # Reset, or no route: only a refusal proves that the process is gone.
            if error.errno == errno.EADDRNOTAVAIL:
                return None
        await asyncio.sleep(pause_s)
    return False

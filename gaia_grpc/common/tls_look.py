"""Finds out whether a port speaks TLS. gRPC itself says only that it can't connect."""

from __future__ import annotations

import asyncio
import contextlib
import ssl

from gaia_grpc.common.addresses import split_address


async def shown_certificate(address: str, timeout_s: float, name: str = "") -> bytes | None:
    """Returns the certificate (DER) that the port at `address` shows; None if it does not use TLS.

    `name` is the one to ask for, by default the host. Raises `OSError`, also `TimeoutError`, if
    there is no answer.
    """
    context = ssl.create_default_context()
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE  # the caller wants to see it, and sends nothing
    context.set_alpn_protocols(["h2"])
    host, port = split_address(address)
    try:
        async with asyncio.timeout(timeout_s):
            _, writer = await asyncio.open_connection(
                host, port, ssl=context, server_hostname=name or host
            )
    except ssl.SSLEOFError:
        raise
    except ssl.SSLError as error:
        if "ALERT" in (error.reason or ""):
            raise
        return None
    certificate: bytes = writer.get_extra_info("ssl_object").getpeercert(binary_form=True)
    writer.transport.abort()
    with contextlib.suppress(OSError):
        await writer.wait_closed()
    return certificate

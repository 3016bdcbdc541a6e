"""Finds out whether a port speaks TLS. gRPC itself says only that it can't connect."""

import asyncio
import contextlib
import ssl

from gaia_grpc.common.addresses import split_address

_READ_BYTES = 16 << 10


async def shown_certificate(address: str, timeout_s: float, name: str = "") -> bytes | None:
    """Returns the certificate (DER) that the port at `address` shows; None if it does not use TLS.

    `name` is the one to ask for, by default the host. Raises `OSError`, also `TimeoutError`, if
    there is no answer.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE  # the caller wants to see it, and sends nothing
    context.set_alpn_protocols(["h2"])
    host, port = split_address(address)
    try:
        async with asyncio.timeout(timeout_s):
            reader, writer = await asyncio.open_connection(host, port)
            try:
                return await _shake_hands(reader, writer, context, name or host)
            finally:
                writer.transport.abort()
    except ssl.SSLEOFError:
        raise
    except ssl.SSLError as error:
        if "ALERT" in (error.reason or ""):
            raise
        return None


async def _shake_hands(
    reader: asyncio.StreamReader, writer: asyncio.StreamWriter, context: ssl.SSLContext, name: str
) -> bytes | None:
    """Does TLS itself: uvloop prints a traceback if its own TLS is ended during a handshake."""
    received, to_send = ssl.MemoryBIO(), ssl.MemoryBIO()
    tls = context.wrap_bio(received, to_send, server_hostname=name)
    while True:
        try:
            tls.do_handshake()
        except ssl.SSLWantReadError:
            await _send(writer, to_send)
            if not (data := await reader.read(_READ_BYTES)):
                raise ConnectionResetError("closed during the TLS handshake") from None
            received.write(data)
        else:
            with contextlib.suppress(OSError):  # only spares the other side a line in its log
                await _send(writer, to_send)
            return tls.getpeercert(binary_form=True)


async def _send(writer: asyncio.StreamWriter, pending: ssl.MemoryBIO) -> None:
    if not writer.is_closing():  # uvloop raises RuntimeError then
        writer.write(pending.read())
        await writer.drain()

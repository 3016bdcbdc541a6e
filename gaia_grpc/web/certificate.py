"""The certificate of the pages. Its files are read again when somebody has renewed them."""

import asyncio
import ssl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import structlog

from gaia_grpc.errors import ConfigError

LOOK_INTERVAL_S = 60.0

Files = tuple[Path, Path]
"""The certificate, perhaps with the intermediate ones after it, and its key."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@contextmanager
def renewed_context(files: Files | None) -> Iterator[ssl.SSLContext | None]:
    """Yields what the server shows to browsers, always from the newest files; None without files.

    Raises `ConfigError` if the files do not fit.
    """
    if files is None:
        yield None
        return
    seen = _stamps(files)  # before the files are read, so that no later change is missed
    context = _open_context(files)
    following = asyncio.create_task(_follow(context, files, seen))
    try:
        yield context
    finally:
        following.cancel()


def _open_context(files: Files) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        context.load_cert_chain(*files, password=_no_passphrase)
    except OSError as error:  # also an `SSLError`
        reason = error.strerror or str(error)
        raise ConfigError(f"--tls-cert {files[0]}, --tls-key {files[1]}: {reason}") from error
    return context


async def _follow(context: ssl.SSLContext, files: Files, seen: list[tuple[int, int]]) -> None:
    """Shows a renewed certificate to new visitors. One that does not fit its key is logged."""
    while True:
        await asyncio.sleep(LOOK_INTERVAL_S)
        found = await asyncio.to_thread(_stamps, files)
        if found == seen:
            continue
        seen = found
        try:
            _open_context(files)  # A failure would leave half of the files in `context`.
            context.load_cert_chain(*files, password=_no_passphrase)
        except (ConfigError, OSError) as error:
            log.error("certificate_refused", reason=str(error), now="the old one stays")


def _stamps(files: Files) -> list[tuple[int, int]]:
    """Returns what changes when somebody writes a file."""
    found = []
    for path in files:
        try:
            state = path.stat()
        except OSError:
            continue
        found.append((state.st_mtime_ns, state.st_ino))
    return found


def _no_passphrase() -> str:
    """Keeps OpenSSL from asking for one at the terminal."""
    return ""

"""Runs the web server in this process until it gets a signal."""

import asyncio
import gc
import signal
import socket
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import uvicorn

from gaia_grpc.common import open_files
from gaia_grpc.common.addresses import split_address
from gaia_grpc.errors import StartupError
from gaia_grpc.web.access import Tokens
from gaia_grpc.web.app import create_app
from gaia_grpc.web.certificate import renewed_context
from gaia_grpc.web.config import WebConfig, check_exposure
from gaia_grpc.web.connections import KEEP_ALIVE_S, BoundedHttp
from gaia_grpc.web.site import open_site

MAX_MESSAGE_BYTES = 65_536
GC_THRESHOLDS = (20_000, 2, 4)
"""Python's first threshold, 700 new objects, is less than a few calls in flight hold."""
SWITCH_S = 0.0005
"""While a thread parses a large body, the loop waits this long after each of its system calls."""
STOP_SIGNALS = (signal.SIGTERM, signal.SIGINT)


class _Server(uvicorn.Server):
    @contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Leaves the signals to `serve`, which first tells the clients."""
        yield


async def serve(config: WebConfig, tokens: Tokens | None, announce: Callable[[str], None]) -> None:
    """Serves the pages until SIGTERM or Ctrl-C. Calls `announce` with its address when it is ready.

    Raises:
        ConfigError: the certificate does not fit, or people would send tokens in plain text.
        StartupError: the address is in use, or not of this machine.
    """
    open_files.raise_limit()
    stop = asyncio.Event()
    loop = asyncio.get_running_loop()
    try:
        await check_exposure(config)
    except OSError as error:
        raise _not_listening(config.listen, error) from error
    with renewed_context(config.certificate) as tls, _listen(config.listen) as listener:
        for number in STOP_SIGNALS:
            loop.add_signal_handler(number, stop.set)
        async with open_site(config, tokens) as site:
            server = _Server(
                uvicorn.Config(
                    create_app(site),
                    http=BoundedHttp,
                    timeout_keep_alive=KEEP_ALIVE_S,
                    ws="websockets-sansio",
                    ws_max_size=MAX_MESSAGE_BYTES,
                    proxy_headers=False,  # `create_app` has them for the pages
                    server_header=False,
                    log_config=None,
                    access_log=False,
                    lifespan="off",
                    timeout_graceful_shutdown=1,
                    ssl_context_factory=(lambda *_: tls) if tls else None,
                )
            )
            host, port = split_address(config.listen)
            port = listener.getsockname()[1]
            gc.freeze()  # so full collections skip the code and the contracts
            gc.set_threshold(*GC_THRESHOLDS)
            sys.setswitchinterval(SWITCH_S)
            announce(f"[{host}]:{port}" if ":" in host else f"{host}:{port}")
            serving = asyncio.create_task(server.serve(sockets=[listener]))
            stopping = asyncio.create_task(stop.wait())
            await asyncio.wait({serving, stopping}, return_when=asyncio.FIRST_COMPLETED)
            stopping.cancel()
            await site.send_away()
            server.should_exit = True
            await serving


def _listen(address: str) -> socket.socket:
    host, port = split_address(address)
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    both = host == "::" and socket.has_dualstack_ipv6()
    try:
        listener = socket.create_server((host, port), family=family, dualstack_ipv6=both)
        # asyncio's own loop leaves this out for such a socket, and each body then waits 40 ms.
        listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        return listener
    except OSError as error:
        raise _not_listening(address, error) from error


def _not_listening(address: str, error: OSError) -> StartupError:
    reason = error.strerror or str(error)
    return StartupError(f"can't listen on {address}: {reason}; --listen chooses another address")

"""Runs one peer in this process.

SIGTERM or SIGINT stops it; the exit code is then 0. After a fatal error there is one line on
stderr, and the exit code is 2 for a wrong configuration, otherwise 1.
"""

import asyncio
import gc
import os
import signal
import sys
import threading

import structlog

from gaia_grpc.common import open_files
from gaia_grpc.common.disk_thread import DISK_THREADS
from gaia_grpc.common.event_loop import new_busy_event_loop
from gaia_grpc.common.logs import configure_logs
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import ConfigError, GaiaError
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.collecting import ShortCollections
from gaia_grpc.server.allocator import keep_freed_buffers
from gaia_grpc.server.peer_server import PeerServer

EXIT_FAILURE = 1
EXIT_USAGE = 2

log = structlog.get_logger("server")


def run(config: PeerConfig, clock: Clock | None = None) -> int:
    """Runs one peer until it is stopped; returns the exit code of the process.

    `clock` replaces that of the machine.
    """
    configure_logs(config.log_level, config.log_format)
    open_files.raise_limit()
    keep_freed_buffers()
    with asyncio.Runner(loop_factory=new_busy_event_loop) as runner:
        exit_code = runner.run(serve(config, clock))
    if any(thread.name in DISK_THREADS for thread in threading.enumerate()):
        # The disk hangs: at its exit the interpreter would wait for what these threads hold.
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(exit_code or EXIT_FAILURE)
    return exit_code


async def serve(config: PeerConfig, clock: Clock | None = None) -> int:
    """Runs one peer on the running loop; SIGTERM and SIGINT end it."""
    stop = asyncio.Event()
    loop = asyncio.get_running_loop()
    for number in (signal.SIGTERM, signal.SIGINT):
        loop.add_signal_handler(number, stop.set)
    keep_what_is_loaded()
    collections = ShortCollections()
    collections.install()
    counting = loop.create_task(collections.run())
    try:
        await PeerServer(config, clock, owns_process=True).run(stop)
    except ConfigError as error:
        return _complain(error.message, EXIT_USAGE)
    except GaiaError as error:
        return _complain(error.message, EXIT_FAILURE)
    except Exception as error:
        log.error("peer failed", exc_info=error)
        return _complain(f"internal error ({type(error).__name__}), see the log", EXIT_FAILURE)
    finally:
        counting.cancel()
        collections.remove()
        for number in (signal.SIGTERM, signal.SIGINT):
            loop.remove_signal_handler(number)
    return 0


def _complain(message: str, exit_code: int) -> int:
    """Writes one line to stderr, whatever the message contains."""
    line = "".join(character if character.isprintable() else " " for character in message)
    sys.stderr.write(f"error: {line}\n")
    sys.stderr.flush()
    return exit_code


def keep_what_is_loaded() -> None:
    """Keeps all loaded objects out of later full collections, which would block the loop.

    It collects garbage once more, so call it before there is a large state.
    """
    gc.collect()
    gc.freeze()

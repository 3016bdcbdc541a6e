"""The log of the own Raft, in a data directory, with the port for other peers."""

import asyncio
from collections.abc import Callable
from contextlib import AsyncExitStack
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

from gaia_grpc.config import PeerConfig
from gaia_grpc.node.clock import Clock, SystemClock
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.raft.types import NodeId
from gaia_grpc.server.hosted import Hosted, open_traces
from gaia_grpc.server.peer_port import PeerPort, make_transport
from gaia_grpc.services.port.exposure import check_exposure
from gaia_grpc.services.port.security import open_tls
from gaia_grpc.storage.directory import DataDirectory
lazy from gaia_grpc.tls.ports import PeerCredentials


async def host_embedded(
    config: PeerConfig,
    clock: Clock | None,
    stack: AsyncExitStack,
    on_state_loaded: Callable[[], None],
) -> Hosted:
    """Opens the directory and creates the log; `stack` closes and stops all of it."""
    directory = DataDirectory.open(Path(config.data_dir), NodeId(config.node_id))
    drivers: list[NodeDriver] = []

    def close() -> None:
        # If the disk hangs, a thread holds the database, and closing it would hang as well.
        if not any(driver.disk_hangs for driver in drivers):
            directory.close()

    stack.callback(close)
    traces = open_traces(config, stack)
    if traces is not None:
        directory.log = traces.around_storage(directory.log)
    tls = await _open_tls(config, clock or SystemClock(), directory)
    transport = make_transport(config, tls)
    if tls is not None:
        loop = asyncio.get_running_loop()
        tls.folder.watch(partial(loop.call_soon_threadsafe, transport.renew_connections))
        stack.callback(tls.folder.close)
    driver = NodeDriver(config, directory, transport, clock=clock, on_state_loaded=on_state_loaded)
    drivers.append(driver)
    peer_port = PeerPort(driver, transport, config, tls)
    stack.push_async_callback(peer_port.stop)
    stack.push_async_callback(driver.stop)
    return Hosted(driver, driver, peer_port, tls, traces, is_new=directory.is_empty)


async def _open_tls(
    config: PeerConfig, clock: Clock, directory: DataDirectory
) -> PeerCredentials | None:
    """Returns the credentials of a secure peer; None if this one is open and may be so."""
    tls = open_tls(
        config,
        directory.identity().peer_uuid,
        lambda: datetime.fromtimestamp(clock.wall_ms() / 1000, UTC),
        holds_cluster=not directory.is_empty,
    )
    if tls is None:
        await check_exposure(config)
    return tls

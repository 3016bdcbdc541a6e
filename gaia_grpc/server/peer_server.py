"""`PeerServer`: builds one peer from its log and the port for clients, and stops it.

Start: directory, ports (so a port in use is noticed before a cluster is created), log; then one
line READY. The client port answers from the start, with UNAVAILABLE until the log runs.

At the end health says NOT_SERVING, leadership is handed over, streams end with their cursors,
running calls finish, the log is closed.
"""

import asyncio
import gc
import socket
from contextlib import AsyncExitStack
from dataclasses import replace

import structlog

from gaia_grpc import __version__
from gaia_grpc.common import open_files, service_manager
from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import (
    ConfigError,
    InvalidArgumentError,
    StartupError,
)
from gaia_grpc.node.clock import Clock
from gaia_grpc.node.members.founding import check_first_start
from gaia_grpc.server.embedded import host_embedded
from gaia_grpc.server.hosted import Hosted, HostedLog
from gaia_grpc.services.client_port import ClientPort, ClientSecurity
from gaia_grpc.services.port.security import (
    keep_start,
    missing_tls,
    needs_tls,
    take_part,
)
from gaia_grpc.state.base.settings import Settings, check_digits
lazy from gaia_grpc.server.streamed import host_streamed
lazy from gaia_grpc.services.monitoring.page import make_page

NOTICE_S = 0.05
"""Pause between NOT_SERVING and the end of streams: clients then send no new calls here."""

log = structlog.get_logger("server")


class PeerServer:
    """One peer from its start to its end; the module describes both."""

    def __init__(
        self,
        config: PeerConfig,
        clock: Clock | None = None,
        *,
        owns_process: bool = False,
    ) -> None:
        """`owns_process`: nothing else runs in it, so this peer may control garbage collection."""
        check_settings(config)
        self._clock = clock
        self._owns_process = owns_process
        # Other peers get this address, so the port must be known early.
        self.config = replace(config, listen=with_port(config.listen))
        self.ready = asyncio.Event()
        self.hosted: Hosted | None = None
        """The log and its surroundings, once the peer runs."""

    async def run(self, stop: asyncio.Event) -> None:
        """Serves until `stop` is set; raises if the peer can't start or go on."""
        config = self.config
        check_first_start(config)
        if not config.client_address:
            log.warning(
                "no address is announced to clients: they use only those that they were given. "
                "--advertise HOST:PORT names the one that leads to this peer",
                listen=config.listen,
            )
        async with AsyncExitStack() as stack:
            host = host_streamed if config.engine else host_embedded
            hosted = await host(config, self._clock, stack, self._on_state_loaded)
            self.hosted = hosted
            replicated, tls, peer_port = hosted.log, hosted.tls, hosted.peer_port
            security = None
            if tls is not None:
                security = ClientSecurity(
                    tls.of_client_port(config.client_transport), tls.authority
                )
            client_port = ClientPort(
                replicated, config, hosted.control, security, hosted.traces, replicated
            )
            if peer_port is not None:
                await peer_port.bind()
            await client_port.bind()
            if config.metrics_listen:
                # Only here prometheus-client is loaded.
                page = make_page(config, replicated, replicated, client_port, tls)
                await page.start()
                stack.push_async_callback(page.stop)
            if tls is not None and config.secure:
                keep_start(config, tls, is_new=hosted.is_new)
            if peer_port is not None:
                await peer_port.start()
            await client_port.start()
            stack.push_async_callback(client_port.stop)
            # Not later: a new cluster waits for its other machines, and their starts must not wait.
            service_manager.notify("READY=1")
            wanted_clients = config.limits.max_concurrent_streams
            for watch in (service_manager.feed_watchdog(), open_files.warn_in_time(wanted_clients)):
                stack.callback(asyncio.create_task(watch).cancel)
            if tls is not None:
                part = take_part(replicated, config, tls.folder, is_new=hosted.is_new)
                stack.callback(asyncio.create_task(part).cancel)
            await self._run_log(replicated, stop, is_open=tls is None)
            service_manager.notify("STOPPING=1")
            client_port.health.drain()
            if peer_port is not None:
                peer_port.health.drain()
            await asyncio.sleep(NOTICE_S)
            await replicated.hand_over()
        if replicated.failed.done():  # failed while stopping: that must not look like a success
            raise replicated.failed.result()
        log.info("stopped", node=config.node_id)

    async def _run_log(self, replicated: HostedLog, stop: asyncio.Event, *, is_open: bool) -> None:
        """Returns when the peer must stop; raises its fatal error."""
        stopping = asyncio.ensure_future(stop.wait())
        starting = asyncio.ensure_future(replicated.start())
        try:
            await asyncio.wait((starting, stopping), return_when=asyncio.FIRST_COMPLETED)
            if not starting.done():
                return
            starting.result()
            if is_open and await needs_tls(replicated):
                raise StartupError(missing_tls(self.config))
            self._report_ready(replicated)
            await asyncio.wait((replicated.failed, stopping), return_when=asyncio.FIRST_COMPLETED)
            if replicated.failed.done():
                raise replicated.failed.result()
        finally:
            for task in (stopping, starting):
                task.cancel()
            await asyncio.wait((stopping, starting))

    def _report_ready(self, replicated: HostedLog) -> None:
        status = replicated.status()
        log.info(
            "READY",
            node=status.node_id,
            client=self.config.listen,
            peer=self.config.peer_listen,
            cluster=status.cluster_id,
            applied_index=status.applied_index,
            version=__version__,
            transport=self.config.client_transport,
            peer_transport=self.config.peer_transport or "none",
        )
        if self._owns_process:
            # No collection first: this peer takes part already. Over a large state it would take
            # longer than the others wait for a vote or a heartbeat.
            gc.freeze()
        self.ready.set()

    def _on_state_loaded(self) -> None:
        if self._owns_process:
            gc.freeze()  # the replaced state is taken apart, not collected


def check_settings(config: PeerConfig) -> None:
    """Raises `ConfigError` for a `--set` that no peer would accept."""
    try:
        check_digits(config.settings)
        Settings().changed(config.settings, version=0)
    except InvalidArgumentError as error:
        raise ConfigError(f"--set {error.message}") from error


def with_port(address: str) -> str:
    """Returns the address with a free port in place of port 0; raises `StartupError`."""
    host, port = split_address(address)
    if port != 0:
        return address
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    with os_errors_as(StartupError, f"{address} can't be bound"), socket.socket(family) as probe:
        probe.bind((host, 0))
        port = probe.getsockname()[1]
    return f"{address.rpartition(':')[0]}:{port}"

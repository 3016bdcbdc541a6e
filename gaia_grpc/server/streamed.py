"""The log over an external stream. It needs no data directory, and no port for other peers."""

import uuid
from collections.abc import Callable
from contextlib import AsyncExitStack, suppress
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

from gaia.raft.v1 import raft_pb2

from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import ConfigError
from gaia_grpc.node.clock import Clock, SystemClock
from gaia_grpc.node.stream.api import LogStream
from gaia_grpc.node.stream.log import StreamLog
from gaia_grpc.node.stream.opening import make_stream
from gaia_grpc.node.stream.patience import insist
from gaia_grpc.server.hosted import Hosted, open_traces
from gaia_grpc.services.access.first_operator import appoint
from gaia_grpc.services.access.recovery import note_recovery
from gaia_grpc.services.port.exposure import check_exposure
from gaia_grpc.services.port.security import open_tls
lazy from gaia_grpc.tls.ports import PeerCredentials


async def host_streamed(
    config: PeerConfig,
    clock: Clock | None,
    stack: AsyncExitStack,
    on_state_loaded: Callable[[], None],
) -> Hosted:
    """Creates the log; `stack` stops it."""
    folder = Path(config.data_dir) / "tls"
    is_secure = config.secure or (bool(config.data_dir) and folder.is_dir())
    stream = _stream_of(config, secure=is_secure and not config.insecure)
    streamed = StreamLog(config, stream, clock=clock, on_state_loaded=on_state_loaded)
    stack.push_async_callback(streamed.stop)
    is_new = config.secure and not folder.is_dir()
    if is_new and (not config.bootstrap or await insist(config.stream, stream.exists)):
        raise ConfigError(
            f"{folder} is missing: copy it from another peer of cell {config.cell}, without "
            "peer.key. Only --bootstrap of a new cell makes one"
        )
    tls = _open_tls(config, clock or SystemClock()) if config.data_dir else None
    if tls is None:
        await check_exposure(config)
    else:
        tls.folder.watch(lambda: None)
        stack.callback(tls.folder.close)
    return Hosted(streamed, tls=tls, traces=open_traces(config, stack), is_new=is_new)


async def appoint_operator(config: PeerConfig, name: str, token_sha256: bytes) -> None:
    """Gives a lost operator a new token, as one more replica for a moment.

    The credential for the stream vouches for it: whoever has that may append anything.
    """
    visitor = replace(config, node_id="recovery", data_dir="", bootstrap=False)
    # It sends only a hash, to the servers that the running peers have accepted.
    streamed = StreamLog(visitor, _stream_of(config, secure=False))
    try:
        await streamed.start()
        await appoint(streamed, name, token_sha256)
        request = raft_pb2.AppointOperatorRequest(principal_id=name)
        await note_recovery(streamed, config.data_dir, request)
    finally:
        await streamed.stop()


def _stream_of(config: PeerConfig, *, secure: bool) -> LogStream:
    credentials = config.engine_credentials
    return make_stream(config.engine, config.cell, credentials, config.stream, secure=secure)


def _open_tls(config: PeerConfig, clock: Clock) -> PeerCredentials | None:
    if config.secure:
        with suppress(OSError):  # `open_tls` says that it can't write there
            Path(config.data_dir).mkdir(mode=0o700, parents=True, exist_ok=True)
    # A certificate names its peer. The same name at each start keeps it valid.
    name = str(uuid.uuid5(uuid.NAMESPACE_DNS, f"{config.node_id}.{config.cell}"))
    return open_tls(
        config,
        name,
        lambda: datetime.fromtimestamp(clock.wall_ms() / 1000, UTC),
        holds_cluster=False,
    )

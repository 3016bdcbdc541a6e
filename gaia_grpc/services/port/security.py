"""The start of a secure peer: its certificates, its first operator, and its way into a cluster."""

import asyncio
import contextlib
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import structlog
from gaia.access.v1 import access_pb2

from gaia_grpc.common.addresses import is_wildcard, split_address
from gaia_grpc.common.credentials import (
    Credentials,
    make_token,
    read_credentials,
    write_credentials,
)
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.config import PeerConfig
from gaia_grpc.config.saved import FILE_NAME, save_options
from gaia_grpc.errors import ConfigError, StartupError, UnavailableError
from gaia_grpc.node.api import ReadConsistency, ReplicatedLog
from gaia_grpc.services.access.first_operator import appoint_first_operator, is_secure
lazy from gaia_grpc.services.access.certificates import report_certificates
lazy from gaia_grpc.tls.folder import TlsFolder, create
lazy from gaia_grpc.tls.join_token import JoinToken
lazy from gaia_grpc.tls.joining import become_member
lazy from gaia_grpc.tls.ports import PeerCredentials

OPERATOR_FILE = "operator.json"
LOOK_S = 1.0
LOCAL_HOSTS = ("localhost", "127.0.0.1", "::1")
"""Each certificate names them, for tools on the peer's own machine."""

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("services")


def open_tls(
    config: PeerConfig, peer_uuid: str, now: Callable[[], datetime], *, holds_cluster: bool
) -> PeerCredentials | None:
    """Returns the credentials of a peer whose directory has a folder `tls`; None for an open one.

    Raises `ConfigError` if its files do not fit, or if --secure comes too late.
    """
    path = Path(config.data_dir) / "tls"
    if not path.is_dir():
        if not config.secure:
            if config.tls_cert:
                raise ConfigError(f"--tls-cert needs a secure peer, but {path} does not exist")
            return None
        if holds_cluster and (path.parent / FILE_NAME).exists():
            raise StartupError(missing_tls(config))
        if holds_cluster:
            raise ConfigError(
                f"{config.data_dir} holds an open cluster: a secure one needs another --data-dir"
            )
        _check_founder(config)
        with os_errors_as(StartupError, f"{path}: can't be written"):
            create(path, now())

    own = dict(config.peers).get(config.node_id, "")
    addresses = (config.listen, config.advertise, config.peer_listen, own)
    hosts = [split_address(each)[0] for each in addresses if each and not is_wildcard(each)]
    school = (Path(config.tls_cert), Path(config.tls_key)) if config.tls_cert else None
    folder = TlsFolder(path, peer_uuid, [*hosts, *LOCAL_HOSTS], now, for_clients=school)
    return PeerCredentials(folder)


def _check_founder(config: PeerConfig) -> None:
    """Raises `ConfigError` for a peer that expects others: each would make a CA of its own, and
    they would never talk."""
    if config.join or len(config.peers) > 1:
        raise ConfigError(
            "--secure creates a cluster on one machine, which prints how the others join: leave "
            "out --join and the --peer of other machines"
        )


def missing_tls(config: PeerConfig) -> str:
    """Returns what to do if the data of a secure cluster has no certificates."""
    return (
        f"{Path(config.data_dir) / 'tls'} is gone, and a secure peer can't start without it: copy "
        "the folder from another peer, without peer.key"
    )


def keep_start(config: PeerConfig, tls: PeerCredentials, *, is_new: bool) -> None:
    """Writes what the next start and the first operator need; call it once the ports are bound.

    A restored cluster is not new: it has operators, and would not know another one's token.
    """
    operator = Path(config.data_dir) / OPERATOR_FILE
    with os_errors_as(StartupError, f"{config.data_dir}: can't be written"):
        save_options(config if is_new else replace(config, bootstrap=False))
        if config.bootstrap and is_new and not operator.exists():
            address = config.client_address or config.listen
            ca = tls.folder.current.ca
            write_credentials(operator, Credentials((address,), ca, make_token()))


async def take_part(
    replicated: ReplicatedLog, config: PeerConfig, folder: TlsFolder, *, is_new: bool
) -> None:
    """Enters the cluster, if this peer has not yet. Then reports certificates that end soon, and
    keeps the addresses in the operator's file.
    """
    await _enter_cluster(replicated, config, folder.peer_uuid, is_new=is_new)
    await asyncio.gather(
        report_certificates(replicated, config.node_id, folder),
        _name_all_machines(replicated, Path(config.data_dir) / OPERATOR_FILE),
    )


async def _enter_cluster(
    replicated: ReplicatedLog, config: PeerConfig, peer_uuid: str, *, is_new: bool
) -> None:
    """Does what a secure peer does once: it appoints an operator, or becomes a member."""
    operator = Path(config.data_dir) / OPERATOR_FILE
    if operator.exists():
        try:
            token = read_credentials(operator).token
        except ConfigError as error:
            log.error("operator_file_refused", reason=error.message)
            return
        await appoint_first_operator(replicated, token)
        if config.secure and config.bootstrap and is_new:
            await asyncio.to_thread(_forget_bootstrap, config)
    elif config.join_token and is_new:
        request = access_pb2.JoinPeerRequest(
            node_id=config.node_id,
            peer_address=dict(config.peers)[config.node_id],
            peer_uuid=peer_uuid,
        )
        await become_member(JoinToken.parse(config.join_token), request)


def _forget_bootstrap(config: PeerConfig) -> None:
    """Takes the order to found out of the saved options, which may outlive the log."""
    try:
        save_options(replace(config, bootstrap=False))
    except OSError as error:
        log.error("options_not_written", path=config.data_dir, reason=str(error))


async def _name_all_machines(replicated: ReplicatedLog, operator: Path) -> None:
    """Keeps the addresses of all members in the operator's file.

    The founding peer writes it when there is no other machine yet.
    """
    seen: tuple[str, ...] = ()
    while True:
        addresses = tuple(member.client_address for member in replicated.status().members)
        # A member that has not been heard of since the start has no address yet.
        if addresses != seen and all(addresses):
            seen = addresses
            await asyncio.to_thread(_put_addresses, operator, addresses)
        await asyncio.sleep(LOOK_S)


def _put_addresses(operator: Path, addresses: tuple[str, ...]) -> None:
    """Changes the addresses in the file, unless somebody has moved it away."""
    if not operator.exists():
        return
    try:
        found = read_credentials(operator)
        if set(found.addresses) != set(addresses):
            write_credentials(operator, replace(found, addresses=addresses))
    except (ConfigError, OSError) as error:
        log.error("addresses_not_written", path=str(operator), reason=str(error))


async def needs_tls(replicated: ReplicatedLog) -> bool:
    """Returns whether the peer has the state of a secure cluster."""
    if replicated.status().applied_index == 0:
        return False  # a new machine, whose state will come from peers as open as itself
    with contextlib.suppress(UnavailableError):
        return await is_secure(replicated, ReadConsistency.LOCAL)
    return False

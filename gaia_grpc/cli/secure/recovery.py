"""`gaia access ca` and `gaia access recover`: they need only the right to read a peer's files."""

import hashlib
from pathlib import Path
from typing import Annotated
lazy from datetime import UTC, datetime

import typer
lazy import grpc
lazy from gaia.raft.v1 import raft_pb2, raft_pb2_grpc

from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.secure.secret_output import protect_output
from gaia_grpc.common.addresses import is_wildcard
from gaia_grpc.common.credentials import Credentials, make_token, to_text
from gaia_grpc.errors import ConfigError, UnavailableError
lazy from gaia_grpc.cli.rpc import to_command_error
lazy from gaia_grpc.common.logs import configure_logs
lazy from gaia_grpc.common.peer_names import ANY_PEER
lazy from gaia_grpc.common.tls_look import shown_certificate
lazy from gaia_grpc.config import PeerConfig, load_peer_config
lazy from gaia_grpc.server.streamed import appoint_operator
lazy from gaia_grpc.tls.folder import create, own_pair

TIMEOUT_S = 10.0


def make_authority(
    folder: Annotated[
        Path,
        typer.Argument(
            metavar="DIR",
            help="The folder to create. Copy it to tls/ in each peer's data directory.",
        ),
    ],
) -> None:
    """Create a certificate authority (CA), to convert an open cluster into a secure one."""
    if folder.exists():
        raise ConfigError(f"{folder} exists already; nothing was changed")
    create(folder, datetime.now(UTC))
    print(
        f"copy {folder} as tls/ into the data directory of each peer, and restart one peer after "
        "the other; then make an operator with `gaia access recover`"
    )


def recover(
    data_dir: Annotated[
        Path, typer.Option("--data-dir", metavar="DIR", help="Directory of a running peer.")
    ] = Path("gaia-data"),
    name: Annotated[str, typer.Option("--name", help="The operator.")] = "operator",
    peer: Annotated[
        str,
        typer.Option(
            "--peer", metavar="HOST:PORT", help="The peer's address, if DIR does not record it."
        ),
    ] = "",
) -> None:
    """Print new credentials of an operator: `gaia access recover > operator.json`.

    Run it on the machine of a peer, while the cluster runs.
    """
    protect_output()
    token = make_token()
    digest = hashlib.sha256(token.encode()).digest()
    config = None if peer else _saved_config(data_dir)
    if config is not None and config.engine:
        configure_logs("warning", "text")
        run_async(appoint_operator(config, name, digest))
        addresses = [config.client_address or config.listen]
    else:
        address = peer if config is None else config.peer_listen
        addresses = [*run_async(appoint(data_dir / "tls", address, name, digest)).client_addresses]
    ca = (data_dir / "tls" / "ca.pem").read_bytes()
    print(to_text(Credentials(tuple(addresses), ca, token)), end="")


def _saved_config(data_dir: Path) -> PeerConfig:
    """Returns the options that the peer was started with."""
    if not (data_dir / "serve.toml").exists():
        raise ConfigError(f"--peer is missing: {data_dir} does not say where its peer runs")
    return load_peer_config({"data_dir": str(data_dir)})


def _on_this_machine(address: str) -> str:
    return f"127.0.0.1:{address.rpartition(':')[2]}" if is_wildcard(address) else address


async def appoint(
    folder: Path, address: str, name: str, token_sha256: bytes
) -> raft_pb2.AppointOperatorResponse:
    """Gives an operator a token, by the keys in the `tls/` of the peer that listens there."""
    address = _on_this_machine(address)
    try:
        shown = await shown_certificate(address, TIMEOUT_S, ANY_PEER)
    except OSError as error:
        raise UnavailableError(f"no peer answers at {address}: start it first") from error
    if shown is None:
        raise UnavailableError(f"{address} does not use TLS: it is not a secure peer")
    pair = own_pair(folder, shown)
    credentials = grpc.ssl_channel_credentials(
        (folder / "ca.pem").read_bytes(), pair.key, pair.certificate
    )
    options = [("grpc.ssl_target_name_override", ANY_PEER)]
    async with grpc.aio.secure_channel(address, credentials, options=options) as channel:
        request = raft_pb2.AppointOperatorRequest(principal_id=name, token_sha256=token_sha256)
        try:
            stub = raft_pb2_grpc.RecoveryServiceStub(channel)
            return await stub.AppointOperator(request, timeout=TIMEOUT_S)
        except grpc.aio.AioRpcError as error:
            raise to_command_error(error) from error

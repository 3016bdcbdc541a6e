"""Runs a secure cluster without TLS, which is not simulated. Tokens and rights are real."""

import os

import grpc

from gaia_grpc.client import peer
from gaia_grpc.common.credentials import VARIABLE, Credentials, write_credentials
from gaia_grpc.http2.channel import Channel
from gaia_grpc.server import peer_server
from gaia_grpc.services.client_port import ClientPort, ClientSecurity

OPERATOR_TOKEN = "gaia_operator"


def open_channel(address, options=(), token=OPERATOR_TOKEN):
    """Replaces grpcio's channel for plain stubs. An open cluster ignores the token."""
    channel = Channel(address, options)
    channel._headers.append((b"authorization", f"Bearer {token}".encode()))
    return channel


def credentials_file(world, name, token):
    path = world.folder / f"{name}.json"
    write_credentials(path, Credentials(tuple(world.addresses), b"", token))
    return path


def set_up(world):
    """From now on, each client is an operator unless it has a token of its own."""

    def secure_port(log, config, control, _, *rest):
        return ClientPort(log, config, control, ClientSecurity(), *rest)

    async def needs_tls(_):
        return False

    grpc.aio.insecure_channel = open_channel
    if world.plan.is_secure:
        peer_server.ClientPort, peer_server.needs_tls = secure_port, needs_tls
        peer.ClientTls = lambda *_: None
        os.environ[VARIABLE] = str(credentials_file(world, "operator", OPERATOR_TOKEN))

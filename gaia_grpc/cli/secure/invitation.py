"""Makes join tokens: `gaia peers invite`, and the first one of `gaia serve --secure`."""

import hashlib
import ssl
import threading
import time
from pathlib import Path

import grpc
from gaia.access.v1 import access_pb2, access_pb2_grpc
from google.protobuf.duration_pb2 import Duration
lazy from cryptography import x509

from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.rpc import to_command_error
from gaia_grpc.cli.secure.secret_output import print_or_withhold
from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.common.credentials import Credentials, open_channel, read_credentials
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.common.tls_look import shown_certificate
from gaia_grpc.config import PeerConfig
from gaia_grpc.errors import GaiaError, UnavailableError
lazy from gaia_grpc.tls.certificates import is_issued_by, load
lazy from gaia_grpc.tls.join_token import make_token

LIFETIME_S = 3_600
TIMEOUT_S = 10.0
PAUSE_S = 0.2


def invite(address: str, credentials: Credentials) -> str:
    """Returns a join token that any number of machines may use for an hour of log time.

    Raises `GaiaError`, also if somebody else answers at the address.
    """
    shown = run_async(shown_certificate(address, TIMEOUT_S, CLUSTER))
    if shown is None or not any(
        is_issued_by(x509.load_der_x509_certificate(shown), ca) for ca in load(credentials.ca)
    ):
        raise UnavailableError(f"{address} has no certificate of this cluster")
    token = make_token(address, ssl.DER_cert_to_PEM_cert(shown).encode())
    request = access_pb2.InvitePeerRequest(
        secret_sha256=hashlib.sha256(token.secret.encode()).digest(),
        lifetime=Duration(seconds=LIFETIME_S),
    )
    _send(address, credentials, request)
    return str(token)


def end_invitations(address: str, credentials: Credentials) -> None:
    """Ends all join tokens; raises `GaiaError`."""
    _send(address, credentials, access_pb2.InvitePeerRequest(end_all=True))


def _send(address: str, credentials: Credentials, request: access_pb2.InvitePeerRequest) -> None:
    calls, channel = open_channel(address, CONNECT_OPTIONS, credentials)
    try:
        access_pb2_grpc.AccessServiceStub(calls).InvitePeer(request, timeout=TIMEOUT_S)
    except grpc.RpcError as error:
        raise to_command_error(error) from error
    finally:
        channel.close()


def tell_others(config: PeerConfig) -> None:
    """Prints how other machines join, once the peer that starts now is ready."""
    threading.Thread(target=_tell, args=(config,), name="first-invitation", daemon=True).start()


def _tell(config: PeerConfig) -> None:
    file = Path(config.data_dir) / "operator.json"
    while True:
        time.sleep(PAUSE_S)
        try:
            credentials = read_credentials(file)
            token = invite(credentials.addresses[0], credentials)
        except GaiaError, OSError:
            continue  # not ready yet
        print(
            f"the operator's credentials are in {file}\n"
            f"whoever has a copy of {file.parent / 'tls'} is a peer and an operator"
        )
        print_or_withhold(
            f"other machines join within an hour by: gaia serve --join-token {token}",
            "`gaia peers invite` prints how other machines join",
        )
        return

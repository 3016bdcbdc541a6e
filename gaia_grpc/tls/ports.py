"""gRPC credentials from the certificates of a peer, for both of its ports.

The servers take the newest certificates at each new connection. A channel reads them once, so a new
certificate needs a new channel.
"""

from functools import lru_cache
from typing import cast

import grpc

from gaia_grpc.common.tls_look import shown_certificate
from gaia_grpc.http2.choice import GRPCIO
from gaia_grpc.http2.tls import ClientTls, Identity, ServerCertificates, ServerTls
from gaia_grpc.tls.certificates import Pair, load, names_of
from gaia_grpc.tls.doubts import explain_certificate
from gaia_grpc.tls.folder import TlsFolder

LOOK_TIMEOUT_S = 5.0


class PeerCredentials:
    """Credentials of one peer, always from its newest certificates."""

    def __init__(self, folder: TlsFolder) -> None:
        self.folder = folder

    def of_client_port(self, transport: str = GRPCIO) -> grpc.ServerCredentials:
        """Returns credentials that ask clients for no certificate."""

        def current() -> ServerCertificates:
            shown = self.folder.current
            pairs = [pair for pair in (shown.for_clients, shown.own) if pair is not None]
            return ServerCertificates(tuple(map(_identity, pairs)))

        return _for_server(transport, ServerTls(current))

    def of_peer_port(self, transport: str = GRPCIO) -> grpc.ServerCredentials:
        """Returns credentials that let in whoever has a certificate of the cluster's CA."""

        def current() -> ServerCertificates:
            shown = self.folder.current
            return ServerCertificates((_identity(shown.own),), shown.ca)

        return _for_server(transport, ServerTls(current))

    def authority(self) -> tuple[bytes, bytes] | None:
        """Returns the certificate and key of the CA; None if only the school has the key."""
        return self.folder.authority()

    def to_peers(self, name: str = "") -> ClientTls:
        """Returns the certificates for a new channel to the peer with this name."""
        shown = self.folder.current
        return ClientTls(shown.ca, name, _identity(shown.own))

    async def explain(self, address: str, peer_uuid: str) -> str:
        """Returns why the peer at an address can't be reached; empty if certificates are fine."""
        try:
            certificate = await shown_certificate(address, LOOK_TIMEOUT_S)
        except OSError:
            return ""  # nobody is there
        if certificate is None:
            return "it does not use TLS: its data directory has no folder tls/"
        issuers = b"\n".join([self.folder.current.ca, self.folder.current.own.certificate])
        return explain_certificate(certificate, issuers, peer_uuid, self.folder.now())


@lru_cache(maxsize=8)
def _identity(pair: Pair) -> Identity:
    return Identity(pair.certificate, pair.key, names_of(load(pair.certificate)[0]))


def _for_server(transport: str, tls: ServerTls) -> grpc.ServerCredentials:
    """Returns what `add_secure_port` of that transport's server takes."""
    return tls.for_grpcio() if transport == GRPCIO else cast("grpc.ServerCredentials", tls)

"""Join tokens: the one line with which a machine joins a secure cluster.

    gaia-join.HOST:PORT.PIN.SECRET

PIN belongs to the key of the peer at HOST:PORT. So the new machine knows before its first call that
nobody else answers there, and sends SECRET to that peer only.
"""

import base64
import hashlib
import secrets
import ssl
from dataclasses import dataclass, field

import grpc
from cryptography import x509
from cryptography.hazmat.primitives import serialization

from gaia_grpc.common.addresses import split_address
from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.common.tls_look import shown_certificate
from gaia_grpc.errors import ConfigError, StartupError, UnavailableError

PREFIX = "gaia-join"
PIN_BYTES = 16
SECRET_BYTES = 32
LOOK_TIMEOUT_S = 10.0


@dataclass(frozen=True, slots=True)
class JoinToken:
    """The parts of a join token."""

    address: str
    """Client address of a peer."""
    pin: str
    secret: str = field(repr=False)

    def __str__(self) -> str:
        return f"{PREFIX}.{self.address}.{self.pin}.{self.secret}"

    @classmethod
    def parse(cls, text: str) -> JoinToken:
        """Reads a token that somebody has pasted; raises `ConfigError`."""
        prefix, _, rest = "".join(text.split()).partition(".")
        parts = rest.rsplit(".", 2)
        if prefix != PREFIX or len(parts) != 3 or not all(parts):
            raise ConfigError(f"--join-token: it must look like {PREFIX}.HOST:PORT.PIN.SECRET")
        split_address(parts[0])
        return cls(*parts)

    async def trust(self) -> tuple[grpc.ChannelCredentials, list[tuple[str, str]]]:
        """Returns the arguments of a channel that reaches only the peer that made the token.

        Raises `UnavailableError` if nobody is there, and `StartupError` if it is somebody else.
        """
        try:
            certificate = await shown_certificate(self.address, LOOK_TIMEOUT_S, CLUSTER)
        except OSError as error:
            reason = error.strerror or "no answer in time"
            raise UnavailableError(
                f"{self.address}, which the join token names: {reason}"
            ) from error
        if certificate is None:
            raise StartupError(f"{self.address} does not use TLS: it is not a secure peer")
        if not secrets.compare_digest(pin_of(certificate), self.pin):
            raise StartupError(
                f"another peer answers at {self.address} than the one that made the join token: "
                "make a new one with `gaia peers invite`"
            )
        # A certificate counts as its own root here.
        root = ssl.DER_cert_to_PEM_cert(certificate).encode()
        return grpc.ssl_channel_credentials(root), [("grpc.ssl_target_name_override", CLUSTER)]


def make_token(address: str, certificate: bytes) -> JoinToken:
    """Returns a new token for the peer at an address with this certificate (PEM)."""
    pin = pin_of(ssl.PEM_cert_to_DER_cert(certificate.decode()))
    return JoinToken(address, pin, _encode(secrets.token_bytes(SECRET_BYTES)))


def pin_of(certificate: bytes) -> str:
    """Returns the PIN for the key of a certificate (DER); a renewed certificate keeps its key."""
    key = x509.load_der_x509_certificate(certificate).public_key()
    spki = key.public_bytes(
        serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    )
    return _encode(hashlib.sha256(spki).digest()[:PIN_BYTES])


def _encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

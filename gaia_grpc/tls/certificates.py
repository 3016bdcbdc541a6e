"""Makes and checks certificates: the CA of a cluster, and one for each peer.

Every peer has the CA and makes its own certificate. So a renewal needs no leader, no network and no
person. A certificate is valid from a year ago, because the clocks of machines may differ by months.
"""

import contextlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from ipaddress import ip_address

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from gaia_grpc.common.peer_names import ANY_PEER, CLUSTER, name_of_peer
from gaia_grpc.errors import ConfigError

CA_VALIDITY = timedelta(days=20 * 365)
PEER_VALIDITY = timedelta(days=397)
"""With `PAST_VALIDITY` this stays below the 825 days that Apple's devices accept."""
PAST_VALIDITY = timedelta(days=365)
PEER_USAGES = {
    "serverAuth": ExtendedKeyUsageOID.SERVER_AUTH,
    "clientAuth": ExtendedKeyUsageOID.CLIENT_AUTH,
}
"""A peer shows its certificate to the peers that it calls, too."""


@dataclass(frozen=True, slots=True)
class Pair:
    """A certificate, perhaps with the intermediate ones after it, and its private key, as PEM."""

    certificate: bytes
    key: bytes


def make_key() -> bytes:
    """Returns a new private key."""
    return ec.generate_private_key(ec.SECP256R1()).private_bytes(
        serialization.Encoding.PEM,
        serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption(),
    )


def make_ca(now: datetime) -> Pair:
    """Returns a new CA."""
    key = make_key()
    public = _load_key(key).public_key()
    identifier = x509.SubjectKeyIdentifier.from_public_key(public)
    name = _name(f"GAIA cluster {identifier.digest.hex()[:8]}")
    certificate = (
        _builder(name, name, now, now + CA_VALIDITY)
        .public_key(public)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_usage(signs_certificates=True), critical=True)
        .add_extension(identifier, critical=False)
        .sign(_load_key(key), hashes.SHA256())
    )
    return Pair(certificate.public_bytes(serialization.Encoding.PEM), key)


def make_peer_certificate(
    ca: Pair, key: bytes, peer_uuid: str, hosts: Iterable[str], now: datetime
) -> Pair:
    """Returns a certificate for the key of one peer. `hosts` are names or IP addresses."""
    issuer = load(ca.certificate)[0]
    issuer_key = _load_key(ca.key)
    public = _load_key(key).public_key()
    names: dict[x509.GeneralName, None] = {}
    for host in (name_of_peer(peer_uuid), ANY_PEER, CLUSTER, *hosts):
        with contextlib.suppress(ValueError):  # no name that others could look up
            names[_general_name(host)] = None
    certificate = (
        _builder(_name(name_of_peer(peer_uuid)), issuer.subject, now, now + PEER_VALIDITY)
        .public_key(public)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_usage(signs_certificates=False), critical=True)
        .add_extension(x509.ExtendedKeyUsage(PEER_USAGES.values()), critical=False)
        .add_extension(x509.SubjectAlternativeName(names), critical=False)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(public), critical=False)
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key()),
            critical=False,
        )
        .sign(issuer_key, hashes.SHA256())
    )
    return Pair(certificate.public_bytes(serialization.Encoding.PEM), key)


def check_pair(pair: Pair) -> None:
    """Raises `ConfigError` if a part can't be read, or if the key is another certificate's."""
    if load(pair.certificate)[0].public_key() != _load_key(pair.key).public_key():
        raise ConfigError("the key does not belong to the certificate")


def check_peer(certificate: bytes, ca: bytes, peer_uuid: str) -> None:
    """Raises `ConfigError` unless the certificate is of this CA and names this peer."""
    chain = load(certificate)
    if not any(is_issued_by(chain[-1], root) for root in load(ca)):
        raise ConfigError("the certificate was not issued by the CA in ca.pem")
    names = names_of(chain[0])
    missing = [n for n in (name_of_peer(peer_uuid), ANY_PEER, CLUSTER) if n not in names]
    if missing:
        raise ConfigError(f"the certificate lacks the name {missing[0]}")


def handshake_fault(certificate: x509.Certificate) -> str:
    """Returns why two peers can't shake hands with this certificate; empty if they can.

    The text continues "the certificate ...". A peer that is alone may work in spite of it.
    """
    with contextlib.suppress(x509.ExtensionNotFound):  # without it, every usage is allowed
        usages = certificate.extensions.get_extension_for_class(x509.ExtendedKeyUsage).value
        for name, usage in PEER_USAGES.items():
            if usage not in usages:
                return f"lacks the extended key usage {name}; peers need serverAuth and clientAuth"
    key = certificate.public_key()
    if isinstance(key, ec.EllipticCurvePublicKey) and not isinstance(
        key.curve, ec.SECP256R1 | ec.SECP384R1
    ):
        return f"has a key on the curve {key.curve.name}; gRPC takes only P-256, P-384 and RSA"
    return ""


def names_of(certificate: x509.Certificate) -> tuple[str, ...]:
    """Returns the host names in a certificate."""
    try:
        extension = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName)
    except x509.ExtensionNotFound:
        return ()
    return tuple(extension.value.get_values_for_type(x509.DNSName))


def uuid_in(certificate: bytes) -> str:
    """Returns the data directory that a peer's certificate (DER) names; raises `ConfigError`."""
    for name in names_of(x509.load_der_x509_certificate(certificate)):
        if name.endswith(f".{ANY_PEER}"):
            return name.removesuffix(f".{ANY_PEER}")
    raise ConfigError("the certificate there is not that of a peer")


def validity(certificate: bytes) -> tuple[datetime, datetime]:
    """Returns the first and the last moment at which a certificate is valid."""
    first = load(certificate)[0]
    return first.not_valid_before_utc, first.not_valid_after_utc


def is_issued_by(certificate: x509.Certificate, issuer: x509.Certificate) -> bool:
    """Returns whether the issuer's key has signed the certificate."""
    try:
        certificate.verify_directly_issued_by(issuer)
    except InvalidSignature, ValueError, TypeError:
        return False
    return True


def load(certificates: bytes) -> Sequence[x509.Certificate]:
    """Returns all certificates of a PEM text, at least one."""
    try:
        return x509.load_pem_x509_certificates(certificates)
    except ValueError:
        raise ConfigError("it holds no certificate in PEM form") from None


def _load_key(key: bytes) -> ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey:
    try:
        found = serialization.load_pem_private_key(key, None)
    except TypeError:
        raise ConfigError("the key has a passphrase, which nobody could type at a start") from None
    except ValueError:
        raise ConfigError("it holds no private key in PEM form") from None
    if not isinstance(found, ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey):
        raise ConfigError("the key is neither ECDSA nor RSA, as clients need it")
    return found


def _name(text: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, text)])


def _general_name(host: str) -> x509.GeneralName:
    try:
        return x509.IPAddress(ip_address(host))
    except ValueError:
        return x509.DNSName(host.encode("idna").decode("ascii"))


def _builder(
    subject: x509.Name, issuer: x509.Name, now: datetime, end: datetime
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - PAST_VALIDITY)
        .not_valid_after(end)
    )


def _usage(*, signs_certificates: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=not signs_certificates,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        key_cert_sign=signs_certificates,
        crl_sign=signs_certificates,
        encipher_only=False,
        decipher_only=False,
    )

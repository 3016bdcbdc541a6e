"""Says what is wrong with the certificate of another peer."""

from datetime import datetime

from cryptography import x509

from gaia_grpc.common.peer_names import name_of_peer
from gaia_grpc.tls.certificates import handshake_fault, is_issued_by, load, names_of


def explain_certificate(certificate: bytes, issuers: bytes, peer_uuid: str, now: datetime) -> str:
    """Returns the reason why a peer with this certificate (DER) is refused; empty if it is fine.

    `issuers` (PEM) has the CA and the intermediate ones that this peer knows. `peer_uuid` is the
    data directory that is meant; empty for any.
    """
    found = x509.load_der_x509_certificate(certificate)
    known = load(issuers)
    if not any(is_issued_by(found, issuer) for issuer in known):
        if not any(map(_may_have_intermediates, known)):
            return "its certificate is of another cluster"
        # Only the first certificate of the other's chain is here, so it may be sound.
        return (
            f"its certificate was issued by {found.issuer.rfc4514_string()!r}, which is in neither "
            "ca.pem nor peer.pem here: check that its chain leads to this ca.pem"
        )
    if name_of_peer(peer_uuid) not in names_of(found):
        return f"its certificate is that of another data directory than {peer_uuid}"
    if fault := handshake_fault(found):
        return f"its certificate {fault}"
    begin, end = found.not_valid_before_utc, found.not_valid_after_utc
    if begin <= now <= end:
        return ""
    days = (begin - now if now < begin else now - end).days
    return (
        f"its certificate is valid from {begin:%F} to {end:%F}, {days} days off the clock of this "
        "machine: set the clock that is wrong"
    )


def _may_have_intermediates(issuer: x509.Certificate) -> bool:
    try:
        constraints = issuer.extensions.get_extension_for_class(x509.BasicConstraints).value
    except x509.ExtensionNotFound:
        return False
    return constraints.ca and constraints.path_length != 0

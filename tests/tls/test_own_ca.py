"""A school's own CA: a peer warns of just the certificates with which gRPC connects no peers."""

from datetime import UTC, datetime, timedelta

import grpc
import pytest
import structlog
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import ExtendedKeyUsageOID

from gaia_grpc.tls.doubts import explain_certificate
from gaia_grpc.tls.folder import TlsFolder
from gaia_grpc.tls.ports import PeerCredentials
from tests.support.patience import PATIENCE_S

NOW = datetime.now(UTC)
NAMES = ("cluster.gaia", "peer.gaia", "one.peer.gaia")
SERVER, CLIENT = ExtendedKeyUsageOID.SERVER_AUTH, ExtendedKeyUsageOID.CLIENT_AUTH


def issue(name, issuer=None, *, ca=False, usages=(SERVER, CLIENT), key=None):
    """Returns a certificate and its key."""
    key = key or ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name.from_rfc4514_string(f"CN={name}")
    builder = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer[0].subject if issuer else subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(NOW - timedelta(days=1))
        .not_valid_after(NOW + timedelta(days=90))
        .add_extension(x509.BasicConstraints(ca, None), critical=True)
    )
    if not ca:
        names = x509.SubjectAlternativeName(map(x509.DNSName, NAMES))
        builder = builder.add_extension(names, critical=False)
        if usages:
            builder = builder.add_extension(x509.ExtendedKeyUsage(usages), critical=False)
    return builder.sign(issuer[1] if issuer else key, hashes.SHA256()), key


def pem(*pairs):
    return b"".join(certificate.public_bytes(Encoding.PEM) for certificate, _ in pairs)


ROOT = issue("Root", ca=True)
MIDDLE = issue("Issuing", ROOT, ca=True)


def on_curve(curve):
    return [issue("p", ROOT, key=ec.generate_private_key(curve))]


CHAINS = {
    "P-256": (lambda: on_curve(ec.SECP256R1()), ""),
    "P-384": (lambda: on_curve(ec.SECP384R1()), ""),
    "RSA": (lambda: [issue("p", ROOT, key=rsa.generate_private_key(65537, 2048))], ""),
    "intermediate": (lambda: [issue("p", MIDDLE), MIDDLE], ""),
    "any usage": (lambda: [issue("p", ROOT, usages=())], ""),
    "for servers": (lambda: [issue("p", ROOT, usages=[SERVER])], "usage clientAuth"),
    "for clients": (lambda: [issue("p", ROOT, usages=[CLIENT])], "usage serverAuth"),
    "P-521": (lambda: on_curve(ec.SECP521R1()), "curve secp521r1"),
}


@pytest.mark.parametrize("name", CHAINS)
async def test_a_peer_starts_and_says_why_others_will_refuse_it(name, tmp_path):
    make_chain, fault = CHAINS[name]
    chain = make_chain()
    key = chain[0][1].private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    for file, content in (("ca.pem", pem(ROOT)), ("peer.pem", pem(*chain)), ("peer.key", key)):
        (tmp_path / file).write_bytes(content)
    with structlog.testing.capture_logs() as logs:
        credentials = PeerCredentials(TlsFolder(tmp_path, "one", (), lambda: NOW))
    warnings = [each["reason"] for each in logs if each["event"] == "certificate_unfit_for_peers"]

    server = grpc.aio.server()
    address = f"127.0.0.1:{server.add_secure_port('127.0.0.1:0', credentials.of_peer_port())}"
    await server.start()
    try:
        options = [("grpc.ssl_target_name_override", NAMES[2]), ("grpc.enable_http_proxy", 0)]
        tls = credentials.to_peers().for_grpcio()
        async with grpc.aio.secure_channel(address, tls, options) as channel:
            call = channel.unary_unary("/a/b")(b"", timeout=PATIENCE_S)
            have_met = await call.code() is grpc.StatusCode.UNIMPLEMENTED
    finally:
        await server.stop(None)

    assert have_met == (not fault)
    assert [fault in each for each in warnings] == [True] * bool(fault)
    shown = chain[0][0].public_bytes(Encoding.DER)
    reason = explain_certificate(shown, pem(ROOT, *chain), "one", NOW)
    assert fault in reason
    assert bool(reason) == bool(fault)


def test_an_unknown_intermediate_is_named_and_not_called_another_cluster():
    shown = issue("p", MIDDLE)[0].public_bytes(Encoding.DER)
    assert "issued by 'CN=Issuing'" in explain_certificate(shown, pem(ROOT), "one", NOW)

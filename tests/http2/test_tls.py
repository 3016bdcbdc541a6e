"""TLS of the transport nghttp2. tests/server and tests/transport have that of whole peers."""

import asyncio
import itertools
import os
import ssl
import tempfile
from contextlib import AsyncExitStack

import pytest
from grpc import StatusCode

from gaia_grpc.common.channels import CONNECT_OPTIONS
from gaia_grpc.common.peer_names import CLUSTER, name_of_peer
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2 import pacing
from gaia_grpc.http2.choice import GRPCIO, NGHTTP2, create_nghttp2_server, open_channel
from gaia_grpc.http2.tls import (
    ROOTS_VARIABLE,
    ClientTls,
    Identity,
    ServerCertificates,
    ServerTls,
    TlsSession,
    client_context,
)
from gaia_grpc.tls.certificates import load, make_ca, make_key, make_peer_certificate, names_of
from tests.http2 import frames as f
from tests.http2.interop import Stub, serving
from tests.support.certificates import now
from tests.support.served_peer import eventually

pytestmark = pytest.mark.usefixtures("no_loop_errors")


def issue(ca, uuid="uuid", hosts=()):
    pair = make_peer_certificate(ca, make_key(), uuid, hosts, now())
    return Identity(pair.certificate, pair.key, names_of(load(pair.certificate)[0]))


def showing(*identities, client_ca=b""):
    return ServerTls(lambda: ServerCertificates(identities, client_ca))


async def outcome(service, tls, client=NGHTTP2):
    """Returns nothing if a call succeeds, or else why there is no connection."""
    async with open_channel(client, service.address, CONNECT_OPTIONS, tls) as channel:
        call = Stub(channel).Unary(b"")
        if await call.code() is StatusCode.OK:
            return ""
        assert "failed to connect" in await call.details()
        return await call.details()


async def test_a_client_checks_the_authority_and_the_name():
    ca, other = make_ca(now()), make_ca(now())
    async with serving(tls=showing(issue(ca, hosts=["127.0.0.1"]))) as service:
        assert await outcome(service, ClientTls(ca.certificate, CLUSTER)) == ""
        assert await outcome(service, ClientTls(ca.certificate)) == ""
        assert "mismatch" in await outcome(service, ClientTls(ca.certificate, "other.gaia"))
        assert "issuer" in await outcome(service, ClientTls(other.certificate, CLUSTER))
        assert await outcome(service, None)
    async with serving() as service:
        assert "TLS failed" in await outcome(service, ClientTls(ca.certificate, CLUSTER))


async def test_without_an_authority_those_of_the_system_count(tmp_path, monkeypatch):
    monkeypatch.delenv(ROOTS_VARIABLE, raising=False)
    ca = make_ca(now())
    (tmp_path / "roots.pem").write_bytes(ca.certificate)
    async with serving(tls=showing(issue(ca))) as service:
        for variable in ("SSL_CERT_FILE", ROOTS_VARIABLE):
            with monkeypatch.context() as patch:
                patch.setenv(variable, str(tmp_path / "roots.pem"))
                assert await outcome(service, ClientTls(name=CLUSTER)) == ""
            client_context.cache_clear()


@pytest.mark.parametrize("client", [GRPCIO, NGHTTP2])
async def test_mutual_tls_lets_in_only_certificates_of_its_authority(client):
    ca, other = make_ca(now()), make_ca(now())
    async with serving(tls=showing(issue(ca), client_ca=ca.certificate)) as service:
        for identity in (None, issue(other)):
            assert await outcome(service, ClientTls(ca.certificate, CLUSTER, identity), client)
        tls = ClientTls(ca.certificate, CLUSTER, issue(ca, "caller"))
        async with open_channel(client, service.address, CONNECT_OPTIONS, tls) as channel:
            call = Stub(channel).Hang(b"")
            await eventually(lambda: service.contexts)
            known = service.contexts[0].auth_context()
            assert name_of_peer("caller").encode() in known["x509_subject_alternative_name"]
            call.cancel()


@pytest.mark.parametrize("server", [GRPCIO, NGHTTP2])
async def test_both_transports_choose_among_certificates_by_one_rule(server):
    public, own = make_ca(now()), make_ca(now())
    school = issue(public, "school", ["*.school.example", "127.0.0.1"])
    tls = showing(school, issue(own, hosts=["localhost", "n1.school.example"]))
    shown = {
        "": public,  # an address is no name
        "localhost": own,
        name_of_peer("uuid"): own,
        "n1.school.example": public,
    }
    async with serving(server, tls=tls.for_grpcio() if server == GRPCIO else tls) as service:
        for name, ca in shown.items():
            assert await outcome(service, ClientTls(ca.certificate, name)) == "", name


async def test_new_connections_get_renewed_certificates_and_no_key_is_written(monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", os.devnull)
    old, new = make_ca(now()), make_ca(now())
    current = [ServerCertificates((issue(old),), old.certificate)]
    before, after = (ClientTls(ca.certificate, CLUSTER, issue(ca)) for ca in (old, new))
    async with (
        serving(tls=ServerTls(lambda: current[-1])) as service,
        open_channel(NGHTTP2, service.address, (), before) as channel,
    ):
        await channel.channel_ready()
        current.append(ServerCertificates((issue(new),), new.certificate))
        assert await outcome(service, after) == ""
        assert await outcome(service, ClientTls(new.certificate, CLUSTER, before.identity))
        assert await Stub(channel).Unary(b"1") == b"\0"


async def test_a_renewal_that_openssl_refuses_leaves_the_old_certificate():
    ca = make_ca(now())
    current = [ServerCertificates((issue(ca),))]
    unfit = ServerCertificates((Identity(issue(ca).certificate, make_key()),))
    async with serving(tls=ServerTls(lambda: current[-1])) as service:
        current.append(unfit)
        assert await outcome(service, ClientTls(ca.certificate, CLUSTER)) == ""
    with pytest.raises(ConfigError, match="OpenSSL refuses the certificate or its key"):
        create_nghttp2_server(None, ()).add_secure_port("127.0.0.1:0", ServerTls(lambda: unfit))


def hello(ca):
    session = TlsSession(client_context(ca.certificate, None), CLUSTER)
    session.shake_hands(b"")
    return session.output()


async def test_handshakes_take_turns_with_other_work(monkeypatch):
    monkeypatch.setattr(pacing, "SLICE_S", 0)
    ca = make_ca(now())
    async with serving(tls=showing(issue(ca))) as service, AsyncExitStack() as stack:
        wires = [
            await stack.enter_async_context(f.connected(service.address, b"")) for _ in range(9)
        ]
        await eventually(lambda: len(service.server.connections) == 9)
        for wire in wires:
            wire.send(hello(ca))
        counts = [0]
        while counts[-1] < 9:
            await asyncio.sleep(0)
            counts.append(sum(each.tls is not None for each in service.server.connections))
        assert max(b - a for a, b in itertools.pairwise(counts)) == 1


async def test_a_handshake_that_stalls_ends():
    ca = make_ca(now())
    async with serving(tls=showing(issue(ca)), handshake_s=0.02) as service:
        for sent in (hello(ca), hello(ca)[:20]):
            async with f.connected(service.address, sent) as wire:
                await wire.reader.read()
                await eventually(lambda: not service.server.connections)


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
async def test_a_record_that_was_changed_ends_the_connection(version):
    ca = make_ca(now())
    context = ssl.create_default_context(cadata=ca.certificate.decode())
    context.maximum_version = version
    session = TlsSession(context, CLUSTER)
    async with (
        serving(tls=showing(issue(ca))) as service,
        f.connected(service.address, b"") as wire,
    ):
        received = b""
        while session.shake_hands(received) is None:
            wire.send(session.output())
            received = await wire.reader.read(100_000)
        wire.send(session.output() + session.encrypt(f.PREFACE + f.call(1, "Hang")))
        await eventually(lambda: service.contexts)
        wire.send(session.encrypt(f.call(3, "Hang"))[:-4] + bytes(4))
        await eventually(lambda: service.cancelled == len(service.contexts) == 1)

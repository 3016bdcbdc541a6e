"""Whom a provider's claims let in, and what a failed request says."""

import asyncio
import ssl
from datetime import UTC, datetime
from functools import partialmethod
from types import SimpleNamespace

import httpx
import pytest

from gaia_grpc.errors import NotFoundError
from gaia_grpc.testing import free_ports
from gaia_grpc.tls.certificates import make_ca, make_key, make_peer_certificate
from gaia_grpc.web.signin import oidc
from gaia_grpc.web.signin.config import load_doors
from gaia_grpc.web.signin.courses import read_list
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.signin.pages import RefusalError
from gaia_grpc.web.signin.provider import Remote

FILE = """public_url = "https://gaia.example"
names = "names.csv"
[signin]
issuer = "https://id.example"
client_id = "gaia"
client_secret_file = "doors.toml"
"""
KIM = {"email": "kim@oak.example", "email_verified": True}
DISTRICT = 'require = { district = "d1" }'
DOMAIN = 'domain = "oak.example"'


def make_flow(folder, line="", remote=None):
    async def current():
        return ["registered"]

    people = "t-1,Kim,kim@oak.example,kim.o\n17,Tom,,tom\ns-9,Ana,,17"
    (folder / "names.csv").write_text(f"id,name,email,username\n{people}")
    (folder / "doors.toml").write_text(FILE + line)
    config = load_doors(folder / "doors.toml")
    parts = (None, Names(config.name_files), remote, "secret", SimpleNamespace(current=current))
    return oidc._Flow(config, config.provider, *parts)


@pytest.mark.parametrize(
    ("line", "claims", "outcome"),
    [
        ("", KIM, "t-1"),
        ("", KIM | {"email_verified": False}, "unverified"),
        ("", {"email": "kim@oak.example"}, "unverified"),
        ("trust_addresses = true", KIM | {"email_verified": False}, "t-1"),
        ('claim = "preferred_username"', {"preferred_username": "Kim.O"}, "t-1"),
        ("trust_addresses = true", {"email": "t-1"}, "unverified"),
        ('claim = "preferred_username"', {"preferred_username": "t-1"}, "t-1"),
        ('claim = "preferred_username"', {"preferred_username": "17"}, "stranger"),  # a student's
        ('claim = "sub"', {"sub": "17"}, "17"),
        ('claim = "sub"', {"sub": "kim.o"}, "stranger"),
        ('claim = "sub"', {"sub": "registered:7"}, "stranger"),
        (DISTRICT, KIM | {"district": "d1"}, "t-1"),
        (DISTRICT, KIM | {"district": "d2"}, "other_domain"),
        (DISTRICT, KIM | {"district": ["d2", "d1"]}, "t-1"),
        ('require = { tenant = "42" }', KIM | {"tenant": 42}, "t-1"),
        (DISTRICT, KIM, "other_domain"),
        (DISTRICT, KIM | {"district": "d10"}, "other_domain"),
        ("", KIM | {"email_verified": "true"}, "t-1"),
        ("", KIM | {"email_verified": "false"}, "unverified"),
        ("", KIM | {"email": "Kim@Oak.Example"}, "t-1"),
        ('claim = "upn"', {"upn": "KIM@oak.example"}, "t-1"),
        (DOMAIN, KIM | {"hd": "Oak.Example"}, "t-1"),
        (DOMAIN, KIM | {"hd": "pupils.oak.example"}, "other_domain"),
        (DOMAIN, KIM, "other_domain"),
    ],
)
async def test_who_gets_in(tmp_path, monkeypatch, line, claims, outcome):
    async def sign_in(door, teacher_id, request_id):
        if teacher_id not in ("t-1", "17", "registered:7"):
            raise NotFoundError("on no roster")
        return teacher_id

    monkeypatch.setattr(oidc, "sign_in", sign_in)
    flow = make_flow(tmp_path, line)
    try:
        found = await flow._token(flow._identity(claims), "nonce")
    except RefusalError as error:
        found = error.why
    assert found == outcome


def answering(answer):
    remote = Remote()
    remote._http = httpx.AsyncClient(transport=httpx.MockTransport(answer))
    return remote


@pytest.mark.parametrize("method", ["client_secret_basic", "client_secret_post"])
async def test_a_reason_that_quotes_the_client_secret_is_shown_without_it(tmp_path, method):
    def answer(request):
        if request.method == "POST":
            reason = "neither a secret: 100% nor a+secret%3A+100%25"
            return httpx.Response(401, json={"error_description": reason})
        found = dict.fromkeys(("issuer", *oidc._ENDPOINTS), "https://id.example")
        return httpx.Response(200, json=found | {"token_endpoint_auth_methods_supported": [method]})

    (tmp_path / "names.csv").write_text("id,name\n17,Tom")
    (tmp_path / "secret").write_text("a secret: 100%")
    (tmp_path / "doors.toml").write_text(FILE.replace("doors.toml", "secret"))
    config = load_doors(tmp_path / "doors.toml")
    flow = oidc._Flow(config, config.provider, None, Names(), answering(answer), "secret", None)
    with pytest.raises(RefusalError) as caught:
        await flow._claims("code", {"verifier": "v"})
    assert caught.value.detail.endswith("401 neither … nor …")


async def test_a_list_whose_next_page_has_no_address_is_unreadable():
    page = httpx.Response(200, json={"members": []}, headers={"link": '<https://[x>; rel="next"'})
    with pytest.raises(RefusalError):
        await read_list(answering(lambda _: page), "token", None, "https://lms.example/members")


async def said(url):
    remote = Remote()
    try:
        return (await remote.ask(url)).json
    except RefusalError as error:
        return error.detail
    finally:
        await remote.close()


async def test_a_failed_request_names_its_cause_and_a_ca_of_the_machine_counts(
    tmp_path, monkeypatch
):
    async def answer(reader, writer):
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")
        writer.close()

    for name in ("SSL_CERT_FILE", "SSL_CERT_DIR"):
        monkeypatch.delenv(name, raising=False)
    ca = make_ca(now := datetime.now(UTC))
    pair = make_peer_certificate(ca, make_key(), "uuid", ["localhost"], now)
    (file := tmp_path / "pair.pem").write_bytes(pair.certificate + pair.key)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file)
    [port] = free_ports(1)
    url = f"https://localhost:{port}/keys?secret=1"
    assert await said(url) == "localhost/keys: Connection refused"
    async with await asyncio.start_server(answer, "127.0.0.1", port, ssl=context):
        assert "localhost/keys: its certificate is not trusted (" in await said(url)
        installed = partialmethod(
            ssl.SSLContext.load_verify_locations, cadata=ca.certificate.decode()
        )
        monkeypatch.setattr(ssl.SSLContext, "set_default_verify_paths", installed)
        assert await said(url) == {}
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "none.pem"))
    assert await said(url) == "SSL_CERT_FILE can't be used: No such file or directory"

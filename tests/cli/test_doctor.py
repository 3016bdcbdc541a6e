"""`gaia doctor` sees what users see: the pages, the grader, and dates that lock everybody out."""

import asyncio
import json
import ssl
import threading
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from gaia_grpc.cli.init.choices import Settings
from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep import programs
from gaia_grpc.client import connect_blocking
from gaia_grpc.common.credentials import Credentials, write_credentials
from gaia_grpc.common.tls_look import shown_certificate
from gaia_grpc.testing import Cluster
from gaia_grpc.tls.certificates import PEER_VALIDITY, make_ca, make_key, make_peer_certificate
from tests.support.patience import PATIENCE_S
from tests.support.ports import free_port

NOW = datetime.now(UTC)


def server_context(folder, ca, made):
    pair = make_peer_certificate(ca, make_key(), "pages", ["127.0.0.1"], made)
    (folder / "pair.pem").write_bytes(pair.key + pair.certificate)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "pair.pem")
    return context


class Pages(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path == programs.PROBE else 502)
        self.end_headers()

    def log_message(self, *_):
        pass


@contextmanager
def serving(context):
    with HTTPServer(("127.0.0.1", 0), Pages) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()


@pytest.fixture
def doctor(tmp_path, capsys, monkeypatch):
    """Returns the lines by their subject, on a machine whose cluster does not answer."""
    monkeypatch.delenv("GAIA_CLUSTER", raising=False)

    def run(ca, port):
        file = tmp_path / "var/lib/gaia/operator.json"
        file.parent.mkdir(parents=True, exist_ok=True)
        write_credentials(file, Credentials((f"127.0.0.1:{port}",), ca.certificate, "gaia_x"))
        main(["doctor", "--credentials", str(file), "--timeout", "0.2"])
        return {each[5:].partition(":")[0]: each for each in capsys.readouterr().out.splitlines()}

    return run


def test_the_pages_of_gaia_init_and_their_certificate_are_checked(doctor, tmp_path):
    ca = make_ca(NOW)
    with serving(server_context(tmp_path, ca, NOW - PEER_VALIDITY + timedelta(29.5))) as port:
        settings = {"host": "127.0.0.1", "url": f"https://127.0.0.1:{port}"}
        record = {"settings": settings, "files": {}, "started": {}, "reloaded": "", "backup_due": 0}
        (tmp_path / "etc/gaia").mkdir(parents=True)
        (tmp_path / "etc/gaia/init.json").write_text(json.dumps(record))
        said = doctor(ca, free_port())
    assert said["pages"].startswith("ok")
    assert said["web certificate"].startswith("warn web certificate: 29 days left")
    stopped = doctor(ca, free_port())["pages"]
    assert (stopped[:4], "refused" in stopped) == ("warn", True)


def test_a_fault_before_the_web_process_and_an_ended_certificate_are_named(tmp_path):
    with serving(server_context(tmp_path, make_ca(NOW), NOW)) as port:
        urls = [f"https://127.0.0.1:{port}/proxy", f"https://127.0.0.1:{port}"]
        pages, certificate = programs.check_pages(urls, PATIENCE_S, NOW + timedelta(400))
    assert (pages.warning, "status 502" in pages.text, "server runs" in pages.text) == (True,) * 3
    assert not certificate.well
    school = {"host": "10.0.0.11", "url": "https://oak.example"}
    assert programs.find_urls(Settings(**school)) == [school["url"], "https://localhost:443"]
    behind = programs.find_urls(Settings(**school, behind_proxy=True))
    assert behind == [school["url"], "http://127.0.0.1:8080"]


def test_a_peer_whose_clock_is_years_off_is_not_called_stopped(doctor, tmp_path):
    ca = make_ca(NOW)
    with serving(server_context(tmp_path, ca, datetime(1970, 6, 1, tzinfo=UTC))) as port:
        said = doctor(ca, port)
    assert "runs, but" in said["peers"]
    assert (said["clocks"][:3], "to 1971-" in said["clocks"]) == ("FIX", True)


def test_a_ca_that_is_not_valid_yet_is_named(doctor):
    said = doctor(make_ca(NOW + timedelta(400)), free_port())
    assert said["certificates"].startswith("FIX  certificates: the CA is not valid yet")


def test_a_missing_grader_is_a_warning_where_one_is_needed(cluster1):
    def check(expected):
        found = programs.check_grader(cluster1.addresses, PATIENCE_S, expected=expected)
        return [each.warning for each in found]

    assert (check(False), check(True)) == ([], [True])
    with connect_blocking(cluster1.addresses, timeout=PATIENCE_S) as client:
        client.sessions.register("tutor")
        assert check(True) == [True]
        client.sessions.register("grader", provider="embedded")
        assert check(True) == [False]


def test_a_look_that_ends_during_the_handshake_prints_no_traceback():
    uvloop, troubles = pytest.importorskip("uvloop"), []

    async def look_briefly(address):
        loop = asyncio.get_running_loop()
        loop.set_exception_handler(lambda _, details: troubles.append(details["message"]))
        for number in range(100):
            looks = (shown_certificate(address, (1 + number % 10) / 1000) for _ in range(3))
            await asyncio.gather(*looks, return_exceptions=True)
        return await shown_certificate(address, PATIENCE_S)

    with Cluster(1, secure=True) as cluster:  # Python's own TLS server does not cause it
        assert uvloop.run(look_briefly(cluster.addresses[0]))
    assert troubles == []

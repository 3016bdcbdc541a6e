"""Runs nginx with a file of deploy/nginx/, in which only addresses and certificates are changed."""

import re
import socket
import subprocess
from contextlib import asynccontextmanager
from datetime import UTC, datetime

from gaia_grpc.tls.certificates import make_ca, make_key, make_peer_certificate
from tests.deploy.readers import DEPLOY, find_program
from tests.support.local_cluster import until
from tests.support.ports import free_port

MAIN = """
daemon off; master_process off; pid nginx.pid; error_log error.log warn;
events {}
http {
    access_log access.log;
    client_body_temp_path temp; proxy_temp_path temp;
    fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
    include site.conf;
}
"""
SCHOOLS_SITE = """
server {
    listen 443 ssl;
    ssl_certificate /etc/ssl/gaia/fullchain.pem;
    ssl_certificate_key /etc/ssl/gaia/privkey.pem;
    location ~ \\.(js|css)$ { return 410; }
    location / { return 410; }
    include gaia-path.conf;
}
"""
"""Speaks HTTP/1.1, and gaia.conf gets HTTP/2. Whatever leaves the path gets an error."""


def write_certificate(folder):
    now = datetime.now(UTC)
    ca = make_ca(now)
    pair = make_peer_certificate(ca, make_key(), "nginx", ["127.0.0.1"], now)
    (folder / "ca.pem").write_bytes(ca.certificate)
    (folder / "fullchain.pem").write_bytes(pair.certificate)
    (folder / "privkey.pem").write_bytes(pair.key)


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def http2_line(program):
    said = subprocess.check_output([program, "-v"], stderr=subprocess.STDOUT, text=True)
    version = [int(each) for each in re.findall(r"\d+", said)[:3]]
    return "listen 443 ssl; http2 on;" if version >= [1, 25, 1] else "listen 443 ssl http2;"


@asynccontextmanager
async def running_nginx(folder, prefix, port, upstream):
    """Serves `upstream` with TLS at `port`; yields the port of gaia.conf without TLS."""
    program, plain_port = find_program("nginx", "Debian: apt install nginx"), free_port()

    def moved(text):
        text = re.sub(r"listen \[::\].*", "", text).replace("127.0.0.1:8080", upstream)
        text = text.replace("listen 443", f"listen 127.0.0.1:{port}")
        text = text.replace("listen 80", f"listen 127.0.0.1:{plain_port}")
        return text.replace("/etc/ssl/gaia", str(folder))

    write_certificate(folder)
    shipped = {each.name: each.read_text() for each in (DEPLOY / "nginx").iterdir()}
    shipped["gaia.conf"] = shipped["gaia.conf"].replace("listen 443 ssl;", http2_line(program))
    (folder / "nginx.conf").write_text(MAIN)
    (folder / "gaia-path.conf").write_text(moved(shipped["gaia-path.conf"]))
    (folder / "site.conf").write_text(moved(SCHOOLS_SITE if prefix else shipped["gaia.conf"]))
    command = [program, "-e", "stderr", "-p", folder, "-c", folder / "nginx.conf"]
    with subprocess.Popen(command) as process:  # noqa: ASYNC220  # it only starts
        try:
            await until(lambda: process.poll() is not None or is_listening(port))
            assert process.poll() is None
            yield plain_port
        finally:
            process.terminate()

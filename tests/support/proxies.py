"""Runs a load balancer with a file of deploy/, in which only addresses and paths are changed."""

import asyncio
import re
import subprocess
from contextlib import asynccontextmanager
from pathlib import Path

from gaia_grpc.common.credentials import Credentials, read_credentials, write_credentials
from tests.deploy.nginx import MAIN, is_listening, write_certificate
from tests.deploy.readers import DEPLOY, find_program
from tests.support.local_cluster import until
from tests.support.ports import free_port

HAPROXY_MODES = ("haproxy/gaia-tcp.cfg", "haproxy/gaia-http2.cfg")
PROXIES = (*HAPROXY_MODES, "nginx/gaia-grpc.conf")
TRAEFIK = "traefik/gaia.yml"


def configure(name, addresses, folder, credentials, port):
    """Returns the command. A secure cluster's clients get `client.json` there."""
    text = (DEPLOY / name).read_text()
    folder.mkdir()
    if credentials:
        known = read_credentials(Path(credentials))
        write_certificate(folder)
        (folder / "gaia-ca.pem").write_bytes(known.ca)
        parts = [(folder / each).read_bytes() for each in ("fullchain.pem", "privkey.pem")]
        (folder / "gaia-proxy.pem").write_bytes(b"".join(parts))
        ca = known.ca if name == HAPROXY_MODES[0] else (folder / "ca.pem").read_bytes()
        write_credentials(
            folder / "client.json", Credentials((f"127.0.0.1:{port}",), ca, known.token)
        )
    else:
        text = re.sub(r"(?m)^.*# secure$", "", text)
        text = re.sub(r"(?m)# (.*)# open$", r"\1", text)
    peers = dict(enumerate(addresses, 1))
    text = re.sub(r"(?m)^(.*)10\.0\.0\.1(\d):50051(.*)$", lambda line: _server(line, peers), text)
    text = _relocate(text, folder, port)
    if name == TRAEFIK:
        static = (DEPLOY / "traefik/traefik.yml").read_text()
        (folder / "traefik.yml").write_text(_relocate(static, folder, port))
        (folder / "gaia.yml").write_text(text)
        return [find_program("traefik", "conda-forge has it"), f"--configFile={folder}/traefik.yml"]
    (folder / "site.conf").write_text(text)
    program = find_program(name.partition("/")[0], "Debian has it")
    if name in HAPROXY_MODES:
        (folder / "global.cfg").write_text("global\n    nbthread 1\n    maxconn 400\n")
        return [program, "-db", "-f", folder / "global.cfg", "-f", folder / "site.conf"]
    (folder / "nginx.conf").write_text(MAIN)
    return [program, "-e", "stderr", "-p", folder, "-c", folder / "nginx.conf"]


def _relocate(text, folder, port):
    text = re.sub(r":?50050", f"127.0.0.1:{port}", text)
    return re.sub(r"/etc/(haproxy|traefik|ssl/gaia)", str(folder), text)


def _server(line, peers):
    return f"{line[1]}{address}{line[3]}" if (address := peers.get(int(line[2]))) else ""


@asynccontextmanager
async def running_proxy(name, addresses, folder, credentials=None, port=0):
    """Yields the address of a load balancer for these peers."""
    port = port or free_port()
    command = await asyncio.to_thread(configure, name, addresses, folder, credentials, port)
    async with running(command, folder, port) as address:
        yield address


@asynccontextmanager
async def running(command, folder, port):
    """Runs a command of `configure`, and yields its address."""
    log = folder / "proxy.log"
    with log.open("w") as file, subprocess.Popen(command, stdout=file, stderr=file) as process:  # noqa: ASYNC220
        try:
            await until(lambda: process.poll() is not None or is_listening(port))
            assert process.poll() is None, log.read_text()
            yield f"127.0.0.1:{port}"
        finally:
            process.kill()

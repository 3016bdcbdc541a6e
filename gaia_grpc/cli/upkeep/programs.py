"""Checks of what students and teachers use beside the peers: the pages and the grader.

An operator may have turned either off, so their absence is a warning.
"""

import http.client
import os
import ssl
from collections.abc import Iterator, Sequence
from contextlib import closing
from datetime import datetime
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

from gaia.session.v1 import session_pb2
lazy from cryptography import x509

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.output import counted
from gaia_grpc.cli.upkeep.certificates import check_web_certificate
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.common.addresses import is_wildcard, split_address
from gaia_grpc.common.credentials import VARIABLE
from gaia_grpc.common.os_errors import os_errors_as
from gaia_grpc.errors import ConfigError, GaiaError
lazy from gaia_grpc.cli.init.choices import Settings
lazy from gaia_grpc.cli.init.files import pages_address
lazy from gaia_grpc.cli.init.machine import RECORD, read_record
lazy from gaia_grpc.grading.handlers import GRADE

PROBE = "/sdk/v1/gaia.js"
"""Needs no token, and only `gaia web` has it."""


class Answer(NamedTuple):
    """`trouble` is empty if the pages have answered."""

    trouble: str
    certificate: bytes | None = None


def find_settings() -> Settings | None:
    """Returns the choices of `gaia init`, if this is its machine with the pages.

    With `gaia init --root` they lie below the same folder as the credentials. Raises `ConfigError`.
    """
    for root in Path(os.environ.get(VARIABLE) or "/none").absolute().parents:
        if os.path.exists(path := root / RECORD.lstrip("/")):
            with os_errors_as(ConfigError, path):
                settings = read_record(path).settings
            return settings if settings.has_pages else None
    return None


def find_urls(settings: Settings) -> list[str]:
    """Returns the address that browsers use, and that of the web process if it is another."""
    address = pages_address(settings)
    if is_wildcard(address):
        address = f"localhost:{split_address(address)[1]}"
    elif settings.has_tls:  # only on loopback, where no public name leads
        return [f"https://{address}"]
    own = f"{'https' if settings.has_tls else 'http'}://{address}"
    return [settings.url, own] if settings.url else [own]


def check_pages(urls: Sequence[str], timeout_s: float, now: datetime) -> Iterator[Finding]:
    """Asks the first address. A second one tells whether the fault is on the way to the process."""
    answer = ask_pages(urls[0], timeout_s)
    certificate = answer.certificate
    if not answer.trouble:
        yield Finding("pages", True, f"{urls[0]} answers")
    elif len(urls) > 1 and not (direct := ask_pages(urls[1], timeout_s)).trouble:
        certificate = certificate or direct.certificate
        text = (
            f"the web server runs at {urls[1]}, but {urls[0]} fails from here "
            f"({answer.trouble}): check the name, the firewall and the proxy"
        )
        yield Finding("pages", True, text, warning=True)
    else:
        text = (
            f"{urls[0]} fails ({answer.trouble}), so nobody can open the pages: start `gaia web`, "
            "or see `systemctl status gaia-web`"
        )
        yield Finding("pages", True, text, warning=True)
    if certificate:
        yield check_web_certificate(x509.load_der_x509_certificate(certificate), now)


def ask_pages(url: str, timeout_s: float) -> Answer:
    """Requests a file as a browser does. It sends no secret, so it takes any certificate."""
    parts, certificate = urlsplit(url), None
    try:
        connection = http.client.HTTPConnection(parts.netloc, timeout=timeout_s)
        if parts.scheme == "https":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            connection = http.client.HTTPSConnection(
                parts.netloc, timeout=timeout_s, context=context
            )
        with closing(connection):
            connection.connect()
            if isinstance(connection.sock, ssl.SSLSocket):
                certificate = connection.sock.getpeercert(binary_form=True)
            connection.request("GET", parts.path.rstrip("/") + PROBE)
            with connection.getresponse() as response:
                status = response.status
    except (OSError, ValueError, http.client.HTTPException) as error:
        return Answer(getattr(error, "strerror", None) or str(error) or "no answer", certificate)
    return Answer("" if status == http.HTTPStatus.OK else f"status {status}", certificate)


def check_grader(
    addresses: Sequence[str], timeout_s: float, *, expected: bool
) -> Iterator[Finding]:
    """Says nothing of a cluster that has no grader and needs none."""
    try:
        graders, waiting = run_async(_count_grading(addresses, timeout_s))
    except GaiaError as error:
        if expected:
            yield Finding("grader", True, f"not checked: {error.message}", warning=True)
        return
    if graders:
        yield Finding("grader", True, f"{graders} running, {counted(waiting, 'answer')} waiting")
    elif expected or waiting:
        text = (
            f"no grader is running, so written answers get no marks ({waiting:,} waiting): "
            "start `gaia worker`, or see `systemctl status gaia-worker`"
        )
        yield Finding("grader", True, text, warning=True)


async def _count_grading(addresses: Sequence[str], timeout_s: float) -> tuple[int, int]:
    """Returns the number of healthy graders, and that of the answers that wait for one."""
    async with connect(addresses, timeout=timeout_s) as client:
        # `gaia worker` names a provider only if it grades.
        healthy = [
            each
            async for each in client.sessions.list()
            if each.provider and each.health == session_pb2.HEALTH_HEALTHY
        ]
        stats = await client.tasks.stats(by_type=True)
    return len(healthy), sum(each.pending for each in stats.types if each.task_type == GRADE)

"""Where the web server listens, and the links to its pages."""

import re
import secrets
import socket
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import quote, urlsplit

import structlog

from gaia_grpc.common.addresses import is_loopback, is_wildcard, split_address
from gaia_grpc.common.ids import PLAIN_RULE, is_plain_id
from gaia_grpc.errors import ConfigError
from gaia_grpc.web.access import OPERATOR, TEACHER, Tokens
from gaia_grpc.web.prefix import PREFIX, PREFIX_RULE
from gaia_grpc.web.signin.config import DoorsConfig

OWN_TOKEN = "TOKEN"
"""Stands for the token in a person's credentials file."""
_ORIGIN = re.compile(r"https?://(?:[A-Za-z0-9._-]+|\[[0-9A-Fa-f:.]+\])(?::\d{1,5})?")

log: structlog.typing.FilteringBoundLogger = structlog.get_logger("gaia.web")


@dataclass(frozen=True, slots=True)
class WebConfig:
    """All that `gaia web` is told."""

    cluster: Sequence[str]
    """Client addresses of peers."""
    listen: str
    also: Sequence[str] = ()
    """Origins of other web processes, such as `http://10.0.0.12:8080`."""
    certificate: tuple[Path, Path] | None = None
    """Files with the certificate and its key; without them the pages speak no TLS."""
    insecure: bool = False
    """Whether the pages may listen beyond loopback without TLS, as behind a proxy."""
    cells: Sequence[str] = ()
    """Names of other cells that the pages show too."""
    pass_key: str = field(default_factory=secrets.token_urlsafe, repr=False)
    """Seals the passes, and the state of sign-ins."""
    doors: DoorsConfig = field(default_factory=DoorsConfig)
    room: str = ""
    """Origin at which the devices of a room reach the pages of `gaia up --room`."""

    @property
    def students_base(self) -> str:
        """Where students reach the pages; empty if only a teacher's browser can tell."""
        return self.doors.public_url or self.room


def check_listen(text: str) -> str:
    """Returns the address. Raises `ConfigError` if it is malformed."""
    try:
        split_address(text)
    except ConfigError as error:
        raise ConfigError(f"--listen: {error}") from error
    return text


def parse_cells(text: str, *, secure: bool) -> tuple[str, ...]:
    """Returns the names in "CELL,CELL". Raises `ConfigError`."""
    names = tuple(sorted({each.strip() for each in text.split(",")} - {""}))
    for name in names:
        if not is_plain_id(name):
            raise ConfigError(f"--with-cells: the name {name!r} {PLAIN_RULE}")
    if names and secure:
        raise ConfigError(
            "--with-cells: a token is valid in one secure cell only; start `gaia web` for each"
        )
    return names


def parse_origins(option: str, text: str) -> tuple[str, ...]:
    """Returns the origins in "URL,URL". Raises `ConfigError`, which names the option."""
    found: dict[str, None] = {}
    for part in filter(None, (each.strip().rstrip("/") for each in text.split(","))):
        if not _ORIGIN.fullmatch(part):
            raise ConfigError(f"{option}: {part!r} is not http(s)://HOST[:PORT]")
        found[part] = None
    return tuple(found)


def parse_base(option: str, text: str) -> str:
    """Returns the first address of the pages in "URL,URL". Raises `ConfigError`."""
    base = text.strip(", ").partition(",")[0].strip().rstrip("/")
    if not re.fullmatch(_ORIGIN.pattern + PREFIX.pattern, base):
        raise ConfigError(f"{option}: {base!r} is not http(s)://HOST[:PORT][/PATH]; {PREFIX_RULE}")
    return base


async def check_exposure(config: WebConfig) -> None:
    """Raises `ConfigError` if people would send tokens in plain text, and no option says so.

    An unknown name is an `OSError`.
    """
    if config.certificate or config.insecure or await is_loopback(config.listen):
        return
    if not config.room:
        raise ConfigError(
            f"others would send their tokens to {config.listen} in plain text: add --tls-cert FILE "
            "--tls-key FILE, or --insecure if a proxy in front adds TLS or the network is yours "
            "alone"
        )
    log.warning(
        "no_tls",
        address=config.listen,
        meaning="tokens and students' data travel in plain text; --tls-cert and --tls-key add TLS",
    )


def link_lines(listen: str, tokens: Tokens, scheme: str = "http") -> list[str]:
    """Returns the links to print, with the tokens of an open cluster.

    In a secure cluster each person has the own one, which `OWN_TOKEN` stands for.
    """
    host, port = split_address(listen)
    if is_wildcard(listen):
        host = socket.gethostname()
    base = f"{scheme}://[{host}]:{port}" if ":" in host else f"{scheme}://{host}:{port}"
    lines = [
        f"teachers  {page_link(base, TEACHER, tokens.teacher)}",
        f"operators  {page_link(base, OPERATOR, tokens.operator)}",
    ]
    if tokens.app:
        lines.append(f"apps  {base}  token {tokens.app}")
    if tokens.teacher == OWN_TOKEN:
        add = f"gaia access add NAME --role teacher --link --pages {base}"
        lines.append(f"{OWN_TOKEN} is the one of whoever looks: `{add}` prints a teacher's link")
    return lines


def page_link(base: str, role: str, token: str) -> str:
    """Returns the link to the page of a role.

    The token stands behind `#`, so that browsers send it to no server, and no log has it.
    """
    return f"{base}{'/cluster' if role == OPERATOR else '/'}#{quote(token, safe='+/=')}"


def netloc(url: str) -> str:
    """Returns host and port of a URL in lower case, without the port that its scheme implies."""
    parts = urlsplit(url)
    usual = {"http": ":80", "https": ":443", "ws": ":80", "wss": ":443"}.get(parts.scheme, "")
    return parts.netloc.lower().removesuffix(usual) if usual else parts.netloc.lower()

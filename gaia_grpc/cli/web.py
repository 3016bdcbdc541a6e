"""`gaia web`: the pages for teachers and operators, and the doors for apps."""

import secrets
from dataclasses import replace
from importlib.util import find_spec
from pathlib import Path
from typing import Annotated

import structlog
import typer

from gaia_grpc.cli.connect import require_matching_tls
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, parse_cluster, run_async
from gaia_grpc.cli.secure.secret_output import print_or_withhold
from gaia_grpc.common.credentials import find_credentials
from gaia_grpc.common.logs import configure_logs
from gaia_grpc.errors import ConfigError, StartupError
lazy from gaia_grpc.web.access import PASS_KEY, Tokens, derive, load_tokens
lazy from gaia_grpc.web.config import (
    OWN_TOKEN,
    WebConfig,
    check_listen,
    link_lines,
    parse_cells,
    parse_origins,
)
lazy from gaia_grpc.web.server import serve
lazy from gaia_grpc.web.signin.config import DoorsConfig, load_doors

MISSING_EXTRA = "web pages need more packages: pip install 'gaia-grpc[web]'"

Listen = Annotated[
    str,
    typer.Option("--listen", metavar="HOST:PORT", help="Address on which the web server listens."),
]
SecretFile = Annotated[
    Path,
    typer.Option(
        "--secret-file",
        metavar="FILE",
        help="File with the access tokens and the key for browser tokens (passes). All web "
        "processes need the same file. It is created if it is missing.",
    ),
]
Also = Annotated[
    str,
    typer.Option(
        "--also",
        metavar="URL,...",
        help="URLs of other web processes, to which open pages fail over.",
    ),
]
WithCells = Annotated[
    str,
    typer.Option(
        "--with-cells",
        envvar="GAIA_WEB_CELLS",
        metavar="CELL,...",
        help="Other cells in which the same teachers have classes.",
    ),
]
TlsCert = Annotated[
    Path | None,
    typer.Option("--tls-cert", metavar="FILE", help="TLS certificate of the web pages."),
]
TlsKey = Annotated[
    Path | None, typer.Option("--tls-key", metavar="FILE", help="Private key of that certificate.")
]
Insecure = Annotated[
    bool,
    typer.Option(
        "--insecure", help="A reverse proxy terminates TLS, or the network is yours alone."
    ),
]
Doors = Annotated[
    Path | None,
    typer.Option(
        "--doors", metavar="FILE", help="TOML file for names, sign-in and launches from an LMS."
    ),
]
Room = Annotated[
    str,
    typer.Option(
        "--room",
        metavar="URL",
        help="URL at which the local network reaches the pages without TLS. Other machines "
        "may use only students' and teachers' tokens.",
    ),
]


def web(
    cluster: ClusterOption = DEFAULT_CLUSTER,
    listen: Listen = "127.0.0.1:8080",
    secret_file: SecretFile = Path(".gaia/web-tokens.json"),
    also: Also = "",
    tls_cert: TlsCert = None,
    tls_key: TlsKey = None,
    insecure: Insecure = False,
    with_cells: WithCells = "",
    doors: Doors = None,
    room: Room = "",
) -> None:
    """Serve the web pages and the HTTP API until Ctrl-C."""
    if bool(tls_cert) != bool(tls_key):
        raise ConfigError("--tls-cert and --tls-key belong together")
    config = WebConfig(
        tuple(parse_cluster(cluster)),
        check_listen(listen),
        parse_origins("--also", also),
        (tls_cert, tls_key) if tls_cert and tls_key else None,
        insecure,
        parse_cells(with_cells, secure=find_credentials(None) is not None),
        doors=_doors(doors, secret_file, secure=find_credentials(None) is not None),
        room=next(iter(parse_origins("--room", room)), ""),
    )
    if not has_extra():
        raise StartupError(MISSING_EXTRA)

    # With a credentials file the cluster is secure, and knows the token of each visitor itself.
    own = find_credentials(None)
    tokens = None if own else load_tokens(secret_file)

    def announce(address: str) -> None:
        scheme = "https" if config.certificate else "http"
        links = "\n".join(link_lines(address, tokens or Tokens(OWN_TOKEN, OWN_TOKEN), scheme))
        if tokens is None:
            print(links)
        else:
            print_or_withhold(links, f"the links' tokens are in {secret_file}")
        if config.doors.provider:
            print(f"sign-in  {config.doors.public_url}/signin")
        print("ready; Ctrl-C stops the pages", flush=True)

    # Without this the pages would only say that no peer answers.
    require_matching_tls(config.cluster)
    configure_logs("warning", "text")
    pass_key = tokens.pass_key if tokens else _pass_key(secret_file, own.token if own else "")
    run_async(serve(replace(config, pass_key=pass_key), tokens, announce), busy=True)


def _doors(file: Path | None, secret_file: Path, *, secure: bool) -> DoorsConfig:
    doors = DoorsConfig() if file is None else load_doors(file, secret_file.parent)
    if doors.signs_in and not secure:
        raise ConfigError(
            "--doors: sign-in and LTI need a secure cluster and --credentials of a door; an open "
            "cluster can have only names"
        )
    return doors


def _pass_key(secret_file: Path, own_token: str) -> str:
    """Returns the key of the passes of a secure cluster, whose pages need no secret file."""
    try:
        return load_tokens(secret_file).pass_key
    except (ConfigError, OSError) as error:
        structlog.get_logger("gaia.web").warning(
            "no_secret_file",
            error=str(error),
            meaning=(
                "browser passes work only at web processes with this token, and become "
                "invalid when it changes"
            ),
        )
        return derive(own_token or secrets.token_urlsafe(), PASS_KEY)


def has_extra() -> bool:
    """Returns whether the packages of the extra `web` are installed. Does not load them."""
    names = ("connectrpc", "httptools", "httpx", "joserfc", "starlette", "uvicorn", "websockets")
    return all(find_spec(name) for name in names)

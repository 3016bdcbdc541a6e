"""Options that several commands share, and functions that read their values."""

import os
from collections.abc import Callable, Coroutine, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated, Any
lazy import asyncio

import typer

from gaia_grpc.common.addresses import LOCAL_PEERS, parse_targets
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.choice import VARIABLE as TRANSPORT
from gaia_grpc.http2.choice import choose_transport
lazy from gaia_grpc.common.event_loop import new_busy_event_loop, new_event_loop

DEFAULT_CLUSTER = LOCAL_PEERS

ClusterOption = Annotated[
    str,
    typer.Option(
        "--cluster",
        envvar="GAIA_CLUSTER",
        metavar="HOST:PORT,...",
        help="Client addresses of the peers, separated by commas.",
    ),
]
OwnClusterOption = Annotated[
    str,
    typer.Option(
        "--cluster",
        envvar="GAIA_CLUSTER",
        metavar="HOST:PORT,...",
        help="Use this cluster. Without it, three new peers are started, and deleted at the end.",
    ),
]
CellsOption = Annotated[
    Path | None,
    typer.Option(
        "--cells",
        metavar="FILE",
        help="A cells file, which lists each cluster and your credentials for it.",
    ),
]
TransportOption = Annotated[
    str | None,
    typer.Option(
        "--transport",
        metavar="NAME",
        help="Implementation of gRPC for both ports: grpcio or nghttp2. The default, auto, is "
        "grpcio for clients, and nghttp2 between peers if it is installed.",
    ),
]
TimelineOption = Annotated[
    str,
    typer.Option("--timeline", help="Use the data of this demo or replay instead of live data."),
]
SettingsOption = Annotated[
    list[str] | None,
    typer.Option("--set", metavar="KEY=VALUE", help="Setting of a new cluster; repeatable."),
]
JsonOption = Annotated[bool, typer.Option("--json", help="Print JSON instead of a table.")]
TimeoutOption = Annotated[float, typer.Option("--timeout", min=0.1, help="Seconds to wait.")]
LimitOption = Annotated[
    int, typer.Option("--limit", min=1, help="Print at most this many records.")
]
CountOption = Annotated[
    int | None, typer.Option("--count", min=1, help="Stop after this many records.")
]


def use_transport(context: typer.Context, name: str | None) -> None:
    """Chooses the transport of this command's clients, and of all processes that it starts.

    Raises `ConfigError`, also if GAIA_TRANSPORT names one that can't be used.
    """
    choose_transport(name and name.lower(), "--transport")
    if name is not None:
        context.with_resource(restoring(TRANSPORT))
        os.environ[TRANSPORT] = name.lower()


@contextmanager
def restoring(variable: str) -> Iterator[None]:
    """Gives an environment variable its value back at the end."""
    before = os.environ.get(variable)
    try:
        yield
    finally:
        os.environ.pop(variable, None)
        if before is not None:
            os.environ[variable] = before


def walk_commands(command: Any, path: str = "") -> Iterator[tuple[str, Any]]:
    """Yields a command and all below it, each with its words, like `tasks policy put`."""
    yield path, command
    for name, below in getattr(command, "commands", {}).items():
        yield from walk_commands(below, f"{path} {name}".lstrip())


def add_beside_cluster(command: Any, pattern: Callable[..., None]) -> None:
    """Adds the options of `pattern` to all commands below `command` that have `--cluster`."""
    app = typer.Typer(add_completion=False)
    app.command()(pattern)
    options = typer.main.get_command(app).params
    for _, each in walk_commands(command):
        if any(known.name == "cluster" for known in each.params):
            each.params.extend(options)


def parse_cluster(text: str) -> list[str]:
    """Returns the client addresses of `--cluster`. Raises `ConfigError`, which names the option."""
    try:
        return list(parse_targets(text))
    except ConfigError as error:
        raise ConfigError(f"--cluster: {error}") from error


def parse_pairs(option: str, values: Iterable[str]) -> list[tuple[str, str]]:
    """Returns (key, value) of each KEY=VALUE.

    Raises `ConfigError` if a part is missing, or if a key is given twice.
    """
    pairs: dict[str, str] = {}
    for text in values:
        key, equals, value = text.partition("=")
        if not equals or not key.strip() or not value.strip():
            raise ConfigError(f"{option}: {text!r} is not KEY=VALUE")
        if key.strip() in pairs:
            raise ConfigError(f"{option}: {key.strip()} is given twice")
        pairs[key.strip()] = value.strip()
    return list(pairs.items())


def run_async[Result](main: Coroutine[Any, Any, Result], *, busy: bool = False) -> Result:
    """Runs `main` on a new event loop, that of uvloop if it is installed.

    `busy` is for a command that makes thousands of calls a second, all on this loop.
    """
    with asyncio.Runner(loop_factory=new_busy_event_loop if busy else new_event_loop) as runner:
        return runner.run(main)

"""`--credentials FILE`, which each command has that can use a running cluster.

It sets GAIA_CREDENTIALS for the time of the command. The SDK reads that variable, also in the
processes that the command starts.
"""

import os
from contextlib import AbstractContextManager
from typing import Annotated, Any

import typer

from gaia_grpc.cli.options import add_beside_cluster, restoring
from gaia_grpc.common.credentials import VARIABLE
lazy from gaia_grpc.common.credentials import find_credentials


def _take(context: typer.Context, file: str | None) -> None:
    """Notes the file; its addresses are the default of `--cluster`."""
    if file is not None:
        os.environ[VARIABLE] = file
    [cluster] = [option for option in context.command.params if option.name == "cluster"]
    starts_peers = not cluster.default  # without --cluster, as `gaia demo` does
    if file or (os.environ.get(VARIABLE) and not starts_peers):
        found = find_credentials(None)
        if found is not None:
            context.default_map = {"cluster": ",".join(found.addresses)}


def _pattern(
    credentials: Annotated[
        str | None,
        typer.Option(
            "--credentials",
            metavar="FILE",
            help="Your credentials file for a secure cluster.",
            callback=_take,
            expose_value=False,
            is_eager=True,
        ),
    ] = None,
) -> None:
    """Has the option that `add_option` copies."""


def add_option(command: Any) -> Any:
    """Adds `--credentials` to all commands below `command` that have `--cluster`."""
    add_beside_cluster(command, _pattern)
    return command


def use_none() -> None:
    """Forgets the credentials, for a command that starts an open cluster of its own."""
    os.environ.pop(VARIABLE, None)


def restored() -> AbstractContextManager[None]:
    """Gives GAIA_CREDENTIALS its value back at the end."""
    return restoring(VARIABLE)

"""`--school ID`, for the commands that concern the data of a school.

The others concern a cluster. They ignore GAIA_SCHOOL, so that it never chooses whose peers or
settings are changed.
"""

from __future__ import annotations

from contextvars import ContextVar
from typing import Annotated, Any

import typer

from gaia_grpc.cli.options import add_beside_cluster

SCHOOL: ContextVar[str | None] = ContextVar("school", default=None)
"""That of the running command."""


def _take(school_id: str | None) -> None:
    SCHOOL.set(school_id or None)


def _pattern(
    school: Annotated[
        str | None,
        typer.Option(
            "--school",
            envvar="GAIA_SCHOOL",
            metavar="ID",
            help="Use the cluster that serves this school, and hide other schools' classrooms.",
            callback=_take,
            expose_value=False,
        ),
    ] = None,
) -> None:
    """Has the option that `add_option` copies."""


def add_option(command: Any) -> None:
    """Adds `--school` to a command and all below it."""
    add_beside_cluster(command, _pattern)

"""`--school ID`, for the commands that concern the data of a school.

The others concern a cluster. They ignore GAIA_SCHOOL, so that it never chooses whose peers or
settings are changed.
"""

from collections.abc import Callable
from contextvars import ContextVar
from functools import wraps
from typing import Annotated, Any

import typer

from gaia_grpc.cli.options import add_beside_cluster, walk_commands
from gaia_grpc.cli.output import print_note

SCHOOL: ContextVar[str | None] = ContextVar("school", default=None)
"""That of the running command."""
SHARED_CHANGES = {
    "locks release": "locks",
    "tasks ask": "the ids of tasks",
    "tasks policy delete": "task policies",
    "tasks policy put": "task policies",
    "tasks signal": "the ids of tasks",
    "worker": "workers",
}
"""The commands that affect all schools of a cell, and what the schools share."""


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
    for path, each in walk_commands(command, command.name):
        if path in SHARED_CHANGES:
            each.callback = _with_note(each.callback, SHARED_CHANGES[path])


def note_shared(shared: str) -> None:
    if school := SCHOOL.get():
        print_note(f"this applies to all schools in the cell of {school}: they share {shared}")


def _with_note(callback: Callable[..., object], shared: str) -> Callable[..., object]:
    @wraps(callback)
    def run(**options: object) -> object:
        note_shared(shared)
        return callback(**options)

    return run

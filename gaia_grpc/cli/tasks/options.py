"""The options that describe a new task, for `gaia tasks enqueue` and `gaia schedules put`."""

from typing import Annotated

import typer

from gaia_grpc.errors import ConfigError

Payload = Annotated[str, typer.Option("--payload", help="Input of the task.")]
Affinity = Annotated[str, typer.Option("--affinity", help="Prefer workers with this specialty.")]
Priority = Annotated[
    int, typer.Option("--priority", help="Tasks with a higher priority are claimed first.")
]
Deadline = Annotated[
    str | None, typer.Option("--deadline", help="Fail if it is not done in time, e.g. 10m.")
]
Retries = Annotated[
    int | None, typer.Option("--max-retries", help="Retries before it fails permanently.")
]
FairKey = Annotated[str, typer.Option("--fair-key", help="Tasks with different keys take turns.")]
Account = Annotated[str, typer.Option("--account", help="Account whose budget is charged.")]
Student = Annotated[
    str | None,
    typer.Option("--student", help="The student whose data it holds, and with whom it is deleted."),
]


def student_id_of(student: str | None) -> str:
    if student == "":  # with an unset shell variable, the task would outlive its student
        raise ConfigError("--student is empty: fill it in, or leave it out")
    return student or ""

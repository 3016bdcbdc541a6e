"""The options that describe a new task, for `gaia tasks enqueue` and `gaia schedules put`."""

from typing import Annotated

import typer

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

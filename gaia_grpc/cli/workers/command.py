"""`gaia worker`: runs a grader or a module of the user's, or judges a grader."""

from pathlib import Path
from typing import Annotated

import typer

from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.encoding_option import EncodingOption
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, run_async
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.cli.workers import choices
lazy from gaia_grpc.cli.workers.evaluate import evaluate, read_marks
lazy from gaia_grpc.cli.workers.running import Session, run_grader, run_module

EVALUATE = "evaluate"
FOR_MODELS = (
    "price", "base_url", "key_file", "proxy", "call_timeout", "max_tokens", "reasoning", "trust",
    "answers",
)  # fmt: skip
FOR_SESSIONS = ("name", "specialty", "limit", "estimate", "grace", "trust")
FOR_EVALUATE = ("answers", "json_output", "classrooms", "encoding")

Target = Annotated[
    str | None,
    typer.Argument(
        metavar="[MODULE | evaluate]", help="A module or file with setup, or MODULE:APP."
    ),
]
Folder = Annotated[
    Path | None,
    typer.Argument(metavar="[FOLDER]", help="For evaluate: a folder with marked answers."),
]
Model = Annotated[
    str | None,
    typer.Option(metavar="API:NAME", help="Grade with anthropic:NAME or openai:NAME."),
]
Price = Annotated[
    str | None,
    typer.Option(
        metavar="IN,OUT", help="Price of a million input and output tokens, such as 1.00,5.00."
    ),
]
BaseUrl = Annotated[str | None, typer.Option(metavar="URL", help="Address of the model's API.")]
KeyFile = Annotated[
    Path | None,
    typer.Option(
        metavar="FILE",
        help="File with the API key; by default ANTHROPIC_API_KEY or OPENAI_API_KEY is used.",
    ),
]
Proxy = Annotated[
    str | None, typer.Option(metavar="URL", help="Proxy for the model; HTTPS_PROXY is not used.")
]
CallTimeout = Annotated[
    str | None,
    typer.Option(metavar="DURATION", help="Timeout of a call to the model; by default 60s."),
]
MaxTokens = Annotated[
    int | None,
    typer.Option(
        min=1, max=100_000, help="Maximum output tokens, including reasoning; by default 2048."
    ),
]
Reasoning = Annotated[
    str | None,
    typer.Option(metavar="EFFORT", help="How much the model thinks, such as none or low."),
]
Trust = Annotated[
    bool, typer.Option("--trust", help="Apply the model's marks without a teacher's confirmation.")
]
Name = Annotated[
    str | None,
    typer.Option(help="Name of the session; the default includes the host and process id."),
]
Concurrency = Annotated[
    int | None,
    typer.Option(
        min=1,
        max=1_000,
        help="Number of concurrent tasks; by default 4 for a grader, and 1 for a module.",
    ),
]
Specialty = Annotated[
    str | None, typer.Option(help="The worker's specialty. It prefers tasks with this affinity.")
]
Limit = Annotated[
    str | None,
    typer.Option(
        metavar="NAME", help="Name of the rate limit that it shares; by default the --model."
    ),
]
Estimate = Annotated[
    str | None,
    typer.Option(metavar="IN,OUT,COST", help="Typical tokens of a task, and its highest cost."),
]
Grace = Annotated[
    str | None,
    typer.Option(metavar="DURATION", help="Time for tasks after SIGTERM: 30s, in Kubernetes 20s."),
]
Answers = Annotated[
    int | None,
    typer.Option(min=1, help="For evaluate --model: answers of each corpus; by default 200."),
]
Classrooms = Annotated[
    list[str] | None,
    typer.Option(
        "--classroom",
        help="For evaluate: use the teachers' marks in this classroom instead of a folder.",
    ),
]


def worker(
    context: typer.Context,
    target: Target = None,
    folder: Folder = None,
    model: Model = None,
    price: Price = None,
    base_url: BaseUrl = None,
    key_file: KeyFile = None,
    proxy: Proxy = None,
    call_timeout: CallTimeout = None,
    max_tokens: MaxTokens = None,
    reasoning: Reasoning = None,
    trust: Trust = False,
    name: Name = None,
    concurrency: Concurrency = None,
    specialty: Specialty = None,
    limit: Limit = None,
    estimate: Estimate = None,
    grace: Grace = None,
    answers: Answers = None,
    classrooms: Classrooms = None,
    encoding: EncodingOption = "",
    json_output: JsonOption = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
) -> None:
    """Run a grader or a module of your own until SIGTERM or Ctrl-C.

    \b
    gaia worker                   the embedded grader, which needs no key
    gaia worker --model API:NAME  a language model as the grader
    gaia worker myapp.tasks:app   runs the typed tasks of an App
    gaia worker myapp.tasks       imports the module and calls its setup(worker)
    gaia worker evaluate FOLDER   compares a grader with marks of people; or --classroom 5b
    """
    _refuse_misfits(context, target, folder)
    chosen = None
    if model is not None:
        chosen = choices.model(
            model, price, base_url, key_file, proxy, call_timeout, max_tokens, reasoning
        )
    if target == EVALUATE:
        exercises = read_marks(folder, cluster, classrooms or (), encoding)
        evaluate(exercises, chosen, answers, concurrency, json_output=json_output)
        return

    usage, grace_time = choices.estimate(estimate), parse_duration("--grace", grace)
    session = Session(cluster, name, concurrency, specialty, limit, usage, grace_time)
    note = "" if chosen is None else choices.budget_note(chosen, session.estimate)
    if target:
        run_module(session, target)
    else:
        run_async(run_grader(session, chosen, trust=trust, budget_note=note))


def _refuse_misfits(context: typer.Context, target: str | None, folder: Path | None) -> None:
    """Raises `ConfigError` for arguments that would have no effect."""
    if target == EVALUATE and (folder is None) != bool(context.params["classrooms"]):
        raise ConfigError(
            "name the folder with the marked answers, or classrooms: gaia worker evaluate FOLDER, "
            "or gaia worker evaluate --classroom 5b"
        )
    if target != EVALUATE and folder is not None:
        raise ConfigError(f"a worker runs one module: import {folder} in {target}")
    rules = (
        (target == EVALUATE, FOR_SESSIONS, "is not for evaluate"),
        (target != EVALUATE, FOR_EVALUATE, "is only for evaluate"),
        (target not in (None, EVALUATE), ("model",), "is for a grader, not for a module"),
        (context.params["model"] is None, FOR_MODELS, "needs --model"),
    )
    for holds, names, why in rules:
        for option in context.command.params:
            given = context.params.get(option.name or "") not in (None, False, "", (), [])
            if holds and option.name in names and given:
                raise ConfigError(f"{option.opts[0]} {why}")

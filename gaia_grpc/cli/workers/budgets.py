"""`gaia budgets`: caps on what the tasks of an account may cost."""

from decimal import Decimal, InvalidOperation
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.durations import duration_text, parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption
from gaia_grpc.cli.output import (
    LOG_TIME,
    ListByDefault,
    money_text,
    print_page,
    print_result,
    print_row,
    time_text,
)
from gaia_grpc.common.usage_bounds import MICROS, MOST_BUDGETS, MOST_CAP_MICROS
from gaia_grpc.errors import ConfigError

app = typer.Typer(cls=ListByDefault)

AccountArgument = Annotated[str, typer.Argument(metavar="ACCOUNT")]
COLUMNS = ("ACCOUNT", "CAP", "SPENT", "RESERVED", "REFUSED", "PER", f"RENEWS ({LOG_TIME}, UTC)")
NEVER = "never"


@app.command("list")
def list_budgets(
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the budgets by account, with what they have spent in this period."""
    found = _read(cluster, limit)
    print_page(found, json_output, COLUMNS, map(_cells, found.budgets), "no budgets")


@app.command("set")
def set_budget(
    account: AccountArgument,
    cap: Annotated[str, typer.Argument(metavar="CAP")],
    per: Annotated[
        str | None,
        typer.Option("--per", help=f"Period after which it renews, e.g. 30d; or {NEVER}."),
    ] = None,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create or change the budget of an account, usually a school.

    CAP is an amount, such as 20 or 0.50, in the currency in which the workers report costs. An
    existing budget keeps its spent amount, and keeps its period unless you give --per. A new
    budget without --per never resets.
    """
    cap_micros = _micros("CAP", cap)
    period = None if per == NEVER else parse_duration("--per", per)
    if per is None:
        for known in _read(cluster, MOST_BUDGETS).budgets:
            if known.account == account and known.HasField("period"):
                period = known.period
    budget = task_pb2.Budget(account=account, cap_micros=cap_micros, period=period)
    request = task_pb2.PutBudgetRequest(budget=budget)
    put = ask(cluster, lambda peer: peer.tasks.PutBudget, request).budget
    print_row(put, json_output, COLUMNS, _cells(put))


@app.command("correct")
def correct_budget(
    account: AccountArgument,
    spent: Annotated[str, typer.Argument(metavar="SPENT")],
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Correct what an account has spent in this period, for example from the provider's bill.

    SPENT is money, such as 3.20. The cap, the period and the reserved money stay as they are.
    """
    request = task_pb2.CorrectBudgetRequest(account=account, spent_micros=_micros("SPENT", spent))
    corrected = ask(cluster, lambda peer: peer.tasks.CorrectBudget, request).budget
    print_row(corrected, json_output, COLUMNS, _cells(corrected))


@app.command("remove")
def remove_budget(
    account: AccountArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Remove the budget of an account, so that its tasks may cost anything."""
    request = task_pb2.DeleteBudgetRequest(account=account)
    removed = ask(cluster, lambda peer: peer.tasks.DeleteBudget, request).budget
    print_result(removed, json_output, f"{removed.account} has no budget now")


def _micros(name: str, text: str) -> int:
    """Returns the millionths of an argument. Raises `ConfigError`."""
    most = MOST_CAP_MICROS // MICROS
    try:
        if 0 <= (cap := Decimal(text)) <= most:
            return int(cap * MICROS)
    except InvalidOperation:  # also raised by comparing NaN
        pass
    raise ConfigError(f"{name}: {text!r} is no number from 0 to {most}; write it like 20 or 0.50")


def _read(cluster: str, most: int) -> task_pb2.ListBudgetsResponse:
    request = task_pb2.ListBudgetsRequest()
    return ask_all(cluster, lambda peer: peer.tasks.ListBudgets, request, "budgets", most)


def _cells(budget: task_pb2.Budget) -> tuple[object, ...]:
    status = budget.status
    return (
        budget.account,
        money_text(budget.cap_micros),
        money_text(status.spent_micros),
        money_text(status.reserved_micros),
        status.refused_claims,
        duration_text(budget.period) if budget.HasField("period") else "-",
        time_text(status.end_time),
    )

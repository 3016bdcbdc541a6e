"""`make bench`: measures this machine and compares the figures with their targets."""

import sys
from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from gaia_grpc.cli.main import run_program
from gaia_grpc.cli.options import JsonOption, TransportOption, run_async, use_transport
from gaia_grpc.cli.output import print_table
from gaia_grpc.cli.secure.credentials import use_none
from tools.benchmarks import interpreter
from tools.benchmarks.run import number, run_benchmarks, verdict, write_report


def _tell(name: str) -> None:
    print(f"measuring {name} ...", file=sys.stderr, flush=True)


OnlyOption = Annotated[
    list[str] | None, typer.Option("--only", help="Run only this case; repeatable.")
]
FloodOption = Annotated[
    int,
    typer.Option("--flood-seconds", min=1, metavar="N", help="Length of each flood of `overload`."),
]


def bench(
    context: typer.Context,
    only: OnlyOption = None,
    out: Annotated[
        Path, typer.Option("--out", metavar="DIR", help="Directory of the report.")
    ] = Path("report"),
    quick: Annotated[
        bool,
        typer.Option(
            "--quick", help="Run each case briefly as a test; the results are not meaningful."
        ),
    ] = False,
    flood_s: FloodOption = 60,
    json_output: JsonOption = False,
    transport: TransportOption = None,
) -> int:
    """Measure speed and memory, and write a report.

    Each run starts its own clusters of three peers.
    """
    use_none()
    use_transport(context, transport)
    run = run_benchmarks(only or [], quick=quick, tell=_tell, flood_s=flood_s)
    report = run_async(run, busy=True)
    page, data = write_report(report, out)
    if json_output:
        print(data.read_text(encoding="utf-8"), end="")
        return 1 if report.failed else 0
    print_table(
        ("WHAT", "MEASURED", "P50", "TARGET", "GOAL", ""),
        (
            (
                each.name,
                number(each.value, each.unit),
                number(each.p50),
                number(each.guide),
                number(each.first),
                verdict(each),
            )
            for each in report.figures
        ),
        "no figures",
    )
    if report.profile:
        print()
        print_table(
            ("CPU TIME OF THE LEADER", "SHARE"),
            ((part, f"{share:.0%}") for part, share in report.profile),
            "",
        )
    if not interpreter.is_optimised():
        print(f"note: {interpreter.SLOW}")
    for line in report.left_out:
        print(f"left out: {line}")
    print(f"report: {page}, {data}")
    for line in report.failed:
        print(f"error: {line}", file=sys.stderr)
    return 1 if report.failed else 0


def main(arguments: Sequence[str]) -> int:
    """Returns 1 if a case has failed, and 2 for wrong arguments."""
    app = typer.Typer(add_completion=False, rich_markup_mode=None, pretty_exceptions_enable=False)
    app.command()(bench)
    make = partial(typer.main.get_command, app)
    return run_program("python -m tools.benchmarks", make, arguments)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

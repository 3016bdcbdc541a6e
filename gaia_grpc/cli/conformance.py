"""`gaia conformance`: tests programs in any language against faults of the peers."""

import sys
import tempfile
from pathlib import Path
from typing import Annotated, Any

import typer

from gaia_grpc.cli.options import JsonOption, TransportOption, use_transport
from gaia_grpc.cli.output import print_plain_json, print_table, printable
from gaia_grpc.cli.secure.credentials import use_none
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.testing._conformance import _run
lazy from gaia_grpc.testing._conformance._programs import RULES, SENDER, SUBSCRIBER, WORKER, Program


def _command(role: str) -> Any:
    return typer.Option(f"--{role}", metavar="COMMAND", help=f"Starts a {role}; may be repeated.")


def _also(fault: str, what: str) -> Any:
    return typer.Option(f"--{fault}", help=f"Also test with {what}.")


def conformance(
    context: typer.Context,
    workers: Annotated[list[str] | None, _command("worker")] = None,
    subscribers: Annotated[list[str] | None, _command("subscriber")] = None,
    senders: Annotated[list[str] | None, _command("sender")] = None,
    only: Annotated[
        list[str] | None,
        typer.Option("--only", metavar="FAULT", help="Inject only this fault; repeatable."),
    ] = None,
    json_output: JsonOption = False,
    transport: TransportOption = None,
    slow_line: Annotated[bool, _also("slow-line", "a payload of 3 MiB over 1 Mbit/s")] = False,
    balanced: Annotated[
        bool, typer.Option("--balanced", help="Connect the programs through a load balancer.")
    ] = False,
    no_route: Annotated[bool, _also("no-route", "a proxy that responds with 404")] = False,
    slow_upload: Annotated[bool, _also("slow-upload", "a result of 900 kB over 1 Mbit/s")] = False,
    error_texts: Annotated[bool, _also("error-texts", "long and unprintable error texts")] = False,
    refuse_result: Annotated[bool, _also("refuse-result", "a result that is too large")] = False,
    freeze_busy: Annotated[bool, _also("freeze-busy", "large results for a frozen peer")] = False,
    renew_token: Annotated[bool, _also("renew-token", "TLS, and a token that changes")] = False,
    single_address: Annotated[bool, _also("single-address", "only one peer's address")] = False,
) -> int:
    """Test your gRPC programs against faults of three peers.

    It starts a cluster of its own, and takes about 3 minutes. docs/apps/conformance.md says what
    each program must do.
    """
    use_none()
    use_transport(context, transport)
    roles = {WORKER: workers, SUBSCRIBER: subscribers, SENDER: senders}
    if not any(roles.values()):
        raise ConfigError("name a program with --worker, --subscriber or --sender")
    with tempfile.TemporaryDirectory(prefix="gaia-conformance-") as folder:
        programs = [
            Program(role, command, f"{role}-{number}", Path(folder))
            for role, commands in roles.items()
            for number, command in enumerate(commands or (), 1)
        ]
        optional = {
            _run.SLOW_LINE: slow_line,
            _run.NO_ROUTE: no_route,
            _run.SLOW_UPLOAD: slow_upload,
            _run.AWKWARD_ERRORS: error_texts,
            _run.REFUSE_RESULT: refuse_result,
            _run.FREEZE_BUSY: freeze_busy,
            _run.RENEW_TOKEN: renew_token,
            _run.SINGLE_ADDRESS: single_address,
        }
        faults = [*(only or _run.FAULTS), *(fault for fault, chosen in optional.items() if chosen)]
        _run.run_test(programs, faults, _tell, balanced=balanced)
        if json_output:
            print_plain_json({"programs": [_described(each) for each in programs]})
        else:
            header = ("PROGRAM", "LONGEST PAUSE", "LOWEST RATE", "RESULT")
            print_table(header, map(_row, programs), "")
        for program in programs:
            _explain(program)
    return int(any(each.broken or each.untested for each in programs))


def _tell(step: str) -> None:
    print(f"{step} ...", file=sys.stderr)


def _described(program: Program) -> dict[str, object]:
    return {
        "role": program.role,
        "command": program.command,
        "pauseSeconds": program.pauses_s,
        "rates": program.rates,
        "brokenRules": program.broken,
        "notTested": program.untested,
    }


def _row(program: Program) -> tuple[str, ...]:
    pauses = [(seconds, fault) for fault, seconds in program.pauses_s.items()]
    return (
        program.command,
        "{:.1f} s in {}".format(*max(pauses)) if pauses else "",
        f"{min(program.rates.values()):.0%}" if program.rates else "",
        _verdict(program),
    )


def _verdict(program: Program) -> str:
    if program.broken:
        return f"broke: {', '.join(program.broken)}"
    return f"not tested: {', '.join(program.untested)}" if program.untested else "passed"


def _explain(program: Program) -> None:
    lines = [
        f'error: `{program.command}` broke the rule "{rule}": {evidence}. {RULES[rule]}'
        for rule, evidence in program.broken.items()
    ]
    if lines:
        lines += [f"  | {line}" for line in program.last_errors()]
    lines += [
        f"error: `{program.command}` was not tested with {fault}: {reason}."
        for fault, reason in program.untested.items()
    ]
    if lines:
        print(*map(printable, lines), sep="\n", file=sys.stderr)

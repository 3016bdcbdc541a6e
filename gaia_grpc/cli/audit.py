"""`gaia audit`: who called what on a secure cluster, from all peers."""

import asyncio
from collections.abc import Mapping
from typing import Annotated

import typer
from gaia.access.v1 import access_pb2

from gaia_grpc.cli.connect import STATUS_TIMEOUT_S, ask_statuses, connect, running_peers
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption, run_async
from gaia_grpc.cli.output import LOG_TIME, print_json, print_note, print_table, time_text
from gaia_grpc.client import Client
from gaia_grpc.common.durations import parse_duration_ms
from gaia_grpc.errors import ConfigError, UnavailableError

PAGE_SIZE = 1_000
TIMEOUT_S = 10.0


def audit(
    since: Annotated[
        str,
        typer.Option("--since", metavar="TIME", help="Show only this last period, e.g. 12h or 7d."),
    ] = "1d",
    principal: Annotated[
        str,
        typer.Option(
            "--principal", metavar="NAME", help="Show only the calls of this person or program."
        ),
    ] = "",
    target: Annotated[
        str,
        typer.Option(
            "--target",
            metavar="KIND:ID",
            help="Show only calls about this subject, e.g. student:ana.",
        ),
    ] = "",
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the audit log: who read or changed what, oldest first.

    Each peer logs the calls that it served.
    """
    try:
        since_ms = parse_duration_ms(since)
    except ValueError as error:
        raise ConfigError(f"--since: {error}") from error
    request = access_pb2.ListAuditEventsRequest(
        page_size=min(PAGE_SIZE, limit), principal_id=principal, target=target
    )
    found, silent = run_async(collect_events(cluster, request, since_ms, limit))
    events = [event for each in found.values() for event in each.events]
    events.sort(key=lambda event: (event.time.ToNanoseconds(), event.node_id))
    answer = access_pb2.ListAuditEventsResponse(events=events[:limit])
    _print_gaps(found, request)
    if json_output:
        print_json(answer)
    else:
        _print(answer)
    if len(events) > limit:
        print_note(f"showing {limit:,}, more exist: --limit N, --since or --target")
    if silent:
        raise UnavailableError(f"not complete: no answer from {', '.join(silent)}")


async def collect_events(
    cluster: str, request: access_pb2.ListAuditEventsRequest, since_ms: int, limit: int
) -> tuple[dict[str, access_pb2.ListAuditEventsResponse], list[str]]:
    """Returns each peer's events by its name, and the addresses of those that did not answer."""
    async with connect(cluster) as client:
        statuses = await ask_statuses(client, STATUS_TIMEOUT_S)
        living = running_peers(statuses)
        # The real time: if log time is ahead, yesterday's lines would seem months old.
        now_ms = max((s.elapsed_ms - s.clock.ahead_ms for s in living.values()), default=0)
        request.start_time.FromMilliseconds(max(now_ms - since_ms, 0))
        found = await asyncio.gather(*(_read(client, each, request, limit) for each in living))
    names = [status.node_id for status in living.values()]
    silent = sorted(address for address, status in statuses.items() if not status)
    return dict(zip(names, found, strict=True)), silent


async def _read(
    client: Client, address: str, wanted: access_pb2.ListAuditEventsRequest, limit: int
) -> access_pb2.ListAuditEventsResponse:
    """Reads one peer until there are more events than the limit."""
    request = access_pb2.ListAuditEventsRequest()
    request.CopyFrom(wanted)
    found = access_pb2.ListAuditEventsResponse()
    while True:
        page = await client.cluster.call_peer(
            address, lambda peer: peer.access.ListAuditEvents, request, TIMEOUT_S
        )
        found.MergeFrom(page)
        if not page.next_page_token or len(found.events) > limit:
            return found
        request.page_token = page.next_page_token


def _print_gaps(
    found: Mapping[str, access_pb2.ListAuditEventsResponse],
    request: access_pb2.ListAuditEventsRequest,
) -> None:
    """Says which calls of the time asked for may be missing, so that silence proves nothing."""
    late = []
    for name, answer in sorted(found.items()):
        if not answer.HasField("oldest_time"):
            late.append(f"{name} has no records")
        elif answer.oldest_time.ToNanoseconds() > request.start_time.ToNanoseconds():
            late.append(f"{name} has records since {time_text(answer.oldest_time)}")
        if answer.dropped_count:
            print_note(f"not complete: {name} could not write {answer.dropped_count:,} records")
    if late:
        print_note(f"{', '.join(late)}; those of removed or replaced peers are not here")


def _about(event: access_pb2.AuditEvent) -> str:
    """Returns the target, and the students in the answer if they are not the target."""
    students = [each for each in event.student_ids if event.target != f"student:{each}"]
    shown = f"student:{students[0]}" if len(students) == 1 else f"{len(students):,} students"
    return ", ".join(filter(None, (event.target, shown if students else ""))) or "-"


def _print(answer: access_pb2.ListAuditEventsResponse) -> None:
    print_table(
        (f"TIME ({LOG_TIME}, UTC)", "PEER", "WHO", "CALL", "ABOUT", "RESULT", "FROM"),
        (
            (
                time_text(event.time),
                event.node_id,
                event.principal_id or "?",
                event.method.rpartition("/")[2],
                _about(event),
                (event.reason or event.code) + (f" x {event.count}" if event.count > 1 else ""),
                event.address,
            )
            for event in answer.events
        ),
        "no audit records",
    )

"""`gaia schools`: which cell serves which school."""

from typing import Annotated

import typer
from gaia.school.v1.school_pb2 import (
    CloseSchoolResponse,
    ListSchoolsRequest,
    PutSchoolResponse,
    School,
)

from gaia_grpc.cli.ask import ask_all, with_client
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    CellsOption,
    ClusterOption,
    JsonOption,
    LimitOption,
)
from gaia_grpc.cli.output import (
    LOG_TIME,
    ListByDefault,
    print_cut_off,
    print_json,
    print_plain_json,
    print_table,
    time_text,
)
from gaia_grpc.cli.schools.move import move_school
from gaia_grpc.cli.schools.roster_import import SameOption
from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError
lazy from gaia_grpc.cli.schools.cells import check_target, door_to, doors_in, doors_known_to

app = typer.Typer(
    help="Assign schools (tenants) to clusters (cells), and move them.",
    cls=ListByDefault,
    rich_markup_mode=None,
)

SchoolId = Annotated[str, typer.Argument(metavar="SCHOOL")]
To = Annotated[
    str, typer.Option("--to", metavar="CELL", help="The cell that serves the school from now on.")
]


@app.command("list")
def list_schools(
    limit: LimitOption = 1_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the schools of this cell (cluster), including those that have left it."""
    request = ListSchoolsRequest()
    found = ask_all(cluster, lambda peer: peer.schools.ListSchools, request, "schools", limit)
    if json_output:
        print_json(found)
        return
    print_table(
        ("SCHOOL", "STATE", f"SINCE ({LOG_TIME}, UTC)"),
        ((each.school_id, _state(each), time_text(each.update_time)) for each in found.schools),
        "this cell has no schools",
    )
    print_cut_off(found, len(found.schools), "")


@app.command()
def put(
    school: SchoolId, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Make this cell serve a school."""
    _print_change(with_client(cluster, lambda client: client.schools.put(school)), json_output)


@app.command()
def close(
    school: SchoolId,
    to: To = "",
    for_good: Annotated[
        bool, typer.Option("--for-good", help="Close the school permanently, without a new cell.")
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Stop serving a school in this cell. Nothing is deleted."""
    if bool(to) == for_good:
        raise ConfigError("say where the school goes: either --to CELL or --for-good")

    async def work(client: Client) -> CloseSchoolResponse:
        if to:
            await check_target(client, to)
        return await client.schools.close(school, to=to)

    _print_change(with_client(cluster, work), json_output)


@app.command()
def find(
    school: SchoolId, cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False
) -> None:
    """Show the cell of a school, and its addresses."""
    cell = with_client(cluster, lambda client: client.schools.find(school))
    if json_output:
        print_json(cell)
        return
    row = (cell.cell_id or "-", "yes" if cell.reachable else "no", ",".join(cell.client_addresses))
    print_table(("CELL", "ANSWERS", "ADDRESSES"), [row], "")


@app.command()
def move(
    school: SchoolId,
    to: To,
    cells: CellsOption = None,
    same_people: SameOption = False,
    leave_unmarked: Annotated[
        bool,
        typer.Option(
            "--leave-unmarked", help="Move although answers have no mark; they never get one."
        ),
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Move a school with its rosters, questions and results from this cell to another one.

    History, alerts, answers and tasks stay here. If the command is interrupted, run it again.
    """

    async def work(client: Client) -> int:
        await check_target(client, to)
        doors = doors_in(cells) if cells else await doors_known_to(client)
        door = door_to(doors, to)
        return await move_school(
            client, school, to, door, same_people=same_people, leave_unmarked=leave_unmarked
        )

    count = with_client(cluster, work)
    if json_output:
        print_plain_json({"schoolId": school, "cellId": to, "classrooms": count})
    else:
        print(f"{school}: moved to {to}; classrooms: {count}")


def _print_change(answer: PutSchoolResponse | CloseSchoolResponse, json_output: bool) -> None:
    if json_output:
        print_json(answer)
    else:
        print(f"{answer.school.school_id}: {_state(answer.school)}")


def _state(school: School) -> str:
    if school.open:
        return "open"
    return f"moved to {school.moved_to_cell_id}" if school.moved_to_cell_id else "closed"

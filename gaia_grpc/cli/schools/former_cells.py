"""Finds a student's records in the cells that the student's school has left."""

from collections.abc import Collection, Iterator
from pathlib import Path

from google.protobuf.message import Message

from gaia_grpc.cli.connect import run_connected
from gaia_grpc.cli.school_option import SCHOOL
from gaia_grpc.cli.schools.cells import Door, door_to, doors_in, doors_known_to
from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.rosters.writer import list_all_classrooms


def check_former_cells(cluster: str, student: str, file: Path | None) -> list[str]:
    """Returns a text for each former cell that holds the student, or may."""
    return run_connected(cluster, lambda client: _check(client, student, file))


async def _check(client: Client, student: str, file: Path | None) -> list[str]:
    if not (cells := await client.schools.cells()):
        return []
    school_id = SCHOOL.get()
    served = [school_id] if school_id else [
        each.school_id async for each in client.schools.list() if not each.moved_to_cell_id
    ]  # fmt: skip
    own = (await client.cluster.status()).cell_id
    found = []
    for cell in cells if served else ():
        moved = {*served}.intersection(cell.former_school_ids)
        if cell.cell_id == own or (cell.cluster_id and not moved):
            continue
        name = f"the cell {cell.cell_id}"
        try:
            doors = doors_in(file) if file else await doors_known_to(client)
            door = door_to(doors, cell.cell_id)
            if await _holds(door, student, served):
                addresses = ",".join(door.addresses)
                place = "its credentials" if door.credentials else f"--cluster {addresses}"
                found.append(
                    f"{name} has records of {student} from before a move: run the command "
                    f"there too, with {place} and without --school"
                )
        except GaiaError as error:
            found.append(f"{name} may have records from before a move: {error.message}")
    return found


async def _holds(door: Door, student: str, served: Collection[str]) -> bool:
    """The id may be that of another child, whose school is still there."""
    async with door.client() as old:
        moved = {each.school_id async for each in old.schools.list() if each.school_id in served}
        if not moved:
            return False
        data = await old.classrooms.export_student_data(student, same_people=True)
        owners = {each.classroom_id: each.school_id for each in await list_all_classrooms(old)}
    schools = {*_values(data, "school_id"), *map(owners.get, _values(data, "classroom_id"))}
    has_records = any(field.is_repeated for field, _ in data.ListFields())
    return has_records and bool(schools & moved or schools <= {"", None})


def _values(message: Message, name: str) -> Iterator[str]:
    """Yields the value of each field with this name, at any depth."""
    for field, value in message.ListFields():
        if field.name == name:
            yield value
        elif field.message_type and not field.message_type.GetOptions().map_entry:
            for each in value if field.is_repeated else [value]:
                yield from _values(each, name)

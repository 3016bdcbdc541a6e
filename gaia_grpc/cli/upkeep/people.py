"""Checks of who reaches whose data: ids that schools share, and doors with needless rights.

Either may be as intended, so each is a warning.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress

from gaia.access.v1.access_pb2 import Principal
from gaia.classroom.v1.classroom_pb2 import Classroom

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.output import counted
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.client import Client
from gaia_grpc.common.ids import SIGNED_IN
from gaia_grpc.errors import FailedPreconditionError, GaiaError, PermissionDeniedError
from gaia_grpc.rosters.overlaps import CONSEQUENCE, describe, find_shared
from gaia_grpc.rosters.writer import list_principals


def check_people(
    addresses: Sequence[str], timeout_s: float, *, has_provider: bool
) -> Iterator[Finding]:
    """Says nothing to a caller who may not read all rosters and principals."""
    try:
        rooms, principals, has_codes = run_async(_read(addresses, timeout_s))
    except PermissionDeniedError:
        return
    except GaiaError as error:
        yield Finding("schools", True, f"not checked: {error.message}", warning=True)
        return
    yield from _check_schools(rooms)
    if not has_provider and not has_codes:
        yield from _check_doors(principals)


async def _read(
    addresses: Sequence[str], timeout_s: float
) -> tuple[list[Classroom], list[Principal], bool]:
    principals = []
    async with connect(addresses, timeout=timeout_s) as client:
        with suppress(FailedPreconditionError):  # an open cluster has none
            principals = await list_principals(client)
        rooms = [each async for each in client.classrooms.list()]
        return rooms, principals, await takes_codes(client)


async def takes_codes(client: Client) -> bool:
    """Returns whether students may join by a code, for which the pages need a door's whole role."""
    settings = (await client.cluster.settings()).settings.settings
    return any((each.name, each.value) == ("classroom.join_codes", "on") for each in settings)


def _check_schools(rooms: Sequence[Classroom]) -> Iterator[Finding]:
    schools = {room.school_id for room in rooms} - {""}
    if shared := find_shared(rooms):
        text = (
            f"they share {counted(len(shared), 'id')}: {describe(shared)}; {CONSEQUENCE}. If they "
            "are different people, import one school with --prefix-ids"
        )
        yield Finding("schools", True, text, warning=True)
    elif len(schools) > 1:
        yield Finding("schools", True, f"{len(schools):,} schools share no teacher or student")


def _check_doors(principals: Sequence[Principal]) -> Iterator[Finding]:
    """A teacher who has signed in without a prefix of any LMS shows that there is a provider."""
    prefixes = tuple(prefix for each in principals for prefix in each.id_prefixes)
    signed_in = [each.teacher_id for each in principals if each.principal_id.startswith(SIGNED_IN)]
    if not all(each.startswith(prefixes) for each in signed_in):
        return
    for door in principals:
        if door.id_prefixes and not door.lms_only:
            yield Finding("door", True, wide_door_text(door.principal_id), warning=True)


def wide_door_text(name: str) -> str:
    """Returns the advice for the door of an LMS that has the rights of any door."""
    return (
        f"{name} may sign in every teacher; if it serves only an LMS, run `gaia "
        f"access set {name} --lms-only`"
    )

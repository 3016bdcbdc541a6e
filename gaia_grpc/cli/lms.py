"""`gaia lms`: the one-time address with which an LMS registers itself, and those that have.

`--same-people` is needed if a removed LMS has moved to another address, or if the classes came from
an import or from an LMS that was configured by hand.
"""

import hashlib
import secrets
from typing import Annotated

import typer
from gaia.access.v1 import access_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.connect import run_connected
from gaia_grpc.cli.durations import parse_duration
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption
from gaia_grpc.cli.output import (
    LOG_TIME,
    ListByDefault,
    print_json,
    print_note,
    print_table,
    time_text,
)
from gaia_grpc.cli.schools.same_people import advising_same_people
from gaia_grpc.cli.secure.handing_over import PAGES
from gaia_grpc.cli.secure.secret_output import protect_output
from gaia_grpc.client import Client
from gaia_grpc.errors import ConfigError, FailedPreconditionError
from gaia_grpc.rosters.writer import list_all_classrooms, list_principals
lazy from gaia_grpc.web.config import parse_base

app = typer.Typer(cls=ListByDefault)

NameArgument = Annotated[
    str,
    typer.Argument(
        metavar="NAME", help="A short name. The ids from this LMS get the prefix NAME and a colon."
    ),
]


@app.command("add")
def add(
    name: NameArgument,
    pages: Annotated[
        str,
        typer.Option(
            "--pages", envvar="GAIA_PAGES", metavar="URL", help="Public address of `gaia web`."
        ),
    ] = PAGES,
    doors: Annotated[
        list[str] | None,
        typer.Option(
            "--door",
            metavar="NAME",
            help="The web server account (door) that serves this LMS; repeatable.",
        ),
    ] = None,
    expires: Annotated[
        str,
        typer.Option("--expires", metavar="TIME", help="How long the registration URL is valid."),
    ] = "24h",
    same_people: Annotated[
        bool,
        typer.Option(
            "--same-people", help="Give the LMS the classrooms that have its prefix already."
        ),
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
) -> None:
    """Print a single-use registration URL for the administrator of an LMS."""
    base, secret = parse_base("--pages", pages or PAGES), secrets.token_urlsafe(24)
    request = access_pb2.InviteLmsRequest(
        lms_id=name,
        secret_sha256=hashlib.sha256(secret.encode()).digest(),
        lifetime=parse_duration("--expires", expires),
        same_people=same_people,
    )

    async def run(client: Client) -> None:
        lacking = await _doors_to_widen(client, f"{name}:", doors or [], same_people)
        with advising_same_people("NAME_TAKEN"):
            await client.call(lambda peer: peer.access.InviteLms, request)
        for door in lacking:
            await _widen(client, door, f"{name}:")

    protect_output()
    run_connected(cluster, run)
    print(f"{base}/lti/register/{secret}")
    print_note(f"paste this address into the LMS within {expires}; it works once")
    if not base.startswith("https:"):
        print_note("note: an LMS needs the public address of the pages: give it with --pages")


@app.command("list")
def list_lms(cluster: ClusterOption = DEFAULT_CLUSTER, json_output: JsonOption = False) -> None:
    """List each LMS that has registered or has a registration URL.

    An LMS that is configured in the --doors file of `gaia web` is not listed.
    """
    found = ask(cluster, lambda peer: peer.access.ListLms, access_pb2.ListLmsRequest())
    if json_output:
        print_json(found)
        return
    print_table(
        ("NAME", "ISSUER", "CLIENT", f"REGISTERED ({LOG_TIME}, UTC)", "ADDRESS ENDS"),
        (
            (
                each.lms_id,
                each.registration.issuer or "-",
                each.registration.client_id or "-",
                time_text(each.register_time),
                time_text(each.address_expire_time),
            )
            for each in found.systems
        ),
        "no LMS has registered; `gaia lms add NAME` makes the address for that",
    )


@app.command("remove")
def remove(name: NameArgument, cluster: ClusterOption = DEFAULT_CLUSTER) -> None:
    """Remove the registration of an LMS, so that nobody can sign in through it."""
    ask(cluster, lambda peer: peer.access.DeleteLms, access_pb2.DeleteLmsRequest(lms_id=name))
    print(f"removed {name}; its classrooms stay, and tokens and passes last until their end")


async def _doors_to_widen(
    client: Client, prefix: str, named: list[str], same_people: bool
) -> list[access_pb2.Principal]:
    """Returns the doors that must get the prefix. Raises `ConfigError` if that is not clear."""
    try:
        doors = await list_principals(client, access_pb2.ROLE_DOOR)
    except FailedPreconditionError as error:
        raise ConfigError(f"an LMS needs a secure cluster: {error.message}") from error
    if not doors:
        raise ConfigError(
            "`gaia web` needs a door, which is an account with the role `door`. On a "
            f"machine that `gaia init` has set up, run `gaia init --lms {prefix[:-1]}`. "
            f"Elsewhere, run `gaia access add web --role door --prefix {prefix}`"
        )
    names = [each.principal_id for each in doors]
    if unknown := sorted(set(named) - set(names)):
        raise ConfigError(f"--door: {unknown[0]!r} is not one of {', '.join(names)}")
    if any(prefix in each.id_prefixes for each in doors):
        doors = [each for each in doors if each.principal_id in named]
    elif not same_people and any(
        each.classroom_id.startswith(prefix) for each in await list_all_classrooms(client)
    ):
        raise ConfigError(
            f"there are classrooms whose ids begin with {prefix}, and the LMS could change them: "
            "choose another name, or confirm that its ids mean the same people with --same-people"
        )
    elif named:
        doors = [each for each in doors if each.principal_id in named]
    elif len({(*each.id_prefixes, each.lms_only) for each in doors}) > 1:
        raise ConfigError(f"the doors differ, so choose with --door: {', '.join(names)}")
    return [each for each in doors if prefix not in each.id_prefixes]


async def _widen(client: Client, door: access_pb2.Principal, prefix: str) -> None:
    request = access_pb2.PutPrincipalRequest(
        principal_id=door.principal_id, role=door.role, id_prefixes=[*door.id_prefixes, prefix]
    )
    await client.call(lambda peer: peer.access.PutPrincipal, request)
    print_note(f"the door {door.principal_id} has the prefix {prefix} now")

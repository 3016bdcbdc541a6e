"""The link to the practice page that `gaia up` prints.

The page (web/static/practice/) is a plain file and has no rights of its own. Its link brings the
token of an app, to get passes, and that of a teacher, to open the board.
"""

from __future__ import annotations

from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.cli.options import run_async
from gaia_grpc.client import Client
from gaia_grpc.common.credentials import read_credentials
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing._principals import keep_principal
from gaia_grpc.web.access import Tokens

CLASSROOM = "gaia-practice"
STUDENTS = ("Badger", "Falcon", "Gecko", "Koala", "Otter", "Panda", "Puffin", "Zebra")
"""Those that the page offers. So nobody types a real name."""
APP = f"{CLASSROOM}-app"
TEACHER = f"{CLASSROOM}-teacher"


def practice_line(origin: str, rights: Tokens | Path) -> str:
    """Returns the line with the link, or with the reason why there is none.

    `rights` are the tokens of an open cluster, or the operator's file of a secure one. That gets a
    classroom, an app and a teacher, whose files are kept beside the operator's.
    """
    try:
        if isinstance(rights, Tokens):
            app, teacher = rights.app, rights.teacher
        else:
            app, teacher = run_async(_set_up(rights))
    except (GaiaError, OSError) as error:
        return f"no practice page: {error}"
    return f"practice  {origin}/practice#{app}.{teacher}"


async def _set_up(operator: Path) -> tuple[str, str]:
    async with Client.connect(read_credentials(operator).addresses, credentials=operator) as client:
        await client.classrooms.put(
            CLASSROOM, name="Practice", teacher_ids=[TEACHER], student_ids=STUDENTS
        )
    app = access_pb2.PutPrincipalRequest(
        principal_id=APP, role=access_pb2.ROLE_APP, classroom_ids=[CLASSROOM]
    )
    teacher = access_pb2.PutPrincipalRequest(principal_id=TEACHER, role=access_pb2.ROLE_TEACHER)
    return (
        await keep_principal(operator, app, operator.with_name(f"{APP}.json")),
        await keep_principal(operator, teacher, operator.with_name(f"{TEACHER}.json")),
    )

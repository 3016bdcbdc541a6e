"""The link to the practice page that `gaia up` prints.

The page (web/static/practice/) is a plain file and has no rights of its own. Its link brings the
token of an app, to get passes, and that of a teacher, to open the board.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence

from gaia.access.v1 import access_pb2
from google.protobuf.duration_pb2 import Duration

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import run_async
from gaia_grpc.client import Client
from gaia_grpc.common.credentials import make_token
from gaia_grpc.errors import GaiaError
from gaia_grpc.web.access import Tokens

CLASSROOM = "gaia-practice"
STUDENTS = ("Badger", "Falcon", "Gecko", "Koala", "Otter", "Panda", "Puffin", "Zebra")
"""Those that the page offers. So nobody types a real name."""
APP = f"{CLASSROOM}-app"
TEACHER = f"{CLASSROOM}-teacher"


def practice_line(origin: str, cluster: Sequence[str], tokens: Tokens | None) -> str:
    """Returns the line with the link, or with the reason why there is none.

    Without `tokens` the cluster is secure, and gets a classroom with an app and a teacher for it.
    """
    try:
        app, teacher = (tokens.app, tokens.teacher) if tokens else run_async(_set_up(cluster))
    except GaiaError as error:
        return f"no practice page: {error}"
    return f"practice  {origin}/practice#{app}.{teacher}"


async def _set_up(cluster: Sequence[str]) -> tuple[str, str]:
    app = access_pb2.PutPrincipalRequest(
        principal_id=APP, role=access_pb2.ROLE_APP, classroom_ids=[CLASSROOM]
    )
    teacher = access_pb2.PutPrincipalRequest(principal_id=TEACHER, role=access_pb2.ROLE_TEACHER)
    async with connect(cluster) as client:
        await client.classrooms.put(
            CLASSROOM, name="Practice", teacher_ids=[TEACHER], student_ids=STUDENTS
        )
        return await _renew(client, app), await _renew(client, teacher)


async def _renew(client: Client, principal: access_pb2.PutPrincipalRequest) -> str:
    """Returns a new token of the principal. Those of earlier links end."""
    token = make_token()
    issue = access_pb2.IssueCredentialRequest(
        principal_id=principal.principal_id,
        token_sha256=hashlib.sha256(token.encode()).digest(),
        retire_others=Duration(),
    )
    await client.call(lambda peer: peer.access.PutPrincipal, principal)
    await client.call(lambda peer: peer.access.IssueCredential, issue)
    return token

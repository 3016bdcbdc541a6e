"""/passes: the backend of an app asks for the pass of one student."""

import json
import math
import re
import time
from typing import Any, Final

from gaia.access.v1 import access_pb2
from gaia.common.v1 import common_pb2

from gaia_grpc.client.connection import SCHOOL_KEY
from gaia_grpc.common.ids import check_school_id
from gaia_grpc.errors import InvalidArgumentError, NotFoundError, PermissionDeniedError
from gaia_grpc.web.doors.entrance import Entrance
from gaia_grpc.web.doors.exchange import Exchange
from gaia_grpc.web.doors.passes import Pass

DEFAULT_LIFETIME_S: Final = 3_600
MAX_LIFETIME_S: Final = 12 * 3_600
MAX_REQUEST_BYTES: Final = 16 << 10
IDS: Final = ("studentId", "classroomId", "appName")
LIFETIME: Final = "lifetimeS"
_SPELLINGS: Final = dict(
    zip(("student_id", "classroom_id", "app_name", "lifetime_s"), (*IDS, LIFETIME), strict=True)
)
"""As in the JSON of /api/, a field has two names."""
_FORM: Final = f"send a JSON object with {', '.join(IDS)} and, if you like, {LIFETIME}"


class PassDoor:
    """Issues passes. The roster is asked at each batch, so a pass may come before it."""

    def __init__(self, entrance: Entrance) -> None:
        self._entrance = entrance

    async def __call__(self, exchange: Exchange) -> None:
        if exchange.path.rstrip("/") != "/passes":
            raise NotFoundError("passes come from POST /passes")
        exchange.require_method("POST")
        entrance = self._entrance
        caller = await entrance.admit(exchange, "/passes")
        exchange.most_bytes = MAX_REQUEST_BYTES
        ids, lifetime_s = _parse(await exchange.body())
        student_id, classroom_id, app_name = ids
        principal = await entrance.principal(caller, common_pb2.CONSISTENCY_LINEARIZABLE)
        _check_rights(principal, student_id, classroom_id)
        content = Pass(
            holder=entrance.seal.holder(principal.principal_id, *ids),
            token=caller.token,
            student_id=student_id,
            classroom_id=classroom_id,
            app_name=app_name,
            school_id=exchange.header(SCHOOL_KEY),
            end_s=math.ceil(time.time()) + lifetime_s,
        )
        answer = {"pass": entrance.seal.close(content), "expiresInS": lifetime_s}
        await exchange.answer(200, json.dumps(answer).encode())


def _parse(body: bytes) -> tuple[list[str], int]:
    """Returns the three ids and the lifetime. Raises `InvalidArgumentError`."""
    try:
        given: Any = json.loads(body)
    except ValueError, RecursionError:
        given = None
    if not isinstance(given, dict):
        raise InvalidArgumentError(_FORM)
    asked: dict[Any, Any] = {_SPELLINGS.get(name, name): value for name, value in given.items()}
    for name, value in asked.items():
        if name not in (*IDS, LIFETIME):
            raise InvalidArgumentError(f"there is no field {name[:40]!r}: {_FORM}")
        if name in IDS and not isinstance(value, str):
            raise InvalidArgumentError(f"{name} must be a string")
    lifetime_s = asked.get(LIFETIME, DEFAULT_LIFETIME_S)
    if isinstance(lifetime_s, str) and re.fullmatch("[0-9]{1,9}", lifetime_s):
        lifetime_s = int(lifetime_s)  # as in the JSON of each RPC
    if type(lifetime_s) is not int or not 1 <= lifetime_s <= MAX_LIFETIME_S:
        raise InvalidArgumentError(f"{LIFETIME} must be a whole number from 1 to {MAX_LIFETIME_S}")
    return [check_school_id(name, asked.get(name, "")) for name in IDS], lifetime_s


def _check_rights(principal: access_pb2.Principal, student_id: str, classroom_id: str) -> None:
    """Raises `PermissionDeniedError` if no roster could ever make the pass work."""
    # A pass holds its token, and an operator's must not travel to children, however sealed.
    if principal.role != access_pb2.ROLE_APP:
        raise PermissionDeniedError("only the token of an app gets passes", reason="ROLE")
    if principal.student_id not in ("", student_id):
        raise PermissionDeniedError(
            "this app sends the metrics of another student", reason="NOT_YOUR_CLASS"
        )
    if not principal.all_classrooms and classroom_id not in principal.classroom_ids:
        raise PermissionDeniedError(
            f"this app's token lacks the classroom {classroom_id!r}: an operator can change that "
            "with `gaia access set`",
            reason="NOT_YOUR_CLASS",
            metadata={"cause": "CLASS_NOT_IN_TOKEN"},
        )

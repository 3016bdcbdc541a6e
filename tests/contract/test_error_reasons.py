"""`ErrorReason` in the contracts has every reason that a client may get."""

import ast
import re
from pathlib import Path

from gaia.common.v1.common_pb2 import ErrorReason

from gaia_grpc.common.task_parts import NO_REPLY, NOT_STARTED, UNREAD_MESSAGES
from tests.support.error_codes import CODES

PACKAGE = Path(__file__).resolve().parents[2] / "gaia_grpc"
BETWEEN_PEERS = {"ALREADY_FOUNDED", "OTHER_CLUSTER", "PIECES_LOST", "STALE_TERM"}
OF_METRICS = {
    "VALUE_NOT_FINITE",
    "VALUE_OUT_OF_RANGE",
    "TYPE_INVALID",
    "TIME_IN_FUTURE",
    "CLASS_NOT_IN_TOKEN",
}
"""In the answer of PublishMetrics; its contract names them."""


def words(folder: str) -> set[str]:
    """Returns the strings in the code that have the form of a reason."""
    return {
        node.value
        for path in (PACKAGE / folder).rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8")))
        if isinstance(node, ast.Constant)
        and isinstance(node.value, str)
        and re.fullmatch(r"[A-Z]{4,}(_[A-Z]+)*|[A-Z]+(_[A-Z]+)+", node.value)
    }


def test_every_reason_is_in_the_contracts() -> None:
    sent = {error.reason for error in CODES}
    sent |= {"NOT_A_NUMBER", "UNCLEAR_NUMBER", "OTHER_UNIT", "WRONG_PEER"} & words("common")
    sent |= {NO_REPLY, NOT_STARTED, UNREAD_MESSAGES}
    for folder in ("node", "services", "state"):
        sent |= words(folder) - {"SC_PHYS_PAGES"}  # a name of os.sysconf
    listed = {name.removeprefix("ERROR_REASON_") for name in ErrorReason.DESCRIPTOR.values_by_name}
    assert sent - BETWEEN_PEERS - OF_METRICS == listed - {"UNSPECIFIED"}

"""The rules for calls about an existing task. `task_specs.py` has those for a new one."""

from collections.abc import Iterator

from gaia.task.v1 import task_pb2

from gaia_grpc.common.task_parts import (
    MAX_CHILDREN,
    MAX_RAISED_CHILDREN,
    MAX_STEPS_BYTES,
    MAX_TRACEBACK_CHARACTERS,
    WAIT_TYPE,
)
from gaia_grpc.config import LimitsConfig
from gaia_grpc.errors import FieldViolation
from gaia_grpc.services.port.validation import (
    NOTE,
    POSITIVE,
    SHOWN_NAME,
    Items,
    Part,
    Rules,
    duration,
    each,
    enum,
    optional_id,
    prose,
    required_id,
    size,
    whole,
)
from gaia_grpc.services.task_specs import (
    MAX_TASK_DELAY_MS,
    USAGE,
)


def _listed_type(value: str) -> str:
    """A plain id, "gaia wait", or nothing."""
    return "" if value == WAIT_TYPE else optional_id(value)


MAX_TASK_TYPES = 100
BY_ID: Rules = {"task_id": required_id}
CLAIM: Rules = {**BY_ID, "claim_token": POSITIVE, "session_id": required_id}
FAILURE: Rules = {
    "error": NOTE,
    "retry_delay": duration(MAX_TASK_DELAY_MS),
    # Policies compare it too, but an odd name of an exception must not keep the task claimed.
    "error_type": SHOWN_NAME,
    # Python names the cause at the end, and most other languages at the start.
    "traceback": prose(MAX_TRACEBACK_CHARACTERS, lines=True, keeps_end=True),
    "usage": USAGE,
    "raised": Part({"child_ids": each(required_id, MAX_RAISED_CHILDREN)}),
}
FILTER: Rules = {"state": enum(task_pb2.TaskState.values()), "task_type": _listed_type}
TIMESTAMP = Part({"seconds": whole(0, 253_402_300_799), "nanos": whole(0, 999_999_999)})
"""Protobuf can't convert a time after the year 9999."""


def result_rules(limits: LimitsConfig) -> Rules:
    return {
        "result": size(limits.max_payload_size_bytes),
        "usage": USAGE,
        "refuse_unread": each(required_id, MAX_CHILDREN),
    }


def completions_rules(limits: LimitsConfig) -> Rules:
    one: Rules = {**BY_ID, "claim_token": POSITIVE, **result_rules(limits)}
    return {"session_id": required_id, "completions": Items(one, limits.max_batch_items, 1)}


def check_extend(request: task_pb2.ExtendClaimRequest) -> Iterator[FieldViolation]:
    """`checkpoint_offset` and the length of `checkpoint` may add up to 1 MiB."""
    if (offset := request.checkpoint_offset) and offset + len(request.checkpoint) > MAX_STEPS_BYTES:
        yield FieldViolation("checkpoint", "would exceed 1 MiB, together with the stored part")

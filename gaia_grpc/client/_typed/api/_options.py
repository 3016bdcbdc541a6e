"""The options of a new typed task. `TasksApi.enqueue` describes them."""

from collections.abc import Mapping
from typing import TypedDict

from gaia_grpc.client.calls._arguments import Seconds


class ChildOptions(TypedDict, total=False):
    affinity: str
    priority: int
    max_retries: int
    delay: Seconds
    deadline: Seconds
    headers: Mapping[str, str]


class RootOptions(ChildOptions, total=False):
    fair_key: str
    account: str
    student_id: str


class Options(RootOptions, total=False):
    idempotency_key: str

"""The call of a step as a run gets it, and its output and cost in the journal."""

from collections.abc import Awaitable, Callable
from typing import Any, NamedTuple

from gaia_grpc.client._tasks._output_order import StoredOutput
from gaia_grpc.client._tasks._step_effects import StepEffects
from gaia_grpc.client._tasks._usage import Usage
from gaia_grpc.client._typed.replay._journal import Entry
from gaia_grpc.client._typed.replay._order import Call
from gaia_grpc.client._typed.replay._retrying import Retrying
from gaia_grpc.client.held_claim import HeldClaim


class StepCall(NamedTuple):
    function: Callable[..., Any]
    arguments: tuple[Any, ...]
    make: Callable[[], Awaitable[Any]]
    """Calls the function with them."""
    retrying: Retrying | None
    handled: BaseException | None
    """The error of the `except` or `finally` block that makes the call."""


def content_of(effects: StepEffects) -> dict[str, Any]:
    content: dict[str, Any] = {}
    if effects.output:
        content["output"] = effects.output.decode(errors="surrogateescape")
        content["spans"] = list(effects.spans)
    if effects.costs:
        content["cost"] = sum(effects.costs)
    return content


def output_of(entry: Entry) -> StoredOutput:
    data = entry.content["output"].encode(errors="surrogateescape")
    return StoredOutput(data, entry.content.get("spans", ()))


def repeat_effects(claim: HeldClaim, call: Call, entry: Entry) -> None:
    if "output" in entry.content:
        claim.write_again(call.output or output_of(entry))
    if "cost" in entry.content:
        claim.use(Usage())  # it is booked already, so the estimate must not be

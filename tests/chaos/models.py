"""The sequential objects for the check of histories, and the translation of calls to operations.

Two objects of the API behave as registers:

- A *claimed task* is a register with many writers. `ExtendClaim` with one claim token stores a
  checkpoint, and the last accepted one wins. `GetTask` reads it at any peer, and `CompleteTask`
  closes it with a result. All clients of a group share the token, so their writes compete.
  A refused write is left out, since the claim may just have expired. Another check makes sure that
  a refused value never appears.
- The *settings* are one register with compare-and-set. `UpdateSettings` raises the version by one,
  with `expected_version` only if it fits. A refused compare-and-set is an observation too: at some
  time during the call the version was another one.

Values are unique, so a read identifies the write that it saw.
"""

from collections.abc import Hashable, Iterable, Sequence
from typing import Any

from tests.chaos.history import Call, Outcome
from tests.chaos.linearizability import NEVER, Operation, State

MAX_OPERATIONS = 300
MAX_CLIENTS = 8
TASK_INITIAL: State = ("", None)


def task_model(state: Any, operation: Operation) -> State | None:
    """The state is (checkpoint, result or None while it is open)."""
    checkpoint, result = state
    match operation.action:
        case ("extend", value):
            return (value, None) if result is None else None
        case ("complete", value):
            return (checkpoint, value) if result in (None, value) else None
        case _:
            return state if operation.is_pending or operation.answer == state else None


UPGRADE = Operation(0.0, NEVER, ("upgrade",))
"""A feature level that changes a default counts as one change of the settings, at some time."""


def setting_model(state: Any, operation: Operation) -> State | None:
    """The state is (version, value). The answer of a change is the new version, or "refused"."""
    version, _ = state
    match operation.action:
        case ("upgrade",):
            return version + 1, state[1]
        case ("set", value):
            fits = True
        case ("cas", expected, value):
            fits = version == expected
        case _:
            return state if operation.is_pending or operation.answer == state else None
    if operation.is_pending:
        return (version + 1, value) if fits else state
    if operation.answer == "refused":
        return None if fits else state
    return (version + 1, value) if fits and operation.answer == version + 1 else None


def task_operations(calls: Iterable[Call]) -> list[Operation]:
    """Returns the operations on one claimed task, without refused and failed ones."""
    found = []
    for call in calls:
        action: Hashable
        answer: Hashable = None
        if call.kind == "extend_claim":
            action = ("extend", call.argument["checkpoint"])
        elif call.kind == "complete_task":
            action = ("complete", call.argument["result"])
        else:
            action = ("read",)
            if call.is_ok:
                answer = (call.answer["checkpoint"], call.answer["result"])
        if call.outcome in (Outcome.OK, Outcome.UNKNOWN):
            found.append(_operation(call, action, answer))
    # A checkpoint with an unknown outcome explains nothing unless it was read. Each would double
    # the search.
    read = {("extend", each.answer[0]) for each in found if each.answer is not None}
    return [
        each
        for each in found
        if not each.is_pending or each.action in read or each.action[0] == "complete"
    ]


def setting_operations(calls: Iterable[Call]) -> list[Operation]:
    """Returns the operations on the settings."""
    found = []
    for call in calls:
        action: Hashable
        answer: Hashable = None
        if call.outcome is Outcome.FAILED:
            continue
        if call.kind == "get_settings":
            if not call.is_ok:
                continue
            action, answer = ("read",), (call.answer["version"], call.answer["value"])
        else:
            expected = call.argument.get("expected")
            value = call.argument["value"]
            action = ("set", value) if expected is None else ("cas", expected, value)
            answer = call.answer.get("version") if call.is_ok else "refused"
        found.append(_operation(call, action, answer))
    return found


def _operation(call: Call, action: Hashable, answer: Hashable) -> Operation:
    unknown = call.outcome is Outcome.UNKNOWN
    return Operation(call.called_at, NEVER if unknown else call.returned_at, action, answer)


def first_operations(operations: Sequence[Operation], most: int) -> list[Operation]:
    """Returns the beginning of a history: all calls before the time of call number `most`.

    A prefix of a linearizable history is linearizable; operations without a return are pending.
    """
    by_call = sorted(operations, key=lambda operation: operation.called_at)
    if len(by_call) <= most:
        return by_call
    end_at = by_call[most].called_at
    return [
        operation
        if operation.returned_at < end_at
        else Operation(operation.called_at, NEVER, operation.action)
        for operation in by_call[:most]
    ]

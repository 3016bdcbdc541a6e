"""Uses the log as proof that a history is linearizable: order, real time, answers.

The log is a linearization if all of this holds. Every acknowledged operation is in the log at the
index in its answer. The log's order agrees with real time. Every answer equals that of a replay of
the log at that index. Every read fits some index between the last write that was acknowledged
before it began and the last one that began before it ended.
"""

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from gaia.cluster.v1 import cluster_pb2
from gaia.command.v1 import command_pb2, query_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.state.machine import StateMachine
from tests.chaos.caller import SETTING, milliseconds
from tests.chaos.history import Call, History, Outcome
from tests.chaos.log_record import Identity, LogRecord, calls_of, command_identities


@dataclass(slots=True)
class Check:
    """Result of one check."""

    name: str
    violations: list[str] = field(default_factory=list)
    detail: str = ""
    """The amount of checked data, for people."""
    not_verified: bool = False

    @property
    def passed(self) -> bool:
        """Whether everything was checked and nothing is wrong."""
        return not self.violations and not self.not_verified


def identity_of(call: Call) -> Identity | None:
    """Like `log_record.command_identities`; None for calls that leave none in the log."""
    if call.request_id:
        return ("request", call.request_id)
    argument = call.argument
    match call.kind:
        case "extend_claim":
            return ("extend", call.key, argument["claim_token"], argument["checkpoint"])
        case "complete_task":
            return ("complete", call.key, argument["claim_token"], argument["result"])
        case "fail_task":
            return ("fail", call.key, argument["claim_token"])
        case "release_task":
            return ("release", call.key, argument["claim_token"])
        case "publish_metrics":
            return ("batch", call.key)
        case _:
            return None


def check_real_time(history: History) -> Check:
    """Checks that if A returned before B began, A's index is less than B's."""
    check = Check("real time")
    indexed = [call for call in history if call.is_ok and call.index]
    indexed.sort(key=lambda call: call.called_at)
    ended = sorted(indexed, key=lambda call: call.returned_at)
    latest: Call | None = None
    place = 0
    for call in indexed:
        while place < len(ended) and ended[place].returned_at < call.called_at:
            if latest is None or ended[place].index > latest.index:
                latest = ended[place]
            place += 1
        if latest is not None and latest.index >= call.index:
            check.violations.append(f"[{latest}] had returned when [{call}] began")
    check.detail = f"{len(indexed)} answers with an index"
    return check


def check_places(history: History, record: LogRecord) -> Check:
    """Checks that acknowledged operations are at their indexes, and failed ones nowhere."""
    check = Check("log places")
    identities = record.identities()
    found = 0
    for call in history:
        if not call.is_ok or not call.index:
            continue
        shown = record.shown.get(call.index)
        if shown is not None and shown[0] != call.term:
            check.violations.append(f"[{call}] names term {call.term}, the log has {shown[0]}")
        identity = identity_of(call)
        if identity is None or call.argument.get("waits") or call.index not in record.content:
            continue
        found += 1
        if call.index not in identities.get(identity, ()):
            check.violations.append(f"[{call}] does not stand at its index")
    attempts: dict[Identity, list[Call]] = {}
    for call in history:
        if (identity := identity_of(call)) is not None:
            attempts.setdefault(identity, []).append(call)
    failed = 0
    for identity, calls in attempts.items():
        # A peer that stops or has no quorum ends a wait. That is in the log, and had no effect.
        ends = ("DRAINING", "NO_QUORUM")
        if any(call.argument.get("waits") and call.reason in ends for call in calls):
            continue
        if all(call.outcome is Outcome.FAILED for call in calls):
            failed += 1
            if identity in identities:
                check.violations.append(f"[{calls[0]}] failed for sure, but is in the log")
    check.detail = (
        f"{found} found at their index, {failed} failures not in the log, "
        f"{record.coverage:.0%} of {record.last_index} entries known"
    )
    return check


Applied = tuple[command_pb2.Command, command_pb2.CommandResult]


@dataclass(frozen=True, slots=True)
class Replay:
    """Result of applying the whole log to a new state machine."""

    results: dict[int, list[Applied]]
    """Index -> the commands of the entry with their results."""
    state_hash: bytes
    versions: dict[str, list[tuple[int, object]]]
    """Key -> (index, value) of its register after each command about it."""


def replay(record: LogRecord, hash_index: int) -> Replay:
    """Applies every entry; only if the record is complete. The hash is that of one index."""
    machine = StateMachine()
    results = {}
    versions: dict[str, list[tuple[int, object]]] = {}
    for index in range(1, record.last_index + 1):
        entry = record.content[index]
        result = command_pb2.CommandResult.FromString(machine.apply(index, entry.kind, entry.data))
        parts = result.bundle.results
        each = [command_pb2.CommandResult.FromString(part) for part in parts] or [result]
        results[index] = []
        for command, own in zip(record.commands(index), each, strict=False):
            merged = [command_pb2.CommandResult.FromString(part) for part in own.merged.results]
            results[index] += zip(calls_of(command), merged or [own], strict=False)
        # Nobody can read the state between two commands of an entry.
        keys = [key for applied in results[index] for key in _registers_of(*applied)]
        for key in dict.fromkeys(keys):
            versions.setdefault(key, []).append((index, _value(machine, key)))
    found = machine.state_hash(hash_index)
    return Replay(results, found[1] if found is not None else b"", versions)


def _registers_of(command: command_pb2.Command, result: command_pb2.CommandResult) -> list[str]:
    """Returns the keys that a command may have written."""
    if result.HasField("refusal"):
        return []
    match command.WhichOneof("body"):
        case "update_settings":
            return [SETTING]
        case "enqueue_tasks" | "extend_claim":
            return [task.task_id for task in result.tasks.tasks]
        case "complete_tasks":
            return [one.task.task_id for one in result.completions.outcomes if one.HasField("task")]
        case _:
            return []


def _value(machine: StateMachine, key: str) -> object:
    """Reads a register as `_seen` shows it.

    The command itself does not tell the value: a repeated one changes nothing.
    """
    if key == SETTING:
        query = query_pb2.Query(get_settings=cluster_pb2.GetSettingsRequest())
    else:
        query = query_pb2.Query(get_task=task_pb2.GetTaskRequest(task_id=key))
    found = query_pb2.QueryResult.FromString(
        machine.query(query.SerializeToString(), machine.elapsed_ms)
    )
    if key == SETTING:
        settings = found.get_settings.settings
        return (settings.version, _setting(settings))
    task = found.get_task.task
    return (task.checkpoint.decode(), task.result.decode() or None)


def check_answers(history: History, replayed: Replay) -> Check:
    """Checks that every answer equals that of the replay at its index."""
    check = Check("answers = replay")
    looked = 0
    for call in history:
        if not call.is_ok or call.index not in replayed.results or call.argument.get("waits"):
            continue
        if identity_of(call) is None:  # the SDK keeps its own ids to itself
            continue
        expected = _replayed_answer(call, _result_of(call, replayed.results[call.index]))
        if expected is None:
            continue
        looked += 1
        given = {name: call.answer[name] for name in expected}
        if given != expected:
            check.violations.append(f"[{call}] should have been answered with {expected}")
    check.detail = f"{looked} answers"
    return check


def _result_of(call: Call, applied: list[Applied]) -> command_pb2.CommandResult:
    """Returns the result of the call's own command; an empty one if the entry does not have it."""
    identity = identity_of(call)
    for command, result in applied:
        if identity in command_identities(command):
            return result
    return command_pb2.CommandResult()


def _replayed_answer(call: Call, result: command_pb2.CommandResult) -> Mapping[str, object] | None:
    match call.kind:
        case "enqueue_task":
            return {"task_id": _first_task(result).task_id}
        case "extend_claim":
            task = _first_task(result)
            return {"task_id": task.task_id, "claim_token": task.claim_token}
        case "claim_tasks":
            tasks = [[task.task_id, task.claim_token] for task in result.claim.tasks]
            return {"tasks": tasks}
        case "update_settings":
            settings = result.settings
            return {"version": settings.version, "value": _setting(settings)}
        case _:
            return None


def _first_task(result: command_pb2.CommandResult) -> task_pb2.Task:
    """Returns an empty task if the log has another command at this index."""
    return next(iter(result.tasks.tasks), task_pb2.Task())


def _setting(settings: cluster_pb2.ClusterSettings) -> int:
    """Returns 0 if the log has another command at this index."""
    values = (one.value for one in settings.settings if one.name == SETTING)
    return milliseconds(next(values, "0ms"))


def check_reads(
    history: History, record: LogRecord, replayed: Replay, initial_setting: tuple[int, int]
) -> Check:
    """Checks that each linearizable read saw the state at an allowed index."""
    check = Check("reads")
    versions = {**replayed.versions}
    versions[SETTING] = [(0, initial_setting), *versions.get(SETTING, [])]
    indexed = sorted(
        (call for call in history if call.is_ok and call.index), key=lambda call: call.returned_at
    )
    ended_at = [call.returned_at for call in indexed]
    floors = _running_max(call.index for call in indexed)
    by_call = sorted(indexed, key=lambda call: call.called_at, reverse=True)
    begun_at = [call.called_at for call in reversed(by_call)]
    ceilings = _running_min(call.index for call in by_call)[::-1]
    reads = history.of("get_task", "get_settings", outcome=Outcome.OK)
    for call in reads:
        before = bisect_left(ended_at, call.called_at)
        floor = floors[before - 1] if before else 0
        behind = bisect_right(begun_at, call.returned_at)
        ceiling = ceilings[behind] - 1 if behind < len(ceilings) else record.last_index
        seen = _seen(call)
        allowed = _values_between(versions.get(call.key, []), floor, ceiling)
        if seen not in allowed:
            check.violations.append(
                f"[{call}] saw {seen}, not one of {allowed} of indexes {floor} to {ceiling}"
            )
    check.detail = f"{len(reads)} reads"
    return check


def check_effects(history: History, record: LogRecord, replayed: Replay) -> Check:
    """Checks that a checkpoint which was requested once is not stored again after a later one.

    A peer may propose a command twice if it lost its leader in between. Most repetitions are
    recognised by their request_id. Those without one must not undo later changes.
    """
    check = Check("effects once")
    asked = Counter(identity_of(call) for call in history.of("extend_claim"))
    stored: dict[str, list[tuple[int, Identity]]] = {}
    for index, applied in sorted(replayed.results.items()):
        for command, result in applied:
            if command.WhichOneof("body") != "extend_claim":
                continue
            if result.HasField("tasks") and not result.repeated_from_index:
                extend = command.extend_claim
                written = (extend.task_id, extend.claim_token, extend.checkpoint.decode())
                stored.setdefault(extend.task_id, []).append((index, ("extend", *written)))
    for task_id, effects in stored.items():
        before: dict[Identity, int] = {}
        last: Identity | None = None
        for index, identity in effects:
            if identity in before and identity != last and asked[identity] == 1:
                check.violations.append(
                    f"{task_id}: {identity} was stored at {before[identity]} and, after others, "
                    f"again at {index}"
                )
            before[identity] = index
            last = identity
    check.detail = f"{sum(map(len, stored.values()))} checkpoints"
    return check


def _seen(call: Call) -> object:
    if call.kind == "get_settings":
        return (call.answer["version"], call.answer["value"])
    return (call.answer["checkpoint"], call.answer["result"])


def _values_between(versions: list[tuple[int, object]], floor: int, ceiling: int) -> list[object]:
    """Returns the value at `floor` and all later ones up to `ceiling`."""
    first = max(bisect_right(versions, floor, key=lambda version: version[0]) - 1, 0)
    last = bisect_right(versions, ceiling, key=lambda version: version[0])
    return [value for _, value in versions[first:last]]


def _running_max(values: Iterable[int]) -> list[int]:
    found: list[int] = []
    for value in values:
        found.append(max(value, found[-1]) if found else value)
    return found


def _running_min(values: Iterable[int]) -> list[int]:
    found: list[int] = []
    for value in values:
        found.append(min(value, found[-1]) if found else value)
    return found

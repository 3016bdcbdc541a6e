"""Finds what commands have gained since a release, and tries it at that release's feature level.

A peer of the release does not know a new field. It ignores it, or copies it along with its message.
If a newer peer did more at that level, their state hashes would differ, and peers would stop.
"""

from collections import Counter
from functools import cache
from pathlib import Path
from typing import NamedTuple

from gaia.command.v1.command_pb2 import Command, CommandResult
from google.protobuf.descriptor_pb2 import FileDescriptorProto, FileDescriptorSet
from google.protobuf.descriptor_pool import DescriptorPool

from gaia_grpc.raft.types import EntryKind
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.state.machine import StateMachine
from tests.sim.system.checks.contents import contents_of, differences
from tests.state.command_examples import EXAMPLES

IMAGE = Path(__file__).resolve().parents[2] / "protos" / "image.binpb"
UNKNOWN_FIELD = b"\xc0\xa3\x09\x01"
"""The field 19,000. Protobuf reserves that number, so no message will ever have it."""
NOT_FOR_APPLY = (
    "trace_parent",
    "import_results.source.lead_times_ms",
    "put_task_policy.no_student_data",  # only queries read it
    "put_schedule.no_student_data",  # the same
    "enqueue_child_tasks.tasks.student_id",  # it can only refuse; see tasks/test_students.py
    "complete_tasks.completions.refuse_unread",  # so can this; see tasks/test_dialogs.py
    "enqueue_tasks.origin_task_id",  # and this; see tasks/test_students.py
    "release_task.awaited_key",  # and this; see tasks/test_quick_flows.py
)
"""Paths that have no effect at any level, except that they may be copied with their message."""

OLD_COMMAND = (
    "is a new command, but has the level of a release that would stop at it. Give it the next "
    "feature level in state/base/declarations.py."
)
HAS_EFFECT = (
    "has an effect at level {level}, whose release does not know it, so peers would stop during an "
    "upgrade. Give it the next feature level in state/base/commands.py. Below that level, apply "
    "must ignore it. If apply refuses it instead, no service may propose it: older peers accept it."
)
NO_EXAMPLE = (
    "has no effect in any example that succeeds, so its level can't be checked. Add a command that "
    "uses it to tests/state/command_examples.py. If apply never reads it, list it in NOT_FOR_APPLY."
)


class Addition(NamedTuple):
    """A new field, or a new value of an enum. `path` has the fields from `Command` to it."""

    path: tuple
    value: object = None

    def __str__(self):
        names = ".".join(each.name for each in self.path)
        return f"{names}={self.value.name}" if self.value else names


def released_files():
    return FileDescriptorSet.FromString(IMAGE.read_bytes()).file


def todays_files():
    """Returns the files that `Command` needs, each after those that it imports."""

    def with_imports(file):
        return [*(each for one in file.dependencies for each in with_imports(one)), file]

    files = dict.fromkeys(with_imports(Command.DESCRIPTOR.file))
    return [FileDescriptorProto.FromString(each.serialized_pb) for each in files]


def additions(files):
    """Returns what `Command` has, at any depth, that it lacks in these files."""
    pool = DescriptorPool()
    for file in files:
        pool.Add(file)
    return list(
        _additions(Command.DESCRIPTOR, pool.FindMessageTypeByName("gaia.command.v1.Command"))
    )


def _additions(message, released, above=()):
    for field in message.fields:
        old, path = released.fields_by_number.get(field.number), (*above, field)
        if old is None:
            yield Addition(path)
        elif field.enum_type:
            known = old.enum_type.values_by_number
            yield from (
                Addition(path, at) for at in field.enum_type.values if at.number not in known
            )
        elif field.message_type and field not in above:
            yield from _additions(field.message_type, old.message_type, path)


def faults(files, level):
    """Returns what is wrong with each addition to the release with these files and this level."""
    found = {str(each): _fault(each, level) for each in additions(files)}
    return {name: fault for name, fault in found.items() if fault}


def _fault(addition, level):
    name = addition.path[0].name
    if name in COMMANDS and len(addition.path) == 1:
        return OLD_COMMAND if COMMANDS[name].level <= level else ""
    places = [place for place, body in examples() if name == body or name not in COMMANDS]
    if any(_has_effect(addition, *place, level) for place in places):
        return HAS_EFFECT.format(level=level)
    if str(addition) in NOT_FOR_APPLY:
        return ""
    is_tried = any(_has_effect(addition, *place, FEATURE_LEVEL) for place in places)
    return "" if is_tried else NO_EXAMPLE


@cache
def examples():
    """Returns (entries, position) and the name of the commands that succeed in the examples.

    Each costs several replays, so a log gives only two commands that set the same fields.
    """
    found = []
    for make in EXAMPLES:
        entries, machine, seen = make().entries, StateMachine(), Counter()
        for at, (kind, data) in enumerate(entries):
            result = machine.apply(at + 1, kind, data)
            if kind == EntryKind.COMMAND and not _is_refused(result):
                command = Command.FromString(data)
                seen[used := frozenset(_fields_in(command))] += 1
                if seen[used] <= 2:
                    found.append(((entries, at), command.WhichOneof("body")))
    return found


def _fields_in(message):
    for field, value in message.ListFields():
        yield field
        if field.message_type:
            for each in value if field.is_repeated else [value]:
                yield from _fields_in(each)


def _is_refused(data):
    result = CommandResult.FromString(data)
    parts = (result, *result.completions.outcomes, *result.heartbeats.outcomes)
    has_refusal = any(each.HasField("refusal") for each in parts)
    return has_refusal or any(each.reason for each in result.publish.results)


def _has_effect(addition, entries, at, level):
    """Whether the command succeeds with the addition, and changes more than an unknown one does."""
    entries = [(kind, _at_level(data, level)) for kind, data in entries]
    used = _replay(entries, at, addition, _use)
    if _is_refused(used["results"][0]):
        return False
    bare = _replay(entries, at, addition, _clear)
    changed = _changes(bare, used)
    return bool(changed and changed - _changes(bare, _replay(entries, at, addition, _disguise)))


def _changes(one, other):
    return {path for path, _, _ in differences(one, other) if "ChainHash.value" not in path}


def _at_level(data, level):
    command = Command.FromString(data)
    if command.HasField("found_cluster"):
        command.found_cluster.feature_level = level
    elif command.HasField("raise_feature_level"):
        command.raise_feature_level.level = level
    else:
        return data
    return command.SerializeToString()


def _replay(entries, at, addition, change):
    """Changes one command. Returns the results from there on, and the state then and at the end."""
    command = Command.FromString(entries[at][1])
    for message in _messages_at(command, addition.path[:-1]):
        change(message, addition.path[-1], addition.value)
    machine, outcome = StateMachine(), {"results": []}
    for position, (kind, data) in enumerate(entries):
        sent = command.SerializeToString() if position == at else data
        result = machine.apply(position + 1, kind, sent)
        if position >= at:
            outcome["results"].append(result)
        if position in (at, len(entries) - 1):
            outcome[position] = contents_of(machine)
    return outcome


def _messages_at(message, path):
    """Returns the messages at a path, and adds one where there is none."""
    if not path:
        message.SetInParent()
        return [message]
    inner = getattr(message, path[0].name)
    parts = (list(inner) or [inner.add()]) if path[0].is_repeated else [inner]
    return [each for part in parts for each in _messages_at(part, path[1:])]


def _clear(message, field, value):
    message.ClearField(field.name)


def _use(message, field, value):
    """An example that sets the field keeps its own value, which is known to be valid."""
    if value:
        _set(message, field, value.number)
    elif field not in dict(message.ListFields()):
        fill(message, field)


def _disguise(message, field, value):
    """Replaces a new field by an unknown one. No release proposes a value that it does not know."""
    message.ClearField(field.name)
    if not value:
        message.MergeFromString(UNKNOWN_FIELD)


def _set(message, field, value):
    if field.is_repeated:
        getattr(message, field.name).append(value)
    else:
        setattr(message, field.name, value)


def fill(message, field, above=()):
    """Gives a field of any type a value other than its default."""
    if not field.message_type:
        texts = {field.TYPE_STRING: "x", field.TYPE_BYTES: b"x", field.TYPE_BOOL: True}
        _set(message, field, texts.get(field.type, 1))
    elif field not in above:
        for inner in _messages_at(message, (field,)):
            for each in field.message_type.fields:
                if each.name != "nanos":  # the state has only milliseconds
                    fill(inner, each, (*above, field))

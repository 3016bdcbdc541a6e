"""Turns a state machine's objects into plain values, without the code for snapshots.

A new attribute is compared unless it is listed here. So one that snapshots forget is found.
"""

from array import array
from collections import deque
from enum import Enum
from functools import cache

from google.protobuf.message import Message

from gaia_grpc.state.base.sweep import _Queue
from gaia_grpc.state.base.timers import Timers

PLAIN = frozenset({int, str, bytes, float, bool, type(None)})
SEQUENCES = list | tuple | deque | array | bytearray
NO_STATE = frozenset(
    {
        # The snapshot that is being taken or loaded.
        *("StateMachine.parts", "StateMachine._encoder", "Frozen", "FrozenInOrder", "Section"),
        *("Copies", "snapshot", "_loading", "Series._is_shared", "Series.frozen_count"),
        *("AlertLog._frozen_next", "AlertLog._frozen_through", "AlertLog.frozen_oldest"),
        "AlertLog._kept",
        # The entry that is being applied.
        *("Context.owner", "Context.principal", "Context.sight", "Context.school_id"),
        *("Context.task_sight", "Context.asked_by", "Context.previous_python", "Rules._school_id"),
        *("Context.index", "Context._touched", "Work"),
        *("Histories._budget", "TaskDependencies._spent", "TaskDependencies._spent_index"),
        # The last changes that this process has applied.
        *("ChainHash._kept", "StateMachine.renewal", "ChangeLog", "RecentChanges"),
        *("AnswerStore._position", "StateMachine.restamped_index", "Session.noted_index"),
        # Caches.
        *("MemoryBounds._settings", "MemoryBounds._watched", "LessonStore._unpacked"),
        *("TimelineHistory._open_until_ms", "TimelineHistory.closed_ms", "Series._ones"),
        *("_cached", "_cached_from_ms", "_cached_span_ms", "_cached_until_ms"),
        *("StudentWindow._named", "StudentWindow.encoded", "Series.rolling", "Timelines._gaps"),
        # The division into blocks. The keys are compared.
        "SortedKeys._bounds",
        # It may be the time of a removed key.
        "IdleOrder._latest_ms",
        # It keeps emptied blocks for a while. The counts of the others are compared.
        "NumberRuns._blocks",
        # It may be the handle of a past timer. All live timers are compared.
        "Sweep._timer",
        # It drops evicted events later. The results of queries are compared.
        *("AlertLog._gone", "AlertLog._index"),
    }
)
"""Classes and attributes that may differ after a snapshot is loaded."""


def _without_zeros(counts):
    return {key: number for key, number in counts.items() if number}


def _added_up(needed):
    needed.add_up()
    return needed


NORMAL_FORMS = {
    "TaskCounts.needed": _added_up,
    "AnswerStore._counts": _without_zeros,
    "NumberRuns._counts": _without_zeros,
    "Question.counts": _without_zeros,
    "SortedKeys._blocks": lambda blocks: [key for block in blocks for key in block],
    "TimelineHistory._ends": set,
    "FinishedTasks._heap": sorted,
    "FinishedTasks._unchecked": sorted,
    "RequestTable._scopes": lambda own: {
        at: own._kept[number] for at, number in own._numbers.items()
    },
    "TaskTexts._keys": lambda keys: {
        task_id: {own} if isinstance(own, str) else set(own) for task_id, own in keys.items()
    },
    "Book.lessons": lambda lessons: [each.packed_copy() for each in lessons],
    "Lock.waiting": lambda queue: list(queue.items()),
    # Groups refer to each other through these lists, which would exhaust the stack.
    "_Group.orders": lambda orders: [b"".join(each.first for each in order) for order in orders],
    "Waiter.session": lambda session: session.session_id,
}
"""For attributes that can hold the same content in several ways."""


@cache
def _attributes(kind, *names):
    """Returns the name, label and normal form of each attribute that is state."""
    slots = [name for base in kind.__mro__ for name in getattr(base, "__slots__", ())]
    labels = {name: f"{kind.__name__}.{name}" for name in (*slots, *names)}
    return [
        (name, label, NORMAL_FORMS.get(label))
        for name, label in labels.items()
        if not NO_STATE & {label, name, kind.__name__}
    ]


def contents_of(machine):
    seen, kept = {}, []

    scopes = {str(number): each for each, number in machine._requests._scopes._numbers.items()}

    def convert_key(key):
        if type(key) is int or (type(key) is str and ":" not in key):
            return key
        if type(key) is str:  # each process numbers the scopes of requests itself
            number, _, request_id = key.partition(":")
            return (scopes.get(number), request_id) if number.isdigit() else key
        return tuple(map(convert_key, key)) if isinstance(key, tuple) else getattr(key, "name", key)

    def convert(value):
        kind = type(value)
        if kind is str:
            return convert_key(value)
        if kind in PLAIN or isinstance(value, Enum):
            return value
        if callable(value):
            return None
        if isinstance(value, dict):
            return {convert_key(key): convert(each) for key, each in value.items()}
        if kind is tuple and len(value) == 4 and type(value[1]) is str and value[1] in timer_kinds:
            return value[1:3]  # the handle of a timer, whose time is in `Timers.live`
        if isinstance(value, SEQUENCES):
            return [each if type(each) is int else convert(each) for each in value]
        if isinstance(value, set | frozenset):
            return set(map(convert_key, value))
        if isinstance(value, Message):
            return value.SerializeToString(deterministic=True)
        if kind is Timers:
            return {timer[1:]: timer[0] for timer in value.live()}
        if kind is _Queue:
            return convert(list(value.frozen()))
        if id(value) not in seen:
            kept.append(value)  # or a later object could get its id
            own = seen[id(value)] = {}
            for name, label, form in _attributes(kind, *getattr(value, "__dict__", ())):
                part = getattr(value, name, None)
                if label == "AlertLog._events":
                    part = part[value._gone :]
                own[label] = convert(form(part) if form else part)
        return seen[id(value)]

    timer_kinds = machine._context.timers._handlers
    return convert(machine)


def differences(expected, found):
    """Yields the path and both values of each difference."""
    pending, seen = deque([((), expected, found)]), set()
    while pending:
        path, one, other = pending.popleft()
        if type(one) is type(other) is dict:
            if (id(one), id(other)) in seen:
                continue
            seen.add((id(one), id(other)))
            pairs = [(key, one.get(key, ...), other.get(key, ...)) for key in one | other]
        elif type(one) is type(other) is list and len(one) == len(other):
            pairs = zip(range(len(one)), one, other, strict=True)
        else:
            if one != other:
                yield path, one, other
            continue
        pending += [((*path, key), a, b) for key, a, b in pairs if type(a) not in PLAIN or a != b]

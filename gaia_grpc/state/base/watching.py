"""The next messages of a watch: first all selected records, page by page, then each change.

A watch has no queue. Its place says up to which index all changes were sent, and up to which number
the existing records ("the picture"). Changes of records that were already sent go out between the
pages. So a watch is never further behind than one page, however many records there are. A step
costs as much as the messages that it sends and the changes since the last step.
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from enum import Enum

from gaia.command.v1 import query_pb2

from gaia_grpc.state.base.changes import Change, ChangeLog

EXAMINED_PER_STEP = 2_000
"""Records or changes that a step examines: about a millisecond."""


class Kind(Enum):
    """Kind of an event; the names are those of `WatchKind` in the protos."""

    EXISTING = 1
    COMPLETE = 2
    CHANGED = 3
    REMOVED = 4
    RESYNC = 5


@dataclass(slots=True)
class Event:
    """One message of a watch; `numbers` are those of its records."""

    kind: Kind
    index: int
    numbers: tuple[int, ...] = ()
    through_index: int = 0


@dataclass(slots=True)
class Step:
    """The next events, and the place of the watch after them."""

    place: query_pb2.WatchPlace
    events: list[Event] = field(default_factory=list)
    more: bool = False
    examined: int = 0
    """Records and changes examined."""


@dataclass(slots=True)
class Selection[Record, Mark]:
    """The table of a watch, and its filter."""

    records_after: Callable[[int], Iterable[Record]]
    """Existing records with higher numbers, in order; records that can't match may be left out."""
    number_of: Callable[[Record], int]
    matches: Callable[[Record], bool]
    """Whether the record is selected now."""
    matched: Callable[[int, Mark], bool]
    """Whether the record was selected when it had this mark."""
    skip: Callable[[int], int] = lambda position: position
    """Returns the first position from this one on whose change may concern the watch."""


def next_step[Mark, Stub, Record](
    log: ChangeLog[Mark, Stub],
    applied_index: int,
    place: query_pb2.WatchPlace | None,
    limit: int,
    selection: Selection[Record, Mark],
) -> Step:
    """Returns up to `limit` records for a watch at `place` (None: at its beginning)."""
    step = Step(query_pb2.WatchPlace())
    if place is None:
        step.place.index = applied_index
    elif place.index < log.floor:
        step.events.append(Event(Kind.RESYNC, applied_index))
        step.place.index = applied_index
    else:
        step.place.CopyFrom(place)
    # The watch was sent changes that this peer has not applied yet.
    if step.place.index > applied_index:
        return step
    _add_changes(log, applied_index, step, limit, selection)
    if not step.more and not step.place.complete:
        _add_existing(applied_index, step, limit, selection)
    return step


def _add_changes[Mark, Stub, Record](
    log: ChangeLog[Mark, Stub],
    applied_index: int,
    step: Step,
    limit: int,
    selection: Selection[Record, Mark],
) -> None:
    place = step.place
    first, end = log.position_after(place.index), log.end
    position = selection.skip(min(first + place.ordinal, end))
    while position < end and len(step.events) < limit and step.examined < EXAMINED_PER_STEP:
        change = log.at(position)
        step.examined += 1
        if place.complete or change.number <= place.picture_number:
            kind = _event_kind(log, change, position, selection)
            if kind is not None:
                whole = position + 1 == end or log.at(position + 1).log_index != change.log_index
                through = change.log_index if whole else change.log_index - 1
                step.events.append(
                    Event(
                        kind, change.log_index, (change.number,), through if place.complete else 0
                    )
                )
        position = selection.skip(position + 1)
    if position == end:
        place.index, place.ordinal = applied_index, 0
    else:
        place.index = log.at(position).log_index - 1
        place.ordinal = position - log.position_after(place.index)
        step.more = True


def _event_kind[Mark, Stub, Record](
    log: ChangeLog[Mark, Stub],
    change: Change[Mark, Stub],
    position: int,
    selection: Selection[Record, Mark],
) -> Kind | None:
    """Returns the event for one change, or None if a later change covers it.

    A record that was selected and no longer is always gives an event: a later change does not know
    what the record was before.
    """
    if change.after is not None and selection.matched(change.number, change.after):
        return Kind.CHANGED if log.is_latest(position) else None
    if change.before is not None and selection.matched(change.number, change.before):
        return Kind.REMOVED
    return None


def _add_existing[Mark, Record](
    applied_index: int, step: Step, limit: int, selection: Selection[Record, Mark]
) -> None:
    place = step.place
    room = max(limit - len(step.events), 0)
    numbers: list[int] = []
    for record in selection.records_after(place.picture_number):
        if len(numbers) >= room or step.examined >= EXAMINED_PER_STEP:
            step.more = True
            break
        step.examined += 1
        place.picture_number = selection.number_of(record)
        if selection.matches(record):
            numbers.append(place.picture_number)
    if numbers:
        step.events.append(Event(Kind.EXISTING, applied_index, tuple(numbers)))
    if not step.more:
        place.complete = True
        step.events.append(Event(Kind.COMPLETE, applied_index, (), applied_index))

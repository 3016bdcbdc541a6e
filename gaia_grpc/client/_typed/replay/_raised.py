"""The errors that steps have raised in a run, and their part in the error that ends it."""

import asyncio
from collections.abc import Container, Iterator, Sequence

from gaia.task.v1.task_pb2 import Task

from gaia_grpc.client._typed.replay._journal import Entry
from gaia_grpc.client._typed.values._error_parts import NOT_IN_COPY
from gaia_grpc.client.jobs import Release, Retry
from gaia_grpc.errors import TaskOutcomeError


class RaisedErrors:
    def __init__(self) -> None:
        self._by_id: dict[int, tuple[BaseException, list[Entry]]] = {}
        """An error may be unhashable. Keeping it keeps its id unique."""
        self.copies: list[Exception] = []
        """Those that were loaded from the journal."""
        self._maps: list[tuple[Entry, list[Task]]] = []
        self.in_cleanup: set[Entry] = set()
        """The cancelled calls whose `except` or `finally` block has made a call."""

    def add(self, error: BaseException, entry: Entry) -> None:
        """One error may pass through a step and the steps around it."""
        self._by_id.setdefault(id(error), (error, []))[1].append(entry)

    def add_map(self, entry: Entry, children: list[Task]) -> None:
        """The function may raise the error of one of these children."""
        self._maps.append((entry, children))

    def children_of(self, error: BaseException) -> Iterator[tuple[Entry, str]]:
        """Yields each map with a child whose error has led to this one, and that child's id."""
        ids = {at.task_id for at, _ in self._trace(error, None) if isinstance(at, TaskOutcomeError)}
        for entry, children in self._maps:
            if task_id := next((each.task_id for each in children if each.task_id in ids), ""):
                yield entry, task_id

    def handled_entries(self, handled: BaseException) -> list[Entry]:
        """Returns the failures behind the error of an `except` or `finally` block."""
        found = [
            self._by_id[id(each)][1][-1] for each in _unwrap(handled) if id(each) in self._by_id
        ]
        if isinstance(handled, asyncio.CancelledError):
            self.in_cleanup.update(found[:1])
        return found

    def clear(self) -> None:
        """Their tracebacks refer to the run."""
        self._by_id.clear()
        self.copies.clear()

    def causes_of(self, error: BaseException) -> list[Entry | None]:
        """Returns the entries of the steps that caused the error, and None for each child."""
        return [cause for _, causes in self._trace(error, None) for cause in causes]

    def causes_inside(self, error: BaseException, step: str) -> list[str]:
        """Returns the names of the calls of this step that caused its error."""
        if not any(id(each) in self._by_id for each in _unwrap(error)):
            return []  # the usual case needs no search through all errors
        causes = (cause for _, causes in self._trace(error, step) for cause in causes)
        return [each.name for each in causes if each is not None and each.parent == step]

    def last_causes_of(self, error: BaseException, step: str | None = None) -> list[Entry]:
        """Returns the calls inside the step or function that caused the error.

        Of calls that have raised one object, as those of a mock do, it returns only the last.
        """
        return [last for _, causes in self._trace(error, step) for last in causes[-1:] if last]

    def is_request(self, error: BaseException) -> bool:
        """Returns whether the function itself asks for another run, unlike one of its steps."""
        if isinstance(error, BaseExceptionGroup):
            return any(map(self.is_request, error.exceptions))
        return isinstance(error, Retry | Release) and id(error) not in self._by_id

    def _trace(
        self, error: BaseException, parent: str | None
    ) -> Iterator[tuple[BaseException, Sequence[Entry | None]]]:
        """Yields the errors that led to this one inside the step `parent`, with their causes.

        The context of a step's error is an earlier error, which the function has dealt with.
        """
        of_steps = {
            key: own
            for key, (_, entries) in self._by_id.items()
            if (own := [each for each in entries if each.parent == parent])
        }
        for each in _unwrap(error, stop_at=of_steps):
            if entries := of_steps.get(id(each)):
                yield each, entries
                for name in dict.fromkeys(entry.name for entry in entries):
                    yield from self._trace(each, name)
            else:
                yield each, [None] if parent is None and isinstance(each, TaskOutcomeError) else []

    def explain(self, error: BaseException) -> None:
        """Extends the message if the function has read what a copy lacks.

        A `__getattr__` would need a subclass, and `type(error)` would differ between runs.
        """
        for each in _unwrap(error):
            if isinstance(each, AttributeError) and self._is_from_copy(each):
                each.args = (f"{each}: {NOT_IN_COPY}",)

    def _is_from_copy(self, error: AttributeError) -> bool:
        objects: list[object] = list(self.copies)
        for each in objects:
            if isinstance(each, ExceptionGroup):
                objects.extend(each.exceptions)
        if error.name in ("name", "value"):  # of an enum that has become a text or number
            objects += [value for each in objects for value in vars(each).values()]
        return error.obj is not None and any(error.obj is each for each in objects)


def is_from_start(error: BaseException) -> bool:
    if isinstance(error, BaseExceptionGroup):
        return any(map(is_from_start, error.exceptions))
    return isinstance(error, Retry) and error.from_start


def _unwrap(error: BaseException, stop_at: Container[int] = ()) -> Iterator[BaseException]:
    """Yields the error and those that it wraps, except inside a child's error or these ids."""
    found, seen = [error], set[int]()
    for each in found:
        if id(each) in seen:
            continue
        seen.add(id(each))
        yield each
        if id(each) in stop_at or isinstance(each, TaskOutcomeError):
            continue
        if isinstance(each, BaseExceptionGroup):
            found.extend(each.exceptions)
        elif (inner := each.__cause__ or each.__context__) is not None:
            found.append(inner)

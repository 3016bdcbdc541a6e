"""The errors that steps have raised in a run, and their part in the error that ends it."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence

from gaia_grpc.client._typed.replay._journal import Entry
from gaia_grpc.client._typed.values._error_parts import NOT_IN_COPY
from gaia_grpc.client.jobs import Retry
from gaia_grpc.errors import TaskOutcomeError


class RaisedErrors:
    def __init__(self) -> None:
        self._by_id: dict[int, tuple[BaseException, list[Entry]]] = {}
        """An error may be unhashable. Keeping it keeps its id unique."""
        self.copies: list[Exception] = []
        """Those that were loaded from the journal."""
        self._handling_steps: list[tuple[BaseException, str]] = []

    def add(self, error: BaseException, entry: Entry) -> None:
        """One error may pass through a step and the steps around it."""
        self._by_id.setdefault(id(error), (error, []))[1].append(entry)

    def add_handling_step(self, error: BaseException, name: str) -> None:
        """Notes a step that has finished while the function was handling this error."""
        self._handling_steps.append((error, name))

    def clear(self) -> None:
        """Their tracebacks refer to the run."""
        self._by_id.clear()
        self.copies.clear()
        self._handling_steps.clear()

    def causes_of(self, error: BaseException) -> list[Entry | None]:
        """Returns the entries of the steps that caused the error, and None for each child."""
        return [cause for _, causes in self._trace(error, None) for cause in causes]

    def causes_inside(self, error: BaseException, step: str) -> list[str]:
        """Returns the names of the calls of this step that caused its error."""
        if not any(id(each) in self._by_id for each in _unwrap(error)):
            return []  # the usual case needs no search through all errors
        causes = (cause for _, causes in self._trace(error, step) for cause in causes)
        return [each.name for each in causes if each is not None and each.parent == step]

    def steps_that_handled(self, error: BaseException) -> list[str]:
        """Returns the steps that finished during the handling of the error, or of its causes."""
        final = {id(each) for each, _ in self._trace(error, None)}
        return [name for each, name in self._handling_steps if id(each) in final]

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

"""The open waits for each signal. This index follows from the tasks, so it is in no snapshot.

The waits of a group have the same readers. So a list tests one wait of each group, and then reads
only those that it returns.
"""

from collections.abc import Callable, Iterable, Iterator
from heapq import merge

from gaia_grpc.state.base.sorted_keys import SortedKeys
from gaia_grpc.state.tasks.record import EARLY_SIGNAL, Task

type _Subject = tuple[bytes, str]
"""The name of the signal, and the type of the flow."""
type _Group = tuple[object, ...]
"""The owner, the school, and the types by which a caller may follow the flow."""


def signal_of(wait: Task) -> bytes:
    """Returns the name of the signal that ends an open wait or sleep; empty without one."""
    return b"" if wait.payload == EARLY_SIGNAL or b"/" in wait.payload else wait.payload


class SignalWaits:
    def __init__(self) -> None:
        self._groups: dict[_Subject, dict[_Group, SortedKeys[int]]] = {}
        self._places: dict[int, tuple[_Subject, _Group]] = {}

    def add(self, wait: Task, ancestors: Iterable[Task]) -> None:
        if (signal := signal_of(wait)) and (types := [each.task_type for each in ancestors]):
            subject, group = (signal, types[0]), (wait.owner, wait.school_id, wait.school, *types)
            self._places[wait.number] = subject, group
            self._groups.setdefault(subject, {}).setdefault(group, SortedKeys()).add(wait.number)

    def discard(self, number: int) -> None:
        if (place := self._places.pop(number, None)) is not None:
            groups = self._groups[place[0]]
            groups[place[1]].remove(number)
            if groups[place[1]].first() is None:
                del groups[place[1]]
                if not groups:
                    del self._groups[place[0]]

    def numbers(
        self,
        signal: str,
        task_type: str,
        start: int,
        *,
        descending: bool,
        sees: Callable[[int], bool],
    ) -> Iterator[int]:
        """Yields those that follow `start`, of the groups whose first wait the reader `sees`."""
        groups = self._groups.get((signal.encode(), task_type), {}).values()
        seen = (each for each in groups if sees(each.first() or 0))
        rests = [each.before(start) if descending else each.after(start) for each in seen]
        return merge(*rests, reverse=descending)

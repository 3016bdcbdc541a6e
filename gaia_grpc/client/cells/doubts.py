"""Changes that a cell may have applied without its answer arriving.

Only that cell knows their repetition for what it is. So they go there again, also after the school
has moved, until it returns their outcome or refuses them.

Only the running client knows which these are. A change may be applied in both cells if the client
exits first, or if it retries after the old cell's deduplication period: 15 minutes for a call, an
hour for a batch.
"""

from collections import OrderedDict
from collections.abc import Hashable, Iterable, Iterator, Sequence
from contextlib import contextmanager

from gaia_grpc.errors import OverloadedError, UnavailableError, WrongCellError

MOST_DOUBTS = 100_000
"""A caller need not repeat a call, so the oldest are forgotten."""


class Doubts:
    """The cell of each such change, by its request id or the number of its batch."""

    def __init__(self) -> None:
        self._cells: OrderedDict[Hashable, str] = OrderedDict()

    def cell_of(self, key: Hashable) -> str:
        """Returns the cell that must get the change; empty if any may."""
        return self._cells.get(key, "")

    def bind(self, keys: Sequence[Hashable], cell_id: str) -> None:
        """Binds changes to a cell until `settle`, unless they are bound already."""
        new = [key for key in keys if key not in self._cells]
        self._cells.update(dict.fromkeys(new, cell_id))
        while len(self._cells) > MOST_DOUBTS:
            self._cells.popitem(last=False)

    @contextmanager
    def sending(self, keys: Sequence[Hashable], cell_id: str) -> Iterator[None]:
        """Binds changes to a cell until `settle`, unless the block's error says "not applied".

        The block may add to `keys`, and then binds those itself.
        """
        earlier = {key for key in keys if key in self._cells}
        self.bind(keys, cell_id)
        try:
            yield
        except WrongCellError:
            self.settle(keys)  # a cell looks for a repetition before it looks at the school
            raise
        except UnavailableError, OverloadedError:
            # This says nothing about earlier calls.
            self.settle(key for key in keys if key not in earlier)
            raise

    def settle(self, keys: Iterable[Hashable]) -> None:
        """Forgets changes whose outcome is known."""
        for key in keys:
            self._cells.pop(key, None)

"""The spellings of metric types that the detector knows.

Each type is stored and shown as its app sent it. The detector has one name for each of its types
(detector/channels.py), and reads other spellings of it from feature level 6 on: `Error` and
`incorrect` are `error`. Capital letters, `_` and `-` make no difference.
"""

from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Final

from gaia_grpc.state.base.commands import SPELLINGS_LEVEL
from gaia_grpc.state.base.text import lower

WORDS: Final[Mapping[str, tuple[str, ...]]] = frozendict(
    {
        "accuracy": (),
        "attempts": (),
        "backspace": (),
        "blur": (),
        "completion": (),
        "correct": ("correct_answer", "right", "right_answer"),
        "correction": ("corrections",),
        "error": ("incorrect", "incorrect_answer", "wrong", "wrong_answer"),
        "errors": (),
        "help": ("help_request",),
        "hesitation": (),
        "hint": ("hint_request", "hints"),
        "idle": (),
        "keypress": ("keystroke",),
        "mistake": ("mistakes",),
        "pause": (),
        "rapid_repeat": (),
        "response_time": (),
    }
)
"""The detector's name of a type -> other words for it."""
ERROR_TYPES: Final = ("error", "errors", "mistake")
SUCCESS_TYPES: Final = ("completion", "correct")


def _plain(metric_type: str) -> str:
    return lower(metric_type).replace("_", "").replace("-", "")


_NAMES: Final = {_plain(word): name for name, others in WORDS.items() for word in (name, *others)}


@lru_cache(1_000)
def name_of(metric_type: str) -> str:
    """The detector's name of a type, or the type itself if the detector has none."""
    return _NAMES.get(_plain(metric_type), metric_type)


class Spellings:
    """Knows other spellings once the cluster's feature level allows it."""

    __slots__ = ("_level",)

    def __init__(self, level: Callable[[], int] = lambda: 0) -> None:
        """`level` returns the cluster's feature level. Without it each type has one spelling."""
        self._level = level

    @property
    def known(self) -> bool:
        """Whether other spellings are known. Once true, it stays so."""
        return self._level() >= SPELLINGS_LEVEL

    @property
    def name_of(self) -> Callable[[str], str]:
        """Maps a type to the name by which the detector looks for it."""
        return name_of if self.known else str

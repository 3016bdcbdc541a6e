"""The table of faults. Each yields its description and who need not make progress meanwhile."""

from collections.abc import Callable
from contextlib import asynccontextmanager
from typing import NamedTuple

FAULTS = {}


class Fault(NamedTuple):
    inject: Callable
    chance: float
    """The share of the plans that have it."""
    is_alone: bool
    """It does not overlap with another fault."""
    is_sudden: bool
    """It takes effect at once, so it can be aimed at a moment."""


def fault(chance, *, alone=False, sudden=False):
    def add(function):
        FAULTS[function.__name__] = Fault(asynccontextmanager(function), chance, alone, sudden)

    return add

"""Bounds of usage, limits, pauses and budgets, which the SDK, the services and the state share."""

from typing import Final

MICROS: Final = 1_000_000
"""Money is counted in millionths."""
MOST_TOKENS: Final = 1_000_000_000
MOST_COST_MICROS: Final = 1_000_000 * MICROS
MOST_LIMITS: Final = 1_000
"""Beyond it, a limit that nobody has set and no worker uses is evicted."""
MOST_PER_MINUTE: Final = 1_000_000_000
MOST_RUNNING: Final = 1_000_000
LONGEST_PAUSE_MS: Final = 3_600_000
MOST_REASON_CHARACTERS: Final = 256
MOST_HOLD_CHARACTERS: Final = 1_024
"""A longer reason of a hold is cut."""
MOST_BUDGETS: Final = 10_000
MOST_PAID_TYPES: Final = 16
"""Task types that a budget tells from free ones. With so many, it takes every type for paid."""
MOST_CAP_MICROS: Final = 1_000_000_000 * MICROS
SHORTEST_PERIOD_MS: Final = 1_000
LONGEST_PERIOD_MS: Final = 3_660 * 86_400_000
MAX_OUTPUT_PIECE_BYTES: Final = 256 << 10
"""Output in one message to a reader."""

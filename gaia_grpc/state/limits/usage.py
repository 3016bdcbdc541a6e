"""Amounts of tokens and money."""

from typing import Final, NamedTuple

from gaia.common.v1 import common_pb2

from gaia_grpc.common.usage_bounds import MOST_COST_MICROS, MOST_TOKENS
from gaia_grpc.state.base import refusal

MOST_IN_A_SUM: Final = 1 << 62
"""A sum stops here: one that overflowed its field would stop every peer."""


class Amount(NamedTuple):
    """The fields of a `Usage`."""

    input_tokens: int = 0
    output_tokens: int = 0
    cost_micros: int = 0

    def plus(self, other: Amount) -> Amount:
        if other is NOTHING:
            return self
        return Amount(*[min(a + b, MOST_IN_A_SUM) for a, b in zip(self, other, strict=True)])

    def at_least(self, other: Amount) -> Amount:
        return Amount(*map(max, self, other, strict=False))

    def message(self) -> common_pb2.Usage | None:
        """Returns None for nothing, so that records without usage keep their bytes."""
        return common_pb2.Usage(**self._asdict()) if any(self) else None


NOTHING: Final = Amount()
_MOST: Final = Amount(MOST_TOKENS, MOST_TOKENS, MOST_COST_MICROS)


def amount_of(usage: common_pb2.Usage) -> Amount:
    amount = Amount(usage.input_tokens, usage.output_tokens, usage.cost_micros)
    return amount if any(amount) else NOTHING


def checked(usage: common_pb2.Usage, field: str = "usage") -> Amount:
    """Returns the amount of a report or estimate. Raises `Refused` if it is negative or absurd."""
    if (amount := amount_of(usage)) is NOTHING:
        return amount
    for name, value, most in zip(Amount._fields, amount, _MOST, strict=True):
        check_range(f"{field}.{name}", value, most)
    return amount


def check_range(field: str, value: int, most: int) -> None:
    """Raises `Refused` unless the value is within 0 to `most`."""
    if not 0 <= value <= most:
        raise refusal.invalid(field, f"{field} is not within 0 to {most}")

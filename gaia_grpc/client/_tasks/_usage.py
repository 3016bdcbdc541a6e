"""Tokens and money of calls to a model."""

from dataclasses import dataclass
from numbers import Integral, Real
lazy from decimal import ROUND_CEILING, Decimal

from gaia.common.v1 import common_pb2

from gaia_grpc.common.usage_bounds import MICROS, MOST_COST_MICROS, MOST_TOKENS
from gaia_grpc.errors import FieldViolation, InvalidArgumentError

type Money = float | Decimal
"""An amount in the currency that the budgets are in."""


@dataclass(frozen=True, slots=True)
class Usage:
    """Tokens and cost of calls to a model. Two of them can be added with `+`.

    Raises:
        InvalidArgumentError: a value is negative, absurdly high, or no number.
    """

    input_tokens: int = 0
    output_tokens: int = 0
    cost: Money = 0.0
    """In the currency that the budgets are in. It is booked in millionths, rounded up."""

    def __post_init__(self) -> None:
        for name in ("input_tokens", "output_tokens"):
            count = getattr(self, name)
            if not isinstance(count, (int, Integral)) or not 0 <= int(count) <= MOST_TOKENS:
                raise _invalid(name, f"must be an integer from 0 to {MOST_TOKENS}, not {count!r}")
        micros_of("cost", self.cost, MOST_COST_MICROS)

    def __add__(self, other: Usage) -> Usage:
        return Usage(
            self.input_tokens + other.input_tokens,
            self.output_tokens + other.output_tokens,
            float(self.cost) + float(other.cost),
        )

    def message(self) -> common_pb2.Usage:
        """Returns it as a message of the API."""
        return common_pb2.Usage(
            input_tokens=self.input_tokens,
            output_tokens=self.output_tokens,
            cost_micros=micros_of("cost", self.cost, MOST_COST_MICROS),
        )


def optional_usage(name: str, usage: Usage | None) -> common_pb2.Usage | None:
    """Returns the message of the argument `name`, or None for None."""
    if usage is None:
        return None
    if isinstance(usage, Usage):
        return usage.message()
    raise _invalid(name, f"must be a gaia_grpc.client.Usage, not {type(usage).__name__}")


def micros_of(name: str, money: object, most_micros: int) -> int:
    """Returns money in millionths, rounded up. Raises `InvalidArgumentError` with the name."""
    if type(money) is float and money == 0:  # the usage of each run of a flow
        return 0
    if isinstance(money, Real | Decimal):
        exact = money if isinstance(money, Decimal) else Decimal(float(money))
        if exact.is_finite() and 0 <= exact <= most_micros // MICROS:
            # Rounded twice, or the float 0.1 would cost 100,001 millionths.
            return int(round(exact * MICROS, 3).to_integral_value(ROUND_CEILING))
    raise _invalid(name, f"must be a number from 0 to {most_micros // MICROS}, not {money!r}")


def _invalid(name: str, problem: str) -> InvalidArgumentError:
    return InvalidArgumentError(f"{name} {problem}", violations=[FieldViolation(name, problem)])

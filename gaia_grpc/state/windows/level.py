"""A student's long-run level in one app: the mean of each feature over past windows.

A window is added every 20 s of activity, after it was judged. So no window is compared with itself.
The mean is drawn to the cohort's as if 20 average windows had come before. Sums are whole
millionths, because they are part of the snapshot.

The model for all apps needs only the first feature, the error rate. It also keeps estimates here
until their outcomes are known (detector/app_rate.py).
"""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Final

from gaia_grpc.state.windows.packing import MICRO

LEARN_EVERY_MS: Final = 20_000
PRIOR_WINDOWS: Final = 20
NOT_YET: Final = -1
MAX_WINDOWS: Final = 1 << 40


@dataclass(slots=True)
class Level:
    """Sums over the past windows of one student in one app; times are those of the timeline."""

    evaluated_ms: int = NOT_YET
    learned_ms: int = NOT_YET
    count: int = 0
    """Number of windows."""
    sums_micro: list[int] = field(default_factory=list)
    """Sum of each feature, in the order of features.FEATURES; empty before the first window."""
    estimates: list[tuple[int, int]] = field(default_factory=list)
    """(time, confidence in millionths) of estimates whose outcomes are not known yet, by time."""
    pushed: tuple[int, ...] = ()
    """Time and severity of the last push of a pattern; empty before the first."""
    muted_until_ms: int = 0
    """End of the student's mute, for her later alerts."""

    def copy(self) -> Level:
        return replace(self, sums_micro=self.sums_micro[:], estimates=self.estimates[:])

    def mean(self, feature: int, cohort: float) -> float:
        """The long-run mean of a feature, drawn to the cohort's."""
        if feature >= len(self.sums_micro):
            return cohort
        seen = self.sums_micro[feature] / MICRO
        return (seen + cohort * PRIOR_WINDOWS) / (self.count + PRIOR_WINDOWS)

    def add(self, values: Sequence[float], clock_ms: int) -> None:
        """Adds one window. If it has more features than the ones before, it is the first."""
        if len(self.sums_micro) < len(values):
            self.count = 0
            self.sums_micro = [0] * len(values)
        del self.sums_micro[len(values) :]
        for at, value in enumerate(values):
            self.sums_micro[at] += round(value * MICRO)
        self.count += 1
        self.learned_ms = clock_ms

    def pack(self) -> list[int]:
        """The numbers that a snapshot keeps."""
        return [self.evaluated_ms, self.learned_ms, self.count, *self.sums_micro]

    def pack_estimates(self) -> list[int]:
        """The estimates, each as two numbers."""
        return [number for estimate in self.estimates for number in estimate]

    @classmethod
    def unpack(
        cls, packed: Sequence[int], estimates: Sequence[int] = (), pushed: Sequence[int] = ()
    ) -> Level:
        """The inverse of both. Raises `ValueError`."""
        if len(packed) < 3 or not 0 <= packed[2] <= MAX_WINDOWS or len(pushed) not in (0, 2):
            raise ValueError("no level of a student")
        pairs = list(zip(estimates[::2], estimates[1::2], strict=True))
        return cls(packed[0], packed[1], packed[2], list(packed[3:]), pairs, tuple(pushed))

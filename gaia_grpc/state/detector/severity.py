"""Turns a student's confidences over time into a severity.

A severity is entered once the confidence stayed at its threshold or above for its dwell time, and
its other conditions held at every estimate. It is left once the confidence stayed below a lower
threshold for `alert.exit_after`. So a confidence that flickers around a threshold changes nothing.
In an app whose students struggle often, all thresholds are higher (`beside_usual`). No severity is
entered while the model's own guards fail (`Estimate.ready`); leaving does not need them.

Conditions: medium needs one group of features that shows trouble, high needs two with failure among
them, critical needs three or a long streak. An alert that stays high for
`detector.unresolved_after` becomes critical too.

This is the severity that the model proposes. alerts/episodes.py combines it with the patterns. The
owner calls `step` at each evaluation, and at multiples of 5 s of the timeline's clock while
`next_check_ms` asks for it.

The groups are many wrong answers, hints, and no right answer for a minute.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final, Protocol

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base.settings import Settings

CHECK_MS: Final = 5_000
IDLE: Final = 0
LOW, MEDIUM, HIGH, CRITICAL = (
    int(alert_pb2.SEVERITY_LOW),
    int(alert_pb2.SEVERITY_MEDIUM),
    int(alert_pb2.SEVERITY_HIGH),
    int(alert_pb2.SEVERITY_CRITICAL),
)
SEVERITIES: Final = (LOW, MEDIUM, HIGH, CRITICAL)
LONG_STREAK: Final = 8
USUAL_RATE: Final = 0.08
NEVER: Final = -1


class SeverityInput(Protocol):
    """The parts of an estimate (struggle_model.py) that decide the severity."""

    @property
    def confidence(self) -> float:
        """Calibrated, 0 to 1."""
        ...

    @property
    def base_rate(self) -> float:
        """How often students struggle in this app."""
        ...

    @property
    def ready(self) -> bool:
        """Whether the model's guards hold."""
        ...

    @property
    def groups(self) -> int:
        """How many groups of features show trouble."""
        ...

    @property
    def failing(self) -> bool:
        """Whether the failure group is among them."""
        ...

    @property
    def streak(self) -> float:
        """Errors since the last success."""
        ...


@dataclass(frozen=True, slots=True)
class Ladder:
    """Thresholds and dwells by severity, LOW first."""

    enter: tuple[float, float, float, float]
    exit: tuple[float, float, float, float]
    dwell_ms: tuple[int, int, int, int]
    exit_after_ms: int
    unresolved_after_ms: int


def read_ladder(settings: Settings) -> Ladder:
    """Reads the thresholds from the settings."""
    number, milliseconds = settings.number, settings.milliseconds
    return Ladder(
        enter=(
            number("detector.low_enter"),
            number("detector.medium_enter"),
            number("detector.high_enter"),
            number("detector.critical_enter"),
        ),
        exit=(
            number("detector.low_exit"),
            number("detector.medium_exit"),
            number("detector.high_exit"),
            number("detector.critical_exit"),
        ),
        dwell_ms=(
            0,
            milliseconds("detector.medium_after"),
            milliseconds("detector.high_after"),
            milliseconds("detector.critical_after"),
        ),
        exit_after_ms=milliseconds("alert.exit_after"),
        unresolved_after_ms=milliseconds("detector.unresolved_after"),
    )


@dataclass(slots=True)
class SeverityState:
    """The severity of one student in one app; times in milliseconds, -1 for none."""

    severity: int = IDLE
    """`gaia.alert.v1.Severity`; 0 while there is no episode."""
    below_ms: int = NEVER
    """Since when the confidence has been below the exit of `severity`."""
    high_ms: int = NEVER
    """Since when the severity has been high or critical."""
    since_ms: list[int] = field(default_factory=lambda: [NEVER] * len(SEVERITIES))
    """Since when each severity could be entered."""

    @property
    def idle(self) -> bool:
        """Whether it holds no information and can be dropped."""
        return self.severity == IDLE and max(self.since_ms) == NEVER

    def pack(self) -> list[int]:
        """The numbers that a snapshot keeps."""
        return [self.severity, self.below_ms, self.high_ms, *self.since_ms]

    @classmethod
    def unpack(cls, packed: Sequence[int]) -> SeverityState:
        """The inverse. Raises `ValueError`."""
        if len(packed) != 3 + len(SEVERITIES) or not IDLE <= packed[0] <= CRITICAL:
            raise ValueError("no machine of an episode")
        return cls(packed[0], packed[1], packed[2], list(packed[3:]))


def next_check_ms(state: SeverityState, clock_ms: int) -> int | None:
    """Time of the next evaluation if none comes before; None if nothing is pending."""
    return None if state.idle else (clock_ms // CHECK_MS + 1) * CHECK_MS


def beside_usual(confidence: float, base_rate: float) -> float:
    """The confidence that says as much in an app with a base rate of 8 %.

    The thresholds are made for such an app. Where half of the students struggle, nearly every
    confidence would reach them. So what counts there is how much smaller the chance of no struggle
    is than usual. Where students struggle less, the confidence stays as it is.
    """
    if base_rate <= USUAL_RATE:
        return confidence
    return 1.0 - (1.0 - confidence) * (1.0 - USUAL_RATE) / (1.0 - base_rate)


def step(
    state: SeverityState,
    clock_ms: int,
    estimate: SeverityInput,
    ladder: Ladder,
    *,
    is_empty: bool = False,
) -> bool:
    """Takes in one estimate; returns whether the severity changed.

    A window that `is_empty` is below every threshold. Its confidence is the base rate, which would
    stay above a low exit for ever.
    """
    before = state.severity
    confidence = -1.0 if is_empty else beside_usual(estimate.confidence, estimate.base_rate)
    for at, severity in enumerate(SEVERITIES):
        if confidence < ladder.enter[at] or not _may_enter(severity, estimate):
            state.since_ms[at] = NEVER
        elif state.since_ms[at] == NEVER:
            state.since_ms[at] = clock_ms
    _rise(state, clock_ms, estimate, confidence, ladder)
    if state.severity == before:
        _fall(state, clock_ms, confidence, ladder)
    else:
        state.below_ms = NEVER
    if state.severity < HIGH:
        state.high_ms = NEVER
    elif state.high_ms == NEVER:
        state.high_ms = clock_ms
    return state.severity != before


def _meets_conditions(severity: int, estimate: SeverityInput) -> bool:
    if severity == CRITICAL:
        return estimate.groups >= 3 or estimate.streak >= LONG_STREAK
    if severity == HIGH:
        return estimate.groups >= 2 and estimate.failing
    return severity < MEDIUM or estimate.groups >= 1


def _may_enter(severity: int, estimate: SeverityInput) -> bool:
    return estimate.ready and _meets_conditions(severity, estimate)


def _rise(
    state: SeverityState,
    clock_ms: int,
    estimate: SeverityInput,
    confidence: float,
    ladder: Ladder,
) -> None:
    for severity, since_ms, dwell_ms in zip(
        SEVERITIES, state.since_ms, ladder.dwell_ms, strict=True
    ):
        if since_ms != NEVER and clock_ms - since_ms >= dwell_ms:
            state.severity = max(state.severity, severity)
    unresolved = (
        state.severity == HIGH
        and state.high_ms != NEVER
        and clock_ms - state.high_ms >= ladder.unresolved_after_ms
    )
    if (
        unresolved
        and confidence >= ladder.exit[HIGH - LOW]
        and _meets_conditions(CRITICAL, estimate)
    ):
        state.severity = CRITICAL


def _fall(state: SeverityState, clock_ms: int, confidence: float, ladder: Ladder) -> None:
    if state.severity == IDLE or confidence >= ladder.exit[state.severity - LOW]:
        state.below_ms = NEVER
        return
    if state.below_ms == NEVER:
        state.below_ms = clock_ms
    if clock_ms - state.below_ms < ladder.exit_after_ms:
        return
    state.below_ms = NEVER
    left = [each for each in SEVERITIES if each < state.severity]
    kept = [each for each in left if confidence >= ladder.exit[each - LOW]]
    state.severity = max(kept, default=IDLE)

"""Metrics of simulated students for tests: normal work, and trouble that the detector must find.

A sample is (metric_type, value, age in milliseconds), so `event_time_ms = now - age`. Samples are
not sorted by time. All chance comes from a seeded `random.Random`, so a trace can be repeated.
"""

import random
from collections.abc import Callable, Mapping, Sequence

type Sample = tuple[str, float, int]

HESITATIONS = ("hesitation", "pause", "idle")
"""Metric types for a pause. The value is in seconds."""


def _spaced(metric_type: str, count: int, gap_ms: int, *, begin_ms: int) -> list[Sample]:
    """Returns `count` samples of value 1, `gap_ms` apart. The first has the age `begin_ms`."""
    return [(metric_type, 1.0, begin_ms - at * gap_ms) for at in range(count)]


def normal(draw: random.Random) -> list[Sample]:
    """Returns normal work, which needs no teacher.

    20 key presses, 2 corrections of 0 to 2 keys, one accuracy of 85 to 99 and one answer after 800
    to 1,199 ms.
    """
    return [
        *_spaced("keypress", 20, 1_000, begin_ms=20_000),
        *(("backspace", float(draw.randint(0, 2)), draw.randint(1, 20_000)) for _ in range(2)),
        ("accuracy", float(draw.randint(85, 99)), 1),
        ("response_time", float(draw.randint(800, 1_199)), 1),
    ]


def excessive_errors(draw: random.Random) -> list[Sample]:
    """Returns 6 errors, 10 s apart."""
    return _spaced("error", 6, 10_000, begin_ms=draw.randint(50_001, 240_000))


def repeated_errors(draw: random.Random) -> list[Sample]:
    """Returns 3 errors, 10 s apart."""
    return _spaced("error", 3, 10_000, begin_ms=draw.randint(20_001, 240_000))


def excessive_corrections(draw: random.Random) -> list[Sample]:
    """Returns 25 corrections, 2 s apart."""
    return _spaced("backspace", 25, 2_000, begin_ms=draw.randint(48_001, 240_000))


def repeated_corrections(draw: random.Random) -> list[Sample]:
    """Returns 12 corrections, 2 s apart."""
    return _spaced("backspace", 12, 2_000, begin_ms=draw.randint(22_001, 240_000))


def prolonged_hesitation(draw: random.Random) -> list[Sample]:
    """Returns one pause of 35 s, with any of its metric types."""
    return [(draw.choice(HESITATIONS), 35.0, draw.randint(1, 240_000))]


def performance_degradation(draw: random.Random) -> list[Sample]:
    """Returns accuracies that fall from 95 to 50 within 25 s."""
    begin_ms = draw.randint(26_000, 240_000)
    return [("accuracy", 95.0 - 9.0 * at, begin_ms - 5_000 * at) for at in range(6)]


def mixed_struggle(draw: random.Random) -> list[Sample]:
    """Returns 6 errors, and 25 corrections at the same time."""
    begin_ms = draw.randint(50_001, 240_000)
    return [
        *_spaced("error", 6, 10_000, begin_ms=begin_ms),
        *_spaced("backspace", 25, 2_000, begin_ms=begin_ms),
    ]


TROUBLES: Mapping[str, Callable[[random.Random], list[Sample]]] = frozendict(
    {
        "excessive_errors": excessive_errors,
        "repeated_errors": repeated_errors,
        "excessive_corrections": excessive_corrections,
        "repeated_corrections": repeated_corrections,
        "prolonged_hesitation": prolonged_hesitation,
        "performance_degradation": performance_degradation,
        "mixed_struggle": mixed_struggle,
    }
)
"""Traces by the name of the pattern that must find them."""


def shuffled(draw: random.Random, *traces: Sequence[Sample]) -> list[Sample]:
    """Returns several traces of one student as one, in random order."""
    samples = [sample for trace in traces for sample in trace]
    draw.shuffle(samples)
    return samples

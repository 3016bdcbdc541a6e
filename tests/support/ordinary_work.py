"""Five minutes of metrics from a student who needs no help."""

import random

from gaia_grpc.testing.traces import Sample, normal

SPAN_MS = 300_000
"""As long as a rolling window."""


def answering(draw: random.Random, *, wrong: float = 0.1) -> list[Sample]:
    """Returns five minutes of answers, 8 to 20 s apart; `wrong` is the probability of an error."""
    samples = normal(draw)
    age_ms = SPAN_MS - draw.randint(1, 8_000)
    while age_ms > 0:
        right = draw.random() >= wrong
        samples.append(("correct" if right else "error", 1.0, age_ms))
        samples.append(("response_time", float(draw.randint(2_000, 9_000)), age_ms))
        age_ms -= draw.randint(8_000, 20_000)
    return samples


def typing(draw: random.Random, *, corrections_per_minute: float = 8.0) -> list[Sample]:
    """Returns five minutes of typing at two keys a second. Adults make 8 corrections a minute."""
    samples: list[Sample] = []
    for age_ms in range(SPAN_MS - 500, 0, -500):
        corrects = draw.random() < corrections_per_minute / 120
        samples.append(("backspace" if corrects else "keypress", 1.0, age_ms))
    return samples

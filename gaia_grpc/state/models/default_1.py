"""Model `default-1`, for apps without data: weights and cohort figures set by hand.

It is fitted to no data, so its confidence ranks students and is no measured frequency. The base
rate lies between two figures: 0.038 coded by observers in classrooms, and 0.077 in algebra lessons.
"""

from typing import Final

from gaia_grpc.state.models.form import Model, Weight

MODEL: Final = Model(
    version="default-1",
    since_level=3,
    base_rate=0.05,
    intercept=-2.9444389791664403,
    weights=(
        Weight("error_rate", 0.22, 0.15, 0.9, 0.1),
        Weight("wrong_of_last_10", 0.2, 0.2, 0.5, 0.1),
        Weight("error_streak", 0.5, 1.5, 0.5, 0.2),
        Weight("stuck", 0.15, 0.25, 0.5, 0.0),
        Weight("error_rate_1min", 0.24, 0.12, 0.35, 0.0),
        Weight("hints", 0.3, 0.6, 0.6, 0.1),
        Weight("low_output", -2.2, 0.8, 0.4, 0.1),
        Weight("pace_change", 0.3, 0.3, 0.3, 0.0),
        Weight("idle", 0.03, 0.1, 0.2, 0.0),
        Weight("corrections", 0.1, 0.1, 0.15, 0.0),
        Weight("blur", 0.1, 0.4, 0.1, 0.0),
        Weight("rapid_repeat", 0.1, 0.4, 0.1, 0.0),
    ),
    calibration=((0.0, 0.0), (1.0, 1.0)),
    reliability=(),
)

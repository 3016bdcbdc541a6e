"""Model `any-1`, for all apps: wrong answers among the last 10, hints, and the usual error rate.

Fitted to 1,420 students of six apps, each app with the same say. The weights are the same for every
app; alerts/app_rates.py learns how often students of an app struggle. The calibration and the
reliability were counted on students that were left out. Features without a weight are not read.
"""

from typing import Final

from gaia_grpc.state.models.form import Model, Weight

MODEL: Final = Model(
    version="any-1",
    since_level=12,
    base_rate=0.1,
    intercept=-2.598846,
    weights=(
        Weight("error_rate", 0.333467, 0.158275, 0.0, 1.0266),
        Weight("wrong_of_last_10", 0.353616, 0.235508, 0.5209, 0.0),
        Weight("error_streak", 0.957351, 1.577005, 0.0, 0.0),
        Weight("stuck", 0.095244, 0.134145, 0.0, 0.0),
        Weight("error_rate_1min", 0.292558, 0.144381, 0.0, 0.0),
        Weight("hints", 0.507825, 0.967598, 0.4444, 0.0),
        Weight("low_output", -2.497453, 0.658709, 0.0, 0.0),
        Weight("pace_change", 0.349711, 0.36292, 0.0, 0.0),
        Weight("idle", 0.0, 1.0, 0.0, 0.0),
        Weight("corrections", 0.004079, 0.835754, 0.0, 0.0),
        Weight("blur", 0.0, 1.0, 0.0, 0.0),
        Weight("rapid_repeat", 0.0, 1.0, 0.0, 0.0),
    ),
    calibration=(
        (0.0, 0.0),
        (0.02, 0.018113),
        (0.04, 0.037814),
        (0.06, 0.058163),
        (0.08, 0.078931),
        (0.1, 0.1),
        (0.15, 0.153551),
        (0.2, 0.207849),
        (0.25, 0.262483),
        (0.3, 0.317171),
        (0.4, 0.425893),
        (0.5, 0.532707),
        (0.6, 0.636605),
        (0.8, 0.832014),
        (1.0, 1.0),
    ),
    reliability=(
        (0.0, 0.0122, 2716),
        (0.05, 0.0445, 2788),
        (0.1, 0.1158, 1192),
        (0.15, 0.1765, 827),
        (0.2, 0.2528, 815),
        (0.25, 0.2651, 777),
        (0.3, 0.3887, 1132),
        (0.4, 0.4489, 793),
        (0.5, 0.5927, 960),
    ),
)

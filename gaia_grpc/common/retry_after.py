"""Reads the wait that an HTTP response asks for."""

import math
from collections.abc import Mapping
from contextlib import suppress
from datetime import UTC, datetime
from email.utils import parsedate_to_datetime

LONGEST_WAIT_S = 3_600.0


def retry_after_s(headers: Mapping[str, str], now: datetime) -> float | None:
    """Returns the wait that the headers ask for; None for nonsense or a date in the past."""
    waits: list[float] = []
    header = headers.get("retry-after", "")
    with suppress(ValueError):
        waits.append(float(headers.get("retry-after-ms", "")) / 1_000)
    with suppress(ValueError):
        waits.append(float(header))
    with suppress(ValueError, OverflowError):
        moment = parsedate_to_datetime(header)
        waits.append((moment.replace(tzinfo=moment.tzinfo or UTC) - now).total_seconds())
    return next((min(each, LONGEST_WAIT_S) for each in waits if 0 < each < math.inf), None)

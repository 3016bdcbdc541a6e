"""The fields of a cron expression, and the steps that they can have."""

import re

FIELDS = ("minute", "hour", "day-of-month", "month", "day-of-week")
"""As cronsim names them in its errors."""
LENGTHS = (60, 24, 31, 12, 7)
"""The number of values of each field."""
UNITS = {"minute": "m", "hour": "h", "day-of-month": "d"}
LEADING_STAR = re.compile(r"^\*/\d+,")
"""In `0 0 */100,1-7 * MON`, the first Monday, it is no interval: it makes both day fields count."""


def step_error(expression: str) -> str:
    """Returns the error for a step such as `*/90`, which cronsim takes for one value."""
    for word, name, length in zip(expression.split(), FIELDS, LENGTHS, strict=False):
        parts = LEADING_STAR.sub("", word) if name.startswith("day") else word
        step = max(map(int, re.findall(r"/(\d+)", parts)), default=1)
        if step > length:
            interval = f" (`--every {step}{UNITS[name]}`)" if name in UNITS else ""
            return (
                f"has the {name} `{word}`, but cron restarts a step after {length}: set an "
                f"interval instead{interval}"
            )
    return ""

"""One metric of a recorded log."""

from collections.abc import Iterator
from typing import NamedTuple

from gaia_grpc.common.ids import is_plain_id
from gaia_grpc.files.rows import CellError
from gaia_grpc.files.times import MAX_RESPONSE_MS


class RecordedMetric(NamedTuple):
    """One metric of a recorded log; times in milliseconds since 1970."""

    at_ms: int
    student_id: str
    app_name: str
    metric_type: str
    value: float


def checked_type(text: str, name: str) -> str:
    """Returns a metric type that the cluster takes, or raises `CellError`."""
    if not text:
        raise CellError(f"{name} is missing")
    if not is_plain_id(text):
        raise CellError(f"{name} malformed", text)
    return text


def response_time(
    at_ms: int, student_id: str, app_name: str, response_ms: int
) -> Iterator[RecordedMetric]:
    """Yields the metric, unless the student was away."""
    if 0 <= response_ms <= MAX_RESPONSE_MS:
        yield RecordedMetric(at_ms, student_id, app_name, "response_time", float(response_ms))

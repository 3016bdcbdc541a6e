"""Right and wrong answers that an app reports as `record("correct", is_right)`.

The value of a metric is a count, so `correct` with False would be no answer at all, and a student
who gets everything wrong would raise no alert.
"""

from functools import lru_cache

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.client.account import LOG

RIGHT = "correct"
WRONG = "error"
SPELLINGS = {
    **dict.fromkeys(("correct", "correctanswer", "right", "rightanswer"), RIGHT),
    **dict.fromkeys(("error", "errors", "mistake", "mistakes"), WRONG),
    **dict.fromkeys(("incorrect", "incorrectanswer", "wrong", "wronganswer"), WRONG),
}
"""The types that the detector reads as answers, in lower case and without `_` and `-`."""
MAX_PAIR_MS = 500
"""A False and an error that follow each other within this time are the same answer."""


class _Exact(float):
    """A value that means just what it says."""


ONE_ANSWER = _Exact(1)
"""The value that `answer` records. It never pairs with another metric."""


@lru_cache(1_000)
def answer_kind(metric_type: str) -> str:
    """Returns `RIGHT` or `WRONG`, or "" for a type that is no answer."""
    return SPELLINGS.get(str(metric_type).lower().replace("_", "").replace("-", ""), "")


def is_bool(value: object) -> bool:
    """Returns whether the value is a bool of Python or of numpy."""
    return type(value).__name__ in ("bool", "bool_")


class Answers:
    """Turns `correct` with False into an error, and warns of answers that count for nothing.

    An app may report a wrong answer twice, as `correct` with False and as `error`. That stays one
    error. Each buffer has one such object, guarded by the buffer's lock.
    """

    def __init__(self, app_name: str) -> None:
        self._app_name = app_name
        self._unpaired: tuple[str, int] | None = None
        """Kind and time of the latest answer, if it was wrong and has been reported only once."""
        self._kinds: set[str] = set()
        self._zeros = 0
        self._warned = False

    def adjust(self, metric: metrics_pb2.Metric, kind: str, value: object) -> None:
        """Changes a metric of this `answer_kind` to what the app meant by `value`."""
        before, self._unpaired = self._unpaired, None
        is_false = not metric.value and is_bool(value)
        self._kinds.add(kind)
        is_wrong = is_false if kind == RIGHT else metric.value == 1
        if is_wrong and value is not ONE_ANSWER:
            at_ms = metric.event_time_ms
            if before and before[0] != kind and abs(at_ms - before[1]) <= MAX_PAIR_MS:
                metric.metric_type, metric.value = RIGHT, 0.0
                return
            self._unpaired = kind, at_ms
            if kind == RIGHT:
                metric.metric_type, metric.value = WRONG, 1.0
        elif is_false or (kind == RIGHT and not metric.value):
            self._zeros += 1

    def warn_of_zeros(self, least: int) -> None:
        """Warns once if `least` answers counted for nothing and the app sends one kind only."""
        if self._zeros >= least and len(self._kinds) == 1 and not self._warned:
            self._warned = True
            LOG.warning(
                "the app %r records %s, which counts no answer, because the value of a metric is a "
                "count; call answer(correct=...) for each answer",
                self._app_name,
                "correct with 0" if RIGHT in self._kinds else "error with False",
            )

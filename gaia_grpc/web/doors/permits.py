"""The declaration of what a pass may use: calls, fields and ages. All else is refused.

So a new call or field is closed to students until it is listed here.

With a pass, the headers `Gaia-School` and `Gaia-Client` are ignored, and so are omissions that are
older than `MAX_AGE_MS`. `Connect-Timeout-Ms` can only shorten the default timeout.
"""

from collections.abc import Mapping
from enum import Enum, auto
from typing import Any, Final

from gaia.answer.v1.answer_pb2 import GetMarkRequest, GetWorkRequest, SubmitAnswerRequest
from gaia.join.v1.join_pb2 import LeaveNameRequest
from gaia.metrics.v1.metrics_pb2 import PublishMetricsRequest

from gaia_grpc.common.ids import check_school_id
from gaia_grpc.errors import PermissionDeniedError
from gaia_grpc.web.doors.passes import OWN_APP, Pass


class Use(Enum):
    """The treatment of a field that comes with a pass."""

    FREE = auto()
    """The page chooses its value. Not for a field that holds messages: list their fields."""
    OWN = auto()
    """The pass fills it in, and refuses another value."""
    IGNORED = auto()
    """It is cleared, and named in `IGNORED_HEADER`. For fields that a release took from a pass."""


Fields = Mapping[str, "Use | Fields"]


class Permit:
    """The fields of one message that a pass may set."""

    def __init__(self, message: Any, fields: Fields) -> None:
        """`message` is a descriptor. Raises `ValueError` if the fields don't fit it."""
        self._own = [name for name, use in fields.items() if use is Use.OWN]
        self._free: set[str] = set()
        self._ignored = {name for name, use in fields.items() if use is Use.IGNORED}
        self._parts: dict[str, Permit] = {}
        for name, use in fields.items():
            inner = message.fields_by_name[name].message_type
            if not isinstance(use, Use):
                part = Permit(inner, use)
                if part._free == set(inner.fields_by_name):
                    self._free.add(name)  # so no call pays a step for each metric
                else:
                    self._parts[name] = part
            elif use is Use.FREE and inner is not None:
                raise ValueError(f"list the fields of {message.name}.{name}")
            elif use is Use.FREE:
                self._free.add(name)

    def bind(self, found: Pass, request: Any) -> set[str]:
        """Makes a request the holder's own; returns the names of the fields that it has cleared.

        Raises:
            PermissionDeniedError: it has a field that is not listed, or other ids than the pass.
        """
        # A peer may be newer than this process, and know such a field.
        size_bytes = request.ByteSize()
        request.DiscardUnknownFields()
        if request.ByteSize() != size_bytes:
            raise _not_yours("a pass may not set a field that this web process does not know")
        ignored: set[str] = set()
        self._bind(found, request, ignored)
        return ignored

    def _bind(self, found: Pass, message: Any, ignored: set[str]) -> None:
        for field, value in message.ListFields():
            name = field.name
            if name in self._free:
                continue
            if name in self._parts:
                for each in value if field.is_repeated else (value,):
                    self._parts[name]._bind(found, each, ignored)
            elif name in self._ignored:
                message.ClearField(name)
                ignored.add(name)
            elif name not in self._own:
                raise _not_yours(f"a pass may not set {name}")
            elif getattr(found, name) not in (value, check_school_id(name, value)):
                raise _not_yours(f"{name} is not that of the pass; leave it empty")
        for name in self._own:
            setattr(message, name, getattr(found, name))


def _free(*names: str) -> Fields:
    return dict.fromkeys(names, Use.FREE)


def _not_yours(message: str) -> PermissionDeniedError:
    return PermissionDeniedError(message, reason="NOT_YOUR_PASS")


PUBLISH: Final = "/gaia.metrics.v1.MetricsService/PublishMetrics"
ANSWERS: Final = "/gaia.answer.v1.AnswerService/"
GET_WORK: Final = f"{ANSWERS}GetWork"
SUBMIT_ANSWER: Final = f"{ANSWERS}SubmitAnswer"
LEAVE_NAME: Final = "/gaia.join.v1.JoinService/LeaveName"
XAPI: Final = "/xapi/"

_IDS: Final = dict.fromkeys(("student_id", "classroom_id", "app_name"), Use.OWN)
_HOLD: Final = dict.fromkeys(("student_id", "classroom_id", "hold_key"), Use.OWN)
_WAIT: Final = {"wait": _free("seconds", "nanos")}
_BATCH: Final[Fields] = {
    **_IDS,
    **_free("source_id", "source_epoch", "sequence", "event_id", "sent_at_ms"),
    "metrics": _free("metric_type", "value", "event_time_ms"),
    "omissions": _free("metric_type", "count", "event_time_ms", "reason"),
}
_METRICS: Final = Permit(
    PublishMetricsRequest.DESCRIPTOR, {"batches": _BATCH, "may_wait": Use.IGNORED}
)
CALLS: Final = {
    PUBLISH: _METRICS,
    XAPI: _METRICS,  # for the batches that its statements become
    SUBMIT_ANSWER: Permit(
        SubmitAnswerRequest.DESCRIPTOR,
        # A short deadline cuts off each call of a model, and the school pays for it.
        {
            **_IDS,
            "hold_key": Use.OWN,
            **_free("answer_key", "question_id", "text"),
            "deadline": Use.IGNORED,
        },
    ),
    f"{ANSWERS}GetMark": Permit(
        GetMarkRequest.DESCRIPTOR,
        {
            **_IDS,
            **_free("answer_key", "until_open", "consistency", "more_keys", "known_version"),
            **_WAIT,
        },
    ),
    GET_WORK: Permit(
        GetWorkRequest.DESCRIPTOR,
        {**_HOLD, **_free("known_version", "consistency", "with_closed", "set_id"), **_WAIT},
    ),
    LEAVE_NAME: Permit(LeaveNameRequest.DESCRIPTOR, _HOLD),
}
SHOW_THE_KEY: Final = (GET_WORK, SUBMIT_ANSWER)
"""For these calls the cluster checks the hold itself."""
FOR_OWN_APP: Final = (GET_WORK, LEAVE_NAME)
"""No other app may read a student's sets and answers, or end her hold."""
MAX_AGE_MS: Final = 55 * 60_000
"""The age of a metric, omission or statement. The cluster recognises a repetition for an hour."""
AGE_GRACE_MS: Final = 5_000
"""The JavaScript SDK goes by the age of a batch, whose first metric is up to 3 s older."""
IGNORED_HEADERS: Final = ("gaia-school", "gaia-client")
TIME_HEADERS: Final = ("connect-timeout-ms", "grpc-timeout")
"""They may shorten the time of a call, and are ignored if they would lengthen it."""
IGNORED_HEADER: Final = "gaia-ignored"


def check_call(found: Pass, call: str) -> None:
    """Raises `PermissionDeniedError` unless the pass may make this call."""
    closed = () if found.app_name == OWN_APP else FOR_OWN_APP
    if call not in CALLS or call in closed:
        names = ", ".join(each.rpartition("/")[2] or each for each in CALLS if each not in closed)
        raise PermissionDeniedError(f"a pass may only call {names}", reason="ROLE")

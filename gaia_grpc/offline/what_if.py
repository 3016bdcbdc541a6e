"""Answers "what if": the alerts that other settings would have raised in a classroom's past.

The detector's inputs (MetricsService/ListDetectorInputs, in steps of 5 s) are published as metrics
to a state machine in this process: once with the current settings, and once with the changed ones.
Both runs get the same inputs, so all differences come from the settings. The inputs are coarser
than the metrics were, so neither run is exact to the second. Peers only deliver the inputs.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from gaia.alert.v1 import alert_pb2
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.state.base.settings import check_digits, rounded_for_apply
from gaia_grpc.state.offline import OfflineState
from gaia_grpc.state.windows.packing import MICRO

STEP_MS: Final = 5_000
LOG_STEPS: Final = 64.0
SAME_WITHIN_MS: Final = 300_000
"""Two alerts of a student in an app count as the same one if they began at most this far apart."""
TIMELINE: Final = "what-if"
MOST_EACH_STEP: Final = 1_000
"""Most metrics for one step of a channel. With more inputs each metric gets a larger value."""
QUIET_MS: Final = 3_600_000
"""Time after the last step, so that all alerts end."""

type Change = tuple[str, str]
"""(setting, value)."""
type Key = tuple[str, str]
"""(student_id, app_name)."""
_TYPES: Final = {"idle": "pause"}
"""Metric types of channels with another name."""


@dataclass(frozen=True, slots=True)
class Difference:
    """An alert that differs between the runs; None on the side that lacks it."""

    before: alert_pb2.Alert | None
    after: alert_pb2.Alert | None

    @property
    def what(self) -> str:
        """`added`, `gone` or `severity`."""
        if self.before is None:
            return "added"
        return "gone" if self.after is None else "severity"


def differences(
    windows: Sequence[metrics_pb2.DetectorInputs],
    settings: Sequence[Change],
    changes: Sequence[Change],
) -> tuple[int, int, list[Difference]]:
    """Returns the number of alerts with the current settings, that with the changes, and the
    differences by time. Raises `InvalidArgumentError` if a change names no setting."""
    known = {name for name, _ in settings}
    for name, _ in changes:
        if name not in known:
            raise InvalidArgumentError(f"no setting {name!r}")
    check_digits(changes)
    settings = [(name, rounded_for_apply(name, value)) for name, value in settings]
    before = alerts_of(windows, settings)
    changed = dict(changes)
    after = alerts_of(windows, [(name, changed.get(name, value)) for name, value in settings])
    return len(before), len(after), compare(before, after)


def alerts_of(
    windows: Sequence[metrics_pb2.DetectorInputs], settings: Sequence[Change]
) -> list[alert_pb2.Alert]:
    """The alerts that these inputs raise, by begin, each with its highest severity.

    Raises `InvalidArgumentError` if a setting is refused.
    """
    state = OfflineState(settings)
    sequences: Counter[Key] = Counter()

    def publish(key: Key, metrics: Sequence[metrics_pb2.Metric], sent_at_ms: int) -> None:
        sequences[key] += 1
        batch = metrics_pb2.MetricBatch(
            source_id="\n".join(key),
            source_epoch=1,
            sequence=sequences[key],
            timeline_id=TIMELINE,
            student_id=key[0],
            app_name=key[1],
            sent_at_ms=sent_at_ms,
            metrics=metrics,
        )
        state.publish([batch])

    steps: dict[int, dict[Key, list[metrics_pb2.Metric]]] = {}
    for window in windows:
        for channel in window.channels:
            for step, count, total in zip(channel.steps, channel.counts, channel.sums, strict=True):
                key = (window.student_id, window.app_name)
                steps.setdefault(step, {}).setdefault(key, []).extend(
                    metrics_of(channel.channel, step, count, total)
                )
    for step in sorted(steps):
        for key in sorted(steps[step]):
            publish(key, steps[step][key], (step + 1) * STEP_MS)
    if steps:
        last_ms = (max(steps) + 1) * STEP_MS + QUIET_MS
        tick = metrics_pb2.Metric(metric_type="end", value=1, event_time_ms=last_ms)
        publish(("end", "end"), [tick], last_ms)
    worst: dict[str, alert_pb2.Alert] = {}
    for event in state.alert_events(TIMELINE):
        known = worst.get(event.alert.alert_id)
        if known is None or event.alert.severity > known.severity:
            worst[event.alert.alert_id] = event.alert
    return sorted(worst.values(), key=lambda alert: alert.detected_at_ms)


def compare(
    before: Sequence[alert_pb2.Alert], after: Sequence[alert_pb2.Alert]
) -> list[Difference]:
    """Alerts that were added, are gone, or have another severity, by time."""
    left = list(after)
    found: list[Difference] = []
    for alert in before:
        twin = next((each for each in left if _same(alert, each)), None)
        if twin is None:
            found.append(Difference(alert, None))
            continue
        left.remove(twin)
        if twin.severity != alert.severity:
            found.append(Difference(alert, twin))
    found += [Difference(None, alert) for alert in left]
    return sorted(found, key=_begin_ms)


def _begin_ms(difference: Difference) -> int:
    alert = difference.before or difference.after
    return alert.detected_at_ms if alert is not None else 0


def _same(one: alert_pb2.Alert, other: alert_pb2.Alert) -> bool:
    return (one.student_id, one.app_name) == (other.student_id, other.app_name) and abs(
        one.detected_at_ms - other.detected_at_ms
    ) <= SAME_WITHIN_MS


def metrics_of(channel: str, step: int, count: int, total: int) -> Iterable[metrics_pb2.Metric]:
    """Metrics of a channel with this sum, spread over one step of 5 s."""
    count = min(count, MOST_EACH_STEP)
    value = total / count / MICRO
    if channel == "response_time":
        value = 2.0 ** (total / count / LOG_STEPS) / MICRO
    for at in range(count):
        yield metrics_pb2.Metric(
            metric_type=_TYPES.get(channel, channel),
            value=value,
            event_time_ms=step * STEP_MS + (at + 1) * STEP_MS // count,
        )

"""An alert at its worst, which is how it is shown once it has ended (feature level 30).

The worst is its highest severity, and within that its highest risk. The last explanation would
describe the student's recovery instead.
"""

from typing import Final

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_store import Episode

REASON: Final = (
    "pattern", "severity", "confidence", "evidence", "explanation", "base_rate", "coverage",
    "model_version", "suggested_action",
)  # fmt: skip
"""The fields that say why an alert has its severity."""


def is_worst(episode: Episode, alert: alert_pb2.Alert) -> bool:
    """Returns whether a listed alert is at least as bad as it has ever been."""
    if alert.severity < max(episode.peak, alert_pb2.SEVERITY_MEDIUM):
        return False
    worst = alert_pb2.Alert.FromString(episode.peak_reason)
    return (alert.severity, alert.confidence) >= (worst.severity, worst.confidence)


def reason_of(alert: alert_pb2.Alert) -> bytes:
    """Returns an alert that has only the fields of its reason."""
    reason = alert_pb2.Alert(**{name: getattr(alert, name) for name in REASON})
    return reason.SerializeToString(deterministic=True)


def show_worst(episode: Episode, alert: alert_pb2.Alert) -> None:
    """Gives an alert its highest severity, with the reason of that time if it was stored."""
    if episode.peak_reason:
        for name in REASON:
            alert.ClearField(name)
        alert.MergeFromString(episode.peak_reason)
    alert.severity = alert_pb2.Severity.ValueType(max(alert.severity, episode.peak))

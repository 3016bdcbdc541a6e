"""Writes the changes of an alert into its student's row.

From feature level 30 on, the row has an entry for each time that an alert lists her. The entry
begins when she was listed, and ends when the alert falls to low or ends. An alert that never lists
her has one entry. Below that level, every alert has one.
"""

from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.alerts.episode_alerts import is_void
from gaia_grpc.state.alerts.notification import ON_THE_WAY_MS
from gaia_grpc.state.detector.severity import MEDIUM
from gaia_grpc.state.lessons.row import Row, RowAlert


def last_entry(row: Row, number: int) -> RowAlert | None:
    """Returns the newest entry of an alert."""
    return next((each for each in reversed(row.alerts) if each.number == number), None)


def lists_again(row: Row, number: int, alert: alert_pb2.Alert, change: int) -> bool:
    """Returns whether a change begins a listing for which the row has no entry."""
    known = last_entry(row, number)
    if change != alert_pb2.ALERT_CHANGE_SEVERITY_RAISED or alert.severity < MEDIUM:
        return False
    return known is None or 0 < known.end_ms <= alert.listed_at_ms


def follow_listing(
    row: Row, known: RowAlert, alert: alert_pb2.Alert, change: int, now_ms: int, mute_ms: int
) -> None:
    """Updates the newest entry of an alert."""
    # An action on an alert that has long been low is about something else.
    is_answer = not known.end_ms or (alert.resolved_at_ms or now_ms) <= known.end_ms + ON_THE_WAY_MS
    if change == alert_pb2.ALERT_CHANGE_INTERVENTION:
        if is_answer and not known.visit_ms:
            known.visit_ms = now_ms
    elif change == alert_pb2.ALERT_CHANGE_RESOLVED:
        known.closed_by_teacher = is_answer and bool(alert.resolved_by)
        if is_void(alert) and not known.visit_ms:
            row.alerts.remove(known)
        elif not known.end_ms:
            _end(row, known, alert, alert.resolved_at_ms, mute_ms)
    elif known.end_ms > alert.listed_at_ms and alert.severity >= MEDIUM:
        # Another alert has kept her listed while this one was low.
        known.end_ms, known.muted = 0, False
        known.severity = max(known.severity, alert.severity)
    elif not known.end_ms:
        if known.severity < MEDIUM <= alert.severity:
            # She may have been listed for a while, by another alert.
            known.start_ms = max(alert.listed_at_ms or now_ms, row.first_ms)
            visits_ms = [at_ms for at_ms, _ in row.visits if at_ms >= known.start_ms]
            known.visit_ms = min(visits_ms, default=0)
        elif alert.severity < MEDIUM <= known.severity:
            _end(row, known, alert, now_ms, mute_ms)
        known.severity = max(known.severity, alert.severity)


def _end(row: Row, known: RowAlert, alert: alert_pb2.Alert, at_ms: int, mute_ms: int) -> None:
    known.end_ms = max(at_ms, known.start_ms)
    known.muted = alert.muted_until_ms > at_ms and any(
        at_ms < visit_ms + mute_ms for visit_ms, _ in row.visits
    )


def follow_whole_alert(
    row: Row, number: int, alert: alert_pb2.Alert, now_ms: int, *, weighs_answers: bool
) -> None:
    """Updates the only entry of an alert, below feature level 30."""
    if is_void(alert):
        row.alerts = [each for each in row.alerts if each.number != number or each.visit_ms]
    known = last_entry(row, number)
    if known is None:
        return
    if weighs_answers and 0 < known.severity < MEDIUM <= alert.severity:
        # A fluent student may have had a low alert for the whole lesson.
        known.start_ms, known.visit_ms = now_ms, 0
    known.severity = max(known.severity, alert.severity)
    if alert.interventions and not known.visit_ms:
        known.visit_ms = now_ms
    if alert.state == alert_pb2.ALERT_STATE_RESOLVED:
        created_ms = alert.create_time.ToMilliseconds()
        known.end_ms = max(alert.resolved_at_ms, created_ms, known.start_ms)
        known.closed_by_teacher = bool(alert.resolved_by)

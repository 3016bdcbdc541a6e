"""In random lessons, the alerts' times, mutes and ends agree with their events and the record."""

import pytest
from gaia.alert.v1 import alert_pb2

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.state.alerts.answering import MEDIUM, events
from tests.state.alerts.test_levels import lesson_with_spells
from tests.state.metrics.lessons import ROOM
from tests.state.snapshot_checks import check_frozen
from tests.support.quick_run import few


@pytest.mark.slow
@pytest.mark.parametrize("seed", few(range(40), 2))
def test_a_random_lesson(seed):
    lesson = lesson_with_spells(seed, FEATURE_LEVEL)
    lesson.do(end_lesson={"classroom_id": ROOM})
    lesson.advance(0)
    known, peaks, listings = {}, {}, set()
    for event in events(lesson):
        alert, before = event.alert, known.pop(event.alert.alert_id, alert_pb2.Alert())
        peak = peaks.setdefault(alert.alert_id, 0)
        if alert.resolved_at_ms:
            assert alert.severity == peak
            continue
        peaks[alert.alert_id] = max(peak, alert.severity)
        others = [each for each in known.values() if shares(each, alert)]
        if before.severity < MEDIUM <= alert.severity:
            listings.add((alert.alert_id, alert.listed_at_ms))
            listed = [each.listed_at_ms for each in others if each.severity >= MEDIUM]
            assert alert.listed_at_ms == min(listed, default=alert.listed_at_ms)
            assert alert.listed_at_ms > before.listed_at_ms or listed
        else:
            assert alert.listed_at_ms == before.listed_at_ms
        if event.change == alert_pb2.ALERT_CHANGE_OPENED:
            muted_ms = max([each.muted_until_ms for each in others], default=0)
            assert muted_ms <= max(alert.muted_until_ms, alert.create_time.ToMilliseconds())
        known[alert.alert_id] = alert
    records = lesson.ask(list_lessons={"classroom_id": ROOM, "with_lone_work": True})
    rows = [row for each in records.list_lessons.lessons for row in each.students]
    assert sum(entry.stuck for row in rows for entry in row.alerts) == len(listings) > 5
    check_frozen(lesson.entries, len(lesson.entries) // 2, lambda: 0)


def shares(one, other):
    is_request = "asked_for_help" in (one.pattern, other.pattern)
    return one.student_id == other.student_id and not is_request

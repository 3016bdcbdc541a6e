"""Each section of the state has a bound on its bytes. A new section must name its own here.

A table whose records can be large measures its bytes. In the others, the limits of input bound a
record, so a limit on their number is enough.
"""

import importlib

import pytest

from gaia_grpc.cli.upkeep.memory import AT_THE_BOUND
from tests.state.harness import Log
from tests.support.pages import ROOT

MEASURED = {
    "answer.max_mib": "question answer question_set results",
    "metrics.max_history_mib": "history",
    "metrics.max_window_mib": "window",
    "request.max_mib": "request series",
    "task.max_mib": "task evicted_keys",
}
COUNTED = {
    "access.max_principals": "principal",
    "alert.max_interventions": "intervention",
    "alert.retained_events": "alert_events",
    "classroom.max_classrooms": "classroom seats join names devices place links",
    "classroom.max_members": "groups reopened",
    "lesson.max_records": "lessons",
    "lock.max_locks": "lock",
    "lock.max_waiters": "lock_wait",
    "school.max_schools": "school",
    "session.max_sessions": "session",
    "task.max_waiters": "wait",
    "common.roster_limits:MAX_KEPT_BYTES": "kept_export",
    "common.usage_bounds:MOST_BUDGETS": "budget",
    "common.usage_bounds:MOST_LIMITS": "limit",
    "state.access.invitations:MAX_INVITATIONS": "invitation",
    "state.access.lms:MAX_LMS": "lms",
    "state.alerts.app_rates:MOST_APPS": "app_rate",
    "state.alerts.operational:MOST_OPEN": "operational",
    "state.joining.places:MAX_REPORTERS": "reporter",
    "state.lessons.usual:MAX_LEVELS": "usual",
    "state.metrics.accounts:MAX_ACCOUNTS": "account",
    "state.metrics.events:MAX_EVENTS": "events",
    "state.metrics.spools:MAX_SPOOL_EPOCHS": "spool_epochs",
    "state.metrics.sources:MAX_SOURCES": "source",
    "state.spanning.schedules:MAX_SCHEDULES": "schedule",
    "state.tasks.assignment:MAX_KEPT_GRANTS": "granted_waits",
    "state.tasks.pauses:MAX_PAUSES": "type_pause",
    "state.tasks.policies:MOST_POLICIES": "task_policy",
    "state.windows.timelines:MAX_TIMELINES": "timeline history_timeline",
}
"""By a setting, or by a constant of a module."""
DEPENDENT = {
    "alert_events": "alert alert_day",
    "answer": "changed_marks",
    "classroom": "ended_lessons left_students",
    "task": "finished_tasks finished_by_policy ended_tasks deleted_students",
    "window": "episode struggle push_budget late_metrics",
}
"""These have a few small records for each record of another section."""
SINGLE = (
    "alert_counters answer_counters deletions dropped_lessons lock_counters own_ids request_sweeps "
    "session_counters task_age task_counters wait_counters cleaning"
)
IN_FLIGHT = "piece"
"""Bounded by what one leader accepts at a time."""


def sections(*texts):
    return [name for text in texts for name in text.split()]


def test_each_section_has_one_bound():
    bounded = sections(*MEASURED.values(), *COUNTED.values())
    assert set(DEPENDENT) <= set(bounded)
    named = [*bounded, *sections(*DEPENDENT.values(), SINGLE, IN_FLIGHT)]
    assert sorted(named) == sorted(part.name for part in Log().machine.parts)


@pytest.mark.parametrize("bound", COUNTED)
def test_a_limit_on_records_is_enforced_by_the_state(bound):
    module, _, constant = bound.rpartition(":")
    if module:
        assert getattr(importlib.import_module(f"gaia_grpc.{module}"), constant) > 0
    files = (ROOT / "gaia_grpc/state").rglob("*.py")
    code = "".join(at.read_text() for at in files if at.name != "setting_table.py")
    assert code.count(constant) > 1 if module else f'"{bound}"' in code


def test_each_measured_table_is_reported_and_explained():
    reported = [table.setting for table in Log().ask(get_settings={}).get_settings.memory]
    assert reported == sorted(MEASURED) == sorted(AT_THE_BOUND)
    page = (ROOT / "docs/operators/memory.md").read_text()
    assert all(f"`{setting}`" in page for setting in reported)

"""Deliberate bugs in windows, the detector and alerts."""

from tests.mutants.catalogue import Mutant

MUTANTS = (
    Mutant(
        "alerts",
        "a subscriber silently misses a dropped event",
        "gaia_grpc/state/alerts/queries.py",
        "if 0 < body.after_sequence < oldest - 1:",
        "if 0 < body.after_sequence < oldest - 2:",
        (
            "tests/state/alerts/test_alerts.py::"
            "test_events_that_are_gone_are_refused_and_0_means_all_that_are_there",
        ),
    ),
    Mutant(
        "alerts",
        "a teacher gets the events of hidden students",
        "gaia_grpc/state/alerts/queries.py",
        "        if sight is not None:\n",
        "        if False:\n",
        (
            "tests/state/access/test_two_classes.py::"
            "test_a_teacher_gets_no_alert_events_of_a_student_who_is_not_on_the_roster",
        ),
    ),
    Mutant(
        "alerts",
        "the least urgent waiting alert is pushed first",
        "gaia_grpc/state/alerts/push_budget.py",
        "number = waiting[0][2]",
        "number = waiting[-1][2]",
        (
            "tests/state/alerts/test_life.py::"
            "test_four_pushes_a_minute_and_the_rest_later_best_first",
        ),
    ),
    Mutant(
        "windows",
        "a window includes its start",
        "gaia_grpc/state/windows/series.py",
        "if times[0] <= start_ms else 0",
        "if times[0] < start_ms else 0",
        ("tests/state/windows/test_windows.py::test_both_ends_of_the_window",),
    ),
    Mutant(
        "windows",
        "a late metric changes a snapshot in progress",
        "gaia_grpc/state/windows/series.py",
        "        self._own()\n        first = ",
        "        first = ",
        (
            "tests/state/windows/test_series.py::"
            "test_a_copy_shares_the_columns_and_no_change_reaches_it",
        ),
    ),
    Mutant(
        "windows",
        "a rolling sum misses a late metric at its end",
        "gaia_grpc/state/windows/rolling.py",
        "min(times) > end_ms",
        "min(times) >= end_ms",
        (
            "tests/state/detector/test_struggle_model.py::"
            "test_sums_that_move_on_equal_those_made_anew",
        ),
    ),
    Mutant(
        "detector",
        "a severity is entered without the model's guards",
        "gaia_grpc/state/detector/severity.py",
        "return estimate.ready and _meets",
        "return _meets",
        ("tests/state/detector/test_severity.py::test_what_a_severity_needs",),
    ),
    Mutant(
        "detector",
        "separate dips add up to end a severity",
        "gaia_grpc/state/detector/severity.py",
        "        state.below_ms = NEVER\n        return\n",
        "        return\n",
        ("tests/state/detector/test_severity.py::test_a_flicker_changes_nothing",),
    ),
    Mutant(
        "detector",
        "the thresholds ignore the app's base rate",
        "gaia_grpc/state/detector/severity.py",
        "beside_usual(estimate.confidence, estimate.base_rate)",
        "estimate.confidence",
        (
            "tests/state/detector/test_severity.py::"
            "test_the_thresholds_are_higher_in_an_app_whose_students_struggle_often",
        ),
    ),
)

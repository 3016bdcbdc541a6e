"""A school may set each weight of the model to 0."""

from itertools import combinations

import pytest

from tests.state.alerts.answering import (
    MEDIUM,
    answer,
    change_setting,
    known_app,
    standing,
)

WEIGHTS = {"usual_errors": "error_rate", "recent_errors": "wrong_of_last_10", "hints": "hints"}
"""With the name of each feature in an alert's evidence."""


@pytest.mark.parametrize(
    "names", [each for count in (1, 2, 3) for each in combinations(WEIGHTS, count)], ids="+".join
)
def test_a_failing_student_is_listed_with_the_evidence_of_the_other_features(names):
    lesson = known_app()
    for name in names:
        change_setting(lesson, f"detector.weight_{name}", "0")
    answer(lesson, "xhxhxxxx")
    [alert] = standing(lesson)
    assert alert.severity >= MEDIUM
    assert alert.explanation.count("answers wrong in 5 min") == 1
    found = {each.feature: each.contribution for each in alert.evidence}
    assert [name for name, feature in WEIGHTS.items() if feature not in found] == list(names)
    assert all(found[WEIGHTS[name]] > 0 for name in {"recent_errors", "hints"} - set(names))

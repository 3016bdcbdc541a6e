"""A deletion by filter spares what a living flow needs to recognize a repeated message."""

import pytest

from gaia_grpc.state.base.commands import DIALOGS_LEVEL, FEATURE_LEVEL
from tests.state.tasks.flows import bulk
from tests.state.tasks.test_rounds import RoundLog


def after_a_round(log):
    """Returns a claimed flow whose ended round has read a message, and has slept."""
    log.post((flow := log.begin()).task_id, "a")
    log.add_wait(flow, 1, sleep="pause", signal="")
    log.advance(1)
    return log.next_round(flow, chat=1)


@pytest.mark.parametrize(
    ("level", "include_children", "counts", "outcome"),
    [
        (FEATURE_LEVEL, False, (1, 1), "existing"),
        (FEATURE_LEVEL, True, (2, 0), "stored"),
        (DIALOGS_LEVEL - 1, False, (2, 0), "stored"),
    ],
)
def test_a_read_message_stays_unless_asked(level, include_children, counts, outcome):
    flow = after_a_round(log := RoundLog(level=level))
    _, [step] = bulk(log, "DELETE", state="TASK_STATE_COMPLETED", include_children=include_children)
    assert ((step.count, step.skipped_children), log.post(flow.task_id, "a")) == (counts, outcome)


def test_it_goes_once_its_flow_has_completed():
    flow = after_a_round(log := RoundLog())
    log.complete(flow)
    assert bulk(log, "DELETE", task_type="gaia wait")[0] == (2, 0)

"""`make fit` on the history of a real peer."""

import re
import time

import pytest
from gaia.metrics.v1 import metrics_pb2

pytest.importorskip("sklearn", reason="run `make evaluation-tools`")

from gaia_grpc.client import connect_blocking
from tests.evaluation.made_up import BEGIN_MS, lesson
from tools.evaluation.school import SETTINGS

pytestmark = [pytest.mark.e2e, pytest.mark.uncounted]


def teach(client, classroom, students):
    """Sends a lesson of an hour ago. Only right answers have hints, so `any-1` is misled."""
    client.classrooms.put(classroom, student_ids=[f"s{at}" for at in students])
    now_ms = round(time.time() * 1_000)
    # The same place in the history's windows, whenever the test runs.
    shift_ms = (now_ms - BEGIN_MS) // 300_000 * 300_000 - 3_600_000
    batches = []
    for at in students:
        metrics = [
            metrics_pb2.Metric(metric_type=kind, value=1, event_time_ms=each.at_ms + shift_ms)
            for each in lesson(f"s{at}", at, 0.5 if at % 3 == 0 else 0.2, minutes=20)
            for kind in {"correct": ["correct", "hint"], "error": ["error"]}.get(
                each.metric_type, []
            )
        ]
        batch = metrics_pb2.MetricBatch(
            source_id=f"s{at}", source_epoch=1, sequence=1, sent_at_ms=now_ms, metrics=metrics,
            classroom_id=classroom, student_id=f"s{at}", app_name="math",
        )  # fmt: skip
        batches.append(batch)
    assert not any(result.reason for result in client.metrics.publish(batches).results)


def weights_of(client):
    values = {each.name: each.value for each in client.cluster.settings().settings.settings}
    return [float(values[name]) for name in SETTINGS]


def test_a_school_fits_its_weights_and_keeps_them_unless_new_ones_are_better(gaia_cluster, command):
    [address] = gaia_cluster(1).addresses
    with connect_blocking(address) as client:
        released = weights_of(client)
        teach(client, "7a", range(20))
        code, printed = command("fit", "--cluster", address, "--replace")
        assert (code, "the history has 20 students" in printed) == (2, True)

        teach(client, "7b", range(20, 40))
        code, printed = command("fit", "--cluster", address)
        assert (code, weights_of(client)) == (0, released), printed
        proposed = [float(value) for value in re.findall(r"detector\.\w+=(\S+)", printed)]
        assert proposed[2] == 0 < released[2], "hints are no sign of struggle here"

        assert command("fit", "--cluster", address, "--replace")[0] == 0
        assert weights_of(client) == proposed

        code, printed = command("fit", "--cluster", address, "--replace")
        assert (code, "refused" in printed, weights_of(client)) == (1, True, proposed)

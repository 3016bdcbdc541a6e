"""How the conformance test judges large payloads and results, with stand-ins for the cluster."""

from types import SimpleNamespace

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.testing._conformance._programs import Program
from gaia_grpc.testing._conformance._run import Course
from gaia_grpc.testing._conformance._work import FITTING, LARGE, OVERSIZED, SPACED, Work

FAILS, DROPS = ("FAILED", "ATTEMPT_FAILED"), ("FAILED", "CLAIM_EXPIRED")
TRIMS, ECHOES = ("COMPLETED", "COMPLETED"), ("COMPLETED", "COMPLETED", "echo")


class ScriptedWork(Work):
    """Has one worker. A task ends when the course waits for it, as its payload says."""

    def __init__(self, worker, ends):
        self.worker, self.ends, self.stored, self._tasks = worker, ends, [], {worker: []}

    def enqueue(self, payload, **_):
        self._tasks[self.worker].append(task_id := len(self.stored))
        self.stored.append(task_pb2.Task(payload=payload, state="TASK_STATE_CLAIMED"))
        return {self.worker: task_id}

    def task(self, task_id):
        return self.stored[task_id]

    def wait(self, has_ended):
        for task in self.stored:
            if not has_ended():
                state, event, *echoes = self.ends.get(task.payload, ECHOES)
                task.result = b"slept " + (task.payload if echoes else b"1")
                task.state = f"TASK_STATE_{state}"
                task.history.add(kind=f"TASK_EVENT_KIND_{event}")


@pytest.mark.parametrize(
    ("oversized", "spaced", "rules"),
    [
        (FAILS, FAILS, []),
        (FAILS, TRIMS, []),
        (FAILS, DROPS, ["refusal"]),
        (DROPS, FAILS, ["refusal"]),
        (TRIMS, FAILS, ["refusal", "result"]),
    ],
)
def test_a_worker_must_fail_both_tasks_but_may_trim_the_spaces(tmp_path, oversized, spaced, rules):
    worker = Program("worker", "true", "worker-1", tmp_path)
    work = ScriptedWork(worker, {OVERSIZED: oversized, SPACED: spaced})
    Course._refuse_results(SimpleNamespace(_work=work, _wait=work.wait))
    work.check_tasks(worker)
    assert sorted(worker.broken) == rules


@pytest.mark.parametrize(
    ("ends", "is_tested"),
    [
        ((FAILS, ECHOES), True),
        ((ECHOES, TRIMS), True),
        ((FAILS, FAILS), False),
        ((FAILS, TRIMS), False),
    ],
)
def test_a_worker_is_tested_only_if_it_sends_a_result_that_just_fits(tmp_path, ends, is_tested):
    worker = Program("worker", "true", "worker-1", tmp_path)
    work = ScriptedWork(
        worker, {OVERSIZED: FAILS, SPACED: FAILS, **dict(zip(FITTING, ends, strict=True))}
    )
    Course._refuse_results(SimpleNamespace(_work=work, _wait=work.wait))
    work.check_tasks(worker)
    assert (worker.broken, list(worker.untested)) == ({}, [] if is_tested else ["refuse-result"])


@pytest.mark.parametrize(
    ("end", "rules"),
    [
        (FAILS, []),
        (DROPS, ["patience"]),
        (("FAILED", "SESSION_LOST"), ["patience"]),
        (TRIMS, ["result"]),
    ],
)
def test_a_large_task_counts_only_if_its_worker_has_ended_it(tmp_path, end, rules):
    worker = Program("worker", "true", "worker-1", tmp_path)
    work = ScriptedWork(worker, {LARGE: end})
    work.enqueue(LARGE)
    work.wait(lambda: False)
    work.check_tasks(worker)
    assert list(worker.broken) == rules

"""How the conformance test causes faults and judges results, with stand-ins for the cluster."""

from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from gaia.task.v1 import task_pb2

from gaia_grpc.testing._conformance import _run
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


@pytest.mark.parametrize(
    ("fault", "balanced", "discovers"),
    [("kill-leader", False, None), ("kill-leader", True, "false"), ("slow-line", False, "false")],
)
def test_an_sdk_may_discover_peers_unless_it_would_evade_the_test(
    monkeypatch, fault, balanced, discovers
):
    for name in ("InjuredCluster", "Work", "Lines", "Tokens", "Course"):
        monkeypatch.setattr(_run, name, MagicMock())
    monkeypatch.setattr(_run, "find_credentials", lambda _: None)
    worker = MagicMock(role="worker", broken={})
    _run.run_test([worker], [fault], print, balanced=balanced)
    [variables] = worker.start.call_args.args
    assert variables.get("GAIA_DISCOVER_PEERS") == discovers


@pytest.mark.parametrize(
    ("role", "faults", "untested"),
    [
        ("sender", ["slow-line"], ["slow-line"]),
        ("sender", ["slow-line", "kill-leader"], []),
        ("worker", ["slow-line"], []),
    ],
)
def test_a_program_is_not_tested_if_no_fault_concerns_it(
    tmp_path, monkeypatch, role, faults, untested
):
    monkeypatch.setattr(_run, "_run_on_new_cluster", MagicMock())
    _run.run_test([program := Program(role, "true", role, tmp_path)], faults, print)
    assert list(program.untested) == untested


class InstantCourse(Course):
    """Its rounds take no time. Each notes the programs whose responses are lost."""

    def __init__(self, *programs):
        self.lost, self.rounds = set(), []
        self.work, self.lines = MagicMock(rounds=0), MagicMock()
        self.work.sound = lambda role="": [each for each in programs if role in ("", each.role)]
        self.lines.lose_responses = self.lost.update
        self.lines.open = lambda _: self.lost.clear()
        super().__init__(MagicMock(), self.lines, self.work, None)

    def _round(self):
        self.rounds.append(set(self.lost))
        for program in self.work.sound():
            program.done += program.name not in self.lost or program.name == "hasty"


def test_senders_lose_responses_beyond_their_deadlines_and_the_others_briefly(tmp_path):
    roles = {"sender": "sender", "hasty": "sender", "worker": "worker"}
    programs = [Program(role, "true", name, tmp_path) for name, role in roles.items()]
    (course := InstantCourse(*programs)).injure("lose-responses")
    lost_s = [sum(name in each for each in course.rounds) for name in roles]
    assert lost_s == [12, 12, 2]
    assert [list(each.untested) for each in programs] == [[], ["lose-responses"], []]


def test_no_session_fails_while_the_line_is_slow():
    course, settings, on_slow_line = InstantCourse(), {}, {}
    course.work.change = settings.update
    course.work.enqueue_large = list
    course.lines.slow_down = lambda _: on_slow_line.update(settings)
    course.injure("slow-line")
    assert [each["session.failed_after"] for each in (on_slow_line, settings)] == ["10m", "30s"]

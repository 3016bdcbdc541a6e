"""Evictions follow the time of each task's last change, not its id or its arrival in an index."""

import pytest

from gaia_grpc.state.tasks import memory
from gaia_grpc.state.tasks.memory import RESULT_GRACE_MS, TaskMemory
from tests.state.snapshot_checks import restored, whole
from tests.state.tasks.flows import FlowLog
from tests.state.tasks.small_queue import is_kept

PART = bytes(20_000)
"""Four of them fit beside the reserve."""


@pytest.fixture(autouse=True)
def small_bound(monkeypatch):
    monkeypatch.setattr(TaskMemory, "_bound", 100_000)


class Queue(FlowLog):
    """Tasks are named by a letter, which is also their type. Each finishes a second later."""

    def __init__(self, names, *settings, **spec):
        super().__init__(*settings)
        self.ids = {name: self.enqueue(name, **spec) for name in names}

    def run(self, names, result=b""):
        for name in names:
            self.advance(1_000)
            self.complete(self.take(name), result=result)

    def cancel(self, name):
        self.advance(1_000)
        self.do(cancel_task={"task_id": self.ids[name]})

    def bound_count(self, most):
        self.do(update_settings={"changes": [{"name": "task.max_finished", "value": str(most)}]})

    def kept(self):
        return "".join(name for name, task_id in self.ids.items() if is_kept(self, task_id))

    def with_payload(self):
        return "".join(name for name in self.kept() if self.task(self.ids[name]).payload)

    def output(self, name):
        return self.ask(watch_output={"task_id": self.ids[name]}).watch_output.data

    def after_each(self, count, action, look):
        found = []
        for _ in range(count):
            action()
            found.append(look())
        return found

    def finish_another(self):
        self.enqueue("z")
        self.run("z")

    def add_part(self):
        self.enqueue("z", payload=PART)


@pytest.mark.parametrize("is_restored", [False, True])
def test_tasks_go_in_the_order_in_which_they_finished(is_restored):
    log = Queue("abcd", ("task.max_finished", "4"))
    log.run("cadb")
    if is_restored:
        log.machine = restored(whole(log.machine))
    assert log.after_each(3, log.finish_another, log.kept) == ["abd", "bd", "b"]


def test_each_step_towards_a_lowered_limit_takes_the_oldest_of_any_state(monkeypatch):
    monkeypatch.setattr(memory, "DROPS_PER_FINISH", 2)
    log = Queue("abcdefg")
    for name in "gbfaecd":
        log.cancel(name) if name in "bacd" else log.run(name)
    log.bound_count(1)
    assert log.after_each(3, log.finish_another, log.kept) == ["acdef", "cde", "d"]


def test_a_task_that_is_requeued_between_two_steps_stays_and_then_is_the_youngest(monkeypatch):
    monkeypatch.setattr(memory, "DROPS_PER_FINISH", 1)
    log = Queue("abcd")
    for name in "abcd":
        log.cancel(name)
    log.bound_count(1)
    log.finish_another()
    log.do(requeue_task={"task_id": log.ids["b"]})
    log.cancel("b")
    assert log.kept() == "bd"
    assert log.after_each(1, log.finish_another, log.kept) == ["b"]


def test_a_result_that_is_no_longer_needed_has_the_place_of_its_age():
    log = Queue("abcd")
    log.run("abcd")
    log.enqueue("j", depends_on=[log.ids["b"]])
    log.bound_count(4)
    log.run("j")
    assert log.kept() == "bcd"
    assert log.after_each(2, log.finish_another, log.kept) == ["cd", "d"]


def test_a_result_stays_until_the_last_of_its_dependents_is_completed():
    log = Queue("a", ("task.max_finished", "1"))
    for name in "jk":
        log.enqueue(name, depends_on=[log.ids["a"]])
    log.run("aj")
    log.finish_another()
    assert log.kept() == "a"
    log.run("k")
    assert (log.kept(), log.stats().completed) == ("", 1)


def test_payloads_go_one_by_one_in_the_order_in_which_their_tasks_finished():
    log = Queue("abcd", payload=PART)
    log.run("cadb")
    assert log.with_payload() == "abcd"
    log.add_part()
    assert log.with_payload() == "abd"
    log.do(bulk_update_tasks={"action": "BULK_ACTION_DELETE", "filter": {"task_type": "d"}})
    assert log.after_each(3, log.add_part, log.with_payload) == ["ab", "b", ""]
    assert log.kept() == "abc"


def test_no_result_goes_while_the_payloads_take_several_steps(monkeypatch):
    monkeypatch.setattr(memory, "MAX_PAYLOAD_EVICTIONS", 1)
    log = Queue("abcd", payload=PART)
    log.run("cadb")
    log.advance(RESULT_GRACE_MS)
    body = {"tasks": [{"task_type": "z", "payload": PART * 3}]}
    for left in ("abd", "bd"):
        assert "make room within seconds" in log.refuse(enqueue_tasks=body).message
        assert (log.with_payload(), log.kept(), log.stats().pending) == (left, "abcd", 0)
    log.do(enqueue_tasks=body)
    assert (log.with_payload(), log.kept()) == ("b", "abcd")


def failed_with_output(order):
    log = Queue("abcd")
    for name in order:
        log.advance(1_000)
        log.do(write_output=log.held(task := log.take(name), data=PART))
        log.fail(task, retry_delay_ms=60_000)
    return log


def with_output(log):
    return "".join(filter(log.output, log.ids))


@pytest.mark.parametrize("is_restored", [False, True])
def test_the_output_of_the_attempt_that_failed_first_goes_first(is_restored):
    log = failed_with_output("cadb")
    if is_restored:
        log.machine = restored(whole(log.machine))
    assert log.after_each(3, log.add_part, lambda: with_output(log)) == ["abd", "bd", "b"]


def test_the_output_of_a_task_that_runs_again_or_has_finished_is_not_stale():
    log = failed_with_output("abcd")
    log.advance(60_000)
    log.do(write_output=log.held(log.take("a"), data=PART))
    log.cancel("b")
    assert log.after_each(2, log.add_part, lambda: with_output(log)) == ["abd", "ab"]


def test_a_result_has_its_grace_from_its_completion_however_long_the_task_has_waited():
    log = Queue("abcd")
    log.advance(RESULT_GRACE_MS)
    log.run("abcd", result=PART)
    body = {"tasks": [{"task_type": "z", "payload": PART}]}
    assert "make room within seconds" in log.refuse(enqueue_tasks=body).message
    log.advance(RESULT_GRACE_MS)
    log.do(enqueue_tasks=body)
    assert log.kept() == "bcd"


def test_one_of_many_dead_letters_goes_before_the_new_result_of_an_old_task():
    log = Queue("abcde", ("task.max_finished", "4"))
    log.advance(RESULT_GRACE_MS)
    for name in "abc":
        log.fail(log.take(name), permanent=True)
    log.run("de")
    assert log.kept() == "bcde"


def test_the_children_of_one_call_need_room_together():
    log = Queue("")
    flow = log.begin()
    assert log.spawn(flow, 8, payload=PART) == "QUEUE_FULL"
    assert not log.spawn(flow, 2, payload=PART)


def test_the_report_of_an_eviction_says_how_long_ago_it_was():
    log = Queue("ab", ("task.max_finished", "1"))
    log.run("ab")
    log.advance(7_000)
    [report] = [each for each in log.stats().evictions if each.total]
    assert (report.kind, report.total, report.since_last.seconds) == ("completed", 1, 7)

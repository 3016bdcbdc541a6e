"""Who may pass whom in the queue of metrics."""

from dataclasses import dataclass
from random import Random

import pytest
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.services.metrics.backlog import Backlog, subjects_of
from tests.support.quick_run import few


@dataclass(eq=False)
class Call:
    name: object
    subjects: frozenset


def add(backlog, name, *, may_wait=True, **ids):
    batch = metrics_pb2.MetricBatch(**{"student_id": name} | ids)
    backlog.add(call := Call(name, subjects_of([batch])), may_wait=may_wait)
    return call


def names(calls):
    return [call.name for call in calls]


def take(backlog, lane, most=100):
    """Fills a command as the publisher does, and returns its calls."""
    command = []
    for call in list(lane):
        if len(command) < most and backlog.may_go(call, command):
            backlog.reserve(call, command)
            backlog.discard(call)
            command.append(call)
    return command


def test_help_passes_a_backlog():
    backlog = Backlog()
    for name in "abc":
        add(backlog, name)
    add(backlog, "help", may_wait=False)
    assert names(take(backlog, backlog.urgent)) == ["help"]
    assert names(take(backlog, backlog.patient)) == ["a", "b", "c"]


@pytest.mark.parametrize("field", ["student_id", "source_id", "timeline_id"])
def test_an_urgent_call_takes_along_the_earlier_ones_of_its_subject(field):
    backlog = Backlog()
    add(backlog, "a", **{field: "same"})
    add(backlog, "b")
    add(backlog, "help", may_wait=False, **{field: "same"})
    add(backlog, "later", **{field: "same"})
    assert (names(backlog.urgent), names(backlog.patient)) == (["a", "help"], ["b", "later"])


def test_a_hurried_call_takes_along_all_that_must_come_before_it():
    backlog = Backlog()
    add(backlog, "a", source_id="tablet")
    add(backlog, "b", source_id="tablet")
    add(backlog, "c")
    hurried = add(backlog, "d", student_id="b")
    add(backlog, "e", source_id="tablet")
    backlog.hurry(hurried)
    assert names(backlog.urgent) == ["a", "b", "d"]


@pytest.mark.parametrize("seed", few(range(200), 10))
def test_the_calls_of_each_subject_are_stored_in_their_order_whatever_entries_leave(seed):
    draw, backlog = Random(seed), Backlog()
    calls, commands, stored = [], [], []

    def end_command():
        command = commands.pop(draw.randrange(len(commands)))
        count = draw.randint(0, len(command))
        stored.extend(command[:count])
        for call in reversed(command[count:]):
            backlog.put_back(call)
        backlog.release(command)

    for _ in range(3_000):
        if len(calls) < 150 and draw.random() < 0.5:
            subjects = frozenset(draw.sample("abcdefghijkl", draw.randint(1, 2)))
            calls.append(Call(len(calls), subjects))
            backlog.add(calls[-1], may_wait=draw.random() < 0.8)
        elif calls and draw.random() < 0.2:
            draw.choice((backlog.hurry, backlog.let_others_go_first))(draw.choice(calls))
        elif commands and draw.random() < 0.5:
            end_command()
        elif command := take(backlog, draw.choice((backlog.urgent, backlog.patient)), 5):
            commands.append(command)
    assert (len(stored), len(backlog)) == (150, 0)
    for subject in "abcdefghijkl":
        order = [call.name for call in stored if subject in call.subjects]
        assert order == sorted(order)
    assert not any((backlog._reserved, backlog._urgent.by_subject, backlog._patient.by_subject))

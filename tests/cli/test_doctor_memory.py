"""What the doctor says about the bounds of memory."""

import pytest
from gaia.cluster.v1 import cluster_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.upkeep.memory import (
    EVICTIONS,
    check_memory,
    judge_evictions,
    judge_memory,
    judge_retention,
)
from gaia_grpc.common.memory_plan import MIB
from gaia_grpc.state.tasks.evictions import KINDS


def judge(used_mib, max_mib, *limits_mib):
    table = cluster_pb2.TableMemory(
        setting="task.max_mib", used_bytes=used_mib * MIB, max_bytes=max_mib * MIB
    )
    peers = [
        cluster_pb2.GetStatusResponse(node_id=f"n{at}", resources={"memory_limit_bytes": mib * MIB})
        for at, mib in enumerate(limits_mib, 1)
    ]
    [finding] = judge_memory([table], peers)
    assert finding.well, "a new check only warns"
    return finding


def test_it_warns_from_eighty_percent_on():
    assert not judge(79, 100, 2_048).warning
    finding = judge(80, 100, 2_048)
    assert finding.warning
    assert "80 of 100 MiB (task.max_mib)" in finding.text


def test_it_names_the_peer_that_a_bound_does_not_fit():
    finding = judge(0, 1_000, 8_192, 2_048)
    assert finding.warning
    assert "n2 may use 2,048 MiB, but needs up to 3,400 MiB" in finding.text


def test_a_peer_that_does_not_tell_its_memory_is_left_out():
    assert not judge(0, 1_000, 8_192, 0).warning


@pytest.mark.parametrize(
    ("name", "value", "default", "used_bytes", "advises"),
    [
        ("answer.retention", "7d", "35d", 1, True),
        ("answer.retention", "7d", "35d", 0, False),
        ("lesson.retention", "120d", "365d", 1, True),
        ("lesson.retention", "120d", "120d", 1, False),
        ("lesson.retention", "7d", "365d", 1, False),
        ("answer.retention", "3d", "35d", 1, False),
        ("answer.retention", "7d", "7d", 1, False),
    ],
)
def test_it_advises_on_the_new_retention_only_where_the_old_default_deletes_answers(
    name, value, default, used_bytes, advises
):
    setting = {"name": name, "value": value, "default_value": default}
    found = cluster_pb2.GetSettingsResponse(
        settings={"settings": [setting]},
        memory=[{"setting": "answer.max_mib", "used_bytes": used_bytes}],
    )
    advice = [(at.well, f"{name}={default}" in at.text) for at in judge_retention(found)]
    assert advice == [(True, True)] * advises


@pytest.mark.parametrize("kind", KINDS)
def test_it_warns_of_each_kind_of_eviction_for_a_day(kind):
    [finding] = judge_evictions(
        task_pb2.TaskEvictions(kind=kind, total=total, since_last={"seconds": seconds})
        for total, seconds in ((0, 0), (7, 600), (9, 86_400))
    )
    assert (finding.well, finding.warning) == (True, True)
    assert f"{EVICTIONS[kind]} (7 so far, the last 10 min ago)" in finding.text


@pytest.mark.parametrize(("ratio", "warnings"), [(0, []), (0.79, [False]), (0.8, [True])])
def test_it_shows_the_keys_of_evicted_tasks_and_warns_from_eighty_percent_on(
    monkeypatch, ratio, warnings
):
    answers = [
        cluster_pb2.GetSettingsResponse(memory=[{"setting": "task.max_mib", "max_bytes": MIB}]),
        task_pb2.GetQueueStatsResponse(evicted_keys_ratio=ratio),
    ]
    monkeypatch.setattr("gaia_grpc.cli.upkeep.memory.ask", lambda *_: answers.pop(0))
    memory, *found = check_memory([], [], 1)
    assert memory.subject == "memory"
    assert [each.warning for each in found] == warnings
    assert ["shorten task.retention" in each.text for each in found] == warnings
    assert all(f"{100 * ratio:.0f} %" in each.text for each in found)

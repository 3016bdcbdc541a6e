"""The memory that a peer may use, as a container or systemd limits it."""

import resource

import pytest

from gaia_grpc.common.memory_plan import MIB, MIN_ANSWERS_MIB, bounds_for, memory_needed
from gaia_grpc.node.memory_limit import memory_limit_bytes

LIMIT = str(300 * MIB)


@pytest.mark.parametrize(
    ("group", "files"),
    [
        ("0::/", {"memory.max": LIMIT}),
        ("0::/a.slice/gaia", {"a.slice/memory.max": LIMIT, "a.slice/gaia/memory.max": "max"}),
        ("3:cpu:/\n4:memory:/docker/1", {"memory/memory.limit_in_bytes": LIMIT}),
        ("4:cpuacct,memory:/", {"memory/memory.limit_in_bytes": LIMIT}),
        ("0::/pod.slice:cri:1", {"pod.slice:cri:1/memory.max": LIMIT}),
        ("0::/a", {"a/memory.max": LIMIT, "memory.max": str(900 * MIB)}),
        ("4:memory:/\n0::/", {"memory/memory.limit_in_bytes": str(1 << 63), "memory.max": LIMIT}),
    ],
)
def test_the_limit_of_a_control_group_counts(tmp_path, group, files):
    named = {f"sys/fs/cgroup/{name}": text for name, text in files.items()}
    for name, text in (named | {"proc/self/cgroup": group}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text + "\n")
    assert memory_limit_bytes(tmp_path) == 300 * MIB


def test_without_control_groups_the_machine_is_the_limit(tmp_path):
    assert memory_limit_bytes(tmp_path) > 300 * MIB


@pytest.mark.parametrize("kind", [resource.RLIMIT_DATA, resource.RLIMIT_AS])
def test_a_soft_limit_of_the_process_counts(tmp_path, monkeypatch, kind):
    none = resource.RLIM_INFINITY
    monkeypatch.setattr(resource, "getrlimit", lambda at: (300 * MIB if at == kind else none, none))
    assert memory_limit_bytes(tmp_path) == 300 * MIB


@pytest.mark.parametrize("gib", [1, 2, 8, 1_000])
def test_full_tables_of_a_new_cluster_fit_its_peers(gib):
    derived_mib = sum(bounds_for(gib << 30).values()) - MIN_ANSWERS_MIB
    assert memory_needed(derived_mib * MIB) <= gib << 30


def test_the_room_for_answers_grows_with_the_memory():
    found = [bounds_for(gib << 30)["answer.max_mib"] for gib in (1, 2, 4, 8, 1_000)]
    assert found == [128, 128, 246, 519, 2048]

"""When a starting or joining peer counts its state as loaded."""

from dataclasses import replace

import pytest

from gaia_grpc.node.loop import applier
from gaia_grpc.node.stream.log import StreamLog
from tests.support.local_cluster import FAST, LocalCluster, enqueue, running, until
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import running_cell
from tests.support.virtual_time import in_virtual_time


@pytest.fixture
def watch(monkeypatch):
    """Collects a peer's status whenever entries are about to be applied."""

    def start(find_log):
        seen, run = [], applier.Applier.run

        def watched(self):
            if (log := find_log()) is not None:
                seen.append(log.status())
            return run(self)

        monkeypatch.setattr(applier.Applier, "run", watched)
        return seen

    return start


async def write(log, count):
    for _ in range(count):
        applied = await log.propose(enqueue(0), timeout_s=PATIENCE_S)
    return applied.index


async def test_restarted_peer_needs_no_leader_for_its_state_but_for_its_last_entry(tmp_path, watch):
    async with running(LocalCluster(tmp_path)) as cluster:
        name = await cluster.leader()
        await cluster.drivers[name].take_snapshot(timeout_s=PATIENCE_S)
        last_index = await write(cluster.drivers[name], 5)
        await cluster.close()
        seen = watch(lambda: cluster.drivers.get(name))
        await cluster.start(name)
        status = cluster.drivers[name].status
        assert {each.has_state for each in seen if each.applied_index < last_index - 1} == {False}
        assert (status().has_state, status().has_caught_up) == (True, False)
        await cluster.start(*(other for other in cluster.names if other != name))
        await until(lambda: status().has_caught_up)
        assert status().applied_index >= last_index


async def test_joining_peer_has_no_state_while_it_receives_old_entries(tmp_path, watch):
    cluster = LocalCluster(tmp_path, ("n1",))
    cluster.consensus = replace(
        FAST, max_entries_per_append=1, max_inflight_appends=1, max_inflight_partial_appends=1
    )
    async with running(cluster):
        last_index = await write(cluster.drivers[await cluster.leader()], 200)
        await cluster.wait_to_join("n2")
        seen = watch(lambda: cluster.drivers["n2"])
        await cluster.add("n2", via="n1")
        await until(lambda: cluster.drivers["n2"].status().has_state)
        early = [each for each in seen if each.applied_index <= last_index]
        assert {(each.has_state, each.writable) for each in early} == {(False, False)}


@in_virtual_time
async def test_replica_has_its_state_once_it_has_started(monkeypatch):
    before, start = [], StreamLog.start

    async def watched(self):
        before.append(self.status().has_state)
        await start(self)

    monkeypatch.setattr(StreamLog, "start", watched)
    async with running_cell("n1") as cell:
        assert before == [False]
        assert cell.logs["n1"].status().has_state

"""A state that is replaced or given up is freed, even if it was frozen."""

import asyncio
import gc
from types import SimpleNamespace

import pytest

from gaia_grpc.errors import StorageDamagedError
from gaia_grpc.node.snapshots import discarding, restoring
from gaia_grpc.raft.types import SnapshotMeta
from gaia_grpc.state.machine import StateMachine
from tests.node.test_restoring import SMALL, encoded, fall_behind, grown
from tests.state.command_examples import EXAMPLES
from tests.support.freezing import freeze, leaving_no_garbage
from tests.support.local_cluster import LocalCluster, enqueue, until
from tests.support.patience import PATIENCE_S
from tests.support.stream_cell import StreamCell

TASKS = 300


class Host:
    """The engine, applier, store and disk of a restorer. Its snapshot is read in two halves."""

    def __init__(self, content):
        self.applier = self
        self.machine = grown(TASKS)
        self.stopped = self.is_installing = False
        self.on_half = self.on_restored = lambda: None
        self.restorer = restoring.Restorer(self, self, self, lambda _: self.on_restored())
        self.errors = []
        self.fail = self.errors.append
        self._content = content

    def restore(self):
        self.restorer.start(SnapshotMeta(1, 1, b""))

    def replace(self, machine, meta):
        replaced, self.machine = self.machine, machine
        return replaced

    def open(self, meta):
        info = SimpleNamespace(size_bytes=len(self._content), sha256=b"")
        return SimpleNamespace(info=info, read=self._read, close=lambda: None)

    def _read(self, offset, size):
        half = len(self._content) // 2
        if offset == half:
            freeze()
            self.on_half()
        return self._content[offset:] if offset else self._content[:half]

    async def run(self, work):
        result = work()
        await asyncio.sleep(0)
        return result

    def pause(self, *_):
        pass

    wake = drop_older = pause


def restore_again_at(host, event):
    def once():
        setattr(host, event, lambda: None)
        asyncio.get_running_loop().call_soon(host.restore)

    setattr(host, event, once)


@pytest.fixture(scope="module")
def content():
    return encoded(grown(TASKS))


@pytest.mark.parametrize("end", ["in place", "superseded", "load cancelled", "discard cancelled"])
async def test_only_the_state_in_place_is_left_after_a_load(content, end, monkeypatch):
    monkeypatch.setattr(discarding, "SLICE_NS", 0)
    monkeypatch.setattr(restoring, "_PAUSE_S", 0)
    async with leaving_no_garbage():
        host = Host(content)
        host.is_installing = end == "superseded"
        if end.endswith("cancelled"):
            restore_again_at(host, "on_half" if end == "load cancelled" else "on_restored")
        host.restore()
        await until(lambda: host.restorer._task.done())
        assert (host.errors, host.restorer._unused) == ([], [])
    assert encoded(host.machine) == content


async def test_a_load_that_was_given_up_is_freed_before_the_next_begins(content):
    host, counts = Host(content), []

    def note_counts():
        counts.append(len(host.restorer._unused))
        if len(counts) == 1:
            asyncio.get_running_loop().call_soon(host.restore)

    host.on_half = note_counts
    host.restore()
    await until(lambda: host.restorer._task.done())
    assert counts == [1, 1]


async def test_other_work_runs_between_the_slices_of_a_discard(content, monkeypatch):
    def watched(machine):
        for _ in discarding.discard(machine):
            asyncio.get_running_loop().call_soon(steps.append, "other work")
            yield
            steps.append("slice")

    monkeypatch.setattr(discarding, "SLICE_NS", 0)
    monkeypatch.setattr(restoring, "_PAUSE_S", 0)
    monkeypatch.setattr(restoring, "discard", watched)
    host, steps = Host(content), []
    host.restore()
    await host.restorer.ended()
    assert steps[:4] == ["other work", "slice"] * 2


async def test_a_load_that_fails_stops_the_peer_and_leaves_its_state_whole(content):
    host = Host(content[:-1])
    before = encoded(host.machine)
    host.restore()
    await until(lambda: host.errors)
    assert [type(each) for each in host.errors] == [StorageDamagedError]
    assert encoded(host.machine) == before
    assert gc.isenabled()


@pytest.mark.parametrize("example", EXAMPLES)
async def test_no_table_is_left_of_a_discarded_state(example):
    content = encoded(example().machine)
    async with leaving_no_garbage():
        decoder = restoring.SnapshotDecoder()
        decoder.feed(content)
        freeze()
        for _ in discarding.discard(decoder.finish()):
            pass
        del decoder


def test_a_discard_looks_into_each_shared_class_once():
    """That happens in one step on the loop."""
    roots = discarding._shared_roots()
    assert sum(each is StateMachine.apply for each in roots) == 1


async def test_a_follower_frees_the_state_that_the_leaders_snapshot_replaces(tmp_path):
    cluster = LocalCluster(tmp_path)
    cluster.storage = SMALL
    try:
        async with leaving_no_garbage():
            await cluster.start()
            leader = await cluster.leader()
            name = next(each for each in cluster.names if each != leader)
            await fall_behind(cluster, name, leader)
            freeze()
            cluster.network.heal()
            await until(lambda: cluster.drivers[name].status().restored_index > 0)
            await cluster.drivers[name].inbound.running().restorer.ended()
    finally:
        await cluster.close()


async def test_a_replica_frees_the_state_that_the_cells_snapshot_replaces():
    cell = StreamCell()
    cell.storage = SMALL
    try:
        async with leaving_no_garbage():
            writer, behind = await cell.start("n1"), await cell.start("n2")
            freeze()
            cell.streams["n2"].delay_s = 0.2
            while not behind.status().restored_index:
                for _ in range(10):
                    await writer.propose(enqueue(0), timeout_s=PATIENCE_S)
                await writer.take_snapshot(timeout_s=PATIENCE_S)
            await behind._running()._restorer.ended()
    finally:
        for name in list(cell.logs):
            await cell.stop(name)

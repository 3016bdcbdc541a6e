"""An entry that can't be applied explains itself without users' data, and timers can be held."""

from dataclasses import replace
from unittest.mock import Mock

import pytest
import structlog

from gaia_grpc.errors import ConfigurationRefusedError, InvariantError
from gaia_grpc.node.loop.applier import Applier
from gaia_grpc.node.loop.apply_failure import MAX_EXCEPTIONS
from gaia_grpc.node.topics import TopicBoard
from gaia_grpc.raft.types import Entry, EntryId, EntryKind
from gaia_grpc.state.base.commands import stamp
from gaia_grpc.state.base.failure import ApplyError
from gaia_grpc.state.locks.store import LockStore
from gaia_grpc.storage.stopped import read_stopped
from tests.state.harness import START_MS, Log, command
from tests.support.buggy_peer import STUDENT, plant
from tests.support.failed_log import HARMLESS, POISONED
from tests.support.local_cluster import LocalCluster, engine_of, running, until
from tests.support.patience import PATIENCE_S


def fail(log, **fields):
    """Applies a command a second later; returns the log's event, and the error."""
    applier = Applier(log.machine, TopicBoard())
    index, now_ms = log.machine.applied_index + 1, log.now_ms + 1_000
    data = stamp(command(**fields).SerializeToString(), now_ms, now_ms)
    applier.committed([Entry(7, index, EntryKind.COMMAND, data)])
    with structlog.testing.capture_logs() as events, pytest.raises(ApplyError) as raised:
        applier.run()
    [event] = events
    assert (event["event"], event["entry"]) == ("apply_failed", f"7/{index}")
    assert STUDENT not in f"{event} {raised.value.message}"
    return event, raised.value


def bug(*_):
    try:
        int(STUDENT)
    except ValueError:
        error = KeyError(STUDENT)
        error.add_note(STUDENT)
        raise error  # noqa: B904  # the context must be logged too


def encoded(**fields):
    return command(**fields).SerializeToString()


MERGED = {"request_ids": ["", ""], "digests": [b"", b""], "numbers": [0, 0]}
SHAPES = {
    "alone": {**POISONED, "client_id": STUDENT},
    "bundle": {
        "bundle": {"commands": [encoded(**HARMLESS), encoded(**POISONED, principal=STUDENT)]}
    },
    "pieces": {"add_piece": {"data": encoded(**POISONED, client_id=STUDENT), "last": True}},
    "merged": {
        "merged_calls": {"bodies": [encoded(**HARMLESS), encoded(**POISONED)], **MERGED},
        "client_id": STUDENT,
    },
    "merged and signed": {
        "merged_calls": {"bodies": [encoded(**HARMLESS), encoded(**POISONED)], **MERGED},
        "client_id": "c-1",
        "principal": STUDENT,
    },
}


@pytest.mark.parametrize("shape", SHAPES)
def test_the_log_names_the_command_and_the_place_of_the_bug(shape, monkeypatch):
    plant(monkeypatch.setattr)
    event, error = fail(Log(), **SHAPES[shape])
    assert (event["command"], event["timer"], error.sender) == ("enqueue_tasks", "none", STUDENT)
    assert "buggy_peer.py" in event["exception"]
    assert event["exception"].endswith("\nKeyError")


def test_the_log_names_a_timer_and_its_number(monkeypatch):
    plant(monkeypatch.setattr)
    log = Log()
    log.enqueue(deadline_ms=500)
    event, _ = fail(log, advance_time={})
    assert (event["command"], event["timer"]) == ("advance_time", "deadline.task:1")


def test_the_log_has_neither_a_timers_name_nor_the_text_of_any_exception(monkeypatch):
    monkeypatch.setattr(LockStore, "_lease_due", bug)
    log = Log()
    log.do(acquire_lock={"name": STUDENT, "holder": "h", "lease_ms": 1_000})
    event, error = fail(log, advance_time={})
    assert (event["timer"], error.timer) == ("lock.lease", ("lock.lease", STUDENT))
    assert 0 < event["exception"].index("\nValueError") < event["exception"].index("\nKeyError")


@pytest.mark.parametrize("place", [("_catching_up", "erase_expired"), ("_tasks", "end_entry")])
def test_a_bug_after_the_command_is_logged_in_the_same_way(place, monkeypatch):
    log = Log()
    monkeypatch.setattr(getattr(log.machine, place[0]), place[1], bug)
    event, _ = fail(log, advance_time={})
    assert (event["command"], "in bug" in event["exception"]) == ("advance_time", True)


@pytest.mark.parametrize(("principal", "sender"), [("lms", "lms"), ("", "c-1")])
def test_an_invariant_that_fails_after_the_command_has_its_text_and_the_sender(
    principal, sender, monkeypatch
):
    log = Log()
    monkeypatch.setattr(log.machine._tasks, "end_entry", Mock(side_effect=InvariantError("3 > 2")))
    _, error = fail(log, **HARMLESS, principal=principal, client_id="c-1")
    assert (error.sender, error.message.endswith("failed: 3 > 2")) == (sender, True)


def test_an_unknown_command_is_logged_with_its_entry():
    event, _ = fail(Log())
    assert (event["command"], "in _decode" in event["exception"]) == ("unknown", True)


def test_a_chain_of_exceptions_without_an_end_is_cut(monkeypatch):
    def circular_bug():
        error = KeyError()
        raise error from error

    log = Log()
    monkeypatch.setattr(log.machine._tasks, "end_entry", circular_bug)
    event, _ = fail(log, advance_time={})
    assert event["exception"].count("\nKeyError") == MAX_EXCEPTIONS


async def test_a_leader_that_holds_timers_fires_none_and_removes_no_peer(tmp_path):
    cluster = LocalCluster(tmp_path)
    config = cluster.config
    cluster.config = lambda name: replace(config(name), hold_timers=True)
    async with running(cluster):
        leader = await cluster.leader()
        driver = cluster.drivers[leader]
        engine = engine_of(driver)
        delayed = encoded(enqueue_tasks={"tasks": [{"task_type": "a", "delay_ms": 1}]})
        await driver.propose(delayed, timeout_s=PATIENCE_S)
        due_ms = engine.applier.machine.next_due_ms()
        await until(lambda: engine.time.now_ms() > due_ms + 200)
        assert engine.time.ms_until_entry() > 0, "an overdue timer keeps the leader from napping"
        other = next(name for name in cluster.names if name != leader)
        with pytest.raises(ConfigurationRefusedError, match="timers are held"):
            await driver.remove_peer(other, timeout_s=PATIENCE_S)
        assert engine.applier.machine.next_due_ms() == due_ms
        assert driver.status().holds_timers


@pytest.mark.parametrize("is_held", [False, True])
async def test_a_peer_warns_at_its_start_if_it_holds_timers(tmp_path, is_held):
    cluster = LocalCluster(tmp_path, ("n1",))
    config = cluster.config
    cluster.config = lambda name: replace(config(name), hold_timers=is_held)
    with structlog.testing.capture_logs() as events:
        async with running(cluster):
            await cluster.leader()
    assert [each["event"] for each in events].count("timers_held") == is_held


async def test_a_peer_notes_what_it_has_applied_and_withdraws_that_before_it_answers(tmp_path):
    def bound():
        with read_stopped(tmp_path / "n1") as stopped:
            return stopped.applied

    cluster = LocalCluster(tmp_path, ("n1",))
    for _ in range(2):
        async with running(cluster):
            driver = cluster.drivers[await cluster.leader()]
            task = encoded(enqueue_tasks={"tasks": [{"task_type": "a"}]})
            applied = await driver.propose(task, timeout_s=PATIENCE_S)
            assert cluster.directories["n1"].applied.read() is None
            await cluster.stop("n1")
        assert bound() == (driver.status().applied_index, 0)
        assert bound().covers(applied.term, applied.index)


def test_the_note_stays_until_an_entry_above_it_has_been_applied(monkeypatch):
    plant(monkeypatch.setattr)
    applier, seen = Applier(Log().machine, TopicBoard()), []
    noted = applier.machine.applied_index + 1
    applier.on_passing = noted, lambda: seen.append(caller.set_result.called)
    applier.expect(EntryId(1, noted + 1), caller := Mock(done=lambda: False), 0)

    def apply(**fields):
        data = stamp(encoded(**fields), START_MS, START_MS)
        applier.committed([Entry(1, applier.machine.applied_index + 1, EntryKind.COMMAND, data)])
        applier.run()

    apply(**HARMLESS)
    with pytest.raises(ApplyError):
        apply(**POISONED)
    assert seen == []
    apply(**HARMLESS)
    apply(**HARMLESS)
    assert (seen, caller.set_result.called) == ([False], True)

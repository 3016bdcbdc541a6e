"""`gaia repair` blanks one failing entry or refuses, and `gaia doctor` points to it."""

import json
import re
import shlex
from contextlib import closing
from dataclasses import replace
from unittest.mock import Mock

import pytest
from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.cli import status
from gaia_grpc.cli.commands import make_program
from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep import doctor, stopped_peers
from gaia_grpc.errors import StartupError, StorageDamagedError
from gaia_grpc.offline import repair
from gaia_grpc.raft.types import Entry, EntryKind, WriteBatch
from gaia_grpc.state.base.catching_up import CatchingUp
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.state.base.failure import command_failed
from gaia_grpc.state.base.timers import Timers
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.storage.directory import DataDirectory
from gaia_grpc.storage.sqlite_log import write_hard_state, write_meta
from tests.state.harness import Log, command
from tests.support.buggy_peer import STUDENT, plant
from tests.support.failed_log import HARMLESS, POISONED, TERM, FailedLog, files_of, stored
from tests.support.lazy_names import replace_everywhere
from tests.support.ports import free_port


@pytest.fixture
def failed(tmp_path, monkeypatch):
    plant(monkeypatch.setattr)
    return FailedLog(tmp_path)


@pytest.fixture
def run(failed, capsys):
    def run(index, *flags, term=TERM):
        code = main(["repair", f"{term}/{index}", "--data-dir", str(failed.path), *flags])
        return code, "".join(capsys.readouterr())

    return run


@pytest.fixture
def refusal(failed, run):
    """Returns the message of a repair that fails and changes nothing, even with --yes."""

    def refusal(index, *flags, **how):
        before = files_of(failed.store(**how))
        code, said = run(index, "--yes", *flags)
        assert (code, files_of(failed.path)) == (1, before), said
        return said

    return refusal


def test_without_yes_it_names_the_sender_and_changes_no_byte(failed, run):
    index = failed.add(**POISONED, principal="lms", client_id="c-1")
    before = files_of(failed.store())
    code, said = run(index)
    assert (code, files_of(failed.path)) == (0, before)
    assert f"applying entry {index} (enqueue_tasks) failed: KeyError\nnothing was changed" in said
    assert "stop that program" in said
    assert "enqueue_tasks came from lms" in said
    assert STUDENT not in said
    assert "--hold-timers" not in said


def test_for_a_command_of_the_peers_it_names_no_sender(failed, run, monkeypatch):
    monkeypatch.setattr(repair, "PEERS_COMMANDS", ("enqueue_tasks",))
    index = failed.add(**POISONED)
    failed.store()
    said = run(index)[1]
    assert ("only a fixed version helps" in said, "stop that program" in said) == (True, False)


def test_only_that_entry_changes_and_a_second_run_changes_nothing(failed, run):
    index = failed.add(**POISONED)
    failed.add(**HARMLESS, after_ms=60_000)
    failed.add(term=TERM + 1, kind=EntryKind.NOOP)
    before = stored(failed.store())
    code, said = run(index, "--yes")
    assert (code, f"blanked {TERM}/{index}" in said) == (0, True)
    entries = failed.entries
    entries[index - 1] = replace(entries[index - 1], kind=EntryKind.NOOP, data=b"")
    assert stored(failed.path) == replace(before, entries=tuple(entries))
    files = files_of(failed.path)
    assert run(index, "--yes", "--json") == (0, run(index, "--json")[1])
    assert json.loads(run(index, "--json")[1]) == {"fails": False, "blanked": False}
    assert files_of(failed.path) == files


@pytest.mark.parametrize(("term", "further"), [(TERM, 1), (TERM + 1, 0)])
def test_a_peer_that_lacks_the_entry_stays_as_it_is(failed, run, term, further):
    index = failed.add(**POISONED)
    before = files_of(failed.store())
    code, said = run(index + further, "--yes", term=term)
    assert (code, "nothing to change" in said, files_of(failed.path)) == (0, True, before)


def test_it_refuses_an_entry_that_applies(failed, refusal):
    index = failed.add(**HARMLESS)
    failed.add(**POISONED)
    assert "can apply that entry" in refusal(index)


def test_it_refuses_an_entry_that_a_snapshot_has(failed, refusal):
    assert "has a snapshot" in refusal(failed.snapshot.index)


def test_it_refuses_if_an_earlier_entry_fails(failed, refusal):
    first = failed.add(**POISONED)
    assert f"fails earlier, at entry {TERM}/{first}" in refusal(failed.add(**POISONED))


def test_it_refuses_if_a_later_leader_went_on(failed, refusal):
    index = failed.add(**POISONED)
    failed.add(**HARMLESS)
    failed.add(**HARMLESS, term=TERM + 1)
    assert f"went on after that entry, as entry {index + 2} shows" in refusal(index, "--force")


@pytest.mark.parametrize("was_killed", [False, True])
def test_it_refuses_an_entry_that_the_peer_may_have_applied(failed, refusal, run, was_killed):
    index = failed.add(**POISONED)
    assert "n1 may have applied" in refusal(index, applied=None if was_killed else index)
    DataDirectory.open(failed.path, "n1").close()  # a start that does not get as far
    assert run(index)[0] == 1


def test_the_proof_outlives_starts_but_not_a_run_of_an_older_version(failed, run):
    index = failed.add(**POISONED)
    DataDirectory.open(failed.store(applied=index - 1), "n1").close()
    assert run(index)[0] == 0
    older = DataDirectory.open(failed.path, "n1")
    with closing(older), older._database.transaction("counting the boot") as connection:
        write_meta(connection, "boot", str(older.identity().boot + 1))
        write_hard_state(connection, older.log.hard_state, older.log.number + 1)
    assert run(index)[0] == 1
    DataDirectory.open(failed.path, "n1").close()
    assert run(index)[0] == 1


@pytest.mark.parametrize(("voted_for", "code"), [("n1", 1), ("n2", 0)])
def test_a_killed_leader_may_have_applied_an_entry_that_its_disk_lacks(
    failed, run, voted_for, code
):
    index = failed.add(**HARMLESS) + 1
    failed.store(voted_for=voted_for, applied=None)
    for _ in range(2):
        assert (run(index)[0], run(index, term=TERM + 1)[0]) == (code, 0)
        DataDirectory.open(failed.path, "n1").close()


@pytest.mark.parametrize(("voted_for", "code"), [("n1", 1), ("n2", 0)])
def test_a_killed_leader_may_have_applied_an_entry_that_it_got_back_after_its_restart(
    failed, run, voted_for, code
):
    failed.store(voted_for=voted_for, applied=None)
    index = failed.add(**POISONED)
    with closing(DataDirectory.open(failed.path, "n1")) as restarted:
        restarted.log.write([WriteBatch(1, restarted.log.hard_state, (failed.entries[-1],))])
    found, said = run(index)
    assert (found, "n1 may have applied" in said) == (code, bool(code))


def test_a_peer_that_applied_more_than_it_stored_has_proof_only_for_what_it_stored(failed, run):
    index = failed.add(**HARMLESS)
    failed.store(applied=index + 1)
    assert "n1 may have applied" in run(index + 1)[1]
    assert "nothing to change" in run(index, term=TERM + 1)[1]


def test_force_first_prints_what_may_be_lost(failed, run, monkeypatch, capsys):
    calls = [command(**each).SerializeToString() for each in (HARMLESS, HARMLESS)]
    merged = {"bodies": calls, "request_ids": [""] * 2, "digests": [b""] * 2, "numbers": [0] * 2}
    parts = command(merged_calls=merged, client_id="c-1"), command(**POISONED, principal="lms")
    parts += (command(principal="app"),)
    index = failed.add(bundle={"commands": [each.SerializeToString() for each in parts]})
    failed.add(**HARMLESS)
    before = files_of(failed.store(applied=None))
    code, said = run(index, "--force")
    assert (code, files_of(failed.path), STUDENT in said) == (0, before, False)
    assert "  2 enqueue_tasks from c-1\n  1 enqueue_tasks from lms\n" in said
    assert "  1 unknown from app\n" in said
    assert "1 later command may change" in said
    assert re.search("n1 may have applied.*These requests may have been acknowledged", said)
    assert ("may go to other requests" in said, "those of the entry" in said) == (True, False)
    blank, printed = repair._blank_first, []
    monkeypatch.setattr(
        repair, "_blank_first", lambda *at: (printed.append(capsys.readouterr().err), blank(*at))
    )
    assert run(index, "--force", "--yes")[0] == 0
    assert "from lms" in printed[0]
    assert stored(failed.path).entries[index - 1].kind is EntryKind.NOOP
    assert run(index, "--yes")[0] == 0, "an interrupted repair is repeated"


@pytest.mark.parametrize(
    ("further", "text"),
    [(0, "  1 enqueue_tasks from an unknown sender"), (1, "--force lists at a peer that has it")],
)
def test_force_says_what_it_does_not_know(failed, run, further, text):
    index = failed.add(**(HARMLESS if further else POISONED)) + further
    failed.store(applied=index)
    said = run(index, "--force")[1]
    assert (text in said, "later command" in said) == (True, False)


UNKNOWN = b"\xfa\x3f\x00"


@pytest.mark.parametrize(
    "fields",
    [
        {},
        {"raise_feature_level": {"level": FEATURE_LEVEL + 1}},
        {"bundle": {"commands": [UNKNOWN]}},
        {"add_piece": {"data": UNKNOWN, "last": True}},
        {
            "merged_calls": {
                "bodies": [UNKNOWN],
                "request_ids": [""],
                "digests": [b""],
                "numbers": [0],
            }
        },
    ],
    ids=["unknown", "level", "bundle", "pieces", "merged"],
)
def test_it_refuses_an_entry_of_a_newer_version(failed, refusal, fields):
    assert "a newer version may have applied it" in refusal(failed.add(**fields))


def test_it_refuses_if_memory_ran_out(failed, refusal, monkeypatch):
    run = StateMachine._run

    def run_out(*arguments):
        try:
            return run(*arguments)
        except KeyError:
            raise MemoryError from None

    monkeypatch.setattr(StateMachine, "_run", run_out)
    assert "memory ran out" in refusal(failed.add(**POISONED))


def test_it_refuses_a_bug_in_erasing(failed, refusal, monkeypatch):
    monkeypatch.setattr(CatchingUp, "erase_expired", lambda self: {}[STUDENT])
    said = refusal(failed.add(advance_time={}))
    assert ("only a fixed version helps" in said, STUDENT in said) == (True, False)


def test_it_refuses_a_peer_that_runs_or_has_run_during_the_check(failed, run, monkeypatch):
    index = failed.add(**POISONED)
    running = DataDirectory.open(failed.store(), "n1")
    code, said = run(index, "--yes")
    running.close()
    assert (code, "stop the peer first" in said) == (1, True)
    monkeypatch.setattr(
        repair, "_check_cause", lambda error: DataDirectory.open(failed.path, "n1").close()
    )
    code, said = run(index, "--yes")
    assert (code, "has run during the check" in said) == (1, True)
    assert list(stored(failed.path).entries) == failed.entries


def test_wrong_arguments_are_named(failed, run):
    assert run("x") == (2, f"error: '{TERM}/x' is not TERM/INDEX, as in 2/167\n")
    code, said = run(5, "--yes")
    assert (code, "no data directory" in said, failed.path.exists()) == (1, True, False)


def test_after_a_timer_it_prints_the_command_that_removes_the_record(failed, run):
    task_id = failed.log.enqueue(deadline_ms=500)
    index = failed.add(advance_time={}, after_ms=500)
    failed.store()
    said = run(index)[1]
    assert "the timer deadline.task:3 failed" in said
    assert f"--hold-timers\nthen run:  gaia tasks cancel {task_id}\nthen restart each" in said
    assert json.loads(run(index, "--json", "--yes")[1]) == {
        "fails": True,
        "blanked": True,
        "command": "advance_time",
        "sender": "",
        "timer": "deadline.task:3",
        "holdTimers": True,
        "removalCommand": f"gaia tasks cancel {task_id}",
    }


def test_timers_stay_held_if_no_record_is_to_blame(failed, run, monkeypatch):
    def fire_with_bug(*_):
        raise KeyError

    monkeypatch.setattr(Timers, "fire_due", fire_with_bug)
    index = failed.add(advance_time={})
    failed.store()
    said = run(index)[1]
    assert "keep timers held until you have a fixed version" in said
    assert ("then run" in said, "the timer " in said) == (False, False)


def removal_command(kind, key):
    error = command_failed(1, "advance_time", "", KeyError(), (kind, key))
    return repair.Failure(None, error).removal_command


def parsed(words):
    """Returns the name of a command, and its arguments as the program parses them."""
    command, names = make_program(words[1]), []
    for word in words[1:]:
        if not hasattr(command, "get_command"):
            break
        command = command.get_command(None, word)
        names.append(word)
    return " ".join(names), command.make_context("gaia", words[1 + len(names) :]).params


def test_each_printed_command_removes_its_timer():
    log = Log()
    session_id = log.register("worker")
    log.enqueue()
    log.claim(session_id)
    log.enqueue(delay_ms=9_000)
    log.enqueue(deadline_ms=9_000)
    log.do(put_schedule={"name": "-night", "task": {"task_type": "a"}, "cron": "0 3 * * *"})
    lock = log.do(acquire_lock={"name": "a b;c", "holder": "h", "lease_ms": 9_000}).lock.lock

    def timers():
        return [each[1:] for each in log.machine._context.timers.live()]

    kinds = ["task.claim", "task.available", "deadline.task", "schedule", "lock.lease"]
    for kind in (*kinds, "session.health"):
        [timer] = [each for each in timers() if each[0] == kind]
        text = removal_command(*timer).replace("HOLDER", "h")
        name, given = parsed(shlex.split(text.replace("TOKEN", str(lock.fencing_token))))
        if name == "tasks cancel":
            log.do(cancel_task={"task_id": given["task_id"]})
        elif name == "schedules pause":
            log.do(set_schedule_paused={"name": given["name"], "paused": True})
        elif name == "locks release":
            body = {"name": given["name"], "holder": given["holder"]}
            log.do(release_lock={**body, "fencing_token": given["token"]})
        else:
            log.do(deregister_session=json.loads(shlex.split(text)[-1]))
        assert timer not in timers()
    assert removal_command("place", STUDENT) == ""
    assert removal_command("schedule", "night") == "gaia schedules pause night"


def test_the_doctor_finds_the_entry_and_changes_nothing(failed, capsys):
    index = failed.add(**POISONED)
    before = files_of(failed.store())
    [finding] = stopped_peers.check_log(failed.path, {})
    assert files_of(failed.path) == before
    words = ["doctor", "--cluster", f"127.0.0.1:{free_port()}", "--timeout", "0.1"]
    assert main([*words, "--data-dir", str(failed.path)]) == 1
    first, second = capsys.readouterr().out.splitlines()[:2]
    assert first == finding.line()
    assert first.startswith(f"FIX  log in {failed.path}: the peer stops at entry {TERM}/{index} ")
    assert ("recovery.md#a-bug" in first, STUDENT in first) == (True, False)
    assert "if their logs say `apply_failed`, see docs/operators/recovery.md" in second


def test_the_doctor_waits_for_the_lock_and_says_nothing_of_a_running_peer(failed, monkeypatch):
    failed.add(**POISONED)
    running = DataDirectory.open(failed.store(), "n1")
    monkeypatch.setattr(stopped_peers, "PAUSE_S", 0)
    assert list(stopped_peers.check_log(failed.path, {})) == []
    monkeypatch.setattr(stopped_peers.time, "sleep", lambda _: running.close())
    [finding] = stopped_peers.check_log(failed.path, {})
    assert not finding.well


@pytest.mark.parametrize("lag", [0, 1])
def test_the_doctor_warns_against_the_repair_if_a_peer_has_applied_the_entry(failed, lag):
    survivor = cluster_pb2.GetStatusResponse(applied_index=failed.add(**POISONED) - lag)
    answers = {"a": survivor, "b": None, "c": cluster_pb2.GetStatusResponse(applied_index=1)}
    [finding] = stopped_peers.check_log(failed.store(), answers)
    assert ("Don't repair" in finding.text) == (lag == 0)


def test_the_doctor_says_nothing_of_a_log_that_applies_or_is_missing(failed):
    for path in (None, failed.path):
        assert list(stopped_peers.check_log(path, {})) == []
    assert list(stopped_peers.check_log(failed.store(), {})) == []


def test_the_doctor_names_the_peers_that_hold_timers():
    free = cluster_pb2.GetStatusResponse(node_id="n1")
    held = cluster_pb2.GetStatusResponse(node_id="n2", holds_timers=True)
    assert list(stopped_peers.check_timers({"a": free, "c": None})) == []
    [finding] = stopped_peers.check_timers({"a": free, "b": held, "c": None})
    assert finding.line().startswith("FIX  timers: held at n2, so")


def test_a_request_without_a_sender_is_said_to_have_none(failed, run):
    index = failed.add(**POISONED)
    failed.store()
    assert "came from an unknown sender" in run(index)[1]


@pytest.mark.parametrize("is_alone", [True, False])
def test_after_a_schedules_run_it_prints_the_command_that_pauses_the_schedule(is_alone):
    entry = command(run_schedule={"name": "night"}).SerializeToString()
    if not is_alone:
        entry = command(bundle={"commands": [entry]}).SerializeToString()
    error = command_failed(1, "run_schedule", "", KeyError())
    failure = repair.Failure(Entry(TERM, 1, EntryKind.COMMAND, entry), error)
    assert failure.needs_held_timers
    assert failure.removal_command == f"gaia schedules pause {'night' if is_alone else 'NAME'}"


@pytest.mark.parametrize(
    ("error", "pauses"),
    [(StorageDamagedError("damaged"), 0), (StartupError("unreadable"), stopped_peers.ATTEMPTS - 1)],
)
def test_the_doctor_warns_of_a_log_that_it_cannot_read(tmp_path, monkeypatch, error, pauses):
    (tmp_path / "raft.db").touch()
    replace_everywhere(
        monkeypatch, "gaia_grpc.offline.repair.find_failure", Mock(side_effect=error)
    )
    monkeypatch.setattr(stopped_peers, "time", clock := Mock())
    [finding] = stopped_peers.check_log(tmp_path, {})
    assert (finding.warning, finding.text) == (True, f"not checked: {error.message}")
    assert clock.sleep.call_count == pauses


def test_the_doctor_reports_held_timers_and_replays_no_log_while_the_cluster_serves(
    failed, monkeypatch
):
    failed.add(**POISONED)
    held = cluster_pb2.GetStatusResponse(node_id="n2", writable=True, holds_timers=True)
    answers = {"127.0.0.1:1": None, "127.0.0.1:2": held}
    monkeypatch.setattr(doctor, "peer_statuses", lambda *_: answers)
    monkeypatch.setattr(doctor, "find_credentials", lambda _: None)
    monkeypatch.setattr(doctor, "check_peers", lambda *_: ())
    monkeypatch.setattr(doctor, "find_slow", lambda *_: pytest.fail("the timers are not reported"))
    files = doctor.Files(failed.store(), None, b"", None)
    findings = doctor._check_all(list(answers), files, "", 1)
    assert next(findings).line().startswith("FIX  timers: held at n2")


def test_the_status_names_the_peers_that_hold_timers(capsys):
    peers = [
        cluster_pb2.GetStatusResponse(node_id=name, holds_timers=name != "n2")
        for name in ("n3", "n2", "n1")
    ]
    status._print_problems(peers, has_writer=False)
    assert capsys.readouterr().out.startswith("TIMERS ARE HELD at n1, n3: ")


def test_a_start_with_held_timers_says_if_the_saved_options_are_gone(tmp_path, monkeypatch, capsys):
    replace_everywhere(monkeypatch, "gaia_grpc.common.stacks.print_stacks_on_signal", lambda: None)
    assert main(["serve", "--data-dir", str(tmp_path), "--hold-timers"]) == 2
    assert "has no saved options" in capsys.readouterr().err


def test_the_variable_holds_timers_without_the_flag(tmp_path, monkeypatch):
    replace_everywhere(monkeypatch, "gaia_grpc.common.stacks.print_stacks_on_signal", lambda: None)
    replace_everywhere(monkeypatch, "gaia_grpc.server.process.run", run := Mock(return_value=0))
    monkeypatch.setenv("GAIA_HOLD_TIMERS", "true")
    words = ["--node-id", "n1", "--listen", "127.0.0.1:1", "--peer-listen", "127.0.0.1:2"]
    assert main(["serve", *words, "--peer", "n1=127.0.0.1:2", "--data-dir", str(tmp_path)]) == 0
    assert run.call_args.args[0].hold_timers

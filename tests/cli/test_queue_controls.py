"""The commands for pauses, bulk actions, schedules and output, on real peers."""

import asyncio
import json
import sys
import threading

import pytest

from gaia_grpc.cli.tasks import bulk
from gaia_grpc.client import connect_blocking, new_task, task_filter
from gaia_grpc.errors import TaskFailedError
from tests.support.local_cluster import until


@pytest.fixture
def client(shared_cluster):
    with connect_blocking(shared_cluster.addresses) as client:
        yield client


def test_a_pause_is_shown_by_the_policies_the_explanation_and_the_doctor(gaia, client):
    task_id = client.tasks.enqueue("held").task.task_id
    assert "until" in gaia("tasks", "pause", "held", "--reason", "a bug", "--for", "2h")[1]
    for command in (
        ("tasks", "policy"),
        ("tasks", "stats"),
        ("tasks", "explain", task_id),
        ("doctor",),
    ):
        assert "a bug" in gaia(*command)[1]
    assert gaia("tasks", "resume", "held")[:2] == (0, "held is resumed\n")
    assert "a bug" not in gaia("doctor")[1]
    assert gaia("tasks", "resume", "held")[0] == 1


def test_a_bulk_action_asks_first_and_covers_only_what_it_has_counted(gaia, client, monkeypatch):
    client.tasks.enqueue_batch(["bad"] * 70)
    cancel = ("tasks", "cancel", "--type", "bad")
    first, *examples, last = gaia(*cancel, "--dry-run")[1].splitlines()
    assert (first, last) == ("would cancel 70 tasks", "  and 65 more")
    assert [line.split()[1:] for line in examples] == [["bad", "pending"]] * 5
    code, _, error = gaia(*cancel)
    assert (code, "cancel 70 tasks: add --yes" in error) == (2, True)
    replies = [True, False]

    def confirm(question, **_):
        client.tasks.enqueue("bad")
        return replies.pop()

    monkeypatch.setattr(sys.stdin, "isatty", lambda: True)
    monkeypatch.setattr(bulk.typer, "confirm", confirm)
    assert gaia(*cancel)[:2] == (1, "")
    assert gaia(*cancel)[1].startswith("cancelled 71 tasks\n")
    requeued = gaia("tasks", "requeue", "--type", "bad", "--state", "cancelled", "--yes", "--json")
    assert json.loads(requeued[1])["count"] == "71"


@pytest.mark.parametrize(
    "words",
    [
        "cancel --yes",
        "delete --yes",
        "requeue --yes",
        "cancel t-000000000001 --dry-run",
        "requeue t-000000000001 --dry-run",
        "requeue --failed --state cancelled",
        "requeue --failed --with-dependents --dry-run",
        "cancel --type essay --fair-key= --yes",
        "delete --type= --state completed --dry-run",
        "requeue --type essay --account= --dry-run",
        "delete t-000000099999",
    ],
)
def test_an_empty_filter_and_options_that_would_be_ignored_are_refused(gaia, words):
    assert gaia("tasks", *words.split())[:2] == (2, "")


def test_a_requeue_for_a_school_never_covers_the_tasks_of_another(gaia, client, monkeypatch):
    def dead():
        listed = gaia("tasks", "dead", "--type", "shared", "--json")[1]
        return sorted(each["account"] for each in json.loads(listed).get("tasks", []))

    assert gaia("schools", "put", "oak")[0] == 0
    worker = client.worker(name="failing")
    worker.task("shared")(lambda job: 1 / 0)
    with worker:
        for account in ("oak", "elm", "elm"):
            assert gaia("budgets", "set", account, "5")[0] == 0
            with pytest.raises(TaskFailedError):
                client.tasks.result(client.tasks.enqueue("shared", account=account, max_retries=0))
    monkeypatch.setenv("GAIA_SCHOOL", "oak")
    assert dead() == ["oak"]
    assert gaia("tasks", "requeue", "--failed", "--dry-run")[1].startswith("would requeue 1 task\n")
    assert gaia("tasks", "requeue", "--failed")[1] == "requeued 1 of 1 task\n"
    monkeypatch.delenv("GAIA_SCHOOL")
    assert dead() == ["elm", "elm"]


def test_list_and_get_show_the_pause_of_a_school(gaia):
    oak = ("--school", "oak")
    assert gaia("schools", "put", "oak")[0] == 0
    own, _ = (gaia("tasks", "enqueue", "common", *school)[1].split()[0] for school in (oak, ()))
    assert "paused for oak" in gaia("tasks", "pause", "common", "--reason", "a bug", *oak)[1]
    rows = gaia("tasks", "list", "--type", "common")[1].splitlines()[1:]
    assert ["pending (paused)" in row for row in rows] == [True, False]
    assert [row.split()[-1] for row in rows] == ["oak", "-"]
    assert "kind:" not in gaia("tasks", "stats")[1]
    assert "a bug" in gaia("tasks", "get", own)[1]
    assert "gaia tasks resume common --school oak" in gaia("doctor")[1]
    assert "name the school" in gaia("tasks", "resume", "common")[2]
    assert gaia("tasks", "resume", "common", *oak) == (0, "common is resumed for oak\n", "")
    for verb in ("cancel", "requeue"):
        assert "they share the ids of tasks" in gaia("tasks", verb, own, *oak)[2]


def test_a_bulk_cancel_prints_the_command_that_undoes_it(gaia, client):
    client.tasks.cancel(client.tasks.enqueue("draft"))
    client.tasks.enqueue_batch(["draft", new_task("notice", depends_on="#0")])
    cancel = ("tasks", "cancel", "--type", "draft")
    assert "would cancel 1 task and end 1 dependent or child task" in gaia(*cancel, "--dry-run")[1]
    done, undo = gaia(*cancel, "--yes")[1].splitlines()
    assert done == "cancelled 1 task and ended 1 dependent or child task"
    words = (*undo.removeprefix("to undo: gaia").split(), "--yes")
    assert gaia(*words)[:2] == (0, "requeued 2 tasks\n")
    code, _, note = gaia(*words)
    assert (code, "found only 0 of 2 tasks" in note) == (1, True)


def test_a_requeue_says_what_it_has_skipped(gaia, client):
    first, _ = client.tasks.enqueue_batch(["root", new_task("leaf", depends_on="#0")]).tasks
    client.tasks.cancel(first)
    code, _, error = gaia("tasks", "requeue", "--type", "leaf", "--yes")
    assert (code, "skipped 1 task" in error) == (1, True)


def test_a_schedule_from_its_creation_to_its_deletion(gaia):
    put = ("schedules", "put", "job", "--type", "report", "--time-zone", "Asia/Tokyo", "--cron")
    assert "character 3" in gaia(*put, "0 24 * * *")[2]
    assert "latest, all or none" in gaia(*put, "@yearly", "--missed-runs", "some")[2]
    assert "-12-31 15:00:00" in gaia(*put, "@yearly", "--missed-runs", "none")[1]
    task_id = gaia("schedules", "trigger", "job")[1].split()[0]
    assert gaia("schedules", "pause", "job")[1].split()[-2:] == [task_id, "paused"]
    assert "gaia schedules resume job" in gaia("doctor")[1]
    resumed = json.loads(gaia("schedules", "resume", "job", "--json")[1])
    assert (resumed["missedRuns"], len(resumed["status"]["nextTimes"])) == ("MISSED_RUNS_NONE", 3)
    assert "@yearly (Asia/Tokyo)" in gaia("schedules")[1]
    assert gaia("schedules", "delete", "job")[:2] == (0, "deleted job\n")
    assert gaia("schedules")[1] == "no schedules\n"


def test_output_can_not_control_the_terminal(gaia, client):
    text = "a\x1b[2J\x9b\r\u202eb\n\tcé"
    worker = client.worker(name="writer")
    worker.task("write")(lambda job: job.write(text))
    with worker, client.tasks.output(task := client.tasks.enqueue("write")) as output:
        assert (output.next().text, output.result(), list(output)) == (text, b"", [])
        assert output.task.task_id == task.task.task_id
    show = ("tasks", "output", task.task.task_id)
    assert gaia(*show, "--follow")[:2] == (0, "a [2J   b\n\tcé\n")
    assert gaia(*show, "--raw")[1] == text
    assert json.loads(gaia(*show, "--json", "--offset", "2")[1])["offset"] == "2"
    cancelled = client.tasks.cancel(client.tasks.enqueue("never")).task.task_id
    assert [gaia("tasks", "output", cancelled, *more)[0] for more in ((), ("-f",))] == [0, 1]


def test_raw_output_never_joins_two_attempts(gaia, client, monkeypatch):
    printed = threading.Event()

    def write(job):
        job.write(f"attempt {job.task.retry_count}")
        if not job.task.retry_count and printed.wait(30):
            raise RuntimeError("once")

    monkeypatch.setattr(sys.stdout, "flush", printed.set)
    worker = client.worker(name="twice")
    worker.task("twice")(write)
    with worker:
        task_id = client.tasks.enqueue("twice").task.task_id
        assert gaia("tasks", "output", task_id, "--follow", "--raw")[:2] == (1, "attempt 0")


def test_the_sdk_refuses_an_empty_value_in_a_filter():
    with pytest.raises(ValueError, match="empty"):
        task_filter(task_type="essay", fair_key="")


def test_a_command_that_finds_no_task_says_why(gaia, client):
    client.tasks.enqueue("waiting")
    assert "cancel unfinished ones" in gaia("tasks", "delete", "--type", "waiting", "--yes")[2]
    never = gaia("tasks", "cancel", "--older-than", "1h", "--newer-than", "5m", "--yes")
    assert "longer than older_than" in never[2]
    for task_type, is_unknown in (("waiting", False), ("wating", True)):
        assert ("no task" in gaia("tasks", "pause", task_type, "--reason", "x")[2]) == is_unknown
        gaia("tasks", "resume", task_type)
    assert ["waiting", "1", *"000000"] in map(str.split, gaia("tasks", "stats")[1].splitlines())
    dry = gaia("tasks", "requeue", "--failed", "--type", "waiting", "--dry-run")
    assert dry[:2] == (0, "would requeue 0 tasks\n")


def test_the_doctor_names_the_task_that_blocks_a_schedule(gaia, client):
    client.schedules.put("typo", "reprot", every=1)
    try:
        asyncio.run(until(lambda: any(one.status.skipped_total for one in client.schedules.list())))
        assert "typo skipped its last run" in gaia("doctor")[1]
        task_id = next(iter(client.tasks.list(task_type="reprot"))).task_id
        assert f"{task_id} was unfinished" in gaia("schedules")[1]
        assert "typo@" in gaia("tasks", "get", task_id)[1]
    finally:
        client.schedules.delete("typo")

"""`gaia tasks check` against a secure cluster with waiting flows."""

import json
from itertools import count

import pytest
from gaia.task.v1.task_pb2 import TASK_STATE_BLOCKED

from gaia_grpc.app import FlowCheck, FlowGroup
from gaia_grpc.cli.main import main
from gaia_grpc.cli.workers import check
from gaia_grpc.testing import Cluster
from gaia_grpc.testing.process import free_ports, peer_environment
from tests.support.forked_commands import run_python
from tests.support.lazy_names import replace_everywhere
from tests.support.patience import PATIENCE_S
from tests.support.worker_process import worker_process

MODULE = """
from gaia_grpc.app import App, Signal, step

print("importing")
app = App()

@app.flow("review")
async def review(_: None) -> None:
    await step("{step}", int)
    await Signal("verdict", str).wait(timeout=86_400)

async def setup(worker):
    {statement}
    await app.register(worker)
"""
SCHEDULE = 'app.schedule("nightly", review.spec(None), cron="0 2 * * *")'


@pytest.fixture
def gaia(tmp_path):
    def run(*arguments, **variables):
        done = run_python(
            *("-P", "-m", "gaia_grpc", *arguments),
            cwd=tmp_path,
            env=peer_environment(variables),
            timeout=2 * PATIENCE_S,
        )
        return done.returncode, done.stdout, done.stderr

    (tmp_path / "old.py").write_text(MODULE.format(step="draft", statement=""))
    (tmp_path / "new.py").write_text(MODULE.format(step="outline", statement=SCHEDULE))
    return run


async def test_the_check_names_flows_that_no_longer_fit_and_changes_nothing(gaia, tmp_path):
    with Cluster(1, secure=True) as cluster:
        operator = {
            "GAIA_CLUSTER": cluster.addresses[0],
            "GAIA_CREDENTIALS": str(cluster.credentials),
        }

        def as_role(role):
            added = gaia("access", "add", role, "--role", role, **operator)
            (file := tmp_path / f"{role}.json").write_text(added[1])
            file.chmod(0o600)
            return operator | {"GAIA_CREDENTIALS": str(file)}

        worker = as_role("worker")
        async with cluster.client() as client:
            ids = [(await client.tasks.enqueue("review", b"null")).task_id for _ in range(2)]
            async with (
                worker_process(cluster, "old:app", cwd=tmp_path, **worker) as process,
                client.tasks.watch(task_id=ids[-1]) as changes,
            ):
                async for change in changes:
                    if TASK_STATE_BLOCKED in [each.state for each in (*change.tasks, change.task)]:
                        break
                await process.stop()

            code, text, _ = gaia("tasks", "check", "old:app", "--limit", "1", **operator)
            assert (code, text) == (0, "the code fits 1 of 1 task\n")
            code, text, notes = gaia(
                "tasks", "check", "new", "--type", "review", "--json", **worker
            )
            assert (code, notes.splitlines()[0]) == (1, "importing")
            [group] = json.loads(text)["unfit"]
            assert (group["count"], sorted(group["task_ids"])) == (2, ids)
            assert group["cause"].endswith("'outline' where it had called the step 'draft'")
            assert not [each async for each in client.schedules.list()]

        code, _, error = gaia("tasks", "check", "new", **as_role("reader"))
        assert code == 1
        assert "error: a check must read the flows' payloads and steps" in error


def test_the_check_says_if_no_cluster_answers(gaia):
    code, _, error = gaia("tasks", "check", "old:app", GAIA_CLUSTER=f"127.0.0.1:{free_ports(1)[0]}")
    assert code == 1
    assert "error: no peer" in error


def test_a_long_check_shows_its_progress_and_a_table_of_causes(monkeypatch, capsys):
    def check_module(cluster, module, task_type, limit, on_progress):
        for number in range(1, 10):
            on_progress(number)
        unfit = FlowGroup("chat", "NameError: \x1b[2J", 4, ["t-1", "t-2"])
        return FlowCheck(9, [unfit], [FlowGroup("chat", "it hangs", 2, ["t-3"])], {"prompt-2": 5})

    replace_everywhere(monkeypatch, "gaia_grpc.cli.workers.running.check_module", check_module)
    monkeypatch.setattr(check, "time", type("Clock", (), {"monotonic": count(0, 0.5).__next__}))
    assert main(["tasks", "check", "tasks:app"]) == 1
    text, notes = capsys.readouterr()
    assert notes.splitlines() == ["checked 4 tasks ...", "checked 8 tasks ..."]
    assert [each.split() for each in text.splitlines()[1:]] == [
        ["4", "chat", "t-1", "t-2", "NameError:", "[2J"],
        ["NOT", "CHECKED", "TYPE", "EXAMPLES", "CAUSE"],
        ["2", "chat", "t-3", "it", "hangs"],
        ["keep", "the", "patch", "prompt-2:", "it", "is", "False", "in", "5", "tasks"],
        ["the", "code", "fits", "3", "of", "9", "tasks"],
    ]


@pytest.mark.parametrize(("field", "code"), [("unchecked", 1), ("changed_arguments", 0)])
def test_an_unchecked_task_fails_the_check_and_a_changed_argument_is_only_listed(
    field, code, monkeypatch, capsys
):
    result = FlowCheck(1, **{field: [FlowGroup("chat", "its cause", 1, ["t-1"])]})
    replace_everywhere(monkeypatch, "gaia_grpc.cli.workers.running.check_module", lambda *_: result)
    assert main(["tasks", "check", "tasks:app"]) == code
    assert "its cause" in capsys.readouterr().out

"""A chat on three real peers, while its model fails and its worker and the leader are killed."""

import os
from collections import Counter
from contextlib import ExitStack

import pytest

from gaia_grpc.client import connect_blocking
from tests.e2e.chat_app import app, chat, inbox
from tests.support.forked_commands import start_python
from tests.support.pages import ROOT
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import PATIENT

pytestmark = pytest.mark.e2e
TURNS, FAILS_EVERY = (200, 10) if os.environ.get("GAIA_LONG") else (16, 4)


@pytest.fixture
def cluster(gaia_cluster, monkeypatch, tmp_path):
    cluster = gaia_cluster(3, settings=PATIENT | {"task.retry_base": "10ms"})
    monkeypatch.setenv("GAIA_CLUSTER", ",".join(cluster.addresses))
    monkeypatch.setenv("BILL", str(tmp_path / "bill"))
    monkeypatch.setenv("FAILS_EVERY", str(FAILS_EVERY))
    yield cluster
    app.close()


@pytest.fixture
def replace_worker(cluster):
    workers = []

    def replace(client):
        for each in workers[-1:]:
            each.kill()
            each.wait()
            # The session would fail by itself, but only after session.failed_after.
            for session in list(client.sessions.list()):
                client.sessions.deregister(session.session_id)
        words = ["-m", "gaia_grpc", "worker", "tests.e2e.chat_app:app"]
        workers.append(stack.enter_context(start_python(*words, cwd=ROOT, env=dict(os.environ))))
        stack.callback(workers[-1].kill)

    with ExitStack() as stack:
        yield replace


def test_each_message_is_answered_once_and_in_order(cluster, replace_worker, tmp_path):
    questions, shown = [f"question {at}" for at in range(TURNS)], ""
    handle = chat.enqueue_blocking(None)
    with connect_blocking() as client, client.tasks.output(handle.task_id) as output:
        replace_worker(client)
        for turn, question in enumerate(questions):
            handle.send_blocking(inbox, question, message_id=str(turn))
            if turn % (TURNS // 2) == TURNS // 4:
                cluster.kill(leader := cluster.leader())
                replace_worker(client)
                cluster.restart(leader)
            handle.send_blocking(inbox, question, message_id=str(turn))
            while turn % 3 != 1 and not shown.endswith(f"{question}\n"):  # others come in pairs
                chunk = output.next(timeout=PATIENCE_S)
                assert chunk is not None, handle.status_blocking()
                assert not chunk.restarted
                shown += chunk.text
        handle.send_blocking(inbox, "bye")
        history = handle.result_blocking(timeout=PATIENCE_S)
        shown += "".join(each.text for each in output)
    assert history == [text for each in questions for text in (each, f"About {each}")]
    assert shown.splitlines() == history[1::2]
    assert handle.status_blocking().unread_messages == 0
    calls = Counter((tmp_path / "bill").read_text().splitlines())
    failures = calls.total() // FAILS_EVERY
    assert failures > 3, "a task has three retries"
    assert calls.total() - failures <= TURNS + 2, "only a step in flight at a kill runs again"

"""A chat that was begun by the peer and the worker of 0.11.0 learns to continue as new."""

from contextlib import ExitStack

import pytest
from gaia.task.v1.task_pb2 import TASK_STATE_BLOCKED, TASK_STATE_FAILED

from gaia_grpc import __version__
from gaia_grpc.client import JSON, connect_blocking
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from gaia_grpc.testing import Cluster
from tests.compat import shared_chat
from tests.compat.test_upgrade import PROGRAM, SETTINGS, upgrade
from tests.compat.test_upgraded_flows import NO_APP, variables_of, worker_process
from tests.support.patience import PATIENCE_S

pytestmark = pytest.mark.e2e
RELEASE = "0.11.0"


def test_it_gets_the_call_through_a_patch_and_answers_no_old_question_again(tmp_path):
    def ask(chat, worker, *questions, until=TASK_STATE_BLOCKED):
        for each in questions:
            tasks.send_message(chat, "inbox", each, codec=JSON, message_id=each)
        with workers[worker]():
            cluster.wait_until(lambda: tasks.get(chat).task.state == until, "a pause", PATIENCE_S)
        return tasks.get(chat).task

    old = variables_of(RELEASE, tmp_path)
    with ExitStack() as stack:
        enter = stack.enter_context
        cluster = enter(Cluster(1, settings=SETTINGS, program=PROGRAM, environment_of={"n1": old}))
        workers = {
            "old": enter(worker_process(cluster, "old", RELEASE, old, shared_chat)),
            "new": enter(worker_process(cluster, "new", __version__, {}, shared_chat)),
        }
        tasks = enter(connect_blocking(cluster.addresses, timeout=PATIENCE_S)).tasks
        chats = [tasks.enqueue("chat", b"null").task_id for _ in range(2)]
        for each in chats:
            ask(each, "old", *"abcde")
        early = ask(chats[0], "new", "f", until=TASK_STATE_FAILED)
        assert "continue_as_new needs feature level 32" in early.last_error

        upgrade(cluster, "n1", NO_APP)
        cluster.wait_until(
            lambda: cluster.status("n1").feature_level == FEATURE_LEVEL, "the level", PATIENCE_S
        )
        tasks.requeue(chats[0])
        expected = [f"{at} by {'old' if at < 'f' else 'new'}\n" for at in "abcdefghij"]
        for each in chats:
            assert ask(each, "new", *"afghij").round == 2
            tasks.send_message(each, "inbox", "bye", codec=JSON)
            with workers["new"]():
                assert tasks.result(each, codec=JSON, timeout=PATIENCE_S) == expected
            assert "".join(chunk.text for chunk in tasks.output(each)) == "".join(expected)

"""The plugin cancels the tasks of earlier tests."""

from unittest.mock import Mock

from gaia.task.v1.task_pb2 import TASK_STATE_CANCELLED, TASK_STATE_PENDING

from gaia_grpc.client import connect_blocking, new_task
from gaia_grpc.client.tasks import TasksApi
from gaia_grpc.testing import plugin
from gaia_grpc.testing._earlier_tasks import CONCURRENT_CALLS, EarlierTasks


def test_many_tasks_do_not_each_wait_for_the_disk(cluster1, monkeypatch):
    count, calls, cancel_all = CONCURRENT_CALLS + 1, [], TasksApi.cancel_all

    async def noting(*arguments):
        calls.append("began")
        calls.append((await cancel_all(*arguments)).count)

    monkeypatch.setattr(TasksApi, "cancel_all", noting)
    earlier = EarlierTasks()
    with connect_blocking(cluster1.addresses) as client:
        for task in client.tasks.enqueue_batch([new_task("left")] * count).tasks:
            earlier.after_enqueue(cluster1.addresses, "", task.task_id)
    earlier.end_test()
    earlier.cancel()
    assert (calls[:2], calls.count(1)) == (["began", "began"], count)


def test_a_task_stays_its_fixtures_if_a_test_enqueues_its_key_again(cluster1):
    earlier = EarlierTasks()
    with connect_blocking(cluster1.addresses) as client:
        of_fixture, of_test = (client.tasks.enqueue("marked").task_id for _ in range(2))
        earlier.fixture = "handed_in"
        earlier.after_enqueue(cluster1.addresses, "essay-1", of_fixture)
        earlier.fixture = None
        earlier.after_enqueue(cluster1.addresses, "essay-1", of_fixture)
        earlier.after_enqueue(cluster1.addresses, "essay-2", of_test)
        earlier.end_test()
        earlier.cancel()
        earlier.frees_keys = True
        earlier.before_enqueue(cluster1.addresses, "essay-1")
        states = [client.tasks.get(each).task.state for each in (of_fixture, of_test)]
    assert states == [TASK_STATE_PENDING, TASK_STATE_CANCELLED]


def test_a_key_is_free_once_its_last_fixture_has_ended(cluster1):
    earlier, counts = EarlierTasks(), []
    with connect_blocking(cluster1.addresses) as client:
        keyed, other = (client.tasks.enqueue("shared").task_id for _ in range(2))
        for earlier.fixture in ("of the class", "of the module"):
            earlier.after_enqueue(cluster1.addresses, "essay-1", keyed)
            earlier.after_enqueue(cluster1.addresses, "", other)
        earlier.fixture, earlier.frees_keys = None, True
        for fixture in ("another", "of the class", "of the module"):
            earlier.end_fixture(fixture)
            for key in ("essay-1", ""):
                earlier.before_enqueue(cluster1.addresses, key)
            counts.append(len(list(client.tasks.list(task_type="shared"))))
    assert counts == [2, 2, 1]


def test_the_plugin_tells_which_fixture_enqueues_and_when_it_ends(monkeypatch):
    earlier = Mock(fixture="outer")
    monkeypatch.setattr(plugin, "_APPS", Mock(earlier_tasks=earlier))
    for scope in ("function", "module"):
        next(setup := plugin.pytest_fixture_setup(fixture := Mock(scope=scope)))
        assert earlier.fixture is (fixture if scope == "module" else None)
        setup.close()
        assert earlier.fixture == "outer"
    plugin.pytest_fixture_post_finalizer(fixture)
    earlier.end_fixture.assert_called_once_with(fixture)


def test_only_a_test_with_a_worker_frees_a_key_and_not_its_modules_fixture(cluster1):
    earlier, counts = EarlierTasks(), []
    with connect_blocking(cluster1.addresses) as client:
        earlier.after_enqueue(cluster1.addresses, "essay-1", client.tasks.enqueue("kept").task_id)
        earlier.end_test()
        for earlier.frees_keys, earlier.fixture in ((False, None), (True, "module"), (True, None)):
            earlier.before_enqueue(cluster1.addresses, "essay-1")
            counts.append(len(list(client.tasks.list(task_type="kept"))))
    assert counts == [1, 1, 0]

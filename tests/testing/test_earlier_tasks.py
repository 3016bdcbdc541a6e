"""The plugin cancels the tasks of earlier tests."""

from gaia_grpc.client import connect_blocking, new_task
from gaia_grpc.client.tasks import TasksApi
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

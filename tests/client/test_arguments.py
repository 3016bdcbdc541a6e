"""Every method takes a timedelta for a duration, and names an id of a wrong type.

The cases come from the signatures, so a new method is covered too.
"""

import asyncio
import contextlib
import inspect
from annotationlib import Format
from collections import defaultdict
from datetime import timedelta

import grpc
import pytest
from gaia.lock.v1 import lock_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.client import Client, Retry, Usage, Worker, new_task, task_filter
from gaia_grpc.errors import GaiaError, InvalidArgumentError
from tests.client.fake_peer import refuse
from tests.client.test_buffer import Store
from tests.client.worker_queue import Queue
from tests.support.patience import PATIENCE_S

APIS = ("sessions", "tasks", "locks", "metrics", "alerts", "classrooms", "schools", "cluster")
REQUIRED = {
    "str": "x",
    "TaskRef": "x",
    "Seconds": 1,
    "task_pb2.Task": task_pb2.Task(task_id="x"),
    "lock_pb2.Lock": lock_pb2.Lock(name="x"),
    "Mapping[str, str]": {},
}
NOT_SENT = {"address", "open_spool", "call_peer"}


def parameters(client, *kinds):
    """Yields method, its required arguments and a name, for each parameter of these kinds."""
    for api in APIS:
        for name, _ in inspect.getmembers(type(getattr(client, api)), inspect.isfunction):
            method = getattr(getattr(client, api), name)
            found = inspect.signature(method, annotation_format=Format.STRING).parameters.values()
            required = {
                each.name: REQUIRED.get(each.annotation, ())
                for each in found
                if each.default is each.empty and each.kind is not each.VAR_KEYWORD
            }
            for each in found:
                wanted = each.annotation.removesuffix(" | None") in kinds
                if wanted and not name.startswith("_") and not NOT_SENT & {name, each.name}:
                    yield method, required, each.name


async def use(method, arguments):
    """Calls a method, and starts the lock, list or stream that it returns."""
    async with asyncio.timeout(PATIENCE_S):
        made = method(**arguments)
        if inspect.isawaitable(made):
            await made
        elif inspect.isasyncgen(made):
            await anext(made)
        elif hasattr(made, "next"):
            async with contextlib.aclosing(made) if hasattr(made, "aclose") else made:
                await made.next(timedelta(seconds=30))
        elif hasattr(made, "__aenter__"):
            async with made:
                pass


async def refused_stream(request, context):
    yield await refuse(context, grpc.StatusCode.NOT_FOUND, "NOT_FOUND")


async def test_an_id_of_a_wrong_type_is_named(peers, connect):
    cases = list(parameters(await connect(peers[0]), "str", "TaskRef", "Sequence[str]"))
    assert len(cases) > 100
    for method, required, name in cases:
        is_list = inspect.signature(method).parameters[name].annotation == "Sequence[str]"
        with pytest.raises(InvalidArgumentError, match=rf"^{name} .*not int"):
            await use(method, {**required, name: [17] if is_list else 17})


async def test_a_timedelta_has_the_same_outcome_as_its_seconds(peers, connect):
    peers[0].streams = defaultdict(lambda: refused_stream)
    client = await connect(peers[0])
    cases = [*parameters(client, "Seconds"), *parameters(client, "float")]
    assert len(cases) > 60
    for method, required, name in cases:
        if name in ("retry_jitter", "progress"):  # shares
            continue
        outcomes = []
        for value in (40, timedelta(seconds=40)):
            try:
                outcomes.append(await use(method, {**required, name: value}))
            except GaiaError as error:
                outcomes.append(error.instance_reason)
        assert outcomes[0] == outcomes[1], (method, name)


async def test_a_timedelta_arrives_with_its_length(peers, connect):
    store, hour = Store(*peers), timedelta(hours=1)
    client = await connect(peers[0], timeout=hour, attempt_timeout=hour, connect_timeout=hour)
    with contextlib.suppress(GaiaError):
        await client.tasks.enqueue("grade", deadline=hour)
    assert peers[0].of("EnqueueTask")[0].deadline.seconds == 3_600
    assert new_task("grade", delay=timedelta(days=2)).delay.seconds == 172_800
    assert Retry("busy", after=hour).after == 3_600
    app = client.metrics.math(student_id="ben", flush_interval=hour)
    app.idle(hour)
    app.response_time(timedelta(seconds=1.5))
    await app.flush(hour)
    await app.close(hour)
    assert store.metrics() == [3_600, 1_500]


async def test_a_worker_takes_timedeltas_and_one_task_type(peers, connect):
    queue, moment = Queue(peers[0], "t1:essay"), timedelta(milliseconds=50)
    times = dict.fromkeys(("claim_wait", "heartbeat_interval", "grace", "name_wait"), moment)
    worker = Worker(await connect(peers[0]), name="w", handler=repr, task_types="quiz", **times)
    worker.task("essay", timeout=moment)(lambda job: job.wait(timedelta(hours=1)))
    async with worker:
        await queue.until(lambda: bool(queue.failures and queue.lines("heartbeat")))
    assert "longer than 0.05 s" in queue.failures[0].error
    assert list(peers[0].of("ClaimTasks")[0].task_types) == ["essay", "quiz"]


async def test_other_arguments_of_a_wrong_type_are_named(peers, connect):
    client = await connect(peers[0])
    app = client.metrics.math(student_id="ben")
    mistakes = {
        "name": lambda: Worker(client, name=17),
        "task_types": lambda: Worker(client, name="w", task_types=[17]),
        "labels": lambda: Worker(client, name="w", labels={"room": 17}),
        "grace": lambda: Worker(client, name="w", grace="30s"),
        "school": lambda: Client.connect(peers[0].address, school=17),
        "client_id": lambda: Client.connect(peers[0].address, client_id=17),
        "priority": lambda: new_task("grade", priority="high"),
        "deadline": lambda: new_task("grade", deadline="1h"),
        "depends_on": lambda: new_task("grade", depends_on=17),
        "idempotency_key": lambda: new_task("grade", idempotency_key="\udc80"),
        "metric_type": lambda: app.record(17),
        "value": lambda: app.record("correct", "yes"),
    }
    for name, mistake in mistakes.items():
        with pytest.raises(InvalidArgumentError, match=rf"^{name} "):
            mistake()


@pytest.mark.parametrize("count", [-1, 1.5, "7", 2**63])
@pytest.mark.parametrize("name", ["input_tokens", "output_tokens"])
def test_a_usage_refuses_what_is_no_number_of_tokens(name, count):
    with pytest.raises(InvalidArgumentError, match=f"^{name} must be an integer"):
        Usage(**{name: count})


@pytest.mark.parametrize(
    "name", ["task_type", "error_type", "account", "fair_key", "task_id", "student_id", "cancel_id"]
)
def test_a_filter_has_each_value_and_refuses_an_empty_one_that_would_widen_it(name):
    value = 7 if name == "cancel_id" else "x"
    assert task_filter(**{name: value}) == task_pb2.TaskFilter(**{name: value})
    with pytest.raises(ValueError, match="empty"):
        task_filter(**{name: type(value)()})


async def test_a_response_has_the_id_of_its_task_or_session(peers, connect):
    async def enqueue(request, context):
        return task_pb2.EnqueueTaskResponse(task=task_pb2.Task(task_id="t1"))

    Queue(peers[0])
    peers[0].answers["EnqueueTask"] = enqueue
    client = await connect(peers[0])
    enqueued, registered = await asyncio.gather(
        client.tasks.enqueue("grade"), client.sessions.register("w")
    )
    assert (enqueued.task_id, registered.session_id) == ("t1", "s1")
    assert type(enqueued) is task_pb2.EnqueueTaskResponse
    assert type(registered) is session_pb2.RegisterSessionResponse

"""`ensure`, `ask` and `state` of `gaia-node`, with the role `caller`, against a Python flow."""

import asyncio

import pytest

from gaia_grpc.app import App, Dialog, Signal
from gaia_grpc.client import Fail, Worker, current_job
from gaia_grpc.testing import Cluster
from tests.e2e.test_conformance import TIMEOUT_S
from tests.e2e.test_node_package import (
    PACKAGE,
    PATIENT_SESSIONS,
    add_principal,
    app,
    printed,
    run_tests,
)
from tests.support.quick_run import PEER_COUNT

__all__ = ["app"]

flows, tutor = App(), Dialog("tutor", str, reply=str)

where = flows.remote("where", None, list[str])


@flows.flow("traced")
async def traced(_: None) -> None:
    await (await tutor.next(timeout=3_600)).reply(where, None)
    return traced.continue_as_new(None)


@flows.task("answer")
async def answer(question: str) -> str:
    if question == "forbidden":
        raise Fail("the model refuses")
    if question == "slow":
        await asyncio.Event().wait()
    if question == "account":
        question = current_job().task.account
    current_job().write(text := f"About {question}")
    return text


@flows.flow("review")
async def review(text: str) -> bool:
    return await Signal("verdict", bool, about=str).wait(timeout=3_600, about=text)


@flows.flow("chat")
async def chat(history: list[str]) -> list[str]:
    turn = await tutor.next(timeout=3_600)
    if isinstance(text := await turn.reply(answer, turn.message), str):
        history += [turn.message, text]
    if turn.message == "outage" and current_job().task.retry_count == 0:
        raise Fail("no money", error_type="BudgetSpent")
    if turn.message == "bug":
        raise Fail("a bug")
    return history if turn.message == "bye" else chat.continue_as_new(history)


@pytest.mark.timeout(TIMEOUT_S)
async def test_a_caller_talks_to_a_python_flow(app, tmp_path):
    async with (
        Cluster(PEER_COUNT, secure=True, settings=PATIENT_SESSIONS) as cluster,
        cluster.client() as client,
    ):
        types = ("--task-type=chat", "--task-type=unserved", "--task-type=review")
        caller = {"GAIA_CREDENTIALS": add_principal(cluster, tmp_path, "caller", *types)}
        worker = Worker(client, name="chats", concurrency=8)
        await flows.register(worker)
        async with worker:
            tests = app / "dialogs.flows.js"
            assert await asyncio.to_thread(run_tests, app, cluster, tests, **caller) == 13
            question, reply = "Why does ice float?", "About Why does ice float?"
            for _ in range(2):  # the second run repeats the request
                output = await printed(app / "tutor.js", **caller)
                assert output == f"{reply}\n[ '{question}', '{reply}' ]\n"
        tasks = [each async for each in client.tasks.list(student_id="ana", task_type="answer")]
        assert len(tasks) == 1


@pytest.mark.timeout(TIMEOUT_S)
async def test_tasks_have_the_headers_the_trace_and_the_school_of_their_call(app, cluster1):
    async with cluster1.client() as client:
        await client.schools.put("oak")
        await flows.register(worker := Worker(client, name="chats"))
        async with worker:
            tests, tools = app / "traces.flows.js", str(PACKAGE / "package.json")
            assert await asyncio.to_thread(run_tests, app, cluster1, tests, TOOLS=tools) == 3
        assert {each.school_id async for each in client.tasks.list()} == {"oak"}

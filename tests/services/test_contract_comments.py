"""Comments of the contracts, beside what a peer does."""

import re

import pytest
from gaia.answer.v1 import answer_pb2, answer_pb2_grpc
from gaia.metrics.v1 import metrics_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc.common.channels import REQUIRE_LEADER
from gaia_grpc.common.credentials import HEADER
from gaia_grpc.services.access.caller import SCHOOL_KEY
from gaia_grpc.services.ingress import CLIENT_KEY
from gaia_grpc.services.port.error_table import REASON_KEY, RETRY_AFTER_KEY
from gaia_grpc.services.registry import SERVICES
from tests.reference.rpcs import _comment
from tests.services.test_renewal import call, hold
from tests.support.served_peer import TIMEOUT_S, failure_of

pytestmark = pytest.mark.twin_only


def comment(package, name):
    return _comment(f"gaia/{package}/v1/{package}.proto", f"gaia.{package}.v1.{name}")


def not_applied(text):
    """Returns the codes that a service's comment calls final."""
    return re.findall(r"[A-Z_]{8,}", text.partition('"definitely not applied"')[2].split(".")[0])


def claim_of(task):
    return {"task_id": task.task_id, "claim_token": task.claim_token, "session_id": task.claimed_by}


def test_the_task_service_names_the_metadata():
    keys = (HEADER, REQUIRE_LEADER[0], CLIENT_KEY, SCHOOL_KEY, REASON_KEY, RETRY_AFTER_KEY)
    assert [key for key in keys if f"`{key}`" not in comment("task", "TaskService")] == []


async def test_no_service_asks_to_repeat_a_final_error(peer):
    for name, service in SERVICES.items():
        if codes := not_applied(_comment(service.file.name, name)):
            assert {"PERMISSION_DENIED", "UNAUTHENTICATED"} <= set(codes), name
    [task] = await hold(peer, await peer.register())
    gap = await failure_of(call(peer, "WriteOutput", **claim_of(task), offset=5, data=b"x"))
    assert gap.code.name in not_applied(comment("task", "TaskService"))
    request = metrics_pb2.GetAggregateRequest(student_id="ben", app_name="math")
    unknown = await failure_of(peer.metrics.GetAggregate(request, timeout=TIMEOUT_S))
    assert unknown.code.name in not_applied(comment("metrics", "MetricsService"))


async def test_each_rpc_fills_the_fields_that_the_comment_of_task_names(peer):
    rows = re.findall(r"^- (.+?): (.+)$", comment("task", "Task"), re.M)
    told = {name: rpcs for names, rpcs in rows for name in re.split(", | and ", names)}
    assert set(told) <= set(task_pb2.Task.DESCRIPTOR.fields_by_name)
    filled = {}

    def note(method, task):
        for field, _ in task.ListFields():
            filled.setdefault(field.name, set()).add(method)
        return task

    async def change(method, **fields):
        return note(method, (await call(peer, method, **fields)).task)

    async def claim():
        [task] = (await call(peer, "ClaimTasks", session_id=session.session_id)).tasks
        return claim_of(note("ClaimTasks", task))

    async def read():
        await change("GetTask", task_id=task_id)
        note("ListTasks", (await call(peer, "ListTasks", with_results=True)).tasks[0])
        request = task_pb2.WatchOutputRequest(task_id=task_id, only_existing=True)
        async for message in peer.tasks.WatchOutput(request, timeout=TIMEOUT_S):
            note("WatchOutput", message.task)

    session, content = await peer.register(), {"payload": b"p", "headers": [{"key": "k"}]}
    task_id = (await change("EnqueueTask", task_type="essay", **content)).task_id
    await call(peer, "WriteOutput", **(held := await claim()), data=b"out")
    await change("ExtendClaim", **held, checkpoint=b"c", kept_output_bytes=3)
    await change("FailTask", **held, traceback="t", retry_delay={}, usage={"cost_micros": 1})
    await call(peer, "PauseTaskType", task_type="essay", reason="why")
    await read()
    await call(peer, "ResumeTaskType", task_type="essay")
    await change("CompleteTask", **await claim(), result=b"r")
    await read()
    del told["outcome_used"]  # only a child has it
    for name, rpcs in told.items():
        assert filled[name] == set(re.findall(r"\b[A-Z][a-z]+[A-Z]\w+", rpcs)), name


async def test_a_claim_is_bounded_by_capacity_and_leaves_out_the_clusters_own_types(peer):
    assert len(await hold(peer, (await call(peer, "RegisterSession", name="w")).session, 3)) == 1
    assert "max_concurrent_tasks (1 by default)" in comment("task", "ClaimTasksResponse.tasks")
    answers = answer_pb2_grpc.AnswerServiceStub(peer.channel)
    question = {"classroom_id": "5b", "question_id": "q", "text": "Why?"}
    await answers.PutQuestion(answer_pb2.PutQuestionRequest(**question, references=["So."]))
    student = {"student_id": "ana", "app_name": "math", "answer_key": "k"}
    await answers.SubmitAnswer(answer_pb2.SubmitAnswerRequest(**question, **student))
    session = await peer.register("roomy", max_concurrent_tasks=9)
    for named, expected in (([], {"essay"}), (["gaia.grade"], {"gaia.grade"})):
        wanted = {"session_id": session.session_id, "max_tasks": 9, "task_types": named}
        claimed = await call(peer, "ClaimTasks", **wanted)
        assert {task.task_type for task in claimed.tasks} == expected
    assert "gaia.grade" in comment("task", "ClaimTasksRequest.task_types")


async def test_an_extension_without_progress_resets_it(peer):
    [task] = await hold(peer, await peer.register())
    for progress in (0.5, None):
        extended = await call(peer, "ExtendClaim", **claim_of(task), progress=progress)
        assert extended.task.progress == (progress or 0)
    assert "resets it to 0" in comment("task", "ExtendClaimRequest.progress")


async def test_the_key_of_a_cancelled_task_returns_it_and_holds_for_all_types(peer):
    new = {"task_type": "mail", "idempotency_key": "k"}
    await call(peer, "CancelTask", task_id=(await call(peer, "EnqueueTask", **new)).task.task_id)
    assert (await call(peer, "EnqueueTask", **new)).task.state == task_pb2.TASK_STATE_CANCELLED
    other = await failure_of(call(peer, "EnqueueTask", **new | {"task_type": "essay"}))
    assert other.code.name in comment("task", "EnqueueTaskRequest.idempotency_key")

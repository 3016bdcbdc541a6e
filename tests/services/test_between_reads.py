"""All that can happen to the record of a waiting call, at each point between its reads.

While a read is held, the writer is faster than the reader: all steps of an event come before the
next read. The clock is simulated.
"""

import asyncio
from contextvars import ContextVar
from typing import ClassVar, NamedTuple

import pytest
from gaia.answer.v1.answer_pb2 import AnswerState
from gaia.command.v1 import query_pb2
from gaia.task.v1.task_pb2 import TaskState

from gaia_grpc.services.port.error_table import CallFailed
from tests.services.test_lost_quorum import ANA, ROOM, WAITS, running_peer
from tests.state.answers.sets import FREE, OPEN
from tests.support.virtual_time import in_virtual_time

WAITING = "it still waits"
IS_READER = ContextVar("is_reader", default=False)


class Hold(NamedTuple):
    """The call stands still before or after its read with this number."""

    number: int
    is_after: bool


HOLDS = [Hold(1, is_after=True), Hold(2, is_after=False), Hold(2, is_after=True)]


class Story:
    """Has one method for each step. `CASES` has the response after each list of steps."""

    def __init__(self, peer):
        self.peer, self.call = peer, peer.call

    async def begin(self):
        """Returns the request that waits."""
        return await self.peer.waiting_request(type(self).__name__)


class Flow(Story):
    KEY: ClassVar = {"task_type": "chat", "idempotency_key": "ana"}
    messages = 0

    async def claim(self, task_type):
        name = f"w{self.peer.node.machine.applied_index}"
        session_id = (await self.call("RegisterSession", name=name)).session.session_id
        [task] = (
            await self.call("ClaimTasks", session_id=session_id, task_types=[task_type])
        ).tasks
        return {"task_id": task.task_id, "claim_token": task.claim_token, "session_id": session_id}

    async def ensure(self):
        self.flow_id = (await self.call("EnqueueTask", **self.KEY, ensure=True)).task.task_id

    async def ask(self):
        self.messages += 1
        question = {"task_id": self.flow_id, "mailbox": "tutor", "value": b"?"}
        question["message_id"] = str(self.messages)
        await self.call("Ask", **question)
        children = (await self.call("ListTasks", parent_task_id=self.flow_id)).tasks
        self.message_id = children[-1].task_id
        return question

    async def run(self):
        self.held = await self.claim("chat")

    async def reply(self):
        key = {"idempotency_key": f"reply-{self.messages}"}
        link = {"message_task_id": self.message_id, **key}
        tasks = [{"task_type": "answer", **key}]
        await self.call("EnqueueChildTasks", **self.held, tasks=tasks, reply_to=[link])

    async def finish_reply(self):
        await self.call("CompleteTask", **await self.claim("answer"))

    async def decline(self):
        link = {"message_task_id": self.message_id}
        await self.call("EnqueueChildTasks", **self.held, reply_to=[link])

    async def end_round(self, read=1):
        counts = [{"mailbox": "tutor", "count": read}] * read
        await self.call("ContinueAsNew", **self.held, payload=b"next", read_counts=counts)

    async def end_round_unread(self):
        await self.end_round(read=0)
        self.peer.node.advance(2_000)  # a round that has done nothing is followed by a pause

    async def sleep(self):
        await self.call("AddWait", **self.held, sleep="pause", duration={"seconds": 600})
        await self.call("ReleaseTask", **self.held, wait_for_children=True)

    async def progress(self):
        await self.call("ExtendClaim", **self.held, progress=0.5)

    async def release(self):
        await self.call("ReleaseTask", **self.held)

    async def stumble(self):
        await self.call("FailTask", **self.held, error="try again")

    async def fail(self):
        await self.call("FailTask", **self.held, error="a bug", permanent=True)

    async def requeue(self):
        await self.call("RequeueTask", task_id=self.flow_id)

    async def complete(self):
        await self.call("CompleteTask", **self.held)

    async def cancel(self):
        await self.call("CancelTask", task_id=self.flow_id)

    async def delete(self):
        wanted = {"task_id": self.flow_id, "state": "TASK_STATE_CANCELLED"}
        await self.call("BulkUpdateTasks", action="BULK_ACTION_DELETE", filter=wanted)


TURN = "ask run reply finish_reply"


class GetFlowState(Flow):
    CASES: ClassVar = {
        "progress": WAITING,
        "release": WAITING,
        "stumble": WAITING,
        "ask reply finish_reply": WAITING,
        "sleep run sleep": "current",
        "end_round": "current",
        f"end_round {TURN}": "current",
        "fail": "behind FAILED",
        "complete": "no task",
        "cancel": "no task",
        "cancel delete": "no task",
    }
    FAST_CASES: ClassVar = {f"cancel ensure {TURN}": "current", "fail requeue": WAITING}

    async def begin(self):
        await take_steps(self, f"ensure {TURN}")
        return self.KEY

    def describe(self, found):
        if not found.HasField("task"):
            return "no task"
        state = TaskState.Name(found.task.state).removeprefix("TASK_STATE_")
        return f"behind {state}" if found.behind else "current"


class Ask(Flow):
    CASES: ClassVar = {
        "progress": WAITING,
        "release": WAITING,
        "stumble": WAITING,
        "ask reply": WAITING,
        "end_round_unread": WAITING,
        "end_round_unread run reply": "answer",
        "reply": "answer",
        "reply finish_reply end_round": "answer",
        f"reply finish_reply end_round {TURN} end_round": "answer",
        "reply finish_reply complete": "answer",
        "reply cancel": "answer",
        "decline": "NO_REPLY",
        "end_round": "NO_REPLY",
        "fail": "NO_REPLY",
        "complete": "NO_REPLY",
        "cancel": "NO_REPLY",
        "cancel ensure": "NO_REPLY",
    }
    FAST_CASES: ClassVar = {"cancel delete": "NOT_FOUND", "fail requeue run reply": "answer"}

    async def begin(self):
        await self.ensure()
        question = await self.ask()
        await self.run()
        return question

    def describe(self, found):
        return found.reply_task_type


class GetTask(Flow):
    CASES: ClassVar = {
        "progress": WAITING,
        "release": WAITING,
        "stumble": WAITING,
        "sleep": WAITING,
        "end_round_unread": WAITING,
        "release run complete": "COMPLETED",
        "complete": "COMPLETED",
        "fail": "FAILED",
        "cancel": "CANCELLED",
        "cancel ensure": "CANCELLED",
    }
    FAST_CASES: ClassVar = {
        "cancel delete": "NOT_FOUND",
        "fail requeue": WAITING,
        "fail requeue run complete": "COMPLETED",
    }

    async def begin(self):
        await take_steps(self, "ensure run")
        return {"task_id": self.flow_id}

    def describe(self, found):
        return TaskState.Name(found.task.state).removeprefix("TASK_STATE_")


class Classroom(Story):
    async def hand_in(self, student_id="ana", key="k"):
        fields = {**ROOM, "student_id": student_id, "app_name": "gaia", "answer_key": key}
        done = await self.call("SubmitAnswer", **fields, question_id=self.question_id, text=key)
        self.answer_id = done.answer_id
        return fields

    async def put_set(self):
        question = {"text": "Why?", "references": ["So."]}
        done = await self.call(
            "PutSet", **ROOM, title="Ice", state=OPEN, questions=[question, FREE]
        )
        self.set_ids, self.question_id = (
            ROOM | {"set_id": done.set.set_id},
            done.set.question_ids[0],
        )

    async def add_ben(self):
        await self.call("PutClassroom", **ROOM, student_ids=["ana", "ben"])

    async def remove_ana(self):
        await self.call("PutClassroom", **ROOM, student_ids=["ben"])

    async def hand_in_ben(self):
        await self.hand_in("ben", "other")

    async def mark(self, **fields):
        mark = fields or {"verdict": "VERDICT_WRONG"}
        await self.call(
            "MarkAnswers", **ROOM, answer_ids=[self.answer_id], teacher_id="kim", **mark
        )

    async def hint(self):
        await self.mark(verdict="VERDICT_WRONG", hint="Think of density.")

    async def undo(self):
        await self.mark(undo=True)

    async def pause(self):
        await self.call("LeadSet", **self.set_ids, paused=True)

    async def remove_answers(self):
        await self.call("RemoveAnswers", **self.set_ids, student_id="ana")

    async def delete_set(self):
        await self.call("DeleteSet", **self.set_ids)

    async def delete_student(self):
        await self.call("DeleteStudentData", student_id="ana")

    async def delete_classroom(self):
        await self.call("DeleteClassroom", **ROOM)

    async def begin(self):
        await take_steps(self, "add_ben put_set")
        return await self.hand_in()

    async def with_version(self, fields):
        self.version = (await self.call(type(self).__name__, **fields)).version
        return {**fields, "known_version": self.version}

    def describe(self, found):
        return "changed" if found.version != self.version else "unchanged"


class GetMark(Classroom):
    CASES: ClassVar = {
        "hand_in_ben mark": WAITING,
        "pause": WAITING,
        "mark": "MARKED",
        "mark hint": "MARKED",
        "remove_answers": "NOT_FOUND",
        "delete_set": "NOT_FOUND",
        "delete_student": "NOT_FOUND",
    }
    FAST_CASES: ClassVar = {"mark undo": WAITING, "mark undo mark": "MARKED"}

    def describe(self, found):
        return AnswerState.Name(found.mark.state).removeprefix("ANSWER_STATE_")


class GetWork(Classroom):
    CASES: ClassVar = {
        "hand_in_ben mark": WAITING,
        "mark": "changed",
        "pause": "changed",
        "put_set": "changed",
        "remove_answers": "changed",
        "delete_set": "changed",
        "remove_ana": WAITING,
        "delete_student": "changed",
        "delete_classroom": "changed",
    }
    FAST_CASES: ClassVar = {"put_set delete_set": WAITING, "mark undo hint": "changed"}

    async def begin(self):
        await super().begin()
        return await self.with_version(ANA)


class GetJoin(Classroom):
    CASES: ClassVar = {
        "put_set": WAITING,
        "add_ben": "changed",
        "remove_ana": "changed",
        "open": "changed",
        "forbid_codes": "changed",
        "delete_student": "changed",
        "delete_classroom": "NOT_FOUND",
    }
    FAST_CASES: ClassVar = {"open close": WAITING, "open close open": "changed"}

    async def begin(self):
        await self.allow_codes("on")
        return await self.with_version(ROOM)

    async def allow_codes(self, value):
        await self.call(
            "UpdateSettings", changes=[{"name": "classroom.join_codes", "value": value}]
        )

    async def forbid_codes(self):
        await self.allow_codes("off")

    async def open(self):
        await self.call("OpenJoin", **ROOM)

    async def close(self):
        await self.call("CloseJoin", **ROOM)


class Grant(Story):
    async def pass_time(self):
        """For longer than a peer may take to accept a grant."""
        self.peer.node.advance(5_000)


class ClaimTasks(Grant):
    CASES: ClassVar = {
        "enqueue_other": WAITING,
        "enqueue": 1,
        "enqueue enqueue": 1,
        "deregister": 0,
    }
    FAST_CASES: ClassVar = {
        "enqueue cancel": 0,
        "enqueue deregister": 0,
        "enqueue pass_time": 0,
        "enqueue | pass_time": 0,
        "enqueue |": 1,
    }

    async def begin(self):
        for writable in (False, True):  # a leader accepts no grant of a claim, so this one follows
            await self.peer.stay(0.1, writable=writable)
        self.session = await super().begin()
        return {**self.session, "task_types": ["essay"]}

    async def enqueue(self):
        self.task_id = (await self.call("EnqueueTask", task_type="essay")).task.task_id

    async def enqueue_other(self):
        await self.call("EnqueueTask", task_type="other")

    async def cancel(self):
        await self.call("CancelTask", task_id=self.task_id)

    async def deregister(self):
        await self.call("DeregisterSession", **self.session)

    def describe(self, found):
        return len(found.tasks)


class AcquireLock(Grant):
    CASES: ClassVar = {
        "renew": WAITING,
        "renew pass_time": WAITING,
        "release": "second",
        "expire": "second",
    }
    FAST_CASES: ClassVar = {
        "release pass_time": "",
        "release release": "",
        "release release take": "",
        "release | pass_time take": "",
        "release |": "second",
    }

    async def begin(self):
        await self.call("AcquireLock", name="grades", holder="first", lease={"seconds": 3})
        return {"name": "grades", "holder": "second"}

    async def held(self):
        lock = (await self.call("GetLock", name="grades")).lock
        return {"name": "grades", "holder": lock.holder, "fencing_token": lock.fencing_token}

    async def renew(self):
        await self.call("RenewLock", **await self.held(), lease={"seconds": 600})

    async def release(self):
        await self.call("ReleaseLock", **await self.held())

    async def expire(self):
        self.peer.node.advance(3_500)

    async def take(self):
        assert (await self.call("AcquireLock", name="grades", holder="third")).acquired

    def describe(self, found):
        return found.lock.holder if found.acquired else ""


STORIES = (GetFlowState, Ask, GetTask, GetMark, GetWork, GetJoin, ClaimTasks, AcquireLock)
"""`FAST_CASES` are only for a held read: a reader that keeps up responds after an earlier step.
The held read has seen the steps before a `|`."""


async def take_steps(story, steps):
    for step in steps.split():
        await getattr(story, step)()


def hold_read(node, hold):
    """Returns an event that is set once the reader stands still, and one that lets it go on."""
    read, has_stopped, may_go_on, count = node._read, asyncio.Event(), asyncio.Event(), 0

    async def stop_at(place):
        if place == hold:
            has_stopped.set()
            await may_go_on.wait()

    async def held_read(query, *others):
        nonlocal count
        # With this field, Ask only looks whether it must store its message.
        if not IS_READER.get() or query_pb2.Query.FromString(query).reply.repeated_value:
            return await read(query, *others)
        count += 1
        await stop_at(Hold(count, is_after=False))
        found = await read(query, *others)
        await stop_at(Hold(count, is_after=True))
        return found

    node._read = held_read
    return has_stopped, may_go_on


async def outcome(kind, steps, hold):
    async with running_peer() as peer:
        story = kind(peer)
        request = await story.begin()
        has_stopped, may_go_on = hold_read(peer.node, hold)
        with IS_READER.set(True):
            call = peer.call(kind.__name__, **request, wait={"seconds": 20})
        await peer.stay(0.1, writable=True)
        seen, _, steps = steps.rpartition("|")
        if hold and not has_stopped.is_set():
            await take_steps(story, seen)
            peer.node.install(peer.node.machine)  # wakes it, also if nothing has changed
            await peer.stay(0.1, writable=True)
        assert (call.done(), has_stopped.is_set()) == (False, bool(hold))
        await take_steps(story, steps)
        may_go_on.set()
        await peer.stay(0.1, writable=True)
        if not call.done():
            peer.node.install(peer.node.machine)
            await peer.stay(0.1, writable=True)
            return "nothing woke it" if call.done() else WAITING
        try:
            return story.describe(call.result())
        except CallFailed as error:
            return error.wire.reason


def test_each_call_that_waits_has_its_cases():
    assert {each.__name__ for each in STORIES} == {*WAITS}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "steps"), [(each, at) for each in STORIES for at in each.CASES | each.FAST_CASES]
)
@in_virtual_time
async def test_the_response_does_not_depend_on_where_the_reader_stands(kind, steps):
    holds = HOLDS if steps in kind.FAST_CASES else [None, *HOLDS]
    for hold in HOLDS[-1:] if "|" in steps else holds:
        assert await outcome(kind, steps, hold) == (kind.CASES | kind.FAST_CASES)[steps], hold

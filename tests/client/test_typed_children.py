"""What a run knows of its children, when it lists only those that have changed."""

from types import SimpleNamespace

import pytest
from gaia.task.v1.task_pb2 import (
    TASK_STATE_CANCELLED,
    TASK_STATE_COMPLETED,
    TASK_STATE_PENDING,
    NewTask,
    Task,
)

from gaia_grpc.client._typed.waits._children import Children, Wait
from gaia_grpc.common.task_parts import PARENT_ENDED, WAIT_TYPE, message_key

A, B = "map/0/f", "map/1/f"
LATE = 1 << 40, ""


class ListedChildren(Children):
    """Each change takes a second, and so does each renewal of the flow's claim."""

    def __init__(self, *keys):
        self.now_s, self.stored, self.lists, self.watched = 1_000, {}, [], []
        for key in keys:
            self.change(key, TASK_STATE_PENDING)
        client = SimpleNamespace(tasks=SimpleNamespace(_finished=self._finish))
        super().__init__(SimpleNamespace(task=self._flow(), client=client, listed_children=()))

    def change(self, key, state=TASK_STATE_COMPLETED, **fields):
        self.now_s += 1
        child = Task(task_id=key, idempotency_key=key, state=state, **fields)
        child.update_time.seconds, self.stored[key] = self.now_s, child

    def send(self, text):
        self.change(message_key("inbox", text), task_type=WAIT_TYPE, result=text.encode())

    def message(self, index, moment=LATE):
        found = self.message_before(Wait(mailbox="inbox", read_count=index), moment)
        return found and found.result.decode()

    def take_back(self, skip_s):
        self.now_s -= skip_s
        for each in self.stored.values():
            each.update_time.seconds -= skip_s

    def _flow(self):
        self.now_s += 1
        open_count = sum(each.state == TASK_STATE_PENDING for each in self.stored.values())
        time = {"seconds": self.now_s}
        return Task(child_count=len(self.stored), open_child_count=open_count, update_time=time)

    async def _finish(self, task_id, *_, **__):
        assert task_id not in self.watched
        self.watched.append(task_id)
        self.change(task_id)

    async def _send_children(self, specs, replies):
        for each in specs:
            self.change(each.idempotency_key)

    async def read_flow(self):
        return self._flow()

    async def read(self, changed_since=None):
        since_s = changed_since.seconds if changed_since else 0
        found = [each for each in self.stored.values() if each.update_time.seconds >= since_s]
        self.lists.append([each.task_id for each in found])
        return [Task.FromString(each.SerializeToString()) for each in found]

    async def has_ended(self):
        return await self.ended({"map"}) == {"map"}


@pytest.fixture
async def children():
    await (children := ListedChildren(A, B)).read_once()
    return children


async def test_a_map_ends_with_its_last_child_and_only_changes_are_listed(children):
    children.change(B)
    assert not await children.has_ended()
    children.change(A)
    assert await children.has_ended()
    assert children.lists == [[A, B], [B], [A]]
    assert [children.with_key(each).state for each in (A, B)] == [TASK_STATE_COMPLETED] * 2


async def test_each_open_child_is_watched_once(children):
    await children.wait_for_end("map")
    assert children.watched == [B, A]


async def test_a_child_that_its_flow_has_given_up_has_no_outcome(children):
    children.change(A)
    children.change(B, TASK_STATE_CANCELLED, last_error_type=PARENT_ENDED)
    assert not await children.has_ended()
    await children.start([NewTask(idempotency_key=B)])  # it ends at once, so no count changes
    assert await children.has_ended()


@pytest.mark.parametrize("skip_s", [0, 600])
async def test_a_requeued_child_is_open_again(children, skip_s):
    children.change(A)
    children.change(B)
    assert await children.has_ended()
    children.take_back(skip_s)
    children.change(A, TASK_STATE_PENDING)
    assert not await children.has_ended()


async def test_a_message_that_two_lists_have_counts_once(children):
    children.send("a")
    children.now_s -= 1  # the flow is renewed in the same moment
    await children.has_ended()
    children.send("b")
    await children.has_ended()
    assert [len(each) for each in children.lists] == [2, 1, 2]
    assert [children.message(at) for at in range(3)] == ["a", "b", None]


async def test_known_messages_get_their_corrected_times(children):
    children.send("a")
    await children.has_ended()
    children.take_back(600)
    children.send("b")
    await children.has_ended()
    now = children.now_s * 1_000, ""
    assert [children.message(at, now) for at in range(3)] == ["a", "b", None]


async def test_the_counts_show_an_open_child_that_a_corrected_clock_has_hidden(children):
    children.take_back(600)
    children.change(hidden := "map/2/f", TASK_STATE_PENDING)
    children.now_s += 900
    await children.wait_for_end("map")
    assert children.watched == [hidden, B, A]

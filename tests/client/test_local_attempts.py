"""Further calls of `local` with one store are the retries of one task."""

from functools import partial

import pytest

from gaia_grpc.app import App, sleep, step
from gaia_grpc.client import Fail, current_job
from gaia_grpc.errors import TaskFailedError
from tests.client.test_typed_holds import Flow
from tests.client.test_typed_replay_paths import lines_of
from tests.client.test_typed_waits import attempt


async def test_local_counts_each_attempt_and_begins_anew_in_the_next_round():
    @App().flow("flow")
    async def flow(number: int) -> None:
        attempts.append(current_job().attempt)
        if len(attempts) < 3:
            raise ConnectionError
        return None if number else flow.continue_as_new(1)

    attempts, store = [], {}
    for _ in range(2):
        with pytest.raises(ConnectionError):
            await flow.local(0, store)
    await flow.local(0, store)
    assert attempts == [1, 2, 3, 1]


async def test_a_retry_is_no_requeue_and_may_not_rename_a_map():
    async def body(name):
        await flow.sequence(f"map:{name}")()
        raise ConnectionError

    flow = Flow()
    with pytest.raises(ConnectionError):
        await attempt(partial(body, "old"), flow.store)
    flow.calls.clear()
    await flow.assert_held(partial(body, "new"), "where it had called the map 'old'")


async def test_a_later_map_whose_child_has_failed_the_flow_may_get_a_new_name():
    @App().task("mark")
    async def mark(text: str) -> str:
        if text == "old":
            raise Fail("the model refuses")
        return text

    async def body(name):
        await flow.sequence("map:first draft")()
        [text] = await mark.map(name, [name])
        await sleep("pause", 1)  # stores the outcome of the map
        if isinstance(text, TaskFailedError):
            raise text
        return text

    flow = Flow()
    with pytest.raises(Fail, match="the model refuses"):
        await attempt(partial(body, "old"), flow.store)
    assert await attempt(partial(body, "new"), flow.store) == "new"
    assert flow.calls == ["first", "draft"]


async def test_the_store_has_each_step_once_after_a_retry():
    async def body():
        await step("draft", int)
        try:
            await step("publish", answers.pop)
        except IndexError:
            await sleep("pause", 1)  # stores the failure, which the retry removes
            raise

    answers, store = [], {}
    with pytest.raises(IndexError):
        await attempt(body, store)
    answers.append("done")
    await attempt(body, store)
    names = [each["step"] for each in lines_of(store)]
    assert (names.count("draft"), names.count("publish")) == (1, 1)

"""A check runs a task only as far as a worker has, and a failed map may get a new name."""

import pytest

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail, Retry
from tests.services.test_changed_flows import (
    DAY_S,
    differs,
    inbox,
    school,  # noqa: F401 - a fixture
    sequence,
    shout,
    tries,
    verdict,
)

# ruff: noqa: F811 - the fixture is imported

pytestmark = pytest.mark.twin_only


def decorated(function, calls):
    def flow(_: None) -> list:
        calls.append("decorator")
        return function(None)

    return flow


async def test_a_check_only_decodes_the_argument_of_a_flow_that_has_not_begun(school):
    async def flow(_: None) -> None:
        calls.append("flow")

    calls = []
    await school.enqueue()
    wrong = (await school.tasks.enqueue("flow", b"7")).task_id
    for function in (flow, decorated(flow, calls)):
        assert [*(await school.causes(function)).values()] == [[wrong]]
    await school.tasks.send_message(await school.enqueue(), "inbox", b'"early"')
    await school.causes(flow)
    assert calls == []


async def test_a_check_replays_a_flow_without_steps_that_has_an_unread_message(school):
    task_id = await school.start(sequence())
    await school.tasks.send_message(task_id, "inbox", b'"unread"')
    for function in (new := sequence("map new"), decorated(new, [])):
        assert [*(await school.causes(function)).values()] == [[task_id]]


async def test_a_check_does_not_call_a_plain_task_that_has_children(school):
    def plain(_: None) -> None:
        calls.append("plain")

    calls, app = [], App(school.address, discover_peers=False)
    app.task("flow")(plain)
    await school.start(sequence())
    assert ((await app.check()).count, calls) == (1, [])


async def test_a_check_gives_a_flow_no_signal_that_no_worker_has_seen(school):
    async def flow(_: None) -> None:
        await step("draft", int)
        await inbox.next(timeout=DAY_S)
        seen.append("message")
        seen.append(await verdict.wait(timeout=DAY_S))
        raise Fail

    seen = []
    task_id = await school.start(flow, "hi")
    await school.tasks.send_signal(task_id, "verdict", b'"good"')
    seen.clear()
    assert await school.causes(flow) == {}
    assert "good" not in seen


async def test_a_check_stops_at_the_last_message_of_a_flow_that_has_failed_after_it(school):
    async def flow(_: None) -> None:
        await step("draft", int)
        seen.append(await inbox.next(timeout=DAY_S))
        await step("answer", [].pop)

    seen = []
    await school.start(flow, "hi", max_retries=0)
    assert (await school.causes(flow), seen) == ({}, ["hi"])


@pytest.mark.parametrize(
    ("has_step", "is_request"), [(False, False), (True, False), (True, True)], ids=str
)
async def test_a_failed_map_may_get_a_new_name_unless_a_step_has_followed_without_retry(
    school, has_step, is_request
):
    def flow_with(name):
        async def flow(_: None) -> None:
            await step("draft", int)
            await shout.map("first", ["a"])
            _, text = await shout.map(name, ["b", "unlucky"])
            if isinstance(text, str):
                return
            await inbox.next(timeout=DAY_S)
            if has_step:
                await step("tell", int)
            await inbox.next(timeout=DAY_S)
            if is_request:
                raise Retry from text
            raise text

        return flow

    tries.clear()
    task_id = await school.start(flow_with("old"), "a", "b", max_retries=0)
    await school.tasks.requeue(task_id)
    await school.work(flow_with("new"))
    if has_step and not is_request:
        assert differs("map 'new'", "map 'old'") in await school.hold_reason(task_id)
    else:
        assert await school.hold_reason(task_id) == ""
        await school.result(task_id)

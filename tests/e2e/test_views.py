"""`view`, `waiting` and `replay` in random histories of two callers and two schools."""

import asyncio
import os
import random
from contextlib import ExitStack, closing, suppress
from itertools import product

import pytest
from gaia.task.v1.task_pb2 import TASK_STATE_SCHEDULED, ListTasksRequest

from gaia_grpc.app import App, Dialog, Signal, step
from gaia_grpc.client import Client, Worker
from gaia_grpc.errors import NotFoundError, PermissionDeniedError, TaskNotDoneError
from gaia_grpc.testing import Cluster
from tests.e2e.test_node_package import PATIENT_SESSIONS, add_principal
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import PEER_COUNT

CALLERS, SCHOOLS = ("first", "second"), ("oak", "elm")
tutor, approval = Dialog("tutor", str, reply=str), Signal("approval", bool, about=str)


def declare(app, steps):
    @app.flow("answer")
    async def answer(text: str) -> str:
        await step("draft", steps.append, text)
        return f"{text}: {await approval.wait(timeout=86_400, about=text)}"

    @app.flow("chat")
    async def chat(history: list[str]) -> None:
        turn = await tutor.next(timeout=86_400)
        await turn.reply(answer, turn.message)
        return chat.continue_as_new([*history, turn.message])

    return answer, chat


class Site:
    """One caller for one school. All use the same key."""

    def __init__(self, app, name, steps):
        self.answer, self.chat = declare(app, steps)
        self.name, self.sent, self.decided = name, [], {}

    async def ask(self):
        self.sent.append(text := f"{self.name}-{len(self.sent)}")
        handle = await self.chat.ensure("ana", [], student_id="ana")
        with suppress(TaskNotDoneError):
            await handle.ask(tutor, text, message_id=text, timeout=0)

    async def next_wait(self):
        async with asyncio.timeout(PATIENCE_S):
            while not (waits := [each async for each in self.answer.waiting(approval)]):
                await self.check_view()
        [wait] = waits
        assert (wait.about, wait.student_id) == (self.sent[len(self.decided)], "ana")
        return wait

    async def decide(self, is_allowed):
        wait = await self.next_wait()
        await wait.handle.send(approval, is_allowed)
        self.decided[wait.handle.task_id] = f"{wait.about}: {is_allowed}"

    async def check_view(self):
        state, turns = await self.chat.view("ana", tutor)
        assert [*(state or []), *(each.message for each in turns)] == self.sent
        assert all(each.reply is None for each in turns[1:])


async def live(sites, draw):
    for _ in range(80):
        site = draw.choice(sites)
        if len(site.decided) < len(site.sent) and draw.random() < 0.6:
            await site.decide(draw.random() < 0.5)
        else:
            await site.ask()
        await site.check_view()


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(5 if os.environ.get("GAIA_LONG") else 1))
async def test_each_caller_sees_its_own_school_and_nothing_else(seed, tmp_path):
    steps, credentials, sites = [], {}, []
    async with (
        Cluster(PEER_COUNT, secure=True, settings=PATIENT_SESSIONS) as cluster,
        cluster.client() as client,
    ):
        for school in SCHOOLS:
            await client.schools.put(school)
        for name, role, *rights in [
            *((each, "caller", "--task-type=chat") for each in CALLERS),
            ("follower", "caller", "--task-type=other", "--follow-type=chat"),
            ("reader", "reader"),
        ]:
            credentials[name] = add_principal(cluster, tmp_path, role, *rights, name=name)
        declare(app := App(), steps)
        await app.register(worker := Worker(client, name="chats", concurrency=4))
        async with worker:
            with ExitStack() as stack:

                def site_of(name, school):
                    app = App(credentials=credentials[name], school=school)
                    return Site(stack.enter_context(closing(app)), f"{name}-{school}", steps)

                sites = [site_of(*each) for each in product(CALLERS, SCHOOLS)]
                await live(sites, random.Random(seed))
                for site in sites:
                    await site.ask()
                    await site.next_wait()
                await check_replays(sites, site_of("reader", "oak"), steps)
                follower = site_of("follower", "oak")
                found = [each.about async for each in follower.answer.waiting(approval)]
                assert sorted(at.rpartition("-")[0] for at in found) == ["first-oak", "second-oak"]
                await check_privacy(client, credentials, sites)


async def check_replays(sites, reader, steps):
    before = list(steps)
    for site in sites:
        for task_id, result in site.decided.items():
            assert await site.answer.replay(task_id) == result
    task_id = next(iter(sites[0].decided))
    with pytest.raises(NotFoundError):
        await sites[2].answer.replay(task_id)
    with pytest.raises(PermissionDeniedError):
        await reader.answer.replay(task_id)
    assert steps == before


async def check_privacy(operator, credentials, sites):
    async def pages_for(name):
        request, pages = ListTasksRequest(task_type="answer", signal="approval", page_size=1), []
        async with Client.connect(credentials=credentials[name]) as client:
            while not pages or request.page_token:
                pages.append(await client.call(lambda peer: peer.tasks.ListTasks, request))
                request.page_token = pages[-1].next_page_token
        return [[each.checkpoint for each in page.tasks] for page in pages]

    assert [len(each) for each in await pages_for("second")] == [1, 1]
    assert await pages_for("reader") == [[b""]] * 4
    exported = (await operator.classrooms.export_student_data("ana", same_people=True)).tasks
    open_waits = [each for each in exported if each.state == TASK_STATE_SCHEDULED]
    assert {each.checkpoint.decode() for each in open_waits} - {""} == {
        f'"{site.sent[len(site.decided)]}"' for site in sites
    }
    await operator.classrooms.delete_student_data("ana", same_people=True)
    for site in sites:
        assert [each async for each in site.answer.waiting(approval)] == []
        assert await site.chat.view("ana", tutor) == (None, [])

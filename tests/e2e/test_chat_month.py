"""A chat's month on three secure peers: releases, budgets, a poison message and a killed leader.

The web app has the role `caller`, and the workers have `worker`.
"""

import asyncio
from collections import Counter
from contextlib import asynccontextmanager, closing

import pytest

from gaia_grpc.app import App, Dialog, step
from gaia_grpc.client import Client, Usage, Worker, current_job
from gaia_grpc.errors import FailedPreconditionError, TaskFailedError, TaskNotDoneError
from gaia_grpc.testing import Cluster
from tests.e2e.test_node_package import PATIENT_SESSIONS, add_principal
from tests.support.patience import PATIENCE_S

STUDENTS = ("ana", "ben", "cem")
tutor = Dialog("tutor", str, reply=str)


def release(bill, prompt, *, state=list[str], has_bug=False):
    app = App()

    @app.task("hint")
    async def hint(texts: list[str]) -> str:
        bill[current_job().task.student_id, texts[-1]] += 1
        current_job().use(cost=1)
        return f"{texts[0]} {texts[-1]}"

    async def classify(text: str) -> None:
        if has_bug and text == "poison":
            bill["poison"] += 1
            raise ValueError("the answer is no JSON")

    @app.flow("chat")
    async def chat(history: state) -> None:
        turn = await tutor.next(timeout=30 * 86_400)
        await step("classify", classify, turn.message)
        text = await turn.reply(hint, [prompt, *history, turn.message])
        return chat.continue_as_new([*history, text if isinstance(text, str) else text.error_type])

    return app


class Site:
    """The web app. It notes what each student has read."""

    def __init__(self, app):
        self.chat = app.remote("chat", list[str], None)
        self.read = {each: [] for each in STUDENTS}

    async def ask(self, student, text, timeout=PATIENCE_S):
        handle = await self.chat.ensure(student, [], student_id=student, max_retries=1)
        return await handle.ask(tutor, text, message_id=text, timeout=timeout)

    async def say(self, student, text):
        try:
            shown = await (await self.ask(student, text)).result(timeout=PATIENCE_S)
            assert shown.endswith(f" {text}")
        except TaskFailedError as error:
            shown = error.error_type
        self.read[student].append(shown)
        return shown

    async def all_say(self, *texts):
        async def talk(student):
            return [await self.say(student, each) for each in texts]

        return [each for said in await asyncio.gather(*map(talk, STUDENTS)) for each in said]

    async def check_histories(self):
        async with asyncio.timeout(PATIENCE_S):  # `state` does not wait for a reply that has failed
            while any([(await self.chat.view(at, tutor)).turns for at in STUDENTS]):  # noqa: ASYNC110
                await asyncio.sleep(0.02)
        assert {at: await self.chat.state(at, timeout=PATIENCE_S) for at in STUDENTS} == self.read


class Month:
    def __init__(self, cluster, operator, site, credentials):
        self.cluster, self.operator, self.site = cluster, operator, site
        self.bill, self._credentials, self._count = Counter(), credentials, 0

    @asynccontextmanager
    async def worker(self, prompt, **options):
        self._count += 1
        async with Client.connect(self.cluster.addresses, credentials=self._credentials) as client:
            worker = Worker(client, name=f"w{self._count}", concurrency=2, estimate=Usage(cost=1))
            await release(self.bill, prompt, **options).register(worker)
            async with worker:
                yield

    async def deploy(self):
        async with self.worker("Long:"):
            await self.site.all_say("first")
            async with self.worker("Brief:"):
                said = await self.site.all_say("a", "b", "c", "d")
        assert {each.split()[0] for each in said} == {"Long:", "Brief:"}

    async def roll_back(self):
        handle = await self.site.chat.find("ana")
        async with self.worker("Brief:", state=dict[str, str]), asyncio.timeout(PATIENCE_S):
            with pytest.raises(TaskNotDoneError):
                await self.site.ask("ana", "held", timeout=0)
            while "state does not fit" not in (await handle.status()).hold_reason:  # noqa: ASYNC110
                await asyncio.sleep(0.02)
        async with self.worker("Long:"):
            assert await self.site.say("ana", "held") == "Long: held"

    async def spend_the_budget(self):
        async with self.worker("Long:"):
            await self.site.check_histories()
            await self.operator.budgets.put("oak", cap=4)
            said = await self.site.all_say("e", "f", "g")
            assert said.count("BudgetSpent") == len(said) - 4
            await self.site.check_histories()
            await self.operator.budgets.put("oak", cap=100)
            assert await self.site.all_say("h") == ["Long: h"] * len(STUDENTS)

    async def meet_a_bug(self):
        async with self.worker("Long:", has_bug=True):
            for text in ("poison", "poison", "behind", "behind"):
                with pytest.raises(FailedPreconditionError, match="FAILED with ValueError"):
                    await self.site.ask("ana", text)
            await self.site.say("ben", "unharmed")
        assert self.bill.pop("poison") == 3, "two attempts, and one for the new message"

    async def fix_it_and_lose_the_leader(self):
        async with self.worker("Fixed:"):
            resuming = asyncio.create_task(self.site.ask("ana", "fixed"))
            talking = asyncio.gather(*(self.site.say(each, "i") for each in STUDENTS[1:]))
            await self.cluster.aio.kill(leader := await self.cluster.aio.leader())
            await asyncio.gather(resuming, talking)
            for text in ("poison", "behind", "fixed"):
                assert await self.site.say("ana", text) == f"Fixed: {text}"
            await self.cluster.aio.restart(leader)
            await self.site.all_say("last")
            await self.site.check_histories()


@pytest.mark.timeout(20 * PATIENCE_S)
async def test_every_message_is_answered_once_in_order_and_paid_for_once(tmp_path):
    settings = PATIENT_SESSIONS | {"task.retry_base": "10ms"}
    async with Cluster(3, secure=True, settings=settings) as cluster, cluster.client() as operator:
        await operator.schools.put("oak")
        caller = add_principal(cluster, tmp_path, "caller", "--task-type=chat")
        with closing(App(cluster.addresses, credentials=caller, school="oak")) as app:
            month = Month(cluster, operator, Site(app), add_principal(cluster, tmp_path, "worker"))
            await month.deploy()
            await month.roll_back()
            before_cap = month.bill.total()
            await month.spend_the_budget()
            await month.meet_a_bug()
            await month.fix_it_and_lose_the_leader()
        [budget] = [each async for each in operator.budgets.list()]
        await cluster.aio.assert_equal_logs_and_hashes()
    read = [(at, each) for at, texts in month.site.read.items() for each in texts]
    assert month.bill == Counter((at, text.split()[1]) for at, text in read if " " in text)
    assert set(month.bill.values()) == {1}
    spent = (month.bill.total() - before_cap) * 1_000_000
    assert (budget.status.spent_micros, budget.status.reserved_micros) == (spent, 0)

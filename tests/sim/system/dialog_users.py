"""A student who asks a chat, and two workers. Each run has another prompt, and some fail.

See tests/state/tasks/test_dialogs.py, 1 to 4, and test_chats.py beside it, 1 to 3.
"""

import asyncio
from functools import partial
from itertools import count

from gaia.task.v1.task_pb2 import AskRequest

from gaia_grpc.app import App, Dialog
from gaia_grpc.client import JSON, Fail, Retry, Worker, current_job
from gaia_grpc.client._tasks import _dialogs
from gaia_grpc.errors import FailedPreconditionError, NotFoundError
from gaia_grpc.state.base.commands import CHATS_LEVEL
from tests.chaos.queue_controls import retried
from tests.sim.system.flow_users import OPTIONS
from tests.sim.system.kernel import KERNEL
from tests.sim.system.task_users import PREFIX
from tests.sim.system.world import SCHOOLS, until

PROGRESS = "dialog makes progress"
TUTOR = Dialog("tutor", str, reply=str)
IDLE_S = 1.5
"""Some questions come just when the chat ends, and go to the next one."""


class Dialogs:
    def __init__(self, world):
        self._world, self._draw = world, world.random("dialogs")
        self._app = app = App()
        self._chat = app.flow(PREFIX + "dialog")(self._converse)
        self._reply = app.task(PREFIX + "reply")(self._answer)
        self._claims, self._poison = set(), set()
        self._answers = {}
        """Those that the student has got, by flow."""
        self._student = world.add_user("dialog-app", self._study())
        for name in ("dialogs-1", "dialogs-2"):
            world.add_user(name, self._work(name))

    def _has_dialogs(self):
        """Each peer refuses the calls until it has applied the level."""
        levels = [own.feature_level for peer in self._world.peers if (own := peer.status())]
        return len(levels) == len(self._world.peers) and min(levels) >= CHATS_LEVEL

    def _may_forget(self):
        """A full queue evicts replies, and with them the ids of their questions."""
        return "full_queue" in self._world.plan.faults

    async def _study(self):
        world, draw = self._world, self._draw
        await until(lambda: world.is_stopping or self._has_dialogs(), 1)
        async with world.connect(draw, school=SCHOOLS[0]) as client:
            for number in count():
                await world.think(draw, 2 * IDLE_S)
                if world.is_stopping:
                    return
                with world.progress.of(PROGRESS, "dialog"):
                    try:
                        if draw.random() < 0.3 and not self._may_forget():
                            await self._meet_a_bug(client, f"p{number}", f"q{number}")
                        await self._take_turn(client, f"q{number}")
                    except NotFoundError:
                        world.expect(self._may_forget(), f"the reply to q{number} is gone")

    async def _meet_a_bug(self, client, poison, question):
        """The chat fails at a message, until a fix and the next question resume it."""
        world, tokens = self._world, []
        self._poison.add(poison)
        for _ in range(2):
            flow_id = await self._ask(client, poison)
            tokens.append((await retried(partial(client.tasks.get, flow_id))).task.claim_token)
        world.expect(tokens[0] == tokens[1], f"the repeated {poison} has run {flow_id} again")
        self._poison.clear()
        later_id, reply_id = await self._ask(client, question), await self._ask(client, poison)
        world.expect(reply_id < later_id, f"{question} was answered before {poison}")
        answer = await retried(partial(client.tasks.result, reply_id, codec=JSON))
        self._answers.setdefault(flow_id, []).append(answer)
        world.timeline.counts["resumed chats"] += 1

    async def _take_turn(self, client, question):
        world, counts = self._world, self._world.timeline.counts
        ids = await asyncio.gather(*(self._ask(client, question) for _ in range(2)))
        shown = await retried(partial(self._read, client, ids[0]))
        answer = await retried(partial(client.tasks.result, ids[0], codec=JSON))
        world.expect(shown == answer, f"the reply {answer} has the output {shown}")
        world.expect(answer.startswith(f"{question} "), f"{question} has the reply {answer}")
        counts["replies"] += 1
        flow_id = (await retried(partial(client.tasks.get, ids[0]))).task.parent_task_id
        counts["replaced chats"] += bool(self._answers) and flow_id not in self._answers
        self._answers.setdefault(flow_id, []).append(answer)
        read = partial(_dialogs.flow_state, client.connection, self._chat.name, "ana", None)
        if (flow := await retried(read)) is not None:
            state, expected = JSON.decode(flow.payload), self._answers.get(flow.task_id, [])
            if state != expected:
                is_excused = self._may_forget() and set(expected) < set(state)
                world.expect(is_excused, f"the state is {state}, not {expected}")
        if self._draw.random() < 0.4:
            world.progress.end(PROGRESS, "dialog")  # in a long run, this pause exceeds the limit
            await world.think(self._draw, 2 * IDLE_S)
            world.progress.begin(PROGRESS, "dialog")
            ids.append(await self._ask(client, question))
            counts["repeated questions"] += 1
        for other in sorted(set(ids) - {ids[0]}):
            world.expect(self._may_forget(), f"{question} has the replies {ids}")
            await retried(partial(client.tasks.wait, other))

    async def _ask(self, client, question):
        """Returns the id of the reply, or that of the chat which a poison has failed."""
        spec = self._chat.spec([], idempotency_key="ana", **OPTIONS)
        request = AskRequest(mailbox=TUTOR.name, message_id=question, value=JSON.encode(question))
        while True:
            self._world.announce()
            flow = await retried(partial(_dialogs.ensure, client.connection, spec, lambda: spec))
            request.task_id = flow.task_id
            self._note_progress()
            self._world.announce()
            try:
                found = await retried(partial(_dialogs.ask, client.connection, request, None))
            except FailedPreconditionError as error:
                if question in self._poison and error.metadata.get("state") == "FAILED":
                    return flow.task_id
                has_ended = error.metadata.get("state") == "COMPLETED"
                self._world.expect(has_ended or self._may_forget(), f"{question}: {error}")
                if not has_ended:
                    raise NotFoundError(error.message) from None
            else:
                return found.reply_task_id

    async def _read(self, client, reply_id):
        shown = ""
        async with client.tasks.output(reply_id) as chunks:
            async for chunk in chunks:
                self._world.timeline.counts["restarted replies"] += chunk.restarted
                shown = chunk.text if chunk.restarted else shown + chunk.text
        return shown

    async def _work(self, name):
        """A deployment replaces the worker now and then."""
        async with self._world.connect(self._draw) as client:
            while not self._student.done():
                worker = Worker(client, name=name, concurrency=2, name_wait=60, grace=0)
                await self._app.register(worker)
                began_s = KERNEL.now
                await retried(worker.start)
                # After a stop without a quorum, the name stays taken until its session fails.
                self._world.progress.extend(PROGRESS, "dialog", KERNEL.now - began_s)
                await until(lambda: self._student.done() or self._draw.random() < 0.05, 1)
                await worker.stop()

    async def _converse(self, answers: list[str]) -> None:
        self._note_claim()
        try:
            turn = await TUTOR.next(timeout=IDLE_S + 10 * self._world.plan.step_s)
        except TimeoutError:
            return None
        if turn.message in self._poison:
            raise Fail("a bad release", error_type="StepChanged")
        prompt = f"prompt {current_job().claim_token}"
        answer = await turn.reply(self._reply, [prompt, turn.message], **OPTIONS)
        return self._chat.continue_as_new([*answers, answer])

    async def _answer(self, texts: list[str]) -> str:
        self._note_claim()
        words = [f"{texts[-1]} ", f"by claim {current_job().claim_token}"]
        for index, word in enumerate(words):
            current_job().write(word)
            await asyncio.sleep(self._draw.uniform(0, 0.4))
            if index == 0 and current_job().attempt == 1 and self._draw.random() < 0.3:
                raise Retry("the model is busy", after=0)
        return "".join(words)

    def _note_claim(self):
        task = current_job().task
        self._world.known.add((task.task_id, task.claim_token))
        if (
            run := (task.task_id, task.round, task.retry_count, task.child_count)
        ) not in self._claims:
            self._claims.add(run)
            self._note_progress()

    def _note_progress(self):
        """The limit is for each new event, so a flow that only repeats itself exceeds it."""
        for subject in self._world.progress.subjects(PROGRESS):
            self._world.progress.end(PROGRESS, subject)
            self._world.progress.begin(PROGRESS, subject)

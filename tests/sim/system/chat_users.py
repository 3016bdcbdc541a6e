"""A student, a reader and two workers of chats that continue as new."""

import asyncio
from contextlib import suppress
from functools import partial
from itertools import count

from gaia_grpc.app import App, Mailbox, Signal, sleep, step
from gaia_grpc.client import JSON, Retry, Worker, current_job
from gaia_grpc.errors import FailedPreconditionError, NotFoundError
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.state.tasks.flows.restarts import Restarts
from tests.chaos.queue_controls import retried
from tests.sim.system.flow_users import MONTH_S, OPTIONS
from tests.sim.system.hooks import before
from tests.sim.system.task_users import PREFIX
from tests.sim.system.world import SCHOOLS, until, within

PROGRESS = "chat makes progress"
INBOX, LANGUAGE = Mailbox("inbox", str), Signal("language", str, lasting=True)
BYE = "bye"


class Chats:
    def __init__(self, world):
        self._world, self._draw = world, world.random("chats")
        self._app = app = App()
        self._chat = app.flow(PREFIX + "chat")(self._converse)
        self._check = app.task(PREFIX + "check")(self._check_spelling)
        app.around_attempt(self._commit)
        self._events, self._answered = set(), {}
        self._asked = set()
        """The questions whose sending has begun."""
        self._ending = {}
        """By (task, round), those of them when its function last returned."""
        before(Restarts, "begin_round", self._note_round)
        self._student = world.add_user("chat-app", self._hold_chats())
        for name in ("chats-1", "chats-2"):
            world.add_user(name, self._work(name))

    def _has_rounds(self):
        leader = self._world.leader()
        return leader and leader.status().feature_level >= COMMANDS["continue_as_new"].level

    async def _hold_chats(self):
        world, draw = self._world, self._draw
        await until(lambda: world.is_stopping or self._has_rounds(), 1)
        async with world.connect(draw, school=SCHOOLS[0]) as client:
            for number in count():
                await world.think(draw, 3)
                if world.is_stopping:
                    return
                questions = [f"c{number}-{at}" for at in range(draw.randint(3, 9))]
                spec = self._chat.spec([], idempotency_key=f"chat-{number}", **OPTIONS)
                world.announce()
                with world.progress.of(PROGRESS, "chat"):
                    [task] = (await retried(partial(client.tasks.enqueue_batch, [spec]))).tasks
                    answers, shown, _ = await asyncio.gather(
                        retried(partial(client.tasks.result, task, codec=JSON)),
                        retried(partial(self._read, client, task)),
                        self._ask(client, task, questions),
                    )
                expected = [f"{each} in German;" for each in questions]
                world.expect(answers == expected, f"{questions} have the answers {answers}")
                world.expect(shown == "".join(expected), f"{questions} have the output {shown}")
                world.timeline.counts["finished chats"] += 1

    async def _read(self, client, task):
        shown = ""
        async with client.tasks.output(task) as chunks:
            async for chunk in chunks:
                # Only the first attempts write nothing that stays.
                self._world.expect(not (chunk.restarted and shown), f"{task.task_id} restarts")
                shown += chunk.text
        return shown

    async def _ask(self, client, task, questions):
        """Sends many a question just when a worker ends the round, and repeats earlier ones."""
        draw, send = self._draw, partial(client.tasks.send_message, task, INBOX.name, codec=JSON)
        await retried(partial(client.tasks.send_signal, task, LANGUAGE.name, "German", codec=JSON))
        for index, each in enumerate([*questions, BYE]):
            if index and draw.random() < 0.3:
                repeated = draw.choice(questions[:index])
                await retried(partial(send, repeated, message_id=repeated))
            if draw.random() < 0.7:
                await within(1, partial(_has_grown, self._ending, len(self._ending)), 0.005)
            self._asked.add(each)
            self._world.announce()
            # After a lost response, the finished flow or its message may have been evicted.
            with suppress(FailedPreconditionError, NotFoundError):
                await retried(partial(send, each, message_id=each))
            self._note_progress(("sent", task.task_id, each))

    async def _work(self, name):
        """A deployment replaces the worker now and then."""
        async with self._world.connect(self._draw) as client:
            while not self._student.done():
                worker = Worker(client, name=name, concurrency=1, name_wait=60)
                await self._app.register(worker)
                await retried(worker.start)
                await until(lambda: self._student.done() or self._draw.random() < 0.02, 1)
                await worker.stop()

    async def _converse(self, earlier: list[str]) -> list[str]:
        task, answers = current_job().task, []
        self._world.known.add((task.task_id, task.claim_token))
        self._note_progress((task.task_id, task.round, task.retry_count, task.child_count))
        language = await LANGUAGE.wait(timeout=MONTH_S)
        # A round has up to three turns. Some have none, or leave a map or a sleep unfinished.
        plan = self._world.random(f"round {task.round} of {task.task_id}")
        leftover = plan.choice([None, None, self._long_sleep, self._slow_map])
        branch = asyncio.create_task(leftover()) if leftover else None
        for turn in range(plan.choice([0, 1, 1, 2, 3])):
            if (question := await INBOX.next(timeout=MONTH_S)) == BYE:
                if branch is not None:
                    branch.cancel()
                return earlier + answers
            answers.append(await step(f"answer-{turn}", self._answer, question, language))
            self._note_answer(question)
        if self._draw.random() < 0.2:
            raise Retry("the database is busy", after=0)
        self._ending[task.task_id, task.round] = set(self._asked)
        if leftover == self._slow_map:  # an open map would fail the flow
            branch.cancel()
        return self._chat.continue_as_new(earlier + answers)

    async def _commit(self, _job):
        """Leaves time for a message between the function's end and the worker's call."""
        yield
        await asyncio.sleep(self._draw.choice([0, 0.05]))

    async def _long_sleep(self):
        await sleep("reminder", MONTH_S)

    async def _slow_map(self):
        await self._check.map("spelling", [None], delay=MONTH_S)

    async def _check_spelling(self, _: None) -> None:
        self._world.timeline.fail("a child has outlived its round")

    async def _answer(self, question: str, language: str) -> str:
        job = current_job()
        # An attempt that has lost its claim may run any step.
        is_new = job.claim_token <= self._answered.get(question, job.claim_token)
        self._world.expect(is_new, f"{question} is answered again")
        await asyncio.sleep(self._draw.uniform(0, 0.3))
        job.write(answer := f"{question} in {language};")
        return answer

    def _note_answer(self, question):
        token = current_job().claim_token
        self._answered[question] = min(self._answered.get(question, token), token)
        self._note_progress(question)

    def _note_round(self, _peer, restarts, task, _payload, kept, _read, backlog, *_):
        if task.task_type != self._chat.name:
            return
        if (event := ("round", task.task_id, task.rare.round)) in self._events:
            return  # another peer has applied it
        self._note_progress(event)
        self._world.timeline.counts["rounds"] += 1
        later = self._asked - self._ending.get((task.task_id, task.rare.round), self._asked)
        carried = (*kept, *map(restarts._store.numbered, backlog))
        has_later = any(JSON.decode(each.result) in later for each in carried)
        self._world.timeline.counts["messages during continue_as_new"] += has_later

    def _note_progress(self, event):
        """The limit is for each new event, so a flow that only repeats itself exceeds it."""
        if event not in self._events:
            self._events.add(event)
            for subject in self._world.progress.subjects(PROGRESS):
                self._world.progress.end(PROGRESS, subject)
                self._world.progress.begin(PROGRESS, subject)


def _has_grown(items, size):
    return len(items) > size

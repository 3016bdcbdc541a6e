"""A caller and two workers of typed tasks, with steps, flows, signals and random programs."""

import asyncio
from collections import Counter
from contextlib import suppress
from functools import partial
from itertools import count

from gaia_grpc.app import App, Mailbox, Signal, sleep, step
from gaia_grpc.client import JSON, Fail, Retry, Worker, current_job
from gaia_grpc.client._tasks._output_writer import MIN_SKIPPED_BYTES
from gaia_grpc.common.task_parts import read_entries
from gaia_grpc.errors import FailedPreconditionError, NotFoundError
from gaia_grpc.state.base.commands import CONVERSATION_LEVEL
from gaia_grpc.state.base.declarations import COMMANDS
from gaia_grpc.state.tasks.store import TaskStore
from tests.chaos.queue_controls import retried
from tests.sim.system.hooks import after
from tests.sim.system.task_users import PREFIX
from tests.sim.system.world import SCHOOLS, until
from tests.support.random_programs import ALL_LEAVES, CONVERSATIONS, Program

PROGRESS = "flow makes progress"
OPTIONS = {"max_retries": 100}
UNREADABLE = "?"
"""The task of an essay that ends with it fails."""
VERDICT = Signal("verdict", str)
UNTIMED_PARTS = [each for each in (*ALL_LEAVES, "deadline") if each != "in_time"]
"""During a fault, storing a step may take longer than any timeout around it."""
PARTS_WITHOUT_CONVERSATIONS = [at for at in UNTIMED_PARTS if at not in CONVERSATIONS]
PARTS_WITHOUT_WAITS = [
    at for at in PARTS_WITHOUT_CONVERSATIONS if at not in ("sleep", "signal", "deadline")
]
"""For a cluster below the feature level of waits."""
MONTH_S = 30 * 86_400
LATE_S = 3
"""Longer than the sleeps of a program, so that several may end before their flow runs."""


class Flows:
    def __init__(self, world):
        self._world, self._draw = world, world.random("flows")
        self._app = app = App()
        self._essay = app.task(PREFIX + "essay")(self._grade_essay)
        self._class = app.flow(PREFIX + "class")(self._grade_class)
        self._school = app.flow(PREFIX + "school")(self._grade_school)
        self._shout = app.task(PREFIX + "shout")(self._to_upper_case)
        self._review = app.flow(PREFIX + "review")(self._await_verdict)
        self._wait_outcomes, self._parts, self._failed_calls = {}, {}, set()
        self._last_run, self._first_finish = Counter(), {}
        """Claim tokens by step. An attempt that has lost its claim may run any step."""
        self._stored = set()
        """The (task, step) pairs that any peer has applied."""
        after(TaskStore, "extend", self._note_stored)
        self._reports = {}
        """What each claim of a school's flow has written."""
        after(TaskStore, "complete", self._check_report)
        self._events, self._deployments = set(), 0
        self._seed = self._draw.random()
        self._caller = world.add_user("flow-app", self._call())
        for name in ("flows-1", "flows-2"):
            world.add_user(name, self._work(name))

    async def _call(self):
        async with asyncio.TaskGroup() as group:
            group.create_task(self._grade_schools())
            group.create_task(self._review_essays())

    async def _grade_schools(self):
        world, draw = self._world, self._draw
        async with world.connect(draw, school=SCHOOLS[0]) as client:
            for number in count():
                await world.think(draw, 3)
                if world.is_stopping:
                    return
                essays = [f"e{number}-{at}{draw.choice('...' + UNREADABLE)}" for at in range(3)]
                self._parts[essays[0]] = self._usable_parts()
                plain = asyncio.create_task(self._run_plain(essays[0]))
                spec = self._school.spec(essays, idempotency_key=f"flow-{number}", **OPTIONS)
                spec.delay.seconds = 2  # so that the queue may fill up before it starts children
                world.announce()
                with world.progress.of(PROGRESS, "flow"):
                    [task] = (await retried(partial(client.tasks.enqueue_batch, [spec]))).tasks
                    marks, plan = await asyncio.gather(
                        retried(partial(client.tasks.result, task, codec=JSON)),
                        self._send_signals(client, task, plain),
                    )
                expected = [at if at.endswith(UNREADABLE) else at.upper() for at in essays]
                expected.append(repr(plan))
                world.expect(marks == expected, f"{essays} have the results {marks}")
                world.timeline.counts["finished flows"] += 1

    async def _run_plain(self, name):
        """Returns the result of the program as plain Python, and what must be sent to it."""
        program, signals, messages = self._program(name), {}, []

        async def next_message(path, index):
            messages.append((path, f"m{index}", program.sent_messages(path)[index]))
            return messages[-1][2]

        async def signal(path):
            if value := program.sent_value(path):
                signals[path] = value
            return value

        program.signal, program.next_message = signal, next_message
        return await program.run(), signals, messages

    async def _send_signals(self, client, task, plain):
        """Returns the plain result."""
        result, signals, messages = await plain
        for name, value in signals.items():
            await self._be_late(("signal", task.task_id, name))
            self._world.announce()
            # After a lost response, the finished flow or its signal may have been evicted.
            with suppress(FailedPreconditionError, NotFoundError):
                await retried(partial(client.tasks.send_signal, task, name, value, codec=JSON))
        for name, message_id, value in messages:
            await self._be_late(("message", task.task_id, name, message_id))
            send = partial(client.tasks.send_message, task, name, value, codec=JSON)
            for _ in range(self._draw.choice((1, 2))):
                self._world.announce()
                with suppress(FailedPreconditionError, NotFoundError):
                    await retried(partial(send, message_id=message_id))
        return result

    async def _be_late(self, event):
        if self._draw.random() < 0.3:
            await asyncio.sleep(self._draw.uniform(0, LATE_S))
            self._note_progress(event)

    async def _review_essays(self):
        """A verdict comes before, during or after its wait. Sender and flow must agree on it."""
        world, draw = self._world, self._world.random("reviews")
        await until(lambda: world.is_stopping or self._has_signals(), 1)
        async with world.connect(draw, school=SCHOOLS[0]) as client:
            for number in count():
                await world.think(draw, 3)
                if world.is_stopping:
                    return
                essay = f"review-{number}"
                spec = self._review.spec(essay, idempotency_key=essay, **OPTIONS)
                world.announce()
                with world.progress.of(PROGRESS, "review"):
                    [task] = (await retried(partial(client.tasks.enqueue_batch, [spec]))).tasks
                    verdict, possible = await asyncio.gather(
                        retried(partial(client.tasks.result, task, codec=JSON)),
                        self._send_verdict(client, task, draw.choice((0, 3, 6, 9)) * draw.random()),
                    )
                world.expect(verdict in possible, f"{essay} got {verdict!r}, not {possible}")
                world.timeline.counts["received signals" if verdict else "expired waits"] += 1

    def _has_level(self, level):
        leader = self._world.leader()
        return leader and leader.status().feature_level >= level

    def _has_signals(self):
        return self._has_level(COMMANDS["send_signal"].level)

    def _usable_parts(self):
        if self._has_level(CONVERSATION_LEVEL):
            return UNTIMED_PARTS
        return PARTS_WITHOUT_CONVERSATIONS if self._has_signals() else PARTS_WITHOUT_WAITS

    async def _send_verdict(self, client, task, delay_s):
        """Returns the results that the response allows."""
        await asyncio.sleep(delay_s)
        self._world.announce()
        try:
            await retried(partial(client.tasks.send_signal, task, VERDICT.name, "good", codec=JSON))
        except (FailedPreconditionError, NotFoundError) as error:
            # After a lost response, the finished flow or its signal may have been evicted.
            return [""] if error.instance_reason == "SIGNAL_EXPIRED" else ["", "good"]
        return ["good"]

    async def _await_verdict(self, essay: str) -> str:
        self._note_run()
        await self._step("draft", essay)
        has_slept = await sleep("remind", 1, unless=VERDICT)
        self._note_wait(f"the sleep of {essay}", has_slept)
        try:
            verdict = await VERDICT.wait(timeout=1)
        except TimeoutError:
            verdict = ""
        self._note_wait(f"the verdict of {essay}", verdict)
        self._world.expect(has_slept or verdict, f"{essay} woke early without a verdict")
        await self._step("send", essay)
        if self._draw.random() < 0.3:
            raise Retry("the mail server is busy", after=0)
        return verdict

    def _note_wait(self, key, outcome):
        first = self._wait_outcomes.setdefault(key, outcome)
        self._world.expect(outcome == first, f"{key} was {first!r}, and now is {outcome!r}")
        self._note_progress(key)

    async def _work(self, name):
        """A deployment replaces the worker now and then."""
        world = self._world
        async with world.connect(self._draw) as client:
            while not self._caller.done():
                worker = Worker(client, name=name, concurrency=1, name_wait=60)
                await self._app.register(worker)
                await retried(worker.start)
                await until(lambda: self._caller.done() or self._draw.random() < 0.02, 1)
                self._deployments += 1
                await worker.stop()

    async def _grade_school(self, essays: list[str]) -> list[str]:
        self._note_run()
        await self._be_late(("run", current_job().task_id, current_job().task.child_count))
        self._write_report(essays[0])
        plan = await self._run_program(essays[0])
        first, [last] = await asyncio.gather(
            self._grade_class(essays[:2]), self._class.map("classes", [essays[2:]], **OPTIONS)
        )
        return [*first, *last, repr(plan)]

    def _write_report(self, name):
        """Most runs write the same bytes, which a checksum confirms."""
        job, filler = current_job(), self._draw.choice("....,")
        report = self._reports[job.task_id, job.claim_token] = name.ljust(MIN_SKIPPED_BYTES, filler)
        job.write(report)

    def _check_report(self, _peer, _store, task, *_):
        if report := self._reports.get((task.task_id, task.claim_token)):
            is_right = task.output == report.encode()
            self._world.expect(is_right, f"{task.task_id} has not the output of its last run")

    async def _grade_class(self, essays: list[str]) -> list[str]:
        self._note_run()
        marks = await self._essay.map("marks", essays, **OPTIONS)
        return [each if isinstance(each, str) else each.last_error for each in marks]

    async def _grade_essay(self, essay: str) -> str:
        self._note_run()
        mark, _ = await asyncio.gather(self._step("draft", essay), self._step("review", essay))
        if self._draw.random() < 0.3:
            raise Retry("the model is busy", after=0)
        if essay.endswith(UNREADABLE):
            raise Fail(essay)
        return mark

    async def _to_upper_case(self, text: str) -> str:
        self._note_run()
        return text.upper()

    def _program(self, name):
        return Program((self._seed, name), depth=2, leaves=self._parts[name], is_staggered=True)

    async def _run_program(self, name):
        program, has_failed, is_failing = self._program(name), asyncio.Event(), False

        async def observed_step(*arguments):
            nonlocal is_failing
            try:
                return await step(*arguments)
            except ConnectionError:
                is_failing = True
                raise

        async def hang():
            """A failed attempt waits for its steps in flight."""
            await has_failed.wait()
            raise ConnectionError

        def note_outcome(key):
            if not is_failing:  # a retry may repeat what fails beside the final error
                self._note_outcome(f"{key} of {name}", key.split()[0])

        program.step, program.map = observed_step, partial(self._shout.map, **OPTIONS)
        program.sleep = partial(self._sleep_in_program, name)
        program.signal = partial(self._signal_in_program, name, program)
        program.sleep_long = self._sleep_long
        program.next_message = partial(self._message_in_program, name)
        program.hang, program.on_outcome = hang, note_outcome
        program.on_call = lambda key: self._note_call(f"{key} of {name}")
        program.is_unavailable = lambda key: self._fails_once(f"{key} of {name}")
        try:
            return await program.run()
        except* ConnectionError as error:
            has_failed.set()
            self._world.timeline.counts["retried programs"] += 1
            raise Retry("the provider is unavailable", after=0) from error

    def _fails_once(self, key):
        is_first = key not in self._failed_calls
        self._failed_calls.add(key)
        return is_first

    async def _sleep_in_program(self, name, path, duration_s):
        has_slept = await sleep(path, duration_s / 50)
        self._note_wait(f"{path} of {name}", has_slept)
        self._world.timeline.counts["sleeps in programs"] += 1
        return has_slept

    async def _signal_in_program(self, name, program, path):
        value = None
        with suppress(TimeoutError):  # no fault delays a signal for a month
            value = await Signal(path, str).wait(timeout=MONTH_S if program.sent_value(path) else 1)
        self._note_wait(f"{path} of {name}", value)
        self._world.timeline.counts["signals in programs"] += 1
        return value

    async def _sleep_long(self, path):
        self._world.timeline.counts["races in programs"] += 1
        await sleep(path, MONTH_S)

    async def _message_in_program(self, name, path, index):
        mailbox = Mailbox(path, str)
        try:
            message = await mailbox.next(timeout=1)
        except TimeoutError:
            message = await mailbox.next(timeout=MONTH_S)
        self._note_wait(f"message {index} in {path} of {name}", message)
        self._world.timeline.counts["messages in programs"] += 1
        return message

    async def _step(self, name, text):
        key = f"{name} of {text}"

        async def ask_model() -> str:
            self._note_call(key)
            await asyncio.sleep(self._draw.uniform(0, 2))
            return text.upper()

        value = await step(name, ask_model)
        self._note_outcome(key, name)
        return value

    def _note_call(self, key):
        self._last_run[key] = max(self._last_run[key], current_job().claim_token)

    def _note_stored(self, _peer, _store, task, *_):
        names = (each.get("name", each["step"]) for each in read_entries(task.checkpoint))
        self._stored.update((task.task_id, name) for name in names)

    def _note_outcome(self, key, step_name):
        is_stored = (current_job().task_id, step_name) in self._stored
        self._world.expect(is_stored, f"the function saw the step {key} before it was stored")
        token = current_job().claim_token
        first = self._first_finish[key] = min(self._first_finish.get(key, token), token)
        self._world.expect(self._last_run[key] <= first, f"the finished step {key} ran again")
        self._world.timeline.counts["reused steps"] += token > first
        self._note_progress(key)

    def _note_run(self):
        task = current_job().task
        self._world.known.add((task.task_id, task.claim_token))
        self._note_progress((task.task_id, task.retry_count, task.child_count))
        # After a deployment, the code outside steps runs again, with all its pauses.
        self._note_progress((task.task_id, self._deployments))

    def _note_progress(self, event):
        """The limit is for each new event, so a flow that only repeats itself exceeds it."""
        progress = self._world.progress
        if event not in self._events:
            for subject in progress.subjects(PROGRESS):
                self._events.add(event)
                progress.end(PROGRESS, subject)
                progress.begin(PROGRESS, subject)

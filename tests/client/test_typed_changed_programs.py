"""The contract of docs/background/replay.md, on random programs whose code changes as they run."""

import asyncio
import json
import random
from collections import Counter
from dataclasses import dataclass, replace
from functools import partial

import pytest

from gaia_grpc.app import App, Mailbox, Signal, patched, sleep, step
from gaia_grpc.client._typed.replay._function import TaskFunction
from gaia_grpc.client._typed.stand_ins._local import advance_clock
from gaia_grpc.client._worker._hold import Hold
from gaia_grpc.client.jobs import Fail, Job, Release, Retry, _Suspend, current, current_job
from tests.client.test_typed_programs import SlowClaim
from tests.support.quick_run import few
from tests.support.virtual_time import in_virtual_time

SEEDS_IN_TEST = 25
SEEDS = few(range(0, 5_000, SEEDS_IN_TEST), 1)
"""`make long` checks each property on 5,000 programs."""
CALLS = ("step", "step", "step", "map", "sleep")
"""The parts with one call of the function itself."""
KINDS = (*CALLS, "message", "loop", "gathered", "flaky", "fallback", "notify", "line", "listener")
ROSTER = ("ben", "cem", "dora")
MESSAGES = [f"message {number}" for number in range(12)]
inbox = Mailbox("inbox", str)


@dataclass(frozen=True)
class Part:
    kind: str
    effect: str
    """What it does in the world, whatever its name."""
    name: str
    model: str = "small"
    roster: tuple[str, ...] = ROSTER
    needs_patch: bool | None = None
    """It runs only if `patched` returns this."""
    is_in_branch: bool = False


class World:
    """One flow on workers that are killed and stopped, and the services that it calls."""

    def __init__(self, seed, kinds=KINDS):
        self.seed, self.draw = seed, random.Random(seed)
        chosen = self.draw.choices(kinds, k=self.draw.randint(2, 8))
        self.parts = [
            Part(kind, f"e{at}", f"{kind}-{'abcdefgh'[at]}") for at, kind in enumerate(chosen)
        ]
        sent = [(50_000 * at, json.dumps(each).encode()) for at, each in enumerate(MESSAGES)]
        self.store = {"checkpoint": b"", "messages": {"inbox": sent}}
        self.begun, self.repeated, self._seen, self._outages = [], [], set(), set()
        self.faults, self.ends, self.result = self.draw.randint(0, 4), [], None
        self.kills_only_steps = self.reads_attempt = self.has_concurrent_steps = False
        self._running, self._attempt = 0, 0
        self._child = App().task("child")(self._run_child)

    async def _run_child(self, effect: str) -> str:
        self._begin(effect)
        self._seen.add(effect)
        return effect

    def _begin(self, effect):
        self.begun.append(effect)
        if effect in self._seen:
            self.repeated.append(effect)

    def _fails_once(self, name):
        is_first = name not in self._outages
        self._outages.add(name)
        return is_first

    async def _service(self, effect, *_, fails=False) -> str:
        self._begin(effect)
        self._running += 1
        try:
            await asyncio.sleep(random.Random(f"{self.seed} {effect}").choice([0, 0.2, 0.5]))
        finally:
            self._running -= 1
        if fails and self._fails_once(effect):
            raise ConnectionError(effect)
        return effect

    async def _step(self, name, effect, part, *, fails=False):
        now_s, attempt = (
            asyncio.get_running_loop().time(),
            self.reads_attempt and current_job().attempt,
        )
        value = await step(
            name, partial(self._service, fails=fails), effect, part.model, now_s, attempt
        )
        self._seen.add(value)
        return value

    async def _perform(self, part, branches):
        name, effect, kind = part.name, part.effect, part.kind
        if kind in ("step", "flaky"):
            return await self._step(name, effect, part, fails=kind == "flaky")
        if kind == "map":
            return (await self._child.map(name, [effect], delay=5))[0]
        if kind == "sleep":
            return await sleep(name, 10) and effect
        if kind == "message":
            return await inbox.next(timeout=86_400)
        if kind in ("loop", "gathered"):
            calls = [
                partial(self._step, f"{name}-{at}", f"{effect} {each}", part)
                for at, each in enumerate(part.roster)
            ]
            if kind == "loop":
                return [await each() for each in calls]
            return await asyncio.gather(*(each() for each in calls))
        if kind == "listener":
            branches.append(asyncio.create_task(Signal(name, str).wait(timeout=86_400)))
        elif kind != "line":
            await self._handle_failure(part)
        elif self._fails_once(effect):
            raise random.Random(self.seed).choice([OSError, Retry])
        return effect

    async def _handle_failure(self, part):
        """A fallback may take either path, since a kill can lose its failure."""
        try:
            await self._step(part.name, part.effect, part, fails=True)
        except ConnectionError as error:
            undo = partial(self._step, f"{part.name}-else", f"{part.effect} else", part)
            await (asyncio.gather(undo()) if self.seed % 2 else undo())
            if part.kind == "notify":
                raise Retry from error
            if part.kind == "saga":
                raise

    async def _perform_if_due(self, part, branches, results):
        if part.needs_patch is None or await patched(part.name) == part.needs_patch:
            results.append(await self._perform(part, branches))

    async def _concurrent_steps(self):
        for name in "uvwxyz":
            await self._step(name, name, self.parts[0])

    async def _function(self, parts):
        results, branches = [], []
        if self.has_concurrent_steps:
            branches.append(asyncio.create_task(self._concurrent_steps()))
        try:
            for part in parts:
                call = self._perform_if_due(part, branches, results)
                await (asyncio.gather(call) if part.is_in_branch else call)
            if self.has_concurrent_steps:
                await branches[0]
        finally:
            for each in branches:
                each.cancel()
        return results

    async def run(self, parts):
        """Makes one run with this code. Returns how it has ended."""

        async def function(_: None) -> list:
            return await self._function(parts)

        claim = SlowClaim(self.store, self.draw)
        claim.task.retry_count = self._attempt
        current.set(job := Job(claim))
        run = asyncio.create_task(TaskFunction("flow", function, is_flow=True).handler(job))
        await asyncio.wait([run], timeout=self.draw.uniform(0, 1) if self.faults else None)
        if not run.done() and (self._running or not self.kills_only_steps):
            self.faults -= 1
            if self.draw.random() < 0.5:
                claim.stopping.set()
            else:
                claim.abandon("the worker has crashed")
                run.cancel()
        self.ends.append(await self._end_of(run))
        return self.ends[-1]

    async def _end_of(self, run):
        try:
            self.result = json.loads(await run)
        except Hold:
            return "held"
        except _Suspend:
            advance_clock(self.store)
            return "waits"
        except Release, asyncio.CancelledError:
            return "left"
        except Fail:
            return "failed"
        except OSError, Retry:
            self._attempt += 1
            self.store["last_error"] = "OSError"
            return "retries"
        return "completed"

    async def begin(self):
        """Returns whether the flow is unfinished after a few runs of its first code."""
        for _ in range(self.draw.randint(1, len(self.parts))):
            if await self.run(self.parts) == "completed":
                return False
        return True

    async def finish(self, next_parts):
        """Returns the first end after which a worker with the same code could do nothing more."""
        for _ in range(100):
            if (end := await self.run(next_parts())) in ("completed", "held", "failed"):
                return end
        raise AssertionError(f"{self.seed}: the flow does not end")

    def assert_right(self, *versions):
        """Asserts that the flow has done what one of these programs does in plain Python."""
        assert self.ends[-1] == "completed", (self.seed, self.ends)
        assert self.result in [plain_result(each) for each in versions], self.seed
        assert self.repeated == [], self.seed

    def changed(self, changes=("add", "remove", "rename", "swap", "shift")):
        """Returns the program with one change."""
        parts, change = list(self.parts), self.draw.choice(changes)
        kinds = ("loop", "gathered") if change == "shift" else CALLS
        places = [at for at, each in enumerate(parts) if each.kind in kinds]
        if change == "add" or not places:
            new = Part(self.draw.choice(CALLS), "new", "new")
            parts.insert(self.draw.randint(0, len(parts)), new)
            return parts
        part = parts[at := self.draw.choice(places)]
        if change == "remove":
            del parts[at]
        elif change == "rename":
            parts[at] = replace(part, name="renamed")
        elif change == "shift":
            parts[at] = replace(part, roster=("ana", *ROSTER))
        else:
            other = self.draw.choice(places)
            parts[at], parts[other] = parts[other], part
        return parts


def plain_result(parts):
    messages = iter(MESSAGES)

    def value_of(part):
        if part.kind in ("loop", "gathered"):
            return [f"{part.effect} {each}" for each in part.roster]
        return next(messages) if part.kind == "message" else part.effect

    return list(map(value_of, parts))


def worlds(first_seed, kinds=KINDS):
    seeds = few(range(first_seed, first_seed + SEEDS_IN_TEST), 12)
    return (World(seed, kinds) for seed in seeds)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_unchanged_code_equals_plain_python_and_is_never_held(first_seed):
    for world in worlds(first_seed):
        await world.finish(lambda world=world: world.parts)
        world.assert_right(world.parts)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_constants_and_times_in_arguments_may_change_in_each_run(first_seed):
    def with_other_models(world):
        return [
            replace(each, model=world.draw.choice(["small", f"{each.name} large"]))
            for each in world.parts
        ]

    for world in worlds(first_seed):
        await world.finish(partial(with_other_models, world))
        world.assert_right(world.parts)


async def deploy_and_roll_back(world):
    """A worker with changed code either finishes the flow, or does nothing."""
    if not await world.begin():
        return
    new, begun = world.changed(), list(world.begun)
    if await world.finish(lambda: new) != "held":
        world.assert_right(new)
        return
    assert await world.finish(lambda: new) == "held", world.seed
    assert Counter(world.begun).keys() == Counter(begun).keys(), world.seed
    await world.finish(lambda: world.parts)
    world.assert_right(world.parts)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_changed_calls_repeat_no_effect_and_a_rollback_gives_the_first_result(first_seed):
    ends = set()
    for world in worlds(first_seed):
        await deploy_and_roll_back(world)
        ends.update(world.ends)
    assert "held" in ends


@in_virtual_time
async def test_rare_programs_in_which_concurrent_steps_follow_a_removed_call():
    for seed in (1_318, 2_704, 3_872):
        await deploy_and_roll_back(World(seed))


SHAPES = "alone", "branch", "concurrent", "concurrent branch"
"""The patch may be in a branch, and other steps may run beside the whole function."""
RARE_TURNS = [
    *((seed, "alone") for first in (1_950, 2_550, 3_450) for seed in range(first, first + 25)),
    (2_739, "alone"),
    (84, "branch"),
    *((seed, "concurrent") for seed in (2, 146, 289, 501, 3_450, 4_978)),
    *((seed, "concurrent branch") for seed in (275, 1_887)),
]
"""With each of these, or one in each range, a flow has stayed held."""


async def take_turns(world, shape):
    world.kills_only_steps, world.has_concurrent_steps = True, "concurrent" in shape
    old, new = world.parts, world.changed(("add", "remove"))
    if "branch" in shape:
        in_branch = {each: replace(each, is_in_branch=True) for each in {*old} ^ {*new}}
        old, new = ([in_branch.get(each, each) for each in parts] for parts in (old, new))
    guarded = [each if each in old else replace(each, needs_patch=True) for each in new]
    if len(new) < len(old):
        guarded = [each if each in new else replace(each, needs_patch=False) for each in old]
    for _ in range(6):
        if await world.run(world.draw.choice([old, guarded])) == "completed":
            break
    else:
        await world.finish(lambda: guarded)
    world.assert_right(old, new)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_old_and_patched_workers_may_take_turns(first_seed):
    for world in worlds(first_seed):
        await take_turns(world, SHAPES[world.seed % len(SHAPES)])


@in_virtual_time
async def test_rare_turns_of_old_and_patched_workers():
    for seed, shape in RARE_TURNS:
        await take_turns(World(seed), shape)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_no_step_runs_again_after_its_failure_was_followed(first_seed):
    for world in worlds(first_seed, (*CALLS, "fallback", "fallback", "saga", "line", "flaky")):
        while await world.finish(lambda world=world: world.parts) == "failed":
            if world.ends.count("failed") == 2:  # a requeue changes nothing
                break
        assert "held" not in world.ends, world.seed
        for part in world.parts:
            if (other := f"{part.effect} else") in world.begun:
                assert part.effect not in world.begun[world.begun.index(other) :], world.seed
                assert part.kind != "saga" or world.ends[-1] == "failed", world.seed


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_reading_the_number_of_the_attempt_changes_no_verdict(first_seed):
    for world, reader in zip(worlds(first_seed), worlds(first_seed), strict=True):
        reader.reads_attempt = True
        await deploy_and_roll_back(world)
        await deploy_and_roll_back(reader)
        assert (reader.ends, reader.begun) == (world.ends, world.begun), world.seed


def without_marks(checkpoint):
    """Returns the journal as 0.12.0 stores it."""
    lines = map(json.loads, checkpoint.splitlines())
    lines = [{key: at[key] for key in at if key not in ("own", "call", "changed")} for at in lines]
    return b"".join(json.dumps(each, separators=(",", ":")).encode() + b"\n" for each in lines)


@pytest.mark.parametrize("first_seed", SEEDS)
@in_virtual_time
async def test_a_journal_of_an_earlier_release_continues_even_after_a_step_is_added(first_seed):
    for world in worlds(first_seed):
        if await world.begin():
            stored = world.store["checkpoint"] = without_marks(world.store["checkpoint"])
            parts = world.parts
            if b'"at":0' in stored and b"beside" not in stored:
                parts = [Part("step", "new", "new"), *parts]
            await world.finish(lambda parts=parts: parts)
            world.assert_right(parts)

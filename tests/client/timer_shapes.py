"""Checks the search for asyncio's timers. Any Python runs it, without packages.

`python timer_shapes.py [uvloop]` prints the shapes that the search gets wrong.
"""

import asyncio
import importlib
import runpy
import sys
from pathlib import Path

SOURCE = Path(__file__).parents[2] / "gaia_grpc/client/_typed/waits/_timers.py"
LIMIT_S = 600


async def in_timeout(wait, limit_s=LIMIT_S):
    async with asyncio.timeout(limit_s):
        await wait


async def in_wait_for(wait):
    await asyncio.wait_for(wait, LIMIT_S)


async def in_group(wait, body=None):
    async with asyncio.TaskGroup() as group:
        group.create_task(wait)
        if body is not None:
            await body


async def in_gather(*waits):
    await asyncio.gather(*waits)


async def in_wait(*waits, **options):
    await asyncio.wait(list(map(asyncio.create_task, waits)), **options)


async def in_shield(wait):
    await asyncio.shield(wait)


async def in_as_completed(wait, limit_s=None):
    for each in asyncio.as_completed([wait], timeout=limit_s):
        await each


async def after_timeout(wait):
    async with asyncio.timeout(LIMIT_S) as limit:
        await asyncio.sleep(0)
    await wait
    return limit


async def after_postponed_timeout(wait):
    async with asyncio.timeout(LIMIT_S) as limit:
        postpone = limit.reschedule
        postpone(limit.when() + 1)
        await asyncio.sleep(0)
    await wait


async def with_delay(delay):
    await forever()
    return delay


async def forever():
    await asyncio.Event().wait()


def long_sleep():
    return asyncio.sleep(LIMIT_S)


def in_race(*waits):
    return in_wait(*waits, return_when=asyncio.FIRST_COMPLETED)


LIMITED = {
    "timeout": in_timeout,
    "wait_for": in_wait_for,
    "wait": lambda wait: in_wait(wait, timeout=LIMIT_S),
    "as_completed": lambda wait: in_as_completed(wait, LIMIT_S),
    "race with a sleep": lambda wait: in_race(wait, asyncio.sleep(LIMIT_S)),
    "around gather": lambda wait: in_timeout(in_gather(wait)),
    "around a group": lambda wait: in_timeout(in_group(wait)),
    "around an open group": lambda wait: in_timeout(in_group(wait, forever())),
    "around shield": lambda wait: in_wait_for(in_shield(wait)),
    "around as_completed": lambda wait: in_timeout(in_as_completed(wait)),
    "in gather": lambda wait: in_gather(in_wait_for(wait)),
    "in a group": lambda wait: in_group(in_timeout(wait)),
}
UNLIMITED = {
    "no limit": lambda wait: in_timeout(wait, None),
    "after a timeout": after_timeout,
    "after a postponed timeout": after_postponed_timeout,
    "race with a variable named delay": lambda wait: in_race(wait, with_delay(LIMIT_S)),
    "shield around a timeout": lambda wait: in_shield(in_group(wait, in_timeout(forever()))),
    "beside a timeout": lambda wait: in_gather(wait, in_timeout(forever())),
    "beside a sleep": lambda wait: in_wait(wait, asyncio.sleep(LIMIT_S)),
    "race without a timer": lambda wait: in_race(wait, forever()),
    "group around a timeout": lambda wait: in_group(wait, in_timeout(forever())),
    "group around wait_for": lambda wait: in_group(wait, in_wait_for(forever())),
}


async def is_found(shape, search):
    async def wait():
        started.set_result(asyncio.current_task())
        await forever()

    started, function = asyncio.Future(), shape(wait())
    main = asyncio.create_task(in_timeout(function))  # as a worker limits an attempt
    task = await started
    for _ in range(5):
        await asyncio.sleep(0)
    return search(main, function).get(task, False)


def wrong_shapes(loop_factory=None, search=None):
    search, wrong = search or runpy.run_path(str(SOURCE))["awaited_futures"], []
    for name, shape in (LIMITED | UNLIMITED).items():
        with asyncio.Runner(loop_factory=loop_factory) as runner:
            if runner.run(is_found(shape, search)) != (name in LIMITED):
                wrong.append(name)
    return wrong


if __name__ == "__main__":
    print(
        wrong_shapes(importlib.import_module(sys.argv[1]).new_event_loop if sys.argv[1:] else None)
    )

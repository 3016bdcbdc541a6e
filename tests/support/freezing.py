"""Checks that an object is freed at its end although it was frozen (`node/collecting.py`).

A collection of one generation ignores the older ones, as it ignores frozen objects. So the middle
generation stands in for the frozen objects, and no check visits the whole heap of the test run.
"""

import asyncio
import gc
import weakref
from collections import Counter
from contextlib import asynccontextmanager
from types import AsyncGeneratorType, CoroutineType, FrameType, GeneratorType

SUSPENDED = (AsyncGeneratorType, CoroutineType, GeneratorType)


def freeze():
    gc.collect(0)


def name_of(each):
    return each.f_code.co_qualname if isinstance(each, FrameType) else type(each).__name__


def thaw():
    """Returns the names of the objects that a peer would keep forever."""
    gc.collect(0)
    # The collector ends these first, which may free or revive a cycle before it is reported.
    suspended = [
        (weakref.ref(each), each.__qualname__)
        for each in gc.get_objects(1)
        if type(each) in SUSPENDED
    ]
    gc.set_debug(gc.DEBUG_SAVEALL)
    try:
        gc.collect(1)
        return [*map(name_of, gc.garbage), *(name for each, name in suspended if each() is None)]
    finally:
        gc.set_debug(0)
        gc.garbage.clear()


@asynccontextmanager
async def leaving_no_garbage():
    """The block opens something, calls `freeze`, ends it, and keeps no reference to it."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        gc.collect(1)
        yield
        for _ in range(10):  # for the callbacks that follow an end, also from grpcio's thread
            await asyncio.sleep(0.002)
        garbage = Counter(thaw())
    finally:
        if was_enabled:
            gc.enable()
    assert not garbage, f"never freed: {dict(garbage)}"

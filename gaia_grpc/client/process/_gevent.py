"""Makes asyncio work in a program whose threads gevent has replaced with greenlets.

asyncio keeps the running loop, the current task and the hooks of async generators for each system
thread, which all greenlets share. So all code would seem to run on the SDK's loop: Django would
refuse its queries, and a second loop could not start. A trace function of greenlet therefore saves
and restores that state at each switch. The SDK's own loop needs the same under eventlet.
"""

import asyncio
import sys
from asyncio import _enter_task, _get_running_loop, _leave_task, _set_running_loop
from functools import cache
from importlib import import_module
from typing import Any
from weakref import WeakSet

from gaia_grpc.client.process.home import Loop, is_forked
from gaia_grpc.errors import ConfigError
from gaia_grpc.http2.choice import GRPCIO

YIELD_INTERVAL_S = 0.01
YIELD_S = 0.001
SAVED_STATE = "_gaia_asyncio_state"

_yielding_loops: WeakSet[Loop] = WeakSet()


def has_green_threads() -> bool:
    monkey = sys.modules.get("gevent.monkey")
    return monkey is not None and bool(monkey.is_module_patched("threading"))


def has_eventlet_threads() -> bool:
    patcher = sys.modules.get("eventlet.patcher")
    return patcher is not None and bool(patcher.is_monkey_patched("thread"))


def adapt_to_gevent(transport: str) -> None:
    """Prepares this thread and its running loop for a client. Does nothing without greenlets."""
    library = "gevent" if has_green_threads() else "eventlet" if has_eventlet_threads() else ""
    if library and transport == GRPCIO:
        raise ConfigError(
            f"grpcio hangs under {library}'s patched threads: install the extra `nghttp2`, and "
            'connect with transport="nghttp2"'
        )
    if library != "gevent":
        return
    _trace_switches()
    loop = _get_running_loop()
    if loop is not None and not _is_cooperative(loop) and loop not in _yielding_loops:
        _yielding_loops.add(loop)
        loop.call_soon(_yield_regularly, loop)


def running_loop() -> Loop | None:
    """Returns the loop on which the caller runs."""
    if has_green_threads():
        _trace_switches()
    return _get_running_loop()


def new_green_loop() -> Loop:
    """Returns a loop that lets other greenlets run while it waits, whatever asyncio's policy is."""
    _trace_switches()
    if has_green_threads():
        selector, library = import_module("gevent.selectors").GeventSelector(), "gevent"
    else:
        selector, library = import_module("eventlet.green.selectors").SelectSelector(), "eventlet"
    select = selector.select

    def select_in_parent(timeout: float | None = None) -> Any:
        events = select(timeout)
        if is_forked():
            # Unlike a thread, a greenlet survives a fork. It would read the parent's responses.
            import_module(f"{library}.event").Event().wait()
        _trace_switches()
        return events

    selector.select = select_in_parent
    return asyncio.SelectorEventLoop(selector)


def _is_cooperative(loop: Loop) -> bool:
    """uvloop is not, nor is a loop that was created before gevent's patches."""
    selector = getattr(loop, "_selector", None)
    return isinstance(selector, import_module("gevent.selectors").GeventSelector)


def _yield_regularly(loop: Loop) -> None:
    """Without this, plain handlers and name lookups would never resume on such a loop."""
    loop.call_later(YIELD_INTERVAL_S, _yield_regularly, loop)
    import_module("gevent").sleep(YIELD_S)


# --- asyncio's state for each greenlet


@cache
def _system_thread() -> Any:
    """Its attribute `owner` is the greenlet whose state asyncio has in this system thread."""
    if has_green_threads():
        return sys.modules["gevent.monkey"].get_original("_thread", "_local")()
    return sys.modules["eventlet.patcher"].original("_thread")._local()


def _trace_switches() -> None:
    """Installs the trace function: at first, and again if a profiler has removed it."""
    greenlet, thread = sys.modules["greenlet"], _system_thread()
    if getattr(thread, "owner", None) is greenlet.getcurrent():
        return

    def on_switch(event: str, origin_and_target: tuple[Any, Any]) -> None:
        _hand_over(thread, origin_and_target[1])
        if previous is not None:
            previous(event, origin_and_target)

    previous = greenlet.settrace(on_switch)
    _hand_over(thread, greenlet.getcurrent())


def _hand_over(thread: Any, target: Any) -> None:
    owner, thread.owner = getattr(thread, "owner", target), target
    if owner is not target:
        _save_state(owner)
        _restore_state(target)


def _save_state(greenlet: Any) -> None:
    if (loop := _get_running_loop()) is None:
        return
    if (task := asyncio.current_task(loop)) is not None:
        _leave_task(loop, task)
    vars(greenlet)[SAVED_STATE] = loop, task, sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(None, None)
    _set_running_loop(None)


def _restore_state(greenlet: Any) -> None:
    if (state := vars(greenlet).pop(SAVED_STATE, None)) is None:
        return
    loop, task, hooks = state
    _set_running_loop(loop)
    sys.set_asyncgen_hooks(*hooks)
    if task is not None:
        _enter_task(loop, task)

"""The event loop of a simulated process."""

import asyncio
import contextvars
import sys
import traceback
from contextlib import nullcontext
from itertools import count

from tests.sim.system.kernel import KERNEL, Condition, Lock, Process, Thread

CALLBACK_S = 40e-6
"""The CPU time of one callback, on a machine that is not slow."""
_NUMBERS = count()


def hash_by_first_use(self):
    """Makes the order of a set independent of memory addresses."""
    try:
        return self.number_for_hash
    except AttributeError:
        self.number_for_hash = next(_NUMBERS)
        return self.number_for_hash


class Future(asyncio.Future):
    __hash__ = hash_by_first_use


class Task(asyncio.Task):
    __hash__ = hash_by_first_use


class Handle:
    __slots__ = ("arguments", "callback", "context", "number_for_hash", "when_s")
    __hash__ = hash_by_first_use

    def __init__(self, callback, arguments, context, when_s=0.0):
        self.callback, self.arguments, self.when_s = callback, arguments, when_s
        self.context = contextvars.copy_context() if context is None else context

    def cancel(self):
        self.callback = self.arguments = None

    def cancelled(self):
        return self.callback is None

    def when(self):
        return self.when_s


class Loop(Process, asyncio.AbstractEventLoop):
    """A process whose main thread runs an event loop."""

    def __init__(self, machine):
        super().__init__(machine)
        self.tasks = {}
        """Keeps the tasks of a killed process too: collecting one would run its `finally`."""
        self._ready, self._executors = [], {}
        self._woken = Condition()
        self._task_factory = lambda loop, coro, **options: Task(coro, loop=loop, **options)
        Thread(self._serve, process=self, loop=self).start()

    def _serve(self):
        while True:
            while not self._ready:
                self._woken.wait()
            batch, self._ready = self._ready, []
            cost_s = len(batch) * CALLBACK_S * self.machine.slowdown
            self.cpu_s += cost_s
            KERNEL.sleep(cost_s)
            sys.set_asyncgen_hooks(None, self._close_generator)
            for handle in batch:
                if handle.callback is not None:
                    try:
                        handle.context.run(handle.callback, *handle.arguments)
                    except (Exception, asyncio.CancelledError) as error:
                        self.call_exception_handler({"message": "callback", "exception": error})
            batch = handle = None

    def _close_generator(self, generator):
        return self.create_task(generator.aclose())

    def _add(self, handle):
        if handle.callback is not None:
            if not self._ready:
                self._woken.notify()
            self._ready.append(handle)
        return handle

    def time(self):
        return KERNEL.now + self.machine.uptime_s

    def call_soon(self, callback, *arguments, context=None):
        return self._add(Handle(callback, arguments, context))

    call_soon_threadsafe = call_soon

    def call_at(self, when, callback, *arguments, context=None):
        handle = Handle(callback, arguments, context, when)
        KERNEL.at(max(when - self.machine.uptime_s, KERNEL.now), self._add, handle)
        return handle

    def call_later(self, delay, callback, *arguments, context=None):
        return self.call_at(self.time() + delay, callback, *arguments, context=context)

    def create_future(self):
        return Future(loop=self)

    def get_task_factory(self):
        return self._task_factory

    def set_task_factory(self, factory):
        self._task_factory = factory

    def create_task(self, coro, **options):
        task = self._task_factory(self, coro, **options)
        self.tasks[task] = None
        task.add_done_callback(self.tasks.pop)
        return task

    def run_in_executor(self, executor, func, *args):
        future = self.create_future()

        # The product's own executors have one thread.
        lock = self._executors.setdefault(executor, Lock()) if executor else nullcontext()

        def work():
            try:
                with lock:
                    settle, value = future.set_result, func(*args)
            except Exception as error:
                settle, value = future.set_exception, error
            self.call_soon(lambda: future.done() or settle(value))

        Thread(work).start()
        return future

    def call_exception_handler(self, context):
        if self.is_alive:
            trace = "".join(traceback.format_exception(context.get("exception")))
            cause = context.get("exception") or context["message"]
            self.machine.timeline.fail(f"{self.machine.name}: {cause!r:.300}\n{trace}")

    def get_debug(self):
        return False

    def is_closed(self):
        return False

    def is_running(self):
        return True

    async def getaddrinfo(self, host, port, **_):
        return await self.machine.network.resolve(host, port)

    async def create_connection(self, protocol_factory, host, port, **_):
        return await self.machine.network.connect(self, protocol_factory, host, port)

    async def create_server(self, protocol_factory, host=None, port=None, *, sock, **_):
        return self.machine.network.listen(self, protocol_factory, sock.getsockname()[1])

"""Runs the steps of a seed. The same steps always give the same log."""

import asyncio
import signal

from tests.swarm.calls import Calls
from tests.swarm.events import Events
from tests.swarm.faults import fault_of
from tests.swarm.log import Log
from tests.swarm.plan import Step
from tests.swarm.stdlib import ENTROPY, Loop, settle
from tests.swarm.users import Users

STEP_CPU_S = 20
"""A step that needs more CPU time is in an endless loop."""
MOST_ENTRIES, MOST_BYTES = 6_000, 200 << 20
"""A history ends early after so much work. A bound in seconds would not repeat."""


def _interrupt(*_):
    raise RuntimeError(f"one step has taken {STEP_CPU_S} s of CPU time")


class History:
    def __init__(self, plan, steps=None, *, is_traced=False):
        """Runs these steps of the plan, or all."""
        self.log = Log(asks_twin=plan.asks_twin, is_traced=is_traced)
        self._users = Users(plan, self.log)
        self.calls = Calls(plan, self.log, self._users)
        self._events = Events(plan, self.log, self._users, self.calls)
        self.steps = []
        """Those that have begun."""
        loop = Loop()
        loop.set_exception_handler(lambda *_: None)  # the services' tasks end without a shutdown
        signal.signal(signal.SIGVTALRM, _interrupt)
        try:
            loop.run_until_complete(self._run(plan.steps if steps is None else steps))
        except Exception as error:
            self.log.note(fault_of("event loop", error))
        finally:
            signal.setitimer(signal.ITIMER_VIRTUAL, 0)
            self.log.has_stopped = True
            _close(loop)

    @property
    def faults(self):
        """The first fault of each name."""
        first = {}
        for fault in self.log.faults:
            first.setdefault(fault.name, fault)
        return first

    async def _run(self, steps):
        log = self.log
        await self._take(Step("start", 0))
        for step in steps:
            if log.machine.applied_index > MOST_ENTRIES or log.handled_bytes > MOST_BYTES:
                break
            if log.has_stopped:
                return
            self.steps.append(step)
            await self._take(step)
        if not log.has_stopped:
            await self._take(Step("end", 1))

    async def _take(self, step):
        log, users, calls = self.log, self._users, self.calls
        users.begin_step(step.number)
        ENTROPY.seed(users.draw.getrandbits(64))
        signal.setitimer(signal.ITIMER_VIRTUAL, STEP_CPU_S)
        try:
            if step.action[0].isupper():
                await calls.send(*calls.request(step.action))
            else:
                await getattr(calls if hasattr(calls, step.action) else self._events, step.action)()
            await settle()
            log.pass_time(users.pick("pace", (0, 0, 1, 20, 300, 2_000)))
            if users.mostly("prompt timers"):
                await self._events.run_timers(log.stamp_ms)
        except asyncio.CancelledError:
            pass  # the log has noted the fault
        except Exception as error:
            log.note(fault_of("tester", error))


def _close(loop):
    for _ in range(10):  # a cancelled call may start a task that cleans up
        tasks = asyncio.all_tasks(loop)
        if not tasks:
            break
        for task in tasks:
            task.cancel()
        loop.call_soon(loop.stop)
        loop.run_forever()
    loop.close()

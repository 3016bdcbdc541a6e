"""Two callers who take turns with one lock."""

from functools import partial
from uuid import uuid4

from gaia.lock.v1 import lock_pb2
from gaia.lock.v1.lock_pb2_grpc import LockServiceStub

from tests.chaos.queue_controls import retried
from tests.sim.system.users.stubs import Stubs

LEASE_S = 3600
"""No lease expires, so a lock that its holder does not know stays, and a release never fails."""


class LockUsers:
    def __init__(self, world):
        self._world, self._draw = world, world.random(self.who + " locks")
        self._holder, self._token = None, 0
        for owner in (f"{self.who}-lock-a", f"{self.who}-lock-b"):
            world.add_user(owner, self._run(owner))

    async def _take_turns(self, owner, acquire, release):
        world, wait = self._world, (f"{self.who} lock", "a free lock")
        while not world.is_stopping:
            response = await acquire(self._draw.choice((2, 10, 60)))
            if not response.acquired:
                continue
            lock = response.lock
            world.known.add((lock.name, lock.fencing_token))
            world.progress.end(*wait)
            world.expect(self._holder is None, f"{owner} and {self._holder} hold one lock")
            world.expect(lock.fencing_token > self._token, f"{owner} got an old token")
            self._holder, self._token = owner, lock.fencing_token
            await world.think(self._draw, 6)
            self._holder = None
            world.announce()
            with world.progress.of(f"{self.who} write", owner, calls=1):
                await release(lock)
            if self._token == lock.fencing_token:
                world.progress.begin(*wait, calls=2)
        world.progress.end(*wait)


class SdkLocks(LockUsers):
    who = "SDK"

    async def _run(self, owner):
        def call(method, *arguments, **options):
            return retried(partial(method, *arguments, **options, request_id=uuid4().hex))

        async with self._world.connect(self._draw) as client:
            acquire = partial(call, client.locks.acquire, self.who, owner=owner, lease=LEASE_S)
            await self._take_turns(
                owner, lambda wait_s: acquire(wait=wait_s), partial(call, client.locks.release)
            )


class StubLocks(LockUsers):
    who = "stub"

    async def _run(self, owner):
        call = partial(Stubs(self._world, self._draw).call, LockServiceStub)
        names = {"name": self.who, "holder": owner}

        def acquire(wait_s):
            times = {"lease": {"seconds": LEASE_S}, "wait": {"seconds": wait_s}}
            return call("AcquireLock", lock_pb2.AcquireLockRequest(**names, **times))

        def release(lock):
            request = lock_pb2.ReleaseLockRequest(**names, fencing_token=lock.fencing_token)
            return call("ReleaseLock", request)

        await self._take_turns(owner, acquire, release)

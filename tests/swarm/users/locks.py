"""Holders acquire, renew and release locks."""

from tests.swarm.choices import MAX64, D, S
from tests.swarm.users.names import Names


class Locks(Names):
    def __init__(self, plan, log):
        super().__init__(plan, log)
        self.locks = {}

    def AcquireLock(self):
        waits = self.may("waits for a lock", (0, 0.3, 0.8))
        return "AcquireLock", {
            **({"wait": self.length("lock wait", 60 * S)} if waits else {}),
            "name": self.pick("lock", ("a", "b")),
            "holder": self.one("uvw"),
            **self.options(
                "lock",
                lease=lambda: self.length("lease", 7 * D),
                place=lambda: self.pick("place", (1, 2, 3, 7, 20), (MAX64,)),
            ),
        }

    def after_AcquireLock(self, request, response):
        if response.acquired:
            self.locks[request.name] = response.lock

    def with_lock(self, name, **fields):
        if not self.locks:
            return self.AcquireLock()
        lock = self.one(list(self.locks.values()))
        return name, {
            "name": lock.name,
            "holder": lock.holder,
            "fencing_token": lock.fencing_token,
            **fields,
        }

    def RenewLock(self):
        return self.with_lock("RenewLock", lease=self.length("lease", 7 * D))

    def ReleaseLock(self):
        return self.with_lock("ReleaseLock")

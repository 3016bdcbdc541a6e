"""Runs the tester on locks with a bug: `python -m tests.swarm.planted BUG OPTIONS`."""

import sys

from tests.swarm import stdlib
from tests.swarm.__main__ import main, parse_arguments


def renewal_fails_while_somebody_waits(store):
    renew = store.renew

    def fail(self, lock, lease_ms):
        if lock.waiting:
            raise ZeroDivisionError
        renew(self, lock, lease_ms)

    store.renew = fail


def listing_fails(store):
    store.after = lambda *_: 1 / 0


def waits_do_not_load(store):
    store._load_waiter = lambda *_: 1 / 0


def reload_forgets_leases(store):
    store._locks_loaded = lambda self: self._names.extend(sorted(self._locks))


def reload_changes_holders(store):
    load = store._load_lock

    def change(self, record):
        load(self, record)
        for lock in self._locks.values():
            lock.holder = lock.holder.upper()

    store._load_lock = change


def renewal_changes_a_running_snapshot(store):
    store.renew = store._set_lease


if __name__ == "__main__":
    stdlib.replace_before_imports()
    from gaia_grpc.state.locks.store import LockStore

    globals()[sys.argv.pop(1)](LockStore)
    sys.exit(int(main(parse_arguments())))

"""Points each `App` at the cluster of the running test, and runs the workers of apps.

An app keeps a cluster that the test has chosen itself: by the app's addresses, or by setting
GAIA_CLUSTER. A value that the variable had before the first test is that of the developer's shell
or `.env` file, and no test with a cluster of its own should reach it.
"""

import os
import uuid
from collections.abc import Callable, Collection
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any
from weakref import WeakKeyDictionary, WeakSet

from gaia_grpc.app import App
from gaia_grpc.client import Client, Worker, task_filter
from gaia_grpc.client._typed.api._caller import Caller
from gaia_grpc.client.client import _Destination
from gaia_grpc.client.process._loop_thread import LoopThread, close_and_stop
from gaia_grpc.testing._earlier_tasks import REASON, EarlierTasks, clusters_at, has_majority
from gaia_grpc.testing.cluster import Cluster

CLUSTER, CREDENTIALS = "GAIA_CLUSTER", "GAIA_CREDENTIALS"
WORKER_OPTIONS = {"concurrency": 4, "grace": 0}


@dataclass(frozen=True)
class _Choice:
    """The variables by which a test or a fixture has chosen a cluster."""

    addresses: str
    credentials: str
    clusters: list[Cluster]
    """The running test clusters at these addresses."""

    @classmethod
    def read(cls) -> _Choice:
        addresses = os.environ.get(CLUSTER, "")
        return cls(addresses, os.environ.get(CREDENTIALS, ""), clusters_at(addresses.split(",")))


class Apps:
    """The apps of one run of pytest."""

    def __init__(self) -> None:
        self.find_cluster: Callable[[], Cluster | None] = lambda: None
        """Returns the cluster of the running test."""
        self.earlier_tasks = EarlierTasks()
        self._exported: dict[str, str] = {}
        self._with_targets: WeakSet[Caller] = WeakSet()
        self._chosen_by_test: WeakSet[Caller] = WeakSet()
        self._choices: WeakKeyDictionary[Caller, _Choice] = WeakKeyDictionary()
        """They outlast the test if a wider fixture has set the variables."""
        self._redirected: WeakKeyDictionary[Caller, Cluster] = WeakKeyDictionary()
        self._with_worker: WeakKeyDictionary[Caller, Cluster] = WeakKeyDictionary()
        self._workers = ExitStack()
        self.note_exported()

    def note_exported(self) -> None:
        """Takes the present variables as those that no test has set."""
        self._exported = {name: os.environ.get(name, "") for name in (CLUSTER, CREDENTIALS)}

    def redirect(self, caller: Caller, given: _Destination) -> _Destination:
        """Returns where an app connects."""
        targets, credentials = given
        self._choices.pop(caller, None)
        if (cluster := self._with_worker.get(caller)) is not None:
            self._chosen_by_test.add(caller)
            return cluster.addresses, cluster.credentials
        if targets is not None:
            self._with_targets.add(caller)
            return given
        choice = _Choice.read()
        if self._is_set_by_test(CLUSTER) or choice.clusters:
            self._chosen_by_test.add(caller)
            self._choices[caller] = choice
            return given
        if (cluster := self.find_cluster()) is None:
            return given
        self._redirected[caller] = cluster
        if credentials is None and not self._is_set_by_test(CREDENTIALS):
            return cluster.addresses, cluster.credentials
        # The test's own credentials file may name another of its clusters.
        names_addresses = credentials != "" and not os.environ.get(CLUSTER)
        return None if names_addresses else cluster.addresses, credentials

    def _is_set_by_test(self, variable: str) -> bool:
        return os.environ.get(variable, "") not in ("", self._exported[variable])

    def close_outdated(self) -> None:
        """Closes the connections from before the test had its present cluster."""
        for reference in Caller.connected.keyrefs():  # a copy, since other threads may connect
            if (caller := reference()) is not None and not self._may_stay(caller):
                caller.close()

    def close_if_changed(self, caller: Caller) -> None:
        """Closes a connection from an earlier test if this one has set other variables."""
        if caller in self._choices and not self._may_stay(caller):
            caller.close()

    def _may_stay(self, caller: Caller) -> bool:
        if caller in self._with_targets or caller in self._chosen_by_test:
            return True
        if caller in self._choices:
            return self._choices[caller] == _Choice.read()
        return caller in self._redirected and self._redirected[caller] is self.find_cluster()

    def stop_workers(self) -> None:
        self._workers.close()

    def forget_choices(self, but: Collection[Caller]) -> None:
        """Makes the next `reset` close these connections too."""
        for caller in set(self._choices).difference(but):
            del self._choices[caller]

    def reset(self) -> None:
        """Stops the workers. Each app connects again, unless its addresses or variables stay."""
        try:
            self.stop_workers()
        finally:
            self._with_targets -= set(self._with_worker)
            self._with_worker.clear()
            self._chosen_by_test.clear()
            self._redirected.clear()
            self.close_outdated()

    def start_worker(self, app: App, cluster: Cluster, options: dict[str, Any]) -> Worker:
        """Runs a worker until `stop_workers`. It has its own thread, so the test may block."""
        self.earlier_tasks.cancel()
        caller = app._caller
        self._with_worker[caller] = cluster
        choice = self._choices.get(caller) if caller in Caller.connected else None
        client, thread = caller.new_client(), LoopThread()
        if choice is not None:  # the app's own connection is not the worker's
            self._choices[caller] = choice
        self._workers.callback(close_and_stop, thread, client.close)
        options = {"name": f"test-{uuid.uuid4().hex}", **WORKER_OPTIONS, **options}
        worker = thread.run(_start(app, client, options))
        self._workers.callback(lambda: thread.run(_stop(worker, app, client, cluster)))
        return worker


async def _start(app: App, client: Client, options: dict[str, Any]) -> Worker:
    worker = Worker(await client.open(), **options)
    await app.register(worker)
    return await worker.start()


async def _stop(worker: Worker, app: App, client: Client, cluster: Cluster) -> None:
    """Also cancels the app's open tasks, which the worker of the next test would run."""
    await worker.stop()
    if has_majority(cluster):
        for task_type in app._handlers:
            await client.tasks.cancel_all(task_filter(task_type=task_type), REASON)

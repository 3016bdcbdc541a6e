"""One run: a cluster behind proxies, clients, a nemesis, and in the end every check.

run = Run(seed=7, seconds=60)
outcome = asyncio.run(run.execute(directory))
"""

import asyncio
import os
import random
import time
from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import AsyncExitStack
from dataclasses import dataclass, field
from math import inf
from pathlib import Path

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import GaiaError
from gaia_grpc.http2.choice import AUTO, TRANSPORTS, VARIABLE
from gaia_grpc.testing.injured import InjuredCluster
from gaia_grpc.testing.process import PROGRAM
from tests.chaos.caller import SETTING, Caller, Channels
from tests.chaos.end_checks import (
    MAX_GAP_S,
    check_availability,
    check_hygiene,
    check_linearizable,
    check_log,
    check_metrics,
    check_settings,
    check_streams,
)
from tests.chaos.faults import Stage, Starve
from tests.chaos.final_state import FinalState, read_final_state
from tests.chaos.history import History
from tests.chaos.liveness import LASTING, MAX_WAIT_S, Liveness
from tests.chaos.log_record import LogRecord
from tests.chaos.nemesis import Injected, Nemesis, Plan, draw_plan, possible_faults
from tests.chaos.queue_checks import check_durable, check_intervals, check_once, check_tokens
from tests.chaos.queue_controls import PREFIX, ControlUsers
from tests.chaos.sdk_callers import SdkCallers, check_merged
from tests.chaos.stream_faults import STREAM_FAULTS
from tests.chaos.streams import Listener, Source
from tests.chaos.witness import (
    Check,
    check_answers,
    check_effects,
    check_places,
    check_reads,
    check_real_time,
    replay,
)
from tests.chaos.workload import Consumer, Producer, SettingClients, TaskRegisters, Worker
from tests.support.nats_cell import InjuredCell
from tests.support.patience import PATIENCE_S
from tests.support.proxies import running_proxy

SETTINGS = {
    "session.heartbeat_interval": "800ms",
    "session.degraded_after": "3s",
    "session.failed_after": "6s",
    "task.claim_timeout": "3s",
    "task.retry_base": "100ms",
    "metrics.window": "1h",
    "alert.cooldown": "0ms",
    "alert.exit_after": "2s",
}
"""About a fifth of the default times, and a window that covers the whole run."""
BUGS = ("double-apply", "early-ack", "stale-reads")
"""The bugs of `broken_peer`."""
SLOW_ELECTIONS = {
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MIN_MS": "1500",
    "GAIA_CONSENSUS_ELECTION_TIMEOUT_MAX_MS": "2500",
}
MIXED = "mixed"
MAX_STREAM_GAP_S = 30.0
"""JetStream waits 4 to 9 s before each round of an election."""
SMALL_DISK_BYTES = 48 << 20
WARM_UP_S = 1.5
COOL_DOWN_S = 2.0
CONTROLS_END_S = 90.0
LEAST_OK_SHARE = 0.5
LEAST_OK_CALLS = 200
SNAPSHOT_SHARE = 0.6
"""Share of the seeds in which peers take snapshots all the time."""
WORKERS: tuple[tuple[str, type[Worker], int], ...] = (
    ("register", TaskRegisters, 2),
    ("setting", SettingClients, 3),
    ("producer", Producer, 2),
    ("consumer", Consumer, 3),
    ("source", Source, 2),
)


def broken_program(bug: str) -> tuple[str, ...]:
    """Returns the Python arguments for a peer with one of `BUGS`."""
    return ("-m", "tests.chaos.broken_peer", bug)


@dataclass(slots=True)
class Outcome:
    """Result of a run."""

    seed: int
    plan: Plan
    injected: list[Injected] = field(default_factory=list)
    checks: list[Check] = field(default_factory=list)
    calls: dict[str, Counter[str]] = field(default_factory=dict)
    snapshots_made: int = 0
    installs: int = 0
    """Number of snapshots that lagging peers received."""
    seconds: float = 0.0
    longest: dict[str, tuple[float, str]] = field(default_factory=dict)
    """See `Liveness.longest`."""
    errors: list[str] = field(default_factory=list)
    """Reasons why the run proves nothing: a fault had no effect, or the cluster stayed down."""

    @property
    def is_void(self) -> bool:
        """Whether no check failed, but a planned fault had no effect."""
        found = [error for check in self.checks for error in check.violations]
        return bool(self.errors) and not found and all(e.startswith("void") for e in self.errors)

    @property
    def passed(self) -> bool:
        """Whether every planned fault had an effect and every check passed."""
        return not self.errors and all(check.passed for check in self.checks)


def _transport_of(chosen: str | None, place: int) -> dict[str, str]:
    name = (*TRANSPORTS, AUTO)[place % 3] if chosen == MIXED else chosen
    return {VARIABLE: name} if name else {}


class Run:
    """One seed. It decides the schedule and the clients' choices, but not the timing."""

    def __init__(
        self,
        seed: int,
        seconds: float,
        *,
        kinds: Sequence[str] | None = None,
        program: Sequence[str] = PROGRAM,
        snapshots: bool | None = None,
        judges_time: bool = True,
        engine: str = "raft",
        transport: str | None = None,
        liveness: bool = False,
        balancer: str | None = None,
    ) -> None:
        """Starts nothing.

        Args:

            seed: of everything that is drawn.
            seconds: how long faults are injected.
            kinds: only these faults; None means all that this machine allows.
            program: what Python runs for a peer; another one shows that the checks find bugs.
            snapshots: whether peers take one every few seconds and keep little log before it, so
                that lagging peers must install them; None draws it from the seed. Without them the
                whole log is known in the end.
            judges_time: whether a long outage is a violation, or makes the run void. If not,
                elections time out later too, so that a busy machine is no fault of its own.
            engine: with `jetstream`, the log is on three NATS servers, and most faults hit these.
            transport: of the peers; with `mixed` they take turns. None means GAIA_TRANSPORT.
            liveness: whether lasting faults follow. Two seeds in a row have all of them.
            balancer: the proxy, of `PROXIES`, through which all clients connect.
        """
        streamed = engine == "jetstream"
        possible = STREAM_FAULTS if streamed else possible_faults()[0]
        self._max_gap_s = MAX_STREAM_GAP_S if streamed else MAX_GAP_S
        self._judges_share = judges_time and not streamed  # an outage there refuses many calls
        names = [fault.kind for fault in possible]
        allowed = kinds or (*names, Starve.kind)
        lasting = [each for each in LASTING[engine] if liveness and each[0] in allowed]
        self._lasting = lasting if kinds else lasting[seed % 2 :: 2]
        self._balancer = balancer
        self._is_broken = program is not PROGRAM
        self._controls = Check("queue controls", not_verified=True)
        self.seconds = seconds
        self.plan = draw_plan(seed, seconds, kinds or names, swarm=kinds is None)
        self.history = History()
        self.record = LogRecord()
        self._draw = random.Random(f"run {seed}")
        self._stopping = asyncio.Event()
        self._judges_time = judges_time
        self.snapshots = self._draw.random() < SNAPSHOT_SHARE if snapshots is None else snapshots
        small = "full disk" in self.plan.kinds
        nodes = ("n1", "n2") if streamed else ("n1", "n2", "n3")
        disks = {"small_disks": {self._draw.choice(nodes): SMALL_DISK_BYTES}} if small else {}
        self.cluster = (InjuredCell if streamed else InjuredCluster)(
            len(nodes),
            settings=SETTINGS,
            environment_of={
                node_id: self._environment(seed * 10 + number, keeps_all=number == seed % 3)
                | _transport_of(transport, seed + number)
                for number, node_id in enumerate(nodes)
            },
            program=program,
            **disks,
        )
        self._open_files: Counter[str] = Counter()
        self._memory: Counter[str] = Counter()

    async def execute(self, directory: Path) -> Outcome:
        """Runs everything. Faults may need files in the directory, and a failed run leaves some."""
        outcome = Outcome(self.plan.seed, self.plan)
        began_at = time.monotonic()
        async with self.cluster, AsyncExitStack() as stack:
            try:
                addresses = self.cluster.client_addresses
                if self._balancer:
                    proxy = running_proxy(self._balancer, addresses.values(), directory / "proxy")
                    addresses = dict.fromkeys(addresses, await stack.enter_async_context(proxy))
                self._addresses = addresses
                await self._execute(directory, outcome)
            finally:
                self.history.save(directory / "history.jsonl")
                for node_id, text in self._logs().items():
                    (directory / f"{node_id}.log").write_text(text, encoding="utf-8")
                    outcome.snapshots_made += text.count(" snapshot index=")
                    outcome.installs += text.count("snapshot_received") + text.count(
                        "snapshot_needed"
                    )
        outcome.calls = self.history.counts()
        outcome.seconds = time.monotonic() - began_at
        return outcome

    async def _execute(self, directory: Path, outcome: Outcome) -> None:
        addresses = self._addresses
        stage = Stage(self.cluster, self._draw, directory, self._keep_log)
        nemesis = Nemesis(self.plan, stage, self.seconds)
        channels = [Channels(addresses) for _ in WORKERS]
        workers = self._make_workers(channels)
        listeners = [
            Listener(f"listener-{number}", addresses, self._fork(f"listener-{number}"))
            for number in range(3)
        ]
        first = await workers[0].caller.insist(
            "get_settings", SETTING, cluster_pb2.GetSettingsRequest()
        )
        initial = (first.answer["version"], first.answer["value"])
        direct = {node_id: self.cluster.address(node_id) for node_id in self.cluster.node_ids}
        try:
            async with asyncio.TaskGroup() as group:
                observing = asyncio.Event()
                group.create_task(self.record.watch(direct, observing))
                group.create_task(self._measure(observing))
                running = [group.create_task(worker.run()) for worker in workers]
                running += [
                    group.create_task(listener.run(self._stopping)) for listener in listeners
                ]
                controls = group.create_task(self._use_controls())
                await asyncio.sleep(WARM_UP_S)
                await nemesis.run()
                await asyncio.sleep(COOL_DOWN_S)
                self._stopping.set()
                await asyncio.wait(running)
                outcome.injected = nemesis.injected
                is_down = any(fault.error for fault in nemesis.injected)
                await asyncio.wait([controls], timeout=0 if is_down else CONTROLS_END_S)
                if controls.cancel():
                    self._controls.violations.append("its users did not get to their end")
                self._judge_validity(nemesis, outcome)
                if not any(fault.error for fault in nemesis.injected):
                    final = await self._settle(listeners)
                    observing.set()
                    liveness = Liveness(stage, MAX_WAIT_S, self._balancer and addresses["n1"])
                    lived = [await liveness.run(self._lasting)] if self._lasting else []
                    outcome.longest = liveness.longest
                    exits = await asyncio.to_thread(self._end_peers)
                    outcome.checks = await asyncio.to_thread(
                        self._checks, nemesis, listeners, final, initial, exits
                    )
                    outcome.checks += lived
                observing.set()
        finally:
            for one in channels:
                await one.close()

    def _environment(self, hash_seed: int, *, keeps_all: bool) -> dict[str, str]:
        """Returns the environment of a peer. Peers differ in hash seed, time zone and snapshots.

        None of these may matter. One peer keeps its whole log behind the snapshots, so that most of
        the content can be read in the end, unless it had to install a snapshot itself.
        """
        found = {"PYTHONHASHSEED": str(hash_seed), "TZ": f"X{hash_seed % 12}"}
        if not self._judges_time:
            found |= SLOW_ELECTIONS
        every, keep = self._draw.randint(60, 300), self._draw.choice((60, 100))
        if self.snapshots:
            found["GAIA_STORAGE_SNAPSHOT_EVERY_ENTRIES"] = str(every)
            found["GAIA_STORAGE_SNAPSHOT_KEEP_ENTRIES"] = str(10**6 if keeps_all else keep)
        return found

    # --- parts -----------------------------------------------------------------------------------

    def _fork(self, name: str) -> random.Random:
        return random.Random(f"{self.plan.seed} {name}")

    def _make_workers(self, channels: Sequence[Channels]) -> list[Worker]:
        workers: list[Worker] = []
        for (name, kind, count), shared in zip(WORKERS, channels, strict=True):

            def make_caller(who: str, shared: Channels = shared) -> Caller:
                return Caller(who, shared, self.history, self._fork(who))

            workers += [
                kind(f"{name}{number}", make_caller, self._stopping) for number in range(count)
            ]
        addresses = dict.fromkeys(self._addresses.values())
        return [*workers, SdkCallers(make_caller, self._stopping, addresses, self.history)]

    async def _use_controls(self) -> None:
        """Uses schedules, output, pauses and bulk actions. Only some runs delete tasks, since that
        compacts the log which other checks read."""
        if self._is_broken:
            return
        addresses = tuple(dict.fromkeys(self._addresses.values()))
        async with Client.connect(
            addresses, timeout=CONTROLS_END_S, connect_timeout=0, discover_peers=len(addresses) > 1
        ) as client:
            deletes = self.snapshots and self.plan.seed % 3 == 1
            users = ControlUsers(client, self._stopping, deletes=deletes)
            try:
                await users.run()
            except* GaiaError as group:
                users.faults += [repr(error) for error in group.exceptions]
        detail = ", ".join(f"{count} {name}" for name, count in sorted(users.counts.items()))
        self._controls = Check("queue controls", detail=detail)
        self._controls.violations += users.faults

    def _keep_log(self, node_id: str) -> None:
        disk = self.cluster.disks.get(node_id)
        directory = self.cluster.peer(node_id).data_dir if disk is None else disk.outside
        self.record.take_disk(node_id, directory)

    def _logs(self) -> dict[str, str]:
        former = self.cluster.former_logs
        return {
            node_id: former.get(node_id, "") + self.cluster.log(node_id)
            for node_id in self.cluster.node_ids
        }

    async def _measure(self, stopping: asyncio.Event) -> None:
        """Records the highest number of open files and the highest memory of each peer."""
        while not stopping.is_set():
            for node_id in self.cluster.answering:
                process = Path(f"/proc/{self.cluster.peer(node_id).pid}")
                try:
                    files = len(list((process / "fd").iterdir()))
                    pages = int((process / "statm").read_text(encoding="utf-8").split()[1])
                except OSError, IndexError:
                    continue
                self._open_files[node_id] = max(self._open_files[node_id], files)
                size_bytes = pages * os.sysconf("SC_PAGE_SIZE")
                self._memory[node_id] = max(self._memory[node_id], size_bytes)
            await asyncio.sleep(0.5)

    def _judge_validity(self, nemesis: Nemesis, outcome: Outcome) -> None:
        for fault in nemesis.injected:
            if fault.error:
                outcome.errors.append(f"the cluster did not come back after {fault}")
            elif not fault.evidence:
                outcome.errors.append(f"void: {fault.kind} of {fault.target} left no trace")
        ok = sum(call.is_ok for call in self.history)
        least = LEAST_OK_SHARE * len(self.history) if self._judges_share else LEAST_OK_CALLS
        if ok < least:
            outcome.errors.append(f"void: only {ok} of {len(self.history)} calls succeeded")
        if not nemesis.injected:
            outcome.errors.append("void: no fault was injected")

    async def _settle(self, listeners: Sequence[Listener]) -> FinalState:
        """Waits until all peers and listeners are up to date; returns each peer's state."""
        await self.cluster.aio.heal()
        await self.cluster.aio.wait_applied_equal(PATIENCE_S)
        final = await read_final_state(self.cluster)
        newest = max((events[-1][0] for events in final.events.values() if events), default=0)
        for listener in listeners:
            await listener.catch_up(newest)
            received = listener.received
            received.events = [event for event in received.events if event[0] <= newest]
        final.cut_events(newest)
        return final

    def _end_peers(self) -> dict[str, int]:
        """Stops all peers with SIGTERM, then reads the log from their disks."""
        exits = {}
        for node_id in self.cluster.node_ids:
            exits[node_id] = self.cluster.terminate(node_id)
            self._keep_log(node_id)
        self.record.settle()
        return exits

    def _checks(
        self,
        nemesis: Nemesis,
        listeners: Sequence[Listener],
        final: FinalState,
        initial: tuple[int, int],
        exits: Mapping[str, int],
    ) -> list[Check]:
        history, record = self.history, self.record
        tasks = next(iter(final.tasks.values()))
        replayed = replay(record, final.hash_index) if record.is_complete else None
        logs = self._logs()
        checks = [
            check_log(record, final.hashes, replayed.state_hash.hex() if replayed else ""),
            check_real_time(history),
            check_places(history, record),
            check_linearizable(history, initial),
            check_settings(history),
            check_durable(history, final.tasks),
            check_once(history, [task for task in tasks if not task.task_type.startswith(PREFIX)]),
            self._controls,
            check_intervals(tasks),
            check_tokens(history),
            check_merged(history, record),
            check_streams([one.received for one in listeners], final.events, final.operational),
            check_metrics(history.of("publish_metrics"), final.students),
            check_availability(
                history, nemesis.health, self._max_gap_s if self._judges_time else inf
            ),
            check_hygiene(logs, self._open_files, self._memory),
        ]
        if replayed is not None:
            checks += [
                check_answers(history, replayed),
                check_reads(history, record, replayed, initial),
                check_effects(history, record, replayed),
            ]
        orderly = Check("orderly end", detail=f"exit codes {dict(exits)}")
        orderly.violations += [f"{node} ended with {code}" for node, code in exits.items() if code]
        return [*checks, orderly]

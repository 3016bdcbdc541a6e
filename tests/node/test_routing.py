"""The way of calls when leaders change, and the final error of the caller."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

import pytest
from gaia.command.v1 import command_pb2

from gaia_grpc.errors import (
    GaiaError,
    InvalidArgumentError,
    OutcomeUnknownError,
    OverloadedError,
    ResourceExhaustedError,
    UnavailableError,
)
from gaia_grpc.node import routing
from gaia_grpc.node.driver import NodeDriver
from gaia_grpc.raft.effects import RoleName
from gaia_grpc.raft.types import NodeId
from gaia_grpc.transport.api import (
    AppliedCommand,
    ForwardedCall,
    ForwardedOutcome,
    ForwardFailure,
    ReadIndexGrant,
)
from tests.support.local_cluster import (
    FAST,
    LocalCluster,
    change_setting,
    engine_of,
    read_setting,
    result_of,
    running,
    until,
)
from tests.support.memory_transport import MemoryTransport
from tests.support.patience import PATIENCE_S

COMMAND = change_setting("task.max_retries", "4", "r1")


@pytest.fixture
async def cluster(tmp_path: Path) -> AsyncIterator[LocalCluster]:
    async with running(LocalCluster(tmp_path)) as cluster:
        yield cluster


async def follower_of(cluster: LocalCluster) -> NodeDriver:
    leader = await cluster.leader()
    driver = next(driver for name, driver in cluster.drivers.items() if name != leader)
    await until(lambda: driver.status().leader_id == leader)
    return driver


def script(
    monkeypatch: pytest.MonkeyPatch, *steps: GaiaError | ForwardedOutcome
) -> list[ForwardedCall]:
    """Lets forwarded calls end with the given outcomes, in order; later ones go through."""
    left = list(steps)
    calls: list[ForwardedCall] = []
    through = MemoryTransport.forward

    async def forward(
        self: MemoryTransport, peer: NodeId, call: ForwardedCall, timeout_s: float
    ) -> ForwardedOutcome:
        calls.append(call)
        if not left:
            return await through(self, peer, call, timeout_s)
        step = left.pop(0)
        if isinstance(step, GaiaError):
            raise step
        return step

    monkeypatch.setattr(MemoryTransport, "forward", forward)
    return calls


@pytest.mark.parametrize(
    "refusal",
    [
        OverloadedError("busy", retry_after_ms=7),
        ForwardFailure("STORAGE_FULL", "full", retry_after_ms=7),
        ForwardFailure(InvalidArgumentError.reason, "too large"),
    ],
)
async def test_outcome_stays_unknown_when_a_later_attempt_is_refused(
    cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch, refusal: GaiaError | ForwardFailure
) -> None:
    """The first attempt may have been applied, so "definitely not" would be wrong."""
    follower = await follower_of(cluster)
    script(monkeypatch, OutcomeUnknownError("lost"), refusal)
    with pytest.raises(OutcomeUnknownError):
        await follower.propose(COMMAND, timeout_s=PATIENCE_S)


@pytest.mark.parametrize(
    ("failure", "error"),
    [
        (ForwardFailure("OVERLOADED", "busy", retry_after_ms=7), OverloadedError),
        (ForwardFailure("STORAGE_FULL", "full", retry_after_ms=7), ResourceExhaustedError),
    ],
)
async def test_refusal_of_the_leader_reaches_the_caller(
    cluster: LocalCluster,
    monkeypatch: pytest.MonkeyPatch,
    failure: ForwardFailure,
    error: type[GaiaError],
) -> None:
    follower = await follower_of(cluster)
    script(monkeypatch, failure)
    with pytest.raises(error) as refused:
        await follower.propose(COMMAND, timeout_s=PATIENCE_S)
    assert refused.value.retry_after_ms == 7
    assert refused.value.instance_reason == failure.reason


@pytest.mark.parametrize(
    "failure",
    [
        ForwardFailure("NOT_LEADER", "no", NodeId("n9")),
        ForwardFailure("NO_QUORUM", "no"),
        ForwardFailure("OUTCOME_UNKNOWN", "no"),
        ForwardFailure("DRAINING", "no"),
        UnavailableError("no way"),
        ReadIndexGrant(1, 1),  # type: ignore[arg-type]  # the wrong kind of outcome
    ],
)
async def test_what_may_go_better_is_tried_again(
    cluster: LocalCluster,
    monkeypatch: pytest.MonkeyPatch,
    failure: ForwardedOutcome | GaiaError,
) -> None:
    follower = await follower_of(cluster)
    calls = script(monkeypatch, failure)
    applied = await follower.propose(COMMAND, timeout_s=PATIENCE_S)
    assert result_of(applied).WhichOneof("body") == "settings"
    assert len(calls) == 2
    assert calls[1].timeout_ms <= calls[0].timeout_ms <= PATIENCE_S * 1_000


async def test_read_is_asked_again(cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch) -> None:
    follower = await follower_of(cluster)
    script(
        monkeypatch,
        ForwardFailure("NOT_LEADER", "no"),
        UnavailableError("no way"),
        AppliedCommand(1, 1, b""),  # type: ignore[arg-type]  # the wrong kind of outcome
    )
    assert await read_setting(follower, "task.max_retries") == "3"


async def test_leader_that_changes_during_an_attempt_is_tried_at_once(
    cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The change came before the pause began, and must end the pause at once."""
    monkeypatch.setattr(routing, "_PAUSE_S", 3_600.0)
    follower = await follower_of(cluster)
    through = MemoryTransport.forward
    attempts = 0

    async def forward(
        self: MemoryTransport, peer: NodeId, call: ForwardedCall, timeout_s: float
    ) -> ForwardedOutcome:
        nonlocal attempts
        attempts += 1
        if attempts == 1:
            follower._topics.touch(("node/status",))
            raise UnavailableError("that leader is gone")
        return await through(self, peer, call, timeout_s)

    monkeypatch.setattr(MemoryTransport, "forward", forward)
    await asyncio.wait_for(follower.propose(COMMAND, timeout_s=3_600), PATIENCE_S)
    assert attempts == 2


async def test_forwarded_call_is_not_forwarded_again(cluster: LocalCluster) -> None:
    follower = await follower_of(cluster)
    for command in (COMMAND, None):
        outcome = await follower.inbound.on_forward(ForwardedCall(command, 1_000))
        assert isinstance(outcome, ForwardFailure)
        assert (outcome.reason, outcome.leader_id) == ("NOT_LEADER", await cluster.leader())


@pytest.mark.parametrize(
    "command",
    [
        b"",
        b"\xff\xff",
        command_pb2.Command(principal="nobody").SerializeToString(),
        b"\xca\x3e\x02\x08\x01",  # a body with a number that no version has
    ],
)
async def test_forwarded_bytes_that_are_no_command_stay_out_of_the_log(
    cluster: LocalCluster, command: bytes
) -> None:
    """In the log they stopped every peer for good."""
    driver = cluster.drivers[await cluster.leader()]
    before = await cluster.agree()
    outcome = await driver.inbound.on_forward(ForwardedCall(command, 5_000))
    assert isinstance(outcome, ForwardFailure)
    assert outcome.reason == InvalidArgumentError.reason
    assert await cluster.agree() == before
    await driver.propose(COMMAND, timeout_s=PATIENCE_S)


@pytest.mark.parametrize("command", [COMMAND, None])
async def test_forwarded_call_ends_at_its_deadline(tmp_path: Path, command: bytes | None) -> None:
    cluster = LocalCluster(tmp_path)
    cluster.consensus = replace(FAST, election_timeout_min_ms=1_000, election_timeout_max_ms=2_000)
    async with running(cluster):
        name = await cluster.leader()
        cluster.network.isolate(NodeId(name), [NodeId(other) for other in cluster.names])
        outcome = await cluster.drivers[name].inbound.on_forward(ForwardedCall(command, 500))
        assert isinstance(outcome, ForwardFailure)
        assert outcome.reason == ("NO_QUORUM" if command is None else "OUTCOME_UNKNOWN")


@pytest.mark.parametrize("way", ["propose", "begin"])
async def test_entry_in_the_place_of_a_proposal_says_not_applied_and_it_is_repeated(
    tmp_path: Path, way: str
) -> None:
    """The entry of the cut-off leader is overwritten at its index. Its caller learns of that and
    tries again with the new leader. The command is applied once."""
    cluster = LocalCluster(tmp_path)
    async with running(cluster):
        old = await cluster.leader()
        await cluster.agree()
        driver = cluster.drivers[old]
        cluster.network.isolate(NodeId(old), [NodeId(other) for other in cluster.names])
        admitted = engine_of(driver).stats.admitted
        mine = change_setting("task.max_retries", "7", "mine")
        writing = asyncio.ensure_future(getattr(driver, way)(mine, timeout_s=PATIENCE_S))
        forwarded = asyncio.create_task(driver.inbound.on_forward(ForwardedCall(mine, 20_000)))
        await until(lambda: engine_of(driver).stats.admitted == admitted + 2)
        others = [each for each in cluster.names if each != old]
        await until(
            lambda: any(
                cluster.drivers[each].status().role is RoleName.LEADER
                and cluster.drivers[each].status().writable
                for each in others
            )
        )
        await cluster.drivers[others[0]].propose(
            change_setting("task.max_retries", "8", "theirs"), timeout_s=PATIENCE_S
        )
        cluster.network.heal()
        assert result_of(await writing).settings.version == 2
        outcome = await forwarded
        assert isinstance(outcome, ForwardFailure)
        assert outcome.reason == "NOT_LEADER"
        await cluster.agree()
        assert await read_setting(driver, "task.max_retries") == "7"


async def test_command_without_a_task_ends_at_its_deadline_or_with_its_caller(cluster):
    name = await cluster.leader()
    driver = cluster.drivers[name]
    await driver.propose(COMMAND, timeout_s=PATIENCE_S)
    driver.begin(change_setting("task.max_retries", "9", "left"), timeout_s=PATIENCE_S).cancel()
    await driver.propose(COMMAND, timeout_s=PATIENCE_S)
    assert await read_setting(driver, "task.max_retries") == "4"
    cluster.isolate(name)
    with pytest.raises(OutcomeUnknownError):
        await driver.begin(change_setting("task.max_retries", "5", "late"), timeout_s=0.1)


# --- handing over -------------------------------------------------------------------------------


async def test_nobody_to_hand_over_to_takes_no_time(
    cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    name = await cluster.leader()
    driver = cluster.drivers[name]
    tried: list[str] = []

    async def transfer(self: NodeDriver, to_node_id: str, *, timeout_s: float) -> None:
        tried.append(to_node_id)

    monkeypatch.setattr(NodeDriver, "transfer_leadership", transfer)
    for other in cluster.names:
        if other != name:
            await cluster.crash(other)
            driver.inbound.on_stream_broken(NodeId(other))
    await driver.hand_over()
    assert tried == []


async def test_handing_over_is_tried_once(
    cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The server hands over before it drains, and the driver's own stop must not do it again."""
    name = await cluster.leader()
    tried: list[str] = []

    async def transfer(self: NodeDriver, to_node_id: str, *, timeout_s: float) -> None:
        tried.append(to_node_id)
        raise UnavailableError("not in time")

    monkeypatch.setattr(NodeDriver, "transfer_leadership", transfer)
    await cluster.drivers[name].hand_over()
    await cluster.drivers[name].stop()
    assert len(tried) == 1


async def test_transfer_to_a_peer_that_breaks_off_ends_at_once(tmp_path: Path) -> None:
    cluster = LocalCluster(tmp_path)
    # The core gives a transfer up after an election timeout, which does not pass here.
    cluster.consensus = replace(
        FAST, election_timeout_min_ms=3_600_000, election_timeout_max_ms=3_601_000
    )
    async with running(cluster):
        name = await cluster.leader()
        target = next(each for each in cluster.names if each != name)
        driver = cluster.drivers[name]
        await cluster.crash(target)
        moving = asyncio.create_task(driver.transfer_leadership(target, timeout_s=3_600))
        await until(lambda: engine_of(driver).core.transfer_to == target)
        driver.inbound.on_stream_broken(NodeId(target))
        with pytest.raises(UnavailableError):
            await asyncio.wait_for(moving, PATIENCE_S)
        assert driver.status().role is RoleName.LEADER


async def test_transfer_ends_when_the_leader_steps_down(cluster: LocalCluster) -> None:
    name = await cluster.leader()
    target = next(each for each in cluster.names if each != name)
    cluster.network.isolate(NodeId(name), [NodeId(other) for other in cluster.names])
    with pytest.raises(UnavailableError):
        await asyncio.wait_for(
            cluster.drivers[name].transfer_leadership(target, timeout_s=3_600), PATIENCE_S
        )


async def test_transfer_ends_when_the_core_gives_it_up(cluster: LocalCluster) -> None:
    """The target is cut off from the leader, which keeps its quorum and leads on."""
    name = await cluster.leader()
    target = next(each for each in cluster.names if each != name)
    cluster.network.cut(NodeId(name), NodeId(target))
    cluster.network.cut(NodeId(target), NodeId(name))
    driver = cluster.drivers[name]
    with pytest.raises(UnavailableError):
        await asyncio.wait_for(driver.transfer_leadership(target, timeout_s=3_600), PATIENCE_S)
    cluster.network.heal()
    applied = await driver.propose(COMMAND, timeout_s=PATIENCE_S)
    assert result_of(applied).WhichOneof("body") == "settings"


@pytest.mark.parametrize("kind", ["command", "read"])
async def test_a_silent_leader_is_not_waited_for_once_another_one_leads(
    cluster: LocalCluster, monkeypatch: pytest.MonkeyPatch, kind: str
) -> None:
    """A paused process keeps its connections, so only the change of leader shows the problem."""
    driver = await follower_of(cluster)
    silent = NodeId(driver.status().leader_id)
    asked = asyncio.Event()
    through = MemoryTransport.forward

    async def forward(
        self: MemoryTransport, peer: NodeId, call: ForwardedCall, timeout_s: float
    ) -> ForwardedOutcome:
        if peer == silent:
            asked.set()
            await asyncio.Event().wait()
        return await through(self, peer, call, timeout_s)

    monkeypatch.setattr(MemoryTransport, "forward", forward)
    waiting: asyncio.Task[object] = asyncio.create_task(
        driver.propose(COMMAND, timeout_s=PATIENCE_S)
        if kind == "command"
        else read_setting(driver, "task.max_retries")
    )
    await asked.wait()
    other = next(name for name in cluster.names if name not in (silent, driver.status().node_id))
    async with asyncio.timeout(PATIENCE_S):
        # A transfer is given up after one election timeout (thesis 3.10), so this repeats it.
        while driver.status().leader_id != other:
            with suppress(GaiaError):
                await cluster.drivers[silent].transfer_leadership(other, timeout_s=2.0)
            await asyncio.sleep(0)
        await waiting


async def test_calls_without_a_leader_do_not_look_for_one_again_and_again(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A thousand of them kept two overloaded peers from electing one."""
    async with running(LocalCluster(tmp_path)) as cluster:
        leader = await cluster.leader()
        left, other = (name for name in cluster.names if name != leader)
        await cluster.crash(other)
        await cluster.crash(leader)
        driver = cluster.drivers[left]
        await until(lambda: not driver.status().leader_id)
        pauses_s: list[float] = []

        async def note(topic: str, version: int, timeout_s: float) -> int:
            pauses_s.append(timeout_s)
            raise LookupError

        monkeypatch.setattr(driver._topics, "wait", note)
        with pytest.raises(LookupError):
            await driver.propose(COMMAND, timeout_s=PATIENCE_S)
        assert pauses_s == [1.0]

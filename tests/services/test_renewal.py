"""What peers do for a worker: register again, extend claims, fail what is over budget."""

import asyncio

import pytest
from gaia.command.v1 import command_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from tests.support.served_peer import TIMEOUT_S, failure_of

pytestmark = pytest.mark.twin_only


async def call(peer, method, **fields):
    stub, module = peer.tasks, task_pb2
    if not hasattr(stub, method):
        stub, module = peer.sessions, session_pb2
    request = getattr(module, f"{method}Request")(**fields)
    return await getattr(stub, method)(request, timeout=TIMEOUT_S)


async def beat(peer, session, **fields):
    return (await call(peer, "Heartbeat", session_id=session.session_id, **fields)).session


async def hold(peer, session, count=1):
    await call(peer, "BatchEnqueueTasks", tasks=[{"task_type": "essay"}] * count)
    return (await call(peer, "ClaimTasks", session_id=session.session_id, max_tasks=count)).tasks


async def now(peer, task):
    return (await call(peer, "GetTask", task_id=task.task_id)).task


async def test_a_failed_session_is_registered_again_once_and_as_it_was(peer):
    described = {"specialty": "math", "provider": "p", "tier": session_pb2.TIER_MANAGER}
    bounds = {"limit": "shared", "estimate": {"cost_micros": 5}, "max_concurrent_tasks": 3}
    session = await peer.register(labels=[{"key": "a", "value": "b"}], **described, **bounds)
    [lost] = await hold(peer, session)
    await peer.node.let_pass(31_000)
    tokens = [lost.claim_token]
    assert (await failure_of(beat(peer, session, claim_tokens=tokens))).reason == "SESSION_FAILED"
    copies = [beat(peer, session, register_again=True, claim_tokens=tokens) for _ in range(3)]
    session.incarnation += 1
    for again in await asyncio.gather(*copies):
        session.register_time.CopyFrom(again.register_time)
        session.last_heartbeat_time.CopyFrom(again.last_heartbeat_time)
        assert again == session


async def test_a_late_heartbeat_brings_back_no_removed_session(peer):
    session = await peer.register()
    await call(peer, "DeregisterSession", session_id=session.session_id)
    assert (await failure_of(beat(peer, session, register_again=True))).code.name == "NOT_FOUND"


async def test_a_session_that_is_removed_while_it_registers_again_stays_removed(peer, monkeypatch):
    session, propose = await peer.register(), peer.node._propose

    async def remove_first(command, timeout_s):
        if command_pb2.Command.FromString(command).HasField("register_session"):
            await call(peer, "DeregisterSession", session_id=session.session_id)
        return await propose(command, timeout_s)

    await peer.node.let_pass(31_000)
    monkeypatch.setattr(peer.node, "_propose", remove_first)
    assert (await failure_of(beat(peer, session, register_again=True))).code.name == "NOT_FOUND"
    assert not (await call(peer, "ListSessions")).sessions


async def test_a_taken_name_needs_a_new_request_id_after_the_wait(peer):
    await peer.register("w")
    for _ in range(2):
        refusal = await failure_of(call(peer, "RegisterSession", name="w", request_id="a"))
        assert refusal.reason == "NAME_TAKEN"
        await peer.node.let_pass(refusal.retry_after_ms)
    assert (await call(peer, "RegisterSession", name="w", request_id="b")).session.incarnation == 2


async def test_only_named_claims_of_the_session_are_extended_and_only_when_due(serve):
    async with serve({"task.claim_timeout": "90s"}) as peer:
        session, other = await peer.register(max_concurrent_tasks=120), await peer.register("other")
        forgotten, *running = await hold(peer, session, 120)
        [foreign], last = await hold(peer, other), running[-1]
        claim = {"task_id": last.task_id, "claim_token": last.claim_token}
        saved = {"progress": 0.25, "checkpoint": b"page 3"}
        await call(peer, "ExtendClaim", session_id=session.session_id, **claim, **saved)
        tokens = [task.claim_token for task in (*running, foreign)]
        for _ in range(5):
            await peer.node.let_pass(20_000)
            await beat(peer, other)
            session = await beat(peer, session, claim_tokens=tokens)
        assert session.claimed_tasks == len(running)
        assert [(await now(peer, each)).retry_count for each in (forgotten, foreign)] == [1, 1]
        last = await now(peer, last)
        assert (last.progress, last.checkpoint) == (0.25, b"page 3")
        kinds = [event.kind for event in (await now(peer, running[0])).history]
        assert task_pb2.TASK_EVENT_KIND_EXTENDED in kinds
        extensions = [each for each in peer.node.commands if each.HasField("extend_claim")]
        assert len(extensions) == 1 + 2 * len(running)


async def test_a_heartbeat_keeps_the_progress_that_is_reported_while_it_renews(serve, monkeypatch):
    async with serve({"task.claim_timeout": "40s"}) as peer:
        session, propose = await peer.register(), peer.node._propose
        [task] = await hold(peer, session)
        claim = {"task_id": task.task_id, "claim_token": task.claim_token}

        async def report_first(command, timeout_s):
            if command_pb2.Command.FromString(command).HasField("extend_claim"):
                monkeypatch.undo()
                await call(peer, "ExtendClaim", session_id=task.claimed_by, progress=0.75, **claim)
            return await propose(command, timeout_s)

        monkeypatch.setattr(peer.node, "_propose", report_first)
        await beat(peer, session, claim_tokens=[task.claim_token])
        assert (await now(peer, task)).progress == 0.75


async def ended(peer, session, tasks, **fields):
    tokens = [task.claim_token for task in tasks]
    request = {"session_id": session.session_id, "claim_tokens": tokens, **fields}
    return list((await call(peer, "Heartbeat", **request)).ended_claim_tokens)


async def test_each_heartbeat_names_those_of_its_claims_that_have_ended(serve):
    async with serve({"task.claim_timeout": "20s"}) as peer:
        session, other = await peer.register(max_concurrent_tasks=120), await peer.register("other")
        expired, *running, cancelled = held = await hold(peer, session, 120)
        [foreign] = await hold(peer, other)
        assert await ended(peer, session, held[1:]) == []
        await call(peer, "CancelTask", task_id=cancelled.task_id)
        for _ in range(2):
            await peer.node.let_pass(11_000)
            assert await ended(peer, session, held[1:]) == [cancelled.claim_token]
        named = [foreign, cancelled, *held]
        tokens = sorted(each.claim_token for each in (expired, cancelled, foreign))
        together = (ended(peer, session, each) for each in (named, running, []))
        assert await asyncio.gather(*together) == [tokens, [], []]


async def test_each_ended_claim_is_named_once_and_in_rising_order(peer):
    session = await peer.register()
    [held] = await hold(peer, session)
    tokens = [1_024, 77, held.claim_token, 1_024, 519]
    response = await call(peer, "Heartbeat", session_id=session.session_id, claim_tokens=tokens)
    assert response.ended_claim_tokens == [77, 519, 1_024]
    assert (response.term, response.applied_index) == (3, peer.node.status().applied_index)


async def test_an_earlier_claim_of_a_task_does_not_extend_the_later_one(serve):
    async with serve({"task.claim_timeout": "20s"}) as peer:
        session = await peer.register()
        [earlier] = await hold(peer, session)
        claim = {"task_id": earlier.task_id, "claim_token": earlier.claim_token}
        await call(peer, "ReleaseTask", session_id=session.session_id, **claim)
        [later] = (await call(peer, "ClaimTasks", session_id=session.session_id)).tasks
        await peer.node.let_pass(5_000)
        assert await ended(peer, session, [earlier]) == [earlier.claim_token]
        assert (await now(peer, later)).claim_expire_time == later.claim_expire_time


async def test_all_claims_of_a_session_that_registers_again_have_ended(peer):
    session = await peer.register()
    [lost] = await hold(peer, session)
    await peer.node.let_pass(31_000)
    assert await ended(peer, session, [lost], register_again=True) == [lost.claim_token]
    await peer.node.let_pass(5_000)
    [again] = (await call(peer, "ClaimTasks", session_id=session.session_id)).tasks
    assert await ended(peer, session, [lost, again]) == [lost.claim_token]


@pytest.mark.parametrize("wait", [None, {"seconds": 1}])
async def test_a_claim_fails_what_is_over_budget_and_returns_the_rest(peer, wait):
    session = await peer.register(estimate={"cost_micros": 5}, max_concurrent_tasks=2)
    await call(peer, "PutBudget", budget={"account": "poor", "cap_micros": 1})
    tasks = [{"task_type": "essay", "account": account} for account in ("poor", "rich")]
    poor, rich = (await call(peer, "BatchEnqueueTasks", tasks=tasks)).tasks
    claim = {"session_id": session.session_id, "max_tasks": 2, "wait": wait, "request_id": "r"}
    for _ in range(2):
        claimed = await call(peer, "ClaimTasks", fail_over_budget=True, **claim)
        assert [task.task_id for task in claimed.tasks] == [rich.task_id]
    poor = await now(peer, poor)
    assert (poor.state, poor.last_error_type) == (task_pb2.TASK_STATE_FAILED, "BudgetSpent")
    assert poor.usage.cost_micros == 0


async def test_requests_whose_retry_would_go_wrong_are_refused(peer):
    session = await peer.register()
    for wrong in (
        beat(peer, session, register_again=True, incarnation=session.incarnation),
        call(peer, "ClaimTasks", session_id=session.session_id, fail_over_budget=True),
    ):
        assert (await failure_of(wrong)).code.name == "INVALID_ARGUMENT"

"""Drills of tokens and roles, on each route and in each kind of stream."""

import asyncio
import hashlib
from contextlib import AsyncExitStack, aclosing, asynccontextmanager, suppress
from functools import partial
from unittest.mock import patch

import grpc

from gaia_grpc.client import publisher
from gaia_grpc.common.credentials import make_token
from tests.sim.system.drills.running import client_drill, only_if_secure, only_in_turn, peer_drill
from tests.sim.system.faults.links import held, request_ends
from tests.sim.system.kernel import KERNEL
from tests.sim.system.security import credentials_file
from tests.sim.system.users.access import STREAM_CHECK_S
from tests.sim.system.users.metrics import buffer_of, check_window, record_moves
from tests.sim.system.users.mirrors import Records
from tests.sim.system.users.raw import RPCS, RawClient
from tests.sim.system.users.routes import alone, documented, outcome, routes_of
from tests.sim.system.users.scenario import has, listed, refused, same
from tests.sim.system.world import until

DENIED = ("PERMISSION_DENIED", "NOT_FOUND")


async def _issue(user, name, role, classroom_ids=(), **options):
    token, write = make_token(), partial(user.at, user.leader, principal_id=name)
    await write("PutPrincipal", role=f"ROLE_{role.upper()}", classroom_ids=classroom_ids)
    digest = hashlib.sha256(token.encode()).digest()
    made = await write("IssueCredential", token_sha256=digest, **options)
    return token, made.credential.credential_id


@asynccontextmanager
async def _principal(user, name, role, **options):
    """Yields its stubs, and the id of its credential."""
    token, credential_id = await _issue(user, name, role, **options)
    async with aclosing(RawClient(user.world, user.draw, token)) as raw:
        yield raw, credential_id


def _streams(name, task_id):
    return {
        "SubscribeAlerts": {"after_sequence": 0, "filter": {"classroom_id": name}},
        "WatchSessions": {"provider": name},
        "WatchTasks": {"task_id": task_id},
        "WatchOutput": {"task_id": task_id},
        "WatchClassroom": {"classroom_id": name},
        "WatchAnswers": {"classroom_id": name, "question_id": "why"},
    }


async def _refused_on_each_route(codes, raw, peer, rpc, /, **fields):
    for route in routes_of(rpc):
        found = await outcome(route, raw, peer, rpc, **fields)
        assert found in codes, f"{rpc}, {route.__name__}: {found!s:.200} instead of {codes}"


async def _end_token(user, task_id, end):
    name, peer, expires = f"{user.name}-{end}", user.follower, end == "expired"
    lock = (await user.client.locks.acquire(name, owner="first")).lock
    lifetime = {"seconds": 3} if expires else None
    async with _principal(user, name, "operator", lifetime=lifetime) as (raw, credential_id):
        call = partial(outcome, alone, raw, peer)
        session = {"session_id": (await call("RegisterSession", name=name)).session.session_id}
        requests = _streams(user.name, task_id) | {"WatchStatus": {}, "StreamCalls": {}}
        reads = (listed(raw.start(peer, rpc, **fields)) for rpc, fields in requests.items())
        streams = asyncio.gather(*(refused(grpc.aio.AioRpcError, each) for each in reads))
        waits = asyncio.gather(
            call("AcquireLock", name=name, holder="a", wait={"seconds": 11}),
            call("ClaimTasks", **session, task_types=[name], wait={"seconds": 11}),
        )
        await asyncio.sleep(3 if expires else 0.3)
        if end == "revoked":
            await user.at(peer, "RevokeCredential", principal_id=name, credential_id=credential_id)
        elif end == "deleted":
            await user.at(peer, "DeletePrincipal", principal_id=name)
        ends = await asyncio.wait_for(streams, 1.5 + STREAM_CHECK_S * expires)
        same({each.code().name for each in ends}, {"UNAUTHENTICATED"})
        await asyncio.gather(user.client.locks.release(lock), user.client.tasks.enqueue(name))
        for found in await waits:
            is_granted = getattr(found, "acquired", False) or getattr(found, "tasks", ())
            assert not is_granted, f"a wait gets a grant after its token was {end}"
        for rpc, fields in (("Heartbeat", session), ("GetStatus", {}), ("TakeSnapshot", {})):
            await _refused_on_each_route(["UNAUTHENTICATED"], raw, peer, rpc, **fields)


@client_drill
@only_in_turn(2)
@only_if_secure
async def ended_tokens(user):
    """A token ends under each kind of open stream and wait."""
    await user.client.classrooms.put(user.name)
    task_id = (await user.client.tasks.enqueue(user.name)).task.task_id
    for end in ("revoked", "deleted", "expired"):  # a change of rights would hide a missed expiry
        await _end_token(user, task_id, end)


@peer_drill
@only_in_turn(4)
@only_if_secure
async def tokens_at_lagging_peer(user):
    """It accepts a token that it does not know yet, and no write with one that was revoked."""
    name, peer = user.name, user.follower
    async with _principal(user, name, "operator") as (old, _):
        session_id = (await old.attempt(peer, "RegisterSession", 5, name=name)).session.session_id
        batch = {"student_id": name, "app_name": "a", "event_id": name}
        writes = {
            "EnqueueTask": {"task_type": name, "request_id": name},
            "AcquireLock": {"name": name, "holder": "a"},
            "Heartbeat": {"session_id": session_id},
            "PublishMetrics": {"batches": [batch | {"metrics": [{"metric_type": "move"}]}]},
            "RemovePeer": {"node_id": "nobody"},
            "TransferLeadership": {"node_id": "nobody"},
            "ListTasks": {"task_type": name},
        }
        ways = [(route, rpc) for rpc in writes for route in routes_of(rpc)]
        async with AsyncExitStack() as stack:
            with held(request_ends(user.leader, peer)):
                await user.at(user.leader, "DeletePrincipal", principal_id=name)
                new, _ = await stack.enter_async_context(_principal(user, f"{name}-b", "worker"))
                calls = asyncio.gather(
                    new.attempt(peer, "GetLock", 20, name=name),
                    *(outcome(route, old, peer, rpc, **writes[rpc]) for route, rpc in ways),
                )
                await asyncio.sleep(0.15)
            for way, found in zip(ways, (await calls)[1:], strict=True):
                same((way, found), (way, "UNAUTHENTICATED"))


@peer_drill
@only_in_turn(0)
@only_if_secure
async def roles_on_each_route(user):
    """A worker can't use another's claim, make the calls of other roles, or exceed its rate."""
    name, peer, session = user.name, user.follower, {"session_id": await user.new_session()}
    await user.client.tasks.enqueue(name)
    [task] = await user.claim(**session)
    claim = session | {"task_id": task.task_id, "claim_token": task.claim_token}
    async with _principal(user, name, "worker") as (raw, _):
        denied = partial(_refused_on_each_route, DENIED, raw, peer)
        await asyncio.gather(
            *(denied(rpc, **session) for rpc in ("Heartbeat", "ClaimTasks")),
            *(denied(rpc, **claim) for rpc in ("CompleteTask", "ExtendClaim", "ReleaseTask")),
            *(denied(rpc) for rpc in ("PublishMetrics", "PutLimit", "ListAlerts")),
        )
        for rpc, method in RPCS.items():
            if method.server_streaming and "worker" not in documented("Roles")[rpc]:
                error = await refused(grpc.aio.AioRpcError, raw.start(peer, rpc, 5).read())
                same((rpc, error.code().name), (rpc, "PERMISSION_DENIED"))
    async with user.settings({"access.principal_calls": "1"}):
        for route in routes_of("Heartbeat"):
            async with _principal(user, name + route.__name__, "worker") as (raw, _):
                beat = partial(outcome, route, raw, user.leader, "Heartbeat", **session)
                began_s, found = KERNEL.now, [await beat()]
                found += await asyncio.gather(*(beat() for _ in range(12)))
                served = sum(each in DENIED for each in found)
                assert 0 < served <= 11 + KERNEL.now - began_s, f"{served} calls are served"


@client_drill
@only_in_turn(2)
@only_if_secure
@patch.object(publisher, "DENIED_PAUSE_S", 1)  # the real pause would take much CPU time
async def refused_buffer(user):
    """It keeps its metrics while its student is not on the roster, or its token is revoked."""
    name, store = user.name, partial(credentials_file, user.world, user.name)
    (old, credential_id), (new, _) = [await _issue(user, name, "app", [name]) for _ in range(2)]
    await user.client.classrooms.put(name, student_ids=[f"{name}-b"])
    async with user.connect(credentials=store(old)) as client, buffer_of(user, client) as buffer:
        values = record_moves(user, buffer, 2)
        await asyncio.sleep(2)
        has(buffer.counters, acknowledged=0)
        await user.client.classrooms.change(name, add_student_ids=[name])
        await until(lambda: not buffer.counters.pending)
        await user.raw.call("RevokeCredential", principal_id=name, credential_id=credential_id)
        values += record_moves(user, buffer, 2)
        await asyncio.sleep(2)
        store(new)
        await until(lambda: not buffer.counters.pending)
    await check_window(user, values)


async def _shown(raw, peer, rpc, fields):
    """Returns the text of all that a call or the beginning of a stream shows."""
    if not RPCS[rpc].server_streaming:
        return str([await outcome(at, raw, peer, rpc, **fields) for at in routes_of(rpc)])
    text = ""
    with suppress(grpc.aio.AioRpcError):
        async for message in raw.start(peer, rpc, 0.4, **fields):
            text += str(message)
    return text


@peer_drill
@only_in_turn(2)
@only_if_secure
async def strangers(user):
    """Other teachers and workers see no student, also after an operator has read the same."""
    name, peer, records = user.name, user.follower, Records(user)
    await records.create()
    await records.add(1)
    [secret] = records.expected["board"]
    room, student = {"classroom_id": name}, {"student_id": secret}
    requests = _streams(name, records.task.task_id) | {
        "ListAlerts": {"filter": room},
        "ExportStudentData": student,
        **dict.fromkeys(("ListAnswers", "ListQuestions", "ListAggregates"), room),
        **dict.fromkeys(("GetClassroom", "GetJoin"), room),
    }
    del requests["WatchTasks"]

    async def showing(raw):
        texts = await asyncio.gather(*(_shown(raw, peer, *each) for each in requests.items()))
        return [rpc for rpc, text in zip(requests, texts, strict=True) if secret in text]

    same(await showing(user.raw), list(requests))
    async with _principal(user, name, "teacher") as (raw, _):
        same(await showing(raw), [])
    async with _principal(user, f"{name}-b", "worker") as (raw, _):
        same(await showing(raw), ["WatchSessions", "WatchOutput"])

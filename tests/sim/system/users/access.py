"""Scenarios of a secure cluster: roles, ownership, and the ways in which a token ends."""

import asyncio
import hashlib
from contextlib import aclosing, asynccontextmanager, suppress
from functools import partial

from gaia.access.v1 import access_pb2

from gaia_grpc import errors
from gaia_grpc.common.credentials import make_token
from gaia_grpc.services.access.guard import LOOK_TIMEOUT_S
from tests.sim.system.kernel import KERNEL
from tests.sim.system.security import credentials_file
from tests.sim.system.users.raw import TRANSIENT, RawClient
from tests.sim.system.users.routes import documented
from tests.sim.system.users.scenario import has, listed, refused, same, secure_scenario

STREAM_CHECK_S = 5
"""A peer checks so often whether the token of an open stream has expired."""


async def _write(user, rpc, **fields):
    request_id = user.draw.randbytes(8).hex()
    return await user.raw.call(rpc, principal_id=user.name, request_id=request_id, **fields)


async def _issue(user, **fields):
    token = make_token()
    digest = hashlib.sha256(token.encode()).digest()
    return token, (await _write(user, "IssueCredential", token_sha256=digest, **fields)).credential


@asynccontextmanager
async def _principal(user, role, **fields):
    await _write(user, "PutPrincipal", role=f"ROLE_{role.upper()}", **fields)
    async with aclosing(RawClient(user.world, user.draw, (await _issue(user))[0])) as raw:
        yield raw


@secure_scenario
async def roles(user):
    role = user.draw.choice(("app", "teacher", "worker", "reader"))
    unary = [rpc for rpc, kind in documented("Kind").items() if kind == "unary"]
    forbidden = [rpc for rpc in unary if role not in documented("Roles")[rpc]]
    async with _principal(user, role, all_classrooms=role == "app") as raw:
        has((await raw.call("GetPrincipal")).principal, principal_id=user.name)
        for rpc in user.draw.sample(forbidden, 4 if user.world.plan.is_slow else 20):
            has(await refused(errors.PermissionDeniedError, raw.call(rpc)), instance_reason="ROLE")
        await _check_audit(user)
        if role != "worker":
            path = credentials_file(user.world, user.name, (await _issue(user))[0])
            async with user.connect(credentials=path) as client:
                calls = [client.tasks.enqueue(user.name) for _ in range(2)]
                await asyncio.gather(*(refused(errors.PermissionDeniedError, at) for at in calls))
        if role == "reader":
            task = (await user.client.tasks.enqueue(user.name, b"private")).task
            has((await raw.call("GetTask", task_id=task.task_id)).task, payload=b"")


async def _check_audit(user):
    await asyncio.sleep(1.2)  # the newest events may be missing for a second
    with suppress(*TRANSIENT):
        read = partial(user.raw.attempt, principal_id=user.name)
        pages = [
            await read(peer, "ListAuditEvents", 5) for peer in user.world.peers if user.is_quiet
        ]
        if user.is_quiet:
            assert any(at.code == "PERMISSION_DENIED" for page in pages for at in page.events)
            user.count("audited refusals")


@secure_scenario
async def ownership(user):
    name, denied = user.name, (errors.PermissionDeniedError, errors.NotFoundError)
    async with _principal(user, "worker") as raw:
        request = {"task_type": name, "request_id": name, "idempotency_key": name}
        own, other = [(await each.call("EnqueueTask", **request)).task for each in (raw, user.raw)]
        assert own.task_id != other.task_id, "two principals share their ids or keys"
        async with user.session() as session_id:
            for rpc in ("Heartbeat", "ClaimTasks", "DeregisterSession"):
                await refused(denied, raw.call(rpc, session_id=session_id))


@secure_scenario
async def teachers_sight(user):
    name, client, other = user.name, user.client, f"{user.name}-other"
    with user.same_day():
        for each in (other, name):
            await client.classrooms.put(each, teacher_ids=[each], student_ids=[each])
            buffer = client.metrics.buffer(student_id=each, app_name="math", classroom_id=each)
            buffer.record("help")
            await buffer.close(timeout=300)
        async with _principal(user, "teacher") as raw:
            same([each.student_id for each in (await raw.call("ListAlerts")).alerts], [name])
            same([at.classroom_id for at in (await raw.call("ListClassrooms")).classrooms], [name])
            read = raw.call("GetAggregate", student_id=other, app_name="math")
            await refused((errors.PermissionDeniedError, errors.NotFoundError), read)
        path = credentials_file(user.world, name, (await _issue(user))[0])
        async with (
            user.connect(credentials=path) as own,
            own.alerts.listen(after_sequence=0) as told,
        ):
            with user.soon("alert event"):
                has((await told.next()).alert, student_id=name)


@secure_scenario
async def ended_token(user):
    name, world, draw = user.name, user.world, user.draw
    end, valid_until_s = draw.choice(("expired", "revoked", "deleted")), KERNEL.now + 2
    await _write(user, "PutPrincipal", role=access_pb2.ROLE_WORKER)
    token, credential = await _issue(user, lifetime={"seconds": 2} if end == "expired" else None)
    raw = RawClient(world, draw, token, peer_waits_s=LOOK_TIMEOUT_S)
    path = credentials_file(world, name, token)

    async def watch():
        async with client.tasks.watch(task_type=name) as changes:
            await listed(changes)

    async with user.connect(credentials=path) as client, aclosing(raw):
        watching = asyncio.create_task(refused(errors.UnauthenticatedError, watch()))
        with user.without_skip():
            try:
                await asyncio.gather(client.tasks.enqueue(name), raw.call("GetStatus"))
            except errors.UnauthenticatedError:
                same(end, "expired")
                user.not_before(valid_until_s)
        await user.pause(1)
        if end == "revoked":
            await _write(user, "RevokeCredential", credential_id=credential.credential_id)
        elif end == "deleted":
            await _write(user, "DeletePrincipal")
        else:
            await _outlive(user, credential.expire_time.ToMilliseconds())
        calls = [raw.call(rpc, task_type=name) for rpc in ("ListTasks", "EnqueueTask")]
        calls.append(client.tasks.enqueue(name))
        await asyncio.gather(*(refused(errors.UnauthenticatedError, each) for each in calls))
        with user.soon("stream ends with its token", STREAM_CHECK_S * (end == "expired")):
            await watching
    user.count(f"{end} tokens")


async def _outlive(user, at_ms):
    """Returns once a write has a later log time."""
    while True:
        await asyncio.sleep(1.1)
        if (await user.client.tasks.enqueue(user.name)).task.create_time.ToMilliseconds() > at_ms:
            return


@secure_scenario
async def rotated_token(user):
    """A running program takes the new token from its file."""
    name, world = user.name, user.world
    await _write(user, "PutPrincipal", role=access_pb2.ROLE_WORKER)
    old, _ = await _issue(user)
    async with user.connect(credentials=credentials_file(world, name, old)) as client:
        await client.tasks.enqueue(name)
        new, credential = await _issue(user, retire_others={"seconds": 1})
        credentials_file(world, name, new)
        await _outlive(user, credential.create_time.ToMilliseconds() + 1_000)
        await client.tasks.enqueue(name)
    async with aclosing(RawClient(world, user.draw, old)) as raw:
        await refused(errors.UnauthenticatedError, raw.call("ListTasks"))

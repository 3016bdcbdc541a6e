"""Whatever compares, hashes or filters by a field tells two values of it apart.

A new field is tested by itself. tests/state/tasks/test_every_field.py follows those of a new task.
"""

from contextlib import suppress

import pytest
from gaia.metrics.v1.metrics_pb2 import MetricBatch
from gaia.task.v1.task_pb2 import Schedule

from gaia_grpc.errors import NotFoundError
from gaia_grpc.services.port.error_table import CallFailed
from gaia_grpc.services.registry import METHODS
from gaia_grpc.state.base import page_tokens
from gaia_grpc.state.base.refusal import Refused
from gaia_grpc.state.spanning import schedules
from gaia_grpc.state.windows.packing import pack_batch
from tests.services.test_lost_quorum import PATHS, running_peer
from tests.support.field_values import filled, paths_of, two_of
from tests.support.virtual_time import in_virtual_time

REQUESTS = {name: METHODS[path].request for name, path in PATHS.items()}
MAY_DIFFER_IN_A_RETRY = {
    "AcquireLock": {"wait"},
    "ClaimTasks": {"wait", "incarnation", "fail_over_budget"},
    "EnqueueTask": {"headers", "origin_task_id"},
    "BatchEnqueueTasks": {"headers", "origin_task_id"},
    # The peer ignores these.
    "PutTaskPolicy": {"update_time", "pause"},
    "PutLimit": {"status"},
    "PutBudget": {"status"},
    "PutSchedule": {"status"},
}
WITHOUT_OUTCOME = {"ExtendClaim": "checkpoint_offset", "BulkUpdateTasks": "dry_run"}
"""With this field, the call is safe to repeat, and its request_id is not used."""


def having(field):
    return [name for name, kind in REQUESTS.items() if field in kind.DESCRIPTOR.fields_by_name]


def within(kind, *names):
    """Returns the paths that lead through or to a field with one of these names."""
    return {path for path in paths_of(kind.DESCRIPTOR) if {*path.split(".")} & {*names}}


def not_told_apart(message, read):
    """Returns the paths whose two values give the same result."""
    pairs = {path: map(read, two_of(message, path)) for path in paths_of(message.DESCRIPTOR)}
    return {path for path, (one, other) in pairs.items() if one == other}


@pytest.mark.parametrize("name", having("request_id"))
@in_virtual_time
async def test_a_request_id_with_another_value_in_any_field_is_no_retry(name):
    async def refuse(*_):
        raise NotFoundError("only the command is of interest")

    async def digest_of(request):
        with suppress(CallFailed):
            await peer.call(name, **{field.name: value for field, value in request.ListFields()})
        return peer.node.commands.pop().request_digest

    kind, same = REQUESTS[name], set()
    request = filled(kind)
    if left_out := WITHOUT_OUTCOME.get(name):
        request.ClearField(left_out)
    async with running_peer() as peer:
        peer.node.commands.clear()
        # Few requests are valid with all their fields set.
        peer.services._ingress._validator.check, peer.node._propose = bool, refuse
        for path in sorted({*paths_of(kind.DESCRIPTOR)} - {left_out, "request_id"}):
            one, other = two_of(request, path)
            if await digest_of(one) == await digest_of(other):
                same.add(path)
    assert same == within(kind, *MAY_DIFFER_IN_A_RETRY.get(name, ()))


@pytest.mark.parametrize("name", having("page_token"))
def test_a_page_token_is_refused_with_another_value_in_any_filter(name):
    kind, accepted = REQUESTS[name], set()
    for path in paths_of(kind.DESCRIPTOR):
        one, other = two_of(filled(kind), path)
        with suppress(Refused):
            page_tokens.decode(other, page_tokens.encode(one, "key"))
            accepted.add(path)
    assert accepted == within(kind, "page_size", "page_token", "consistency")


def test_a_batch_of_metrics_with_another_value_in_any_field_is_no_repetition():
    def digest_of(batch):
        return pack_batch(batch, max_future_ms=60_000).batch.content_digest

    identity = {"source_id", "source_epoch", "sequence", "event_id", "account_id"}
    same = not_told_apart(filled(MetricBatch), digest_of)
    assert same == {*identity, "sent_at_ms", "spooled"}


def test_a_schedule_with_another_value_in_any_field_is_another_schedule():
    assert not_told_apart(filled(Schedule), schedules._digest) == within(Schedule, "name", "status")


# --- filters

TASK_FILTERS = ("task_type", "affinity", "account", "fair_key", "student_id", "idempotency_key")
"""A new task has these fields, and the request of a list has the same."""
FILTERS_WITH_A_HISTORY = (
    *("state", "claimed_by", "error_type", "task_id", "parent_task_id", "cancel_id"),
    *("older_than", "newer_than"),
)
NO_FILTERS = {
    *("page_size", "page_token", "consistency", "after_index", "cluster_id", "interval_ms"),
    *("with_result", "with_results", "newest_first", "best_match", "max_unread_messages"),
}
NO_EQUALITIES = {"after_task_id", "changed_since", "signal"}
"""These choose another order, index or kind of list, and have their own tests."""


def filters_of(*names):
    for name in names:
        kind = REQUESTS[name].DESCRIPTOR
        fields = kind.fields_by_name
        fields = fields["filter"].message_type.fields_by_name if "filter" in fields else fields
        yield from ((name, each) for each in fields if each not in NO_FILTERS | NO_EQUALITIES)


async def claim(peer, task_type):
    session = (await peer.call("RegisterSession", name=task_type)).session
    found = await peer.call("ClaimTasks", session_id=session.session_id, task_types=[task_type])
    [task] = found.tasks
    return {"task_id": task.task_id, "claim_token": task.claim_token, "session_id": task.claimed_by}


async def task_with(peer, field, text):
    """Makes a task; returns its id, and the value of a filter that finds it and not the other."""
    is_first = text == "x"
    fields = {"task_type": text} | ({field: text} if field in TASK_FILTERS else {})
    if field in TASK_FILTERS and field != "task_type":
        fields["task_type"] = "grade"
    task_id = (await peer.call("EnqueueTask", **fields)).task.task_id
    match field:
        case "state":
            held = await claim(peer, text)
            end = ("CompleteTask", {}) if is_first else ("FailTask", {"permanent": True})
            return task_id, (await peer.call(end[0], **held, **end[1])).task.state
        case "claimed_by":
            return task_id, (await claim(peer, text))["session_id"]
        case "error_type":
            await peer.call("FailTask", **await claim(peer, text), error_type=text)
        case "task_id":
            return task_id, task_id
        case "parent_task_id":
            child = {"task_type": "part", "idempotency_key": "k"}
            await peer.call("EnqueueChildTasks", **await claim(peer, text), tasks=[child])
            return (await peer.call("ListTasks")).tasks[-1].task_id, task_id
        case "cancel_id":
            done = await peer.call(
                "BulkUpdateTasks", action="BULK_ACTION_CANCEL", filter={"task_type": text}
            )
            return task_id, done.cancel_id
    return task_id, text


async def tasks_found(peer, name, wanted):
    if name == "ListTasks":
        return [task.task_id for task in (await peer.call(name, **wanted)).tasks]
    if name == "WatchTasks":
        return [task.task_id for each in await picture(peer, name, wanted) for task in each.tasks]
    ended = {"state", "cancel_id"} & {*wanted}
    action = "BULK_ACTION_DELETE" if ended else "BULK_ACTION_CANCEL"
    found = await peer.call(name, action=action, filter=wanted, dry_run=True)
    return [task.task_id for task in found.examples]


async def picture(peer, name, wanted):
    """Returns the first messages of a watch."""
    peer.sent.clear()
    watch = peer.call(name, **wanted)
    await peer.stay(0.1, writable=True)
    watch.cancel()
    return peer.sent


@pytest.mark.parametrize(
    ("name", "field"), list(filters_of("ListTasks", "WatchTasks", "BulkUpdateTasks"))
)
@in_virtual_time
async def test_each_value_of_a_filter_finds_its_own_tasks(name, field):
    assert field in (*TASK_FILTERS, *FILTERS_WITH_A_HISTORY), "make its tasks in `task_with`"
    async with running_peer() as peer:
        made = []
        for text in "xy":
            made.append(await task_with(peer, field, text))
            peer.node.advance(4_000)
        (old, one), (new, other) = made
        cases = {
            "older_than": [({"seconds": 2}, [old, new]), ({"seconds": 6}, [old])],
            "newer_than": [({"seconds": 6}, [new]), ({"seconds": 9}, [old, new])],
        }
        for value, expected in cases.get(field, [(one, [old]), (other, [new])]):
            assert await tasks_found(peer, name, {field: value}) == expected


@pytest.mark.parametrize(("name", "field"), list(filters_of("ListSessions", "WatchSessions")))
@in_virtual_time
async def test_each_value_of_a_filter_finds_its_own_sessions(name, field):
    kind = REQUESTS[name]
    for path in sorted(within(kind, field)):
        async with running_peer() as peer:
            wanted = [{field: getattr(each, field)} for each in two_of(kind(), path)]
            if field == "labels":
                label = kind(labels=[{"key": "x", "value": "x"}])
                wanted = [{field: each.labels} for each in two_of(label, path)]
            for number, fields in enumerate(wanted):
                own = {} if field == "health" else fields
                await peer.call("RegisterSession", name=f"w{number}", **own)
                peer.node.advance(16_000)
            if field == "health":
                wanted = [{field: "HEALTH_FAILED"}, {field: "HEALTH_DEGRADED"}]
            for number, fields in enumerate(wanted):
                is_list = name == "ListSessions"
                found = (
                    [await peer.call(name, **fields)]
                    if is_list
                    else await picture(peer, name, fields)
                )
                assert [at.name for each in found for at in each.sessions] == [f"w{number}"]

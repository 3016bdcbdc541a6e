"""Tasks and results that are written as bytes equal what protobuf writes."""

import random

import pytest
from gaia.command.v1.command_pb2 import CommandResult, Refusal, TaskSpec
from gaia.task.v1 import task_pb2

from gaia_grpc.state.limits.usage import NOTHING, Amount
from gaia_grpc.state.requests.task_texts import tasks_with_text
from gaia_grpc.state.tasks.codec import decode_task, encode_task
from gaia_grpc.state.tasks.encoding import (
    encode_completions,
    encode_headers,
    encode_refused_completion,
)
from gaia_grpc.state.tasks.optional_fields import TaskExtra
from gaia_grpc.state.tasks.planned import Planned
from gaia_grpc.state.tasks.record import CLAIMED, OPEN_STATES, RareFields, Share, Task, task_id_of
from tests.state.harness import START_MS, Log
from tests.state.snapshot_checks import merged_calls, restored, whole

SET_BY_QUERIES = {
    "result",
    "history",
    "traceback",
    "pause",
    "hold_reason",
    "outcome_used",
    "total_cost_micros",
    "unread_messages",
}
"""Only protobuf writes these. Any other field of `Task` must be in `random_task`."""
ONLY_GRANTED = {
    "payload",
    "checkpoint",
    "headers",
    "kept_output_bytes",
    "max_output_bytes",
    "checks_awaited_key",
}
EDGES = (1, 127, 128, 2_047, 2_048, 16_383, 16_384)


def time(time_ms):
    return {"seconds": time_ms // 1_000, "nanos": time_ms % 1_000 * 1_000_000}


def text(draw):
    return draw.choice("xé🙂") * draw.choice(EDGES) if draw.random() < 0.3 else ""


def count(draw):
    return draw.choice((0, 0, 0, *EDGES))


def random_task(store, draw, number):
    """Returns a task, and the fields of the message that its holder gets."""
    task = Task(number, "", b"", "", 0, 0, 0)
    fields = {
        **{name: text(draw) for name in ("task_type", "affinity", "last_error", "school_id")},
        **{name: text(draw).encode() for name in ("payload", "checkpoint")},
        **{name: count(draw) for name in ("retry_count", "max_retries", "kept_output_bytes")},
        "priority": draw.choice((-1_000, 0, 1_000)),
        "state": draw.choice((CLAIMED, *task_pb2.TaskState.values())),
        "claim_token": count(draw) << draw.choice((0, 48)),
        "payload_evicted": draw.random() < 0.5,
    }
    for name, value in fields.items():
        setattr(task, name, value)
    for name in ("available", "create", "update"):
        setattr(task, f"{name}_ms", time_ms := draw.choice((0, START_MS)) + count(draw))
        fields[f"{name}_time"] = time(time_ms)
    # A claim ends in work time, and the message has log time.
    claim_end_ms = task.update_ms + count(draw)
    task.claim_expire_ms = claim_end_ms - Log.outage_ms
    if task.state == CLAIMED:
        fields["claim_expire_time"] = time(claim_end_ms)
    headers = [task_pb2.TaskHeader(key=text(draw), value=text(draw)) for _ in range(number % 3)]
    task.headers, task.session_id = encode_headers(headers), "s-1"
    task.key = draw.choice((None, ("pat", text(draw))))
    task.parent, task.progress_micro = count(draw), count(draw)
    task.set_rare(waited_retries=count(draw), round=count(draw), student_id=text(draw))
    return task, fields | optional_fields(store, draw, task) | {
        "task_id": task_id_of(number),
        "headers": headers,
        "claimed_by": "s-1" if task.state == CLAIMED else "",
        "idempotency_key": task.key and task.key[1],
        "parent_task_id": task_id_of(task.parent) if task.parent else "",
        "progress": task.progress_micro / 1e6,
        "max_output_bytes": 8_192,
        "checks_awaited_key": True,
        "waited_retries": task.rare.waited_retries,
        "round": task.rare.round,
        "student_id": task.rare.student_id,
    }


def optional_fields(store, draw, task):
    fields = {}
    if draw.random() < 0.5:
        fields = {"fair_key": text(draw), "account": text(draw), "over_budget": not count(draw)}
        task.share = Share(**fields, usage=draw.choice((NOTHING, Amount(), Amount(1, 0, 300))))
        fields["usage"] = task.share.usage.message()
    if draw.random() < 0.5:
        extra = store.extras.by_number[task.number] = TaskExtra()
        extra.deadline_ms, extra.error_type = count(draw), text(draw)
        extra.depends_on = (5, 3, 4)[: draw.randrange(4)]
        extra.waiting_for = extra.depends_on[1:]
        shown_ms = extra.deadline_ms + (Log.outage_ms if task.state in OPEN_STATES else 0)
        fields["deadline_time"] = time(shown_ms) if extra.deadline_ms else None
        fields["depends_on"] = list(map(task_id_of, extra.depends_on))
        fields.update(last_error_type=extra.error_type, pending_dependencies=len(extra.waiting_for))
    if draw.random() < 0.5:
        store.children.by_parent[task.number], store.children.open[task.number] = [1, 2], {2}
        fields.update(child_count=2, open_child_count=1)
    return fields


def shown(fields):
    return {name: value for name, value in fields.items() if name not in ONLY_GRANTED}


def result(**fields):
    return CommandResult(**fields).SerializeToString(deterministic=True)


@pytest.fixture(scope="module")
def cases():
    store, draw = Log(("task.max_output_kib", "8")).tasks()._store, random.Random(1)
    return store.encoder, [random_task(store, draw, number) for number in range(1, 300)]


def test_every_field_of_a_task_has_the_bytes_of_protobuf(cases):
    encoder, tasks = cases
    compared = set()
    for task, fields in tasks:
        for granted in (False, True):
            message = task_pb2.Task(**(fields if granted else shown(fields)))
            assert encoder.task(task, granted=granted) == message.SerializeToString(
                deterministic=True
            )
            compared.update(field.name for field, _ in message.ListFields())
    assert compared == set(task_pb2.Task.DESCRIPTOR.fields_by_name) - SET_BY_QUERIES
    assert set(task_pb2.TaskHeader.DESCRIPTOR.fields_by_name) == {"key", "value"}


def test_a_result_names_exactly_the_tasks_whose_text_it_has(cases):
    encoder, tasks = cases
    for task, fields in tasks:
        expected = result(tasks={"tasks": [shown(fields)] * 2, "existing": [False, True]})
        encoded, outcome, with_text = encoder.tasks([task, task], [False, True])
        assert encoded == outcome == expected
        assert list(with_text) == list(tasks_with_text(expected))


@pytest.mark.parametrize(("size", "waiter_id"), [(0, 0), (0, 300), (1, 0), (20, 0)])
def test_a_claim_and_its_stored_outcome_have_the_bytes_of_protobuf(cases, size, waiter_id):
    encoder, tasks = cases
    # The children of these tasks are made up. test_quick_flows.py compares real ones.
    tasks = [each for each in tasks if each[0].claim_token and "child_count" not in each[1]]
    claimed = dict(tasks[:size])
    expected = result(claim={"tasks": claimed.values(), "waiter_id": waiter_id})
    stored = Log().tasks().claims.to_stored(CommandResult.FromString(expected))
    assert encoder.claim(claimed, waiter_id) == (expected, stored, ())


def test_completions_have_the_bytes_of_protobuf(cases):
    encoder, [(task, fields), *_] = cases
    refusal = Refusal(reason="STALE_CLAIM")
    outcomes = [encoder.completion(task, whole=each) for each in (True, False)]
    outcomes.append(encode_refused_completion(refusal))
    expected = [{"task": shown(fields)}, {"task": {"task_id": task.task_id}}, {"refusal": refusal}]
    for size in range(4):
        assert encode_completions(outcomes[:size]) == result(
            completions={"outcomes": expected[:size]}
        )


def test_a_plan_has_the_default_of_every_field_of_a_spec():
    for field in TaskSpec.DESCRIPTOR.fields:
        default = None if field.has_presence else field.default_value
        assert getattr(Planned(TaskSpec()), field.name) == (() if default == [] else default)


@pytest.mark.parametrize("kept", [[], [1]])
@pytest.mark.parametrize("restores", [False, True])
def test_the_outcome_of_a_numbered_call_ends_after_one_of_its_tasks_was_erased(kept, restores):
    log = Log(("task.retention", "1m"))
    specs = [{"task_type": "grade", "idempotency_key": key} for key in ("first-key", "other-key")]
    calls = [({"enqueue_tasks": {"tasks": specs}}, 1)]
    log.do(merged_calls=merged_calls(calls, {"series": "a", "below": 1}))
    if restores:
        log.machine = restored(whole(log.machine))
    log.do(cancel_task={"task_id": task_id_of(1)})
    log.advance(62_000)
    requests = log.machine._requests
    [outcome] = requests._entries.values()
    assert b"first-key" not in outcome
    assert b"other-key" in outcome
    log.do(merged_calls=merged_calls([], {"series": "a", "below": 2, "kept": kept}))
    assert requests.size_bytes() == restored(whole(log.machine))._requests.size_bytes()
    log.advance(3_600_000)
    assert requests.size_bytes() == 0


def test_a_snapshot_keeps_each_rare_field_of_a_task():
    log = Log()
    log.enqueue()
    [task] = log.tasks()._store.after(0)
    examples = {bool: lambda _: True, int: int, str: str, bytes: bytes}
    examples[tuple] = lambda at: ((at, at + 1),)
    task.rare = RareFields(*(examples[type(each)](at) for at, each in enumerate(RareFields(), 1)))
    task.set_rare(raised_children=(3, 4))
    assert decode_task(encode_task(task.number, task, None))[0].rare == task.rare

"""Each argument of each call of the SDK reaches the request, and changes nothing else in it.

The cases come from the signatures, so a new option is covered too. It gets a value by its type,
and is expected in the field of its own name, unless a table here says otherwise. Required lists
of messages are left out: they are what the call sends.
"""

import inspect
from annotationlib import Format
from contextlib import suppress
from functools import partial
from unittest.mock import Mock

import grpc
import pytest
from gaia.answer.v1 import answer_pb2
from gaia.classroom.v1 import classroom_pb2
from gaia.lock.v1 import lock_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

from gaia_grpc.cli.workers.running import Session
from gaia_grpc.client import JSON, Client, Usage, Worker, new_task
from gaia_grpc.client.connection import CLIENT_KEY
from gaia_grpc.errors import PermissionDeniedError
from tests.client.recording_peer import METHODS, RecordingPeer
from tests.client.test_arguments import use
from tests.client.test_presets import FIGURES
from tests.support.served_peer import eventually


def parameters_of(function):
    return inspect.signature(function, annotation_format=Format.STRING).parameters


def find_calls():
    """Returns the parameters of each method of each API of a client."""
    client = Client(Mock(), connect_timeout=0, clock=None)
    return {
        f"{api}.{name}": parameters_of(getattr(found, name))
        for api, found in sorted(vars(client).items())
        if type(found).__name__.endswith("Api")
        for name, _ in inspect.getmembers(type(found), inspect.isfunction)
        if not name.startswith("_")
    }


CALLS = find_calls()
REQUIRED = {
    "str": "usual",
    "TaskRef": "usual",
    "Any": b"usual",
    "bytes": b"usual",
    "int": 1,
    "bool": False,
    "Money": 1,
    "Seconds": 1,
    "Sequence[str]": ["usual"],
    "Mapping[str, str]": {},
    "Mapping[str, answer_pb2.Proposal]": {},
    "task_pb2.Task": task_pb2.Task(task_id="usual"),
    "task_pb2.NewTask | str": "usual",
    "task_pb2.TaskFilter": task_pb2.TaskFilter(task_type="usual"),
    "Iterable[task_pb2.NewTask | str]": [new_task("usual")],
    "Iterable[task_pb2.Completion]": [task_pb2.Completion(task_id="usual")],
    "lock_pb2.Lock": lock_pb2.Lock(name="usual"),
    "answer_pb2.QuestionSet": answer_pb2.QuestionSet(),
}
VALUES = {
    "str": ("other", {"": "other"}),
    "TaskRef": ("other", {"": "other"}),
    "bytes": (b"other", {"": b"other"}),
    "Any": (b"other", {"": b"other"}),
    "int": (7, {"": 7}),
    "float": (0.5, {"": 0.5}),
    "Money": (0.29, {"": 290_000}),
    "Seconds": (7, {"": 7_000}),
    "Consistency": (2, {"": 2}),
    "Sequence[str]": (["a", "b"], {"": ["a", "b"]}),
    "TaskRef | Iterable[TaskRef]": (["a", "b"], {"": ["a", "b"]}),
    "Usage": (Usage(2, 3, 4), {".input_tokens": 2, ".output_tokens": 3, ".cost_micros": 4_000_000}),
}
"""By type: the argument, and its values in the field. Durations are in milliseconds there."""
MESSAGES = {
    "task_pb2.Task": (
        task_pb2.Task(task_id="ta", claim_token=7, claimed_by="se"),
        {"task_id": "ta", "claim_token": 7, "session_id": "se"},
    ),
    "lock_pb2.Lock": (
        lock_pb2.Lock(name="na", holder="ho", fencing_token=7),
        {"name": "na", "holder": "ho", "fencing_token": 7},
    ),
    "task_pb2.TaskFilter": (task_pb2.TaskFilter(task_type="ty"), {"task_type": "ty"}),
}
"""By type: a message as an argument, and the fields that come from it."""
HOLDERS = ("filter.", "policy.", "limit.", "budget.", "schedule.")
"""Messages in a request whose fields count as the request's own."""
RANDOM = ("request_id", "answer_key", "message_id")
RENAMED = {
    "after": "after_task_id",
    "cap": "cap_micros",
    "close_for": "close_student_id",
    "every": "interval",
    "interval": "interval_ms",
    "length": "duration",
    "owner": "holder",
    "parent": "parent_task_id",
    "pause_for": "pause.duration",
    "progress_interval": "progress_interval_ms",
    "raised_children": "raised.child_ids",
    "reopen_for": "reopen_student_id",
    "replace": "replace_student_ids",
    "reveal": "reveal_question_id",
    "seconds": "duration",
    "spent": "spent_micros",
    "student_names": "add_names",
    "task": "task_id",
    "to": "to_cell_id",
    "unreveal": "unreveal_question_id",
    "metrics.watch_classroom.pause": "pause_ms",
    "tasks.release.pause": "pause.reason",
}
"""The field of an argument, for all calls or for one."""
PAIR = {"a": "b"}
SPECIAL = {
    "after_sequence": (7, {"after_sequence": 7, "from_now": None}),
    "changes": (PAIR, {"changes": [{"name": "a", "value": "b"}]}),
    "correct": (True, {"verdict": answer_pb2.VERDICT_CORRECT}),
    "exports": ([classroom_pb2.KeptExport(source="a")], {"exports": [{"source": "a"}]}),
    "follow": (False, {"only_existing": True}),
    "headers": (PAIR, {"headers": [{"key": "a", "value": "b"}]}),
    "labels": (PAIR, {"labels": [{"key": "a", "value": "b"}]}),
    "missed_runs": ("all", {"missed_runs": task_pb2.MISSED_RUNS_ALL}),
    "names": (PAIR, {"names": [{"student_id": "a", "name": "b"}]}),
    "read_counts": ({"a": 7}, {"read_counts": [{"mailbox": "a", "count": 7}]}),
    "week": (True, {"stay": 2}),
    "classrooms.put_seats.student_ids": (
        ["a", "", "b"],
        {"seats": [{"student_id": "a"}, {"place": 2, "student_id": "b"}]},
    ),
    "schedules.put.task": (new_task("ty", b"pa"), {"task.task_type": "ty", "task.payload": b"pa"}),
    "sets.watch.set_id": ("other", {"set_id": "other", "open_sets": None}),
    "tasks.enqueue.codec": (JSON, {"payload": b"7"}),
    "tasks.run.codec": (JSON, {"payload": b"7"}),
    "tasks.send_message.codec": (JSON, {"value": b"7"}),
    "tasks.send_signal.codec": (JSON, {"value": b"7"}),
}
"""Arguments with a value of their own, and all that it changes."""
ELSEWHERE = {
    "address": "chooses the peer: test_state_watches.py, test_silence.py",
    "cluster.call_peer": "takes a whole request: tests/e2e/test_one_address.py",
    "cluster.log_entries": "asks a single peer: tests/e2e/test_leadership.py",
    "metrics.buffer": "sends later: test_buffer.py",
    "metrics.close": "sends what is left: test_buffer.py",
    "metrics.open_spool": "sends later: test_spool.py",
    **{f"metrics.{app}": "sends later: test_presets.py" for app in FIGURES},
    "sets.copy": "reads first: a test below",
    "sets.import_results": "sends whole messages: a test below",
    "sets.set_state": "reads first: tests/cli/options",
    "tasks.result.codec": "decodes the response: test_task_results.py",
}
"""Calls and arguments that are not fields of one request, and where they are tested."""


def fields_of(message, prefix=""):
    """Returns the values that are set in a message, by their paths."""
    found = {}
    for field, value in message.ListFields():
        path = prefix + field.name
        if hasattr(value, "ToMilliseconds"):
            found[path] = value.ToMilliseconds()
        elif isinstance(value, Message):
            found |= fields_of(value, f"{path}.")
        elif field.is_repeated:
            found[path] = [fields_of(at) if isinstance(at, Message) else at for at in value]
        else:
            found[path] = value
    return found


def value_for(call, parameter):
    """Returns an argument that is not the usual one, and the fields that it must change."""
    name, kind = parameter.name, parameter.annotation.removesuffix(" | None")
    if special := SPECIAL.get(f"{call}.{name}", SPECIAL.get(name)):
        return special
    field = RENAMED.get(f"{call}.{name}", RENAMED.get(name, name))
    if kind == "bool":
        return parameter.default is not True, {field: parameter.default is not True}
    if kind.endswith("ValueType"):
        number = 1 if parameter.default == 2 else 2
        return number, {field: number}
    if kind in MESSAGES:
        return MESSAGES[kind]
    value, parts = VALUES[kind]
    return value, {field + part: each for part, each in parts.items()}


@pytest.fixture(scope="module")
def peer():
    with RecordingPeer() as peer:
        peer.responses = {name: [grpc.StatusCode.PERMISSION_DENIED] for name in METHODS}
        yield peer


async def send(peer, method, arguments):
    """Returns the first call that the peer receives, and refuses."""
    peer.calls.clear()
    with suppress(PermissionDeniedError):
        await use(method, arguments)
    # The SDK's own status check may arrive at any time. It does not name the client.
    calls = [call for call in peer.calls if CLIENT_KEY in call.headers]
    return next((call for call in calls if call.name != "GetStatus"), None) or calls[-1]


def changes(before, after, expected):
    """Returns the fields in which two requests differ; None for one that is no longer set."""
    old, new = fields_of(before.request), fields_of(after.request)
    return {
        path.partition(".")[2] if path.startswith(HOLDERS) else path: new.get(path)
        for path in old.keys() | new.keys()
        if old.get(path) != new.get(path) and (path not in RANDOM or path in expected)
    }


@pytest.mark.parametrize("call", sorted(CALLS.keys() - ELSEWHERE.keys()))
async def test_each_argument_reaches_its_field(call, peer):
    api, name = call.split(".")
    required = {
        each.name: REQUIRED.get(each.annotation, ())
        for each in CALLS[call].values()
        if each.default is each.empty
    }
    async with Client.connect(peer.address, connect_timeout=0, discover_peers=False) as client:
        sent = partial(send, peer, getattr(getattr(client, api), name))
        usual = await sent(required)
        for each in CALLS[call].values():
            is_batch = each.name in required and "_pb2" in each.annotation.partition("[")[2]
            if is_batch or ELSEWHERE.keys() & {each.name, f"{call}.{each.name}"}:
                continue
            if each.name == "timeout":
                # Without it, an attempt has 5 s. A stream has no deadline.
                left_s = (await sent(required | {"timeout": 4})).seconds_left
                assert left_s < 4.5 or METHODS[usual.name].server_streaming
                continue
            value, expected = value_for(call, each)
            arguments = required | {each.name: value}
            if each.name == "codec":
                arguments |= dict.fromkeys(expected, 7)
            assert changes(usual, await sent(arguments), expected) == expected, each.name


def test_the_tables_name_only_what_exists():
    names = {*CALLS, *(name for each in CALLS.values() for name in each)}
    names |= {f"{call}.{name}" for call, each in CALLS.items() for name in each}
    assert {*RENAMED, *SPECIAL, *ELSEWHERE} <= names


def test_a_task_of_a_batch_takes_each_option():
    options = dict(parameters_of(new_task))
    del options["task_type"], options["codec"]
    for name, parameter in options.items():
        value, expected = value_for("new_task", parameter)
        assert fields_of(new_task("", **{name: value})) == expected


async def first_requests(make_worker):
    """Returns the fields of a worker's registration, and of its first claim."""
    with RecordingPeer() as peer:
        session = session_pb2.Session(session_id="se")
        peer.responses["RegisterSession"] = [session_pb2.RegisterSessionResponse(session=session)]
        async with Client.connect(peer.address) as client, make_worker(client):
            await eventually(lambda: any(call.name == "ClaimTasks" for call in peer.calls))
    first = {call.name: call.request for call in reversed(peer.calls)}
    for each in ("RegisterSession", "ClaimTasks"):
        first[each].ClearField("request_id")
    return fields_of(first["RegisterSession"]), fields_of(first["ClaimTasks"])


REGISTRATION = {
    "name": "na",
    "specialty": "sp",
    "max_concurrent_tasks": 7,
    "provider": "pr",
    "limit": "li",
    **{f"estimate{part}": each for part, each in VALUES["Usage"][1].items()},
}


async def test_the_options_of_a_worker_reach_its_registration_and_its_claims():
    options = {"name": "na", "specialty": "sp", "concurrency": 7, "provider": "pr", "limit": "li"}
    options |= {"estimate": Usage(2, 3, 4), "tier": session_pb2.TIER_MANAGER, "labels": PAIR}
    options |= {"task_types": ["a", "b"], "include_unmatched": True}
    registration, claim = await first_requests(partial(Worker, handler=print, **options))
    more = {"tier": session_pb2.TIER_MANAGER, **SPECIAL["labels"][1]}
    assert registration == REGISTRATION | more
    del claim["wait"]
    expected = {"session_id": "se", "max_tasks": 7, "task_types": ["a", "b"]}
    assert claim == expected | {"include_unmatched": True}


async def test_the_options_of_gaia_worker_reach_its_registration():
    def make_worker(client):
        worker = Session("", "na", 7, "sp", "li", Usage(2, 3, 4)).worker(client, "pr")
        worker.task("ty")(lambda job: None)
        return worker

    registration, _ = await first_requests(make_worker)
    assert registration == REGISTRATION | {"tier": session_pb2.TIER_WORKER}


@pytest.mark.parametrize("kind", ["buffer", *FIGURES])
async def test_the_ids_of_a_buffer_reach_its_batches(kind):
    ids = {"student_id": "st", "app_name": "ap", "classroom_id": "cl", "timeline_id": "ti"}
    ids |= {"source_id": "so", "source_epoch": 7}
    with RecordingPeer() as peer:
        peer.responses["PublishMetrics"] = [grpc.StatusCode.INVALID_ARGUMENT]
        async with Client.connect(peer.address) as client:
            buffer = getattr(client.metrics, kind)(**ids, flush_size=2, flush_interval=3_600)
            buffer.record("keypress")
            buffer.record("keypress")
            await eventually(lambda: any(call.name == "PublishMetrics" for call in peer.calls))
    batch = next(call.request for call in peer.calls if call.name == "PublishMetrics").batches[0]
    assert {name: getattr(batch, name) for name in ids} == ids


async def test_a_copy_of_a_set_and_its_results_go_to_the_target():
    source = answer_pb2.QuestionSet(title="ti", decimal_comma=True, question_ids=["a", "b"])
    target = answer_pb2.QuestionSet(classroom_id="to", set_id="new", question_ids=["b", "c"])
    result = answer_pb2.Result(student_id="st")
    for tries, question_id in enumerate(["b", "added later", "a"], start=1):
        result.questions.add(question_id=question_id, tries=tries)
    with RecordingPeer() as peer:
        peer.responses["GetSet"] = [answer_pb2.GetSetResponse(set=source)]
        async with Client.connect(peer.address) as client:
            await client.sets.copy("cl", "se", "to", request_id="re")
            await client.sets.import_results(target, source, [result])
    sent = {call.name: call.request for call in peer.calls}
    put, imported = sent["PutSet"], sent["ImportResults"]
    assert (put.classroom_id, put.title, put.request_id) == ("to", "ti", "re")
    assert put.decimal_comma
    assert (imported.classroom_id, imported.set_id, imported.source) == ("to", "new", source)
    found = [(each.question_id, each.tries) for each in imported.results[0].questions]
    assert found == [("c", 1), ("b", 3)]

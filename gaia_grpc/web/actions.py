"""What a person can do on the pages: one call of the cluster each.

A request_id makes a repeated action safe, also at another web process: all of them use the same
client id, which is the scope of request ids.
"""

from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Any

from gaia.cluster.v1 import cluster_pb2

from gaia_grpc.client import LINEARIZABLE, Client
from gaia_grpc.errors import InvalidArgumentError, PermissionDeniedError
from gaia_grpc.web.access import OPERATOR, Visitor
from gaia_grpc.web.config import WebConfig
from gaia_grpc.web.json_form import plain
from gaia_grpc.web.messages import MAX_TEXT, Request
from gaia_grpc.web.signin.names import Names
from gaia_grpc.web.topics import imports, own_classes, results, set_tables, sets
from gaia_grpc.web.topics.answers import delete_question, mark_answers, put_question
from gaia_grpc.web.topics.apps import list_apps
from gaia_grpc.web.topics.copies import find_copies
from gaia_grpc.web.topics.failures import requeue_group
from gaia_grpc.web.topics.lessons import export_lessons, read_latest
from gaia_grpc.web.topics.links import issue_links, read_address
from gaia_grpc.web.topics.seats import read_seats

CLIENT_ID = "gaia-web"
SNOOZE_S = 300.0
READINGS: Mapping[str, Callable[[Client, Request, Names], Awaitable[dict[str, Any]]]] = {
    "count_answers": results.count_answers,
    "export_lessons": export_lessons,
    "export_results": results.export_results,
    "export_set": set_tables.export_set,
    "find_copies": find_copies,
    "read_names": imports.read_names,
    "read_results": results.read_results,
    "read_set": imports.read_set,
    "write_set": set_tables.write_set,
}
"""The actions that change nothing, and so are for readers too."""
EXPORTS = (
    "count_answers",
    "export_lessons",
    "export_results",
    "export_set",
    "read_results",
    "write_set",
)

Action = Callable[[Client, Visitor, Request], Awaitable[dict[str, Any]]]


async def act(
    client: Client, visitor: Visitor, request: Request, names: Names, config: WebConfig
) -> dict[str, Any]:
    """Does what `do` says; returns the fields of the answer.

    Raises:
        GaiaError: it was refused, or no peer answered.
    """
    name = request.text("do", required=True)
    if name in READINGS:
        return await READINGS[name](client, request, names)
    actions = dict(TEACHER_ACTIONS)
    actions["issue_links"] = partial(issue_links, config=config)
    actions["read_address"] = partial(read_address, config=config)
    action = actions.get(name) or OPERATOR_ACTIONS.get(name)
    if action is None:
        known = ", ".join([*actions, *READINGS, *OPERATOR_ACTIONS])
        raise InvalidArgumentError(f"do must be one of {known}")
    if name in OPERATOR_ACTIONS and visitor.role != OPERATOR:
        raise PermissionDeniedError(f"only operators may {name}; use the operators' link")
    if visitor.only_reads:
        raise PermissionDeniedError(f"a reader may not {name}", reason="ROLE")
    return await action(client, visitor, request)


def _teacher(visitor: Visitor, request: Request) -> str:
    return visitor.teacher_id or request.text("teacher_id", required=True)


async def _acknowledge(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.alerts.acknowledge(
        request.text("alert_id", required=True),
        teacher_id=_teacher(visitor, request),
        request_id=request.text("request_id"),
    )
    return {"alert": plain(answer.alert)}


async def _snooze(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.alerts.snooze(
        request.text("alert_id", required=True),
        teacher_id=_teacher(visitor, request),
        seconds=request.number("seconds", SNOOZE_S),
        answers_until_ms=request.time_ms("answers_until_ms"),
        request_id=request.text("request_id"),
    )
    return {"alert": plain(answer.alert)}


async def _resolve(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.alerts.resolve(
        request.text("alert_id", required=True),
        teacher_id=_teacher(visitor, request),
        note=request.text("note", longest=MAX_TEXT),
        answers_until_ms=request.time_ms("answers_until_ms"),
        request_id=request.text("request_id"),
    )
    return {"alert": plain(answer.alert)}


async def _intervene(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.alerts.intervene(
        request.text("kind", required=True),
        student_id=request.text("student_id", required=True),
        teacher_id=_teacher(visitor, request),
        alert_id=request.text("alert_id"),
        note=request.text("note", longest=MAX_TEXT),
        app_name=request.text("app_name"),
        answers_until_ms=request.time_ms("answers_until_ms"),
        request_id=request.text("request_id"),
    )
    return {"intervention": plain(answer.intervention)}


async def _put_seats(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    classroom_id = request.text("classroom_id", required=True)
    await client.classrooms.put_seats(
        classroom_id,
        request.texts("student_ids"),
        turned=request.flag("turned"),
        request_id=request.text("request_id"),
    )
    return {"seats": await read_seats(client, classroom_id, LINEARIZABLE)}


async def _end_lesson(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    classroom_id = request.text("classroom_id", required=True)
    answer = await client.lessons.end(classroom_id, request_id=request.text("request_id"))
    return {"ended": answer.ended, "record": await read_latest(client, classroom_id, LINEARIZABLE)}


async def _requeue(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    """Tries one task again, or all of a type that failed with one cause."""
    if task_id := request.text("task_id"):
        answer = await client.tasks.requeue(task_id, request_id=request.text("request_id"))
        return {"task": plain(answer.task)}
    return await requeue_group(
        client,
        request.text("task_type", required=True),
        request.text("cause"),
        request.text("error", longest=MAX_TEXT),
        request_id=request.text("request_id"),
        last_failed_ms=request.time_ms("last_failed_ms"),
    )


async def _cancel(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.tasks.cancel(
        request.text("task_id", required=True),
        request.text("reason", longest=MAX_TEXT),
        request_id=request.text("request_id"),
    )
    return {"task": plain(answer.task)}


async def _pause(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.tasks.pause(
        request.text("task_type", required=True),
        request.text("reason", longest=MAX_TEXT, required=True),
        request_id=request.text("request_id"),
    )
    return {"pause": plain(answer.pause)}


async def _resume(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.tasks.resume(
        request.text("task_type", required=True), request_id=request.text("request_id")
    )
    return {"pause": plain(answer.pause)}


async def _transfer(client: Client, visitor: Visitor, request: Request) -> dict[str, Any]:
    answer = await client.call(
        lambda peer: peer.cluster.TransferLeadership,
        cluster_pb2.TransferLeadershipRequest(node_id=request.text("node_id")),
    )
    return {"leader_id": answer.leader_id}


TEACHER_ACTIONS: Mapping[str, Action] = {
    "acknowledge": _acknowledge,
    "snooze": _snooze,
    "resolve": _resolve,
    "intervene": _intervene,
    "put_seats": _put_seats,
    "end_lesson": _end_lesson,
    "put_question": put_question,
    "delete_question": delete_question,
    "mark_answers": mark_answers,
    "put_set": sets.put_set,
    "set_state": sets.set_state,
    "lead_set": sets.lead_set,
    "assign_set": sets.assign_set,
    "copy_set": sets.copy_set,
    "delete_set": sets.delete_set,
    "remove_answers": sets.remove_answers,
    "open_join": sets.open_join,
    "close_join": sets.close_join,
    "confirm_names": sets.confirm_names,
    "free_names": sets.free_names,
    "put_own_class": own_classes.put_own_class,
    "delete_own_class": own_classes.delete_own_class,
}
OPERATOR_ACTIONS: Mapping[str, Action] = {
    "requeue": _requeue,
    "cancel": _cancel,
    "pause": _pause,
    "resume": _resume,
    "transfer": _transfer,
    "list_apps": list_apps,
}

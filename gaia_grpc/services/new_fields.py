"""Refuses the fields of a request that a peer of the last release would drop from its command."""

from gaia.task.v1 import task_pb2
from google.protobuf.message import Message

from gaia_grpc.errors import FailedPreconditionError
from gaia_grpc.state.base.commands import DIALOGS_LEVEL, STUDENT_TASKS_LEVEL

NEW_FIELDS_LEVEL = max(DIALOGS_LEVEL, STUDENT_TASKS_LEVEL)


def refuse_new_fields(request: Message) -> None:
    """Raises `FailedPreconditionError` if the request needs `NEW_FIELDS_LEVEL`."""
    if (
        name := "the student_id of a task"
        if _names_student_of_task(request)
        else _of_dialog(request)
    ):
        raise FailedPreconditionError(
            f"{name} works once every peer is upgraded",
            reason="FEATURE_LEVEL",
            metadata={"required_feature_level": str(NEW_FIELDS_LEVEL)},
        )


def _of_dialog(request: Message) -> str:
    match request:
        case task_pb2.EnqueueTaskRequest(ensure=True):
            return "ensure"
        case task_pb2.AddWaitRequest(close=True):
            return "close"
        case task_pb2.AskRequest():
            return "Ask"
        case task_pb2.GetFlowStateRequest():
            return "finding the flow of a key (ensure, state)"
        case task_pb2.EnqueueChildTasksRequest() if request.reply_to:
            return "a reply"
        case _:
            return ""


def _names_student_of_task(request: Message) -> bool:
    match request:
        case task_pb2.EnqueueTaskRequest():
            return bool(request.student_id)
        case task_pb2.BatchEnqueueTasksRequest() | task_pb2.EnqueueChildTasksRequest():
            return any(each.student_id for each in request.tasks)
        case task_pb2.PutScheduleRequest():
            return bool(request.schedule.task.student_id)
        case task_pb2.BulkUpdateTasksRequest():
            return bool(request.filter.student_id)
        case _:
            return False

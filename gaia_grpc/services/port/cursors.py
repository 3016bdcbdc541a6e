"""Errors that end a stream, and say where its client can go on."""

from gaia.alert.v1 import alert_pb2
from gaia.session.v1 import session_pb2
from gaia.task.v1 import task_pb2

from gaia_grpc import errors
from gaia_grpc.services.port.error_table import copy_error

THROUGH_SEQUENCE_KEY = "through_sequence"
THROUGH_INDEX_KEY = "through_index"


def draining_error(last_sent: object) -> errors.DrainingError:
    return errors.DrainingError(
        "the peer is stopping; continue at another one", metadata=cursor_after(last_sent)
    )


def cursor_after(last_sent: object) -> dict[str, str]:
    """Returns the cursor from which an alert stream or a watch can go on."""
    if isinstance(last_sent, alert_pb2.SubscribeAlertsResponse):
        return {THROUGH_SEQUENCE_KEY: str(last_sent.through_sequence)}
    watches = (task_pb2.WatchTasksResponse, session_pb2.WatchSessionsResponse)
    if isinstance(last_sent, watches) and last_sent.through_index:
        return {THROUGH_INDEX_KEY: str(last_sent.through_index)}
    return {}


def with_cursor(error: errors.GaiaError, last_sent: object) -> errors.GaiaError:
    """Returns a copy of the error that says where the stream can go on."""
    copy = copy_error(error)
    copy.metadata = {**error.metadata, **cursor_after(last_sent)}
    return copy

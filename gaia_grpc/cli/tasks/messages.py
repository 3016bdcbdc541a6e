"""`gaia tasks signal` and `ask`: values for a running flow."""

import json
import re
import uuid
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2

from gaia_grpc.cli.ask import ask
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import (
    DEFAULT_CLUSTER,
    ClusterOption,
    JsonOption,
    TimeoutOption,
    run_async,
)
from gaia_grpc.cli.output import print_json
from gaia_grpc.client._tasks import _dialogs
from gaia_grpc.errors import ConfigError

FlowArgument = Annotated[str, typer.Argument(metavar="TASK_ID")]
ValueOption = Annotated[
    str,
    typer.Option("--value", metavar="JSON", help="""The value, such as true or '{"mark": 2}'."""),
]


def send_signal(
    task_id: FlowArgument,
    name: Annotated[str, typer.Argument(metavar="NAME")],
    value: ValueOption,
    mailbox: Annotated[
        bool, typer.Option("--mailbox", help="NAME is a mailbox: append the value as a message.")
    ] = False,
    message_id: Annotated[
        str, typer.Option(metavar="ID", help="A mailbox takes each id once. Default: a new one.")
    ] = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Send a signal or message to a flow, also before it waits. A signal's first value stays."""
    if message_id and not mailbox:
        raise ConfigError("--message-id needs --mailbox")
    request = task_pb2.SendSignalRequest(task_id=task_id, value=_encoded(value))
    if mailbox:
        request.mailbox, request.message_id = name, message_id or uuid.uuid4().hex
        what = f"the message {request.message_id} in {name}"
    else:
        request.signal, what = name, f"the signal {name}"
    answer = ask(cluster, lambda peer: peer.tasks.SendSignal, request)
    if json_output:
        print_json(answer)
    else:
        print(f"{task_id} {'already had' if answer.existing else 'has'} {what}")


def ask_flow(
    task_id: FlowArgument,
    dialog: Annotated[str, typer.Argument(metavar="DIALOG")],
    value: ValueOption,
    message_id: Annotated[
        str, typer.Option(metavar="ID", help="The same id gets the same reply. Default: a new one.")
    ] = "",
    timeout: TimeoutOption = 60.0,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Send a message to a flow's dialog, and print the id of the task that replies.

    Pass that id to `gaia tasks output --follow` or `gaia tasks wait`. After Ctrl-C or --timeout,
    the flow keeps the message.
    """
    request = task_pb2.AskRequest(
        task_id=task_id,
        mailbox=dialog,
        message_id=message_id or uuid.uuid4().hex,
        value=_encoded(value),
    )

    async def send() -> task_pb2.AskResponse:
        async with connect(cluster) as client:
            return await _dialogs.ask(client.connection, request, timeout)

    answer = run_async(send())
    if json_output:
        print_json(answer)
    else:
        print(answer.reply_task_id)


def _encoded(value: str) -> bytes:
    try:  # a value that the flow can't read would fail it, and can't be replaced
        json.loads(value.encode())
    except (ValueError, RecursionError) as error:
        hint = "a text needs double quotes, as in '\"yes\"'"
        raise ConfigError(f"--value is not JSON ({error}); {hint}") from error
    # Peers compare bytes, and the SDK sends no spaces. Encoding it again would round numbers.
    return re.sub(r'("(?:[^"\\]++|\\.?)*+"?)|\s', r"\1", value).encode()

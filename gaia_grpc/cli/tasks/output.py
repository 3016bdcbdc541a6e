"""`gaia tasks output`: prints what a handler writes."""

import re
import sys
from typing import Annotated

import typer
from gaia.task.v1 import task_pb2
from google.protobuf.json_format import MessageToJson

from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, run_async
from gaia_grpc.cli.output import print_note, printable
from gaia_grpc.client import OutputChunk
from gaia_grpc.errors import GaiaError


def show_output(
    task_id: Annotated[str, typer.Argument(metavar="TASK_ID")],
    follow: Annotated[
        bool, typer.Option("--follow", "-f", help="Continue until the task has finished.")
    ] = False,
    offset: Annotated[int, typer.Option("--offset", min=0, help="Skip this many bytes.")] = 0,
    raw: Annotated[bool, typer.Option("--raw", help="Print the exact bytes, for a file.")] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print the output of a task. Characters that could control the terminal become spaces.

    With --follow, it exits with 1 if the task fails or is cancelled. With --raw, it also
    does so if a new attempt replaces the output.
    """

    async def run() -> None:
        line_end = ""
        async with (
            connect(cluster) as client,
            client.tasks.output(task_id, offset=offset, follow=follow) as output,
        ):
            async for chunk in output:
                if chunk.restarted and not json_output:
                    if raw:
                        raise GaiaError("a new attempt has replaced this output: run this again")
                    print(end=line_end, flush=True)
                    print_note("a new attempt or round has begun, and its output follows")
                if json_output:
                    print(_json(chunk))
                elif raw:
                    sys.stdout.buffer.write(chunk.data)
                else:
                    print(end=re.sub("[^\n\t]+", lambda found: printable(found[0]), chunk.text))
                    line_end = "\n" if chunk.text[-1:] not in ("", "\n") else ""
                sys.stdout.flush()
            print(end=line_end, flush=True)
            if follow:
                await output.result()

    run_async(run())


def _json(chunk: OutputChunk) -> str:
    piece = task_pb2.WatchOutputResponse(
        claim_token=chunk.claim_token,
        offset=chunk.offset,
        data=chunk.data,
        restarted=chunk.restarted,
    )
    return MessageToJson(piece)

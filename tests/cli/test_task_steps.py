"""`gaia tasks get --steps`, with the journal of a real worker."""

import asyncio
import json
from contextlib import suppress

from gaia.task.v1.task_pb2 import Task

from gaia_grpc.app import App, patched, step
from gaia_grpc.cli.main import main
from gaia_grpc.cli.tasks.view import print_steps
from gaia_grpc.client import Client, Worker
from gaia_grpc.testing import Cluster

VALUE = {"text": "Zoë\n\x1b[2J\x9b\u2028" * 100, "error": None, "number": 2**70}
app = App()


async def draft() -> dict:
    return VALUE


async def spell() -> None:
    raise ValueError("no dictionary " * 20)


async def send() -> None:
    pass


@app.task("essay")
async def essay(_: None) -> None:
    await step("draft", draft)
    with suppress(ValueError):
        await step("spell", spell)
    if await patched("sending"):
        await step("send", send)


async def test_each_step_is_a_line_with_its_whole_value_or_error(capsys):
    async with Cluster(1) as cluster, Client.connect(cluster.addresses) as client:
        await app.register(worker := Worker(client, name="essays"))
        async with worker:
            handle = await essay.enqueue(None)
            await handle.result(timeout=50)
        capsys.readouterr()
        words = ["tasks", "get", handle.task_id, "--steps", "--cluster", cluster.addresses[0]]
        assert await asyncio.to_thread(main, words) == 0
    out = capsys.readouterr().out
    assert "Zoë" in out
    assert out.replace("\n", "").isprintable()
    first, failed, last = map(json.loads, out.splitlines())
    assert (first, last) == ({"step": "draft", "value": VALUE}, {"step": "send", "value": None})
    assert (failed["step"], list(failed)) == ("spell", ["step", "error"])
    assert "ValueError" in str(failed["error"])
    assert "no dictionary " * 20 in str(failed["error"])


def test_a_task_without_steps_says_why_on_stderr(capsys):
    for task, why in (
        (Task(checkpoint=b"page 7"), "no stored steps"),
        (Task(payload_evicted=True), "a full queue"),
    ):
        print_steps(task)
        out, err = capsys.readouterr()
        assert (out, why in err) == ("", True)

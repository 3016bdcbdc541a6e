"""The caller and worker of Temporal's chats. Prints its results as JSON.

A turn is an update with one activity. When it is tuned, workflows run without the sandbox.
"""

import asyncio
import json
import sys
from datetime import timedelta
from functools import partial

from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import UnsandboxedWorkflowRunner, Worker
from temporalio.worker.workflow_sandbox import SandboxedWorkflowRunner

with workflow.unsafe.imports_passed_through():
    from gaia_grpc.common.event_loop import new_event_loop
    from tools.benchmarks.figures import cpu_seconds
    from tools.benchmarks.others import turns
    from tools.benchmarks.others.system import wait_until_it_works

QUEUE = "bench"


@activity.defn  # type: ignore[untyped-decorator, unused-ignore]  # Temporal may be missing
async def answer(history: list[str]) -> str:
    return turns.mock_model(history)


@workflow.defn
class Chat:
    @workflow.init  # type: ignore[untyped-decorator, unused-ignore]
    def __init__(self, history: list[str]) -> None:
        self._history = history
        self._one_turn = asyncio.Lock()

    @workflow.run  # type: ignore[untyped-decorator, unused-ignore]
    async def run(self, history: list[str]) -> None:
        await workflow.wait_condition(
            lambda: (
                workflow.info().is_continue_as_new_suggested() and workflow.all_handlers_finished()
            )
        )
        workflow.continue_as_new(self._history)

    @workflow.update  # type: ignore[untyped-decorator, unused-ignore]
    async def say(self, message: str) -> str:
        async with self._one_turn:
            reply: str = await workflow.execute_activity(
                answer, [*self._history, message], start_to_close_timeout=timedelta(minutes=1)
            )
            self._history = [*self._history, message, reply][-turns.KEPT_TEXTS :]
            return reply


async def main(port: int, server_pid: int, is_tuned: int, *sizes: int) -> None:
    client = await wait_until_it_works(partial(Client.connect, f"127.0.0.1:{port}"))

    async def start_chat(key: str) -> turns.Ask:
        handle = await client.start_workflow(Chat.run, [], id=key, task_queue=QUEUE)
        return lambda message_id, text: handle.execute_update(Chat.say, text, id=message_id)

    async with Worker(
        client,
        task_queue=QUEUE,
        workflows=[Chat],
        activities=[answer],
        workflow_runner=UnsandboxedWorkflowRunner() if is_tuned else SandboxedWorkflowRunner(),
    ):
        cpu_s = partial(cpu_seconds, server_pid)
        print(json.dumps(await turns.measure_turns(start_chat, cpu_s, *sizes)))


if __name__ == "__main__":
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(main(*map(int, sys.argv[1:])))

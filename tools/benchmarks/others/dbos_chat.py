"""The caller and worker of DBOS's chats. Prints its results as JSON.

A turn is a message, one step, and an event with the reply. DBOS gets favorable settings: it
announces each event after 1 ms, and the better figure of async and plain functions counts.
"""

import asyncio
import json
import os
import sys
from functools import partial

from dbos import DBOS

from gaia_grpc.common.event_loop import new_event_loop
from tools.benchmarks.others import turns
from tools.benchmarks.others.dbos_app import launch
from tools.benchmarks.others.postgres import cpu_seconds_with_children


@DBOS.step()  # type: ignore[untyped-decorator, unused-ignore]  # DBOS may be missing
async def answer(history: list[str]) -> str:
    return turns.mock_model(history)


@DBOS.workflow()  # type: ignore[untyped-decorator, unused-ignore]
async def chat() -> None:
    history: list[str] = []
    while received := await DBOS.recv_async(timeout_seconds=turns.IDLE_S):
        message_id, message = received
        reply = await answer([*history, message])
        await DBOS.set_event_async(message_id, reply)
        history = [*history, message, reply][-turns.KEPT_TEXTS :]


@DBOS.step()  # type: ignore[untyped-decorator, unused-ignore]
def answer_blocking(history: list[str]) -> str:
    return turns.mock_model(history)


@DBOS.workflow()  # type: ignore[untyped-decorator, unused-ignore]
def chat_blocking() -> None:
    history: list[str] = []
    while received := DBOS.recv(timeout_seconds=turns.IDLE_S):
        message_id, message = received
        reply = answer_blocking([*history, message])
        DBOS.set_event(message_id, reply)
        history = [*history, message, reply][-turns.KEPT_TEXTS :]


async def _ask(chat_id: str, message_id: str, text: str) -> str:
    key = f"{chat_id}/{message_id}"
    await DBOS.send_async(chat_id, (message_id, text), idempotency_key=key)
    return str(await DBOS.get_event_async(chat_id, message_id))


def _ask_blocking(chat_id: str, message_id: str, text: str) -> str:
    DBOS.send(chat_id, (message_id, text), idempotency_key=f"{chat_id}/{message_id}")
    return str(DBOS.get_event(chat_id, message_id))


async def _start(key: str) -> turns.Ask:
    handle = await DBOS.start_workflow_async(chat)
    return partial(_ask, handle.workflow_id)


async def _start_blocking(key: str) -> turns.Ask:
    handle = await asyncio.to_thread(DBOS.start_workflow, chat_blocking)
    return lambda *message: asyncio.to_thread(_ask_blocking, handle.workflow_id, *message)


async def main(postgres_pid: int, *sizes: int) -> None:
    launch(notification_coalesce_sec=0.001)
    cpu_s = partial(cpu_seconds_with_children, postgres_pid)
    both = [await turns.measure_turns(each, cpu_s, *sizes) for each in (_start, _start_blocking)]
    best = {
        turns.RATE: max(each[turns.RATE] for each in both),
        turns.LONE: min(each[turns.LONE] for each in both),
    }
    print(json.dumps(best), flush=True)
    os._exit(0)  # the threads of waiting chats would keep the process alive


if __name__ == "__main__":
    with asyncio.Runner(loop_factory=new_event_loop) as runner:
        runner.run(main(*map(int, sys.argv[1:])))

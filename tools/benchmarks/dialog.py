"""Case about a chat: the log entries of a turn, and the cost of a late turn beside an early one."""

import socket
import struct
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import asdict
from typing import NamedTuple

from gaia_grpc.app import App, Dialog
from gaia_grpc.client import Worker
from tools.benchmarks.bed import Bed, Cost
from tools.benchmarks.figures import PROC, Figure
from tools.benchmarks.others import turns

EARLY_TURN, LATE_TURN = 10, 2_000
MEASURED_TURNS = 100
ENTRIES_GOAL = 10
TCP_INFO = struct.Struct("128xQ")
"""Linux's `struct tcp_info`, up to `tcpi_bytes_received`."""


@asynccontextmanager
async def run_chats(bed: Bed) -> AsyncIterator[turns.StartChat]:
    """Runs a worker for the manual's recipe of a chat, with a round for each message."""
    app, tutor = App(), Dialog("tutor", str, reply=str)

    @app.task("bench.answer")
    async def answer(history: list[str]) -> str:
        return turns.mock_model(history)

    @app.flow("bench.chat")
    async def chat(history: list[str]) -> list[str]:
        turn = await tutor.next(timeout=turns.IDLE_S)
        reply = await turn.reply(answer, [*history, turn.message])
        if isinstance(reply, str):
            history += [turn.message, reply]
        return chat.continue_as_new(history[-turns.KEPT_TEXTS :])

    async def start_chat(key: str) -> turns.Ask:
        handle = await chat.ensure(key, [])

        async def ask(message_id: str, text: str) -> str:
            return await (await handle.ask(tutor, text, message_id=message_id)).result()

        return ask

    await app.register(worker := Worker(bed.client, name="bench", concurrency=2 * turns.CHATS))
    async with worker:
        yield start_chat


class TurnCost(NamedTuple):
    cost: Cost
    entries: float
    read_bytes: float

    @property
    def cpu_ms(self) -> float:
        return (self.cost.peer_cpu_us + self.cost.client_cpu_us) / 1e3


async def long_chat(bed: Bed) -> list[Figure]:
    """Measures one chat early and late in its life, and then many chats together."""
    count, late_turn = bed.scaled(MEASURED_TURNS), bed.scaled(LATE_TURN)
    async with run_chats(bed) as start_chat:
        chat = await turns.Chat.start(start_chat)
        await chat.talk(EARLY_TURN - 1)
        early = await _measure(bed, [chat], count)
        await chat.talk(late_turn - 1 - chat.turns)
        late = await _measure(bed, [chat], count)
        together = await _measure(bed, await turns.start_chats(start_chat), bed.scaled(10))
    figures = [
        Figure(
            f"log entries of a turn, {name}",
            each.entries,
            "entries",
            "3 peers; caller and worker in 1 process",
            first=ENTRIES_GOAL,
            samples=each.cost.operations,
            **asdict(each.cost),
        )
        for name, each in (("1 chat", early), (f"{turns.CHATS} chats", together))
    ]
    for name, unit, first, last in (
        ("CPU time of peers, caller and worker", "ms", early.cpu_ms, late.cpu_ms),
        ("bytes that caller and worker read", "B", early.read_bytes, late.read_bytes),
    ):
        if first:
            name += f" at turn {late_turn:,}, compared with turn {EARLY_TURN}"
            how = f"means of the next {count} turns: {last:,.1f} and {first:,.1f} {unit}"
            figures.append(Figure(name, last / first, "times", how, first=1.2, samples=count))
    return figures


async def _measure(bed: Bed, chats: list[turns.Chat], count: int) -> TurnCost:
    read_bytes = 0

    async def talk() -> int:
        nonlocal read_bytes
        before = received_bytes()
        done = await turns.talk_together(chats, count)
        read_bytes = received_bytes() - before
        return done

    begin = (await bed.client.cluster.status()).commit_index
    cost = await bed.cost(talk)
    entries = (await bed.client.cluster.status()).commit_index - begin
    return TurnCost(cost, entries / cost.operations, read_bytes / cost.operations)


def received_bytes() -> int:
    """Returns the bytes that this process's open TCP connections have received; 0 without /proc."""
    total = 0
    for path in PROC.glob("self/fd/*"):
        # Most descriptors are something else, and some have been closed meanwhile.
        with suppress(OSError):
            if path.is_socket():
                with socket.fromfd(int(path.name), socket.AF_INET, socket.SOCK_STREAM) as copy:
                    info = copy.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, TCP_INFO.size)
                total += TCP_INFO.unpack(info)[0]
    return total

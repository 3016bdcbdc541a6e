"""Measures the turns of chats. One process is caller and worker.

In a turn, the caller sends a message with an id. The chat calls a mock model once, the system
records that call, and the caller gets the reply. The chat keeps its last turns for the next call.
"""

import asyncio
import itertools
import time
from collections.abc import Awaitable, Callable

from gaia_grpc.errors import InvariantError
from tools.benchmarks.others.steps import Result, time_each

CHATS = 32
MESSAGE_BYTES = 100
REPLY_BYTES = 1_000
KEPT_TEXTS = 16
"""The messages and replies of eight turns, so that turn 10 has as much state as any later one."""
IDLE_S = 3_600

RATE = f"turns a second, {CHATS} chats"
LONE = "one turn, 1 chat, p50"

Ask = Callable[[str, str], Awaitable[str]]
"""Takes a message's id and text, and returns the reply."""
StartChat = Callable[[str], Awaitable[Ask]]
"""Takes the chat's key."""

_chat_numbers = itertools.count()


def mock_model(history: list[str]) -> str:
    """Quotes the last two messages, so that the caller can tell that the state was kept."""
    return "".join(history[-3::2]).ljust(REPLY_BYTES, ".")


class Chat:
    """The caller of one chat, which checks each reply."""

    def __init__(self, ask: Ask) -> None:
        self._ask = ask
        self._previous = ""
        self.turns = 0

    @classmethod
    async def start(cls, start_chat: StartChat) -> Chat:
        return cls(await start_chat(f"chat-{next(_chat_numbers)}"))

    async def talk(self, turns: int = 1) -> None:
        for _ in range(turns):
            self.turns += 1
            message = f"Question {self.turns}".ljust(MESSAGE_BYTES, "?")
            reply = await self._ask(f"message-{self.turns}", message)
            if reply != (self._previous + message).ljust(REPLY_BYTES, "."):
                raise InvariantError(f"turn {self.turns} got a wrong reply: {reply!r:.250}")
            self._previous = message


async def start_chats(start_chat: StartChat) -> list[Chat]:
    """Returns chats that have had their first turn, which is slower."""
    chats = await asyncio.gather(*(Chat.start(start_chat) for _ in range(CHATS)))
    await talk_together(chats, 1)
    return chats


async def talk_together(chats: list[Chat], turns: int) -> int:
    """Lets each chat have that many turns; returns their sum."""
    await asyncio.gather(*(chat.talk(turns) for chat in chats))
    return len(chats) * turns


async def measure_turns(
    start_chat: StartChat, servers_cpu_s: Callable[[], float], turns: int, lone_turns: int
) -> dict[str, Result]:
    """Measures one chat, and then about `turns` turns of all chats together."""
    chats = await start_chats(start_chat)
    lone = await time_each(lambda _: chats[0].talk(), lone_turns)
    servers_s, client_s, begin_s = servers_cpu_s(), time.process_time(), time.perf_counter()
    count = await talk_together(chats, max(1, turns // CHATS))
    took_s, client_s = time.perf_counter() - begin_s, time.process_time() - client_s
    servers_s = servers_cpu_s() - servers_s
    rate = Result(count / took_s, count, servers_s / count * 1e6, client_s / count * 1e6)
    return {RATE: rate, LONE: lone}

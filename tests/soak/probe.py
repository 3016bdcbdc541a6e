"""Asks a real peer for its garbage: `python probe.py serve ...` is a peer that answers.

A peer freezes its objects after a long collection, and never frees the cycles among them.
"""

import asyncio
import gc
import json
import os
import re
import runpy
import signal
import sys
from collections import Counter

FREEZE, THAW = signal.SIGUSR1, signal.SIGUSR2
ANSWER_S = 60
PROGRAM = ("-P", __file__)


def answer(number, _):
    gc.collect()
    if number == FREEZE:
        gc.freeze()
    else:
        gc.unfreeze()
        gc.set_debug(gc.DEBUG_SAVEALL)
        gc.collect()
        gc.set_debug(0)
    garbage = Counter(type(each).__name__ for each in gc.garbage)
    gc.garbage.clear()
    if garbage:  # the peer has frozen it again, if the collection was long
        gc.unfreeze()
        gc.collect()
    os.write(sys.stderr.fileno(), f"PROBE {json.dumps(garbage)}\n".encode())


async def _ask(peer, number):
    def answers():
        return re.findall(r"PROBE (.*)\n", peer.log_path.read_text(errors="replace"))

    before = len(answers())
    os.kill(peer.pid, number)
    async with asyncio.timeout(ANSWER_S):
        while len(found := answers()) == before:  # noqa: ASYNC110  # a file has no event
            await asyncio.sleep(0.05)
    return Counter(json.loads(found[-1]))


async def freeze(peer):
    """Does what a long collection does."""
    await _ask(peer, FREEZE)


async def thaw(peer):
    """Returns the objects that the peer would have kept forever, as counts by type."""
    return await _ask(peer, THAW)


if __name__ == "__main__":
    signal.signal(FREEZE, answer)
    signal.signal(THAW, answer)
    runpy.run_module("gaia_grpc", run_name="__main__")

"""The tutor example for `gaia worker`, with a model that a test can hold, and that keeps a bill."""

import asyncio
import os
from pathlib import Path

import tutor_tasks
from tutor_tasks import app

__all__ = ["app"]

FOLDER = Path(os.environ["MODEL_FOLDER"])


async def model(texts):
    with (FOLDER / "bill").open("a") as bill:
        print(texts[-1], file=bill)
    yield f"About {texts[-1]}:"
    while (FOLDER / "held").exists():  # noqa: ASYNC110
        await asyncio.sleep(0.02)
    yield f" hint {len(texts) // 2 + 1}."


tutor_tasks.model = model

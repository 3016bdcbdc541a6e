"""The tutor example for `gaia worker`, with a model that a test can hold, and that keeps a bill."""

import os
import time
from pathlib import Path

import tutor_model
import tutor_tasks
from tutor_tasks import app

__all__ = ["app"]

FOLDER = Path(os.environ["MODEL_FOLDER"])


def words(messages):
    text = messages[-1]["content"]
    with (FOLDER / "bill").open("a") as bill:
        print(text, file=bill)
    yield f"About {text}:"
    while (FOLDER / "held").exists():
        time.sleep(0.02)
    yield f" hint {len(messages) // 2}."


tutor_model.words, tutor_tasks.MODEL = words, None

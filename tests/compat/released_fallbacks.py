"""An application whose flows catch errors, and then wait. They are in the records from 0.8.0 on.

Never change its tasks, types or step names. The steps fail only during the outage, so a flow that
repeats one after the upgrade takes another path.
"""

import asyncio

from pydantic import BaseModel

from gaia_grpc.app import App, step
from gaia_grpc.client import Fail
from tests.compat import released_flows

app = App()


class Quota(BaseModel):
    left: int


class Overloaded(Exception):  # noqa: N818  # records store this name
    def __init__(self, message: str, status_code: int, quota: Quota):
        super().__init__(message)
        self.status_code, self.quota = status_code, quota


class Draft(BaseModel):
    model: str


class ShortDraft(Draft):
    words: int = 20


def pay(call):
    """Returns whether the provider has an outage."""
    released_flows.provider.calls.append(call)
    return released_flows.provider.has_outage


async def ask_large_model(title) -> Draft:
    if pay(f"large {title}"):
        raise Overloaded("the model is busy", 529, Quota(left=3))
    return Draft(model="large")


async def ask_small_model(title) -> Draft:
    pay(f"small {title}")
    return ShortDraft(model="small")


async def look_up(title) -> str:
    if pay(f"look up {title}"):
        await asyncio.Event().wait()
    return "a glossary"


@app.task("translate")
async def translate(words: dict[str, str]) -> str:
    if words["language"] == "late":
        await released_flows.provider.wait_out_outage()
    if pay(f"translate {words}") and words["language"] == "rare":
        raise Fail("no translator", error_type="NoTranslator")
    return " ".join(words.values())


@app.flow("write-letter")
async def write_letter(title: str) -> list[str]:
    """It waits after an error, a timeout and a failed child. Its last map has their fallbacks."""
    seen = []
    try:
        draft = await step("large", ask_large_model, title)
    except Overloaded as error:
        seen.append((str(error), error.status_code, error.quota))
        draft = await step("small", ask_small_model, title)
    try:
        async with asyncio.timeout(0.2):
            glossary = await step("glossary", look_up, title)
    except TimeoutError:
        glossary = "no glossary"
    words = {"title": title, "model": draft.model, "glossary": glossary}
    [rare] = await translate.map("rare", [words | {"language": "rare"}])
    words["rare"] = type(rare).__name__
    letters = await translate.map("all", [words | {"language": each} for each in ("de", "late")])
    return [repr(each) for each in (*seen, draft, letters)]

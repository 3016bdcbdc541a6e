"""Tasks for the manual's recipe for SQLAlchemy, which the test saves as the module `recipe`."""

import asyncio

import sqlalchemy
from recipe import Session, app

from gaia_grpc.app import step


def query(text: str) -> list[int]:
    return list(Session.execute(sqlalchemy.text(text)).one())


@app.task("plain")
def plain(text: str) -> list[int]:
    return query(text)


@app.task("async")
async def on_loop(text: str) -> list[int]:
    return await asyncio.to_thread(query, text)


@app.task("step")
async def with_step(text: str) -> list[int]:
    return await step("query", query, text)

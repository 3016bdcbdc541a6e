"""Tasks for the manual's recipe for SQLAlchemy, which the test saves as the module `recipe`."""

import asyncio
import gc

import sqlalchemy
from recipe import Session, app, save
from sqlalchemy.orm import scoped_session

from gaia_grpc.app import step
from gaia_grpc.client import current_job


def query(text: str) -> list[int]:
    with Session.begin() as session:
        return list(session.execute(sqlalchemy.text(text)).one())


@app.task("plain")
def plain(text: str) -> list[int]:
    return query(text)


@app.task("async")
async def on_loop(text: str) -> list[int]:
    return await asyncio.to_thread(query, text)


@app.task("step")
async def with_step(text: str) -> list[int]:
    return await step("query", query, text)


@app.task("impatient", timeout=0.5)
async def impatient(text: str) -> list[int]:
    return await step("query", query, text)


@app.task("retried")
async def retried(essay: str) -> None:
    await step("save", save, essay)
    if current_job().attempt == 1:
        raise ConnectionError


@app.task("create")
def create(table: str) -> None:
    with Session.begin() as session:
        session.execute(sqlalchemy.text(f"create table {table}"))


scoped = scoped_session(Session)
gc.disable()  # as in an idle worker, no collection comes by chance


def mark(student: str) -> None:
    scoped.execute(sqlalchemy.text("insert into marks values (:student)"), {"student": student})
    if student.startswith("rejected"):
        raise ValueError(student)
    scoped.commit()


app.task("save")(mark)


@app.task("save_in_step")
async def save_in_step(student: str) -> None:
    await step("mark", mark, student)

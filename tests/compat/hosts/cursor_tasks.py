"""Tasks that catch Django's errors, or use a cursor for longer than one call."""

import asyncio
import gc
import os
import sqlite3
import threading
import time
from collections.abc import Callable
from contextlib import suppress

import django
from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import IntegrityError, connection, connections, models, transaction

from gaia_grpc.app import App, step

DATABASE = {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": "127.0.0.1",
    "PORT": os.environ["DATABASE_PORT"],
    "NAME": "postgres",
    "USER": "postgres",
    "CONN_MAX_AGE": int(os.environ["CONN_MAX_AGE"]),
    "OPTIONS": {"pool": {"min_size": 1, "max_size": 2}} if os.environ["POOL"] else {},
}
SQLITE = {"ENGINE": "django.db.backends.sqlite3", "NAME": "school.db"}
settings.configure(DATABASES={"default": DATABASE, "sqlite": SQLITE})
django.setup()
gc.disable()  # a waiting worker makes too little garbage for a collection
app = App()
INSERT = "insert into marks values (%s)"


class Mark(models.Model):
    student = models.TextField(primary_key=True)

    class Meta:
        app_label, db_table = "school", "marks"


with connections["sqlite"].schema_editor() as editor:
    editor.create_model(Mark)
sqlite_connections: list[sqlite3.Connection] = []


def query(text: str) -> int:
    with connection.cursor() as cursor:
        cursor.execute(text)
        return cursor.fetchone()[0]


def insert_by_cursor() -> None:
    cursor = connection.cursor()
    with suppress(IntegrityError):
        cursor.execute(INSERT, ["Anna"])


def insert_by_many() -> None:
    cursor = connection.cursor()
    with suppress(IntegrityError):
        cursor.executemany(INSERT, [["Anna"]])


def insert_by_model() -> None:
    with suppress(IntegrityError):
        Mark.objects.using("sqlite").create(student="Anna")
    sqlite_connections.append(connections["sqlite"].connection)


def insert_by_transaction() -> None:
    with suppress(IntegrityError), transaction.atomic("sqlite"):
        Mark.objects.using("sqlite").create(student="Anna")
    sqlite_connections.append(connections["sqlite"].connection)


@app.task("catch")
async def catch(way: str) -> None:
    await sync_to_async(globals()[f"insert_by_{way}"])()


@app.task("catch_in_thread")
async def catch_in_thread(way: str) -> None:
    await asyncio.to_thread(globals()[f"insert_by_{way}"])


def is_open(handle: sqlite3.Connection) -> bool:
    """It makes no query, since another thread may be closing the connection."""
    try:
        _ = handle.isolation_level
    except sqlite3.ProgrammingError:
        return False
    return True


@app.task("open_on_sqlite")
def open_on_sqlite(wait_s: float) -> int:
    """Returns the number of connections that are still open after at most this time."""
    ends_s = time.monotonic() + wait_s
    while (count := sum(map(is_open, sqlite_connections))) and time.monotonic() < ends_s:
        time.sleep(0.01)
    return count


has_cursor, has_begun, has_saved = (threading.Event() for _ in range(3))


@app.task("save_across_calls")
async def save_across_calls(student: str) -> None:
    cursor = await asyncio.to_thread(lambda: connection.cursor())
    has_cursor.set()
    await asyncio.to_thread(has_begun.wait)
    await asyncio.to_thread(cursor.execute, INSERT, [student])
    await asyncio.to_thread(cursor.close)
    has_saved.set()


@app.task("roll_back")
def roll_back(_: str) -> None:
    """Would undo the insert of `save_across_calls`, if it got that task's connection."""
    has_cursor.wait()
    with transaction.atomic():
        query("select 1")
        has_begun.set()
        has_saved.wait()
        transaction.set_rollback(True)


exports: list[tuple[asyncio.Task, asyncio.Event]] = []


async def export_by_iterator(pause: Callable) -> int:
    rows = Mark.objects.aiterator(chunk_size=1)
    await anext(rows)
    await pause()
    return 1 + len([row async for row in rows])


async def export_by_cursor(pause: Callable) -> int:
    cursor = await sync_to_async(lambda: connection.cursor())()
    await pause()
    await sync_to_async(cursor.execute)("select count(*) from marks")
    return (await sync_to_async(cursor.fetchone)())[0]


@app.task("begin_export")
async def begin_export(way: str) -> None:
    has_paused, may_go_on = asyncio.Event(), asyncio.Event()

    async def pause() -> None:
        has_paused.set()
        await may_go_on.wait()

    exports.append((asyncio.create_task(globals()[f"export_by_{way}"](pause)), may_go_on))
    await has_paused.wait()
    await Mark.objects.acount()


@app.task("end_export")
async def end_export(_: str) -> int:
    export, may_go_on = exports.pop()
    may_go_on.set()
    return await export


all_slots = threading.Barrier(int(os.environ["SLOTS"]))


def query_beside_the_others() -> None:
    query("select 1")
    all_slots.wait()


@app.task("burst")
async def burst(way: str) -> None:
    if way == "step":
        await step("query", query_beside_the_others)
    elif way == "thread":
        await asyncio.to_thread(query_beside_the_others)
    else:
        await sync_to_async(query_beside_the_others)()


has_session, may_end = threading.Event(), asyncio.Event()


@app.task("outlast")
async def outlast(_: str) -> bool:
    """Returns whether the attempt has kept its session."""
    backend = await sync_to_async(query)("select pg_backend_pid()")
    has_session.set()
    await may_end.wait()
    return backend == await sync_to_async(query)("select pg_backend_pid()")


@app.task("query_later")
def query_later(_: str) -> None:
    has_session.wait()
    query("select 1")


@app.task("end_outlasting")
async def end_outlasting(_: str) -> None:
    may_end.set()

"""Django tasks for many schools, each with its own database or its own tenant in the session."""

import asyncio
import multiprocessing
import os
from contextlib import nullcontext
from contextvars import ContextVar
from unittest import mock

import django
from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import connection, connections, transaction
from django.db.backends.signals import connection_created
from django.dispatch import receiver

from gaia_grpc.app import App

DATABASE = {
    "ENGINE": "django.db.backends.postgresql",
    "NAME": "postgres",
    "USER": "postgres",
    "HOST": "127.0.0.1",
    "PORT": os.environ["DATABASE_PORT"],
    "CONN_MAX_AGE": int(os.environ["CONN_MAX_AGE"]),
}
if os.environ["POOL"]:
    DATABASE |= {"OPTIONS": {"pool": {"min_size": 1, "max_size": 4}}}
settings.configure(DATABASES={"default": DATABASE})
django.setup()
app = App()

SET_SCHOOL = "select set_config('app.school', %s, false)"
GET_SCHOOL = "select coalesce(current_setting('app.school', true), '')"
current_school = ContextVar("school", default="")
all_slots_wait = asyncio.Barrier(int(os.environ["SLOTS"]))


def fetch(text, *parameters, using="default"):
    with connections[using].cursor() as cursor:
        cursor.execute(text, parameters or None)
        return cursor.fetchone()[0] if cursor.description else None


afetch = sync_to_async(fetch)


async def fetch_after_the_model(text):
    await all_slots_wait.wait()
    return await afetch(text)


@app.task("by_function")
async def by_function(school: str) -> str:
    await afetch("select set_school(%s)", school)
    return await fetch_after_the_model(GET_SCHOOL)


@app.task("by_callproc")
async def by_callproc(school: str) -> str:
    await sync_to_async(lambda: connection.cursor().callproc("set_school", [school]))()
    return await fetch_after_the_model(GET_SCHOOL)


turn = asyncio.Lock()


@app.task("in_turn")
async def in_turn(school: str) -> str:
    async with turn:  # so that a pool would give each task the connection of the one before
        await afetch(SET_SCHOOL, school)
    return await fetch_after_the_model(GET_SCHOOL)


@app.task("by_driver")
async def by_driver(school: str) -> str:
    await afetch("select 1")
    await sync_to_async(lambda: connection.connection.execute(SET_SCHOOL, [school]).close())()
    return await fetch_after_the_model(GET_SCHOOL)


@receiver(connection_created)
def choose_school(**_):
    if school := current_school.get():
        fetch(SET_SCHOOL, school)


@app.task("by_signal")
async def by_signal(school: str) -> str:
    current_school.set(school)
    await afetch("select 1")
    return await fetch_after_the_model(GET_SCHOOL)


@app.task("where")
async def where(school: str) -> str:
    def use_its_database():
        connection.close()
        connection.settings_dict = {**connection.settings_dict, "NAME": school}

    await sync_to_async(use_its_database)()
    await afetch("select 1")
    return await fetch_after_the_model("select current_database()")


@app.task("in_schema")
async def in_schema(_: str) -> int:
    await afetch("SET search_path = public")  # as django-tenants does for each cursor
    return await afetch("select pg_backend_pid()")


def choose_tenant(school):
    """Like django-tenants, it sets the tenant once after each `close`."""
    connection.tenant, connection.is_tenant_set = school, False
    close = connection.close

    def close_and_forget():
        connection.is_tenant_set = False
        close()

    connection.close = close_and_forget


def backend_and_tenant():
    if not connection.is_tenant_set:
        fetch(SET_SCHOOL, connection.tenant)
        connection.is_tenant_set = True
    return fetch("select pg_backend_pid()"), fetch(GET_SCHOOL)


@app.task("fork")
def fork(way: str) -> list[tuple[int, str]]:
    """Returns what the handler sees, then two children, and then the handler again."""
    choose_tenant("oak")
    with transaction.atomic() if way == "in a transaction" else nullcontext():
        seen = [backend_and_tenant()]
        if way == "closed":
            connections.close_all()
        for _ in range(2):
            with multiprocessing.get_context("fork").Pool(1) as pool:
                seen.append(pool.apply(backend_and_tenant))
        return [*seen, backend_and_tenant()]


@app.task("welcome")
async def welcome(school: str) -> str:
    """Adds a database, and another at the moment in which the worker reads the list."""
    create = connections.create_connection

    def create_beside_another_task(alias):
        if alias == school:
            connections.databases["other"] = dict(connections.databases["default"])
        return create(alias)

    connections.databases[school] = dict(connections.databases["default"])
    with mock.patch.object(connections, "create_connection", create_beside_another_task):
        return await afetch("select current_database()", using=school)


background = []
has_lock, may_unlock = asyncio.Event(), asyncio.Event()


@app.task("rebuild_later")
async def rebuild_later(_: str) -> None:
    async def rebuild(handler):
        await asyncio.wait({handler})
        await afetch("select pg_advisory_lock(7)")
        has_lock.set()
        await may_unlock.wait()
        return await afetch("select pg_advisory_unlock(7)")

    background.append(asyncio.create_task(rebuild(asyncio.current_task())))


@app.task("await_lock")
async def await_lock(_: str) -> None:
    await has_lock.wait()


@app.task("unlock")
async def unlock(_: str) -> bool:
    may_unlock.set()
    return await background[0]

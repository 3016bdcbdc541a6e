"""Tasks that query PostgreSQL through Django. Each returns its backend and the number of all."""

import os

import django
from asgiref.sync import sync_to_async
from django.conf import settings
from django.db import connection

from gaia_grpc.app import App, step

DATABASE = {
    "ENGINE": "django.db.backends.postgresql",
    "HOST": "127.0.0.1",
    "PORT": os.environ["DATABASE_PORT"],
    "NAME": "postgres",
    "USER": "postgres",
    "CONN_MAX_AGE": int(os.environ["CONN_MAX_AGE"]),
}
settings.configure(DATABASES={"default": DATABASE})
django.setup()
app = App()


def query(text: str) -> list[int]:
    with connection.cursor() as cursor:
        cursor.execute(text)
        return list(cursor.fetchone())


query("select 1")  # Django refuses this on an event loop
connection.close()


@app.task("plain")
def plain(text: str) -> list[int]:
    return query(text)


@app.task("async")
async def on_loop(text: str) -> list[int]:
    return await sync_to_async(query)(text)  # as `Model.objects.aget` does


@app.task("step")
async def with_step(text: str) -> list[int]:
    return await step("query", query, text)


@app.task("impatient", timeout=0.5)
async def impatient(text: str) -> list[int]:
    return await sync_to_async(query)(text)

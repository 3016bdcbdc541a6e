"""`gaia worker` closes Django's connections that nobody uses, and no others."""

import asyncio

import pytest

from tests.compat.hosts.test_databases import CLIENTS, database, run, working
from tests.support.patience import PATIENCE_S

__all__ = ["database", "working"]
psycopg = pytest.importorskip("psycopg")


@pytest.fixture
def until_at_most(database):
    """Waits until the database has no more connections than this, apart from the test's own."""

    async def wait(limit):
        async with asyncio.timeout(PATIENCE_S):
            while own.execute(f"select count(*) - 1 > {limit} {CLIENTS}").fetchone()[0]:  # noqa: ASYNC110
                await asyncio.sleep(0.05)

    with psycopg.connect(database.address, autocommit=True) as own:
        yield wait


@pytest.mark.parametrize("pool", ["", "yes"], ids=["default", "pool"])
async def test_a_caught_error_keeps_no_connection(working, until_at_most, pool):
    async with working("cursor", slots=2, pool=pool) as client:
        # `asyncio.to_thread` returns before its thread has closed its connections.
        for kind, wait_s in (("catch", 0), ("catch_in_thread", PATIENCE_S)):
            for way in ("cursor", "many", "model", "transaction"):
                for _ in range(3):  # more than the pool has
                    await run(client, kind, way)
                assert await run(client, "open_on_sqlite", wait_s) == 0, (kind, way)
                await until_at_most(2 if pool else 0)


@pytest.mark.parametrize("pool", ["", "yes"], ids=["default", "pool"])
async def test_a_cursor_in_use_keeps_its_own_connection(working, database, until_at_most, pool):
    async with working("cursor", slots=2, pool=pool) as client:
        await asyncio.gather(run(client, "save_across_calls", "Anna"), run(client, "roll_back"))
        assert database.query("select array_agg(student) from marks") == ["Anna"]

        database.query("insert into marks values ('Ben'), ('Cem'), ('Dora'), ('Emil')")
        for way in ("iterator", "cursor"):
            await run(client, "begin_export", way)
            assert await run(client, "end_export") == 5
        await until_at_most(2 if pool else 0)


async def test_only_idle_threads_close_their_connections_after_the_maximum_age(
    working, until_at_most
):
    ways = ["async", "async", "step", "step", "thread", "thread"]
    async with working("cursor", max_age=1, slots=len(ways)) as client:
        await asyncio.gather(*(run(client, "burst", way) for way in ways))
        outlasting = asyncio.create_task(run(client, "outlast"))  # in one of these threads
        await run(client, "query_later")
        await until_at_most(1)  # even a thread that became idle later has closed its own
        await run(client, "end_outlasting")
        assert await outlasting
        await until_at_most(0)

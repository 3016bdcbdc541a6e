import asyncio
from functools import partial

from gaia_grpc.common.expiries import Expiries
from tests.support.served_peer import eventually


async def test_each_timeout_that_was_not_removed_runs_out_once_and_not_early():
    loop, expiries, ended = asyncio.get_running_loop(), Expiries(), []

    def note(key):
        ended.append((key, loop.time() - begin_s >= key - 0.001))

    begin_s = loop.time()
    for timeout_s in (3600, 0.06, 0.01, 0.02):
        expiries.add(timeout_s, timeout_s, partial(note, timeout_s))
    expiries.remove(0.01)
    await eventually(lambda: len(expiries) == 1)
    assert sorted(ended) == [(0.02, True), (0.06, True)]


async def test_a_timeout_may_remove_another_that_is_due():
    expiries, ended = Expiries(), []
    asyncio.get_running_loop().set_exception_handler(lambda _, error: ended.append(error))
    expiries.add("first", 0, lambda: expiries.remove("second"))
    expiries.add("second", 0, lambda: ended.append("second"))
    expiries.add("third", 0.01, lambda: ended.append("third"))
    await eventually(lambda: not expiries)
    assert ended == ["third"]

"""Apps that fork, or that end without closing their client: `ending_apps.py NAME ADDRESS ...`."""

import asyncio
import multiprocessing
import os
import signal
import sys
import time
import warnings
from collections.abc import Callable

from gaia_grpc.client import BlockingClient, Client, connect_blocking
from gaia_grpc.client._failover import _address_book
from gaia_grpc.client.process import loop_end
from gaia_grpc.client.process.signals import on_stop_signals
from gaia_grpc.client.publisher import MAX_CALL_BATCHES
from gaia_grpc.errors import GaiaError

FORK = multiprocessing.get_context("fork")


def record_fifty(client: BlockingClient, spool: str = "") -> None:
    opened = client.metrics.open_spool(spool) if spool else None
    app = client.metrics.buffer(student_id="ana", app_name="math", spool=opened)
    for number in range(50):
        app.record("keypress", number)


def script(address: str, spool: str = "") -> None:
    record_fifty(connect_blocking(address, connect_timeout=0), spool)


def hurried_script(address: str, spool: str = "") -> None:
    loop_end.LAST_FLUSH_S = 0.2
    script(address, spool)


def failing_script(address: str) -> None:
    script(address)
    sys.exit("an error of the app")


def asyncio_script(address: str) -> None:
    async def main() -> None:
        client = await Client.connect(address)
        app = client.metrics.buffer(student_id="ana", app_name="math")
        for number in range(50):
            app.record("keypress", number)

    asyncio.run(main())


def script_with_an_earlier_call(address):
    client = connect_blocking(address)
    client.tasks.stats()
    record_fifty(client)


def script_whose_last_metrics_need_several_calls(address):
    loop_end.LAST_FLUSH_S = 60.0  # on a busy machine, 2,500 buffers need more than the default

    async def main():
        client = await Client.connect(address, connect_timeout=0)
        for number in range(5 * MAX_CALL_BATCHES):
            client.metrics.buffer(student_id=f"s{number}", app_name="math").record("keypress", 1)

    asyncio.run(main())


def script_that_holds_a_lock(address):
    async def hold(is_held):
        client = await Client.connect(address)
        async with client.locks.hold("report", owner="app", lease=600):
            is_held.set()
            await asyncio.Event().wait()

    async def main():
        holder = asyncio.create_task(hold(is_held := asyncio.Event()))
        await is_held.wait()
        return holder

    asyncio.run(main())


def script_with_its_own_loop(address):
    async def main():
        client = await Client.connect(address)
        for _ in range(2):  # the second call opens a stream
            await client.tasks.stats()

    loop = asyncio.new_event_loop()
    loop.run_until_complete(main())
    loop.close()


def many_runs(address, ending):
    async def main():
        client = await Client.connect(address)
        await client.tasks.get(await client.tasks.enqueue("grade"))
        if ending == "closes":
            await client.close()

    for _ in range(100):
        asyncio.run(main())


def script_whose_peer_freezes(address, pid):
    """Ends while the client tries a second connection."""

    async def main():
        client = await Client.connect(address)
        os.kill(int(pid), signal.SIGSTOP)
        call, links = (
            asyncio.create_task(client.tasks.stats()),
            client.connection._supervisor._links,
        )
        while len({each.peer for each in links if each.peer.channel.connections}) < 2:
            assert not (await asyncio.wait([call], timeout=0.01))[0]
        call.cancel()
        await asyncio.wait([call])

    loop = asyncio.new_event_loop()
    loop.run_until_complete(main())
    loop.close()


def children_of_idle_clients(address):
    """One client has its loop in another thread, and one in the thread that forks."""

    async def main(blocking):
        async with Client.connect(address) as client:
            for _ in range(20):
                for _ in range(2):
                    await asyncio.to_thread(blocking.tasks.stats)
                    await client.tasks.enqueue("grade")
                child = FORK.Process(target=sum, args=(range(10**6),))
                child.start()
                child.join()
                assert child.exitcode == 0

    with connect_blocking(address) as blocking:
        asyncio.run(main(blocking))


def children_during_discovery(address):
    """The peer leaves the requests for its status open. One loop runs in another thread."""
    _address_book.CHECK_TIMEOUT_S = 600  # a busy machine may fork for longer than the default

    async def main():
        async with Client.connect(address, connect_timeout=0) as client:
            await client.locks.get("door")
            for _ in range(20):
                await asyncio.sleep(0.02)
                child = FORK.Process(target=time.sleep, args=(0.02,))
                child.start()
                child.join()
                assert child.exitcode == 0

    with connect_blocking(address, connect_timeout=0) as blocking:
        blocking.locks.get("door")
        asyncio.run(main())


def child_with_own_client(address: str) -> None:
    child = FORK.Process(target=script, args=(address,))
    child.start()
    child.join()
    sys.exit(child.exitcode)


def children_of_a_client(address: str) -> None:
    """Prints what each use of gRPC says in a child, and then whether the parent still works."""
    with connect_blocking(address) as client, client.locks.hold("door", owner="parent"):
        app = client.metrics.buffer(student_id="ana", app_name="math")
        uses: dict[str, Callable[[], object]] = {
            "call": lambda: client.cluster.status(timeout=5),
            "list": lambda: list(client.tasks.list()),
            "record": lambda: app.record("keypress"),
            "flush": app.flush,
            "connect": lambda: connect_blocking(address),
            "asyncio": lambda: asyncio.run(Client.connect(address).open()),
        }
        warnings.filterwarnings("ignore", "This process .* is multi-threaded")  # Python's own
        for name, use in uses.items():
            if not (child := os.fork()):
                try:
                    use()
                except GaiaError as error:
                    print(name, type(error).__name__, "connect after the fork" in error.message)
                sys.exit(0)  # ends the blocks of the parent's objects too, and runs exit functions
            _, status = os.waitpid(child, 0)
            assert status == 0, (name, status)
        print("parent", client.cluster.status().node_id, app.record("keypress"))


def children_terminated_at_once():
    with on_stop_signals(lambda: print("stop")):
        for _ in range(20):
            is_signalled = FORK.Semaphore(0)
            child = FORK.Process(target=is_signalled.acquire)
            child.start()
            child.terminate()
            is_signalled.release()
            child.join()
            assert child.exitcode == -signal.SIGTERM
        signal.raise_signal(signal.SIGTERM)


def second_run(address: str) -> None:
    client = Client.connect(address)
    kept = []

    async def first() -> None:
        await client.open()
        kept.append(client.metrics.buffer(student_id="ana", app_name="math"))

    async def second() -> None:
        for use in (
            lambda: client.cluster.status(),
            lambda: client.tasks.result("t", timeout=1),
            lambda: client.metrics.buffer(student_id="ben", app_name="math"),
            lambda: kept[0].record("keypress"),
        ):
            try:
                await use()
            except GaiaError as error:
                print(error.message)
        await client.close()

    asyncio.run(first())
    asyncio.run(second())


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])

"""Real proxies with the files of deploy/, before peers whose own addresses no client can reach."""

import asyncio
import json
import re
import subprocess
from contextlib import AsyncExitStack
from itertools import count
from pathlib import Path

import grpc
import httpx
import pytest

from gaia_grpc.cli.connect import require_matching_tls
from gaia_grpc.cli.main import main
from gaia_grpc.client import Client, Worker
from gaia_grpc.testing import Cluster, InjuredCluster, free_ports, peer_environment
from tests.client.recording_peer import RecordingPeer
from tests.support.forked_commands import gaia_program
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import NOBODY_IS_LOST
from tests.support.proxies import PROXIES, TRAEFIK, configure, running, running_proxy
from tests.support.quick_run import few
from tests.support.served_peer import eventually

pytestmark = [pytest.mark.e2e, pytest.mark.uncounted, pytest.mark.timeout(600)]

TCP, HTTP2, NGINX = PROXIES
CASES = [
    (TCP, True, "grpcio"), (HTTP2, False, "nghttp2"), (NGINX, False, "grpcio"),
    (TCP, False, "nghttp2"), (HTTP2, True, "grpcio"), (NGINX, True, "nghttp2"),
]  # fmt: skip
"""The proxy, whether the cluster is secure, and the client's transport."""


async def gaia(variables, *words):
    done = await asyncio.to_thread(
        subprocess.run,
        [gaia_program(), *map(str, words), "--json"],
        env=peer_environment(variables),
        capture_output=True,
        text=True,
        timeout=2 * PATIENCE_S,
    )
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout), done.stderr


async def echo(job):
    return job.payload


def injure(cluster, fault, victim):
    if fault == "cut":
        cluster.network.isolate(victim, cluster.node_ids)
    else:
        (cluster.kill if fault == "kill" else cluster.pause)(victim)


@pytest.mark.parametrize(("proxy", "secure", "transport"), few(CASES, 3))
async def test_a_worker_alerts_and_a_backup_outlast_each_fault(proxy, secure, transport, tmp_path):
    hidden = {
        f"n{at}": {"GAIA_ADVERTISE": f"127.0.0.1:{port}"}
        for at, port in enumerate(free_ports(3), 1)
    }
    async with AsyncExitStack() as stack:
        cluster = InjuredCluster(3, secure=secure, settings=NOBODY_IS_LOST, environment_of=hidden)
        await stack.enter_async_context(cluster)
        known = Path(cluster.credentials) if secure else None
        address = await stack.enter_async_context(
            running_proxy(proxy, cluster.addresses, tmp_path / "proxy", known)
        )
        file = str(tmp_path / "proxy" / "client.json") if secure else ""
        variables = {"GAIA_CLUSTER": address, "GAIA_CREDENTIALS": file}

        def connect():
            client = Client.connect(
                address, credentials=file, transport=transport, timeout=PATIENCE_S
            )
            return stack.enter_async_context(client)

        client, numbers = await connect(), count(1)
        worker = Worker(await connect(), name="grader")
        worker.task("echo")(echo)
        await stack.enter_async_context(worker)
        # With a board at each peer, each fault hits one.
        boards = [(await connect()).alerts.listen(progress_interval=1) for _ in cluster.node_ids]
        for board in boards:
            await stack.enter_async_context(board)
        for fault in ("freeze", "cut", "kill"):
            victim = (await client.cluster.status()).node_id
            await asyncio.to_thread(injure, cluster, fault, victim)
            student = f"student-{(number := next(numbers))}"
            async with asyncio.timeout(2 * PATIENCE_S):
                assert await client.tasks.run("echo", student.encode()) == student.encode()
                async with client.metrics.buffer(student_id=student, app_name="math") as buffer:
                    buffer.record("help")
                for board in boards:
                    while (await board.next()).alert.student_id != student:
                        pass
            saved, warnings = await gaia(variables, "backup", tmp_path / fault)
            assert saved["counts"]["tasks"] == number
            # The proxy may drop the injured peer between its status and the report.
            assert set(re.findall(r"(\w+) could not record", warnings)) <= {victim}, warnings
            await cluster.aio.heal()


@pytest.mark.parametrize("proxy", PROXIES)
async def test_waiting_calls_do_not_fill_a_proxy(proxy, cluster3, tmp_path):
    """Each kind alone has more calls than the 512 connections of this nginx."""
    async with (
        running_proxy(proxy, cluster3.addresses, tmp_path / "proxy") as address,
        Client.connect(address, discover_peers=False, timeout=PATIENCE_S) as client,
    ):
        name, tasks, locks = tmp_path.name, client.tasks, client.locks
        task_id = (await tasks.enqueue(name)).task_id
        await locks.acquire(name, owner="first", lease=300)
        calls = [tasks.result(task_id) for _ in range(600)]
        calls += [locks.acquire(name, owner=f"o{number}", wait=60) for number in range(600)]
        waits = [asyncio.create_task(each) for each in calls]
        links = client.connection._supervisor._links
        await eventually(
            lambda: (
                sum(c.waits for at in links if at.stream for c in at.stream.sent.values())
                >= len(waits)
            )
        )
        assert (await client.cluster.status()).node_id, "a plain RPC gets through"
        assert not any(each.done() for each in waits)
        for each in waits:
            each.cancel()
        await asyncio.wait(waits)


async def test_the_errors_of_other_calls_take_no_peer_from_heartbeats_behind_nginx(tmp_path):
    ports, service = free_ports(2), "/gaia.session.v1.SessionService"
    async with (
        running_proxy(NGINX, [f"127.0.0.1:{each}" for each in ports], tmp_path / "p") as address,
        grpc.aio.insecure_channel(address) as channel,
    ):
        with pytest.raises(grpc.RpcError, match="502"):
            await channel.unary_unary(f"{service}/GetSession")(b"", timeout=PATIENCE_S)
        with RecordingPeer(port=ports[0]) as peer:
            await channel.unary_unary(f"{service}/Heartbeat")(b"", timeout=PATIENCE_S)
        assert [each.name for each in peer.calls] == ["Heartbeat"]


@pytest.mark.parametrize("secure", [False, True])
async def test_a_result_and_an_alert_outlast_a_restart_of_traefik(secure, tmp_path):
    """It returns without its route, and responds with 404 until it has read that."""
    folder, [port] = tmp_path / "proxy", free_ports(1)
    attempts, may_finish = asyncio.Queue(), asyncio.Event()

    async def grade(job):
        attempts.put_nowait(job)
        await may_finish.wait()
        return b"graded"

    async with AsyncExitStack() as proxy, AsyncExitStack() as stack:
        enter = stack.enter_async_context
        cluster = await enter(Cluster(3, secure=secure, settings=NOBODY_IS_LOST))
        command = configure(TRAEFIK, cluster.addresses, folder, cluster.credentials, port)
        address = await proxy.enter_async_context(running(command, folder, port))
        file = str(folder / "client.json") if secure else ""
        client = await enter(
            Client.connect(address, credentials=file, discover_peers=False, timeout=PATIENCE_S)
        )
        worker = Worker(client, name="grader")
        worker.task("grade")(grade)
        await enter(worker)
        board = await enter(client.alerts.listen(progress_interval=1))
        buffer = await enter(client.metrics.buffer(student_id="ben", app_name="math"))
        await enter(asyncio.timeout(2 * PATIENCE_S))
        result = asyncio.create_task(client.tasks.run("grade"))
        await attempts.get()

        await proxy.aclose()
        routes = (folder / "gaia.yml").read_text()
        (folder / "gaia.yml").write_text(routes.replace("PathPrefix(`/`)", "Path(`/other`)"))
        with (folder / "traefik.yml").open("a") as static:
            static.write("accessLog: {}\n")
        await proxy.enter_async_context(running(command, folder, port))
        may_finish.set()
        buffer.record("help")
        await eventually(lambda: '" 404 ' in (folder / "proxy.log").read_text())
        (folder / "gaia.yml").write_text(routes)

        assert await result == b"graded"
        assert attempts.empty(), "the task ran once"
        while (await board.next()).alert.student_id != "ben":
            pass


async def until_status(address, status):
    async with asyncio.timeout(PATIENCE_S), httpx.AsyncClient(trust_env=False) as http:
        while (await http.get(f"http://{address}", timeout=PATIENCE_S)).status_code != status:  # noqa: ASYNC110
            await asyncio.sleep(0.05)


@pytest.mark.parametrize("status", [404, 502, 503])
async def test_traefik_without_peers_is_not_mistaken_for_a_secure_cluster(tmp_path, capsys, status):
    """It also accepts TLS on an open port, with a certificate of its own."""
    folder, [port, *unused] = tmp_path / "proxy", free_ports(4)
    command = configure(TRAEFIK, [f"127.0.0.1:{each}" for each in unused], folder, None, port)
    shipped = (folder / "gaia.yml").read_text()
    routes = {404: "", 502: re.sub("healthCheck: .*", "", shipped), 503: shipped}
    (folder / "gaia.yml").write_text(routes[status])
    async with running(command, folder, port) as address:
        await until_status(address, status)  # it listens before it has loaded its routes
        assert await asyncio.to_thread(main, ["tasks", "list", "--cluster", address]) == 1
        await asyncio.to_thread(require_matching_tls, [address])  # or `gaia web` would not start
    assert "no healthy peer" in capsys.readouterr().err

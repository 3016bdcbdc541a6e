"""The comparison with other systems, over systems that are quick to start."""

import asyncio
import io
import os
import socket
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, nullcontext
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from gaia_grpc.errors import InvariantError
from gaia_grpc.testing import Cluster
from tools.benchmarks import dialog, others, run
from tools.benchmarks.bed import Cost, make_bed
from tools.benchmarks.load import repeat
from tools.benchmarks.others import compare as comparison
from tools.benchmarks.others import dbos, install, steps, temporal, turns
from tools.benchmarks.others.compare import CYCLES, ETCD, GAIA, WRITES, compare
from tools.benchmarks.others.etcd import encode_put
from tools.benchmarks.others.install import MissingError, find_conda_program, find_program
from tools.benchmarks.others.system import System, run_program, run_server


async def do_nothing() -> None:
    await asyncio.sleep(0)


@asynccontextmanager
async def start_instantly(folder: Path) -> AsyncIterator[System]:
    async def timed_claim():
        return 0.004

    yield System(do_nothing, do_nothing, timed_claim=timed_claim)


@asynccontextmanager
async def start_without_cycles(folder: Path) -> AsyncIterator[System]:
    yield System(do_nothing)


@asynccontextmanager
async def start_never(folder: Path) -> AsyncIterator[System]:
    raise MissingError("no such program here")
    yield


async def test_systems_run_in_turn_and_a_missing_one_is_named(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(comparison, "ROUNDS", 2)
    monkeypatch.setattr(comparison, "SECONDS", 0.01)
    told: list[str] = []
    systems = {GAIA: start_instantly, ETCD: start_without_cycles, "absent": start_never}
    figures, left_out = await compare(systems, tell=told.append)
    assert [line.partition(",")[0] for line in told] == [GAIA, ETCD, "absent", GAIA, ETCD]
    assert left_out == ["absent: no such program here"]
    names = {figure.name for figure in figures}
    assert {f"{WRITES}: {GAIA}", f"{WRITES}: {ETCD}", f"{CYCLES}: {GAIA}"} <= names
    assert f"{CYCLES}: {ETCD}" not in names
    ratios = {figure.name: figure for figure in figures if figure.unit == "times"}
    assert set(ratios) == {
        f"{measure}: {GAIA}, compared with {ETCD}"
        for measure in (comparison.IDLE_WRITE, comparison.CLAIM, comparison.SLOW_CLAIM, WRITES)
    }
    assert all(figure.client_cpu_us > 0 for figure in figures if figure.unit == "/s")
    rate = {figure.name: figure.value for figure in figures}
    assert rate[f"{comparison.SLOW_CLAIM}: {GAIA}"] == 4.0
    assert ratios[f"{WRITES}: {GAIA}, compared with {ETCD}"].value == pytest.approx(
        rate[f"{WRITES}: {GAIA}"] / rate[f"{WRITES}: {ETCD}"]
    )


def test_an_installed_program_is_taken(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    program = tmp_path / "etcd"
    program.write_text("#!/bin/sh\n")
    program.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert find_program("etcd", "etcd-server") == [str(program)]
    assert find_conda_program("etcd", "etcd-server") == str(program)


def test_a_program_of_conda_forge_is_fetched_once_and_only_with_consent(tmp_path, monkeypatch):
    root, commands = tmp_path / "gaia/bench/package", []

    def fetch(command):
        commands.append(command)
        root.mkdir(parents=True, exist_ok=True)

    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(install, "_run", fetch)
    monkeypatch.setattr(install, "_may_fetch", lambda: False)
    monkeypatch.setattr(install.shutil, "which", (installed := {}).get)
    with pytest.raises(MissingError, match="install program, or micromamba"):
        find_conda_program("program", "package")
    installed["micromamba"] = "micromamba"
    with pytest.raises(MissingError, match="declined"):
        find_conda_program("program", "package")
    monkeypatch.setattr(install, "_may_fetch", lambda: True)
    for _ in range(2):
        assert find_conda_program("program", "package") == str(root / "bin/program")
    [command] = commands
    assert command[-4:] == ["--override-channels", "--channel", "conda-forge", "package"]


def test_without_debian_the_user_is_told_what_to_install(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    with pytest.raises(MissingError, match="install etcd"):
        find_program("etcd", "etcd-server")


class Terminal(io.StringIO):
    def isatty(self):
        return True


@pytest.mark.parametrize(
    ("stream", "typed", "fetches"),
    [
        (Terminal, "y\n", True),
        (Terminal, "\n", False),
        (Terminal, "", False),
        (io.StringIO, "", True),
    ],
)
def test_in_a_terminal_the_user_is_asked_once_before_downloads(
    tmp_path, monkeypatch, request, stream, typed, fetches
):
    programs = []

    def fetch(command):
        programs.append("pip" if "pip" in command else command[0])
        raise MissingError("no network")

    install._may_fetch.cache_clear()
    request.addfinalizer(install._may_fetch.cache_clear)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr(install.shutil, "which", {"apt-get": "apt-get"}.get)
    monkeypatch.setattr(install, "_run", fetch)
    monkeypatch.setattr(sys, "stdin", stream(typed))
    monkeypatch.setattr(sys, "stderr", shown := stream())
    cause = "no network" if fetches else "declined"
    with pytest.raises(MissingError, match=cause):
        find_program("etcd", "etcd-server")
    with pytest.raises(MissingError, match=cause):
        install.add_library("celery")
    assert programs == (["apt-get", "pip"] if fetches else [])
    assert shown.getvalue().count("[y/N]") == (stream is Terminal)


async def test_a_server_that_ends_at_once_says_why(tmp_path: Path) -> None:
    command = [sys.executable, "-c", "raise SystemExit('no room')"]
    with pytest.raises(MissingError, match="no room"):
        async with run_server(command, 1, tmp_path / "log"):
            pytest.fail("it never listens")


async def test_a_server_gets_a_share_of_the_cores_like_a_peer(tmp_path):
    command = [sys.executable, "-c", "import time; time.sleep(60)"]
    async with run_server(command, 0, tmp_path / "log") as pid:
        assert os.getsid(pid) == pid


def test_a_key_and_its_value_are_encoded_as_fields_one_and_two() -> None:
    assert encode_put(b"k", b"value") == b"\x0a\x01k\x12\x05value"


async def test_a_measurement_whose_time_is_over_before_it_begins_has_samples() -> None:
    assert len((await repeat(do_nothing, 0.0, 3)).durations) == 3


@pytest.fixture
def fake_dbos_app(tmp_path, monkeypatch):
    """Replaces PostgreSQL, and returns the file that runs instead of DBOS's caller."""

    @asynccontextmanager
    async def start_postgres(folder):
        yield "postgresql://127.0.0.1", 0

    monkeypatch.setattr(dbos, "start_postgres", start_postgres)
    monkeypatch.setattr(dbos, "add_library", lambda _: tmp_path)
    monkeypatch.setattr(dbos, "APP", "fake_app")
    return tmp_path / "fake_app.py"


@pytest.mark.slow
async def test_typed_tasks_on_real_peers_are_compared_with_dbos(fake_dbos_app):
    results = {steps.RATE: [50, 8, 7, 9], steps.LONE: [60, 2], steps.DIRECT: [20, 2]}
    fake_dbos_app.write_text(f"import json; print(json.dumps({results}))")
    own, other = comparison.TYPED, comparison.DBOS
    systems = {name: comparison.SYSTEMS[name] for name in (own, other)}
    found, left_out = await compare(systems, quick=True, tell=print)
    figures = {figure.name: figure for figure in found}
    assert left_out == []
    rate, direct = figures[f"{steps.RATE}: {other}"], figures[f"{steps.DIRECT}: {other}"]
    assert (rate.value, rate.unit, rate.peer_cpu_us, rate.client_cpu_us) == (50, "/s", 7, 9)
    assert (direct.value, direct.unit, direct.operations) == (20, "ms", 0)
    for measure in (steps.RATE, steps.LONE):
        ratio = figures[f"{measure}: {own}, compared with {other}"].value
        assert ratio == figures[f"{measure}: {own}"].value / results[measure][0] > 0


async def test_dbos_gets_no_variable_for_telemetry_or_another_database(fake_dbos_app, monkeypatch):
    for name in ("DBOS__CLOUD", "OTEL_TRACES_EXPORTER", "PGHOSTADDR", "HARMLESS"):
        monkeypatch.setenv(name, "marked")
    fake_dbos_app.write_text(
        "import os; raise SystemExit([name for name in os.environ if os.getenv(name) == 'marked'])"
    )
    _, left_out = await compare({"it": dbos.start_dbos}, quick=True, tell=print)
    assert left_out == ["it: DBOS failed: ['HARMLESS']"]


async def test_a_task_that_skips_a_step_is_not_counted():
    async def enqueue(number):
        return number

    async def result(number):
        return number + (2 if number == 1 else 3)

    with pytest.raises(InvariantError, match="returned 3 instead of 4"):
        await steps.measure_rate(enqueue, result, lambda: 0, 3)
    with pytest.raises(InvariantError, match="returned 3 instead of 4"):
        await steps.measure_latency(result, 2)


async def test_a_program_that_hangs_is_ended(monkeypatch):
    monkeypatch.setattr("tools.benchmarks.others.system.RUN_TIMEOUT_S", 0.01)
    with pytest.raises(MissingError, match="sleep did not end"):
        await run_program("sleep", ["sleep", "600"])


@pytest.mark.parametrize("is_tuned", [False, True])
async def test_temporal_stays_on_loopback_and_checks_no_version(tmp_path, monkeypatch, is_tuned):
    @asynccontextmanager
    async def run_server(command, port, log, environment):
        assert {"--ip=127.0.0.1", "--headless", "--disable-config-file"} <= set(command)
        own = {name: environment[name] for name in environment if name.startswith("TEMPORAL")}
        assert own == {"TEMPORAL_VERSION_CHECK_DISABLED": "1"}
        assert "--dynamic-config-value=frontend.enableServerVersionCheck=false" in command
        assert ("--sqlite-pragma=journal_mode=WAL" in command) == is_tuned
        assert f"--db-filename={tmp_path / 'temporal.db'}" in command  # else it stores nothing
        assert environment["PYTHONPATH"].endswith(f"{os.pathsep}{tmp_path}")
        yield 0

    monkeypatch.setenv("TEMPORAL_ADDRESS", "127.0.0.1:1")
    monkeypatch.setattr(temporal, "run_server", run_server)
    monkeypatch.setattr(temporal, "add_library", lambda _: tmp_path)
    monkeypatch.setattr(temporal, "find_conda_program", lambda program, package: program)
    async with temporal.start_temporal(tmp_path, is_tuned=is_tuned):
        pass


async def test_a_chat_that_forgets_its_history_is_not_counted():
    async def ask(message_id, text):
        return turns.mock_model([text])

    with pytest.raises(InvariantError, match="turn 2 got a wrong reply"):
        await turns.Chat(ask).talk(2)


@pytest.mark.slow
async def test_the_entries_and_bytes_of_a_turn_are_counted(monkeypatch, tmp_path):
    monkeypatch.setattr(turns, "CHATS", 2)
    monkeypatch.setattr(dialog, "LATE_TURN", 1)
    monkeypatch.setattr(dialog, "MEASURED_TURNS", 1)
    async with make_bed(Cluster(1), quick=True) as bed:
        alone, together, *ratios = await dialog.long_chat(bed)
        monkeypatch.setattr(f"{others.__name__}.own._start_peers", lambda _: nullcontext(bed))
        async with comparison.CHAT_SYSTEMS[comparison.DIALOG](tmp_path) as system:
            compared = await system.measure(4, 1)
    assert (compared[turns.RATE].tasks, compared[turns.LONE].tasks) == (4, 1)
    assert min(alone.value, together.value) >= 3  # at least a message, a claim and a result
    assert len(ratios) == (2 if sys.platform == "linux" else 1)


async def start_chat(key):
    history = []

    async def ask(message_id, text):
        history.extend([text, turns.mock_model([*history, text])])
        return history[-1]

    return ask


@pytest.mark.parametrize("has_proc", [True, False])
async def test_a_late_turn_is_compared_with_an_early_one(monkeypatch, has_proc):
    measured = []

    async def measure(bed, chats, count):
        """A turn costs as many milliseconds as its number, and the square of that in bytes."""
        measured.append((len(chats), turn := chats[0].turns + 1))
        await turns.talk_together(chats, count)
        return dialog.TurnCost(Cost(count, 1e3 * turn, 0, 0, 0), 4, has_proc * turn**2)

    monkeypatch.setattr(dialog, "run_chats", lambda _: nullcontext(start_chat))
    monkeypatch.setattr(dialog, "_measure", measure)
    _, _, *ratios = await dialog.long_chat(SimpleNamespace(scaled=lambda count: count // 10))
    assert measured == [(1, 10), (1, 200), (32, 2)]
    assert [each.value for each in ratios] == ([20, 400] if has_proc else [20])
    assert ratios[0].name.endswith("at turn 200, compared with turn 10")


@pytest.mark.skipif(not os.path.exists("/proc/self"), reason="needs Linux: /proc")
def test_the_bytes_that_a_connection_receives_are_counted():
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as sender,
        server.accept()[0] as receiver,
    ):
        sender.sendall(bytes(20_000))
        receiver.recv(20_000, socket.MSG_WAITALL)
        assert dialog.received_bytes() >= 20_000


@pytest.mark.parametrize(("asked", "counted"), [(100, 96), (8, 32)])
async def test_all_chats_share_the_turns_and_each_has_at_least_one(asked, counted):
    found = await turns.measure_turns(start_chat, iter([1, 4]).__next__, asked, 1)
    assert found[turns.RATE][1:3] == (counted, pytest.approx(3e6 / counted))


@pytest.mark.parametrize(("quick", "rounds"), [(False, [5, 3]), (True, [1, 1])])
async def test_chats_get_fewer_rounds_than_the_other_systems(quick, rounds):
    def start(folder):
        return nullcontext(steps.StepSystem(AsyncMock(return_value={})))

    systems, told = dict.fromkeys((comparison.TYPED, comparison.DIALOG), start), []
    await compare(systems, quick=quick, tell=told.append)
    assert [sum(line.startswith(name) for line in told) for name in systems] == rounds


async def test_the_chats_of_dbos_have_their_own_program(fake_dbos_app, monkeypatch):
    fake_dbos_app.with_stem("fake_chat").write_text("raise SystemExit('no chat')")
    monkeypatch.setattr(dbos, "CHAT_APP", "fake_chat")
    start = comparison.CHAT_SYSTEMS[comparison.DBOS_CHAT]
    _, left_out = await compare({"it": start}, quick=True, tell=print)
    assert left_out == ["it: DBOS failed: no chat"]


@pytest.mark.parametrize(
    ("only", "cases", "systems"),
    [
        ("failover", ["failover"], []),
        ("overload", ["overload", *run.FLOODS], []),
        ("dialog", ["dialog"], [{*comparison.CHAT_SYSTEMS}]),
        ("etcd", [], [{ETCD}]),
        ("peers", [], [{*comparison.SYSTEMS}]),
    ],
)
async def test_a_named_case_runs_with_what_belongs_to_it(monkeypatch, only, cases, systems):
    ran, compared = {}, AsyncMock(return_value=([], []))

    async def run_case(report, name, case, bed):
        ran[name] = bed.flood_s

    bed = SimpleNamespace(scaled=lambda _: 0, flood_s=60)
    monkeypatch.setattr(run, "Cluster", lambda *_, **__: None)
    monkeypatch.setattr(run, "make_bed", lambda *_, **__: nullcontext(bed))
    monkeypatch.setattr(run, "with_machine_speed", lambda measuring: measuring)
    monkeypatch.setattr(run, "_run_case", run_case)
    monkeypatch.setattr(run, "compare", compared)
    await run.run_benchmarks([only], quick=True, tell=print, flood_s=7)
    assert ran == dict.fromkeys(cases, 7)
    assert [{*call.args[0]} for call in compared.call_args_list] == systems

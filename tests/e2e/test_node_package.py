"""The package `gaia-node`, installed from `npm pack` in an empty folder, on real peers."""

import asyncio
import itertools
import json
import shlex
import shutil
import signal
import subprocess
from contextlib import asynccontextmanager
from dataclasses import dataclass

import pytest

from gaia_grpc import __version__
from gaia_grpc.app import App, Signal
from gaia_grpc.client import Worker
from gaia_grpc.http2.choice import TRANSPORTS
from gaia_grpc.testing import Cluster, peer_environment
from gaia_grpc.testing._conformance._run import FAULTS, NO_ROUTE, OPTIONAL_FAULTS
from tests.compat.interface import program_of, unpack
from tests.e2e.test_conformance import TIMEOUT_S, run_conformance
from tests.support.forked_commands import gaia_program
from tests.support.node import node_modules, run_tool, search_path
from tests.support.pages import FENCED, ROOT
from tests.support.patience import PATIENCE_S

PACKAGE, EXAMPLES = ROOT / "js/node", ROOT / "examples/node-package"
PAGE = (ROOT / "docs/workers/node.md").read_text(encoding="utf-8")
BLOCKS = FENCED.findall(PAGE)
APPROVER = """
import { connect } from "gaia-node";

const gaia = connect();
const flow = await gaia.enqueue<string>("review", ["Ice floats", "", "So does wood"]);
await gaia.task(flow.id).send("verdict", { by: "Zoë" });
console.log(await flow.result());
const spare = await gaia.enqueue("idle");
await spare.cancel();
await spare.result().catch((error) => console.log(error.state));
await gaia.enqueue("count").catch((error) => console.log(error.code));
"""
STUBBORN = """
import { connect } from "gaia-node";

const hang = () => new Promise(() => {
  setInterval(() => {}, 1000);
  console.log("running");
});
await connect({ log: console.log }).serve({ hang }, { graceMs: 3_600_000 });
console.log("served");
setTimeout(() => console.log("cleaned up"), 3000);
"""
PATIENT_SESSIONS = {"session.degraded_after": "30m", "session.failed_after": "1h"}

pytestmark = pytest.mark.timeout(TIMEOUT_S)


@pytest.fixture(scope="module")
def app(tmp_path_factory):
    """A folder with the package, and with the programs, whose types are checked against it."""
    tools = node_modules()
    if not any(PACKAGE.glob("node_modules/.installed-*")):
        pytest.skip("needs the packages of js/node/package.json: run `make js-tools`")
    root, folder = tmp_path_factory.mktemp("source"), tmp_path_factory.mktemp("app")
    source = root / "js/node"
    shutil.copytree(PACKAGE, source, ignore=shutil.ignore_patterns("node_modules", "dist", "gen"))
    shutil.copytree(ROOT / "protos", root / "protos")
    for name in ("LICENSE", "buf.yaml", "js/tsconfig.json"):
        shutil.copy(ROOT / name, root / name)
    (source / "node_modules").symlink_to(PACKAGE / "node_modules")
    run_tool("npm", "pack", "--pack-destination", folder, cwd=source)
    (folder / "package.json").write_text('{"type": "module"}')
    shutil.copy(PACKAGE / ".npmrc", folder)
    # With these copies npm needs no registry. It removes those that the package doesn't declare.
    locked = json.loads((PACKAGE / "package-lock.json").read_text(encoding="utf-8"))["packages"]
    for path, entry in locked.items():
        if path and not entry.get("dev"):
            shutil.copytree(PACKAGE / path, folder / path)
    offline = ["--offline", "--cache", root / "cache"]
    run_tool("npm", "install", *offline, *folder.glob("*.tgz"), cwd=folder)

    shown = [code for language, code in BLOCKS if language == "ts"]
    programs = dict(zip(("count", "caller", "alerts"), shown, strict=True))
    for name, code in (programs | {"approver": APPROVER, "stubborn": STUBBORN}).items():
        (folder / f"{name}.ts").write_text(code, encoding="utf-8")
    for file in (*EXAMPLES.glob("*.js"), *PACKAGE.glob("test/*.ts")):
        shutil.copy(file, folder)
    shutil.copytree(source / "src/gen", folder / "gen")
    options = ["--strict", "--module", "nodenext", "--checkJs", "--outDir", "out"]
    options += ["--types", "node", "--typeRoots", tools / "@types"]
    run_tool("tsc", *options, *folder.glob("*.[jt]s"), cwd=folder)
    return folder / "out"


def node():
    return shutil.which("node", path=search_path())


@asynccontextmanager
async def running(program, **variables):
    process = await asyncio.create_subprocess_exec(
        node(), program, env=peer_environment(variables), stdout=subprocess.PIPE
    )
    try:
        async with asyncio.timeout(4 * PATIENCE_S):
            yield process
    finally:
        if process.returncode is None:
            process.kill()
        await process.communicate()


async def printed(program, **variables):
    """Returns the output of a program, which must exit by itself."""
    async with running(program, **variables) as process:
        output, _ = await process.communicate()
    assert process.returncode == 0
    return output.decode()


async def line_with(text, process):
    """Reads the process's output up to a line with the text, which must come."""
    while text not in (line := await process.stdout.readline()):
        assert line, f"the process has ended without {text}"


def run_tests(app, cluster, *arguments, **variables):
    """Returns the number of the tests in js/node/test that have passed; none may fail."""
    done = subprocess.run(
        [
            node(),
            "--test",
            "--test-reporter=tap",
            f"--test-timeout={5000 * PATIENCE_S:.0f}",
            *arguments,
        ],
        cwd=app.parent,
        env=peer_environment({"GAIA_CLUSTER": cluster.addresses[0], **variables}),
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return int(done.stdout.rpartition("# pass ")[2].split()[0])


def test_its_version_and_sizes():
    manifest = json.loads((PACKAGE / "package.json").read_text(encoding="utf-8"))
    assert manifest["version"] == __version__.replace(".dev", "-dev.")
    assert '"resolved"' not in (PACKAGE / "package-lock.json").read_text(encoding="utf-8")
    assert len(PAGE.split()) < 600
    for name in ("worker.js", "subscriber.js"):
        assert len((EXAMPLES / name).read_text(encoding="utf-8").splitlines()) <= 15


def test_it_has_a_licence_and_few_exports(app):
    assert (app.parent / "node_modules/gaia-node/dist/LICENSE").exists()
    names = run_tool(
        "node", "-e", "import('gaia-node').then(it => console.log(...Object.keys(it)))", cwd=app
    )
    assert names == "Fail GaiaError Retry TaskError connect\n"


def test_workers_and_callers(app):
    with Cluster(
        1, settings={**PATIENT_SESSIONS, "session.heartbeat_interval": "250ms"}
    ) as cluster:
        peer_port = cluster.peer_addresses("n1")["n1"]
        assert run_tests(app, cluster, *app.glob("*.test.js"), PEER_PORT_ADDRESS=peer_port) > 20


def test_a_worker_with_a_peer_of_0_8_0(app, tmp_path):
    release = ROOT / "tests/compat/0.8.0"
    for archive in (release / "api.tar.xz", program_of(release)):
        unpack(archive, tmp_path)
    old = {"PYTHONPATH": str(tmp_path)}
    with Cluster(
        1, settings=PATIENT_SESSIONS, program=("-P", "-m", "gaia_grpc"), environment=old
    ) as cluster:
        assert cluster.status("n1").software_version.startswith("0.8.0")
        assert run_tests(app, cluster, "--test-name-pattern=0.8.0", app / "worker.test.js") == 3


async def test_the_examples_of_the_page(app, cluster1):
    peers = {"GAIA_CLUSTER": cluster1.addresses[0]}
    async with running(app / "count.js", **peers) as worker:
        assert ("text", await printed(app / "caller.js", **peers)) in BLOCKS
        worker.terminate()
        assert await worker.wait() == 0
    async with running(app / "alerts.js", **peers) as subscriber, cluster1.client() as client:
        line = asyncio.create_task(subscriber.stdout.readline())
        for number in itertools.count():  # it may not have subscribed yet
            async with client.metrics.typing(student_id=f"ben-{number}", classroom_id="5b") as ben:
                ben.help()
            if (await asyncio.wait([line], timeout=1))[0]:
                break
        assert line.result().startswith(b"ben-")
        assert line.result().endswith(b" ALERT_CHANGE_OPENED\n")


async def test_a_second_signal_releases_the_tasks_and_the_program_goes_on(app, cluster1):
    stubborn = running(app / "stubborn.js", GAIA_CLUSTER=cluster1.addresses[0])
    async with stubborn as worker, cluster1.client() as client:
        task = await client.tasks.enqueue("hang", b"")
        await line_with(b"running", worker)
        worker.terminate()
        await line_with(b"waiting up to 3600 s for 1 task;", worker)
        assert (await client.tasks.get(task)).task.claimed_by
        worker.terminate()
        await line_with(b"stopped, but a handler ignores job.signal", worker)
        await line_with(b"served", worker)
        task = (await client.tasks.get(task)).task
        assert (task.claimed_by, task.retry_count) == ("", 0)
        await line_with(b"cleaned up", worker)
        worker.terminate()
        assert await worker.wait() == -signal.SIGTERM


@dataclass
class Essay:
    text: str


@dataclass
class Count:
    words: int


@dataclass
class Verdict:
    by: str


def make_review():
    flows, verdict = App(), Signal("verdict", Verdict)
    count = flows.remote("count", Essay, Count)

    @flows.flow("review")
    async def review(texts: list[str]) -> str:
        counts = await count.map("counts", [Essay(text) for text in texts])
        words = [each.words if isinstance(each, Count) else each.last_error for each in counts]
        return f"{(await verdict.wait(timeout=3600)).by} approves {words}"

    return flows


def add_principal(cluster, folder, role, *options):
    command = ["access", "add", role, "--role", role, "--credentials", cluster.credentials]
    with (path := folder / f"{role}.json").open("w") as file:
        subprocess.run([gaia_program(), *command, *options], stdout=file, check=True)
    return str(path)


async def test_a_python_flow_runs_children_in_node_and_a_caller_approves_it(app, tmp_path):
    async with Cluster(3, secure=True) as cluster, cluster.client() as client:
        as_worker = add_principal(cluster, tmp_path, "worker")
        as_caller = add_principal(
            cluster, tmp_path, "caller", "--task-type=review", "--task-type=idle"
        )
        worker = Worker(client, name="flows")
        await make_review().register(worker)
        async with worker, running(app / "count.js", GAIA_CREDENTIALS=as_worker):
            expected = "Zoë approves [2, 'the essay is empty', 3]\ncancelled\nPERMISSION_DENIED\n"
            assert await printed(app / "approver.js", GAIA_CREDENTIALS=as_caller) == expected
            # A TLS handshake that never ends must neither hold up the caller nor keep it alive.
            frozen = cluster.follower()
            cluster.pause(frozen)
            peers = ",".join([*[cluster.address(frozen)] * 9, *cluster.addresses])
            output = await printed(
                app / "caller.js", GAIA_CREDENTIALS=as_worker, GAIA_CLUSTER=peers
            )
            cluster.resume(frozen)
            assert ("text", output) in BLOCKS


@pytest.mark.parametrize(
    ("options", "faults"),
    [
        pytest.param([], ["lose-responses", NO_ROUTE], id="few"),
        pytest.param([], [*FAULTS, *OPTIONAL_FAULTS], id="all", marks=pytest.mark.long),
        pytest.param(
            ["--balanced"], [*FAULTS, *OPTIONAL_FAULTS], id="balanced", marks=pytest.mark.long
        ),
    ],
)
def test_the_examples_pass_gaia_conformance(app, options, faults):
    programs = [
        f"--{role}={shlex.join([node(), str(app / f'{role}.js')])}"
        for role in ("worker", "subscriber")
    ]
    done = run_conformance([*programs, *options], TRANSPORTS[0], faults)
    assert done.returncode == 0, done.stdout + done.stderr
    assert list(json.loads(done.stdout)["programs"][0]["pauseSeconds"]) == faults

"""Clients that share no code with this project: Node.js, Java, and `buf curl`."""

import asyncio
import itertools
import json
import os
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any

import grpc
import pytest
from google.protobuf import descriptor_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster, peer_environment
from tests.support.patience import PATIENCE_S
from tests.support.quick_run import few

ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples"


@pytest.fixture(scope="module")
def node_modules() -> Path:
    need("node", "npm")
    run("./run", "node", "build", folder=EXAMPLES)
    return EXAMPLES / "node" / "node_modules"


def buf_curl(*arguments: str) -> str:
    buf = Path(sys.executable).parent / "buf"
    if not buf.exists():
        pytest.skip("buf is not installed in this environment")
    done = subprocess.run(
        [str(buf), "curl", "--protocol", "grpc", "--http2-prior-knowledge", *arguments],
        capture_output=True,
        text=True,
        timeout=PATIENCE_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@pytest.mark.parametrize("reflection", ["grpc-v1", "grpc-v1alpha"])
def test_buf_curl_lists_the_services_through_reflection(
    any_cluster: Cluster, reflection: str
) -> None:
    url = f"http://{any_cluster.addresses[0]}"
    listed = buf_curl("--reflect-protocol", reflection, "--list-services", url).split()
    assert {
        "gaia.alert.v1.AlertService",
        "gaia.cluster.v1.ClusterService",
        "gaia.metrics.v1.MetricsService",
        "gaia.session.v1.SessionService",
        "gaia.task.v1.TaskService",
        "grpc.health.v1.Health",
    } <= set(listed)


def test_buf_curl_calls_a_method_through_reflection(any_cluster: Cluster) -> None:
    base = f"http://{any_cluster.addresses[0]}"
    body = json.dumps({"taskType": "curled", "priority": 2})
    answer: dict[str, Any] = json.loads(
        buf_curl("-d", body, f"{base}/gaia.task.v1.TaskService/EnqueueTask")
    )
    assert answer["task"]["taskType"] == "curled"
    assert answer["task"]["state"] == "TASK_STATE_PENDING"
    health: dict[str, Any] = json.loads(buf_curl("-d", "{}", f"{base}/grpc.health.v1.Health/Check"))
    assert health["status"] == "SERVING"


# --- the examples of docs/apps/other-languages.md and docs/operators/security.md ------------------

JAVA_LIBRARIES = "/usr/share/java"
GO_LIBRARIES = "/usr/share/gocode"


def need(*programs: str) -> None:
    for program in programs:
        if shutil.which(program) is None:
            pytest.skip(f"{program} is not installed")


def run(*command: str, folder: Path, **environment: str) -> str:
    done = subprocess.run(
        command,
        cwd=folder,
        env={**os.environ, **environment},
        capture_output=True,
        text=True,
        timeout=4 * PATIENCE_S,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def generate(heading: str, folder: Path) -> None:
    """Generates one language with its part of `buf.gen.yaml`."""
    settings, plugins = (ROOT / "protos" / "buf.gen.yaml").read_text().split("plugins:\n")
    part = plugins.partition(f"  # {heading}\n")[2].partition("  # ")[0]
    (folder / "buf.gen.yaml").write_text(f"{settings}plugins:\n{part}")
    buf = str(Path(sys.executable).parent / "buf")
    template = str(folder / "buf.gen.yaml")
    run(buf, "generate", "--template", template, "--output", str(folder), folder=ROOT)


def run_node(code: str, folder: Path, modules: Path, **environment: str) -> str:
    (folder / "main.js").write_text(code)
    paths = {"NODE_PATH": str(modules), "GAIA_PROTOS": str(ROOT / "protos")}
    return run("node", "main.js", folder=folder, **paths, **environment)


BRIEF_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
"""For a short run, the optimizing compiler costs more than it saves."""


def example(name: str, language: str) -> tuple[str, str]:
    """Returns a page, and its first example in a language."""
    page = (ROOT / "docs" / name).read_text(encoding="utf-8")
    return page, page.partition(f"```{language}\n")[2].partition("```")[0]


def test_the_example_in_java(any_cluster: Cluster, tmp_path: Path) -> None:
    page, code = example("apps/other-languages.md", "java")
    shown = page.partition(code)[2].partition("```text\n")[2].partition("```")[0]
    commands = page.partition(code)[2].partition("```sh\n")[2].partition("```")[0]
    need("javac", "protoc", "grpc_java_plugin")
    for name in ("grpc-netty", "netty-all", "perfmark-api", "protobuf"):
        if not Path(JAVA_LIBRARIES, f"{name}.jar").exists():
            pytest.skip(f"{name}.jar is not installed")
    shutil.copytree(ROOT / "protos", tmp_path / "gaia" / "protos")
    (app := tmp_path / "my-app").mkdir()
    (app / "Main.java").write_text(code.replace("127.0.0.1:50051", any_cluster.addresses[0]))
    printed = run("bash", "-ec", commands, folder=tmp_path / "gaia", JAVA_TOOL_OPTIONS=BRIEF_JVM)
    assert printed == shown != ""
    generate("Java", tmp_path)
    assert (tmp_path / "java/com/gaia/task/v1/EnqueueTaskRequest.java").exists()


REGISTER_TWICE = {
    "node": """
import { call } from "./cluster.js";
await call("RegisterSession", { name: "node", requestId: "node-1" });
await call("RegisterSession", { name: "node", requestId: "node-2" }).catch(console.log);
""",
    "python": """
from cluster import call
from gaia.session.v1.session_pb2 import RegisterSessionRequest
call("RegisterSession", RegisterSessionRequest(name="python", request_id="python-1"))
try:
    call("RegisterSession", RegisterSessionRequest(name="python", request_id="python-2"))
except Exception as refusal:
    print(refusal)
""",
}


@pytest.mark.usefixtures("node_modules")
def test_the_examples_do_not_repeat_a_stored_refusal() -> None:
    """It names a time to wait, but its request_id would get it again for 15 minutes."""
    commands = {"node": ("node", "--input-type=module", "-e"), "python": (sys.executable, "-c")}
    with Cluster(1, settings={"session.failed_after": "1h"}) as cluster:
        for language, code in REGISTER_TWICE.items():
            place = {"folder": EXAMPLES / language, "GAIA_CLUSTER": cluster.addresses[0]}
            assert "ALREADY_EXISTS" in run(*commands[language], code, **place)


@pytest.fixture(scope="module")
def credentials(transport: str) -> Iterator[str]:
    """The file of a secure cluster's operator."""
    with Cluster(1, secure=True) as cluster:
        yield cluster.credentials


@pytest.mark.usefixtures("node_modules")
async def test_the_examples_in_node_use_a_secure_cluster(credentials: str) -> None:
    async with AsyncExitStack() as stack, asyncio.timeout(4 * PATIENCE_S):

        async def start(program: str) -> Any:
            process = await asyncio.create_subprocess_exec(
                *(EXAMPLES / "run", "node", program),
                env=peer_environment({"GAIA_CREDENTIALS": credentials}),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
            )
            stack.push_async_callback(process.communicate)
            stack.callback(lambda: process.returncode is None and process.kill())
            return process

        worker, subscriber, sender = [await start(it) for it in ("worker", "subscriber", "sender")]
        async with Client.connect(credentials=credentials) as client:
            assert await client.tasks.run("sleep", b"5") == b"slept 5"
        alert = asyncio.create_task(subscriber.stdout.readline())
        for number in itertools.count():  # it may not have subscribed yet
            sender.stdin.write(b"ben-%d help 1\n" % number)
            assert b"BATCH_STATUS_" in await sender.stdout.readline()
            if (await asyncio.wait([alert], timeout=1))[0]:
                break
        assert b" ben-" in alert.result()
        worker.terminate()
        sender.stdin.close()
        assert (await worker.wait(), await sender.wait()) == (0, 0)


@asynccontextmanager
async def node_call_to_silent_port():
    """The port accepts but never responds, like a load balancer that chooses a frozen peer."""
    program = 'import { call } from "./cluster.js"; await call("ClaimTasks", {});'
    with socket.create_server(("127.0.0.1", 0)) as silent:
        caller = await asyncio.create_subprocess_exec(
            *("node", "--input-type=module", "--eval", program),
            cwd=EXAMPLES / "node",
            env=peer_environment({"GAIA_CLUSTER": f"127.0.0.1:{silent.getsockname()[1]}"}),
            stderr=subprocess.PIPE,
        )
        try:
            yield caller
        finally:
            caller.kill()
            await caller.wait()


@pytest.mark.usefixtures("node_modules")
async def test_the_example_in_node_spends_no_long_deadline_on_connecting() -> None:
    async with node_call_to_silent_port() as caller, asyncio.timeout(PATIENCE_S):
        first, second = [await caller.stderr.readline() for _ in range(2)]
    assert first.startswith(b"trying again: ")
    assert second == b"trying again: no connection within 3000 ms\n"


@pytest.mark.long
@pytest.mark.usefixtures("node_modules")
async def test_the_example_in_node_spends_its_longest_deadline_on_connecting() -> None:
    """Otherwise it could never use a line on which connecting takes over 15 s."""
    async with node_call_to_silent_port() as caller, asyncio.timeout(2 * PATIENCE_S + 60):
        *_, fourth = [await caller.stderr.readline() for _ in range(4)]
    assert b"Deadline exceeded after" in fourth


@pytest.mark.parametrize("language", few(["node", "python", "go"], 1))
async def test_an_example_stops_the_work_of_a_cancelled_task(language: str) -> None:
    need("node", "npm", "go", "protoc", "protoc-gen-go", "protoc-gen-go-grpc")
    run("./run", language, "build", folder=EXAMPLES)
    with Cluster(1, settings={"session.heartbeat_interval": "200ms"}) as cluster:
        variables = {"GAIA_CLUSTER": cluster.addresses[0], "VIRTUAL_ENV": sys.prefix}
        worker = await asyncio.create_subprocess_exec(
            EXAMPLES / "run", language, "worker", env=peer_environment(variables)
        )
        try:
            async with Client.connect(cluster.addresses) as client, asyncio.timeout(4 * PATIENCE_S):
                an_hour = (await client.tasks.enqueue("sleep", b"3600000")).task
                # It claims in order, so it has begun the long task once this one is done.
                await client.tasks.run("sleep", b"1")
                await client.tasks.cancel(an_hour.task_id)
                worker.terminate()  # it finishes its running tasks first
                assert await worker.wait() == 0
        finally:
            if worker.returncode is None:
                worker.kill()
                await worker.wait()


def test_buf_curl_uses_a_secure_cluster_as_gaia_access_prints(
    credentials: str, tmp_path: Path
) -> None:
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    shown = run("gaia", "access", "show", credentials, folder=tmp_path, PATH=path)
    begin, _, rest = shown.partition("grpcurl ")  # not installed everywhere
    call = rest[rest.index("buf curl ") :]
    call = call.replace("SERVICE/METHOD", "gaia.access.v1.AccessService/GetPrincipal")
    answer = json.loads(run("bash", "-c", begin + call, folder=tmp_path, PATH=path))
    assert answer["principal"]["principalId"] == "operator"


def test_the_service_config_works_with_a_token_in_the_channel(credentials: str) -> None:
    file = json.loads(Path(credentials).read_text())
    signed = grpc.composite_channel_credentials(
        grpc.ssl_channel_credentials(file["ca"].encode()),
        grpc.access_token_call_credentials(file["token"]),
    )
    options = [
        ("grpc.service_config", (ROOT / "protos" / "service_config.json").read_text()),
        ("grpc.ssl_target_name_override", "cluster.gaia"),
    ]
    with grpc.secure_channel(file["addresses"][0], signed, options) as channel:
        call = channel.unary_unary("/gaia.access.v1.AccessService/ListPrincipals")
        assert b"operator" in call(b"")


LOAD_EACH = """
const grpc = require("@grpc/grpc-js");
for (const name of process.env.NAMES.split(" ")) {
  const files = require("@grpc/proto-loader").loadSync(name, { includeDirs: ["."] });
  if (grpc.loadPackageDefinition(files).gaia) console.log(name);
}
"""


@pytest.mark.parametrize("tool", ["protoc", "buf", "proto-loader"])
def test_a_copy_of_the_protos_compiles_alone(
    tool: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    copy = shutil.copytree(ROOT / "protos", tmp_path / "protos")
    names = sorted(path.relative_to(copy).as_posix() for path in copy.rglob("*.proto"))
    # A file of google/rpc would clash with the one that a user's libraries register.
    assert {name.split("/")[0] for name in names} == {"gaia"}
    if tool == "proto-loader":
        modules = request.getfixturevalue("node_modules")
        assert run_node(LOAD_EACH, copy, modules, NAMES=" ".join(names)).split() == names
        return
    if tool == "protoc":
        need("protoc")
        run("protoc", "-I.", "-oall.binpb", *names, folder=copy)
    else:
        run(str(Path(sys.executable).parent / "buf"), "build", "-o", "all.binpb", folder=copy)
    built = descriptor_pb2.FileDescriptorSet.FromString((copy / "all.binpb").read_bytes())
    assert set(names) <= {file.name for file in built.file}

"""Clients that share no code with this project: Node.js, and `buf curl` through reflection."""

from __future__ import annotations

import asyncio
import base64
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
import pytest
from google.protobuf import descriptor_pb2, duration_pb2
from google.rpc import error_details_pb2, status_pb2

from gaia_grpc.client import Client
from gaia_grpc.testing import Cluster
from tests.e2e.support import report
from tests.support.patience import PATIENCE_S

ROOT = Path(__file__).resolve().parents[2]
NODE_CLIENT = Path(__file__).parent / "node_client"
CACHE = ROOT / ".cache" / "node_client"


@pytest.fixture(scope="module")
def node_modules() -> Path:
    """Runs `npm ci` in a cache outside the tree; skips the test without Node or the registry."""
    if shutil.which("node") is None or shutil.which("npm") is None:
        pytest.skip("Node.js or npm is not installed: the client in another language is not tested")
    wanted = (NODE_CLIENT / "package-lock.json").read_bytes()
    installed = CACHE / "package-lock.json"
    if not (CACHE / "node_modules").is_dir() or installed.read_bytes() != wanted:
        shutil.rmtree(CACHE, ignore_errors=True)
        CACHE.mkdir(parents=True)
        for name in ("package.json", "package-lock.json"):
            shutil.copy(NODE_CLIENT / name, CACHE / name)
        done = subprocess.run(
            ["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"],
            cwd=CACHE,
            capture_output=True,
            text=True,
            timeout=4 * PATIENCE_S,
            check=False,
        )
        if done.returncode:
            shutil.rmtree(CACHE, ignore_errors=True)
            pytest.skip(f"npm ci failed: {done.stderr.strip().splitlines()[-1:]}")
    return CACHE / "node_modules"


async def test_a_node_client_works_with_nothing_but_the_proto_files(
    cluster3: Cluster, client3: Client, node_modules: Path
) -> None:
    follower = cluster3.address(await cluster3.aio.follower())
    process = await asyncio.create_subprocess_exec(
        "node",
        str(NODE_CLIENT / "client.js"),
        str(ROOT / "protos"),
        follower,
        env={**os.environ, "NODE_PATH": str(node_modules)},
        stdout=asyncio.subprocess.PIPE,
        stderr=asyncio.subprocess.PIPE,
    )
    output, errors = await asyncio.wait_for(process.communicate(), PATIENCE_S)
    assert process.returncode == 0, errors.decode()
    result = json.loads(output)
    task_id = result["work"].pop("task_id")
    assert result["work"] == {
        "same_task": True,
        "payload": "essay",
        "state": "TASK_STATE_COMPLETED",
    }
    assert result["refusal"] == "NOT_FOUND"
    assert result["alert"]["pattern"] == "excessive_errors"
    assert result["alert"]["student_id"] == "node-student"
    assert result["alert"]["through_sequence"] >= result["alert"]["sequence"] > 0
    assert (await client3.tasks.get(task_id)).task.result == b"A"


async def test_a_node_app_repeats_its_batches_after_a_leader_kill_and_they_count_once(
    cluster3: Cluster, client3: Client, node_modules: Path
) -> None:
    """Tests the documented example for other languages: buffer, timer, retry, RetryInfo."""
    leader = await cluster3.aio.leader()
    addresses = [cluster3.address(leader), *cluster3.addresses]
    process = await asyncio.create_subprocess_exec(
        *("node", str(NODE_CLIENT / "metrics.js"), str(ROOT / "protos"), ",".join(addresses)),
        env={**os.environ, "NODE_PATH": str(node_modules)},
        stdin=asyncio.subprocess.PIPE,
        stdout=asyncio.subprocess.PIPE,
    )
    assert process.stdin is not None
    assert process.stdout is not None

    async def said() -> dict[str, Any]:
        assert process.stdout is not None
        line = await asyncio.wait_for(process.stdout.readline(), PATIENCE_S)
        answer: dict[str, Any] = json.loads(line)
        return answer

    try:
        first = await said()
        assert (first["buffered"], first["batches"]) == (50, 2)
        report(f"Node: the rest came by the timer after {first['took_ms']:.0f} ms")
        assert first["took_ms"] >= 1_000
        assert await said() == {"other_content": "ALREADY_EXISTS"}
        await cluster3.aio.kill(leader)
        process.stdin.write(b"go\n")
        last = await said()
        assert last["pending"] == 0
        assert last["counts"] == {
            "recorded": 180,
            "acknowledged": 180,
            "late": 0,
            "rejected": 0,
            "sampled": 0,
            "dropped": 0,
        }
        assert last["attempts"] > last["batches"], "the dead leader was asked first"
        status = status_pb2.Status(code=8)
        delay = duration_pb2.Duration(seconds=2, nanos=500_000_000)
        status.details.add().Pack(error_details_pb2.RetryInfo(retry_delay=delay))
        process.stdin.write(b"go\n" + base64.b64encode(status.SerializeToString()) + b"\n")
        assert await said() == {"retry_delay_ms": 2_500}
        assert await asyncio.wait_for(process.wait(), PATIENCE_S) == 0
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()
    window = (await client3.metrics.aggregate("node-ben", "math")).aggregate
    assert {part.metric_type: part.count for part in window.metrics} == {
        "error": 3,
        "keypress": 177,
    }
    await cluster3.aio.heal()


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
def test_buf_curl_lists_the_services_through_reflection(cluster3: Cluster, reflection: str) -> None:
    url = f"http://{cluster3.addresses[0]}"
    listed = buf_curl("--reflect-protocol", reflection, "--list-services", url).split()
    assert {
        "gaia.alert.v1.AlertService",
        "gaia.cluster.v1.ClusterService",
        "gaia.metrics.v1.MetricsService",
        "gaia.session.v1.SessionService",
        "gaia.task.v1.TaskService",
        "grpc.health.v1.Health",
    } <= set(listed)


def test_buf_curl_calls_a_method_through_reflection(cluster3: Cluster) -> None:
    base = f"http://{cluster3.addresses[0]}"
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


def run_go(code: str, folder: Path) -> str:
    need("go", "protoc-gen-go", "protoc-gen-go-grpc")
    connections = Path(GO_LIBRARIES, "src/google.golang.org/grpc/clientconn.go")
    if not connections.exists() or "func NewClient(" not in connections.read_text():
        pytest.skip("golang-google-grpc-dev 1.63 or newer is not installed")
    module = folder / "src/example.com/school"
    module.mkdir(parents=True)
    generate("Go", module)
    (folder / "main.go").write_text(code)
    path = {"GO111MODULE": "off", "GOPATH": f"{folder}:{GO_LIBRARIES}"}
    return run("go", "run", "main.go", folder=folder, **path)


def run_java(code: str, folder: Path) -> str:
    need("javac", "protoc", "grpc_java_plugin")
    for name in ("grpc-netty", "netty-all", "perfmark-api", "protobuf"):
        if not Path(JAVA_LIBRARIES, f"{name}.jar").exists():
            pytest.skip(f"{name}.jar is not installed")
    generate("Java", folder)
    (folder / "Main.java").write_text(code)
    paths = f"{folder}:{JAVA_LIBRARIES}/*"
    run(
        "javac",
        "-nowarn",
        "-cp",
        paths,
        "-sourcepath",
        "java",
        "-d",
        ".",
        "Main.java",
        folder=folder,
    )
    return run("java", "-cp", paths, "Main", folder=folder)


def example(name: str, language: str) -> tuple[str, str]:
    """Returns a page, and its first example in a language."""
    page = (ROOT / "docs" / name).read_text(encoding="utf-8")
    return page, page.partition(f"```{language}\n")[2].partition("```")[0]


@pytest.mark.parametrize("language", ["javascript", "go", "java"])
def test_examples_in_other_languages(
    cluster3: Cluster, language: str, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    page, code = example("apps/other-languages.md", language)
    shown = page.partition(code)[2].partition("```text\n")[2].partition("```")[0]
    code = code.replace("127.0.0.1:50051", cluster3.addresses[0])
    match language:
        case "javascript":
            printed = run_node(code, tmp_path, request.getfixturevalue("node_modules"))
        case "go":
            printed = run_go(code, tmp_path)
        case _:
            printed = run_java(code, tmp_path)
    assert printed == shown != ""


@pytest.fixture(scope="module")
def credentials(transport: str) -> Iterator[str]:
    """The file of a secure cluster's operator."""
    with Cluster(1, secure=True) as cluster:
        yield cluster.credentials


def test_a_node_client_uses_a_secure_cluster(
    credentials: str, tmp_path: Path, node_modules: Path
) -> None:
    _, code = example("apps/other-languages.md", "javascript")
    _, secure = example("operators/security.md", "javascript")
    lines = [secure if "createInsecure" in line else line for line in code.splitlines()]
    assert secure in lines
    printed = run_node("\n".join(lines), tmp_path, node_modules, GAIA_CREDENTIALS=credentials)
    assert printed == "TASK_STATE_PENDING\n"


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

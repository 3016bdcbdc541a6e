"""gRPC's interoperability cases by its libraries for Node.js, Go and Java.

Debian has what Go and Java need: golang-go, golang-google-grpc-dev, default-jdk-headless,
libgrpc-java, libnetty-java and libperfmark-java.
"""

import asyncio
from pathlib import Path

import pytest

from gaia_grpc.common.peer_names import CLUSTER
from gaia_grpc.http2.choice import NGHTTP2
from tests.e2e.test_other_clients import GO_LIBRARIES, JAVA_LIBRARIES, need, node_modules, run
from tests.http2.interop import serving

__all__ = ["node_modules"]

pytestmark = pytest.mark.usefixtures("no_loop_errors")

CLIENTS = Path(__file__).with_name("clients")
GRPC_JARS = "api context core netty"
NETTY_JARS = "buffer codec codec-http codec-http2 common handler resolver transport"
SHORT_RUN = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC")
"""Java's optimizing compiler would cost more time than it saves."""
CASES = [
    "empty_unary", "large_unary", "client_compressed_unary", "client_streaming", "server_streaming",
    "ping_pong", "empty_stream", "custom_metadata", "special_status_message",
    "unimplemented_method", "cancel_after_begin", "cancel_after_first_response",
    "timeout_on_sleeping_server", "concurrent_large_unary",
]  # fmt: skip


@pytest.fixture
def node(node_modules, monkeypatch):
    monkeypatch.setenv("NODE_PATH", str(node_modules))
    return ["node", str(CLIENTS / "interop.js")]


@pytest.fixture
def go(tmp_path):
    need("go")
    if not Path(GO_LIBRARIES, "src/google.golang.org/grpc").exists():
        pytest.skip("golang-google-grpc-dev of Debian is not installed")
    # Go has telemetry from 1.23 on, and reads this file first.
    (tmp_path / "go/telemetry").mkdir(parents=True)
    (tmp_path / "go/telemetry/mode").write_text("off")
    offline = {"GO111MODULE": "off", "GOTOOLCHAIN": "local", "XDG_CONFIG_HOME": str(tmp_path)}
    source = str(CLIENTS / "interop.go")
    run("go", "build", "-o", "interop", source, folder=tmp_path, GOPATH=GO_LIBRARIES, **offline)
    return [str(tmp_path / "interop")]


@pytest.fixture
def java(tmp_path):
    need("javac")
    names = ["guava", "perfmark-api", *(f"grpc-{each}" for each in GRPC_JARS.split())]
    names += [f"netty-{each}" for each in NETTY_JARS.split()]
    jars = [Path(JAVA_LIBRARIES, f"{name}.jar") for name in names]
    for jar in jars:
        if not jar.exists():
            pytest.skip(f"{jar.name} is not installed")
    paths = ":".join(map(str, [tmp_path, *jars]))
    options = [f"-J{each}" for each in SHORT_RUN]
    run("javac", *options, "-cp", paths, "-d", ".", str(CLIENTS / "Interop.java"), folder=tmp_path)
    return ["java", *SHORT_RUN, "-cp", paths, "Interop"]


@pytest.mark.parametrize(
    "language", ["node", *(pytest.param(each, marks=pytest.mark.long) for each in ("go", "java"))]
)
async def test_a_client_in_another_language_passes_all_cases(
    language, authority, tmp_path, request
):
    command = request.getfixturevalue(language)
    (tmp_path / "ca.pem").write_bytes(authority.ca)
    secure = authority.credentials("uuid").of_client_port(NGHTTP2)
    ways = [(None, ()), (secure, ("ca.pem", CLUSTER))]
    for tls, more in ways[:1] if language == "java" else ways:  # Debian's Netty lacks ALPN
        async with serving(tls=tls) as service:
            arguments = (*command, service.address, *more)
            printed = await asyncio.to_thread(run, *arguments, folder=tmp_path)
        assert printed.split() == CASES

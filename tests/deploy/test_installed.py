"""GAIA works when it is installed outside the checkout.

Each test fills a virtual environment from PyPI.
"""

import json
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
from contextlib import contextmanager

import httpx
import pytest

from tests.cli.test_up import READY, free_base_port
from tests.deploy.readers import DEPLOY, ROOT
from tests.support.patience import PATIENCE_S
from tests.support.ports import free_port
from tests.support.shared_bytecode import share_bytecode
from tests.systemd.image import download_wheels

pytestmark = pytest.mark.timeout(1_200)

ANSWERS = "/api/gaia.answer.v1.AnswerService/"
REFERENCE = "Ice is less dense than water."


class Installation:
    """A virtual environment in a folder, from which nothing leads to the checkout."""

    def __init__(self, folder, bytecode):
        self.folder, self.venv = folder, folder / "venv"
        foreign = (
            "GAIA_",
            "PYTHONPATH",
            "COVERAGE_",
            "OTEL_",
            "VIRTUAL_ENV",
            "PYTHONDONTWRITEBYTECODE",
        )
        self.variables = {k: v for k, v in os.environ.items() if not k.startswith(foreign)}
        self.variables |= {"PYTHONUNBUFFERED": "1", "UV_PYTHON_DOWNLOADS": "never"}
        self.variables["PIP_COMPILE"] = "0"  # most modules are never loaded
        self.variables["PYTHONPATH"] = str(bytecode)

    def create(self):
        self.run(sys.executable, "-m", "venv", "--without-pip", self.venv)

    def pip(self, *words):
        return self.run(sys.executable, "-m", "pip", "--python", self.venv, *words)

    def compile_peer(self):
        """Otherwise three peers would compile the same modules at the same time."""
        self.python("-c", "import gaia_grpc.cli.serve, gaia_grpc.server.process")

    def run(self, *command):
        done = subprocess.run(
            command, cwd=self.folder, env=self.variables, capture_output=True, text=True,
            check=False,
        )  # fmt: skip
        assert done.returncode == 0, f"{command}\n{done.stdout}\n{done.stderr}"
        return done.stdout

    def python(self, *words):
        return self.run(self.venv / "bin/python", *words)

    def gaia(self, *words):
        return self.run(self.venv / "bin/gaia", *words)

    @contextmanager
    def running(self, awaited, *words):
        """Yields the output up to the awaited line; then the command must stop cleanly."""
        with subprocess.Popen(
            [self.venv / "bin/gaia", *map(str, words)], cwd=self.folder, env=self.variables,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
        ) as process:  # fmt: skip
            try:
                printed = ""
                while awaited not in printed:
                    line = process.stdout.readline()
                    assert line, printed
                    printed += line
                yield printed
            finally:
                process.send_signal(signal.SIGTERM)
                rest, _ = process.communicate(timeout=PATIENCE_S)
        assert "Traceback" not in printed + rest, printed + rest


def check_web_demo(installed):
    installed.compile_peer()
    with installed.running("Ctrl-C ends it", "demo", "--web") as printed:
        [base] = re.findall(r"^teachers +(http://[\d.:]+)", printed, re.M)
        with httpx.Client(base_url=base, timeout=PATIENCE_S, trust_env=False) as http:
            files = re.findall(r'"(/static/[^"]+)"', http.get("/").text)
            assert len(files) > 5
            for path in (*files, "/sdk/v1/gaia.js", "/practice"):
                assert http.get(path).status_code == 200, path


def check_demo(installed):
    small_class = ("--students", "2", "--minutes", "1", "--speed", "600")
    assert json.loads(installed.gaia("demo", *small_class, "--json"))["reconciled"]


def check_up(installed):
    """Hands in an answer at the HTTP door, which the grader marks."""
    port = free_base_port()
    cluster = ("--cluster", f"127.0.0.1:{port}")
    options = ("--peers", "1", "--base-port", port, "--web-port", free_port())
    with installed.running(READY, "up", *options) as printed:
        [(base, token)] = re.findall(r"^apps +(\S+) +token (\S+)", printed, re.M)
        installed.gaia("classrooms", "put", "5b", "--students", "ana", *cluster)
        question = ("5b", "float", "Why does ice float?", "--reference", REFERENCE)
        installed.gaia("questions", "put", *question, *cluster)

        def post(path, token, **body):
            headers = {"Authorization": f"Bearer {token}"}
            answer = httpx.post(
                base + path, json=body, headers=headers, timeout=PATIENCE_S, trust_env=False
            )
            assert answer.status_code == 200, answer.text
            return answer.json()

        given = post("/passes", token, studentId="ana", classroomId="5b", appName="quiz")["pass"]
        post(ANSWERS + "SubmitAnswer", given, questionId="float", answerKey="k1", text=REFERENCE)
        mark = post(ANSWERS + "GetMark", given, answerKey="k1", wait="30s")["mark"]
        assert (mark["verdict"], mark["marker"]) == ("VERDICT_CORRECT", "MARKER_EMBEDDED")
        assert "student" in installed.gaia("call", "AnswerService/SubmitAnswer", "--help").lower()


@pytest.fixture(scope="module")
def bytecode(tmp_path_factory):
    return share_bytecode(tmp_path_factory.mktemp("bytecode"))


@pytest.fixture
def installed(tmp_path, bytecode):
    """It is still empty, and has no virtual environment."""
    return Installation(tmp_path, bytecode)


@pytest.fixture(scope="module")
def wheel(tmp_path_factory):
    folder = tmp_path_factory.mktemp("wheel")
    build = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", folder]
    subprocess.run(build, cwd=ROOT, check=True, capture_output=True)
    [path] = folder.glob("*.whl")
    return path


def test_the_demos_and_a_local_cluster_work_outside_the_checkout(installed, wheel, uv):
    installed.create()
    wanted = f"gaia-grpc[web] @ {wheel.as_uri()}"
    if not os.environ.get("GAIA_LONG"):  # uv gets the dependencies in a fraction of pip's time
        installed.run(uv, "pip", "install", "--python", installed.venv, wanted)
        installed.run(uv, "pip", "uninstall", "--python", installed.venv, "gaia-grpc")
    installed.pip("install", wanted)
    assert (installed.venv / "share/gaia/prometheus/gaia.rules.yml").exists()
    has_tools = "from importlib.util import find_spec; print(find_spec('tools'))"
    assert installed.python("-c", has_tools) == "None\n"
    check_web_demo(installed)
    check_demo(installed)
    if (ROOT / ".git").exists():
        # Git gives the last commit. Debian 12's pip takes no such URL without a host.
        url = ROOT.as_uri().replace("file://", "git+file://localhost")
        installed.pip("install", "--force-reinstall", "--no-deps", url)
    check_up(installed)


@pytest.fixture(scope="module")
def uv(tmp_path_factory):
    if (of_ci := ROOT / ".cache/uv/bin/uv").exists():
        return of_ci
    folder = tmp_path_factory.mktemp("uv")
    subprocess.run([sys.executable, "-m", "pip", "install", "--target", folder, "uv"], check=True)
    return folder / "bin/uv"


def test_the_installation_of_the_dockerfile_works_with_the_files_that_it_copies(
    installed, tmp_path
):
    text = (DEPLOY / "docker/Dockerfile").read_text().replace("\\\n", "")
    for names in re.findall(r"^COPY (?!--from)(.*) \S+$", text, re.M):
        for name in names.split():
            copy = shutil.copytree if (ROOT / name).is_dir() else shutil.copy
            copy(ROOT / name, tmp_path / name)
    installed.variables["EXTRAS"] = "traces,nats"
    [script] = re.findall(r"^RUN python (.*)", text.replace("/opt/gaia", "venv"), re.M)
    # The pinned wheels are downloaded once for all tests. pip still checks their hashes.
    wheels = download_wheels()
    offline = shlex.join(("--no-index", "--find-links", str(wheels)))
    script = script.replace("--require-hashes", f"--require-hashes {offline}")
    installed.run("sh", "-c", f'"$0" {script}', sys.executable)
    shutil.rmtree(tmp_path / "gaia_grpc")
    installed.python("-c", "import nats, opentelemetry.sdk")
    check_up(installed)

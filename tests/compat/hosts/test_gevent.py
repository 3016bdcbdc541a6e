"""Under gevent, clients, workers and an `App` work, also in Django."""

import json
import socket
import subprocess
import sys
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from pathlib import Path

import pytest

from gaia_grpc.testing import peer_environment
from tests.support.patience import PATIENCE_S

HERE = Path(__file__).parent
TASKS = """
from gaia_grpc.app import App

@App().task("square")
def square(number: int) -> int:
    return number * number
"""


@pytest.fixture
def environment(cluster1):
    address = cluster1.addresses[0].replace("127.0.0.1", "localhost")  # a lookup needs a thread
    return {**peer_environment(), "GAIA_CLUSTER": address, "GAIA_TRANSPORT": "nghttp2"}


def test_clients_workers_and_an_app_work(environment):
    command = [sys.executable, "-P", HERE / "gevent_apps.py"]
    done = subprocess.run(
        command, env=environment, capture_output=True, text=True, timeout=PATIENCE_S
    )
    assert done.returncode == 0, done.stderr
    assert "Traceback" not in done.stderr


def test_django_under_gunicorn_serves_concurrent_requests(environment, tmp_path):
    """As with `--preload`, the SDK and the `App` are older than gevent's patches."""
    (tmp_path / "gunicorn.conf.py").write_text("import site_tasks", encoding="utf-8")
    (tmp_path / "site_tasks.py").write_text(TASKS, encoding="utf-8")
    with ExitStack() as stack:
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        command = [sys.executable, "-m", "gunicorn", "-k", "gevent", "--no-control-socket"]
        command += ["--bind", f"fd://{listener.fileno()}", "--graceful-timeout", "5"]
        command += ["--pythonpath", HERE, "gevent_site"]
        server = stack.enter_context(
            subprocess.Popen(command, env=environment, cwd=tmp_path, pass_fds=[listener.fileno()])
        )
        stack.callback(server.terminate)
        browsers = [HTTPConnection(*listener.getsockname(), timeout=PATIENCE_S) for _ in range(4)]
        for number, browser in enumerate(browsers):
            stack.enter_context(closing(browser)).request("GET", f"/{number}")
        found = [json.load(browser.getresponse()) for browser in browsers]
    assert found == [["square", number] for number in range(4)]

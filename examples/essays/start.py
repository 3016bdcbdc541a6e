"""Runs a temporary cluster, a worker and the web app until Ctrl-C: `python start.py [PORT]`."""

import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import uvicorn

from gaia_grpc.testing import Cluster

signal.signal(signal.SIGTERM, signal.default_int_handler)
with suppress(KeyboardInterrupt), Cluster(3) as cluster:
    os.environ["GAIA_CLUSTER"] = ",".join(cluster.addresses)
    command = [sys.executable, "-m", "gaia_grpc", "worker", "essay_tasks:app", "--concurrency", "8"]
    with subprocess.Popen(command, cwd=Path(__file__).parent) as worker:
        try:
            uvicorn.run("essay_web:api", port=int(sys.argv[1]) if sys.argv[1:] else 8000)
        finally:
            worker.terminate()

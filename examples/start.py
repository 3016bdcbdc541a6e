"""Runs a temporary cluster, a worker and a web app until Ctrl-C: `python start.py tutor [PORT]`."""

import argparse
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import uvicorn

from gaia_grpc.testing import Cluster

EXAMPLES = {
    "essays": ("essay_tasks:app", "essay_web:api"),
    "tutor": ("tutor_tasks:app", "tutor_web:api"),
}

parser = argparse.ArgumentParser()
parser.add_argument("example", choices=EXAMPLES)
parser.add_argument("port", type=int, nargs="?", default=8000)
arguments = parser.parse_args()
tasks, web = EXAMPLES[arguments.example]
folder = Path(__file__).with_name(arguments.example)

signal.signal(signal.SIGTERM, signal.default_int_handler)
with suppress(KeyboardInterrupt), Cluster(3) as cluster:
    os.environ["GAIA_CLUSTER"] = ",".join(cluster.addresses)
    command = [sys.executable, "-m", "gaia_grpc", "worker", tasks, "--concurrency", "8"]
    with subprocess.Popen(command, cwd=folder) as worker:
        try:
            uvicorn.run(web, app_dir=str(folder), host="127.0.0.1", port=arguments.port)
        finally:
            worker.terminate()

"""Runs a host program as a process."""

import subprocess
import sys

from gaia_grpc.testing import peer_environment
from tests.support.patience import PATIENCE_S


def environment_for(cluster, **variables):
    """Returns the environment of a program that finds the cluster in GAIA_CLUSTER."""
    return {**peer_environment(), "GAIA_CLUSTER": ",".join(cluster.addresses), **variables}


def run_python(cluster, *arguments, code=0, folder=None, timeout_s=PATIENCE_S, **variables):
    """Runs Python with the arguments, checks its exit code, and returns the ended process."""
    done = subprocess.run(
        [sys.executable, "-P", *arguments],
        env=environment_for(cluster, **variables),
        cwd=folder,
        capture_output=True,
        text=True,
        timeout=timeout_s,
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done

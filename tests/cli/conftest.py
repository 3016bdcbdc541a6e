"""Clusters and commands for the tests of this folder."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from gaia_grpc.cli import connect
from gaia_grpc.cli.main import main
from gaia_grpc.testing import Cluster
from tests.cli.quick_keys import quick_key
from tests.support.patience import PATIENCE_S
from tests.support.patient_clusters import _shared_clusters

__all__ = ["_shared_clusters"]

Gaia = Callable[..., tuple[int, str, str]]


@pytest.fixture
def gaia(
    cluster3: Cluster, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> Gaia:
    """Returns a function that runs a command and returns (exit code, stdout, stderr)."""
    monkeypatch.setenv("GAIA_CLUSTER", ",".join(cluster3.addresses))
    monkeypatch.setattr(connect, "REACH_TIMEOUT_S", PATIENCE_S)  # a slow machine answers late

    def run(*arguments: str) -> tuple[int, str, str]:
        capsys.readouterr()
        code = main(arguments)
        captured = capsys.readouterr()
        return code, captured.out, captured.err

    return run


@pytest.fixture
def quick_keys(monkeypatch):
    """scrypt takes a third of a second for each file."""
    monkeypatch.setattr("gaia_grpc.storage.sealed_file._key", quick_key)

"""Imitates a Mac whose F_FULLFSYNC fails."""

import fcntl
import os
from types import SimpleNamespace


def fail_full_sync(monkeypatch, code):
    """Returns a list of the inodes that get a plain fsync."""

    def full_sync(*_):
        raise OSError(code, os.strerror(code))

    synced = []
    monkeypatch.setattr("gaia_grpc.common.syncing.sys", SimpleNamespace(platform="darwin"))
    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", full_sync)
    monkeypatch.setattr(os, "fsync", lambda file: synced.append(os.fstat(file).st_ino))
    return synced

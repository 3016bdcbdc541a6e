"""Remembers when this peer has last seen each token.

The replicated log must not get an entry for each call. So each peer knows only the calls that it
served, and whoever asks takes the newest answer. A file keeps the times over a restart.
"""

import contextlib
import json
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.common.private_files import FOLDER_MODE, write_private
from gaia_grpc.node.api import ReplicatedLog


class LastUses:
    """Log times by credential."""

    def __init__(self, path: Path, replicated: ReplicatedLog, now_s: Callable[[], float]) -> None:
        self._path = path
        self._replicated = replicated
        self._now_s = now_s
        self._noted: dict[str, float] = {}
        """Those without a log time yet, on this machine's clock. A status for each call would cost
        too much."""
        self._times_ms: dict[str, int] = {}
        with contextlib.suppress(OSError, ValueError):  # none yet, or damaged: it begins anew
            self._times_ms = dict(json.loads(path.read_bytes()))

    def note(self, credential_id: str) -> None:
        """Notes a call with a token."""
        self._noted[credential_id] = self._now_s()

    def add_to(self, principals: Iterable[access_pb2.Principal]) -> None:
        """Fills in the last use of each token."""
        self._settle()
        for principal in principals:
            for credential in principal.credentials:
                time_ms = self._times_ms.get(credential.credential_id)
                if time_ms is not None:
                    credential.last_use_time.FromMilliseconds(time_ms)

    def shift(self, move: Callable[[int], int]) -> None:
        """Moves the times, since log time was corrected."""
        self._times_ms = {key: move(at) for key, at in self._times_ms.items()}

    def kept(self, oldest_ms: int) -> Mapping[str, int]:
        """Forgets the uses before a log time; returns a copy of the rest for `save`."""
        self._settle()
        self._times_ms = {key: at for key, at in self._times_ms.items() if at >= oldest_ms}
        return dict(self._times_ms)

    def save(self, times_ms: Mapping[str, int]) -> None:
        """Writes the file, in any thread; raises `OSError`."""
        self._path.parent.mkdir(mode=FOLDER_MODE, exist_ok=True)
        write_private(self._path, json.dumps(times_ms).encode())

    def _settle(self) -> None:
        """Gives each noted call its log time."""
        log_ms, now_s = self._replicated.status().now_ms, self._now_s()
        for credential_id, noted_s in self._noted.items():
            self._times_ms[credential_id] = log_ms - round((now_s - noted_s) * 1000)
        self._noted.clear()

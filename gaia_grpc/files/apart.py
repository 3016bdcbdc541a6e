"""Runs a reader in a process of its own, which ends when it has used its time.

A thread could not be stopped, and would slow down all others of its process.
"""

import pickle
import subprocess
import sys
from collections.abc import Callable
from typing import cast

from gaia_grpc.errors import GaiaError, InvalidArgumentError
from gaia_grpc.files.grids import CPU_S, MEMORY_BYTES, refusal
from gaia_grpc.files.sheet_process import set_caps

_TOO_COSTLY = ("too_costly", "the file takes too much time or memory: copy the table to a new one")


def read_apart[Result](reader: Callable[[], Result]) -> Result:
    """Returns what the reader returns; both must fit pickle. Raises its `InvalidArgumentError`."""
    command = [sys.executable, "-P", __file__]
    done = subprocess.run(command, input=pickle.dumps(reader), capture_output=True, check=False)
    if done.returncode < 0:
        raise refusal(*_TOO_COSTLY)
    if done.returncode:
        # The error's text may quote the file.
        kind = done.stderr.decode(errors="replace").strip().rpartition("\n")[2].partition(":")[0]
        raise GaiaError(f"the reader of files has a bug ({kind})")
    result, refused = pickle.loads(done.stdout)
    if refused:
        message, metadata = refused
        raise InvalidArgumentError(message, metadata=metadata)
    return cast(Result, result)


def _outcome() -> tuple[object, tuple[str, dict[str, str]] | None]:
    reader = pickle.load(sys.stdin.buffer)  # its imports do not count
    try:
        with set_caps(MEMORY_BYTES, CPU_S):
            return reader(), None
    except InvalidArgumentError as error:
        return None, (error.message, dict(error.metadata))
    except MemoryError:
        code, message = _TOO_COSTLY
        return None, (message, {"code": code})


if __name__ == "__main__":
    pickle.dump(_outcome(), sys.stdout.buffer)

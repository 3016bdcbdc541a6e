"""The embedded grader of `gaia up`: a child process. The cluster runs without it too."""

from collections.abc import Sequence
from pathlib import Path

from gaia.access.v1 import access_pb2

from gaia_grpc.cli.options import run_async
from gaia_grpc.errors import GaiaError
from gaia_grpc.testing._companion import Companion
from gaia_grpc.testing._principals import keep_principal


class LocalGrader:
    """One process with `gaia worker`. Its output goes to `grader.log` beside the peers' logs."""

    def __init__(self, data_dir: Path, cluster: Sequence[str]) -> None:
        """Starts nothing yet."""
        self._credentials = data_dir / "grader.json"
        self._cluster = cluster
        self._child = Companion(data_dir / "grader.log")
        self._trouble = ""

    def start(self, operator: Path | None) -> None:
        """Starts it. In a secure cluster, `operator` gives it the credentials of a worker."""
        worker = access_pb2.PutPrincipalRequest(
            principal_id="local-grader", role=access_pb2.ROLE_WORKER
        )
        try:
            if operator is not None:
                run_async(keep_principal(operator, worker, self._credentials))
            arguments = ["worker", "--cluster", ",".join(self._cluster)]
            self._child.start(arguments, self._credentials if operator else None)
        except (GaiaError, OSError) as error:
            self._trouble = str(error)

    def line(self) -> str:
        """Returns what to print after the start."""
        if self._child.process is None:
            return f"no grader: {self._trouble}"
        return f"grader  embedded  pid {self._child.process.pid}"

    def news(self) -> str:
        """Returns why it has ended, once; else nothing."""
        if self._trouble:
            return ""
        self._trouble = self._child.why_ended()
        return self._trouble and f"the grader ended ({self._trouble}); `gaia worker` starts another"

    def stop(self) -> None:
        """Ends it."""
        self._child.stop()

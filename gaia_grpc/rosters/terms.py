"""The terms of an export, which tell whether a class runs today."""

from gaia_grpc.files.rows import CellError
from gaia_grpc.rosters.dates import Stage, term_stage
from gaia_grpc.rosters.rows import File, Term


class Terms:
    """A term that can't be read matters only if a class depends on it."""

    def __init__(self, file: File[Term], now: str) -> None:
        self._stages: dict[str, list[Stage | CellError]] = {}
        self._lack = (file.failure or "academicSessions.csv lacks it") if file.is_whole else ""
        """Why a term is unknown, if the export should have them all."""
        for row in file.rows or ():
            stages = self._stages.setdefault(row.key, [])
            try:
                stages.append(term_stage(row.begin, row.end, now))
            except CellError as error:
                place = "academicSessions.csv" + (f", line {row.line:,}" if row.line else "")
                stages.append(
                    CellError(f"its term is unclear ({place}: {error.reason})", error.text)
                )

    def stage_of(self, keys: list[str]) -> Stage:
        """Returns the stage of a class, which also runs in the breaks between its terms.

        Raises `CellError` if it depends on a term that is lost or can't be read.
        """
        found = [each for key in keys for each in self._stages.get(key) or [self._unknown(key)]]
        stages = {each for each in found if isinstance(each, Stage)}
        if Stage.RUNNING in stages or len(stages) > 1:
            return Stage.RUNNING
        for each in found:
            if isinstance(each, CellError):
                raise CellError(each.reason, each.text)
        return stages.pop()

    def _unknown(self, key: str) -> Stage | CellError:
        return CellError(f"its term is lost ({self._lack})", key) if self._lack else Stage.RUNNING

"""The terms of an export, which tell whether a class runs today."""

from typing import Final

from gaia_grpc.files.exports import Files
from gaia_grpc.files.rows import CellError, Row
from gaia_grpc.rosters.dates import Dates, Stage

TERM_COLUMNS: Final = ("termSourcedIds", "sessionSourcedIds")
_FILE: Final = "academicsessions"


def term_keys(row: Row) -> list[str]:
    """Returns the terms that the row of a class names."""
    return [key for each in TERM_COLUMNS for key in map(str.strip, row[each].split(",")) if key]


class Terms:
    """A term that can't be read matters only if a class depends on it."""

    def __init__(self, files: Files, now_ms: int) -> None:
        table, failure = files.optional_table(_FILE, ("sourcedId", "startDate", "endDate"))
        self._stages: dict[str, list[Stage | CellError]] = {}
        is_whole = files.is_promised(_FILE) and not files.is_delta(_FILE)
        self._lack = (failure or "academicSessions.csv lacks it") if is_whole else ""
        """Why a term is unknown, if the export should have them all."""
        self.has_file = table is not None
        self.may_be_lost = table is None and not (_FILE in files.modes or files.is_delta(_FILE))
        """Whether the file is missing, and no manifest says that this is meant."""
        if table is None:
            return
        dates = Dates(table, "startDate", "endDate", now_ms)
        for row in table:
            stages = self._stages.setdefault(row["sourcedId"], [])
            try:
                stages.append(dates.of_term(row))
            except CellError as error:
                place = f"academicSessions.csv, line {row.line:,}"
                stages.append(
                    CellError(f"its term is unclear ({place}: {error.reason})", error.text)
                )
        files.notes += table.warnings()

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

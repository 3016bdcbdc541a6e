"""The scores of a class: students by sets. The page, its CSV and `gaia sets results` share it."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, tzinfo
from typing import Final, Literal, NamedTuple

from gaia.answer.v1.answer_pb2 import SET_STATE_DRAFT, QuestionSet, Result

from gaia_grpc.files.lesson_tables import Cells

COLUMNS: Final = ("name", "student_id", "class", "sets_done", "score", "out_of", "to_mark")
WORDS: Final = {
    "not_done": "not done",
    "unmarked": "not marked yet",
    "partly_marked": "{right} + {unmarked} not marked yet",
    "never_marked": "{right} + {unmarked} never marked",
    "received": "handed in",
    "unknown": "deleted, or none",
    "set_heading": "{title} ({date}, out of {out_of})",
}
"""The English texts. A page sends its own."""

Kind = Literal[
    "score", "partly_marked", "unmarked", "never_marked", "received", "not_done", "unknown"
]


class Cell(NamedTuple):
    """One student in one set. Only `score` is final: the other kinds are no 0."""

    kind: Kind
    right: int = 0
    out_of: int = 0
    unmarked: int = 0


class Total(NamedTuple):
    """The sums of one student over the sets that she has done, without running homework."""

    sets_done: int
    right: int
    out_of: int
    unmarked: int
    """This includes running homework, whose answers wait for a mark too."""


class ResultTable:
    """Add all results before you read it."""

    def __init__(self, sets: Iterable[QuestionSet]) -> None:
        self._sets = {each.set_id: each for each in sets}
        self._cells: dict[str, dict[str, Cell]] = {}
        self.student_ids: set[str] = set()

    def add(self, result: Result) -> None:
        if result.questions and result.set_id in self._sets:
            self._cells.setdefault(result.set_id, {})[result.student_id] = _cell_of(result)
            self.student_ids.add(result.student_id)

    def columns(self) -> list[QuestionSet]:
        """Returns the sets that students could do, and whose results are kept; oldest first."""
        shown = [
            each
            for each in self._sets.values()
            if each.set_id in self._cells or (each.state != SET_STATE_DRAFT and not _has_lost(each))
        ]
        return sorted(shown, key=lambda each: (time_of(each), each.set_id))

    def deleted_sets(self) -> int:
        """Counts the sets that are left out because all their results were deleted."""
        return sum(_has_lost(each) and key not in self._cells for key, each in self._sets.items())

    def row(self, student_id: str, columns: Iterable[QuestionSet]) -> list[Cell]:
        return [
            self._cells.get(each.set_id, {}).get(student_id)
            or Cell("unknown" if _has_lost(each) else "not_done")
            for each in columns
        ]

    def sheet(
        self,
        names: Mapping[str, str | None],
        class_title: str,
        words: Mapping[str, str],
        zone: tzinfo | None = None,
    ) -> tuple[list[str], Iterator[Cells]]:
        """Returns headings and rows for a spreadsheet. `names` gives the order of the students."""
        words, columns = {**WORDS, **words}, self.columns()
        headings = [words.get(each, each) for each in COLUMNS]
        for each in columns:
            date = datetime.fromtimestamp(time_of(each) // 1_000, zone or UTC).date()
            out_of = max((at.out_of for at in self._cells.get(each.set_id, {}).values()), default=0)
            heading = _fill(words["set_heading"], date=date, out_of=out_of, title=each.title)
            headings.append(heading if out_of else f"{each.title} ({date})")

        def rows() -> Iterator[Cells]:
            for student_id, name in names.items():
                cells = self.row(student_id, columns)
                texts = [_value_of(each, words) for each in cells]
                yield name, student_id, class_title, *total_of(cells, columns), *texts

        return headings, rows()


def time_of(found: QuestionSet) -> int:
    """A set belongs to the day on which it was opened, also if it is corrected weeks later."""
    return found.open_ms or found.update_ms


def total_of(cells: Sequence[Cell], columns: Iterable[QuestionSet]) -> Total:
    """Homework counts once it is closed, or else starting early would lower the total."""
    done = [
        cell
        for cell, column in zip(cells, columns, strict=True)
        if cell.kind not in ("not_done", "unknown") and not column.due_ms
    ]
    right, out_of = sum(each.right for each in done), sum(each.out_of for each in done)
    to_mark = sum(each.unmarked for each in cells if each.kind != "never_marked")
    return Total(len(done), right, out_of, to_mark)


def _has_lost(found: QuestionSet) -> bool:
    return found.results_expired or (found.answers_expired and not found.keeps_results)


def _cell_of(result: Result) -> Cell:
    if not result.HasField("score"):
        return Cell("unknown")
    score = result.score
    numbers = score.right, score.out_of, score.unmarked
    if not score.unmarked:
        return Cell("score" if score.out_of else "received", *numbers)
    if score.unmarked == score.never_marked:
        return Cell("never_marked", *numbers)
    numbers = score.right, score.out_of, score.unmarked - score.never_marked
    return Cell("partly_marked" if score.right else "unmarked", *numbers)


def _value_of(cell: Cell, words: Mapping[str, str]) -> str | int:
    """A score that lacks marks is a text, so that no spreadsheet adds it up unnoticed."""
    if cell.kind == "score":
        return cell.right
    return _fill(words[cell.kind], right=cell.right, unmarked=cell.unmarked)


def _fill(template: str, **values: object) -> str:
    """The template may come from a page, and `str.format` would read attributes that it names."""
    for name, value in values.items():
        template = template.replace(f"{{{name}}}", str(value))
    return template

"""What the deleted answers to a set have left: the tries and the outcome of each question.

A student's result is this plus her stored answers (scores.py). So a new mark or a corrected
question reaches the result without a second copy that could differ.
"""

from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Final, cast

from gaia.command.v1.answer_record_pb2 import ResultsRecord

from gaia_grpc.state.answers.record import NO_TRIES, Outcome, Question, Tally
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.snapshot import Frozen, records_section

NUMBER_BYTES: Final = 8
CELL_BYTES: Final = 2
MAX_TRIES: Final = 255
ROW_BYTES: Final = 20
TABLE_BYTES: Final = 1_000
"""About what a row and a table take in memory with their indexes, beside their content."""


@dataclass(slots=True)
class Table:
    """The rows of one set, and the collection of their students; see `ResultsRecord`.

    All rows share one array, which takes a third of the memory of an object for each.
    """

    classroom_id: str
    last_ms: int = 0
    questions: list[int] = field(default_factory=list)
    student_ids: list[str] = field(default_factory=list)
    data: bytearray = field(default_factory=bytearray)

    def __len__(self) -> int:
        return len(self.student_ids)

    def __iter__(self) -> Iterator[str]:
        return iter(self.student_ids)

    def __contains__(self, student_id: object) -> bool:
        place = bisect_left(self.student_ids, str(student_id))
        return self.student_ids[place : place + 1] == [student_id]

    @property
    def width(self) -> int:
        return NUMBER_BYTES + CELL_BYTES * len(self.questions)

    @property
    def size_bytes(self) -> int:
        return TABLE_BYTES + ROW_BYTES * len(self) + len(self.data) if self else 0

    def start_of(self, question: Question) -> int:
        return NUMBER_BYTES + CELL_BYTES * self.questions.index(question.number)

    def row(self, student_id: str) -> bytearray:
        """Returns a copy of a student's row, which is empty if she has none."""
        start = bisect_left(self.student_ids, student_id) * self.width
        return self.data[start : start + self.width] if student_id in self else bytearray()

    def rows(self) -> list[bytes]:
        width = self.width
        return [bytes(self.data[at : at + width]) for at in range(0, len(self.data), width)]

    def set_row(self, student_id: str, row: bytearray) -> None:
        """An empty row removes the student."""
        place, count = bisect_left(self.student_ids, student_id), int(student_id in self)
        self.data[place * self.width : (place + count) * self.width] = row
        if not (count and row):
            self.student_ids[place : place + count] = [student_id] if row else []

    def add_columns(self, questions: Sequence[Question]) -> None:
        if new := [each.number for each in questions if each.number not in self.questions]:
            cells = bytes(CELL_BYTES * len(new))
            self.data = bytearray().join([each + cells for each in self.rows()])
            self.questions += new

    def remove_column(self, question: Question) -> None:
        start = self.start_of(question)
        self.data = bytearray().join([at[:start] + at[start + CELL_BYTES :] for at in self.rows()])
        self.questions.remove(question.number)

    def encode(self, set_id: str) -> bytes:
        return ResultsRecord(
            classroom_id=self.classroom_id,
            set_id=set_id,
            last_ms=self.last_ms,
            questions=self.questions,
            student_ids=self.student_ids,
            rows=self.rows(),
        ).SerializeToString(deterministic=True)


class Results:
    """By set, whose id is unique in the cluster. The rows count towards the size of the store."""

    def __init__(self, store: AnswerStore) -> None:
        self._store = store
        self._tables: dict[str, Table] = {}
        self._frozen = Frozen(self._tables, lambda set_id, table: table.encode(set_id))
        self.on_change: Callable[[str, str], None] = lambda *_: None
        """Gets classroom and set after its rows have changed."""
        self.part = records_section("results", self._frozen, self._load)

    # --- reading

    def students(self, set_id: str) -> Collection[str]:
        """Returns the students with deleted answers to a set, sorted."""
        return self._tables.get(set_id, ())

    def last_ms(self, set_id: str) -> int:
        """Returns the time of the newest deleted hand-in to a set, or 0."""
        table = self._tables.get(set_id)
        return 0 if table is None else table.last_ms

    def first_number(self, set_id: str, student_id: str) -> int:
        """Returns the number of a student's first deleted answer to a set, or 0."""
        table = self._tables.get(set_id)
        return 0 if table is None else _number_in(table.row(student_id))

    def tally(self, question: Question, student_id: str) -> Tally:
        table = self._tables.get(question.form.set_id)
        if table is None or question.number not in table.questions:
            return NO_TRIES
        row, start = table.row(student_id), table.start_of(question)
        return Tally(row[start], cast(Outcome, row[start + 1])) if row else NO_TRIES

    def writers(self, question: Question) -> list[str]:
        """Returns the students with deleted answers to a question."""
        students = self.students(question.form.set_id)
        return [each for each in students if self.tally(question, each).tries]

    # --- changing

    def put(
        self,
        student_id: str,
        tallies: Sequence[tuple[Question, Tally]],
        number: int,
        submit_ms: int,
    ) -> None:
        """Sets one or more tallies of a set. `number` and `submit_ms` are those of the answer."""
        questions = list(dict.fromkeys([question for question, _ in tallies]))
        room, set_id = questions[0].classroom_id, questions[0].form.set_id
        with self._changing(room, set_id) as table:
            table.add_columns(questions)
            if not (row := table.row(student_id)):
                student_id = self._store.add_number(room, student_id, number).student_id
                row = bytearray(number.to_bytes(NUMBER_BYTES).ljust(table.width, b"\0"))
            elif number < (first := _number_in(row)):
                # An answer that waited for its mark. A device that does not see it sees no row.
                self._store.add_number(room, student_id, number)
                self._store.drop_number(room, student_id, first)
                row[:NUMBER_BYTES] = number.to_bytes(NUMBER_BYTES)
            for question, (tries, outcome) in tallies:
                start = table.start_of(question)
                row[start : start + CELL_BYTES] = min(tries, MAX_TRIES), outcome
            table.set_row(student_id, row)
            table.last_ms = max(table.last_ms, submit_ms)
        self._store.touch_result(room, set_id, student_id)

    def remove(self, set_id: str, student_id: str) -> bool:
        """Removes a student's row; returns whether she had one."""
        if not (number := self.first_number(set_id, student_id)):
            return False
        room = self._tables[set_id].classroom_id
        with self._changing(room, set_id) as table:
            table.set_row(student_id, bytearray())
        self._store.drop_number(room, student_id, number)
        self._store.touch_result(room, set_id, student_id)
        return True

    def remove_question(self, question: Question) -> None:
        """The caller stores the set anew, which wakes its watchers."""
        set_id = question.form.set_id
        if set_id not in self._tables or question.number not in self._tables[set_id].questions:
            return
        with self._changing(question.classroom_id, set_id) as table:
            table.remove_column(question)
        for student_id, row in list(zip(table, table.rows(), strict=True)):
            if not any(row[NUMBER_BYTES:]):
                self.remove(set_id, student_id)

    def remove_room(self, classroom_id: str) -> None:
        """Removes the rows of a classroom that is about to go with all its indexes."""
        for set_id in self._store.room(classroom_id).sets:
            self._frozen.changing(set_id)
            if table := self._tables.pop(set_id, None):
                self._store.size_bytes -= table.size_bytes

    @contextmanager
    def _changing(self, classroom_id: str, set_id: str) -> Iterator[Table]:
        """Keeps the size, the index and a snapshot under way right while a table changes."""
        self._frozen.changing(set_id)
        table = self._tables.setdefault(set_id, Table(classroom_id))
        self._store.size_bytes -= table.size_bytes
        yield table
        self._store.size_bytes += table.size_bytes
        if not table:
            del self._tables[set_id]
        self.on_change(classroom_id, set_id)

    def _load(self, data: bytes) -> None:
        stored, store = ResultsRecord.FromString(data), self._store
        with self._changing(stored.classroom_id, stored.set_id) as table:
            table.last_ms = stored.last_ms
            table.questions = [store.questions[each].number for each in stored.questions]
            table.data = bytearray().join(stored.rows)
            for student_id, row in zip(stored.student_ids, table.rows(), strict=True):
                own = store.add_number(table.classroom_id, student_id, _number_in(row))
                table.student_ids.append(own.student_id)


def _number_in(row: bytes | bytearray) -> int:
    return int.from_bytes(row[:NUMBER_BYTES])

"""What the deleted answers to a set have left: the tries and the outcome of each question.

A student's result is this plus her stored answers (scores.py). So a new mark or a corrected
question reaches the result without a second copy that could differ.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from typing import Final, cast

from gaia.command.v1.answer_record_pb2 import ResultsRecord

from gaia_grpc.state.answers.record import NO_TRIES, Outcome, Question, Tally
from gaia_grpc.state.answers.store import AnswerStore
from gaia_grpc.state.base.snapshot import Frozen, records_section

NUMBER_BYTES: Final = 8
CELL_BYTES: Final = 2
MAX_TRIES: Final = 255
ROW_BYTES: Final = 100
"""About what a row and its indexes take in memory, beside its content."""


@dataclass(slots=True)
class Table:
    """The rows of one set; see `ResultsRecord`. Bytes take a tenth of the memory of objects."""

    classroom_id: str
    last_ms: int = 0
    questions: list[int] = field(default_factory=list)
    rows: dict[str, bytes] = field(default_factory=dict)

    def start_of(self, question: Question) -> int:
        return NUMBER_BYTES + CELL_BYTES * self.questions.index(question.number)

    def encode(self, set_id: str) -> bytes:
        student_ids = sorted(self.rows)
        return ResultsRecord(
            classroom_id=self.classroom_id,
            set_id=set_id,
            last_ms=self.last_ms,
            questions=self.questions,
            student_ids=student_ids,
            rows=[self.rows[each] for each in student_ids],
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
        table = self._tables.get(set_id)
        return () if table is None else table.rows

    def last_ms(self, set_id: str) -> int:
        """Returns the time of the newest deleted hand-in to a set, or 0."""
        table = self._tables.get(set_id)
        return 0 if table is None else table.last_ms

    def first_number(self, set_id: str, student_id: str) -> int:
        """Returns the number of a student's first deleted answer to a set, or 0."""
        table = self._tables.get(set_id)
        return 0 if table is None else _number_in(table.rows.get(student_id, b""))

    def tally(self, question: Question, student_id: str) -> Tally:
        table = self._tables.get(question.form.set_id)
        if table is None or student_id not in table.rows or question.number not in table.questions:
            return NO_TRIES
        start = table.start_of(question)
        cell = table.rows[student_id][start : start + CELL_BYTES]
        return Tally(cell[0], cast(Outcome, cell[1])) if cell else NO_TRIES

    def writers(self, question: Question) -> list[str]:
        """Returns the students with deleted answers to a question."""
        students = self.students(question.form.set_id)
        return sorted([each for each in students if self.tally(question, each).tries])

    # --- changing

    def put(
        self,
        student_id: str,
        tallies: Iterable[tuple[Question, Tally]],
        number: int,
        submit_ms: int,
    ) -> None:
        """Sets some tallies of one set. `number` and `submit_ms` are those of the answer."""
        row = None
        for question, (tries, outcome) in tallies:
            set_id = question.form.set_id
            if row is None:
                self._frozen.changing(set_id)
                table = self._tables.setdefault(set_id, Table(question.classroom_id))
                row = bytearray(table.rows.get(student_id) or number.to_bytes(NUMBER_BYTES))
            if question.number not in table.questions:
                table.questions.append(question.number)
            start = table.start_of(question)
            row.extend(bytes(max(start - len(row), 0)))
            row[start : start + CELL_BYTES] = min(tries, MAX_TRIES), outcome
        if row is not None:
            table.last_ms = max(table.last_ms, submit_ms)
            self._replace(set_id, student_id, bytes(row))

    def remove(self, set_id: str, student_id: str) -> bool:
        """Removes a student's row; returns whether she had one."""
        if student_id not in self.students(set_id):
            return False
        self._frozen.changing(set_id)
        self._replace(set_id, student_id, b"")
        return True

    def remove_question(self, question: Question) -> None:
        set_id = question.form.set_id
        table = self._tables.get(set_id)
        if table is None or question.number not in table.questions:
            return
        self._frozen.changing(set_id)
        start = table.start_of(question)
        table.questions.remove(question.number)
        for student_id, row in sorted(table.rows.items()):
            left = row[:start] + row[start + CELL_BYTES :]
            self._replace(set_id, student_id, left if any(left[NUMBER_BYTES:]) else b"")

    def remove_room(self, classroom_id: str) -> None:
        """Removes the rows of a classroom that is about to go with all its indexes."""
        for set_id in self._store.room(classroom_id).sets:
            self._frozen.changing(set_id)
            if table := self._tables.pop(set_id, None):
                rows = table.rows.values()
                self._store.size_bytes -= ROW_BYTES * len(rows) + sum(map(len, rows))

    def _replace(self, set_id: str, student_id: str, row: bytes) -> None:
        """An empty row removes the student."""
        store, table = self._store, self._tables[set_id]
        room, old = table.classroom_id, table.rows.get(student_id, b"")
        store.size_bytes += _size_of(row) - _size_of(old)
        if not old:
            student_id = store.add_number(room, student_id, _number_in(row)).student_id
        table.rows[student_id] = row
        if not row:
            del table.rows[student_id]
            store.drop_number(room, student_id, _number_in(old))
        if not table.rows:
            del self._tables[set_id]
        store.touch_result(room, set_id, student_id)
        self.on_change(room, set_id)

    def _load(self, data: bytes) -> None:
        stored, store = ResultsRecord.FromString(data), self._store
        questions = [store.questions[each].number for each in stored.questions]
        table = self._tables[stored.set_id] = Table(stored.classroom_id, stored.last_ms, questions)
        for student_id, row in zip(stored.student_ids, stored.rows, strict=True):
            own = store.add_number(table.classroom_id, student_id, _number_in(row))
            table.rows[own.student_id] = row
            store.size_bytes += _size_of(row)
        self.on_change(table.classroom_id, stored.set_id)


def _number_in(row: bytes) -> int:
    return int.from_bytes(row[:NUMBER_BYTES])


def _size_of(row: bytes) -> int:
    return ROW_BYTES + len(row) if row else 0

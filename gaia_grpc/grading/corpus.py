"""Reads answers that people have marked, for `gaia worker evaluate` and `make fit-grader`.

Two tables, `questions` and `answers`, or one with the columns of both.

- `questions.csv`: question_id, question, references; optional rubric, spelling_counts, corpus,
  module
- `answers.csv`: question_id, answer, label

A cell with several references or rubric points has one on each line, or a JSON list.
"""

import json
import unicodedata
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.rows import Row, shorten
from gaia_grpc.files.sources import Source, find_sources
from gaia_grpc.files.tables import Table
from gaia_grpc.grading.marks import Marked, Question

MAX_TEXT_CHARS = 2_000
DEFAULT_CORPUS = "answers"
LABELS = {
    label: correct
    for correct, labels in (
        (True, "correct right true yes y 1 richtig wahr ja correcto correcta verdadero si sí"),
        (
            False,
            "incorrect wrong false no n 0 contradictory falsch nein incorrecto incorrecta falso",
        ),
    )
    for label in labels.split()
}
TABLE_ENDINGS = frozenset({"csv", "tsv", "txt", "xlsx", "xls", "ods"})
QUESTION_COLUMNS = ("references", "reference", "rubric", "corpus", "module", "spelling_counts")
NEEDED = (
    "it needs questions.csv (question_id, question, references) and answers.csv (question_id, "
    "answer, label), or one table with question, references, answer and label"
)


@dataclass(slots=True)
class Exercise:
    """A question with its marked answers."""

    question: Question
    corpus: str
    module: str
    """The unit of teaching. Its questions are alike, so a fit leaves it out as a whole."""
    answers: list[Marked] = field(default_factory=list)


def read_exercises(path: Path, encoding: str = "") -> tuple[list[Exercise], list[str]]:
    """Returns the questions that have answers, and notes for the user, such as on skipped rows.

    Raises `InvalidArgumentError` if the files can't be used, and OSError.
    """
    question_file, answer_file = find_files(path, encoding)
    if question_file is answer_file:
        key = "question"
        questions = Table(question_file, (key, "answer", "label"), QUESTION_COLUMNS)
    else:
        key = "question_id"
        questions = Table(question_file, (key, "question"), QUESTION_COLUMNS)
    if not questions.columns & {"references", "reference"}:
        raise InvalidArgumentError(f"{questions.name} lacks the column references")
    exercises = _read_questions(questions, key, in_one_table=question_file is answer_file)
    answers = Table(answer_file, (key, "answer", "label"))
    for row in answers:
        _add_answer(answers, row, exercises.get(_key(row[key])), key)
    tables = (answers,) if question_file is answer_file else (questions, answers)
    notes = list(dict.fromkeys([*questions.notes, *answers.notes]))
    notes += [f"{table.name}: {text}" for table in tables for text in table.counts.texts()]
    found = [exercise for exercise in exercises.values() if exercise.answers]
    if not found:
        raise InvalidArgumentError("; ".join([f"{path} has no marked answer", *notes]))
    return found, notes


def find_files(path: Path, encoding: str = "") -> tuple[Source, Source]:
    """Returns the files of the questions and of the answers, which may be the same."""
    sources = find_sources(path, encoding=encoding)
    if len(sources) > 1:
        sources = [each for each in sources if TABLE_ENDINGS & set(_name(each).split(".")[1:])]
    if len(sources) == 1:
        return sources[0], sources[0]
    questions = [each for each in sources if "questions" in _name(each)]
    answers = [each for each in sources if "answers" in _name(each)]
    for kind, found in (("questions", questions), ("answers", answers)):
        if not found:
            raise InvalidArgumentError(f"{path} has no file of {kind}: {NEEDED}")
        if len(found) > 1:
            names = ", ".join(each.file_name for each in found)
            raise InvalidArgumentError(f"{path} has several files of {kind}, {names}: keep one")
    return questions[0], answers[0]


def _name(source: Source) -> str:
    return source.file_name.lower()


def _key(cell: str) -> str:
    return " ".join(unicodedata.normalize("NFC", cell).split())


def _read_questions(table: Table, key: str, *, in_one_table: bool) -> dict[str, Exercise]:
    """Reads the questions. More rows of a question add references."""
    found: dict[str, Exercise] = {}
    split: set[str] = set()
    for row in table:
        references = texts_of(row["references"]) + texts_of(row["reference"])
        if not (row[key] and row["question"] and references):
            if not in_one_table:  # there it is enough if one row of the question has them
                table.counts.skip(row.line, "id, question or references are missing")
            continue
        spelling = LABELS.get(row["spelling_counts"].casefold(), False)
        question = Question(row["question"], references, texts_of(row["rubric"]), spelling)
        if (
            references[1:]
            and references[0] == (row["references"] or row["reference"]).split("\n")[0].strip()
        ):
            split.add(_key(row[key]))
        new = Exercise(question, _key(row["corpus"]) or DEFAULT_CORPUS, _key(row["module"]))
        known = found.setdefault(_key(row[key]), new)
        if _key(known.question.text) != _key(question.text):
            raise InvalidArgumentError(
                f"{table.name}, line {row.line}: the id {shorten(row[key])} has another question "
                "already; give each its own"
            )
        all_references = list(dict.fromkeys((*known.question.references, *references)))
        known.question = replace(known.question, references=all_references)
    if split:
        table.notes.append(
            f"{table.name}: each line of a cell counts as a right answer by itself, in "
            f"{len(split):,} of {len(found):,} questions; write one answer on one line"
        )
    return found


def texts_of(cell: str) -> list[str]:
    """Returns the texts of a cell: a JSON list of texts, or one on each line."""
    texts: Sequence[str] = cell.splitlines()
    with suppress(ValueError, RecursionError):
        listed = json.loads(cell)
        if isinstance(listed, list) and all(isinstance(each, str) for each in listed):
            texts = listed
    return [text.strip() for text in texts if text.strip()]


def _add_answer(table: Table, row: Row, exercise: Exercise | None, key: str) -> None:
    correct = LABELS.get(_key(row["label"]).casefold().removesuffix(".0").removesuffix("."))
    if exercise is None:
        table.counts.skip(row.line, "no such question with references", row[key])
    elif not row["answer"] or not row["label"]:
        table.counts.skip(row.line, "answer or label is missing")
    elif len(row["answer"]) > MAX_TEXT_CHARS:
        table.counts.skip(row.line, f"the answer has more than {MAX_TEXT_CHARS:,} characters")
    elif correct is None:
        # To skip it would keep the 0 and 1 of a scale of points, and take them for verdicts.
        raise InvalidArgumentError(
            f"{table.name}, line {row.line}: the label {shorten(row['label'])} is no verdict; "
            "write correct or wrong, or 1 or 0"
        )
    else:
        exercise.answers.append(Marked(row["answer"], correct))

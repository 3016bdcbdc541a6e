"""Reads the answers that teachers have marked in GAIA: from the cluster, or from its CSV.

A grader's own marks are left out, or it would be judged against itself.
"""

from collections.abc import Iterable, Sequence
from pathlib import Path

from gaia.answer.v1 import answer_pb2

from gaia_grpc.client import Client
from gaia_grpc.errors import InvalidArgumentError
from gaia_grpc.files.spreadsheets import original_text
from gaia_grpc.files.tables import Table
from gaia_grpc.grading.corpus import DEFAULT_CORPUS, Exercise, find_files, texts_of
from gaia_grpc.grading.marks import Marked, Question

LISTED = ("question", "verdict", "marked_by", "text")
"""Columns by which the output of `gaia answers list --csv` is known."""
OF_QUESTION = ("question_text", "references", "rubric", "spelling_counts")


async def fetch_taught(
    client: Client, classrooms: Sequence[str]
) -> tuple[list[Exercise], list[str]]:
    """Returns the questions of classrooms that have a teacher's mark, and notes for the user."""
    exercises: list[Exercise] = []
    notes: list[str] = []
    automatic = 0
    for classroom in dict.fromkeys(classrooms):
        own = {
            each.question_id: _exercise(
                each.text, each.references, each.rubric, each.spelling_counts
            )
            async for each in client.questions.list(classroom)
        }
        async for answer in client.answers.list(classroom, state=answer_pb2.ANSWER_STATE_MARKED):
            if answer.mark.marker != answer_pb2.MARKER_TEACHER:
                automatic += 1
            elif exercise := own.get(answer.question_id):
                correct = answer.mark.verdict == answer_pb2.VERDICT_CORRECT
                exercise.answers.append(Marked(answer.text, correct))
        exercises += own.values()
        notes += [] if own else [f"{classroom} has no question"]
    return _checked(exercises, automatic, notes)


def read_taught(path: Path, encoding: str = "") -> tuple[list[Exercise], list[str]] | None:
    """Does the same for the output of `gaia answers list --csv`; None for other files."""
    source = find_files(path, encoding)[1]
    try:
        table = Table(source, LISTED, (*OF_QUESTION, "label"))
    except InvalidArgumentError:
        return None
    if "label" in table.columns:
        return None
    if not table.columns >= {"question_text", "references"}:
        raise InvalidArgumentError(
            f"{table.name} lacks the questions' texts and references: write it again with "
            "`gaia answers list CLASSROOM --csv`, or use --classroom"
        )
    exercises: dict[tuple[str, str], Exercise] = {}
    automatic = 0
    for row in table:
        if row["verdict"] not in ("correct", "wrong"):
            continue
        if row["marked_by"] != "teacher":
            automatic += 1
            continue
        text, references, rubric, spelling = (original_text(row[name]) for name in OF_QUESTION)
        new = _exercise(text, texts_of(references), texts_of(rubric), spelling == "yes")
        # With the text, since lists of several classrooms may have been joined.
        exercise = exercises.setdefault((row["question"], text), new)
        exercise.answers.append(Marked(original_text(row["text"]), row["verdict"] == "correct"))
    notes = table.warnings()
    return _checked(exercises.values(), automatic, notes)


def _exercise(
    text: str, references: Iterable[str], rubric: Iterable[str], spelling_counts: bool
) -> Exercise:
    question = Question(text, list(references), list(rubric), spelling_counts)
    return Exercise(question, DEFAULT_CORPUS, "")


def _checked(
    exercises: Iterable[Exercise], automatic: int, notes: list[str]
) -> tuple[list[Exercise], list[str]]:
    if automatic:
        notes.append(
            f"marks of a grader are left out ({automatic:,}), so the rest are the harder answers; "
            "for a fair sample let teachers mark all answers to some questions"
        )
    found = [each for each in exercises if each.answers and each.question.references]
    if not found:
        raise InvalidArgumentError("; ".join(["no answer has a teacher's mark", *notes]))
    return found, notes

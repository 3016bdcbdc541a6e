"""`gaia answers`: the students' written answers, and the teacher's marks."""

import json
from enum import StrEnum
from typing import Annotated, Any

import typer
from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import Answer, Mark
from google.protobuf.json_format import MessageToDict

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.connect import connect
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption, LimitOption, run_async
from gaia_grpc.cli.output import (
    counted,
    enum_word,
    moment_text,
    print_cut_off,
    print_json,
    print_plain_json,
    print_result,
    printable,
)
from gaia_grpc.cli.schools.lessons import (
    ClassroomArgument,
    CsvOption,
    check_form,
    print_rows,
)
from gaia_grpc.cli.schools.questions import MAX_QUESTIONS, QuestionArgument
from gaia_grpc.client import HandIn
from gaia_grpc.files.lesson_tables import Cells
from gaia_grpc.files.spreadsheets import Verbatim

COLUMNS = ("answer", "question", "student", "state", "verdict", "marked_by", "proposal", "text")
CSV_COLUMNS = (*COLUMNS, "hint", "app", "time_utc")
QUESTION_COLUMNS = ("question_text", "references", "rubric", "spelling_counts")
"""With these, `gaia worker evaluate` can read the file."""


class State(StrEnum):
    """The values of `--state`."""

    WAITING = "waiting"
    OPEN = "open"
    MARKED = "marked"


class Verdict(StrEnum):
    """The marks that a teacher gives."""

    CORRECT = "correct"
    WRONG = "wrong"


app = typer.Typer()

AnswersArgument = Annotated[list[str], typer.Argument(metavar="ANSWER...", help="Ids of answers.")]


@app.command("list")
def list_answers(
    classroom: ClassroomArgument,
    question: Annotated[
        str, typer.Option("--question", help="Only answers to this question.")
    ] = "",
    student: Annotated[str, typer.Option("--student", help="Only answers of this student.")] = "",
    state: Annotated[State | None, typer.Option("--state", help="Only in this state.")] = None,
    limit: LimitOption = 10_000,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
    csv_output: CsvOption = False,
) -> None:
    """List the answers of a classroom, oldest first. Open ones wait for the teacher."""
    check_form(json_output, csv_output)
    request = answer_pb2.ListAnswersRequest(
        classroom_id=classroom,
        question_id=question,
        student_id=student,
        state=answer_pb2.AnswerState.Value(
            f"ANSWER_STATE_{state.name if state else 'UNSPECIFIED'}"
        ),
    )
    found = ask_all(cluster, lambda peer: peer.answers.ListAnswers, request, "answers", limit)
    if json_output:
        print_json(found)
    elif csv_output:
        questions = _question_cells(cluster, classroom)
        deleted = (None,) * len(QUESTION_COLUMNS)  # between the two calls
        rows = [(*_row(each), *questions.get(each.question_id, deleted)) for each in found.answers]
        print_rows(CSV_COLUMNS + QUESTION_COLUMNS, rows, "", as_csv=True)
    else:
        rows = [tuple(_row(each)[: len(COLUMNS)]) for each in found.answers]
        print_rows(COLUMNS, rows, "no answers", as_csv=False)
    print_cut_off(found, len(found.answers), " or --question")


@app.command("mark")
def mark_answers(
    classroom: ClassroomArgument,
    verdict: Verdict,
    answers: AnswersArgument,
    hint: Annotated[str, typer.Option("--hint", help="Help for the students.")] = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Mark answers as the teacher. This overrides any automatic mark."""
    fields = {"answer_ids": answers, "verdict": f"VERDICT_{verdict.name}", "hint": hint}
    _mark(cluster, json_output, f"marked as {verdict}", classroom_id=classroom, **fields)


@app.command("undo")
def undo_marks(
    classroom: ClassroomArgument,
    answers: AnswersArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Undo the teacher's marks."""
    _mark(cluster, json_output, "taken back", classroom_id=classroom, answer_ids=answers, undo=True)


@app.command("submit")
def submit_answer(
    classroom: ClassroomArgument,
    question: QuestionArgument,
    text: Annotated[
        str,
        typer.Argument(
            metavar="TEXT",
            help="What the student wrote. Put -- before a text that begins with a minus sign.",
        ),
    ],
    student: Annotated[str, typer.Option("--student", help="The student.")],
    app_name: Annotated[str, typer.Option("--app", help="The app.")] = "shell",
    wait: Annotated[
        float, typer.Option("--wait", min=0, max=60, help="Seconds to wait for a worker.")
    ] = 2,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Hand in an answer as an app does, and print its mark."""

    async def hand_in() -> tuple[HandIn, Mark]:
        async with connect(cluster) as client:
            stored = await client.answers.submit(classroom, student, app_name, question, text)
            return stored, await client.answers.get_mark(*stored[:4], wait=wait, until_open=True)

    stored, mark = run_async(hand_in())
    if json_output:
        ids = {"answerId": stored.answer_id, "answerKey": stored.answer_key}
        print_plain_json({**ids, "attemptsLeft": stored.attempts_left, "mark": MessageToDict(mark)})
        return
    state, verdict, marker = mark_words(mark)
    told = f"{verdict} ({marker})" if verdict else state
    print(f"{stored.answer_id}: {told}" + (f"; hint: {printable(mark.hint)}" if mark.hint else ""))


def _mark(cluster: str, json_output: bool, done: str, **fields: Any) -> None:
    request = answer_pb2.MarkAnswersRequest(**fields)
    answer = ask(cluster, lambda peer: peer.answers.MarkAnswers, request)
    print_result(answer, json_output, f"{done}: {counted(answer.changed, 'answer')}")


def _verdict(value: int) -> str | None:
    return enum_word(answer_pb2.Verdict.Name, value, "VERDICT") if value else None


def mark_words(mark: Mark) -> tuple[str, str | None, str | None]:
    """Returns the state, the verdict and the marker as words."""
    return (
        enum_word(answer_pb2.AnswerState.Name, mark.state, "ANSWER_STATE"),
        _verdict(mark.verdict),
        enum_word(answer_pb2.Marker.Name, mark.marker, "MARKER") if mark.marker else None,
    )


def proposal_text(answer: Answer) -> str | None:
    """Returns the proposed verdict, with a question mark unless the grader was sure.

    A verdict of the embedded grader without a chance is a mere guess, and no proposal.
    """
    proposal = answer.proposal
    has_grounds = proposal.sure or proposal.HasField("chance_micro")
    if proposal.marker == answer_pb2.MARKER_EMBEDDED and not has_grounds:
        return None
    verdict = _verdict(proposal.verdict)
    return verdict and verdict + ("" if proposal.sure else "?")


def _question_cells(cluster: str, classroom: str) -> dict[str, Cells]:
    request = answer_pb2.ListQuestionsRequest(classroom_id=classroom)
    found = ask_all(
        cluster, lambda peer: peer.answers.ListQuestions, request, "questions", MAX_QUESTIONS
    )
    return {
        each.question_id: (
            each.text,
            json.dumps(list(each.references), ensure_ascii=False),
            json.dumps(list(each.rubric), ensure_ascii=False),
            "yes" if each.spelling_counts else "no",
        )
        for each in found.questions
    }


def _row(answer: Answer) -> Cells:
    return (
        answer.answer_id, answer.question_id, answer.student_id, *mark_words(answer.mark),
        proposal_text(answer), answer.text, answer.mark.hint, answer.app_name,
        Verbatim(moment_text(answer.submit_ms)),
    )  # fmt: skip

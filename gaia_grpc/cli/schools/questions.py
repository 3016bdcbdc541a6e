"""`gaia questions`: the questions of a classroom, to which students write answers."""

from typing import Annotated

import typer
from gaia.answer.v1 import answer_pb2

from gaia_grpc.cli.ask import ask, ask_all
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption
from gaia_grpc.cli.output import counted, print_json, print_result
from gaia_grpc.cli.schools.lessons import ClassroomArgument, CsvOption, check_form, print_rows
from gaia_grpc.errors import ConfigError

COLUMNS = (
    "question", "app", "waiting", "open", "automatic", "by_teacher", "compared", "agreed", "text",
)  # fmt: skip
MAX_QUESTIONS = 1_000

app = typer.Typer()

QuestionArgument = Annotated[str, typer.Argument(metavar="QUESTION", help="Id of the question.")]


@app.command("put")
def put_question(
    classroom: ClassroomArgument,
    question: QuestionArgument,
    text: Annotated[str, typer.Argument(metavar="TEXT", help="What the students are asked.")],
    references: Annotated[
        list[str], typer.Option("--reference", metavar="TEXT", help="A right answer; 1 to 20.")
    ],
    rubric: Annotated[
        list[str] | None,
        typer.Option(
            "--point", metavar="TEXT", help="A rubric point that a right answer must make; up to 8."
        ),
    ] = None,
    hint: Annotated[str, typer.Option("--hint", help="Shown with a wrong answer.")] = "",
    app_name: Annotated[str, typer.Option("--app", help="Accept answers only from this app.")] = "",
    teacher_marks_all: Annotated[
        bool,
        typer.Option(
            "--teacher-marks-all",
            help="Treat automatic marks as proposals, which the teacher must confirm.",
        ),
    ] = False,
    spelling_counts: Annotated[
        bool,
        typer.Option(
            "--spelling-counts",
            help="Compare answers exactly, including case, spaces and a final full stop.",
        ),
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create or replace a question. Its text can't change once it has answers."""
    request = answer_pb2.PutQuestionRequest(
        classroom_id=classroom,
        question_id=question,
        app_name=app_name,
        text=text,
        references=references,
        rubric=rubric,
        hint=hint,
        teacher_marks_all=teacher_marks_all,
        spelling_counts=spelling_counts,
    )
    answer = ask(cluster, lambda peer: peer.answers.PutQuestion, request)
    text = f"{classroom}: {'created' if answer.created else 'replaced'} {question}"
    print_result(answer, json_output, text)


@app.command("list")
def list_questions(
    classroom: ClassroomArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
    csv_output: CsvOption = False,
) -> None:
    """List the questions of a classroom, and count their answers. --json has the references."""
    check_form(json_output, csv_output)
    request = answer_pb2.ListQuestionsRequest(classroom_id=classroom)
    found = ask_all(
        cluster, lambda peer: peer.answers.ListQuestions, request, "questions", MAX_QUESTIONS
    )
    if json_output:
        print_json(found)
        return
    rows = [
        (
            each.question_id,
            each.app_name or None,
            *(getattr(each.counts, name) for name in COLUMNS[2:-1]),
            each.text,
        )
        for each in found.questions
    ]
    print_rows(COLUMNS, rows, "no questions", as_csv=csv_output)


@app.command("delete")
def delete_question(
    classroom: ClassroomArgument,
    question: QuestionArgument,
    yes: Annotated[bool, typer.Option("--yes", help="Confirm the deletion.")] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Delete a question with its answers. It can't be undone."""
    if not yes:
        raise ConfigError(
            f"this deletes {question} with its answers and can't be undone: add --yes"
        )
    request = answer_pb2.DeleteQuestionRequest(classroom_id=classroom, question_id=question)
    answer = ask(cluster, lambda peer: peer.answers.DeleteQuestion, request)
    text = f"{classroom}: deleted {question} with {counted(answer.removed_answers, 'answer')}"
    print_result(answer, json_output, text)

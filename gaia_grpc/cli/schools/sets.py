"""`gaia sets`: the sets of questions that students answer on GAIA's own page."""

import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Annotated

import typer
from gaia.answer.v1 import answer_pb2
from gaia.answer.v1.answer_pb2 import SET_STATE_CLOSED as CLOSED
from gaia.answer.v1.answer_pb2 import (
    SET_STATE_OPEN,
    GetSetResponse,
    PutSetResponse,
    Question,
    QuestionKind,
    QuestionSet,
    Result,
    SetState,
)
from google.protobuf.json_format import MessageToDict

from gaia_grpc.cli.ask import ask, ask_all, with_client
from gaia_grpc.cli.encoding_option import EncodingOption, offering_encoding
from gaia_grpc.cli.options import DEFAULT_CLUSTER, ClusterOption, JsonOption
from gaia_grpc.cli.output import (
    LOG_TIME,
    counted,
    enum_word,
    moment_text,
    print_json,
    print_note,
    print_plain_json,
    print_table,
    printable,
)
from gaia_grpc.cli.schools.lessons import ClassroomArgument
from gaia_grpc.client import Client
from gaia_grpc.common.question_limits import MAX_SET_SIZE
from gaia_grpc.errors import ConfigError, InvalidArgumentError, NotFoundError
from gaia_grpc.files.apart import read_apart
from gaia_grpc.files.grids import MAX_FILE_BYTES
from gaia_grpc.files.questions.sets import ImportedSet, read_set, write_set
from gaia_grpc.files.questions.tables import Layout, Reading
from gaia_grpc.files.result_tables import ResultTable
from gaia_grpc.files.sources import one_source
from gaia_grpc.files.spreadsheets import csv_text

MAX_SETS = 1_000

app = typer.Typer(
    help="Manage sets of questions, and export their results.",
    rich_markup_mode=None,
)

SetArgument = Annotated[str, typer.Argument(metavar="SET", help="Id of the set.")]
ColumnsOption = Annotated[
    str,
    typer.Option(
        "--columns",
        help="What each column of a table holds, such as ignore,question,choice,choice,right. "
        "GAIA decides where an entry is empty.",
    ),
]
KeyOption = Annotated[
    str,
    typer.Option(
        "--key",
        help="How a table names the right choice: text, letter, from-1, from-0, "
        "extra (it is one more choice) or first.",
    ),
]
HeaderOption = Annotated[
    bool | None, typer.Option("--header/--no-header", help="Whether a table has headings.")
]
PickOption = Annotated[
    str,
    typer.Option(
        "--pick",
        metavar="NUMBERS",
        help="Import only these questions of the file, in this order, such as 51-80,95. "
        "--pick all --dry-run lists the questions with their numbers.",
    ),
]


@app.command("import")
def import_set(
    classroom: ClassroomArgument,
    file: Annotated[
        Path, typer.Argument(metavar="FILE", help="A table, a quiz game's template, GIFT or Aiken.")
    ],
    title: Annotated[str, typer.Option("--title", help="Default: the name of the file.")] = "",
    columns: ColumnsOption = "",
    key: KeyOption = "",
    header: HeaderOption = None,
    pick: PickOption = "",
    encoding: EncodingOption = "",
    dry_run: Annotated[
        bool, typer.Option("--dry-run", help="Show the questions; needs no cluster.")
    ] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Create a draft set from a file, and report each line that is skipped."""
    roles = [each.strip() for each in columns.split(",")] if columns else []
    with offering_encoding():
        found = _read(file, Reading(roles, key, header), encoding, as_bank=bool(pick))
    numbers = _picked_numbers(pick, len(found.questions)) if pick and found.questions else []
    if numbers:
        found = found.picked([each - 1 for each in numbers])
    if len(numbers) > MAX_SET_SIZE and not dry_run:
        raise ConfigError(f"--pick names {len(numbers):,} questions; a set may have {MAX_SET_SIZE}")
    if not json_output or not found.questions:
        for remark in sorted([*found.left_out, *found.notes], key=lambda each: each.line):
            print_note(remark.text if remark in found.left_out else f"note: {remark.text}")
        _print_flags(found)
    if not found.questions:
        raise InvalidArgumentError(f"{file} has no question that GAIA can ask")
    if not dry_run:
        _refuse_guesses(file, found)
    found.title = title or found.title
    request = found.as_draft(classroom)
    made = None if dry_run else ask(cluster, lambda peer: peer.answers.PutSet, request).set
    if json_output:
        remarks = {
            name: [
                {"line": at.line, "code": at.code, "parameters": at.parameters, "text": at.text}
                for at in each
            ]
            for name, each in (("leftOut", found.left_out), ("notes", found.notes))
        }
        result = MessageToDict(request) if made is None else {"set": MessageToDict(made)}
        print_plain_json(result | remarks | ({"table": asdict(found.table)} if found.table else {}))
    elif made is None:
        _print_questions(found.questions, numbers)
    else:
        _print_set(made, json_output=False)


def _picked_numbers(pick: str, count: int) -> list[int]:
    """Returns the numbers that `--pick` names, each once."""
    numbers: dict[int, None] = {}
    for part in (f"1-{count}" if pick.strip().lower() == "all" else pick).split(","):
        if not (found := re.fullmatch(r" *([0-9]{1,9}) *(?:[-\u2013] *([0-9]{1,9}) *)?", part)):
            raise ConfigError(f"--pick takes all, or numbers such as 51-80,95, but not {part!r}")
        first, last = int(found[1]), int(found[2] or found[1])
        if not 1 <= first <= last <= count:
            raise ConfigError(f"--pick {part.strip()}: the file has the questions 1-{count}")
        numbers.update(dict.fromkeys(range(first, last + 1)))
    return list(numbers)


def _refuse_guesses(file: Path, found: ImportedSet) -> None:
    """A wrong guess would ask the wrong questions, or mark right answers as wrong."""
    if not (table := found.table):
        return
    if table.guessed:
        cure = f"look at it with --dry-run, and confirm or change {_column_flags(table)}"
        raise InvalidArgumentError(f"{file} lacks the column question: {cure}")
    if table.key and any(each.code == "open_key" for each in found.notes):
        cure = f"look at it with --dry-run, and add --key {' or --key '.join(table.keys)}"
        raise InvalidArgumentError(f"{file} does not show which choices are right: {cure}")


def _column_flags(table: Layout) -> str:
    roles = ",".join(each["role"] for each in table.columns)
    return f"--columns {roles} --{'' if table.header else 'no-'}header"


def _print_flags(found: ImportedSet) -> None:
    """Says how to settle what the notes leave open."""
    codes = {each.code for each in found.notes}
    unsure = {"guessed_columns", "guessed_header", "unknown_columns", "no_right_column"}
    if found.table and codes & unsure:
        print_note(f"note: it is read with {_column_flags(found.table)}")
    if any(each.code == "set_full" for each in found.left_out):
        print_note("note: --pick all --dry-run lists all questions; --pick 51-80,95 imports those")
    if found.table and "open_key" in codes:
        now = f"it is read with --key {found.table.key}; " if found.table.key else ""
        print_note(f"note: {now}pick --key {' or --key '.join(found.table.keys)}")


def _read(file: Path, reading: Reading, encoding: str, *, as_bank: bool) -> ImportedSet:
    try:
        source = one_source(file, MAX_FILE_BYTES, encoding=encoding)
        data = source.read(MAX_FILE_BYTES)
        reader = partial(read_set, reading=reading, as_bank=as_bank, encoding=encoding)
        return read_apart(partial(reader, source.name, data))
    except OSError as error:
        raise ConfigError(f"can't read {file}: {error.strerror}") from error


@app.command("list")
def list_sets(
    classroom: ClassroomArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """List the sets of a classroom, oldest first."""
    request = answer_pb2.ListSetsRequest(classroom_id=classroom)
    found = ask_all(cluster, lambda peer: peer.answers.ListSets, request, "sets", MAX_SETS)
    if json_output:
        print_json(found)
        return
    print_table(
        ("SET", "STATE", "QUESTIONS", f"CHANGED ({LOG_TIME}, UTC)", "TITLE"),
        (
            (at.set_id, _state(at), len(at.question_ids), moment_text(at.update_ms), at.title)
            for at in found.sets
        ),
        "no sets",
    )


@app.command("show")
def show_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Show the questions of a set, with their right answers."""
    found = _get(cluster, classroom, set_id)
    if json_output:
        print_json(found)
        return
    _print_set(found.set, json_output=False)
    _print_questions(list(found.questions))


@app.command("export")
def export_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print a set as CSV, from which `gaia sets import` makes the same set."""
    text = write_set(_get(cluster, classroom, set_id))
    if json_output:
        print_plain_json({"csv": text})
    else:
        sys.stdout.buffer.write(text.encode())


@app.command("open")
def open_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Let the students see a set and answer."""
    changed = with_client(
        cluster, lambda client: client.sets.set_state(classroom, set_id, SET_STATE_OPEN)
    )
    _print_set(changed, json_output)


@app.command("close")
def close_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Stop accepting answers to a set. Existing answers are kept."""
    changed = with_client(cluster, lambda client: client.sets.set_state(classroom, set_id, CLOSED))
    _print_set(changed, json_output)


@app.command("results")
def show_results(
    classroom: ClassroomArgument,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Print the scores of a classroom as CSV: a row for each student, a column for each set."""

    async def read(client: Client) -> tuple[ResultTable, list[Result], dict[str, str | None]]:
        table = ResultTable([each async for each in client.sets.list(classroom)])
        results = [each async for each in client.sets.results(classroom, page_size=1_000)]
        names: dict[str, str | None] = {}
        with suppress(NotFoundError):  # an open cluster needs no roster
            names |= {
                at.student_id: at.name for at in (await client.joining.get(classroom)).members
            }
        return table, results, names

    table, results, names = with_client(cluster, read)
    if not (results or names):
        print_note(
            f"the classroom {classroom!r} has no students and no scores; "
            "`gaia classrooms list` shows the ids of all classrooms"
        )
    if json_output:
        print_json(answer_pb2.ListResultsResponse(results=results))
        return
    for each in results:
        table.add(each)
    students = {each: names.get(each) for each in sorted({*names, *table.student_ids})}
    sys.stdout.buffer.write(csv_text(*table.sheet(students, classroom, {})).encode())


@app.command("copy")
def copy_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    to: Annotated[
        str, typer.Argument(metavar="[TO]", help="Classroom of the copy; default: the same.")
    ] = "",
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Make a draft with the same questions, and without answers."""
    made = with_client(cluster, lambda client: client.sets.copy(classroom, set_id, to or classroom))
    _print_set(made, json_output)


@app.command("delete")
def delete_set(
    classroom: ClassroomArgument,
    set_id: SetArgument,
    yes: Annotated[bool, typer.Option("--yes", help="Confirm the deletion.")] = False,
    cluster: ClusterOption = DEFAULT_CLUSTER,
    json_output: JsonOption = False,
) -> None:
    """Delete a set with its questions and their answers. It can't be undone."""
    if not yes:
        raise ConfigError(f"this deletes {set_id} with its answers and can't be undone: add --yes")
    request = answer_pb2.DeleteSetRequest(classroom_id=classroom, set_id=set_id)
    answer = ask(cluster, lambda peer: peer.answers.DeleteSet, request)
    if json_output:
        print_json(answer)
    else:
        print(f"{classroom}: deleted {set_id} with {counted(answer.removed_answers, 'answer')}")


def _get(cluster: str, classroom: str, set_id: str) -> GetSetResponse:
    request = answer_pb2.GetSetRequest(classroom_id=classroom, set_id=set_id)
    return ask(cluster, lambda peer: peer.answers.GetSet, request)


def _state(found: QuestionSet) -> str:
    return enum_word(SetState.Name, found.state, "SET_STATE")


def _print_set(found: QuestionSet, json_output: bool) -> None:
    if json_output:
        print_json(PutSetResponse(set=found))
        return
    about = f"{_state(found)}, {counted(len(found.question_ids), 'question')}"
    print(f"{found.classroom_id}: {found.set_id} ({about}): {printable(found.title)}")


def _print_questions(questions: list[Question], numbers: Sequence[int] = ()) -> None:
    def row(place: int, question: Question) -> tuple[str, ...]:
        rule = question.number
        right = [" | ".join(question.references), rule.tolerance and f"± {rule.tolerance}"]
        choices = f" ({' | '.join(question.choices)})" if question.choices else ""
        return (
            str(numbers[place]) if numbers else question.question_id or "-",
            enum_word(QuestionKind.Name, question.kind, "QUESTION_KIND"),
            " ".join(filter(None, [*right, rule.unit])) or "-",
            question.text + choices,
        )

    rows = (row(place, each) for place, each in enumerate(questions))
    print_table(("QUESTION", "KIND", "RIGHT", "TEXT"), rows, "no questions")

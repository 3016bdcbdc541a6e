"""`gaia worker evaluate`: how often a grader agrees with people."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Any

from gaia_grpc.cli.connect import run_connected
from gaia_grpc.cli.encoding_option import offering_encoding
from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.output import print_note, print_plain_json, print_table, printable
from gaia_grpc.cli.workers.running import GRADER_CONCURRENCY
from gaia_grpc.grading.corpus import Exercise, read_exercises
from gaia_grpc.grading.lessons import CLASS_SIZE, Tally, figures, hold_lessons, proposal_figures
from gaia_grpc.grading.model import TRIAL_MARKS, ModelGrader, Trial, hold_trial
from gaia_grpc.grading.taught import fetch_taught, read_taught

TRIAL_ANSWERS = 200
COLUMNS = ("CORPUS", "QUESTIONS", "ANSWERS", "AUTOMATIC", "AGREEMENT")
LESSON_COLUMNS = ("PROPOSALS", "CONFIRMED")
MODEL_COLUMNS = ("NO REPLY", "TOKENS IN", "TOKENS OUT", "COST")
MEANING = "AGREEMENT: the share of these that people marked alike. In brackets: 95 % intervals."
OF_LESSONS = (
    f"AUTOMATIC: the share of {CLASS_SIZE} answers that the embedded grader marks while a teacher "
    "marks the rest."
)
OF_PROPOSALS = (
    "PROPOSALS: the share of the rest with an unsure proposal. CONFIRMED: how many of these agree."
)
OF_TRIAL = (
    f"AUTOMATIC: the share that the model would mark with --trust, after {TRIAL_MARKS} marks of a "
    "teacher."
)


def read_marks(
    path: Path | None, cluster: str, classrooms: Sequence[str], encoding: str
) -> list[Exercise]:
    """Reads the marked answers of a file, or else of classrooms; prints what is left out."""
    if path is None:
        exercises, notes = run_connected(cluster, lambda client: fetch_taught(client, classrooms))
    else:
        with offering_encoding():
            exercises, notes = read_taught(path, encoding) or read_exercises(path, encoding)
    for note in notes:
        print_note(printable(note))
    return exercises


def evaluate(
    exercises: Sequence[Exercise],
    model: ModelGrader | None,
    answers: int | None,
    concurrency: int | None,
    *,
    json_output: bool,
) -> None:
    """Prints the figures of each corpus."""
    corpora: dict[str, list[Exercise]] = {}
    for exercise in sorted(exercises, key=lambda each: each.corpus):
        corpora.setdefault(exercise.corpus, []).append(exercise)
    results: dict[str, tuple[dict[str, Any], list[str]]] = {}
    if model is None:
        for name, own in corpora.items():
            count = sum(len(each.answers) for each in own)
            results[name] = _lessons_result([hold_lessons(each) for each in own], count)
    else:
        size, at_once = answers or TRIAL_ANSWERS, concurrency or GRADER_CONCURRENCY
        for name, trial in run_async(_hold_trials(model, corpora, size, at_once)).items():
            results[name] = _trial_result(trial)
    if json_output:
        print_plain_json({name: fields for name, (fields, _) in results.items()})
        return
    rows = [[name, *cells] for name, (_, cells) in results.items()]
    print_table(COLUMNS + (MODEL_COLUMNS if model else LESSON_COLUMNS), rows, "")
    print(f"\n{OF_TRIAL if model else OF_LESSONS}\n{MEANING}")
    if model is None:
        print(OF_PROPOSALS)


async def _hold_trials(
    model: ModelGrader, corpora: Mapping[str, Sequence[Exercise]], size: int, concurrency: int
) -> dict[str, Trial]:
    calls = sum(min(size, sum(len(each.answers) for each in own)) for own in corpora.values())
    try:
        await model.check()
        print_note(f"sending {calls:,} answers to {model.provider.endpoint.base_url} ...")
        return {
            name: await hold_trial(model, own, size, concurrency) for name, own in corpora.items()
        }
    finally:
        await model.provider.aclose()


def _result(tallies: Sequence[Tally], answers: int) -> tuple[dict[str, Any], list[str]]:
    """Returns the fields for JSON, and the cells for the table."""
    found = figures(tallies)
    fields = {**asdict(found), "questions": len(tallies), "answers": answers}
    return fields, [f"{len(tallies):,}", f"{answers:,}", found.automatic_text, found.agreement_text]


def _lessons_result(tallies: Sequence[Tally], answers: int) -> tuple[dict[str, Any], list[str]]:
    fields, cells = _result(tallies, answers)
    found = proposal_figures(tallies)
    fields |= {
        "proposals": found.automatic,
        "proposals_interval": found.automatic_interval,
        "confirmed": found.agreement,
        "confirmed_interval": found.agreement_interval,
    }
    return fields, [*cells, found.automatic_text, found.agreement_text]


def _trial_result(trial: Trial) -> tuple[dict[str, Any], list[str]]:
    tallies = [tally for _, tally in sorted(trial.tallies.items())]
    fields, cells = _result(tallies, sum(tally.answers for tally in tallies))
    counts = {
        "no_reply": trial.unmarked,
        "input_tokens": trial.usage.input_tokens,
        "output_tokens": trial.usage.output_tokens,
    }
    cost = round(float(trial.usage.cost), 6)
    cells += [*(f"{count:,}" for count in counts.values()), f"{cost:.4f}"]
    return {**fields, **counts, "cost": cost}, cells

"""`make fit-grader`: fits the embedded grader's weights, and judges them on modules left out.

The figures use the proposal that an answer has at the moment when the teacher marks it.
"""

import json
import random
from collections.abc import Sequence
from pathlib import Path

from sklearn.linear_model import LogisticRegression

from gaia_grpc.errors import ConfigError
from gaia_grpc.grading.corpus import Exercise, read_exercises
from gaia_grpc.grading.embedded import WEIGHTS_FILE, EmbeddedGrader, Weights
from gaia_grpc.grading.lessons import Tally, draw_class, figures, hold_lessons, proposal_figures

FOLDS = 5
LESSONS = 5
MARKS = (0, 5, 7, 10, 12, 15, 18, 22, 30, 45, 60)
"""The second model sees each question after so many marks, as far as it has answers."""
TARGETS = 25
SHUFFLES = 5
CHOSEN_ON = frozenset({"ME", "SE", "PS", "VB", "MS", "LP", "FaultFinding", "SwitchesBulbsSeries"})
"""The grader's inputs, rules and constants were chosen on these modules of SemEval-2013 alone.

Keep to that: only the figures of the other modules are free of these choices. The exceptions are
`SURE` and the rule on forms of a word, which were set with the figures of all in view.
"""
NO_WEIGHTS = Weights((), ())


def run(folder: Path, *, replace: bool) -> int:
    """Prints the figures of the modules left out; with `replace` writes the weights of all."""
    exercises, notes = read_exercises(folder)
    for note in notes:
        print(note)
    modules = sorted({(each.corpus, each.module) for each in exercises})
    if len(modules) < 2:
        raise ConfigError(f"{folder} needs questions of two modules, by the column module")
    results: list[tuple[Exercise, Tally, int]] = []
    for fold in range(min(FOLDS, len(modules))):
        left_out = modules[fold::FOLDS]
        weights = fit([each for each in exercises if (each.corpus, each.module) not in left_out])
        results += [
            (each, hold_lessons(each, LESSONS, weights), shuffles_passed(each, weights))
            for each in exercises
            if (each.corpus, each.module) in left_out
        ]
    for corpus in sorted({corpus for corpus, _ in modules}):
        own = [each for each in results if each[0].corpus == corpus]
        _print(corpus, own)
        untouched = [each for each in own if each[0].module not in CHOSEN_ON]
        if 0 < len(untouched) < len(own):
            _print("  modules that no rule was chosen on", untouched)
    weights = fit(exercises)
    text = json.dumps({"references": weights.references, "marks": weights.marks}, indent=2)
    if replace:
        WEIGHTS_FILE.write_text(text + "\n", encoding="utf-8")
    print("the weights are replaced" if replace else "REPLACE=1 writes the weights of all modules")
    return 0


def fit(exercises: Sequence[Exercise]) -> Weights:
    """Returns the weights that suit these questions best."""
    rows: list[tuple[list[float], bool]] = []
    for exercise in exercises:
        grader = EmbeddedGrader(exercise.question, weights=NO_WEIGHTS)
        rows += [(grader.reference_features(text), correct) for text, correct in exercise.answers]
    first = Weights(_logistic(rows), ())
    rows = []
    for exercise in exercises:
        grader = EmbeddedGrader(exercise.question, weights=first)
        answers = draw_class(exercise, -1, len(exercise.answers))
        for count, answer in enumerate(answers[: MARKS[-1] + 1]):
            if count in MARKS:
                targets = answers[count:][-TARGETS:]
                rows += [(grader.mark_features(text), correct) for text, correct in targets]
            grader.learn(answer)
    return Weights(first.references, _logistic(rows))


def shuffles_passed(exercise: Exercise, weights: Weights) -> int:
    """Returns how many shuffles of a reference's words count as correct after 10 marks."""
    grader = EmbeddedGrader(exercise.question, draw_class(exercise, 0, 10), weights)
    words = exercise.question.references[0].split()
    draws = random.Random(0)
    shuffles = (draws.sample(words, len(words)) for _ in range(SHUFFLES))
    marks = [grader.grade(" ".join(each)) for each in shuffles if each != words]
    return sum(mark.correct and mark.sure for mark in marks)


def _logistic(rows: Sequence[tuple[list[float], bool]]) -> list[float]:
    features, verdicts = zip(*rows, strict=True)
    if len(set(verdicts)) < 2:
        raise ConfigError("a fit needs right and wrong answers in at least two modules")
    model = LogisticRegression(alpha=0.1, fit_intercept=False, solver="newton-cholesky")
    return [round(float(weight), 3) for weight in model.fit(features, verdicts).coef_[0]]


def _print(name: str, results: Sequence[tuple[Exercise, Tally, int]]) -> None:
    tallies = [tally for _, tally, _ in results]
    found, proposals = figures(tallies), proposal_figures(tallies)
    weak = sum(tally.agreed < 0.8 * tally.automatic for tally in tallies)
    print(
        f"{name}: {len(results)} questions; automatic {found.automatic_text}, "
        f"agreement {found.agreement_text}; {weak} questions below 80 %; "
        f"unsure proposals {proposals.automatic_text}, confirmed {proposals.agreement_text}; "
        f"{sum(passed for _, _, passed in results)} shuffles pass, of {SHUFFLES} a question"
    )

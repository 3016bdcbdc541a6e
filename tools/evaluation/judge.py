"""`make evaluate`: runs the tests T1 to T6 and writes the report; 1 if a target is missed.

| test | data | target |
|---|---|---|
| T1 | ASSISTments, wheel-spinning after 3 answers | AUC .80, Brier 15 % below the base rate's |
| T2 | seven apps, next 5 minutes | mean AUC .75, near or above a simple rule, ECE .10 |
| T3 | alerts in T2 | at most 1 an hour, precision .30 and twice the base rate |
| T4 | SWELL, Freihaut: typing alone | at most .2 pushes an hour, Brier of the base rate + .01 |
| T5 | properties, generated | all hold |
| T6 | recorded classes: the teacher's list and pushes | list_report.py |
"""

import asyncio
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path

import numpy as np
from gaia.alert.v1 import alert_pb2

from gaia_grpc.classroom.recordings import Recording
from tools.evaluation import list_report, replayed, typing_honesty, wheel_spinning
from tools.evaluation.live_window import (
    LEAST_STRUGGLES,
    AlarmScore,
    AppScore,
    Judged,
    judge_apps,
    score_alarms,
    score_app,
)
from tools.evaluation.logs import App, read_apps
from tools.evaluation.points import GRID_MS, MIN_STEPS
from tools.evaluation.report import INTRODUCTION, Target, plot, table, target_lines

LEAST_BELOW_BASE = 0.15
"""Share by which T1's Brier score is below that of the base rate."""
HOUR_MS = 3_600_000
PROPERTY_TESTS = (
    "tests/state/detector/test_app_model.py",
    "tests/state/detector/test_severity.py",
    "tests/state/detector/test_patterns.py",
    "tests/state/detector/test_error_patterns.py",
    "tests/state/detector/test_detection_rates.py",
    "tests/state/metrics/test_determinism.py",
)


class Report:
    """Collects sections and targets."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._sections = [INTRODUCTION]
        self.targets: list[Target] = []

    def say(self, *texts: str) -> None:
        """Adds texts to the report, and prints the first line."""
        self._sections += texts
        print(texts[0].splitlines()[0], flush=True)

    def expect(self, test: str, what: str, wanted: str, found: str, *, met: bool) -> None:
        """Adds a line to the table of targets."""
        self.targets.append(Target(test, what, wanted, found, met))

    def picture(self, name: str, title: str, labels: np.ndarray, scores: np.ndarray) -> None:
        """Adds a reliability plot."""
        plot(self.folder / f"{name}.png", title, labels, scores)
        self._sections.append(f"![{title}]({name}.png)\n")

    def write(self) -> Path:
        """Writes the report; returns its path."""
        path = self.folder / "report.md"
        missed = [each for each in self.targets if not each.met]
        verdict = f"{len(missed)} of {len(self.targets)} targets are missed.\n"
        self._sections.insert(1, "\n".join(["## Targets", "", target_lines(self.targets), verdict]))
        path.write_text("\n".join(self._sections), encoding="utf-8")
        return path


def run(data: Path, folder: Path, *, with_cluster: bool) -> int:
    """Writes the report; returns 0 if every target is met."""
    folder.mkdir(parents=True, exist_ok=True)
    report = Report(folder)
    _wheel_spinning(report, data)
    apps = read_apps(data)
    judged = judge_apps(apps)
    _live_window(report, judged)
    _alerts(report, judged)
    _replay(report, apps, judged, with_cluster=with_cluster)
    _honesty(report, data)
    _properties(report)
    texts, targets = list_report.judge(apps)
    report.say(*texts)
    report.targets += targets
    path = report.write()
    print()
    for each in report.targets:
        print(
            f"{'met   ' if each.met else 'MISSED'}  {each.test}  {each.what}: {each.found}"
            f" (target {each.wanted})"
        )
    print(f"report: {path}")
    return 0 if all(each.met for each in report.targets) else 1


def _wheel_spinning(report: Report, data: Path) -> None:
    results = [wheel_spinning.evaluate(data, after) for after in (3, 4, 5)]
    first = results[0]
    report.say(
        "## T1 Wheel-spinning\n",
        "A student masters a skill with 3 right answers in a row, and spins the wheels with 10"
        " answers without mastery. The prediction comes after K answers, 10-fold, grouped by"
        " student. From K = 5 on the model is not clearly better than the rule.\n",
        table(
            ("K", "n", "base", "model AUC", "Brier", "rule AUC", "Brier", "claims", "is right"),
            [
                (
                    str(each.answers),
                    str(each.students),
                    f"{each.base_rate:.3f}",
                    str(each.model.auc),
                    str(each.model.brier),
                    str(each.rule.auc),
                    str(each.rule.brier),
                    f"{each.claimed:.2f}",
                    f"{each.right:.2f}",
                )
                for each in results
            ],
        ),
        f"Brier of the base rate at K = 3: {first.base_rate * (1 - first.base_rate):.4f}.\n",
    )
    report.picture("t1", "T1, K = 3", first.labels, first.scores)
    auc, brier = first.model.auc.value, first.model.brier.value
    most = first.base_rate * (1 - first.base_rate) * (1 - LEAST_BELOW_BASE)
    report.expect("T1", "AUC", ">= .80", f"{auc:.3f}", met=auc >= 0.8)
    report.expect("T1", "Brier", f"<= {most:.4f}", f"{brier:.4f}", met=brier <= most)


def _has_struggle(judged: Judged) -> bool:
    """Whether enough looks are followed by struggle to tell anything."""
    return sum(look.label or 0 for look in judged.counted) >= LEAST_STRUGGLES


def _live_window(report: Report, judged: Sequence[Judged]) -> None:
    scores = [score_app(each) for each in judged if _has_struggle(each)]
    calm = [each.name for each in judged if not _has_struggle(each)]
    report.say(
        "## T2 The next 5 minutes\n",
        f"Looks are {GRID_MS // 1_000} s apart. A look counts if {MIN_STEPS} or more steps begin in"
        " the next 5 minutes. They go badly with 1.5 or more errors and hints a step, or 40 % or"
        " fewer right at the first try. The weights come from the other apps, the base rate from"
        " the app's own outcomes. The simple rule is the share of wrong answers among the last 10."
        " The last columns are about the second half of the students, when the base rate is known."
        "\n",
        table(
            (
                "app", "students", "looks", "base rate", "AUC", "minus the rule's",
                "within a student", "ECE", "Brier", "base rate's",
            ),
            [_app_line(each) for each in scores],
        ),
        f"Apps in which too few students struggle for a score: {', '.join(calm) or 'none'}.\n",
        "Within a student no AUC is much above .6: the model knows better who struggles than"
        " when.\n",
        "The service calls 5 minutes with 5 or more answers a struggle if errors and hints are at"
        " least 1.5 x the right answers. Share of looks in which that equals the label:"
        f" {', '.join(f'{each.name} {each.agreement:.0%}' for each in scores)}.\n",
    )  # fmt: skip
    for each in judged:
        looks = each.counted
        labels = np.array([look.label for look in looks], dtype=float)
        said = np.array([look.estimate.confidence for look in looks])
        report.picture(f"t2-{each.name}", f"T2, {each.name}", labels, said)
    _expect_scores(report, scores)


def _app_line(each: AppScore) -> tuple[str, ...]:
    return (
        each.name,
        str(each.students),
        str(each.looks),
        f"{each.base_rate:.3f}",
        str(each.model.auc),
        str(each.ahead),
        f"{each.model.within_auc:.3f}",
        f"{each.model.ece:.3f}",
        f"{each.known_brier:.4f}",
        f"{each.known_base:.4f}",
    )


def _expect_scores(report: Report, scores: Sequence[AppScore]) -> None:
    mean = float(np.mean([each.model.auc.value for each in scores]))
    report.expect("T2", "mean AUC of the apps", ">= .75", f"{mean:.3f}", met=mean >= 0.75)
    worst = min(scores, key=lambda each: each.ahead.value)
    report.expect(
        "T2",
        "AUC minus the simple rule's, worst app",
        ">= -.02",
        f"{worst.ahead} ({worst.name})",
        met=worst.ahead.value >= -0.02,
    )
    worst = max(scores, key=lambda each: each.known_brier / each.known_base)
    report.expect(
        "T2",
        "Brier with a known base rate, worst app",
        f"< {worst.known_base:.4f}",
        f"{worst.known_brier:.4f} ({worst.name})",
        met=worst.known_brier < worst.known_base,
    )
    worst = max(scores, key=lambda each: each.model.ece)
    report.expect(
        "T2", "ECE, worst app", "<= .10", f"{worst.model.ece:.3f} ({worst.name})",
        met=worst.model.ece <= 0.1,
    )  # fmt: skip


def _alerts(report: Report, judged: Sequence[Judged]) -> None:
    scores = [score_alarms(each) for each in judged]
    report.say(
        "## T3 Alerts of the model in T2\n",
        table(
            ("app", "alerts", "an hour", "with a label", "precision", "base rate"),
            [
                (
                    each.name,
                    str(each.alerts),
                    f"{each.an_hour:.2f}",
                    str(each.labelled),
                    str(each.precision or "-"),
                    f"{each.base_rate:.3f}",
                )
                for each in scores
            ],
        ),
        "Medium or more, with the released thresholds and the cooldown. A student in trouble takes"
        " few steps, so some alerts are followed by too few for a label.\n",
    )
    for each in scores:
        _expect_alerts(report, each)


def _expect_alerts(report: Report, each: AlarmScore) -> None:
    rate = f"{each.an_hour:.2f}"
    report.expect("T3", f"alerts an hour, {each.name}", "<= 1", rate, met=each.an_hour <= 1)
    if each.precision is None:
        return
    least = max(0.3, 2 * each.base_rate)
    report.expect(
        "T3", f"precision, {each.name}", f">= {least:.2f}", str(each.precision),
        met=each.precision.value >= least,
    )  # fmt: skip


def _replay(
    report: Report, apps: Mapping[str, App], judged: Sequence[Judged], *, with_cluster: bool
) -> None:
    """Sends all logs through the service, and the same ones to a state machine without peers."""
    metrics = [metric for app in apps.values() for log in app.values() for metric in log.metrics]
    recording = Recording(metrics=sorted(metrics, key=lambda metric: metric.at_ms))
    reference, runs = asyncio.run(replayed.compare(recording, with_cluster=with_cluster))
    lines = [(reference.name, str(len(reference.events)), f"{reference.wall_s:.0f}", "-")]
    for run_ in runs:
        same = run_.events == reference.events
        lines.append(
            (run_.name, str(len(run_.events)), f"{run_.wall_s:.0f}", "yes" if same else "no")
        )
        report.expect(
            "T2",
            f"replay through three peers at {run_.name}",
            "the same events, to the bit",
            f"{len(run_.events)} events, {'equal' if same else 'different'}",
            met=same,
        )
    if not runs:
        report.expect("T2", "replay through peers", "equal", "left out", met=False)
    report.say(
        "## T2 through the service\n",
        table(("run", "alert events", "s", "equal to offline"), lines),
        "Alerts of patterns and of the model that notified a teacher. A lesson is calm if no 5"
        " minutes of it went badly and no alert was critical.\n",
        table(
            ("app", "pushed alerts an hour at work", "calm lessons", "most in an hour of one"),
            [_push_line(each, reference.alerts) for each in judged],
        ),
    )
    worst = max((_most_pushes(each, reference.alerts)[1], each.name) for each in judged)
    report.expect(
        "T3", "pushes in an hour of a calm lesson", "<= 1", f"{worst[0]} ({worst[1]})",
        met=worst[0] <= 1,
    )  # fmt: skip


def _most_pushes(judged: Judged, alerts: Sequence[alert_pb2.Alert]) -> tuple[int, int]:
    """The number of calm lessons, and the most pushed alerts in an hour of any of them."""
    calm = {look.student for look in judged.looks}
    calm -= {look.student for look in judged.looks if look.label or look.outcome}
    times: dict[str, list[int]] = {}
    for alert in alerts:
        if alert.app_name != judged.name:
            continue
        if alert.severity == alert_pb2.SEVERITY_CRITICAL:
            calm.discard(alert.student_id)
        if alert.pushed:
            times.setdefault(alert.student_id, []).append(alert.pushed_at_ms)
    most = 0
    for student in calm:
        own = times.get(student, [])
        most = max([most, *(sum(begin <= at < begin + HOUR_MS for at in own) for begin in own)])
    return len(calm), most


def _push_line(judged: Judged, alerts: Sequence[alert_pb2.Alert]) -> tuple[str, ...]:
    pushed = sum(alert.pushed and alert.app_name == judged.name for alert in alerts)
    calm, most = _most_pushes(judged, alerts)
    return judged.name, f"{pushed / judged.hours:.2f}", str(calm), str(most)


def _honesty(report: Report, data: Path) -> None:
    results = [typing_honesty.swell(data), typing_honesty.freihaut(data)]
    report.say(
        "## T4 Typing alone: nothing\n",
        "Neither typing speed nor corrections say anything about what people reported to feel. So"
        " typing alone never raises a confidence above the base rate, and never pushes an alert."
        " The base rate is that of the labels of the other people; within a person all"
        " confidences are equal (AUC .5).\n",
        table(
            (
                "data", "people", "n", "positive", "Brier", "base rate's Brier",
                "AUC of corrections alone", "pushes an hour", "on the board an hour",
            ),
            [
                (
                    each.name,
                    str(each.people),
                    str(len(each.labels)),
                    f"{each.labels.mean():.3f}",
                    str(each.model.brier),
                    f"{each.base_brier:.4f}",
                    str(each.corrections.auc),
                    f"{each.pushes_an_hour:.2f}",
                    f"{each.board_an_hour:.1f}",
                )
                for each in results
            ],
        ),
    )  # fmt: skip
    for each in results:
        pushes, brier = each.pushes_an_hour, each.model.brier.value
        limit = each.base_brier + 0.01
        report.expect(
            "T4", f"pushes an hour, {each.name}", "<= .2", f"{pushes:.2f}", met=pushes <= 0.2
        )
        report.expect(
            "T4", f"Brier, {each.name}", f"<= {limit:.4f}", f"{brier:.4f}", met=brier <= limit
        )


def _properties(report: Report) -> None:
    """Runs the generated properties, which are tests of the suite."""
    command = [sys.executable, "-m", "pytest", "-q", "--no-header", "-p", "no:cacheprovider"]
    ended = subprocess.run([*command, *PROPERTY_TESTS], capture_output=True, text=True, check=False)
    last = (ended.stdout.strip().splitlines() or ["no output"])[-1]
    report.say(
        "## T5 Properties\n",
        "Monotone in each evidence; order of arrival; sums equal to brute force on 20,000 events;"
        " no alert on fewer than 3 answers; one alert an episode; replay deterministic;"
        f" eight common defects of detectors; 1,000 normal and 1,000 injected traces: {last}\n",
    )
    report.expect("T5", "properties", "all", last, met=ended.returncode == 0)

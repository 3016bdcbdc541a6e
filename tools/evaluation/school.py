"""`make fit`: fits the weights of the detector to a school's own students.

Reads the detector's inputs that the peers keep with the past windows. The outcome of each look is
the one that the service sees 5 minutes later. The new weights are judged on students that were left
out of their fit, and refused unless they rank them better than the weights in use.

The history must contain 40 students, and 100 estimates that were followed by struggle.
"""

import asyncio
from collections.abc import Mapping, Sequence

import numpy as np
from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.classroom.recordings import RecordedMetric
from gaia_grpc.client import Client
from gaia_grpc.client.calls.pages import pages
from gaia_grpc.errors import ConfigError
from gaia_grpc.offline.what_if import metrics_of
from tools.evaluation.fitting import RELEASED, Part, fit_weights, inputs_of
from tools.evaluation.logs import App, Log
from tools.evaluation.points import Classroom
from tools.evaluation.scores import Interval, auc, bootstrap

LEAST_STUDENTS = 40
LEAST_STRUGGLES = 100
FOLDS = 5
SETTINGS = (
    "detector.weight_usual_errors",
    "detector.weight_recent_errors",
    "detector.weight_hints",
)
MOST_WEIGHT = 5.0


async def read_history(client: Client) -> dict[str, App]:
    """The students of all classrooms, by app, as the peers remember them."""
    metrics: dict[tuple[str, str], list[RecordedMetric]] = {}
    async for classroom in client.classrooms.list():
        request = metrics_pb2.ListDetectorInputsRequest(
            classroom_id=classroom.classroom_id, page_size=1_000
        )
        windows = pages(
            client.connection, lambda peer: peer.metrics.ListDetectorInputs, request, "windows"
        )
        async for window in windows:
            own = metrics.setdefault((window.app_name, window.student_id), [])
            own += _metrics_of(window)
    apps: dict[str, dict[str, Log]] = {}
    for (app_name, student_id), found in sorted(metrics.items()):
        if found:
            log = Log(sorted(found, key=lambda metric: metric.at_ms), ())
            apps.setdefault(app_name, {})[student_id] = log
    return dict(apps)


def _metrics_of(window: metrics_pb2.DetectorInputs) -> list[RecordedMetric]:
    return [
        RecordedMetric(
            metric.event_time_ms,
            window.student_id,
            window.app_name,
            metric.metric_type,
            metric.value,
        )
        for channel in window.channels
        for step, count, total in zip(channel.steps, channel.counts, channel.sums, strict=True)
        for metric in metrics_of(channel.channel, step, count, total)
    ]


def fit_school(
    apps: Mapping[str, App], in_use: np.ndarray = RELEASED
) -> tuple[np.ndarray, Interval]:
    """The weights, and the AUC on left-out students minus that of the weights in use.

    Raises `ConfigError` if there is too little history.
    """
    students = {student for app in apps.values() for student in app}
    if len(students) < LEAST_STUDENTS:
        raise ConfigError(
            f"the history has {len(students)} students; a fit needs {LEAST_STUDENTS}"
            " (metrics.history_retention says how long it is kept)"
        )
    parts: dict[str, Part] = {}
    owners: dict[str, np.ndarray] = {}
    for name, app in apps.items():
        looks = [
            look for look in Classroom(name).look_at(app) if look.known and look.outcome is not None
        ]
        outcomes = np.array([look.outcome for look in looks], dtype=float)
        if 0 < outcomes.sum() < len(outcomes):
            parts[name] = (inputs_of(looks), outcomes)
            owners[name] = np.array([look.student for look in looks])
    struggles = int(sum(part[1].sum() for part in parts.values()))
    if struggles < LEAST_STRUGGLES:
        raise ConfigError(f"only {struggles} looks in the history are followed by struggle")
    weights = fit_weights(list(parts.values()))
    # Apps without hints say nothing about the weight of hints.
    known = np.vstack([part[0] for part in parts.values()]).std(axis=0) > 0
    return np.where(known, weights, in_use), _gain(parts, owners, sorted(students), in_use)


def _gain(
    parts: Mapping[str, Part],
    owners: Mapping[str, np.ndarray],
    students: Sequence[str],
    in_use: np.ndarray,
) -> Interval:
    """AUC of fits to the other students minus that of the weights in use, mean of the apps."""
    random = np.random.default_rng(1)
    fold_of = dict(zip(random.permutation(students), np.arange(len(students)) % FOLDS, strict=True))
    fitted = {name: np.zeros(len(part[1])) for name, part in parts.items()}
    for fold in range(FOLDS):
        inside = {
            name: np.array([fold_of[student] == fold for student in own])
            for name, own in owners.items()
        }
        train = [(x[~inside[name]], y[~inside[name]]) for name, (x, y) in parts.items()]
        weights = fit_weights([part for part in train if len(part[1])])
        for name, (x, _) in parts.items():
            fitted[name][inside[name]] = x[inside[name]] @ weights
    names = list(parts)
    labels = np.concatenate([parts[name][1] for name in names])
    new = np.concatenate([fitted[name] for name in names])
    old = np.concatenate([parts[name][0] @ in_use for name in names])
    app = np.repeat(np.arange(len(names)), [len(parts[name][1]) for name in names])

    def gain(rows: np.ndarray) -> float:
        found = [
            auc(labels[own], new[own]) - auc(labels[own], old[own])
            for own in (rows[app[rows] == at] for at in range(len(names)))
            if len(own)
        ]
        return float(np.nanmean(found))

    return bootstrap(np.concatenate([owners[name] for name in names]), gain)


def run(cluster: str, *, replace: bool) -> int:
    """Prints the weights, and with `replace` sets them; 1 if they are no better."""
    return asyncio.run(_run(cluster, replace=replace))


async def _run(cluster: str, *, replace: bool) -> int:
    async with Client.connect(cluster or None) as client:
        settings = (await client.cluster.settings()).settings.settings
        values = {each.name: each.value for each in settings}
        in_use = [float(values[name]) for name in SETTINGS]
        weights, gain = fit_school(await read_history(client), np.array(in_use))
        changes = {
            name: f"{min(max(weight, 0.0), MOST_WEIGHT):.4f}"
            for name, weight in zip(SETTINGS, weights, strict=True)
        }
        print(f"AUC on left-out students minus that of the weights in use: {gain}")
        if gain.low <= 0:
            print("refused: the new weights are not clearly better")
            return 1
        pairs = " ".join(f"{name}={value}" for name, value in changes.items())
        if not replace:
            print(f"better; to use them: gaia settings set {pairs}")
            return 0
        await client.cluster.update_settings(changes)
        print(f"set: {pairs}")
        return 0

"""A window's right and wrong answers over time, in steps that a page can draw."""

from typing import Final

from gaia.metrics.v1 import metrics_pb2

from gaia_grpc.state.detector.channels import CHANNELS, CORRECT, ERROR, PLACES_OF
from gaia_grpc.state.history.detector_inputs import STEP_MS, Inputs, add_series
from gaia_grpc.state.windows.packing import MICRO
from gaia_grpc.state.windows.student_window import StudentWindow

ANSWER_STEP_MS: Final = 30_000
INPUTS_PER_STEP: Final = ANSWER_STEP_MS // STEP_MS


def read_answers(
    window: StudentWindow, start_ms: int, end_ms: int, into: metrics_pb2.AnswerSteps
) -> None:
    """Writes the steps from `start_ms` to `end_ms`; the first one may have begun before."""
    inputs: Inputs = {}
    for name in PLACES_OF:
        for series in window.series_of((name,)):
            add_series(inputs, name, series, *series.range(start_ms, end_ms))
    first = into.first_step = start_ms // ANSWER_STEP_MS
    size = (end_ms - 1) // ANSWER_STEP_MS - first + 1
    right, wrong, other = [0] * size, [0] * size, [0] * size
    for place in sorted(inputs):
        channel = CHANNELS[place]
        for step, (count, total) in inputs[place].items():
            at = step // INPUTS_PER_STEP - first
            if channel == CORRECT:
                right[at] += total
            elif channel == ERROR:
                wrong[at] += total
            else:
                other[at] += count
    into.right.extend([each / MICRO for each in right])
    into.wrong.extend([each / MICRO for each in wrong])
    into.other.extend(other)

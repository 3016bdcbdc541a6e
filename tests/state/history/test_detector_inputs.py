"""The detector's inputs of a past window survive their encoding."""

from itertools import product

from gaia_grpc.state.history import detector_inputs, varints


def test_steps_keep_their_sums_also_if_only_some_equal_the_mean():
    for sums in product((1, 2, 3), repeat=3):
        inputs = {0: {step: (1, total) for step, total in enumerate(sums)}}
        encoded = detector_inputs.encode(inputs, 0)
        assert detector_inputs.decode(varints.Reader(encoded), 0) == inputs

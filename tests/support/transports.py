"""Runs the tests about connections a second time, on the transport nghttp2.

The fixture `transport` sets GAIA_TRANSPORT, which the helpers of tests, real peers and the SDK
follow. If that variable is set for the whole run, each test runs once, on that transport.

The other end-to-end tests run once, on peers of both transports; with GAIA_LONG=1 on each in turn.
In services/ and e2e/, CI makes the second run only for `TRANSPORT_SPECIFIC`.
"""

import os
import zlib

import pytest

from gaia_grpc.http2.choice import AUTO, GRPCIO, NGHTTP2, TRANSPORTS, VARIABLE, choose_transport
from gaia_grpc.testing.process import PeerProcess
from tests.support.quick_run import TESTS, deselect, runs_repetitions

FOLDERS = (TESTS / "services", TESTS / "transport")
FIXTURES = {"log_name", "cluster"}
HELPERS = {"serve_peer", "serve_school", "ClientPort", "create_nghttp2_server"}
"""In these folders, a test opens a port if it has such a fixture or its module such a helper."""
SECOND_RUN = pytest.param(NGHTTP2, marks=[pytest.mark.slow, pytest.mark.uncounted])
"""The lines of the transport are counted in tests/http2, and all others in the first run."""
ABOUT_CONNECTIONS = (
    "test_bad_input", "test_cut_off", "test_other_clients", "test_secure_cluster",
    "test_streamed_calls", "test_life_cycle",
)  # fmt: skip
"""Files in e2e/."""
ONCE = (
    "e2e/test_detection.py", "e2e/test_determinism.py", "e2e/test_real_time.py",
    "e2e/test_school_days.py", "e2e/test_student_data.py", "services/test_true_times.py",
    "test_the_example_in_java", "e2e/test_conformance.py", "e2e/test_sdk_conformance.py",
    "e2e/test_example_names.py",
    "test_a_copy_of_the_protos_compiles_alone", "test_the_examples_do_not_repeat_a_stored_refusal",
)  # fmt: skip
"""These are costly, and about what the state or the manual says. Others make the same calls.
The tests of conformance choose their own transports."""
TRANSPORT_SPECIFIC = (
    "services/streams/test_stream.py", "services/test_accounts.py", "services/test_binding.py",
    "services/test_flat_path.py", "services/test_freed_requests.py",
    "services/test_freed_streams.py", "services/test_interceptor.py", "services/test_keepalive.py",
    "services/test_limits.py", "services/test_renewal.py", "services/test_response_budget.py",
    "services/test_trailers.py", "services/test_undelivered.py", "services/test_held_calls.py",
)  # fmt: skip
"""Each transport has its own code for what these test, so their second run is no repetition."""


def is_mixed(path):
    is_chosen = os.environ.get(VARIABLE) or os.environ.get("GAIA_LONG")
    return path.parent == TESTS / "e2e" and path.stem not in ABOUT_CONNECTIONS and not is_chosen


def mix_transports(patch, path):
    """Gives the peers both transports and the default in turn.

    The SDK and n1 have grpcio in half of the files.
    """
    first = zlib.crc32(path.stem.encode()) % 2
    spawn = PeerProcess.spawn

    def spawn_in_turn(peer, arguments, environment, *others):
        if environment.get(VARIABLE) == TRANSPORTS[first]:  # otherwise the test has chosen one
            turn = first + ord(peer.node_id[-1]) - ord("1")
            environment = {**environment, VARIABLE: (*TRANSPORTS, AUTO)[turn % 3]}
        spawn(peer, arguments, environment, *others)

    patch.setenv(VARIABLE, TRANSPORTS[first])
    patch.setattr(PeerProcess, "spawn", spawn_in_turn)


def opens_port(metafunc):
    is_near = any(folder in metafunc.definition.path.parents for folder in FOLDERS)
    return is_near and bool(
        FIXTURES & {*metafunc.fixturenames} or HELPERS & {*vars(metafunc.module)}
    )


def both_transports():
    """Returns the parameters of a fixture. The ids of the first run stay as they are."""
    if os.environ.get(VARIABLE):
        return [pytest.param(choose_transport(), id=pytest.HIDDEN_PARAM)]
    return [pytest.param(GRPCIO, id=pytest.HIDDEN_PARAM), SECOND_RUN]


@pytest.hookimpl(trylast=True)
def pytest_generate_tests(metafunc):
    if opens_port(metafunc) or metafunc.definition.get_closest_marker("both_transports"):
        metafunc.parametrize("transport", both_transports(), indirect=True)


def parameters(item):
    return item.callspec.params if hasattr(item, "callspec") else {}


def is_needed(item):
    """Returns False for a second run that proves nothing new, such as one over another log."""
    given = parameters(item)
    if os.environ.get(VARIABLE) or given.get("transport") != NGHTTP2:
        return True
    if is_mixed(item.path):
        return False
    log_name = "raft" if item.path.parent == TESTS / "e2e" else "twin"
    return given.get("log_name", log_name) == log_name and not any(at in item.nodeid for at in ONCE)


def is_repetition(item):
    name = item.nodeid.removeprefix("tests/")
    return (
        parameters(item).get("transport") == NGHTTP2
        and name.startswith(("services/", "e2e/"))
        and not name.startswith(TRANSPORT_SPECIFIC)
    )


def pytest_collection_modifyitems(config, items):
    items[:] = filter(is_needed, items)
    if not runs_repetitions(config) and not os.environ.get(VARIABLE):
        deselect(config, items, is_repetition)


@pytest.fixture(autouse=True)
def transport(request):
    """The name of the transport of this test."""
    with pytest.MonkeyPatch.context() as patch:
        if hasattr(request, "param"):
            patch.setenv(VARIABLE, request.param)
        yield os.environ.get(VARIABLE) or GRPCIO

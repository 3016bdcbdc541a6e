"""Readers and doors raise only errors of `gaia_grpc.errors`, whatever they are given.

Each run draws the same inputs. GAIA_LONG=1 draws more and new ones, and `make fuzz` searches.
"""

import json
import os
import time

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from gaia_grpc.web import socket
from tests.limits.doors import door_targets
from tests.limits.mutation import changed
from tests.limits.readers import reader_targets, try_input

pytestmark = pytest.mark.slow

FACTOR = 40 if os.environ.get("GAIA_LONG") else 1
NUMBER = st.integers(0, 999)
CHANGES = st.lists(st.tuples(NUMBER, NUMBER, NUMBER), min_size=1, max_size=3)


@pytest.fixture(scope="module")
def readers(tmp_path_factory):
    with reader_targets(tmp_path_factory.mktemp("readers")) as targets:
        yield targets


@pytest.fixture(scope="module")
def doors(tmp_path_factory):
    with door_targets(tmp_path_factory.mktemp("doors")) as targets:
        yield targets


def fuzz(targets, examples):
    for name, target in targets.items():
        # Each workbook takes a process.
        @settings(max_examples=FACTOR * (5 if name == "workbook" else examples), database=None)
        @given(st.just(name), st.integers(0, len(target.seeds) - 1), CHANGES)
        def changed_input(name, seed, changes):
            try_input(targets[name], changed(targets[name].seeds[seed], changes))

        changed_input()


def test_the_files_to_begin_from_are_valid(readers):
    for target in readers.values():
        for seed in target.seeds:
            target.run(seed)


def test_the_requests_to_begin_from_get_behind_the_doors(doors):
    need_secrets = {
        "credential",
        "lti launch",
        "lti board",
        "lti choose",
        "lti register",
        "sign-in",
    }
    for name in doors.keys() - {"socket", *need_secrets}:
        for seed in doors[name].seeds:
            status, body = doors[name].run(seed)
            assert status == 200, (name, body)
    for seed in doors["socket"].seeds:
        assert doors["socket"].run(seed).get("code") != "INVALID_ARGUMENT", json.loads(seed)


def test_a_header_whose_name_is_not_ascii_is_ignored(doors):
    seed = doors["publish"].seeds[0]
    assert doors["publish"].run(seed.replace(b"connect-protocol", b"connect-\xff"))[0] == 200


def test_a_form_of_an_lms_has_a_limit(doors):
    [seed] = doors["lti login"].seeds
    assert doors["lti login"].run(seed + b"&a=".ljust(127 << 10, b"a"))[0] == 200
    assert b"131,072 bytes" in doors["lti login"].run(seed + b"&a=".ljust(128 << 10, b"a"))[1]


def test_sockets_and_their_actions_have_limits(doors, monkeypatch):
    talk, act = doors["socket"].run, doors["socket"].seeds[-1]
    assert talk(act, 17)["code"] == "RESOURCE_EXHAUSTED"
    monkeypatch.setattr(socket, "MAX_SOCKETS", 0)
    assert talk(act)["code"] == socket.TRY_LATER


def test_a_socket_in_a_hurry_is_slowed_down(doors, monkeypatch):
    monkeypatch.setattr(socket, "MESSAGES_AT_ONCE", 1)
    begin_s = time.monotonic()
    doors["socket"].run(b"{}", 30)
    assert time.monotonic() - begin_s > 0.29


@pytest.mark.uncounted
@pytest.mark.timeout(900)
def test_readers_raise_only_our_errors(readers):
    fuzz(readers, 20)


@pytest.mark.uncounted
def test_doors_report_no_bug(doors):
    fuzz(doors, 20)

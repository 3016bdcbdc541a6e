"""No result depends on the Python that applies the log."""

import ast
import hashlib
import random
import sys

import pytest

from gaia_grpc.common.previous_python import PYTHONS, previous_python
from gaia_grpc.common.written_numbers import SPACES
from gaia_grpc.errors import ConfigError, InvariantError
from gaia_grpc.state.base.commands import QUOTES_LEVEL
from gaia_grpc.state.base.old_quotes import as_quoted_by
from gaia_grpc.state.base.settings import BY_NAME, format_setting
from gaia_grpc.state.base.text import is_digits, lower, quoted
from gaia_grpc.state.detector.text import number
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.state.schools import addresses
from tests.state import table_free
from tests.state.harness import Log

HEART, UNASSIGNED = "\U0001fa77", "\U00040000"
"""Python knows the first from 3.12 on."""
REPRS = {
    "3.11": "69af9112f202c7c8",
    "3.12": "51816e1e02ba82f5",
    "3.13": "e59a7c2672dd2196",
    "3.14": "faff5d640a25baef",
    "3.15": "15c836e40118d335",
}
"""The `digest` of the `repr` of all code points, as each of these Pythons computed it."""


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def log_at(level, python):
    log = Log(level=level)
    log.machine = replayed(log, python)
    return log


def replayed(log, python):
    machine = StateMachine(python)
    for index, entry in enumerate(log.entries, 1):
        machine.apply(index, *entry)
    return machine


def reuse_key(log, text):
    log.enqueue(idempotency_key=text, payload=b"1")
    task = {"task_type": "grade", "affinity": "general", "idempotency_key": text}
    return log.refuse(enqueue_tasks={"tasks": [task]}, request_id="again").message


def beat_unknown(log, text):
    return log.beat(text)[0].refusal.message


def depend_on_unknown(log, text):
    return log.refuse(enqueue_tasks={"tasks": [{"task_type": "a", "depends_on": [text]}]}).message


def set_duration(log, text):
    changes = [{"name": "task.retention", "value": text}]
    return log.refuse(update_settings={"changes": changes}).message


REFUSALS = [reuse_key, beat_unknown, depend_on_unknown, set_duration]


@pytest.mark.slow
def test_old_quotes_are_those_of_each_python_for_every_character():
    """If this fails on a new Python, add its characters to the table in old_quotes.py."""
    text = repr("".join(map(chr, range(sys.maxunicode + 1))))
    assert {each: digest(as_quoted_by(each, text)) for each in PYTHONS} == REPRS


@pytest.mark.parametrize("refuse", REFUSALS)
def test_below_the_level_a_refusal_quotes_as_the_previous_python_did(refuse):
    text = f"é {HEART}{UNASSIGNED}"
    assert r"'é \U0001fa77\U00040000'" in refuse(log_at(QUOTES_LEVEL - 1, "3.11"), text)
    assert rf"'é {HEART}\U00040000'" in refuse(log_at(QUOTES_LEVEL - 1, "3.12"), text)


@pytest.mark.parametrize("refuse", REFUSALS)
def test_without_a_stated_python_a_peer_stops_only_before_a_result_that_depends_on_it(refuse):
    log = log_at(QUOTES_LEVEL - 1, "")
    assert r"'é \U00040000'" in refuse(log, f"é {UNASSIGNED}")
    assert HEART in log.query(get_task={"task_id": HEART}).refusal.message
    with pytest.raises(InvariantError, match="set GAIA_PREVIOUS_PYTHON"):
        refuse(log_at(QUOTES_LEVEL - 1, ""), HEART)
    refuse(log_at(QUOTES_LEVEL, ""), HEART)


@pytest.mark.parametrize("refuse", REFUSALS)
def test_from_the_level_on_every_peer_has_the_same_state(refuse):
    log = log_at(QUOTES_LEVEL, "3.11")
    message = refuse(log, HEART + UNASSIGNED)
    wanted = r"'\U0001fa77\U00040000'" if refuse is set_duration else f"'{HEART}{UNASSIGNED}'"
    assert wanted in message
    assert {replayed(log, each).state_hash() for each in PYTHONS} == {log.machine.state_hash()}


def test_a_quote_is_one_line_that_reads_back_and_looks_like_repr_for_ordinary_text():
    draw, ordinary = random.Random(1), "ab '\"\\\n\r\t\x00\x7f\x85\xa0é名\u2028\u202e\u200b"
    for _ in range(500):
        text = "".join(draw.choices(ordinary, k=draw.randrange(8)))
        assert quoted(text) == repr(text)
        text += HEART + UNASSIGNED
        assert ast.literal_eval(quoted(text)) == text
        assert len(quoted(text).splitlines()) == 1


def test_only_ascii_has_case_and_digits():
    assert lower("MATH É\N{KELVIN SIGN}") == "math É\N{KELVIN SIGN}"
    assert [is_digits(each) for each in ("07", "", "²", "٣", "1a")] == [True, *[False] * 4]


def test_the_remaining_tables_and_floats_are_as_on_python_3_11():
    assert digest(ascii(addresses._LOWER)) == "dc7826687b1346eb"
    assert SPACES == "".join(each for each in map(chr, range(0x10000)) if each.isspace())
    values = (0.1 + 0.2, 1e-7, 1e16, 2.675, 0.125)
    texts = [format_setting(BY_NAME["task.retry_jitter"], each) for each in values]
    assert texts == ["0.30000000000000004", "1e-07", "1e+16", "2.675", "0.125"]
    assert [number(each) for each in values[3:]] == ["2.67", "0.12"]


@pytest.mark.parametrize(
    "code",
    [
        'f"{key!r}"',
        '"%r" % key',
        "map(repr, keys)",
        "key.casefold()",
        "map(str.lower, keys)",
        "key.isalnum()",
        "key.strip()",
        "key.split(None, 1)",
        "import unicodedata",
        "from unicodedata import normalize",
        r're.compile(r"\w+")',
        're.fullmatch("a", key, re.IGNORECASE)',
    ],
)
def test_the_check_finds_each_kind_of_use(code):
    assert len([*table_free.uses(ast.parse(code))]) == 1


def test_the_check_passes_what_asks_no_table():
    code = r't"{key!r}"; key.strip(" "); re.compile(r"\d", re.ASCII); body.title'
    assert [*table_free.uses(ast.parse(code))] == []


def test_the_variable_states_the_previous_python_before_the_file(monkeypatch, tmp_path):
    monkeypatch.setattr(sys, "prefix", str(tmp_path))
    monkeypatch.setenv("GAIA_PREVIOUS_PYTHON", "")
    assert previous_python() == ""
    (tmp_path / "previous-python").write_bytes(b"\xef\xbb\xbf3.11\r\n")
    assert previous_python() == "3.11"
    monkeypatch.setenv("GAIA_PREVIOUS_PYTHON", "3.12.3")
    assert previous_python() == "3.12"
    monkeypatch.setenv("GAIA_PREVIOUS_PYTHON", "3.1")
    with pytest.raises(ConfigError, match="GAIA_PREVIOUS_PYTHON must be one of"):
        previous_python()

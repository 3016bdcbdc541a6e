"""No regular expression takes more than linear time on a user's text.

A match holds the GIL, so one slow pattern stops a whole process. Mend it by an anchor, a possessive
repeat, or a bound such as `{1,20}`.
"""

import re
import sys

import pytest

from tests.limits.backtracking import Machine, slow_text
from tests.limits.expressions import in_javascript, in_python, in_script

EXCUSED = {
    "cli/call/reference.py Reference": "our own manual",
    "cli/init/files.py peer_toml": "our own file",
    "client/rpc_errors.py _unreachable_text": "an error of the gRPC library",
    "config/loading.py _OF_KUBERNETES": "the environment of the process",
    "node/stream/jetstream/credentials.py _CREDS": "the operator's file, at the start",
    "node/stream/jetstream/streams.py find_streams": "the cell's name, and digits",
    "files/objects.py read_objects": "a fixed word between spaces, at the start only",
    "web/signin/names.py _without": "at most MAX_CHARACTERS",
    r"js/src/app.ts /\/+$/": "the address in the app's code",
    r"js/src/tag.ts /\/sdk\/v1\/gaia\.js([?#].*)?$/": "the addresses of the page's scripts",
    r"js/src/tag.ts /\/gaia\.js([?#].*)?$/": "the addresses of the page's scripts",
}
"""Those that are slow, or built while the code runs, and why they meet no long text of a user."""


@pytest.fixture(autouse=True)
def _deep_stack():
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(20_000)  # some frames for each character
    yield
    sys.setrecursionlimit(before)


@pytest.mark.parametrize(("find", "least"), [(in_python, 150), (in_javascript, 50)])
def test_each_expression_is_linear(find, least):
    found, slow = list(find()), []
    assert len(found) >= least
    for file, name, pattern, flags, mode in found:
        if (place := f"{file.removeprefix('gaia_grpc/')} {name}") in EXCUSED:
            continue
        if pattern is None:
            slow.append(f"{place}: make it a constant, so that it can be checked")
        elif text := slow_text(pattern, flags, mode):
            slow.append(f"{place}: {mode} of {pattern!r} is slow on {text}")
    assert not slow, "\n".join(slow)


@pytest.mark.parametrize(
    ("mode", "slow", "linear"),
    [
        ("match", r"[\d.]*\d[\d.]*\Z", r"\.*\d[\d.]*\Z"),
        ("fullmatch", r"(a+)+", r"(a++)+"),
        ("fullmatch", r"(?:ab|a|b)*c", r"(?:ab|b)*c"),
        ("fullmatch", r"x=\w*\d*", r"x=\w{0,20}\d*"),
        ("fullmatch", r"(?i)a*A*b", r"a*A*b"),
        ("search", r"\s+$", r"(?<!\s)\s+$"),
        ("search", r"\w++@", r"\b\w++@"),
        ("search", r"<b>.*?</b>", r"<b>[^<]*</b>"),
        ("search", r"a(?=.*z)", r"^a(?=.*z)"),
        ("scan", r"a*b|a", r"a*b|a+"),
        ("scan", r"(['`]).*\1!", r"(['`])\w*\1!"),
    ],
)
def test_the_count_tells_a_slow_pattern_from_its_cure(mode, slow, linear):
    assert slow_text(slow, 0, mode)
    assert not slow_text(linear, 0, mode)
    for pattern in (slow, linear):
        machine = Machine(pattern)
        for start, pump, end in machine.attacks():
            text = start + pump * 2 + end
            real = getattr(re, mode.replace("scan", "search"))(pattern, text)
            assert machine.run(text, mode) == (real and real.end())


def test_literals_are_found_in_templates_and_not_in_comments_or_divisions():
    source = "a / b / c; // /no/\nhtml`</p></b>${f({ a }, /one/g)} ${/two/.test(x)}`; RegExp(y)"
    assert [each.pattern for each in in_script("", source)] == ["one", "two", None]

"""Each option reaches the request, or changes the output. requests.txt has the cases."""

import json
import shlex
from dataclasses import dataclass, field, replace
from pathlib import Path
from types import SimpleNamespace

import grpc
import pytest
from gaia.task.v1 import task_pb2
from google.protobuf import text_format

from gaia_grpc.cli.schools import lessons
from gaia_grpc.common.credentials import write_credentials
from gaia_grpc.common.failure_causes import cause_of
from gaia_grpc.errors import ConfigError, GaiaError
from tests.cli.options.program import options_of, path_of, run
from tests.client.recording_peer import RecordingPeer, request_type, response_type
from tests.support.certificates import TOKEN, Authority

INCIDENTAL = (
    *("request_id", "page_size", "consistency", "interval_ms", "progress_interval_ms"),
    *("answer_key", "token_sha256", "secret_sha256"),
)
NOW_S = 1_000
CAUSE = cause_of(task_pb2.Task(last_error="frequent")).cause_id
SCHOOL = "sch"
OF_SINGLE_PEERS = ("GetStatus", "TakeSnapshot", "ListAuditEvents")


@dataclass
class Case:
    line: str
    rows: list[tuple[str, str]] = field(default_factory=list)

    def texts(self, sign):
        return [text for each, text in self.rows if each == sign]

    def messages(self, sign, type_of):
        for name, _, text in (each.partition(" ") for each in self.texts(sign)):
            code = grpc.StatusCode.__members__.get(text)
            yield name, code or text_format.Parse(text, type_of(name)())

    @property
    def exit_code(self):
        return int(next(iter(self.texts("=")), 0))


def read_cases():
    cases = []
    for row in Path(__file__).with_name("requests.txt").read_text().splitlines():
        sign, _, text = row.partition(" ")
        if sign == "$":
            cases.append(Case(text))
        elif sign not in ("", "#"):
            assert sign in ("<", ">", "-", "+", "!", "="), row
            cases[-1].rows.append((sign, text))
    return cases


CASES = read_cases()
PLAIN_CASES = {
    path_of(case.line): case
    for case in reversed(CASES)
    if not case.exit_code and "--csv" not in case.line
}
"""For each command, the case that also runs with the options that commands share."""


@pytest.fixture(scope="module")
def open_peer():
    with RecordingPeer() as peer:
        yield peer


@pytest.fixture(scope="module")
def secure_peer(tmp_path_factory):
    folder = tmp_path_factory.mktemp("secure")
    authority = Authority(folder)
    with RecordingPeer(authority.credentials("uuid").of_client_port()) as peer:
        file = folder / "operator.json"
        write_credentials(file, replace(authority.operator, addresses=(peer.address,)))
        yield peer, str(file)


@pytest.fixture(autouse=True)
def _surroundings(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(lessons, "time", SimpleNamespace(time=lambda: NOW_S))


def run_case(case, peer, *more):
    """Runs the line against a leader that has the case's responses, and returns its exit code."""
    peer.calls.clear()
    peer.responses = {}
    for name, response in case.messages("<", response_type):
        peer.responses.setdefault(name, []).append(response)
    [status] = peer.responses.setdefault("GetStatus", [response_type("GetStatus")()])
    status.node_id = status.leader_id = "n1"
    status.writable = True
    status.peers.add(node_id="n1", client_address=peer.address, voter=True)
    return run([*shlex.split(case.line.replace("CAUSE", CAUSE)), "--cluster", peer.address, *more])


def check_requests(case, peer):
    last = {call.name: call.request for call in peer.calls}
    for name, expected in case.messages(">", request_type):
        named = {each.name for each, _ in expected.ListFields()}
        for each in set(INCIDENTAL).intersection(expected.DESCRIPTOR.fields_by_name) - named:
            last[name].ClearField(each)
        assert last[name] == expected
    assert not last.keys() & set(case.texts("-"))


def is_json(text):
    try:
        return isinstance(json.loads(text), dict | list)
    except ValueError:
        return False


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.line[:50])
def test_each_option_of_a_command_is_followed(case, open_peer, capsys):
    try:
        code, error_text = run_case(case, open_peer), ""
    except GaiaError as error:
        code, error_text = 2 if isinstance(error, ConfigError) else 1, error.message
    out, err = capsys.readouterr()
    assert code == case.exit_code, error_text
    check_requests(case, open_peer)
    shown = out + err + error_text
    assert [text for text in case.texts("+") if text not in shown] == [], shown
    assert [text for text in case.texts("!") if text in shown] == [], shown
    assert "--json" not in options_of(path_of(case.line)) or not is_json(out)


@pytest.mark.parametrize("path", PLAIN_CASES)
def test_each_command_follows_credentials_school_and_json(path, secure_peer, capsys):
    (peer, file), options = secure_peer, options_of(path)
    shared = {"--credentials": [file], "--school": [SCHOOL], "--json": []}
    words = [word for name in shared if name in options for word in (name, *shared[name])]
    assert run_case(PLAIN_CASES[path], peer, *words) == 0
    check_requests(PLAIN_CASES[path], peer)
    assert {call.headers.get("authorization") for call in peer.calls} == {f"Bearer {TOKEN}"}
    if "--school" in options:
        ours = [call for call in peer.calls if call.name not in OF_SINGLE_PEERS]
        # Later calls may ask about the whole cell, as an export does for the owners of classrooms.
        assert all(call.headers.get("gaia-school") == SCHOOL for call in ours[:1])
    if "--json" in options:
        assert is_json(capsys.readouterr().out)

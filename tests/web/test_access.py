"""The tokens of the links, and the links."""

import json
from pathlib import Path

import pytest
import structlog

from gaia_grpc.errors import ConfigError
from gaia_grpc.web import server
from gaia_grpc.web.access import Tokens, load_tokens
from gaia_grpc.web.config import OWN_TOKEN, WebConfig, check_exposure, link_lines, parse_origins

ELSEWHERE = "192.0.2.1:8080"
"""Only for the decision: no test opens a socket there."""


def test_all_processes_share_the_tokens_and_nobody_else_reads_them(tmp_path: Path) -> None:
    path = tmp_path / "data" / "tokens.json"
    tokens = load_tokens(path)
    assert path.stat().st_mode & 0o777 == 0o600
    assert [each.name for each in path.parent.iterdir()] == [path.name]
    path.chmod(0o644)
    assert load_tokens(path) == tokens
    assert path.stat().st_mode & 0o777 == 0o600


def test_a_token_tells_the_role(tmp_path: Path) -> None:
    tokens = load_tokens(tmp_path / "tokens.json")
    roles = [tokens.identify(each) for each in (tokens.teacher, tokens.operator)]
    assert [each.role for each in roles if each] == ["teacher", "operator"]
    assert tokens.identify("") is None
    assert tokens.identify(tokens.app) is None
    assert tokens.identify(tokens.teacher[:-1]) is None
    assert tokens.identify("ä" * 32) is None


def test_an_older_file_gives_every_machine_the_same_further_secrets(tmp_path):
    old = json.dumps({"teacher": "t" * 32, "operator": "o" * 32})
    for name, text in (("a", old), ("b", old), ("other", old.replace("oooo", "pppp"))):
        (tmp_path / name).write_text(text)
    a, b, other = (load_tokens(tmp_path / name) for name in ("a", "b", "other"))
    assert a == b
    assert len({a.app, a.pass_key, other.app, other.pass_key}) == 4
    assert (tmp_path / "a").read_text() == old


@pytest.mark.parametrize(
    "text", ["", "[]", '{"teacher": "a"}', json.dumps({"teacher": "x" * 20, "operator": "x" * 20})]
)
def test_a_file_without_tokens_is_kept_and_told(tmp_path: Path, text: str) -> None:
    path = tmp_path / "essay.txt"
    path.write_text(text)
    with pytest.raises(ConfigError, match="holds no tokens for web pages"):
        load_tokens(path)
    assert path.read_text() == text


def test_a_link_has_its_token_where_no_server_sees_it(tmp_path: Path) -> None:
    tokens = load_tokens(tmp_path / "tokens.json")
    assert link_lines("127.0.0.1:8080", tokens) == [
        f"teachers  http://127.0.0.1:8080/#{tokens.teacher}",
        f"operators  http://127.0.0.1:8080/cluster#{tokens.operator}",
        f"apps  http://127.0.0.1:8080  token {tokens.app}",
    ]
    assert link_lines("[::1]:80", tokens, "https")[0].startswith("teachers  https://[::1]:80/#")


def test_each_person_of_a_secure_cluster_has_an_own_link() -> None:
    teachers, _, note = link_lines("127.0.0.1:80", Tokens(OWN_TOKEN, OWN_TOKEN))
    assert teachers == "teachers  http://127.0.0.1:80/#TOKEN"
    assert "gaia access add NAME --role teacher --link --pages http://127.0.0.1:80`" in note


async def test_nobody_sends_a_token_in_plain_text_unnoticed() -> None:
    files = (Path("cert.pem"), Path("key.pem"))
    with pytest.raises(ConfigError, match=r"to 192\.0\.2\.1:8080 in plain text") as refusal:
        await check_exposure(WebConfig((), ELSEWHERE))
    assert "--tls-cert" in refusal.value.message
    assert "--insecure" in refusal.value.message
    with structlog.testing.capture_logs() as logs:
        await check_exposure(WebConfig((), ELSEWHERE, insecure=True))
        await check_exposure(WebConfig((), ELSEWHERE, certificate=files))
        await check_exposure(WebConfig((), "127.0.0.1:8080"))
        assert not logs
        await check_exposure(WebConfig((), ELSEWHERE, room=f"http://{ELSEWHERE}"))
    assert [(entry["log_level"], entry["address"]) for entry in logs] == [("warning", ELSEWHERE)]


async def test_the_server_refuses_plain_text_before_it_listens(monkeypatch):
    monkeypatch.setattr(server, "_listen", lambda address: pytest.fail(f"it listens on {address}"))
    with pytest.raises(ConfigError, match="in plain text"):
        await server.serve(WebConfig((), ELSEWHERE), None, print)


def test_other_origins_are_checked() -> None:
    assert parse_origins("--also", " http://a:8080/, https://b ,,http://a:8080") == (
        "http://a:8080",
        "https://b",
    )
    for wrong in ("a:8080", "http://a b", "http://a/path", "http://a; script-src *"):
        with pytest.raises(ConfigError, match="--also"):
            parse_origins("--also", wrong)

"""What `gaia web` serves without any peer: pages, files, headers, and who may open a socket."""

import http.client
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.web.support import WebProcess, open_socket, web_processes

pytestmark = pytest.mark.e2e

STATIC = Path("gaia_grpc/web/static")
NAMESPACES = re.compile(r'"http://www\.w3\.org/(2000/svg|1999/xhtml|1998/Math/MathML)"')
"""Preact names these in the bundles; nothing is loaded from them."""
NO_PEER = ["127.0.0.1:1"]


@pytest.fixture(scope="module")
def web(tmp_path_factory: pytest.TempPathFactory) -> Iterator[WebProcess]:
    with web_processes(NO_PEER, tmp_path_factory.mktemp("web")) as (only,):
        yield only


def get(web: WebProcess, path: str) -> tuple[int, dict[str, str], str]:
    connection = http.client.HTTPConnection(web.address)
    try:
        connection.request("GET", path)
        answer = connection.getresponse()
        headers = {name.lower(): value for name, value in answer.getheaders()}
        return answer.status, headers, answer.read().decode()
    finally:
        connection.close()


def test_all_pages_are_one_file_without_data(web: WebProcess) -> None:
    paths = ("/", "/class/5b", "/class/2026%2F5b/s%2F17", "/cluster", "/about")
    pages = [get(web, path)[2] for path in paths]
    assert len(set(pages)) == 1
    assert web.tokens.teacher not in pages[0]
    assert get(web, "/nothing")[0] == 404


def test_no_page_may_load_anything_from_another_host(web: WebProcess) -> None:
    for path in ("/", "/static/main.js", "/nothing", "/static/../app.py"):
        policy = get(web, path)[1]["content-security-policy"]
        assert "default-src 'self'" in policy
        assert "unsafe" not in policy
    for file in STATIC.rglob("*"):
        if file.suffix in {".html", ".css", ".js"}:
            assert not re.search(r"https?://", NAMESPACES.sub("", file.read_text())), file
    assert get(web, "/static/../app.py")[0] == 404


def test_browsers_run_the_modules(web: WebProcess) -> None:
    for path in ("teachers.bundle.js", "students.bundle.js", "main.js", "vendor/preact.mjs"):
        status, headers, _ = get(web, f"/static/{path}")
        assert (status, headers["content-type"].split(";")[0]) == (200, "text/javascript")


def test_each_vendored_file_has_its_licence() -> None:
    listed = (STATIC / "vendor" / "README.txt").read_text()
    for file in (STATIC / "vendor").iterdir():
        assert file.name in listed or file.name == "README.txt"


async def test_defect_26_a_socket_needs_a_token(web: WebProcess) -> None:
    for token in ("", "nonsense", web.tokens.teacher + "x"):
        async with open_socket(web, token) as socket:
            assert await socket.closed_with() == 4401


async def test_defect_26_pages_of_other_hosts_may_not_open_a_socket(web: WebProcess) -> None:
    async with open_socket(web, origin="http://elsewhere.example") as socket:
        assert await socket.closed_with() == 4403
    async with open_socket(web, origin=web.origin) as socket:
        assert (await socket.receive("welcome"))["protocol"] == "gaia.v1"


async def test_without_a_peer_the_socket_says_that_nothing_is_live(web: WebProcess) -> None:
    async with open_socket(web) as socket:
        welcome = await socket.receive("welcome")
        assert (welcome["live"], welcome["writable"], welcome["cluster_id"]) == (False, False, "")
        assert (await socket.receive("progress"))["live"] is False


async def test_a_wrong_message_is_answered_and_the_socket_stays(web: WebProcess) -> None:
    wrong = [
        ({"type": "subscribe", "topic": "alerts"}, "id is missing"),
        ({"type": "dance", "id": "1"}, "type must be"),
        ({"type": "subscribe", "id": "1", "topic": "weather"}, "topic must be one of"),
        ({"type": "subscribe", "id": "1", "topic": "classroom"}, "classroom_id is missing"),
        ({"type": "subscribe", "id": "1", "topic": "alerts", "after": "x"}, "after must be"),
        ({"type": "subscribe", "id": "1", "topic": "alerts", "teacher_id": 5}, "must be a text"),
        ({"type": "act", "id": "\ud83d", "do": "resolve"}, "id holds half of a character"),
        ({"type": "act", "id": "1", "do": "dance"}, "do must be one of"),
        ({"type": "act", "id": "1", "do": "acknowledge"}, "alert_id is missing"),
    ]
    async with open_socket(web) as socket:
        for request, text in wrong:
            await socket.send(**request)
            error = await socket.receive("error")
            assert error["code"] == "INVALID_ARGUMENT"
            assert text in error["message"]
        for text in ("no json", "[]", "[" * 5000):
            await socket.connection.send(text)
            assert "JSON object" in (await socket.receive("error"))["message"]
        await socket.connection.send(b"\xff\x00")
        assert "JSON object" in (await socket.receive("error"))["message"]


async def test_only_operators_see_and_change_the_cluster(web: WebProcess) -> None:
    async with open_socket(web) as socket:
        for topic in ("cluster", "arrivals"):
            await socket.send(type="subscribe", id="1", topic=topic)
            assert (await socket.receive("error"))["code"] == "PERMISSION_DENIED"
        await socket.send(type="act", id="2", do="transfer")
        assert (await socket.receive("error"))["code"] == "PERMISSION_DENIED"
    async with open_socket(web, web.tokens.operator) as socket:
        await socket.send(type="subscribe", id="1", topic="cluster")
        assert "error" in (await socket.receive("snapshot"))["peers"][NO_PEER[0]]


async def test_too_many_subscriptions_end_the_socket(web: WebProcess) -> None:
    async with open_socket(web) as socket:
        for number in range(17):
            await socket.send(type="subscribe", id=f"{number}", topic="alerts")
        assert await socket.closed_with() == 4429


async def test_a_stopping_server_sends_its_clients_away(tmp_path: Path) -> None:
    with web_processes(NO_PEER, tmp_path) as (short,):
        async with open_socket(short) as socket:
            await socket.receive("welcome")
            short.process.terminate()
            assert await socket.closed_with() == 1001
        assert short.stop() == 0

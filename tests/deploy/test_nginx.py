"""Pages, socket, doors and sign-in through nginx: on a host of their own, and under a path."""

import asyncio
import json
import re
import ssl
import struct
from contextlib import asynccontextmanager
from types import SimpleNamespace
from urllib.parse import urlencode

import httpx
import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2
from playwright.async_api import expect

from gaia_grpc.cli.secure.handing_over import page_of
from gaia_grpc.web.doors.exchange import MAX_BODY_BYTES
from gaia_grpc.web.prefix import prefix_of
from tests.deploy.nginx import running_nginx
from tests.deploy.readers import find_program
from tests.support.doors import PUBLISH, batch, open_doors
from tests.support.patience import PATIENCE_S
from tests.support.ports import free_port
from tests.web.browser import Visitor, open_browser
from tests.web.lesson import app_site, timer_after_a_turn
from tests.web.signin.lms import Person, running_lms
from tests.web.signin.provider import log_in, running_provider

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

PREFIXES = pytest.mark.parametrize("prefix", ["", "/gaia"], ids=["host", "path"])
SUBSCRIBE = "/api/gaia.alert.v1.AlertService/SubscribeAlerts"


def client_of(folder, base):
    trust = ssl.create_default_context(cafile=folder / "ca.pem")
    transport = httpx.AsyncHTTPTransport(verify=trust)
    return httpx.AsyncClient(
        base_url=base, transport=transport, timeout=PATIENCE_S, trust_env=False
    )


def bearer(token):
    return {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school():
    find_program("nginx", "Debian: apt install nginx")
    async with open_browser() as browser, open_doors(secure=True, webs=0) as doors:
        yield SimpleNamespace(doors=doors, browser=browser)


@pytest_asyncio.fixture(scope="module", loop_scope="module", params=["host", "path"])
async def site(request, school, tmp_path_factory):
    """A web process behind nginx, a provider, an LMS, and a class whose id has a slash."""
    name, folder = request.param, tmp_path_factory.mktemp("nginx")
    prefix, port, provider_port = "/gaia" * (name == "path"), free_port(), free_port()
    base = f"https://127.0.0.1:{port}{prefix}"
    (folder / "secret").write_text("a secret: 100%")
    (folder / "names.csv").write_text(f"id,name,email\nt-{name},Kim,{name}@oak.example\n")
    with (
        running_provider(provider_port, f"{base}/signin/done"),
        running_lms(free_port(), "other") as lms,
    ):
        (folder / "doors.toml").write_text(
            f'public_url = "{base}"\nnames = "names.csv"\n[signin]\nclient_id = "gaia"\n'
            f'issuer = "http://localhost:{provider_port}"\nclient_secret_file = "secret"\n'
            + lms.enter_by_hand("lms", base)
        )
        web = await school.doors.start_web(doors=folder / "doors.toml")
        room, student = f"{name}/5b", f"{name}-ana"
        await school.doors.client.classrooms.put(
            room, teacher_ids=[f"t-{name}"], student_ids=[student]
        )
        app = await school.doors.add(f"app-{name}", access_pb2.ROLE_APP, classroom_ids=[room])
        async with (
            running_nginx(folder, prefix, port, web.address),
            client_of(folder, base) as http,
        ):
            asked = {"studentId": student, "classroomId": room, "appName": "math"}
            given = await http.post("/passes", json=asked, headers=bearer(app))
            yield SimpleNamespace(
                name=name, base=base, http=http, lms=lms, room=room, student=student,
                app_token=app, student_pass=given.json()["pass"],
            )  # fmt: skip
    assert "temporary file" not in (folder / "error.log").read_text()
    assert student not in (folder / "access.log").read_text()


@asynccontextmanager
async def new_visitor(school, link):
    async with await school.browser.new_context(ignore_https_errors=True) as context:
        visitor = Visitor(context, await context.new_page())
        answers = []
        visitor.page.on("response", lambda answer: answers.append((answer.status, answer.url)))
        await visitor.page.goto(link)
        yield visitor
        assert [url for status, url in answers if status >= 400 and "//127.0.0.1" in url] == []
        # The provider and the LMS, on localhost, have no icon.
        assert [each for each in visitor.errors if "status of 404" not in each] == []


async def test_a_teacher_signs_in_and_the_board_shows_an_alert_from_a_door(school, site):
    async with new_visitor(school, site.base) as visitor:
        page = visitor.page
        await page.get_by_role("link", name="Sign in").click()
        [cookie] = await visitor.context.cookies(site.base)
        assert (cookie["name"], cookie["secure"]) == ("__Host-gaia-signin", True)
        await log_in(page, f"{site.name}@oak.example")
        await page.wait_for_url(re.compile(re.escape(site.base) + r"/(class/[^#]*)?$"))
        for sequence in range(1, 6):
            sent = await site.http.post(
                PUBLISH, json=batch(sequence), headers=bearer(site.student_pass)
            )
            assert sent.status_code == 200
        board = f"{site.base}/class/{site.name}%2F5b"
        await page.wait_for_url(board)
        await expect(page.locator(".seat mark")).to_have_text(site.student)

        loads = visitor.loads
        await page.get_by_role("link", name="Weeks").click()
        await page.wait_for_url(board.replace("/class/", "/term/"))
        await expect(page.locator("a[aria-current]")).to_have_text("Weeks")
        assert visitor.loads == loads
        await page.goto(f"{board}/{site.student}")
        await expect(page.get_by_role("heading", name=site.student).first).to_be_visible()


async def test_the_link_of_an_operator_opens_the_operator_page(school, site):
    link = page_of(access_pb2.ROLE_OPERATOR, site.base)(school.doors.operator_token)
    async with new_visitor(school, link) as visitor:
        await visitor.page.locator("nav").get_by_role("link", name="Tasks").click()
        await visitor.page.wait_for_url(f"{site.base}/cluster/tasks")
    moved = await site.http.get("/cluster/")
    assert moved.headers["Location"] == f"{site.base}/cluster"


async def test_a_student_launches_from_an_lms_and_the_sdk_sends_a_metric(school, site):
    site.lms.courses[site.name] = {site.name: Person("Zacharias Zorn")}
    site.lms.links[site.name] = {"custom": {"activity": "fractions"}}
    login = f"{site.base}/lti/login?{urlencode(site.lms.login(site.name, site.name))}"
    async with new_visitor(school, login) as visitor:
        async with visitor.page.expect_response(
            lambda answer: answer.url == site.base + PUBLISH and answer.request.method == "POST"
        ) as published:
            await visitor.page.get_by_role("button", name="Wrong").click()
        assert (await published.value).status == 200


async def test_the_sdk_on_another_site_follows_its_turn(school, site):
    with app_site() as (origin, files):
        tag = f'<script src="{site.base}/sdk/v1/gaia.js" data-pass="{site.student_pass}"></script>'
        files["/"] = "text/html", tag
        async with new_visitor(school, origin) as visitor:
            in_ms, every_ms, wait_ms = await timer_after_a_turn(visitor.page)
    assert wait_ms == (in_ms or every_ms)


async def test_a_stream_delivers_while_it_is_open(school, site):
    message = json.dumps({"fromNow": True}).encode()
    headers = bearer(school.doors.operator_token) | {"Content-Type": "application/connect+json"}
    body = struct.pack(">BI", 0, len(message)) + message
    async with site.http.stream("POST", SUBSCRIBE, content=body, headers=headers) as stream:
        # A proxy that buffers would hold this back until the test's patience ends.
        first = await anext(stream.aiter_raw())
    assert first[0] == 0, first  # a message, not the end of the stream


async def test_bodies_are_as_large_as_the_doors_take_and_gaia_refuses_larger_ones(site):
    sent = batch(source=site.name, studentId=site.student, classroomId=site.room, appName="large")
    body = json.dumps(sent).encode().ljust(MAX_BODY_BYTES)
    taken = await site.http.post(PUBLISH, content=body, headers=bearer(site.app_token))
    assert taken.status_code == 200, taken.text
    assert taken.json()["results"][0]["status"] == "BATCH_STATUS_ACCEPTED"
    refused = await site.http.post(PUBLISH, content=body + b" ", headers=bearer(site.app_token))
    assert (refused.status_code, refused.headers["Gaia-Reason"]) == (413, "TOO_LARGE")
    assert refused.headers["Access-Control-Allow-Origin"] == "*"


@PREFIXES
async def test_gaia_learns_the_true_address_of_the_client_and_may_send_long_cookies(
    prefix, tmp_path
):
    async def echo(reader, writer):
        head = await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nSet-Cookie: a=%s\r\n\r\n%s" % (b"b" * 8_000, head))
        writer.close()

    port, upstream = free_port(), free_port()
    made_up = {f"X-Forwarded-{name}": "/made-up" for name in ("For", "Host", "Proto", "Prefix")}
    async with (
        await asyncio.start_server(echo, "127.0.0.1", upstream),
        running_nginx(tmp_path, prefix, port, f"127.0.0.1:{upstream}") as plain_port,
        client_of(tmp_path, f"https://127.0.0.1:{port}{prefix}") as http,
    ):
        seen = (await http.get("/a?b=c", headers=made_up)).text
        if not prefix:
            moved = await http.get(f"http://127.0.0.1:{plain_port}/a?b=c")
            assert moved.headers["Location"] == "https://127.0.0.1/a?b=c"
    assert seen.startswith("GET /a?b=c HTTP/1.1\r\n")
    assert "\r\nX-Forwarded-For: 127.0.0.1\r\n" in seen
    assert "made-up" not in seen


@pytest.mark.parametrize("sent", ["//other.example", '/"><b>', "/a b", "gaia", "/..", "/a" * 9])
async def test_a_prefix_that_is_no_plain_path_is_ignored(sent):
    assert prefix_of({"headers": [(b"x-forwarded-prefix", sent.encode())]}) == ""

"""Sign-in at a real provider and launches from an LMS, on a secure cluster, in Chromium."""

from __future__ import annotations

import asyncio
import html
import json
import re
import zipfile
from contextlib import asynccontextmanager
from pathlib import Path
from types import SimpleNamespace
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
import pytest_asyncio
from joserfc.jwk import RSAKey
from playwright.async_api import async_playwright, expect

from gaia_grpc.testing import free_ports
from tests.support.doors import PUBLISH, batch, fetch, open_doors
from tests.support.patience import PATIENCE_S
from tests.web.browser import QUIET, check_access, find_chromium
from tests.web.signin.lms import member, running_lms
from tests.web.signin.provider import log_in, running_provider
from tests.web.support import open_socket

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

USERS = """sourcedId,status,enabledUser,givenName,familyName,email
t-1,active,true,Kimiko,Oakley,Kim@Oak.example
t-2,active,true,Leopold,Lindqvist,lee@oak.example
t-3,active,true,Ulrike,Umlauf,unverified@oak.example
s-1,active,true,Anastasia,Bergmann,ana@oak.example
s-2,active,true,Anastasia,Castillo,
s-3,active,true,Cemal,Demirci,
"""
NAMES = re.compile(rb"Kimiko|Oakley|Anastasia|Bergmann|Castillo|Demirci|Zacharias|Yolanda|Tamara")
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    chromium, folder = find_chromium(), tmp_path_factory.mktemp("doors")
    port, provider_port, lms_port = free_ports(3)
    origin = f"http://127.0.0.1:{port}"
    with zipfile.ZipFile(folder / "export.zip", "w") as export:
        export.writestr("users.csv", USERS)
        export.writestr("classes.csv", "sourcedId,title\n5b,5b\n")
    (folder / "secret").write_text("a secret: 100%\n")
    with (
        running_provider(provider_port, f"{origin}/signin/done"),
        running_lms(lms_port, origin) as lms,
    ):
        (folder / "doors.toml").write_text(
            f"""
            public_url = "{origin}"
            names = "export.zip"
            [signin]
            issuer = "http://localhost:{provider_port}"
            client_id = "gaia"
            client_secret_file = "secret"
            {lms.config()}
            """
        )
        async with open_doors(secure=True, webs=0) as doors, async_playwright() as playwright:
            flags = [*QUIET, "--test-third-party-cookie-phaseout"]
            browser, web = await asyncio.gather(
                playwright.chromium.launch(executable_path=chromium, args=flags),
                doors.start_web(port=port, doors=folder / "doors.toml"),
            )
            put = doors.client.classrooms.put
            await put("5b", name="Class 5b", teacher_ids=["t-1", "t-3"], student_ids=["s-1", "s-2"])
            await put("6a", name="Class 6a", teacher_ids=["t-2"], student_ids=["s-3"])
            yield SimpleNamespace(doors=doors, web=web, lms=lms, browser=browser)
            await browser.close()


@asynccontextmanager
async def new_browser(school, url, **options):
    async with await school.browser.new_context(**options) as context:
        context.set_default_timeout(PATIENCE_S * 1000)
        page = await context.new_page()
        await page.goto(url)
        yield page


async def token_in(page):
    await page.wait_for_url(re.compile(r"//127\.0\.0\.1:\d+/(class/[^#]*)?$"))
    return await page.evaluate("localStorage['gaia.token.teachers']")


async def first_message(socket, topic, **fields):
    name = f"{topic} {fields}"
    await socket.send(type="subscribe", id=name, topic=topic, **fields)
    return await socket.receive("snapshot", "error", name=name)


# --- OpenID Connect


async def test_a_teacher_signs_in_and_sees_only_own_classes_with_names(school):
    async with new_browser(school, school.web.origin) as page:
        await page.locator("a[href='/signin']").click()
        await log_in(page, "KIM@oak.example")
        await expect(page.get_by_text("Class 5b").first).to_be_visible()
        await expect(page.get_by_text("Class 6a")).to_have_count(0)
        token = await token_in(page)
        await page.set_viewport_size({"width": 390, "height": 800})
        await page.goto(f"{school.web.origin}/class/5b")
        await expect(page.locator(".seat a")).to_have_text(["Anastasia B.", "Anastasia C."])
    async with open_socket(school.web, token) as socket:
        welcome = await socket.receive("welcome")
        assert (welcome["teacher_id"], welcome["signed_in"]) == ("t-1", True)
        listed = await first_message(socket, "classrooms")
        assert [each["classroomId"] for each in listed["classrooms"]] == ["5b"]
        assert listed["names"]["t-1"]["name"] == "Kimiko Oakley"
        own = await first_message(socket, "classroom", classroom_id="5b")
        assert own["names"]["s-1"] == {"name": "Anastasia Bergmann", "short": "Anastasia B."}
        assert own["names"].keys() == {"t-1", "t-3", "s-1", "s-2"}
        assert own["seats"] is None
        assert not (await first_message(socket, "classroom", classroom_id="6a")).get("names")

        seats = {"type": "act", "id": "x", "do": "put_seats", "student_ids": ["s-2", "s-3", "s-1"]}
        await socket.send(**seats, classroom_id="5b", turned=True)
        saved = {"studentIds": ["s-2", "", "s-1"], "turned": True}
        assert (await socket.receive("done", "error", name="x"))["seats"] == saved
        await socket.send(**seats, classroom_id="6a")
        assert (await socket.receive("done", "error", name="x"))["code"] == "NOT_FOUND"
        async with open_socket(school.web, school.doors.operator_token) as other:
            assert (await first_message(other, "classroom", classroom_id="5b"))["seats"] == saved
            await other.send(type="act", id="out", do="sign_out")
            assert (await other.receive("done", "error"))["code"] == "PERMISSION_DENIED"

        await socket.send(type="act", id="out", do="sign_out")
        assert await socket.closed_with() == 4401
    async with open_socket(school.web, token) as socket:
        assert await socket.closed_with() == 4401


@pytest.mark.long
async def test_others_are_refused_with_a_sentence_and_may_try_another_account(school):
    async with new_browser(school, f"{school.web.origin}/signin") as page:
        for email, sentence in (
            ("<i>who</i>@elm.example", "No class has <i>who</i>@elm.example as a teacher."),
            ("ana@oak.example", "No class has ana@oak.example as a teacher."),
            ("unverified@oak.example", "e-mail address is not verified"),
        ):
            if "/signin/done" in page.url:
                await page.get_by_role("link", name="Try again").click()
            await log_in(page, email)
            await expect(page.get_by_text(sentence)).to_be_visible()
            assert email not in school.web.log()
        await check_access(page)


async def test_a_sign_in_with_another_nonce_or_from_another_browser_is_refused(school):
    started = await fetch(school.web, "/signin/start", method="GET")
    url, cookie = started.headers["Location"], started.headers["Set-Cookie"].partition(";")[0]
    async with new_browser(school, re.sub("nonce=", "nonce=0", url), locale="de") as page:
        await log_in(page, "kim@oak.example")
        await expect(page.get_by_text("in einem anderen Browser begonnen")).to_be_visible()
        done = page.url.removeprefix(school.web.origin)
    answer = await fetch(school.web, done, method="GET", headers={"Cookie": cookie})
    assert answer.status == 403
    assert b"could not confirm who you are" in answer.body
    assert b"wrong nonce" in answer.body


# --- LTI


def add_course(school, course):
    school.lms.courses[course] = [
        member("t", "Tamara Teach", "Instructor"),
        member("z", "Zacharias Zorn"),
        member("gone", "Gone", status="Inactive"),
        member("parent", "Parent", "Mentor"),
        member("auth0|y", "Yolanda Yu"),
    ]
    return f"{school.lms.origin}/course?id={course}&user="


async def begin(school, course, user):
    """Begins a launch as a browser would; returns what the LMS is asked, and the cookie."""
    query = school.lms.login_query(course, user).encode()
    answer = await fetch(school.web, "/lti/login", query, headers=FORM)
    text = answer.body.decode()
    asked = {
        name: html.unescape(value)
        for name, value in re.findall(r'name="(\w+)" value="(.*?)"', text)
    }
    return asked, answer.headers["Set-Cookie"].partition(";")[0]


async def launch(school, asked, cookie, headers=(), more=(), **changes):
    form = {
        "state": asked["state"],
        "id_token": school.lms.id_token(asked, **changes),
        **dict(more),
    }
    sent = {**FORM, "Cookie": cookie, **dict(headers)}
    return await fetch(school.web, "/lti/launch", urlencode(form).encode(), headers=sent)


async def roster_of(school, course):
    return (await school.doors.client.classrooms.get(f"lms:{course}")).classroom


async def test_teacher_and_student_launch_in_a_frame_and_the_alert_has_the_name(school):
    course = add_course(school, "c1")
    async with (
        new_browser(school, course + "t") as teacher,
        new_browser(school, course + "z") as student,
    ):
        frame = teacher.frame_locator("iframe")
        await expect(frame.get_by_role("heading")).to_have_text("Fractions <b>5b</b>")
        blocked = (
            "() => { document.cookie = 'a=1; SameSite=None; Secure'; return !document.cookie }"
        )
        assert await teacher.frames[1].evaluate(blocked)
        async with teacher.context.expect_page() as opened:
            await frame.get_by_role("link", name="Open the board").click()
        board = await opened.value
        for _ in range(5):
            await student.frame_locator("iframe").get_by_role("button", name="Wrong").click()
        async with open_socket(school.web, await token_in(board)) as socket:
            names = (await first_message(socket, "classroom", classroom_id="lms:c1"))["names"]
        assert sorted(each["short"] for each in names.values()) == [
            "Tamara Teach",
            "Yolanda",
            "Zacharias",
        ]
        await expect(board.locator(".seat mark")).to_have_text("Zacharias")


@pytest.mark.long
async def test_a_frame_without_cookie_and_storage_offers_a_tab_where_the_storage_is_enough(school):
    async def go_on_without_cookies(shown):
        await expect(shown.get_by_role("button", name="Go on")).to_be_visible()
        await page.context.clear_cookies()
        await shown.get_by_role("button", name="Go on").click()

    # While third-party cookies are blocked, Chromium gives a frame no storage.
    async with new_browser(school, add_course(school, "waiting") + "z") as page:
        frame = page.frame_locator("iframe")
        await go_on_without_cookies(frame)
        async with page.context.expect_page() as opened:
            await frame.get_by_role("button", name="Open in a new tab").click()
        tab = await opened.value
        await go_on_without_cookies(tab)
        await expect(tab.get_by_role("button", name="Wrong")).to_be_visible()


@pytest.mark.parametrize("user", ["t", "z"])
async def test_a_replayed_launch_fails(school, user):
    add_course(school, "c3")
    begun = await begin(school, "c3", user)
    assert (await launch(school, *begun)).status in (200, 303)
    again = await launch(school, *begun)
    assert again.status == 403
    assert b"was used already" in again.body


async def test_another_site_cannot_finish_its_launch_in_this_browser(school):
    add_course(school, "c4")
    asked, cookie = await begin(school, "c4", "z")
    more = {"proof": cookie.partition("=")[2], "asked": "1"}
    for origin, status in ((school.lms.origin, 403), ("null", 403), (school.web.origin, 303)):
        assert (await launch(school, asked, "", {"Origin": origin}, more)).status == status


async def test_a_launch_with_a_wrong_claim_is_refused_and_changes_nothing(school):
    add_course(school, "c5")
    of_school = "http://purl.imsglobal.org/vocab/lis/v2/institution/person#Instructor"
    for changes, why in (
        ({"key": RSAKey.generate_key(2048)}, "no valid signature"),
        ({"iss": "https://elm.example"}, "wrong issuer"),
        ({"aud": "other"}, "wrong audience"),
        ({"aud": ["tool", "other"]}, "wrong audience"),
        ({"aud": ["tool", "other"], "azp": "other"}, "wrong audience"),
        ({"nonce": "other"}, "wrong nonce"),
        ({"exp": 1_000}, "wrong time"),
        ({"exp": None}, "wrong time"),
        ({"sub": ""}, "wrong subject"),
        ({"deployment_id": "2"}, "unknown deployment_id"),
        ({"version": "1.1"}, "unknown version"),
        ({"message_type": "LtiDeepLinkingRequest"}, "unknown message_type"),
        ({"context": None}, "from no course"),
        ({"roles": [of_school]}, "Only teachers and students"),
        ({"custom": {"activity": "https://elm.example"}}, "leads to no activity"),
    ):
        answer = await launch(school, *await begin(school, "c5", "z"), **changes)
        assert (answer.status, why in answer.body.decode()) == (403, True), changes
    assert "lms:c5" not in [
        each.classroom_id async for each in school.doors.client.classrooms.list()
    ]


async def test_the_roster_follows_the_course_and_stays_if_a_page_of_it_fails(school):
    add_course(school, "c6")
    members = school.lms.courses["c6"]
    members.append(member("aide", "Aide", "Instructor"))
    for user in ("aide", "t"):
        await launch(school, *await begin(school, "c6", user))
    whole = await roster_of(school, "c6")
    assert (whole.teacher_ids, len(whole.student_ids)) == (["lms:aide", "lms:t"], 2)
    del members[-2:]
    school.lms.serves_pages = 1
    assert b"could not be read" in (await launch(school, *await begin(school, "c6", "t"))).body
    assert await roster_of(school, "c6") == whole
    school.lms.serves_pages = 99
    in_tab = await launch(school, *await begin(school, "c6", "t"), {"Sec-Fetch-Dest": "document"})
    assert in_tab.headers["Location"].startswith("/class/lms%3Ac6#gaia_")
    left = await roster_of(school, "c6")
    assert (left.teacher_ids, left.student_ids) == (["lms:t"], ["lms:z"])


async def test_an_xapi_activity_gets_a_pass_for_its_own_metrics_only(school):
    add_course(school, "c7")
    answer = await launch(school, *await begin(school, "c7", "z"), custom={"activity": "quiz"})
    given = dict(parse_qsl(urlsplit(answer.headers["Location"]).query))
    assert (given["a"], given["endpoint"]) == ("1", f"{school.web.origin}/xapi/")
    assert json.loads(given["actor"])["account"]["name"] == "lms:z"
    auth = {"Authorization": given["auth"]}
    sent = await fetch(school.web, PUBLISH, batch(), headers=auth)
    assert sent.json["results"][0]["status"] == "BATCH_STATUS_ACCEPTED"
    statement = {
        "actor": json.loads(given["actor"]),
        "verb": {"id": "http://adlnet.gov/expapi/verbs/answered"},
        "object": {"id": "https://oak.example/quiz/1"},
        "result": {"success": False},
    }
    assert (await fetch(school.web, "/xapi/statements", statement, headers=auth)).status == 200
    other = await fetch(school.web, PUBLISH, batch(2, studentId="s-1"), headers=auth)
    assert other.refusal == (403, "NOT_YOUR_PASS")
    for path in ("/api/gaia.access.v1.AccessService/SignIn", "/passes"):
        assert (await fetch(school.web, path, {}, headers=auth)).refusal == (403, "ROLE")


async def test_no_name_is_in_a_file_of_a_peer_or_in_a_log(school):
    add_course(school, "c8")
    await launch(school, *await begin(school, "c8", "t"))
    root = Path(school.doors.cluster.credentials).parent
    data = b"".join(each.read_bytes() for each in root.rglob("*") if each.is_file())
    assert b"lms:c8" in data
    assert not NAMES.search(data + school.web.log().encode())

"""Registrations and launches of strict stand-ins for Moodle and Canvas, on a secure cluster."""

import asyncio
import html
import json
import re
import subprocess
import time
from functools import partial
from pathlib import Path
from urllib.parse import parse_qsl, urlencode, urlsplit

import pytest
import pytest_asyncio
from gaia.access.v1 import access_pb2
from gaia.answer.v1.answer_pb2 import Question
from joserfc import jws
from joserfc.jwk import RSAKey
from playwright.async_api import expect

from gaia_grpc.client import Client
from gaia_grpc.rosters.plan import Policy
from gaia_grpc.rosters.reader import read_export
from gaia_grpc.rosters.writer import preview
from gaia_grpc.testing import free_ports
from tests.state.answers.sets import NUMBER, OPEN
from tests.support.doors import PUBLISH, batch, fetch
from tests.support.forked_commands import gaia_program
from tests.support.local_cluster import until
from tests.support.patience import PATIENCE_S
from tests.web.browser import check_access
from tests.web.signin.lms import MEMBERS, Person, running_lms
from tests.web.signin.school import first_message, light_browser, new_browser, open_school, token_in
from tests.web.support import open_socket

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

NAMES = re.compile(rb"Zacharias|Yolanda|Tamara")
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
IN_TAB = {"Sec-Fetch-Dest": "document"}


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    """`lms` is in the doors' file. `moodle` and `canvas` have not registered yet."""
    file = tmp_path_factory.mktemp("doors") / "doors.toml"
    port, *others = free_ports(4)
    origin = f"http://127.0.0.1:{port}"
    with (
        running_lms(others[0], "other") as lms,
        running_lms(others[1], "moodle") as moodle,
        running_lms(others[2], "canvas") as canvas,
    ):
        table = lms.enter_by_hand("lms", origin)
        file.write_text(f'public_url = "{origin}"\n{table}\n[lti.apart]\nseparate_groups = true')
        async with open_school(file, port, with_frames=True) as school:
            school.lms, school.moodle, school.canvas = lms, moodle, canvas
            yield school


def add_course(lms, course, **more):
    lms.links[course] = {"custom": {"activity": "fractions"}} if lms.product == "other" else {}
    people = lms.courses[course] = {
        "t": Person("Tamara Teach", "teacher"),
        "z": Person("Zacharias Zorn", groups="1"),
        "gone": Person("Gone", status="Inactive"),
        "parent": Person("Parent", "parent"),
        "y": Person("Yolanda Yu", groups="2"),
        **more,
    }
    return people


async def gaia_lms(school, *words):
    """Runs `gaia lms`, and returns what it has printed."""
    options = ["--credentials", school.doors.cluster.credentials]
    options += ["--pages", school.web.origin] if words[0] == "add" else []
    command = [gaia_program(), "lms", *words, *options]
    run = partial(subprocess.run, capture_output=True, text=True, timeout=PATIENCE_S, check=False)
    done = await asyncio.to_thread(run, command)
    return done.stdout.strip() if done.returncode == 0 else done.stderr


async def register(school, lms, address):
    path = lms.registration_url(address).removeprefix(school.web.origin)
    answer = await fetch(school.web, path, method="GET")
    lms.is_active = lms.tool is not None
    return answer.body.decode()


def fields_in(answer):
    found = re.findall(r'name="(\w+)" value="(.*?)"', answer.body.decode())
    return {name: html.unescape(value) for name, value in found}


async def post(web, path, fields, headers=()):
    return await fetch(web, path, urlencode(fields).encode(), headers=FORM | dict(headers))


async def begin(web, lms, *who, headers=(), **changes):
    """Begins a launch as a browser would; returns what the LMS posts, and the cookie."""
    answer = await post(web, "/lti/login", lms.login(*who), headers)
    assert answer.status == 200, answer.body
    asked = fields_in(answer)
    posted = {"state": asked["state"], "id_token": lms.id_token(asked, **changes)}
    return posted, {"Cookie": answer.headers["Set-Cookie"].partition(";")[0]}


async def launch(web, lms, *who, headers=(), **changes):
    posted, cookie = await begin(web, lms, *who, headers=headers, **changes)
    return await post(web, "/lti/launch", posted, cookie | dict(headers))


async def press_open_board(web, page):
    """Returns the token."""
    return (await post(web, "/lti/board", fields_in(page))).headers["Location"].partition("#")[2]


async def rosters(school):
    return {each.classroom_id: each async for each in school.doors.client.classrooms.list()}


async def members_of(school, classroom_id):
    """Returns the LMS's ids of the teachers and of the students."""
    found = (await rosters(school))[classroom_id]
    return tuple(
        " ".join(each.partition(":")[2] for each in ids)
        for ids in (found.teacher_ids, found.student_ids)
    )


async def names_on_board(school, token, classroom_id):
    async with open_socket(school.web, token) as socket:
        names = (await first_message(socket, "classroom", classroom_id=classroom_id))["names"]
    return sorted(each["short"] for each in names.values())


async def framers_of(web, path):
    policy = (await fetch(web, path, method="GET")).headers["Content-Security-Policy"]
    return policy.partition("frame-ancestors ")[2].split()


# --- in Chromium


async def press(frame, name):
    """By the keyboard: Chromium drops a click at another site's frame that it has not drawn yet."""
    await frame.get_by_role("button", name=name).press("Enter")


async def test_from_one_address_to_a_board_with_exactly_the_two_students(school):
    moodle = school.moodle
    more = {"aide": Person("Ada Aide", "assistant"), "test": Person("Test Student", "test student")}
    add_course(moodle, "5b", boss=Person("Boss", "manager"), **more)
    admin = f"{moodle.origin}/admin?address={await gaia_lms(school, 'add', 'moodle')}"
    async with light_browser(school, admin) as page:
        frame = page.frame_locator("iframe")
        await expect(page.get_by_text("Pending")).to_be_visible()
        moodle.is_active = True
        await page.reload()
        await expect(frame.get_by_text("This address was used already")).to_be_visible()

        await page.goto(moodle.page("5b", "t", "choose"))
        await press(frame, "GAIA’s own questions")
        await expect(frame.get_by_text("Saved: GAIA’s own questions")).to_be_visible()

        async def visit(user_id, action="launch"):
            """Returns where the launch leads the frame."""
            async with page.expect_response(
                lambda each: each.url.endswith("/lti/launch") and each.status == 303
            ) as sent:
                await page.goto(moodle.page("5b", user_id, action))
            return (await sent.value).headers["location"]

        async def preview_as_each():
            for who in (("t", "switch role"), ("boss", "switch role"), ("test",)):
                assert (await visit(*who)).startswith("/join#gaia_preview=")

        await preview_as_each()
        await expect(frame.get_by_text("An example of what students see")).to_be_visible()
        assert "moodle:5b" not in await rosters(school)
        boards = []
        for user_id in ("aide", "t"):
            await page.goto(moodle.page("5b", user_id))
            async with page.context.expect_page() as opened:
                await press(frame, "Open the board")
            boards.append(await opened.value)
            await token_in(boards[-1])
        blocked = "() => (document.cookie = 'a=1; SameSite=None; Secure') && !document.cookie"
        assert await page.frames[1].evaluate(blocked)
        link = frame.get_by_role("link", name="Preview as a student")
        await expect(link).to_have_attribute("href", re.compile("^/join#gaia_preview="))
        made = await school.doors.client.sets.put(
            "moodle:5b", "Lengths", [Question(**NUMBER)], state=OPEN
        )
        await preview_as_each()
        await expect(frame.get_by_text("A preview of your open sets")).to_be_visible()
        await frame.get_by_label("Your answer").fill("0.75")
        await press(frame, "Hand in")
        await expect(frame.locator(".card")).to_contain_text("0.75")
        assert not [each async for each in school.doors.client.answers.list("moodle:5b")]
        for user_id in ("z", "y"):
            assert (await visit(user_id)).startswith("/join#gaia_pass=gaiap.")
            await expect(frame.get_by_text("How long?")).to_be_visible()
            await expect(frame.get_by_text("Fractions <b>5b</b>")).to_be_visible()

        assert await members_of(school, "moodle:5b") == ("aide t", "y z")
        # Yolanda's page is still open. Zacharias left his, which the board may not know yet.
        seats = [re.compile("^Yolanda, 0 right and 0 wrong"), re.compile("^Zacharias(,|$)")]
        for board in boards:
            await expect(board.locator(".seat a")).to_have_text(seats)
        await boards[0].goto(f"{school.web.origin}/sets/moodle:5b/{made.set_id}")
        await expect(boards[0].locator("tbody th")).to_have_text(["Yolanda", "Zacharias"])


async def test_an_activity_in_a_frame_without_cookie_and_storage_alerts_the_board(school):
    add_course(school.lms, "c1")
    async with new_browser(school, school.lms.page("c1", "t")) as page:
        frame = page.frame_locator("iframe")
        await expect(frame.get_by_role("heading")).to_have_text("Fractions <b>5b</b>")
        async with page.context.expect_page() as opened:
            await press(frame, "Open the board")

        async def without_cookies(route):
            await page.context.clear_cookies()
            await route.continue_()

        # While third-party cookies are blocked, Chromium gives a frame no storage either.
        await page.route("**/auth?*", without_cookies)
        await page.goto(school.lms.page("c1", "z"))
        for _ in range(5):
            await press(frame, "Wrong")
        assert await page.frames[1].evaluate("window.name") == "tool frame"
        await expect((await opened.value).locator(".seat mark")).to_have_text("Zacharias")


async def test_the_pages_of_a_launch_are_accessible_and_name_the_way_to_the_board(school):
    add_course(school.lms, "c2", boss=Person("Boss", "manager"))
    async with light_browser(school, school.web.origin) as page:
        await expect(page.get_by_role("heading")).to_have_text("Open it from your course")
        for who, text in ((("t", "choose"), "<i>Halves</i>"), (("boss",), "Open the board")):
            login = urlencode(school.lms.login("c2", *who))
            await page.goto(f"{school.web.origin}/lti/login?{login}")
            await expect(page.get_by_role("button", name=text)).to_be_visible()
            await check_access(page)


# --- checks of a launch


@pytest.mark.parametrize("user", ["t", "z"])
async def test_a_replayed_launch_fails(school, user):
    add_course(school.lms, f"c3{user}")
    begun = await begin(school.web, school.lms, f"c3{user}", user)
    assert (await post(school.web, "/lti/launch", *begun)).status in (200, 303)
    again = await post(school.web, "/lti/launch", *begun)
    assert again.status == 403
    assert b"was used already" in again.body


async def test_another_site_cannot_finish_its_launch_in_this_browser(school):
    add_course(school.lms, "c4")
    posted, cookie = await begin(school.web, school.lms, "c4", "z")
    posted |= {"proof": cookie["Cookie"].partition("=")[2], "asked": "1"}
    for origin, status in ((school.lms.origin, 403), ("null", 403), (school.web.origin, 303)):
        assert (await post(school.web, "/lti/launch", posted, {"Origin": origin})).status == status
    assert (await post(school.web, "/lti/board", {"ticket": posted["state"]})).status == 403
    assert (await fetch(school.web, "/lti/preview", {}, posted["state"])).status == 404


async def test_a_launch_with_a_wrong_claim_is_refused_and_changes_nothing(school):
    add_course(school.lms, "c5")
    of_school = "http://purl.imsglobal.org/vocab/lis/v2/institution/person#Instructor"
    own = school.lms.client_id
    for changes, why in (
        ({"key": RSAKey.generate_key(2048)}, "no valid signature"),
        ({"iss": "https://elm.example"}, "wrong issuer"),
        ({"aud": "other"}, "wrong audience"),
        ({"aud": [own, "other"]}, "wrong audience"),
        ({"aud": [own, "other"], "azp": "other"}, "wrong audience"),
        ({"nonce": "other"}, "wrong nonce"),
        ({"exp": 1_000}, "wrong time"),
        ({"exp": None}, "wrong time"),
        ({"sub": ""}, "wrong subject"),
        ({"deployment_id": "2"}, "unknown deployment_id"),
        ({"version": "1.1"}, "unknown version"),
        ({"message_type": "LtiSubmissionReviewRequest"}, "unknown message_type"),
        ({"message_type": "LtiDeepLinkingRequest"}, "no deep_link_return_url"),
        ({"context": None}, "from no course"),
        ({"roles": [of_school]}, "Only teachers and students"),
        ({"custom": {"activity": "https://elm.example"}}, "leads to no activity"),
        ({"custom": {}}, "must be: gaia, fractions, quiz"),
    ):
        answer = await launch(school.web, school.lms, "c5", "z", **changes)
        assert (answer.status, why in answer.body.decode()) == (403, True), changes
    assert "lms:c5" not in await rosters(school)


async def test_a_login_of_a_second_tool_of_a_known_lms_names_the_cure(school):
    for issuer, has_cure in ((school.lms.issuer, True), ("https://elm.example", False)):
        answer = await post(school.web, "/lti/login", {"iss": issuer, "client_id": "other"})
        assert (answer.status, b"update the old tool" in answer.body) == (403, has_cure)


async def test_a_launch_from_the_future_works_and_the_log_names_the_clocks(school):
    add_course(school.lms, "c14")
    assert "clocks_differ" not in school.web.log()
    assert (await launch(school.web, school.lms, "c14", "z", iat=4e9, exp=4e9)).status == 303
    assert f"{school.lms.issuer} is ahead" in school.web.log()


# --- roles


async def test_the_roster_follows_the_course_and_stays_if_a_page_of_it_fails(school):
    web, lms = school.web, school.lms
    people = add_course(lms, "c6", aide=Person("Aide", "teacher"))
    people["auth0|x"] = Person("Xenia")
    for user in ("aide", "t"):
        await launch(web, lms, "c6", user)
    whole = (await rosters(school))["lms:c6"]
    assert (whole.teacher_ids, len(whole.student_ids)) == (["lms:aide", "lms:t"], 3)
    del people["aide"], people["auth0|x"]
    lms.serves_pages = 1
    assert b"could not be read" in (await launch(web, lms, "c6", "t")).body
    switched = await launch(web, lms, "c6", "t", "switch role")
    assert switched.headers["Location"] == f"{lms.origin}/activity"
    assert (await rosters(school))["lms:c6"] == whole
    lms.serves_pages = 99
    await launch(web, lms, "c6", "t")
    assert await members_of(school, "lms:c6") == ("t", "y z")


async def test_nobody_is_removed_whose_entry_in_the_list_cannot_be_read(school):
    web, lms = school.web, school.lms
    people = add_course(lms, "odd", odd=Person("Odd", "teacher"), left=Person("Left"))
    add_course(lms, "even", odd=Person("Odd", "teacher"))
    await launch(web, lms, "odd", "odd")
    people["odd"].status = people["z"].status = "Enrolled"
    del people["left"]
    await launch(web, lms, "odd", "t")
    await press_open_board(web, await launch(web, lms, "even", "odd"))
    assert await members_of(school, "lms:odd") == ("odd t", "y z")
    assert b"could not be read" in (await launch(web, lms, "odd", "odd")).body
    for each in people.values():
        each.status = "Enrolled"
    page = await launch(web, lms, "odd", "t")
    await press_open_board(web, page)
    assert b"could not be read" in page.body
    assert await members_of(school, "lms:odd") == ("odd t", "y z")


async def test_a_teacher_launches_courses_that_belong_to_two_schools(school):
    for name in ("oak", "elm"):
        add_course(school.lms, name)
        await school.doors.client.schools.put(name)
        async with Client.connect(
            credentials=school.doors.cluster.credentials, school=name
        ) as client:
            await client.classrooms.put(f"lms:{name}")
        await launch(school.web, school.lms, name, "t")
        assert await members_of(school, f"lms:{name}") == ("t", "y z")


async def test_a_teacher_becomes_a_student_only_if_her_launch_and_the_list_agree(school):
    people = add_course(school.lms, "c9", aide=Person("Aide", "assistant"))
    for user, expected in (("t", ("t", "aide y z")), ("aide", ("aide t", "y z"))):
        await launch(school.web, school.lms, "c9", user)
        assert await members_of(school, "lms:c9") == expected
    people["aide"].kind = "student"
    assert "#gaia_pass=" in (await launch(school.web, school.lms, "c9", "aide")).headers["Location"]
    assert await members_of(school, "lms:c9") == ("t", "aide y z")


async def test_looking_at_a_page_ends_no_token_and_makes_no_manager_a_teacher(school):
    web, lms = school.web, school.lms
    add_course(lms, "c10", boss=Person("Boss", "manager"))
    page = await launch(web, lms, "c10", "boss", headers=IN_TAB)
    assert b"not enrolled" in page.body
    assert "lms:c10" not in await rosters(school)
    token = await press_open_board(web, page)
    assert await members_of(school, "lms:c10") == ("boss", "y z")
    for _ in range(5):
        await launch(web, lms, "c10", "boss")
    lms.courses["c10"]["boss"].kind = "teacher"
    first = await launch(web, lms, "c10", "boss", headers=IN_TAB)
    assert first.headers["Location"].startswith("/class/lms%3Ac10#gaia_")
    kept = "; ".join(each.partition(";")[0] for each in first.headers.get_all("Set-Cookie"))
    for _ in range(5):  # the LMS may open a window by itself
        posted, cookie = await begin(web, lms, "c10", "boss", headers=IN_TAB)
        cookies = {"Cookie": f"{kept}; {cookie['Cookie']}"}
        assert b"Preview as" in (await post(web, "/lti/launch", posted, IN_TAB | cookies)).body
    assert await names_on_board(school, token, "lms:c10") == ["Boss", "Yolanda", "Zacharias"]


async def test_the_log_says_that_the_lms_must_reach_the_keys(school, monkeypatch):
    add_course(school.lms, "c11")
    monkeypatch.setattr(school.lms, "may_fetch_keys", False)
    await launch(school.web, school.lms, "c11", "t")
    assert re.search("localhost/token answered 404 .* can fetch /lti/keys", school.web.log())


# --- registration and groups


async def test_canvas_registers_and_its_section_limits_a_teacher(school):
    web, canvas = school.web, school.canvas
    address = await gaia_lms(school, "add", "canvas")
    assert "used already" in await register(school, canvas, address + "x")
    unused = await fetch(web, address.removeprefix(web.origin), method="GET")
    assert b"still unused" in unused.body
    assert (canvas.requests, canvas.origin in await framers_of(web, "/join")) == ([], False)
    assert "GAIA is registered" in await register(school, canvas, address)
    assert {canvas.origin, school.lms.origin} <= {*await framers_of(web, "/join")}
    assert await framers_of(web, "/") == ["'none'"]

    people = add_course(canvas, "c", aide=Person("Aide", "teacher", "1,3", own_groups=True))
    people["t"].groups = "1"
    page = await launch(web, canvas, "c", "aide")
    assert b"only the students of your own groups" in page.body
    for user in ("z", "y"):
        await launch(web, canvas, "c", user)
    await launch(web, canvas, "c", "aide", "switch role")
    tokens = [await press_open_board(web, at) for at in (page, await launch(web, canvas, "c", "t"))]
    assert [await names_on_board(school, each, "canvas:c") for each in tokens] == [
        ["Aide", "Tamara Teach", "Zacharias"],
        ["Aide", "Tamara Teach", "Yolanda", "Zacharias"],
    ]
    canvas.courses["d"] = {"aide": Person("Aide", "teacher", own_groups=True)}
    assert b"only the students of your own groups" in (await launch(web, canvas, "d", "aide")).body
    people["aide"].own_groups = False
    await launch(web, canvas, "c", "aide")
    assert not (await rosters(school))["canvas:c"].limited_teacher_ids

    elsewhere = {"Sec-Fetch-Dest": "iframe", "Referer": "https://learn.oak.example/courses/1"}
    shown = (await launch(web, canvas, "c", "z", headers=elsewhere)).body.decode()
    assert 'href="/join#gaia_pass=' in shown
    assert 'origins = ["https://learn.oak.example"] to [lti.canvas]' in html.unescape(shown)


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def hosted(school):
    """A Canvas that has registered as `hosted`."""
    with running_lms(*free_ports(1), "canvas") as canvas:
        address = await gaia_lms(school, "add", "hosted")
        assert "is registered" in await register(school, canvas, address)
        yield canvas


async def test_a_refused_registration_shows_the_reason_and_a_foreign_issuer_is_refused(school):
    address = await gaia_lms(school, "add", "refusing")
    with running_lms(*free_ports(1), "canvas") as canvas:
        for status, body, shown in (
            (422, {"errors": ["no <uri>"]}, "422 no &lt;uri&gt;"),
            (422, {"errors": [{"field": "scope", "message": "unknown"}]}, "scope: unknown"),
            (401, {"errorMessage": "not for\nkim@oak.example"}, "401 not for …<"),
            (400, {"error": "invalid", "error_description": "x" * 9_000}, f": {'x' * 291}<"),
        ):
            canvas.refusals["/register"] = status, body
            page = await register(school, canvas, address)
            assert shown in page
            assert "The LMS has refused" in page
        path = canvas.registration_url(address).removeprefix(school.web.origin)
        canvas.refusals["/register"] = 401, {"errorMessage": f"bad {path.rpartition('=')[2]}"}
        assert "401 bad …<" in (await fetch(school.web, path, method="GET")).body.decode()
        canvas.refusals = {}
        for canvas.issuer in ("https://canvas.invalid", school.lms.origin, "canvas"):
            assert f"is not at {canvas.origin}" in await register(school, canvas, address)
        assert canvas.tool is None


async def test_the_reasons_of_canvas_for_a_token_and_a_launch_are_told(school, hosted, monkeypatch):
    add_course(hosted, "late")
    monkeypatch.setattr(hosted, "ahead_s", 120)
    await launch(school.web, hosted, "late", "t")
    [line] = [each for each in school.web.log().splitlines() if "hosted:late" in each]
    assert ("the token has expired" in line, "/lti/keys" in line) == (True, False)
    asked = fields_in(await post(school.web, "/lti/login", hosted.login("late", "t")))
    hosted.authorize(asked)
    page = (await post(school.web, "/lti/launch", hosted.authorize(asked))).body
    assert re.search(b"Open it again.*used or too old", page)


async def test_an_activity_is_signed_at_the_press(school, hosted):
    add_course(hosted, "slow")
    choice = fields_in(await launch(school.web, hosted, "slow", "t", "choose"))
    shown_s = int(time.time())
    await until(lambda: int(time.time()) > shown_s)
    signed = fields_in(await post(school.web, "/lti/choose", choice))["JWT"]
    assert json.loads(jws.extract_compact(signed.encode()).payload)["iat"] > shown_s - 5
    assert "Saved" in await asyncio.to_thread(hosted.keep_link, "slow", signed)
    ticket = fields_in(await launch(school.web, hosted, "slow", "t"))["ticket"]
    assert (await post(school.web, "/lti/choose", {"choice": ticket})).status == 403


@pytest.mark.parametrize(
    ("product", "opened", "in_doubt"),
    [("canvas", ["assists"], []), ("moodle", [], ["assists", "learns"]), ("other", [], [])],
)
async def test_a_token_opens_only_the_courses_that_confirm_her(
    school, hosted, monkeypatch, product, opened, in_doubt
):
    """Only the stand-in for Canvas lists an assistant as one."""
    name, lms, pages = *(("hosted", hosted) if product == "canvas" else ("lms", school.lms)), {}
    monkeypatch.setattr(lms, "product", product)
    for course in ("stays", "assists", "left", "inactive", "learns", "unreadable"):
        add_course(lms, course, mover=Person("Mover", "teacher"))
        pages[course] = await launch(school.web, lms, course, "mover")
    del lms.courses["left"]["mover"], lms.courses["unreadable"]
    lms.courses["inactive"]["mover"].status = "Inactive"
    lms.courses["assists"]["mover"].kind = "assistant"
    lms.courses["learns"]["mover"].kind = "student"
    token = await press_open_board(school.web, pages["left"])  # her page was still open
    async with open_socket(school.web, token) as socket:
        listed = (await first_message(socket, "classrooms"))["classrooms"]
    kept = sorted(each["classroomId"].partition(":")[2] for each in listed)
    assert kept == [*opened, "stays"]
    hers = [key for key, at in (await rosters(school)).items() if f"{name}:mover" in at.teacher_ids]
    assert sorted(each.partition(":")[2] for each in hers) == sorted(
        {*kept, *in_doubt, "unreadable"}
    )


async def test_a_server_that_the_lms_has_left_gets_no_access_token(school, hosted):
    for course in ("before", "after"):
        add_course(school.lms, course, stayer=Person("Stayer", "teacher"))
    old = {MEMBERS: {"context_memberships_url": f"{hosted.origin}/members?course=before&at=0"}}
    await launch(school.web, school.lms, "before", "stayer", **old)
    hosted.requests.clear()
    await press_open_board(school.web, await launch(school.web, school.lms, "after", "stayer"))
    assert hosted.requests == []
    assert (await members_of(school, "lms:before"))[0] == "stayer"


async def test_a_registration_holds_at_a_later_web_process_until_it_is_removed(school):
    with running_lms(*free_ports(1)) as moodle, running_lms(*free_ports(1)) as other:
        await register(school, moodle, await gaia_lms(school, "add", "apart"))
        again = await gaia_lms(school, "add", "apart")
        assert f"is the name of the LMS {moodle.issuer}" in await register(school, other, again)
        assert "would win" in await register(
            school, other, await gaia_lms(school, "add", "lms", "--same-people")
        )
        assert other.tool is None
        assert re.search(f"apart +{moodle.issuer} +client-", await gaia_lms(school, "list"))

        web = await school.doors.start_web(doors=school.file)
        people = add_course(moodle, "c", aide=Person("Aide", "assistant", "2"))
        people["t"].groups = "1"
        pages = [await launch(web, moodle, "c", user) for user in ("aide", "t")]
        # The table of this name has separate_groups.
        assert (await rosters(school))["apart:c"].limited_teacher_ids == ["apart:aide"]
        people["aide"].groups = ""
        for user, limited in (("aide", []), ("z", ["apart:aide"])):
            await launch(web, moodle, "c", user)
            assert (await rosters(school))["apart:c"].limited_teacher_ids == limited
        assert (
            b"unknown deployment_id"
            in (await launch(web, moodle, "c", "t", deployment_id="2")).body
        )

        await gaia_lms(school, "remove", "apart")
        async with asyncio.timeout(PATIENCE_S):
            while (await post(web, "/lti/login", moodle.login("c", "t"))).status == 200:
                pass
        assert (await post(web, "/lti/board", fields_in(pages[1]))).status == 403
        assert moodle.origin not in await framers_of(web, "/join")
        again = await gaia_lms(school, "add", "apart")
        assert f"is the name of the LMS {moodle.issuer}" in await register(school, other, again)
        assert other.tool is None
        await register(school, moodle, again)
        assert re.search(f"apart +{moodle.issuer} +client-", await gaia_lms(school, "list"))

    request = access_pb2.ListAuditEventsRequest(target="lms:apart")
    log = access_pb2.ListAuditEventsResponse()
    async with asyncio.timeout(PATIENCE_S):
        while len(log.events) < 6:  # the newest may be missing for a second
            log = await school.doors.client.call(lambda peer: peer.access.ListAuditEvents, request)
    assert [each.method.rpartition("/")[2] for each in log.events] == [
        "InviteLms",
        "RegisterLms",
        "InviteLms",
        "DeleteLms",
        "InviteLms",
        "RegisterLms",
    ]


async def test_the_command_gives_no_door_a_prefix_that_may_not_be_meant_for_it(school):
    await school.doors.client.classrooms.put("elm:5b", teacher_ids=["elm:kim"])
    assert "classrooms whose ids begin with elm:" in await gaia_lms(school, "add", "elm")
    assert "must not be own" in await gaia_lms(school, "add", "own")
    await school.doors.add("narrow", access_pb2.ROLE_DOOR, id_prefixes=["x:"], lms_only=True)
    assert "choose with --door: narrow, web" in await gaia_lms(school, "add", "new")
    address = await gaia_lms(school, "add", "new", "--door", "narrow")
    assert "needs a door with --prefix new:" in await register(school, school.lms, address)
    request = access_pb2.DeletePrincipalRequest(principal_id="narrow")
    gone = await school.doors.client.call(lambda peer: peer.access.DeletePrincipal, request)
    assert (gone.principal.id_prefixes, gone.principal.lms_only) == (["new:", "x:"], True)


async def test_the_import_at_the_end_of_a_year_spares_the_courses(school, tmp_path):
    add_course(school.lms, "c13")
    await launch(school.web, school.lms, "c13", "t")
    await school.doors.client.schools.put("ash")

    async def planned(classroom_id):
        (tmp_path / "classes.csv").write_text(f"sourcedId,title\n{classroom_id},A")
        enrolled = f"classSourcedId,userSourcedId,role\n{classroom_id},kim,teacher"
        (tmp_path / "enrollments.csv").write_text(enrolled)
        export = read_export(tmp_path, 0)
        plan = await preview(ash, "ash", export, Policy(delete_missing=True))
        deleted = {each.after.classroom_id for each in plan.changes if each.after.delete}
        return deleted & {"old", "lms:c13"}, "courses of an LMS stay" in str(plan.notes)

    credentials = school.doors.cluster.credentials
    async with Client.connect(credentials=credentials, school="ash") as ash:
        for each in ("old", "lms:c13"):
            await ash.classrooms.put(each, teacher_ids=["kim"], same_people=True)
        assert await planned("6a") == ({"old"}, True)
        assert (await planned("lms:6a"))[0] == {"old", "lms:c13"}  # these files know such ids


# --- activities


async def test_a_link_of_another_lms_than_moodle_has_its_activity_in_its_address_too(school):
    add_course(school.lms, "c12")
    chosen = fields_in(await launch(school.web, school.lms, "c12", "t", "choose"))  # the last one
    chosen = fields_in(await post(school.web, "/lti/choose", chosen))
    await asyncio.to_thread(school.lms.keep_link, "c12", chosen["JWT"])
    del school.lms.links["c12"]["custom"]
    answer = await launch(school.web, school.lms, "c12", "z")
    assert answer.headers["Location"].startswith(f"{school.lms.origin}/quiz?")


async def test_an_xapi_activity_gets_a_pass_for_its_own_metrics_only(school):
    add_course(school.lms, "c7")
    answer = await launch(school.web, school.lms, "c7", "z", custom={"activity": "quiz"})
    given = dict(parse_qsl(urlsplit(answer.headers["Location"]).query))
    assert (given["a"], given["endpoint"]) == ("1", f"{school.web.origin}/xapi/")
    assert given["activity_id"].endswith("?a=1")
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
    add_course(school.lms, "c8")
    await launch(school.web, school.lms, "c8", "t")
    root = Path(school.doors.cluster.credentials).parent
    data = b"".join(each.read_bytes() for each in root.rglob("*") if each.is_file())
    assert b"lms:c8" in data
    assert not NAMES.search(data + school.web.log().encode())

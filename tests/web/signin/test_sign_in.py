"""Sign-in at a real provider, on a secure cluster, in Chromium."""

import re
import zipfile
from pathlib import Path

import pytest
import pytest_asyncio
from playwright.async_api import expect

from gaia_grpc.testing import free_ports
from tests.support.doors import fetch
from tests.web.browser import check_access
from tests.web.signin.provider import log_in, running_provider
from tests.web.signin.school import first_message, new_browser, open_school, token_in
from tests.web.support import open_socket

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

USERS = """sourcedId,status,enabledUser,givenName,familyName,email
t-1,active,true,Kimiko,Oakley,Kim@Oak.example
t-2,active,true,Leopold,Lindqvist,lee@oak.example
t-3,active,true,Ulrike,Umlauf,unverified@oak.example
t-4,active,true,Olga,Otto,okta@oak.example
t-5,active,true,Sam,Specht,split@oak.example
s-1,active,true,Anastasia,Bergmann,ana@oak.example
s-2,active,true,Anastasia,Castillo,
s-3,active,true,Cemal,Demirci,
"""
NAMES = re.compile(rb"Kimiko|Oakley|Anastasia|Bergmann|Castillo|Demirci")


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(tmp_path_factory):
    folder, (port, provider_port) = tmp_path_factory.mktemp("doors"), free_ports(2)
    origin = f"http://127.0.0.1:{port}"
    with zipfile.ZipFile(folder / "export.zip", "w") as export:
        export.writestr("users.csv", USERS)
        export.writestr("classes.csv", "sourcedId,title\n5b,5b\n")
    (folder / "secret").write_text("a secret: 100%\n")
    (folder / "doors.toml").write_text(
        f"""
        public_url = "{origin}"
        names = "export.zip"
        [signin]
        issuer = "http://localhost:{provider_port}"
        client_id = "gaia"
        client_secret_file = "secret"
        """
    )
    with running_provider(provider_port, f"{origin}/signin/done"):
        async with open_school(folder / "doors.toml", port) as school:
            put = school.doors.client.classrooms.put
            await put("5b", name="Class 5b", teacher_ids=["t-1", "t-3"], student_ids=["s-1", "s-2"])
            await put("6a", name="Class 6a", teacher_ids=["t-2", "t-4", "t-5"], student_ids=["s-3"])
            yield school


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


async def test_others_are_refused_with_a_sentence_and_may_try_another_account(school):
    async with new_browser(school, f"{school.web.origin}/signin") as page:
        for email, sentence in (
            ("<i>who</i>@elm.example", "No class has <i>who</i>@elm.example as a teacher."),
            ("ana@oak.example", "No class has ana@oak.example as a teacher."),
            ("unverified@oak.example", "e-mail address is not verified"),
            ("split@oak.example", "e-mail address is not verified"),
        ):
            if "/signin/done" in page.url:
                await page.get_by_role("link", name="Try again").click()
            await log_in(page, email)
            await expect(page.get_by_text(sentence)).to_be_visible()
            assert email not in school.web.log()
        await check_access(page)


async def test_an_address_finds_its_id_in_any_case_unless_that_is_in_doubt(school):
    put = school.doors.client.classrooms.put
    await put("7c", name="Class 7c", teacher_ids=["A.B@school.example", "C.D@school.example"])
    await put("8d", name="Class 8d", teacher_ids=["c.d@school.example", "e.f@school.example"])
    cases = {"a.b": "Class 7c", "E.F": "Class 8d", "C.D": "Class 7c", "C.d": "this address twice"}
    for name, shown in cases.items():
        async with new_browser(school, f"{school.web.origin}/signin") as page:
            await log_in(page, f"{name}@school.example")
            await expect(page.get_by_text(shown).first).to_be_visible()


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


async def test_the_tile_of_a_portal_signs_in_one_whose_flag_only_userinfo_has(school):
    tile = "/signin/done?code=of-the-portal"
    async with new_browser(school, school.web.origin + tile) as page:
        await log_in(page, "okta@oak.example")
        await expect(page.get_by_text("Class 6a").first).to_be_visible()
    of_okta = await fetch(school.web, "/signin/done?iss=okta", method="GET")
    assert of_okta.headers["Location"].endswith("/signin/start?tile=1")
    started = await fetch(school.web, "/signin/start?tile=1", method="GET")
    cookie = {"Cookie": started.headers["Set-Cookie"].partition(";")[0]}
    assert (await fetch(school.web, tile, method="GET", headers=cookie)).status == 403


async def test_no_name_is_in_a_file_of_a_peer_or_in_a_log(school):
    root = Path(school.doors.cluster.credentials).parent
    data = b"".join(each.read_bytes() for each in root.rglob("*") if each.is_file())
    assert b"Class 5b" in data
    assert not NAMES.search(data + school.web.log().encode())

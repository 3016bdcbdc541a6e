"""A personal link that a release has printed opens its student's homework after an upgrade.

The peers start on the stored directories, because a restore revokes all links. The links of the
first run are in the snapshots, and those of the second in the log.
"""

import pytest

from tests.compat.calls import differences
from tests.compat.doors import open_doors
from tests.compat.interface import unpack
from tests.compat.releases import (
    HERE,
    WITH_LINKS,
    SecureCluster,
    Stored,
    in_ci_for_newest,
    oldest_and_newest_in_ci,
    read_json,
    wait_for_level_of_today,
)
from tests.compat.workload_homework import FIRST_ANSWER
from tests.support.doors import fetch

pytestmark = pytest.mark.e2e


@pytest.fixture(scope="module", params=oldest_and_newest_in_ci(WITH_LINKS))
def stored(request, tmp_path_factory):
    made = Stored.unpack(request.param, "secure.tar.xz", tmp_path_factory.mktemp("secure"))
    unpack(HERE / made.release / "doors.tar.xz", made.folder / "doors")
    return made


@pytest.fixture(scope="module")
def links(stored):
    return read_json(stored.folder / "doors" / "doors.json")["links"]


@pytest.fixture(scope="module")
def doors(stored):
    with open_doors(stored, stored.folder / "doors", SecureCluster) as opened:
        wait_for_level_of_today(opened.cluster)
        yield opened


async def test_each_printed_link_leads_to_the_same_student_and_storage(doors, links):
    def with_holder(opened):
        return opened | {"pass": opened["pass"].split(".")[1]}

    assert len(links) == 8
    for each in links.values():
        now = await doors.open_link(each["url"])
        assert list(differences(with_holder(each["opened"]), with_holder(now))) == []


async def test_a_teacher_prints_the_same_links_again(doors, links):
    assert await doors.print_links() == {name: each["url"] for name, each in links.items()}


async def test_a_device_that_has_opened_a_link_stays_signed_in(doors, links):
    for each in links.values():
        path = "/api/gaia.answer.v1.AnswerService/GetWork"
        work = await fetch(doors.web, path, {}, each["opened"]["pass"])
        assert work.status == 200, work.body
        assert [one["title"] for one in work.json["sets"] if int(one.get("dueMs", 0))] == [
            "At home"
        ]


@in_ci_for_newest("stored", WITH_LINKS)
async def test_a_student_finishes_her_homework_by_a_printed_link(doors, links):
    expect = pytest.importorskip("playwright.async_api").expect
    from tests.web.browser import open_browser

    async with open_browser() as browser:
        for run in (1, 2):
            student_id, page = f"diligent-{run}", await browser.new_page()
            await page.clock.set_system_time(doors.stored.answers["wall_ms"] / 1000)
            url = links[student_id]["url"]
            await page.goto(doors.web.origin + url.removeprefix("https://gaia.oak.example"))
            await expect(page.locator(".due")).to_contain_text("Homework until")
            await page.get_by_label("Question 1").click()
            await expect(page.locator(".outcome")).to_contain_text(FIRST_ANSWER)
            await page.get_by_label("Question 2").click()
            await page.get_by_role("textbox").fill("0.92")
            async with page.expect_response("**/SubmitAnswer"):
                await page.locator("form .main").click()
            own = {"classroom_id": f"home-{run}", "student_id": student_id}
            results = doors.call("AnswerService/ListResults", **own)["results"]
            assert [each["score"]["right"] for each in results] == [1, 2]

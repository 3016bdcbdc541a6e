"""A class meets once a week for 14 weeks, at the default settings. Its peer's clock is moved."""

import csv
import json

import pytest

pytest.importorskip("playwright.async_api")

from playwright.async_api import expect

from gaia_grpc.errors import NotFoundError, ResourceExhaustedError
from gaia_grpc.testing import Cluster, WebProcess
from tests.support.patience import PATIENCE_S
from tests.web.browser import check_access, open_browser, visit
from tests.web.sets.test_lesson_pages import cells, download, press
from tests.web.sets.weekly import ANA, BEN, NAMES, WeeklyClass, gaia, past_cluster, walk

pytestmark = [pytest.mark.e2e, pytest.mark.timeout(300)]


async def check_page_and_file(page, term):
    for name in NAMES:
        row = page.locator(".on-screen tbody tr", has_text=name)
        await expect(row.locator("td:not(.total, .sets-done)")).to_have_text(
            term.on_page(name)[::-1]
        )
    text = (await download(page, "CSV")).read_text("utf-8-sig")
    heading, *rows = csv.reader(text.splitlines())
    assert [each.split(" (")[0] for each in heading[7:]] == [each.title for each in term.sets]
    assert {row[0]: row[7:] for row in rows} == {name: term.in_file(name) for name in NAMES}
    done = [counts for each in term.sets if (counts := term.counts(each.title, ANA))]
    sums = len(done), sum(at for at, _ in done), 3 * len(done)
    assert rows[0][3:6] == list(map(str, sums))


@pytest.mark.parametrize(
    "stays_on",
    [True, pytest.param(False, marks=pytest.mark.long)],
    ids=["always on", "off between lessons"],
)
async def test_every_score_of_a_term_agrees_with_the_hand_ins(stays_on, tmp_path, capsys):
    cluster = past_cluster()
    async with cluster, cluster.client(timeout=PATIENCE_S) as client, open_browser() as browser:
        term = WeeklyClass(client)
        await term.found()
        await walk(cluster, term, stays_on)
        first = term.sets[0]
        kept = {each.question_id async for each in client.answers.list(term.id)}
        # An outage counts towards the retention only three lessons later.
        term.with_texts = {each.title for each in term.sets if each.question_ids[0] in kept}
        assert len(term.with_texts) == (5 if stays_on else 7)
        with pytest.raises(ResourceExhaustedError, match="no attempt left"):
            await term.hand_in(ANA, first, 0, "It floats higher", True)
        kinds = {each for name in NAMES for each in term.on_page(name)}
        assert {"not done", "0/3", "not marked yet", "1/3 1 to mark", "1/3 1 never marked"} <= kinds

        with WebProcess(cluster.addresses) as web:
            link = f"{web.origin}/sets/{term.id}#{web.tokens.teacher}"
            async with visit(browser, link, "kim") as kim:
                page = kim.page
                await page.get_by_text("The texts of the answers will be deleted").first.wait_for()
                await press(page, "Results")
                await check_page_and_file(page, term)
                await page.get_by_text("The oldest scores, those of “Density”").wait_for()
                if stays_on:
                    await check_access(page)
                    await page.emulate_media(media="print")
                    await expect(page.get_by_role("table")).to_have_count(2)
                    await page.emulate_media(media="screen")
                await press(page, "Density")
                await expect(cells(page, "Ana").first).to_contain_text("text deleted")
                score = term.on_page(ANA)[0].split()[0]
                await expect(page.locator("td.score").first).to_have_text(score)
                text = (await download(page, "CSV")).read_text("utf-8-sig")
                assert list(csv.reader(text.splitlines()))[1][3] == score[0]
                await press(page, "Projector")
                await press(page, "Question 1")
                writers = sum(bool(term.counts(first.title, name)) for name in NAMES)
                await expect(page.get_by_role("status")).to_contain_text(f"{writers} of 6 answered")
        if stays_on:
            await check_export_deletion_and_restore(cluster, term, tmp_path / "term.gaia", capsys)


async def check_export_deletion_and_restore(cluster, term, backup, capsys):
    client = term.client
    await client.joining.issue_links(term.id)
    link_id = (await client.joining.links(term.id)).links[0].link_id
    capsys.readouterr()
    await gaia(cluster, "classrooms", "export-student", term.ids[ANA])
    exported = json.loads(capsys.readouterr().out)
    assert [(at["title"], at["result"]["score"].get("right", 0)) for at in exported["results"]] == [
        (each.title, term.counts(each.title, ANA)[0]) for each in term.sets
    ]
    assert exported["memberships"][0]["hasLink"]
    await gaia(cluster, "classrooms", "export-student", term.ids[ANA], "--html")
    assert "Density" in capsys.readouterr().out
    await gaia(cluster, "sets", "results", term.id)
    rows = list(csv.reader(capsys.readouterr().out.splitlines()))[1:]
    assert {row[0]: row[7:] for row in rows} == {name: term.in_file(name) for name in NAMES}

    assert (await client.classrooms.delete_student_data(term.ids[BEN])).removed_results
    results = [each async for each in client.sets.results(term.id)]
    assert {each.student_id for each in results} == {*term.ids.values()} - {term.ids[BEN]}
    await gaia(cluster, "backup", str(backup))
    assert term.ids[BEN].encode() not in backup.read_bytes()
    async with Cluster(1, backup=backup) as restored, restored.client() as again:
        assert [each async for each in again.sets.results(term.id)] == results
        with pytest.raises(NotFoundError):
            await again.joining.look_up_link(link_id)

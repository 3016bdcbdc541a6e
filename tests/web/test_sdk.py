"""The JavaScript SDK in Chromium, on another site than `gaia web`, with a secure cluster."""

import asyncio
import json
import re
from contextlib import asynccontextmanager

import pytest
import pytest_asyncio

pytest.importorskip("playwright.async_api")

from gaia.access.v1 import access_pb2
from gaia.answer.v1 import answer_pb2
from playwright.async_api import expect

from gaia_grpc.testing.proxy import Proxy
from tests.support.doors import PUBLISH, fetch, open_doors
from tests.support.pages import FENCED, ROOT
from tests.support.ports import free_port
from tests.support.quick_run import few
from tests.web.browser import open_browser, visit
from tests.web.lesson import Lesson, app_site, counters, flush, stored, timer_after_a_turn, until
from tests.web.support import open_socket

pytestmark = [pytest.mark.e2e, pytest.mark.asyncio(loop_scope="module")]

SAMPLES = json.loads((ROOT / "tests/classroom/xapi_samples.json").read_text(encoding="utf-8"))
H5P_SAMPLES = [each for each in SAMPLES if each["h5p"]]
H5P = """
window.H5P = { externalDispatcher: { listeners: [], on(name, listener) {
    if (name === "xAPI") this.listeners.push(listener);
} } };
window.tell = (statement) =>
    H5P.externalDispatcher.listeners.forEach((listener) => listener({ data: { statement } }));
"""
WRONG_ANSWER = next(
    statement
    for sample in H5P_SAMPLES
    for statement in sample["statements"]
    if statement.get("result", {}).get("success") is False
)
SOURCE = r'"sourceId":"(\w+)"'
FIVE_ERRORS = "for (let i = 0; i < 5; i++) gaia.answer(false);"


def denied(name):
    """Returns a script after which a kind of storage fails, as in a sandboxed frame."""
    return f"Object.defineProperty(window, '{name}', {{ get() {{ throw new Error('no'); }} }});"


NO_STORAGE = denied("indexedDB") + denied("localStorage")
SILENT_DATABASE = "indexedDB.open = () => ({});"


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def school(peer_count):
    async with open_browser() as browser, open_doors(secure=True, peers=peer_count) as doors:
        with app_site() as site:
            yield browser, doors, site


@asynccontextmanager
async def open_lesson(browser, doors, site):
    line = Proxy(doors.web.address, free_port())
    await line.listen()
    lesson = Lesson(doors, site, await browser.new_context(), line)
    await lesson.begin()
    yield lesson
    await lesson.context.close()
    await line.close()
    assert lesson.errors == []


@pytest_asyncio.fixture(loop_scope="module")
async def lesson(school):
    async with open_lesson(*school) as lesson:
        yield lesson


@pytest_asyncio.fixture(loop_scope="module")
async def lesson_of_three(school):
    """The same browser and site, with three peers of its own."""
    browser, _, site = school
    async with (
        open_doors(secure=True, peers=3) as doors,
        open_lesson(browser, doors, site) as lesson,
    ):
        yield lesson


async def wait_for_problem(page, problem):
    await page.wait_for_function("(problem) => gaia.problem === problem", arg=problem)


async def wait_until_recovered(page, count):
    await page.wait_for_function(f"gaia.counters.recovered === {count} && !gaia.counters.pending")


# --- H5P


async def test_one_tag_on_another_site_brings_five_wrong_h5p_answers_to_the_board(lesson):
    doors = lesson.doors
    tag = lesson.tag(f'data-pass="{await lesson.get_pass(lesson.ana)}"')
    page = await lesson.visit(lesson.serve(tag + tag))
    sent = []
    page.on("request", lambda request: sent.append(request.post_data or ""))
    await page.add_script_tag(url=lesson.serve(H5P, "text/javascript"))  # H5P comes later
    statement = {**WRONG_ANSWER, "result": {"success": False, "response": "my secret"}}
    await page.evaluate("(one) => Array(5).fill(one).forEach(tell)", statement)

    token = await doors.add("kim", access_pb2.ROLE_TEACHER)
    board = f"/class/{lesson.classroom}"
    async with visit(lesson.context.browser, f"{doors.web.origin}{board}#{token}") as kim:
        await expect(kim.page.locator(".next .first h2")).to_have_text(lesson.ana)
    assert await flush(page) == {"recorded": 5, "acknowledged": 5}
    assert await lesson.counts(lesson.ana) == {"error": 5}
    assert "error" in "".join(sent)
    assert "secret" not in "".join(sent)
    headers = (await fetch(doors.web, board, method="GET")).headers
    assert "frame-ancestors 'none'" in headers["Content-Security-Policy"]
    assert headers["Cross-Origin-Resource-Policy"] == "same-origin"
    assert headers["Access-Control-Allow-Origin"] is None


async def test_h5p_statements_give_the_metrics_that_the_xapi_door_finds(lesson):
    page = await lesson.open(lesson.ana)
    sent = []
    page.on("request", lambda request: sent.extend(request.post_data_json["batches"]))
    odd = {"name": "no statements", "statements": [None, 5, {"verb": 1, "result": 2}]}
    assert len(H5P_SAMPLES) > 5
    for sample in [{**odd, "metrics": []}, *H5P_SAMPLES]:
        sent.clear()
        await page.evaluate(f"{H5P}; gaia.h5p(H5P.externalDispatcher)")
        await page.evaluate("(statements) => statements.forEach(tell)", sample["statements"])
        await flush(page)
        batches = {batch["sequence"]: batch["metrics"] for batch in sent}  # some may be repeated
        found = [[each["metricType"], each["value"]] for one in batches.values() for each in one]
        assert found == sample["metrics"], sample["name"]


# --- time slots


@pytest.mark.parametrize("then", ["gaia.error()", "gaia.help()", "location = 'about:blank'"])
async def test_a_metric_waits_for_its_turn_until_an_error_help_or_the_end_of_the_page(lesson, then):
    page = await lesson.open(lesson.ana)
    in_ms, every_ms, wait_ms = await timer_after_a_turn(page)
    assert (wait_ms, every_ms) == (in_ms or every_ms, 1_000)
    assert "key" not in await lesson.counts(lesson.ana)
    await page.evaluate(f"void setTimeout(() => {{ {then} }})")

    async def is_stored():
        return (await lesson.counts(lesson.ana)).get("key") == 1

    await until(is_stored)


# --- each metric counts once


async def test_2000_metrics_count_once_over_lost_answers_six_tabs_and_a_killed_leader(
    lesson_of_three,
):
    lesson = lesson_of_three
    tabs = [await lesson.open(lesson.ana) for _ in range(6)]
    numbers = iter(range(1, 2001))

    async def work(count, then=""):
        for tab in tabs:
            values = [next(numbers) for _ in range(count)]
            await tab.evaluate(f"{values}.forEach((n) => gaia.record('step', n)); {then}")

    await work(33)
    await asyncio.gather(*map(flush, tabs))

    lesson.line.backward.discarding = True
    await work(100)
    await lesson.wait_for_counts(lesson.ana, step=6 * 133)
    assert [(await counters(tab))["pending"] for tab in tabs] == [100] * 6
    lesson.line.backward.heal()
    await lesson.line.reset()

    cluster = lesson.doors.cluster.aio
    await asyncio.gather(cluster.kill(await cluster.leader()), work(150))
    await work(50)
    await tabs[0].evaluate(f"{list(numbers)}.forEach((n) => gaia.record('step', n))")
    await tabs[0].reload()
    await lesson.wait_for_counts(lesson.ana, step=2000)
    await asyncio.gather(*map(flush, tabs))
    [steps] = (await lesson.window(lesson.ana)).metrics
    assert (steps.count, steps.sum) == (2000, sum(range(2001)))


@pytest.mark.parametrize("before", ["", denied("indexedDB"), SILENT_DATABASE], ids=range(3))
async def test_metrics_recorded_offline_just_before_a_reload_count_once(lesson, before):
    page = await lesson.open(lesson.ana, before)
    await lesson.go_offline()
    async with page.expect_navigation():
        await page.evaluate("""
            addEventListener("pagehide", () => gaia.record("left"));
            gaia.error(); gaia.correct(); location.reload();
        """)
    await wait_for_problem(page, "NO_ANSWER")
    await page.reload()
    await lesson.line.listen()
    await wait_until_recovered(page, 3)
    assert await lesson.counts(lesson.ana) == {"correct": 1, "error": 1, "left": 1}
    assert await page.evaluate("localStorage.length") == 0
    assert before or await stored(page) == []


async def test_a_page_that_ends_without_notice_has_stored_its_batches(lesson):
    page = await lesson.open(lesson.ana, denied("localStorage"))
    await lesson.go_offline()
    await page.evaluate("gaia.error()")
    await until(lambda: stored(page))
    await page.close()
    page = await lesson.open(lesson.ana)
    await lesson.line.listen()
    await wait_until_recovered(page, 1)
    assert await lesson.counts(lesson.ana) == {"error": 1}


async def test_without_storage_it_sends_also_when_the_page_is_left(lesson):
    page = await lesson.open(lesson.ana, NO_STORAGE)
    await page.evaluate("gaia.correct()")
    await lesson.wait_for_counts(lesson.ana, correct=1)  # by the timer
    await page.evaluate("gaia.hint(); location = 'about:blank'")
    await lesson.wait_for_counts(lesson.ana, correct=1, hint=1)


async def test_a_full_buffer_reports_what_is_missing(lesson):
    page = await lesson.open(lesson.ana)
    kept = "Array.from({ length: 10_050 }, () => gaia.record('keypress')).filter(Boolean).length"
    assert await page.evaluate(kept) == 10_000
    assert await flush(page) == {"recorded": 10_050, "acknowledged": 10_000, "dropped": 50}
    [keys] = (await lesson.window(lesson.ana)).metrics
    assert (keys.count, keys.omitted_count) == (10_000, 50)


async def test_the_login_page_of_a_guest_network_is_no_answer(lesson):
    page = await lesson.open(lesson.ana)
    answers = [
        {"status": 200, "body": "<h1>Welcome</h1>"},
        {"status": 200, "json": {}},
        {"status": 403, "body": "<h1>Forbidden</h1>"},
        {"status": 404, "body": "404 page not found"},
        {"status": 400, "json": {"code": "invalid_argument"}},
    ]

    async def intercept(route):
        await (route.fulfill(**answers.pop()) if answers else route.continue_())

    await page.route(f"**{PUBLISH}", intercept)
    await page.evaluate("gaia.error()")
    while answers:
        await page.evaluate("gaia.flush(20)")
    assert await flush(page) == {"recorded": 1, "acknowledged": 1}
    assert await page.evaluate("gaia.problem") == ""


async def test_metrics_wait_for_a_late_roster(lesson):
    late = f"{lesson.classroom}-late"
    page = await lesson.open(late)
    await page.evaluate("gaia.error(); gaia.error()")
    await wait_for_problem(page, "NOT_YOUR_CLASS")
    assert not await page.evaluate("gaia.flush(100)")  # the refusal of two batches in one call
    await lesson.doors.client.classrooms.change(lesson.classroom, add_student_ids=[late])
    assert await flush(page) == {"recorded": 2, "acknowledged": 2}


# --- shared devices


async def test_a_second_child_sends_none_of_the_first_ones_metrics(lesson):
    await lesson.go_offline()
    page = await lesson.open(lesson.ana)
    await page.evaluate(FIVE_ERRORS + "gaia.hint()")
    await page.goto(lesson.serve(""))
    kept = json.dumps([await stored(page), await page.evaluate("({ ...localStorage })")])
    assert "error" in kept
    assert "gaiap" not in kept
    assert lesson.classroom not in kept

    await lesson.line.listen()
    page = await lesson.open(lesson.ben)
    await stored(page)  # after the SDK's own read
    await page.evaluate("gaia.correct()")
    assert await flush(page) == {"recorded": 1, "acknowledged": 1}
    await page.evaluate("gaia.close({ forget: true })")
    assert await lesson.counts(lesson.ben) == {"correct": 1}

    await wait_until_recovered(await lesson.open(lesson.ana), 6)
    assert await lesson.counts(lesson.ana) == {"error": 5, "hint": 1}


async def test_forget_empties_the_students_storage(lesson):
    await lesson.go_offline()
    page = await lesson.open(lesson.ana)
    await page.evaluate("gaia.hint()")
    await page.reload()
    await page.evaluate("gaia.error()")
    await until(lambda: stored(page))
    assert not await page.evaluate("gaia.close({ forget: true, timeoutMs: 0 })")
    assert not await page.evaluate("gaia.error()")
    assert await counters(page) == {"recorded": 2, "recovered": 1, "dropped": 3}
    await page.goto(lesson.serve(""))
    assert (await stored(page), await page.evaluate("localStorage.length")) == ([], 0)


async def test_forget_waits_for_the_first_pass(lesson):
    await lesson.go_offline()
    page = await lesson.open(lesson.ana)
    await page.evaluate("gaia.error(); gaia.close({ timeoutMs: 0 })")
    assert await page.evaluate("localStorage.length") or await stored(page)
    forget = """(url) => Gaia.connect({
        url: "", pass: () => fetch(url).then((response) => response.text()),
    }).close({ forget: true })"""
    await page.evaluate(forget, lesson.serve(await lesson.get_pass(lesson.ana), "text/plain"))
    assert (await stored(page), await page.evaluate("localStorage.length")) == ([], 0)


@pytest.mark.parametrize("next_one", ["ana", "ben"])
async def test_an_ended_pass_is_renewed_but_only_for_the_same_student(lesson, next_one):
    short = await lesson.get_pass(lesson.ana, lifetimeS=1)
    address = lesson.serve(short, "text/plain")
    page = await lesson.visit(lesson.serve(lesson.tag(f'data-pass-url="{address}"')))

    async def has_ended():
        answer = await fetch(lesson.doors.web, PUBLISH, {}, short)
        return answer.refusal == (401, "PASS_EXPIRED")

    await until(has_ended)
    await page.evaluate("gaia.error()")
    await wait_for_problem(page, "PASS_EXPIRED")
    renewed = await lesson.get_pass(getattr(lesson, next_one))
    lesson.files[address.removeprefix(lesson.origin)] = "text/plain", renewed
    if next_one == "ben":
        await wait_for_problem(page, "OTHER_STUDENT")
        assert not await page.evaluate("gaia.correct() || gaia.flush()")
        await wait_until_recovered(await lesson.open(lesson.ana), 1)
    else:
        await flush(page)
    assert await lesson.counts(lesson.ana) == {"error": 1}
    assert await lesson.counts(lesson.ben) == {}


async def test_a_pass_in_the_address_leaves_it_and_the_next_one_changes_the_student(lesson):
    address = lesson.serve(lesson.tag())
    page = await lesson.visit(f"{address}#a=1&gaia_pass={await lesson.get_pass(lesson.ana)}&b=2")
    assert await page.evaluate("gaia.error(); location.hash") == "#a=1&b=2"
    await page.goto(f"{address}#gaia_pass={await lesson.get_pass(lesson.ben)}")
    await page.wait_for_function("(address) => location.href === address", arg=address)
    await page.evaluate("gaia.help()")
    await lesson.wait_for_counts(lesson.ana, error=1)
    await lesson.wait_for_counts(lesson.ben, help=1)
    await page.reload()
    await page.evaluate("gaia.error()")
    await page.goto(lesson.serve(lesson.tag()))
    await page.evaluate("gaia.hint(); gaia.close()")
    await lesson.wait_for_counts(lesson.ben, help=1, error=1, hint=1)
    await page.reload()
    await page.evaluate("gaia.error()")
    await wait_for_problem(page, "NO_PASS")


async def test_activities_in_two_frames_keep_their_passes_until_the_next_launch(lesson):
    first, second = lesson.serve(lesson.tag()), lesson.serve(lesson.tag())
    launches = [f"{first}#gaia_pass={await lesson.get_pass(at)}" for at in (lesson.ana, lesson.ben)]
    page = await lesson.visit(lesson.serve("<iframe></iframe>" * 2))
    frames = page.frames[1:]
    for frame, launch in zip(frames, launches, strict=True):
        await frame.goto(launch)
    for frame, call in zip(frames, ("gaia.error()", "gaia.help()"), strict=True):
        await frame.goto(second)
        await frame.evaluate(call)
    await lesson.wait_for_counts(lesson.ana, error=1)
    await lesson.wait_for_counts(lesson.ben, help=1)

    await page.reload()
    await page.frames[2].goto(launches[1])
    await page.frames[1].goto(second)
    await page.frames[1].evaluate("gaia.hint()")
    await lesson.wait_for_counts(lesson.ben, help=1, hint=1)


async def test_a_page_with_a_variable_named_length_keeps_the_pass(lesson):
    address = lesson.serve(f"<script>var length = 3</script>{lesson.tag()}")
    page = await lesson.visit(f"{address}#gaia_pass={await lesson.get_pass(lesson.ana)}")
    await page.goto(lesson.serve(lesson.tag()))
    await page.evaluate("gaia.help()")
    await lesson.wait_for_counts(lesson.ana, help=1)


async def test_an_ended_pass_leaves_the_tab_and_the_page_hears_of_it(lesson):
    listen = "<script>window.told = []; gaia.onProblem((each) => told.push(each))</script>"
    short = await lesson.get_pass(lesson.ana, lifetimeS=1)
    page = await lesson.visit(f"{lesson.serve(lesson.tag() + listen)}#gaia_pass={short}")
    await page.wait_for_function("(gaia.error(), told.includes('PASS_EXPIRED'))", polling=200)
    assert await page.evaluate("[told, sessionStorage.length]") == [["", "PASS_EXPIRED"], 0]


async def test_a_hash_router_before_the_tag_loses_no_pass_and_finds_its_page(lesson):
    # As vue-router: it adds a slash, notes the address in the state, and listens to popstate.
    router = """<script>
        const current = REDIRECT ? "/home" : "/" + location.hash.slice(1);
        history.replaceState({ current }, "", "#" + current);
        (onpopstate = () => (window.shown = location.hash))();
    </script>"""
    for redirect, shown in (("false", "#/"), ("true", "#/home")):
        address = lesson.serve(router.replace("REDIRECT", redirect) + lesson.tag())
        page = await lesson.visit(f"{address}#gaia_pass={await lesson.get_pass(lesson.ana)}")
        await page.evaluate("gaia.error()")
        assert await flush(page) == {"recorded": 1, "acknowledged": 1}
        assert await page.evaluate("[shown, location.hash]") == [shown, shown]
        assert "gaiap" not in await page.evaluate("JSON.stringify(history.state)")
        await page.close()


@pytest.mark.parametrize("way", few(["data-pass-url", 'type="module" data-pass', "data-pass"], 2))
async def test_gaia_follows_the_tags_of_a_site_that_changes_pages_in_place(lesson, way):
    async def tag(student):
        given = await lesson.get_pass(student)
        if way.endswith("url"):  # the answer of /passes, as it is
            given = lesson.serve(json.dumps({"pass": given, "expiresInS": 9}), "application/json")
        return lesson.tag(f'{way}="{given}"')

    async def go_on(student, then):
        """Runs `then` before the script of the new tag has loaded."""
        change = "document.body.replaceChildren(new Range().createContextualFragment(html))"
        await page.evaluate(f"(html) => {{ {change}; {then} }}", await tag(student))
        await flush(page)

    await lesson.doors.client.questions.put(lesson.classroom, "ice", "Why?", ["Density."])
    page = await lesson.visit(lesson.serve(f"<body><script>{H5P}</script>{await tag(lesson.ana)}"))
    sources = set()
    page.on("request", lambda each: sources.update(re.findall(SOURCE, each.post_data or "")))
    await page.evaluate(LISTEN)
    await page.evaluate("gaia.correct()")
    await go_on(lesson.ana, "gaia.correct()")
    await go_on(lesson.ben, f"tell({json.dumps(WRONG_ANSWER)}); gaia.handIn('ice', 'Cold.')")
    await wait_for_answer(page, state="waiting")
    assert await page.evaluate("gaia.close().then(() => [gaia.error(), gaia.problem])") == [
        False,
        "CLOSED",
    ]
    await go_on(lesson.ana, "gaia.hint()")
    await page.evaluate("gaia.close(); Gaia.start(); gaia.hint()")
    await lesson.wait_for_counts(lesson.ana, correct=2, hint=2)
    assert (await lesson.counts(lesson.ben))["error"] == 1
    assert len(sources) == 1


@pytest.mark.parametrize("way", ["data-pass", "data-pass-url"])
async def test_a_tag_without_a_pass_signs_out_the_student_whose_tag_it_replaces(lesson, way):
    given = await lesson.get_pass(lesson.ana)
    backend = lesson.serve(given, "text/plain")
    tag = lesson.tag(f'{way}="{backend if way.endswith("url") else given}"')
    page = await lesson.visit(lesson.serve(f"<body>{tag}"))
    change = "(html) => { document.body.%s(new Range().createContextualFragment(html)); %s }"
    await page.evaluate(change % ("append", "gaia.correct()"), lesson.tag())
    await flush(page)
    lesson.files[backend.removeprefix(lesson.origin)] = "text/plain", None
    await page.evaluate(change % ("replaceChildren", "gaia.help()"), lesson.tag())
    await page.wait_for_function("gaia.problem || gaia.counters.acknowledged === 2")
    assert await page.evaluate("gaia.problem") == "NO_PASS"
    assert await lesson.counts(lesson.ana) == {"correct": 1}


async def test_a_page_that_comes_into_sight_asks_who_is_there_and_nobodys_work_is_lost(lesson):
    address = lesson.serve(await lesson.get_pass(lesson.ana), "text/plain")
    path = address.removeprefix(lesson.origin)
    page = await lesson.visit(lesson.serve(lesson.tag(f'data-pass-url="{address}"')))
    await page.evaluate("gaia.correct()")
    await flush(page)
    lesson.files[path] = "text/plain", None  # Ana signs out in another tab
    await page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    await wait_for_problem(page, "NO_PASS")
    await page.evaluate(FIVE_ERRORS)
    lesson.files[path] = "text/plain", await lesson.get_pass(lesson.ben)
    await page.wait_for_function("(dispatchEvent(new Event('online')), !gaia.problem)", polling=200)
    await page.evaluate("gaia.hint()")
    await flush(page)
    counts = [await lesson.counts(each) for each in (lesson.ana, lesson.ben)]
    assert counts == [{"correct": 1}, {"hint": 1}]


async def test_back_does_not_revive_a_launch_that_a_later_page_has_closed(lesson):
    address = f"{lesson.serve(lesson.tag())}#gaia_pass={await lesson.get_pass(lesson.ana)}"
    page = await lesson.visit(address)
    back = "dispatchEvent(new PageTransitionEvent('pageshow', { persisted: true })); gaia.error()"
    assert await page.evaluate(back)
    assert not await page.evaluate(f"sessionStorage.clear(); {back}")


# --- clocks


async def test_errors_before_ten_minutes_of_sleep_raise_no_alert(lesson):
    # With the proxy, a call from before the sleep could still be on its way after it.
    network = "{ const real = fetch; fetch = (...all) => skewMs ? real(...all) : Promise.reject() }"
    page = await lesson.open(lesson.ana, network)
    await page.evaluate(FIVE_ERRORS + "skewMs += 10 * 60_000")
    assert await flush(page) == {"recorded": 5, "late": 5}
    assert await lesson.alerted() == []


async def test_a_clock_three_hours_behind_prevents_no_alert(lesson):
    page = await lesson.open(lesson.ana, "skewMs = -3 * 3_600_000")
    await page.evaluate(FIVE_ERRORS)
    assert await flush(page) == {"recorded": 5, "acknowledged": 5}
    assert await lesson.alerted() == [lesson.ana]


async def test_batches_that_the_cluster_may_have_forgotten_are_not_sent_again(lesson):
    await lesson.go_offline()
    first, second = await lesson.open(lesson.ana), await lesson.open(lesson.ben)
    await second.evaluate("gaia.error()")
    await until(lambda: stored(second))
    await second.close()
    await first.evaluate("gaia.error()")
    await first.evaluate("skewMs += 56 * 60_000; dispatchEvent(new Event('online'))")
    assert await flush(first) == {"recorded": 1, "dropped": 1}

    async def is_empty():
        return await stored(first) == []  # the other child's batch is gone too

    await until(is_empty)


# --- written answers

LISTEN = "() => { window.told = []; gaia.onAnswer((answer) => told.push(answer)); }"


async def wait_for_answer(page, **wanted):
    newest = (
        "(wanted) => Object.entries(wanted).every(([name, each]) => told.at(-1)?.[name] === each)"
    )
    await page.wait_for_function(newest, arg=wanted)


async def kept(page):
    return await page.evaluate("JSON.stringify({ ...localStorage })")


async def test_a_written_answer_counts_once_and_its_mark_outlasts_a_reload(lesson):
    client, room = lesson.doors.client, lesson.classroom
    await client.questions.put(room, "ice", "Why does ice float?", ["Density."], hint="Weigh it.")
    page = await lesson.open(lesson.ana)

    async def lose_the_answer(route):
        await route.fetch()
        await route.abort()

    await page.route("**/SubmitAnswer", lose_the_answer)
    await page.evaluate(LISTEN)
    await page.evaluate("void gaia.handIn('ice', 'my secret')")
    await wait_for_answer(page, state="sending", problem="NO_ANSWER")
    await wait_for_problem(page, "NO_ANSWER")
    await page.close()

    other = await lesson.open(lesson.ben)
    await other.evaluate(LISTEN)
    page = await lesson.open(lesson.ana)
    await page.evaluate(LISTEN)
    await wait_for_answer(page, state="waiting", attemptsLeft=4)
    assert "secret" not in await kept(page)
    [answer] = [each async for each in client.answers.list(room)]
    assert (answer.student_id, answer.text) == (lesson.ana, "my secret")
    await client.answers.mark(room, [answer.answer_id], False)
    await wait_for_answer(page, state="marked", correct=False, hint="Weigh it.", markedBy="teacher")

    await client.answers.mark(room, [answer.answer_id], True)
    await page.reload()
    await page.evaluate(LISTEN)
    await wait_for_answer(page, questionId="ice", correct=True, hint="")
    assert await other.evaluate("told") == []
    await page.evaluate("gaia.close({ forget: true })")
    assert await kept(page) == "{}"


async def test_a_refused_answer_says_why_and_is_not_sent_again(lesson):
    client, room = lesson.doors.client, lesson.classroom
    await client.questions.put(room, "ice", "Why does ice float?", ["Density."])
    page = await lesson.open(lesson.ana, NO_STORAGE)
    found = await page.evaluate("""async () => {
        window.earlier = Promise.all([1, 2, 3, 4, 5].map((n) => gaia.handIn("ice", `try ${n}`)));
        const wrong = [["ice", "sixth"], ["fire", "hot"], ["ice", " "], ["ice", 7]];
        return Promise.all(wrong.map((each) => gaia.handIn(...each)));
    }""")
    assert {each["state"] for each in found} == {"refused"}
    problems = ["TOO_MANY_ATTEMPTS", "NOT_FOUND", "INVALID_ARGUMENT", "INVALID_ARGUMENT"]
    assert [each["problem"] for each in found] == problems
    assert found[0]["attemptsLeft"] == 0
    answers = [each async for each in client.answers.list(room)]
    assert [each.text for each in answers] == [f"try {each}" for each in range(1, 6)]
    await client.answers.mark(room, [each.answer_id for each in answers], True)
    assert [each["correct"] for each in await page.evaluate("earlier")] == [True] * 5


async def test_a_doubled_or_held_enter_is_one_hand_in(lesson):
    client, room = lesson.doors.client, lesson.classroom
    await client.questions.put(room, "ice", "Why does ice float?", ["Density."])
    page = await lesson.open(lesson.ana)
    await page.evaluate("""() => {
        let nowMs = Date.now();
        Date.now = () => nowMs;
        window.enter = (afterMs) => ((nowMs += afterMs), gaia.handIn("ice", "cold"));
        window.pressed = Promise.all([0, 30, 60_000].map(enter));
        return gaia.flush();
    }""")
    [answer] = [each async for each in client.answers.list(room)]
    await client.answers.mark(room, [answer.answer_id], False)
    assert [each["correct"] for each in await page.evaluate("pressed")] == [False] * 3
    # The key is still down when the mark comes.
    held = await page.evaluate("Promise.all([1_500, 1_500].map(enter))")
    assert [each["attemptsLeft"] for each in held] == [4, 4]
    await page.evaluate("void enter(2_000); gaia.flush()")
    assert len([each async for each in client.answers.list(room)]) == 2


async def test_the_manuals_form_shows_a_mark(lesson):
    client, room = lesson.doors.client, lesson.classroom
    await client.questions.put(room, "float", "Why?", ["Density."], hint="<i>Weigh</i> it.")
    manual = (ROOT / "docs/apps/browsers.md").read_text(encoding="utf-8")
    [code] = [code for _, code in FENCED.findall(manual) if "<form" in code]
    code = code.replace("http://127.0.0.1:8080", lesson.doors.web.origin)
    page = await lesson.visit(lesson.serve(code.replace("PASS", await lesson.get_pass(lesson.ana))))
    await page.get_by_label("Why does ice float?").fill("it is cold")
    await page.keyboard.press("Enter")
    await expect(page.locator("output")).to_have_text("Waiting for the mark")
    [answer] = [each async for each in client.answers.list(room)]
    await client.answers.mark(room, [answer.answer_id], False)
    await expect(page.locator("output")).to_have_text("Not quite. <i>Weigh</i> it.")


async def test_a_teachers_mark_stays_and_another_teacher_neither_reads_nor_marks(lesson):
    doors, client, room = lesson.doors, lesson.doors.client, lesson.classroom
    await client.questions.put(room, "ice", "Why does ice float?", ["Density."])
    hand_in = await client.answers.submit(room, lesson.ana, "math", "ice", "it is light")
    task_id = (await anext(client.answers.list(room))).task_id
    session = (await client.sessions.register("model", max_concurrent_tasks=50)).session
    claimed = await client.tasks.claim(
        session.session_id, incarnation=session.incarnation, max_tasks=50, task_types=["gaia.grade"]
    )
    [task] = [each for each in claimed.tasks if each.task_id == task_id]
    subject = {"classroom_id": room, "question_id": "ice"}
    mark = {"do": "mark_answers", "answer_ids": [hand_in.answer_id], "teacher_id": "kim"}
    put = {"do": "put_question", "text": "Why does ice float?", "references": ["Mine."]}

    async with open_socket(doors.web, await doors.add("lee", access_pb2.ROLE_TEACHER)) as lee:
        await lee.send(type="subscribe", id="read", topic="answers", **subject)
        assert (await lee.receive("snapshot", "error"))["code"] == "NOT_FOUND"
        for action in ({**mark, "verdict": "wrong"}, put, {"do": "delete_question"}):
            await lee.send(type="act", id="write", **subject, **action)
            assert (await lee.receive("done", "error"))["code"] == "NOT_FOUND"
    token = await doors.add("kims-phone", access_pb2.ROLE_TEACHER, teacher_id="kim")
    async with open_socket(doors.web, token) as kim:
        await kim.send(type="act", id="mark", **subject, **mark, verdict="correct")
        assert (await kim.receive("done", "error"))["changed"] == 1
        late = answer_pb2.Proposal(verdict="VERDICT_WRONG", sure=True, marker="MARKER_MODEL")
        claim = task_id, task.claim_token, session.session_id
        assert await client.answers.report(*claim, {hand_in.answer_id: late}) == 0
        await kim.send(type="subscribe", id="read", topic="answers", **subject)
        [answer] = (await kim.receive("snapshot", "error"))["answers"]
    assert (answer["mark"]["verdict"], answer["teacherId"]) == ("VERDICT_CORRECT", "kim")


# --- the API


async def test_wrong_arguments_are_counted_and_never_throw(lesson):
    junk = "localStorage['gaia.batch.a'] = '{'; localStorage['gaia.batch.b'] = 'null';"
    page = await lesson.open(lesson.ana, junk)
    kept = await page.evaluate("""[
        gaia.answer("false"), gaia.answer(), gaia.record("two words"), gaia.record(Symbol()),
        gaia.record("x", NaN), gaia.record("x", 1e10), gaia.record("x", "3"), gaia.h5p() ?? false,
        gaia.answer(true), gaia.record("correct", false), gaia.record("move_time", 3.5),
    ]""")
    assert kept == [False] * 8 + [True] * 3
    assert await flush(page) == {"recorded": 10, "rejected": 7, "acknowledged": 3}
    assert await lesson.counts(lesson.ana) == {"correct": 1, "error": 1, "move_time": 1}


async def test_the_pages_of_the_manual_send_an_answer(lesson):
    manual = (ROOT / "docs/apps/browsers.md").read_text(encoding="utf-8")
    examples = [code for kind, code in FENCED.findall(manual) if "<button" in code]
    assert len(examples) == 2  # the script tag and the module
    lesson.files["/my/gaia-pass"] = "text/plain", await lesson.get_pass(lesson.ana)
    for count, code in enumerate(examples, start=1):
        code = code.replace("http://127.0.0.1:8080", lesson.doors.web.origin)
        code = code.replace("PASS", await lesson.get_pass(lesson.ana))
        page = await lesson.visit(lesson.serve(code))
        await page.get_by_role("button", name="54").click()
        await lesson.wait_for_counts(lesson.ana, error=count)

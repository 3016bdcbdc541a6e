"""Compares the teacher's pages and files with the ledger."""

import re
from collections import Counter

from playwright.async_api import expect

from tests.web.sets.two_lessons.devices import press
from tests.web.sets.two_lessons.script import HIGHER, QUESTIONS, marks, percent
from tests.web.term.pages import download, expect_rows

TITLE = "6a Science"


async def shows(page, selector, texts):
    await expect(page.locator(selector)).to_have_text([str(each) for each in texts])


def hard_lines(hard):
    """Returns a line for each hard question, and the advice on the worst."""
    [(text, count)] = Counter(each.text for each in hard[0][1]).most_common(1)
    lines = [f"Question {number}: {len(wrong)} of {marked} wrong" for number, wrong, marked in hard]
    return lines, f"{count} answered “{text}”. Perhaps one explanation for all?"


def cell(ledger, name, number):
    tries = ledger.tries(name=name, number=number)
    if not tries:
        return "writing…" if number == 4 and name in ledger.writing else "\N{EN DASH}no answer"
    sign = tries[-1].mark + ":" * (tries[-1].mark != "to mark")
    return f"{sign} {tries[-1].text}" + f" try {len(tries)}" * (len(tries) > 1)


async def check_grid(school, *, is_open=True):
    page, ledger = await school.show("sets", school.set.set_id), school.ledger
    rows, heads = [], []
    for name in ledger.names:
        own = ledger.counted(name=name)
        start = name, *[ledger.where(name)] * is_open, f"{marks(own)[0]}/3" * bool(own)
        rows.append([*start, *(cell(ledger, name, number) for number in QUESTIONS)])
    for number in QUESTIONS:
        last = ledger.counted(number=number)
        right, wrong = marks(last)
        part = f" ({right}/{right + wrong})" * (right + wrong < len(last))
        heads += [f"{len(last)} of {len(ledger.names)} answered"]
        heads += [f"{percent(last)} right{part}"] * bool(right + wrong)
        heads += ["hard" for each in ledger.hard() if each[0] == number]
    await expect_rows(page, "sheet", rows)
    await shows(page, "thead th > :not(a)", heads)
    done = sum(len(ledger.counted(name=name)) == len(QUESTIONS) for name in ledger.names)
    closed = f"Closed · {done} of {len(ledger.names)} done"
    await shows(page, ".state > p", [f"Open · {ledger.who_is_in()}" if is_open else closed])
    (worst, *others), advice = hard_lines(ledger.hard())
    await shows(page, ".hard :is(h2, p, li)", [worst, advice, *others])


async def check_files_of_the_set(school):
    page, ledger = await school.show("sets", school.set.set_id), school.ledger
    scores, tries = [], []
    for name in ledger.names:
        who, own = (name, school.ids[name]), {e.number: e.mark for e in ledger.counted(name=name)}
        counts = Counter(own.values())
        totals = (counts["right"], 3, counts["to mark"]) if own else ("", "", "")
        words = [own.get(number, "") for number in QUESTIONS]
        scores.append([*who, TITLE, *totals, *({"right": 1, "wrong": 0}.get(e, e) for e in words)])
        for number, question in QUESTIONS.items():
            made = enumerate(ledger.tries(name=name, number=number), 1)
            ends = [(at, each.text.replace("0,92", "0.92"), each.mark) for at, each in made]
            tries += [[*who, number, question.text, *end] for end in ends or [("", "", "")]]
    shares = [percent(ledger.counted(number=number)).rstrip("%") for number in QUESTIONS]
    scores.append(["Right in %", *[""] * 5, *shares])
    for button, rows in (("CSV", scores), ("All tries", tries)):
        found = [list(row.values()) for row in await download(page, button)]
        assert found == [list(map(str, row)) for row in rows]


async def check_board(school):
    """Seats count the last 5 minutes, so this comes directly after the work."""
    page, ledger = await school.show("class"), school.ledger
    today = {name: marks(ledger.tries(name=name, day=ledger.day)) for name in ledger.names}
    answers = "{} right and {} wrong answers in ".format
    there = {*ledger.at, *ledger.workers(day=ledger.day)}
    seats = [e + f", {answers(*today[e])}5 minutes" * (e in there) for e in ledger.names]
    await shows(page, ".seat a", seats)
    await shows(page, ".seat small", map(ledger.where, ledger.names))
    await shows(page, "#room", [ledger.who_is_in()])
    hard = [each for each in ledger.hard() if any(one.day == ledger.day for one in each[1])]
    (worst, other), advice = hard_lines(hard)
    also = f"Also hard: {other.partition(':')[0]}."
    await shows(page, ".next .hard :is(h2, .why)", [worst, advice, also])
    await page.locator(".seat a", has_text="Amelie").click()
    hour = f"{answers(*today['Amelie'])}the last hour"
    await expect(page.locator("svg.lesson")).to_have_attribute("aria-label", hour)


async def check_projector(school, *, with_answers=True):
    """Showing the answers ends the tries."""
    page, ledger = await school.show("projector", school.set.set_id), school.ledger
    count = ledger.who_is_in(with_done=False)
    await shows(page, ".count", [count])
    for number, question in QUESTIONS.items():
        await press(page, f"Question {number}")
        last, here = ledger.counted(number=number), Counter(ledger.at.values())[number]
        line = f"Question {number} · {len(last)} of {len(ledger.names)} answered"
        line += f" · {len(ledger.writing)} still writing" * bool(number == 4 and ledger.writing)
        await shows(page, ".result .step", [line])
        crowd = count + f" · {here} at this question" * bool(here)
        await shows(page, ".wall header .soft", [crowd] * bool(ledger.at))
        if not with_answers or number == 4:
            continue
        if not await page.get_by_text("No more tries").count():  # otherwise they show already
            await press(page, "Show the answers")
        counts = Counter(each.text if question.choices else each.mark for each in last)
        labels = question.choices or ["right", "wrong", *counts.keys() & {"to mark"}]
        bars = [f"{each}{counts[each]}" + " right" * (each == HIGHER) for each in labels]
        await shows(page, ".result ol li", bars)
        wrong = Counter(each.text for each in ledger.tries(number=2, mark="wrong"))
        usual = [f"{text} ({times} students)" for text, times in wrong.most_common(3)]
        await shows(page, ".usual li", usual * (number == 2))


def lesson_rows(ledger, day):
    """Returns name, minutes, right, wrong and hints."""
    own = {name: ledger.tries(name=name, day=day) for name in ledger.workers(day=day)}
    return [[name, len({e.minute for e in own[name]}), *marks(own[name]), 0] for name in own]


def share_of(tries):
    return f"{percent(tries)} of {sum(marks(tries))} tries"


async def check_groups(page, ledger, day, *, roster_is_newer=False):
    there = ledger.workers(day=day)
    away = [name for name in ledger.names if name not in there]
    maybe_new = ", or not yet in the class" * roster_is_newer
    titles = [
        f"Not visited {len(there)}",
        f"No work on record{maybe_new} {len(away)}",
    ]
    await shows(page, ".summary h2", titles)
    await shows(page, ".summary section > p", [", ".join(there), ", ".join(away)])


async def check_summaries(school):
    """Goes from the board after a lesson back through all lessons."""
    page, ledger = await school.show("class"), school.ledger
    size = len(ledger.names)
    await shows(page, "#room", [f"{len(ledger.workers(day=ledger.day))} of {size} took part"])
    await expect(page.locator(".seat a")).to_have_text([re.compile(e) for e in ledger.names])
    await check_groups(page, ledger, ledger.day)
    for day in range(ledger.day, -1, -1):
        link = "All figures" if day == ledger.day else "Previous lesson"
        await page.get_by_role("link", name=link).click()
        rows = lesson_rows(ledger, day)
        await expect_rows(page, "ways", rows)
        tiles = [f"{len(rows)} of {size} students", share_of(ledger.tries(day=day)), 0, 0]
        await shows(page, ".tiles dd", tiles)
        await check_groups(page, ledger, day, roster_is_newer="Amelie" not in ledger.names)
        await check_file_of_lessons(page, rows)


async def check_file_of_lessons(page, rows):
    columns = ("name", "minutes", "right", "wrong", "hints", "alerts", "stuck", "class")
    found = [[row[each] for each in columns] for row in await download(page)]
    assert found == [[*map(str, row), "0", "no", TITLE] for row in rows]


async def check_weeks(school):
    page, ledger = await school.show("term"), school.ledger
    dash, rows, lessons = "\N{EN DASH}", [], []
    for name in ledger.names:
        own = ledger.tries(name=name)
        days = len({each.day for each in own})
        rows.append([name, days, percent(own) or dash, 0, 0, 0, "none" if own else dash])
    await expect_rows(page, "students", rows)
    unvisited = "{0} of {0} students".format(len(ledger.workers()))
    await shows(page, ".tiles dd", [share_of(ledger.log), "0 of 0 times stuck", dash, unvisited])
    for day in (1, 0):
        tries = ledger.tries(day=day)
        lessons += [len(ledger.workers(day=day)), sum(marks(tries)), percent(tries), 0, 0, 0, 0]
    await shows(page, ".weeks .one td", lessons)
    await expect(page.locator(".plot").first.locator("li .unseen")).to_contain_text(
        [f": {share_of(ledger.tries(day=day))}" for day in (0, 1)]
    )
    await check_file_of_lessons(page, lesson_rows(ledger, 1) + lesson_rows(ledger, 0))

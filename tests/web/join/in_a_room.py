"""A first lesson under `gaia up --room`. It must run in an empty network namespace.

That is the teacher's machine. A second namespace is the tablet, and a cable joins the two.
"""

import asyncio
import re
import shlex
import socket
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import segno
from playwright.async_api import async_playwright, expect

from tests.cli.test_up import READY, forked_up
from tests.support.patience import PATIENCE_S
from tests.web.browser import find_chromium, launch
from tests.web.join.room import pick

TEACHER, TABLET = "192.168.77.1", "192.168.77.2"
OPEN_PORTS = f"""
import socket
ports = [*range(8_000, 8_100), *range(9_000, 9_010), *range(50_000, 50_300)]
print([port for port in ports if not socket.socket().connect_ex(({TEACHER!r}, port))])
"""
SCAN_OF = """async (code) => {
    const [headers, body] = [{ "Content-Type": "application/json" }, JSON.stringify({ code })];
    return (await (await fetch("/join/names", { method: "POST", headers, body })).json()).scan;
}"""
TRY_TOKEN = """async (token) => {
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    headers["X-Forwarded-For"] = "127.0.0.1";
    const reasons = [];
    const settings = "/api/gaia.cluster.v1.ClusterService/GetSettings";
    for (const path of [settings, "/passes", "/xapi/statements"]) {
        const response = await fetch(path, { method: "POST", headers, body: "{}" });
        reasons.push(response.headers.get("Gaia-Reason"));
    }
    const socket = new WebSocket(`ws://${location.host}/ws`);
    socket.onopen = () => socket.send(JSON.stringify({ type: "hello", token }));
    const greeting = await new Promise((resolve) => {
        socket.onmessage = ({ data }) => resolve(JSON.parse(data).role);
        socket.onclose = ({ code }) => resolve(code);
    });
    return [...new Set(reasons), greeting];
}"""


@contextmanager
def tablet():
    """Yields the words that run a program on the tablet."""
    keeper = ["unshare", "-n", "sh", "-c", "echo; read line"]
    with subprocess.Popen(keeper, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        there = ["nsenter", "-t", str(process.pid), "-n"]
        cable = f"ip link add room type veth peer name wifi netns {process.pid}"
        subprocess.run(cable.split(), check=True)
        for prefix, name, address in (([], "room", TEACHER), (there, "wifi", TABLET)):
            for command in (f"addr add {address}/24 dev {name}", f"link set {name} up"):
                subprocess.run([*prefix, "ip", *command.split()], check=True)
        yield there


async def press(page, *names):
    for name in names:
        either = page.get_by_role("button", name=name).or_(page.get_by_role("link", name=name))
        await either.first.click()


async def check_qr(page, link):
    drawn = await page.locator(".qr path").get_attribute("d")
    runs = [map(int, each) for each in re.findall(r"M(\d+) (\d+)h(\d+)", drawn)]
    dark = {(at, y) for x, y, length in runs for at in range(x, x + length)}
    rows = segno.make_qr(link, error="m").matrix
    assert dark == {(x, y) for y, row in enumerate(rows) for x, each in enumerate(row) if each}


async def hold_lesson(folder, there, printed):
    [(origin, teacher)] = re.findall(r"^teachers  (\S+)/#(\S+)$", printed, re.M)
    [operator] = re.findall(r"^operators  http://127.0.0.1:8080/cluster#(\S+)$", printed, re.M)
    [app] = re.findall(r"^apps .* token (\S+)$", printed, re.M)
    assert origin == f"http://{TEACHER}:8080"
    assert f"students  {origin}/join" in printed
    assert "no TLS" in printed
    browser_there = folder / "chromium"
    browser_there.write_text(f'#!/bin/sh\nexec {shlex.join([*there, find_chromium()])} "$@"\n')
    browser_there.chmod(0o700)

    async with async_playwright() as playwright:
        kim = await (await launch(playwright)).new_page()
        page = await (await launch(playwright, path=browser_there)).new_page()
        for each in (kim, page):
            each.set_default_timeout(PATIENCE_S * 1000)
        await kim.goto(f"{origin}/#{teacher}")
        await press(kim, "New class")
        await kim.get_by_label("Name of the class").fill("6a")
        await kim.get_by_label("Students").fill("\n".join(f"Child{at}" for at in range(25)))
        await kim.get_by_text("25 names").wait_for()
        await press(kim, "Make the class", "New set", "Paste or import")
        await kim.locator("[name=pasted]").fill("What is 7 times 8? {#56}")
        await press(kim, "Preview", "Add the questions", "Open for students", "Let students join")
        code = await kim.locator(".code").inner_text()
        await expect(kim.locator(".address")).to_contain_text(f"{TEACHER}:8080/join")
        link = f"{origin}/join#{await kim.evaluate(SCAN_OF, code)}"
        await check_qr(kim, link)
        # The tablets could not use the address at which the teacher's own machine has the pages.
        await kim.goto(f"{kim.url.replace(TEACHER, '127.0.0.1')}#{teacher}")
        await check_qr(kim, link)
        await kim.go_back()
        await press(kim, "Answers by name")

        await page.goto(link)
        assert not await page.evaluate("isSecureContext")
        await pick(page, "Child7")
        await page.get_by_role("textbox").fill("56")
        await page.keyboard.press("Enter")
        await expect(kim.locator("tbody tr", has_text="Child7")).to_contain_text(
            "56", timeout=2_000
        )
        await expect(page.locator(".outcome")).to_contain_text("Right")

        tried = [await page.evaluate(TRY_TOKEN, each) for each in (teacher, operator, app)]
        assert tried == [["ONLY_ON_THIS_MACHINE", each] for each in ("teacher", 4401, 4401)], tried
        for here in (origin, "http://127.0.0.1:8080"):
            await kim.goto(f"{here}/join")
            tried = await kim.evaluate(TRY_TOKEN, operator)
            assert (tried[0], tried[-1]) == (None, "operator"), tried


def main(folder):
    assert [name for _, name in socket.if_nameindex()] == ["lo"], "this is no empty namespace"
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    options = ["--room", "--peers", "1", "--no-grader", "--data-dir", str(folder / "data")]
    with forked_up(*options) as alone:
        assert alone.finish() == 1
        assert "this machine is in no network" in alone.text
    with tablet() as there, forked_up(*options, "--metrics-port", "9000") as running:
        asyncio.run(hold_lesson(folder, there, running.read_until(READY)))
        found = subprocess.check_output([*there, sys.executable, "-c", OPEN_PORTS], text=True)
        assert found == "[8080]\n", found


if __name__ == "__main__":
    main(Path(sys.argv[1]))

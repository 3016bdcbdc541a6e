"""A student's device at the site of an app, which is not the site of `gaia web`."""

import asyncio
import itertools
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from gaia_grpc.errors import NotFoundError
from tests.support.patience import PATIENCE_S

# A sleeping device: the wall clock moves on, and `performance.now` does not.
CLOCK = "{ const now = Date.now; window.skewMs ??= 0; Date.now = () => now() + skewMs; }"
STORED = """async () => {
    if ((await indexedDB.databases()).length === 0) return [];
    const done = (request) => new Promise((resolve) => (request.onsuccess = resolve));
    const { result: database } = (await done(indexedDB.open("gaia"))).target;
    const read = database.transaction("batches").objectStore("batches").getAll();
    return (await done(read)).target.result;
}"""
_numbers = itertools.count()


@contextmanager
def app_site():
    """Yields an origin, and a dict of what it serves: path -> (type, text); None gives 401."""
    files = {}

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            kind, text = files.get(self.path, ("text/plain", ""))
            self.send_response(401 if text is None else 200)
            self.send_header("Content-Type", kind)
            self.end_headers()
            self.wfile.write((text or "").encode())

        def log_message(self, *arguments):
            pass

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield f"http://localhost:{server.server_port}", files
        server.shutdown()


class Lesson:
    """One classroom and one device. The device's calls pass `line`, a proxy."""

    def __init__(self, doors, site, context, line):
        self.doors = doors
        self.origin, self.files = site
        self.context = context
        self.line = line
        self.url = f"http://{line.address}"
        self.classroom = f"class-{next(_numbers)}"
        self.ana, self.ben = f"{self.classroom}-ana", f"{self.classroom}-ben"
        self.token = ""
        self.errors = []

    async def begin(self):
        self.token = await self.doors.add_class(self.classroom, self.ana, self.ben)
        await self.context.add_init_script(CLOCK)
        self.context.set_default_timeout(PATIENCE_S * 1000)
        self.context.on("weberror", lambda each: self.errors.append(str(each.error)))

    async def get_pass(self, student, **more):
        return await self.doors.get_pass(self.token, student, self.classroom, **more)

    def serve(self, text, kind="text/html"):
        """Returns the address of a new file of the site."""
        path = f"/{next(_numbers)}"
        self.files[path] = kind, text
        return self.origin + path

    def tag(self, attributes=""):
        source = f"{self.doors.web.origin}/sdk/v1/gaia.js"
        return f'<script src="{source}" data-url="{self.url}" {attributes}></script>'

    async def visit(self, address):
        page = await self.context.new_page()
        await page.goto(address)
        return page

    async def open(self, student, before=""):
        """Returns a new tab whose script tag has the student's pass. `before` runs first."""
        tag = self.tag(f'data-pass="{await self.get_pass(student)}"')
        return await self.visit(self.serve(f"<script>{before}</script>{tag}"))

    async def go_offline(self):
        await self.line.refuse()
        await self.line.reset()

    async def window(self, student):
        """Returns the student's window; None if there is none."""
        try:
            return (await self.doors.client.metrics.aggregate(student, "math")).aggregate
        except NotFoundError:
            return None

    async def counts(self, student):
        window = await self.window(student)
        return {each.metric_type: each.count for each in window.metrics} if window else {}

    async def wait_for_counts(self, student, **counts):
        async def are_there():
            return await self.counts(student) == counts

        await until(are_there)

    async def alerted(self):
        found = self.doors.client.alerts.list(classroom_id=self.classroom)
        return [each.student_id async for each in found]


async def until(holds):
    async with asyncio.timeout(PATIENCE_S):
        while not await holds():  # noqa: ASYNC110  # no event tells of it
            await asyncio.sleep(0.05)


async def flush(page):
    """Waits until the cluster has all; returns the counters that are not 0."""
    assert await page.evaluate(f"gaia.flush({PATIENCE_S * 1000})")
    return await counters(page)


async def counters(page):
    found = await page.evaluate("gaia.counters")
    assert sum(found.values()) == 2 * (found["recorded"] + found["recovered"])
    return {name: count for name, count in found.items() if count}


async def stored(page):
    """Returns the batches in IndexedDB."""
    return await page.evaluate(STORED)


async def timer_after_a_turn(page):
    """Returns `IN_MS` and `EVERY_MS` of a response, and how long the next metric is to wait.

    The page's clock stands still, and that metric's timer never fires.
    """
    await page.evaluate("{ const now = Date.now(); Date.now = () => now; }")
    header = None
    async with asyncio.timeout(PATIENCE_S):
        while not header:  # a new web process may not know the peers' limit yet
            async with page.expect_response(lambda each: each.request.method == "POST") as sent:
                await page.evaluate("gaia.record('first')")
                await flush(page)
            header = await (await sent.value).header_value("Gaia-Turn")
    wait_ms = await page.evaluate("""() => {
        const real = setTimeout;
        let waitMs;
        window.setTimeout = (_, ms) => ((waitMs = ms), 0);
        gaia.record("key");
        window.setTimeout = real;
        return waitMs;
    }""")
    return *map(int, header.split("/")), wait_ms

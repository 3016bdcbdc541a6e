"""Records `gaia web` on the secure cluster of a release: doors.tar.xz.

doors.toml      the doors' file with every key, and the files that it names
tokens.json     the secret file
sdk             the built scripts, and index.ts with the exported types
static          the scripts of the students' page
doors.json      passes, a ticket for a name, printed personal links, the files of "Save as a table",
                and each request and message of `doors_requests.py` with its answer
"""

import asyncio
import json
import os
import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any
from unittest import mock

import gaia_grpc
from gaia_grpc.testing import Cluster, WebProcess
from gaia_grpc.web.signin.config import load_doors
from tests.compat import doors_requests
from tests.compat.calls import Peer
from tests.compat.interface import field_names, pack
from tests.compat.releases import RestoredCluster, SecureCluster, Stored, read_json
from tests.compat.workload_sets import HOLD_KEY, QUESTIONS
from tests.support.doors import fetch
from tests.web.lesson import app_site
from tests.web.support import open_socket

OTHERS = doors_requests.OTHERS
DOORS = f"""\
public_url = "https://gaia.oak.example"
names = "export"
ids = "identifier"
lti_key_file = "own-key.pem"

[signin]
issuer = "{OTHERS}"
client_id = "gaia-oak"
client_secret_file = "client-secret"
claim = "preferred_username"
domain = "oak.example"
trust_addresses = true
require.tid = "oak"
scope = "openid profile"

[schools.elm]
names = "export"
ids = "sourcedId"

[lti.sakai]
separate_groups = true

[lti.moodle]
issuer = "https://moodle.oak.example"
client_id = "Xy12"
deployments = ["1", "2"]
auth_url = "{OTHERS}/lti/auth"
token_url = "{OTHERS}/lti/token"
keys_url = "{OTHERS}/lti/keys"
audience = "moodle"
origins = ["https://courses.oak.example"]
activities.fractions = {{ url = "{OTHERS}/fractions", title = "Fractions" }}
activities.quiz = {{ url = "{OTHERS}/quiz", launch = "xapi" }}
"""
NAMES = """\
sourcedId,identifier,role,givenName,familyName,email
u-1,child-20,student,Ana,Berg,
u-2,teacher-1,teacher,Kim,Oakley,kim@oak.example
"""
PASSES = (
    ({"studentId": "child-21", "classroomId": "class-2", "appName": "reading"}, ""),
    ({"studentId": "zoë@oak-1.example", "classroomId": "5b oak-1", "appName": "reading"}, "oak-1"),
)
"""The ids of each pass, and its school."""
JOINER = {"classroom_id": "lab-1", "student_id": "learner-14", "hold_key": HOLD_KEY}
"""The hold of the student who joins by a code."""
STUDENTS_PAGE = (
    "join/**/*.js",
    "focus.js",
    "root.js",
    "start.js",
    "taps.js",
    "text.js",
    "vendor/htm.mjs",
    "vendor/preact.mjs",
)
KEPT_HEADERS = (
    "Content-Type",
    "Gaia-Reason",
    "Gaia-Outcome",
    "Access-Control-Allow-Origin",
    "X-Experience-API-Version",
)
"""Clients act on these."""
BY_CHANCE = re.compile(r"(Ms|Bytes|Count|Step)$|^\.hour\[\]|^\.queue\.")
"""Times and sizes that are left out when they happen to be 0, and samples that may not be there
yet. `buf breaking` holds the names of the first."""


@dataclass(frozen=True)
class Doors:
    """A web process on the files of a release, with peers on its backup or its directories."""

    cluster: Cluster
    web: WebProcess
    stored: Stored

    def token(self, name: str) -> str:
        return read_json(self.stored.folder / "files" / f"{name}.json")["token"]

    def call(self, method: str, **request: Any) -> dict[str, Any]:
        with Peer(self.cluster.address("n1"), self.cluster.credentials) as peer:
            return peer.ask(method, request)

    def draw_code(self, classroom_id: str) -> str:
        return self.call("JoinService/OpenJoin", classroom_id=classroom_id)["code"]["code"]

    async def get_pass(self, ids: dict[str, str], school: str) -> str:
        asked, headers = {**ids, "lifetimeS": 12 * 3_600}, {"Gaia-School": school}
        answer = await fetch(self.web, "/passes", asked, self.token("all-apps"), headers=headers)
        return answer.json["pass"]

    async def print_links(self) -> dict[str, str]:
        """Returns the personal link of each student, as the teacher's page prints it."""
        action = {"type": "act", "do": "issue_links", "address": "https://gaia.oak.example"}
        _, *printed = await self.talk([action | {"classroom_id": f"home-{run}"} for run in (1, 2)])
        return {each["student_id"]: each["url"] for page in printed for each in page["links"]}

    async def open_link(self, url: str) -> dict[str, Any]:
        response = await fetch(self.web, "/join/link", {"link": url.partition("#link=")[2]})
        assert response.status == 200, response.body
        return response.json

    async def ask(self, request: dict[str, Any]) -> dict[str, Any]:
        """Returns what a client relies on in the answer to a request over HTTP."""
        token = self.token(request["by"]) if "by" in request else None
        body = request.get("body")
        body = bytes.fromhex(body) if isinstance(body, str) else body
        options = {"method": request["method"], "headers": request.get("headers")}
        answer = await fetch(self.web, request["path"], body, token, **options)
        headers = {name: answer.headers[name] for name in KEPT_HEADERS if name in answer.headers}
        is_json = "application/json" in headers.get("Content-Type", "") and answer.body
        fields = field_names(answer.json) if is_json else []
        return {"status": answer.status, "headers": headers, "fields": fields}

    async def talk(self, messages: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Returns the welcome of the operator's socket, and the first answer to each message."""
        async with open_socket(self.web, self.token("operator")) as socket:
            answers = [await socket.receive("welcome")]
            for number, message in enumerate(messages):
                name = f"m{number}"
                await socket.send(id=name, **message)
                answers.append(await socket.receive("snapshot", "part", "done", "error", name=name))
                if message["type"] == "subscribe":
                    await socket.send(type="unsubscribe", id=name)
        return answers


@contextmanager
def open_doors(
    stored: Stored, folder: Path, peers: type[SecureCluster] = RestoredCluster
) -> Iterator[Doors]:
    """Starts the doors on a copy of `folder`. A local site stands in for provider and LMS."""
    with ExitStack() as stack:
        copy = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gaia-doors-")))
        shutil.copytree(folder, copy, dirs_exist_ok=True)
        origin, served = stack.enter_context(app_site())
        endpoints = ("authorization_endpoint", "token_endpoint", "jwks_uri")
        discovery = {"issuer": origin, **{name: f"{origin}/{name}" for name in endpoints}}
        served["/.well-known/openid-configuration"] = "application/json", json.dumps(discovery)
        file = copy / "doors.toml"
        file.write_text(file.read_text("utf-8").replace(OTHERS, origin), "utf-8")
        cluster = stack.enter_context(peers(stored, environment=stored.clock))
        # The stored file names the ports of the recording.
        door = read_json(stored.folder / "files" / "door.json")
        (copy / "door.json").write_text(json.dumps(door | {"addresses": cluster.addresses}))
        (copy / "door.json").chmod(0o600)
        with mock.patch.dict(os.environ, stored.clock):
            options = {"credentials": copy / "door.json", "doors": file}
            web = WebProcess(cluster.addresses, copy / "tokens.json", **options)
        yield Doors(cluster, stack.enter_context(web), stored)


def meaning_of(file: Path) -> dict[str, Any]:
    """Returns what a doors' file says; its files without their folder."""
    text = json.dumps(
        asdict(load_doors(file)), default=lambda path: str(path.relative_to(file.parent))
    )
    meaning = json.loads(text)
    # The record of 0.3.0 has the one file of names that this release knew.
    [names] = [each for each in meaning["name_files"] if not each["prefix"]]
    return {**meaning, "names": names["path"], "id_column": names["id_column"]}


def shape_of(message: dict[str, Any]) -> dict[str, Any]:
    """Returns what a client relies on in a message of the socket."""
    names = (re.sub(r"127\.0\.0\.1:\d+", "ADDRESS", each) for each in field_names(message))
    shape = {"type": message["type"], "fields": [n for n in names if not BY_CHANCE.search(n)]}
    return shape | ({"heading": message["csv"].splitlines()[0]} if "csv" in message else {})


def record_doors(stored: Stored, archive: Path) -> None:
    with tempfile.TemporaryDirectory(prefix="gaia-record-") as name:
        kept = Path(name)
        (kept / "doors.toml").write_text(DOORS, "utf-8")
        (kept / "export").mkdir()
        (kept / "export" / "users.csv").write_text(NAMES, "utf-8")
        (kept / "export" / "classes.csv").write_text("sourcedId,title\nclass-2,Class 2\n", "utf-8")
        (kept / "client-secret").write_text("a secret for tests\n", "utf-8")
        package = Path(gaia_grpc.__file__).parent
        shutil.copytree(package / "web" / "sdk", kept / "sdk")
        shutil.copy(package.parent / "js" / "src" / "index.ts", kept / "sdk")
        for pattern in STUDENTS_PAGE:
            for file in (package / "web" / "static").glob(pattern):
                copy = kept / file.relative_to(package / "web")
                copy.parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(file, copy)
        with open_doors(stored, kept) as doors:
            found = asyncio.run(_use(doors))
            for made in ("tokens.json", "own-key.pem"):
                shutil.copy(doors.web.secret_file.with_name(made), kept)
        with open_doors(stored, kept, SecureCluster) as doors:  # a restore revokes all links
            found["links"] = asyncio.run(_use_links(doors))
        found["meaning"] = meaning_of(kept / "doors.toml")
        (kept / "doors.json").write_text(json.dumps(found, indent=1), "utf-8")
        pack(kept, archive)


async def _use(doors: Doors) -> dict[str, Any]:
    with Peer(doors.cluster.address("n1"), doors.cluster.credentials) as peer:
        messages = doors_requests.messages(peer)
    welcome, *answers = await doors.talk(messages)
    if refused := [each for each in answers if each["type"] == "error"]:
        raise ValueError(f"the socket has refused messages: {refused}")
    return {
        "passes": [[*each, await doors.get_pass(*each)] for each in PASSES],
        "joined": await _join(doors),
        "tables": await _save_tables(doors),
        "lti_keys": (await fetch(doors.web, "/lti/keys", method="GET")).json,
        "requests": [[each, await doors.ask(each)] for each in doors_requests.requests()],
        "welcome": shape_of(welcome),
        "messages": list(zip(messages, map(shape_of, answers), strict=True)),
    }


async def _join(doors: Doors) -> dict[str, Any]:
    """Returns what the door has sealed for a device, which keeps it in its storage."""
    code = doors.draw_code(JOINER["classroom_id"])
    offer = (await fetch(doors.web, "/join/names", {"code": code})).json
    [ticket] = [each["ticket"] for each in offer["names"] if each["name"] == "Eli"]
    taking = {"ticket": ticket, "key": HOLD_KEY}
    taken = (await fetch(doors.web, "/join/take", taking)).json
    return {"hold": JOINER, "class": offer["class"], "taking": taking, "pass": taken["pass"]}


async def _use_links(doors: Doors) -> dict[str, Any]:
    """Returns each student's link, and what a device stores when it opens the link."""
    return {
        student_id: {"url": url, "opened": await doors.open_link(url)}
        for student_id, url in (await doors.print_links()).items()
    }


async def _save_tables(doors: Doors) -> list[tuple[dict[str, Any], str]]:
    """Returns a set for each decimal sign, with the file that the editor saves of it."""
    with_commas = json.loads(json.dumps(QUESTIONS).replace('"0.', '"0,'))
    sets = [
        {"title": "Ice", "decimal_comma": False, "questions": QUESTIONS},
        {"title": "Eis", "decimal_comma": True, "questions": with_commas},
    ]
    _, *saved = await doors.talk([{"type": "act", "do": "write_set", **each} for each in sets])
    return [(each, answer["csv"]) for each, answer in zip(sets, saved, strict=True)]

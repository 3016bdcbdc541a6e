"""Today's programs and `gaia init` work on a machine that a release has set up.

Its units run by the real clock, as after a long time without power. So the tests ask only for
what has no end.
"""

import http.client
import json
import shutil
import ssl
import sys

import pytest

from gaia_grpc import __version__
from gaia_grpc.cli.main import main
from tests.cli.init.school import STUDENTS, make_machines
from tests.compat.interface import unpack
from tests.compat.machine import BACKUPS, PORT, RECOVERY_KEY, SERVICES, status_of, unpack_machine
from tests.compat.releases import HERE, WITH_SETS, oldest_and_newest_in_ci, read_json, releases_with
from tests.support.doors import PUBLISH, batch
from tests.support.forked_commands import server_address
from tests.support.patience import PATIENCE_S

pytestmark = [
    pytest.mark.e2e,
    pytest.mark.skipif(sys.platform != "linux", reason="`gaia init` is for Linux"),
]
each_release = pytest.mark.parametrize(
    "release", oldest_and_newest_in_ci(releases_with("machine.tar.xz"))
)

OWN = (
    "etc/gaia/doors.toml etc/gaia/names.csv etc/gaia/client-secret etc/gaia/pages.pem "
    "etc/gaia/pages.key etc/gaia/worker.env etc/gaia/apps/math.json var/lib/gaia/tls/ca.pem "
    "var/lib/gaia-web/tokens.json var/lib/gaia-web/lti-key.pem"
)
"""The school's secrets and data, and the files that its operator has edited."""


@pytest.fixture
def machine(tmp_path, monkeypatch):
    monkeypatch.delenv("GAIA_CREDENTIALS", raising=False)
    monkeypatch.delenv("GAIA_CLUSTER", raising=False)
    [made] = make_machines(tmp_path, 1, server_address())
    yield made
    made.power_off()


def own_files(machine):
    return {name: (machine.root / name).read_bytes() for name in OWN.split()}


def tokens_of_programs(machine):
    names = ("pages", "grader", "backup")
    return [read_json(machine.root / f"etc/gaia/{name}.json")["token"] for name in names]


def post(machine, path, body, token):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    pages = http.client.HTTPSConnection(machine.host, PORT, timeout=PATIENCE_S, context=context)
    try:
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        pages.request("POST", path, json.dumps(body), headers)
        answer = pages.getresponse()
        text = answer.read()
    finally:
        pages.close()
    assert answer.status == 200, text
    return json.loads(text)


def assert_school_works(machine, facts):
    """Uses the teacher's link and the app's file of the release."""
    assert status_of(machine)["software_version"] == __version__
    path, room = "/api/gaia.classroom.v1.ClassroomService/GetClassroom", {"classroomId": "5b"}
    roster = post(machine, path, room, facts["teacher_token"])["classroom"]
    assert roster["studentIds"] == list(STUDENTS)
    app = read_json(machine.root / "etc/gaia/apps/math.json")["token"]
    passed = post(machine, "/passes", {"studentId": "s-1", "appName": "math", **room}, app)["pass"]
    assert post(machine, PUBLISH, batch(), passed)["results"][0]["acceptedCount"] == 1


@each_release
def test_its_units_start_and_init_keeps_what_is_there(release, machine):
    facts = unpack_machine(release, machine)
    before = own_files(machine)
    tokens = tokens_of_programs(machine)
    for unit in (*SERVICES, "gaia-backup.service"):
        assert machine.systemctl("start", unit) == 0, unit

    machine.init()
    assert own_files(machine) == before
    assert tokens_of_programs(machine) == tokens
    # A later release may offer a new text for a file, but only for one that was edited.
    offered = {path.name for path in machine.root.glob("etc/**/*.new")}
    assert offered <= {"doors.toml.new", "worker.env.new"}
    assert status_of(machine)["cluster_id"] == facts["cluster_id"]
    assert_school_works(machine, facts)


@each_release
def test_a_new_machine_is_restored_from_its_backup_folder(release, machine, tmp_path):
    facts = unpack_machine(release, machine)
    before = own_files(machine)
    key = []
    if release in WITH_SETS:
        key = ["--passphrase-file", shutil.copy(machine.root / RECOVERY_KEY, str(tmp_path))]
    machine.lose_disk()
    machine.init("--restore", BACKUPS, "--host", machine.host, *key)
    assert own_files(machine) == before
    assert_school_works(machine, facts)


@pytest.mark.parametrize("release", oldest_and_newest_in_ci(WITH_SETS))
def test_a_sealed_set_up_gives_back_each_file(release, tmp_path):
    """`unpack_machine` seals it anew, so only here a command gets the bytes of the release."""

    def files_in(folder):
        found = (path for path in folder.rglob("*") if path.is_file())
        return {path.relative_to(folder): path.read_bytes() for path in found}

    unpack(HERE / release / "machine.tar.xz", tmp_path)
    copies, key = tmp_path / "copies", tmp_path / RECOVERY_KEY
    words = ["restore", f"{tmp_path}{BACKUPS}", "--copies-to", copies, "--passphrase-file", key]
    assert main([*map(str, words)]) == 0
    for name in ("etc/gaia", "var/lib/gaia/tls", "var/lib/gaia-web"):
        original = tmp_path / name
        assert files_in(copies / original.name) == files_in(original) != {}

"""The operators' manual on three machines with a live systemd."""

import json
import os
import re
import shlex
import shutil
import uuid

import pytest

from gaia_grpc import __version__
from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.cli.init.manual import PLACES, blocks
from tests.cli.init.school import NAME, Done, write_inputs
from tests.support.pages import ROOT
from tests.systemd.containers import open_network
from tests.systemd.image import (
    DEBIAN_PYTHON,
    PYTHON,
    RELEASE,
    RELEASE_COMMIT,
    TODAY,
    make_repository,
    run,
)

pytestmark = [
    pytest.mark.slow,
    pytest.mark.timeout(3_600),
]

OWN = "--credentials /var/lib/gaia/operator.json"
UNITS = "/etc/systemd/system"
BACKUPS = "/mnt/backup/gaia"
GET_PYTHON, _ = blocks("Python 3.15 on Debian", (ROOT / "docs/install.md").read_text("utf-8"))
ROSTER = """
import ssl, sys, urllib.request
path = "/api/gaia.classroom.v1.ClassroomService/GetClassroom"
headers = {"Authorization": f"Bearer {sys.argv[2]}", "Content-Type": "application/json"}
request = urllib.request.Request(sys.argv[1] + path, b'{"classroomId": "5b"}', headers)
print(urllib.request.urlopen(request, context=ssl._create_unverified_context()).read())
"""
HANDSHAKE = """
import contextlib, ssl
from gaia_grpc.web.signin.provider import _trusted
shown, there, back = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.MemoryBIO(), ssl.MemoryBIO()
shown.load_cert_chain("/usr/local/share/ca-certificates/school.crt", "/root/ca.key")
client = _trusted().wrap_bio(back, there, server_hostname="school")
for end in (client, shown.wrap_bio(there, back, server_side=True)):
    with contextlib.suppress(ssl.SSLWantReadError):
        end.do_handshake()
client.do_handshake()
"""
SECRETS = {
    "gaia": {"/var/lib/gaia/tls/ca.key", "/var/lib/gaia/operator.json", "/var/lib/gaia/raft.db"},
    "gaia-web": {
        "/etc/gaia/pages.json", "/etc/gaia/pages.key", "/etc/gaia/names.csv",
        "/var/lib/gaia-web/tokens.json",
    },
    "gaia-worker": {"/etc/gaia/grader.json"},
}  # fmt: skip
COPIED = {"/etc/gaia/backup.json", "/etc/gaia/apps/math.json", "/etc/gaia/worker.env"}


class School:
    """Three machines, and an operator who types what the manual prints."""

    def __init__(self, network):
        self.machines, self.folder = network.machines, network.folder
        self.first = self.machines[0]
        (self.folder / "inputs").mkdir()
        write_inputs(self.folder / "inputs")
        self.versions = make_repository(self.folder / "origin")
        self.words, self.key, self.link = {}, None, ""

    def begin(self, version):
        """Gives all machines an empty disk with that version, and empties the share."""
        if version not in self.versions:
            pytest.skip(f"needs the commit {RELEASE_COMMIT} in this clone")
        for each in self.machines:
            each.cut_power()
        shutil.rmtree(self.folder / "share", ignore_errors=True)
        (self.folder / "share/export").mkdir(parents=True)
        self.words, self.key = {}, None
        self.replace_disks(version, *self.machines)

    def replace_disks(self, version, *machines):
        layer = self.folder / f"installed-{version}"
        if not layer.exists():  # once for each version, since it takes long
            machines[0].insert_disk()
            machines[0].boot()
            machines[0].run("git clone --quiet /srv/origin gaia")
            machines[0].run(f"git reset --quiet --hard {version}; cp -r /srv/inputs/* .")
            if version == TODAY:
                self.type(machines[0], GET_PYTHON)
            machines[0].run("\n".join(self.printed(version, "1. Install")[0]))
            machines[0].save(layer, "opt", "root/gaia")
        for each in machines:
            each.insert_disk(layer)
        for each in machines:
            each.boot()

    def printed(self, version, heading):
        if version == TODAY:
            return blocks(heading)
        return blocks(heading, self.page(version, "production.md"))

    def page(self, version, name):
        origin = self.folder / "origin"
        return run("git", "-C", origin, "show", f"{version}:docs/operators/{name}").decode()

    def type(self, machine, lines, *, typed=None):
        said = ""
        for printed in lines:
            line = re.sub(r"--host \S+", f"--host {machine.host}", printed)
            line = re.sub(r"\b(TOKEN|N)\b", lambda found: self.words[found[0]], line)
            done = Done(
                0, machine.run(line, typed if re.search("--restore|--take", line) else None)
            )
            if found := re.search(r"gaia-join\S+", done.said):
                self.words["TOKEN"] = found[0]
            if "Write down this recovery key" in done.said:
                self.key = done.key
            if found := re.search(r"/#(\S+)", done.said):
                self.link = found[1]
            said += done.said
        return said

    def follow(self, *headings, version=TODAY):
        return "".join(
            self.type(self.machines[number], lines, typed=self.key)
            for heading in headings
            for place, *lines in self.printed(version, heading)
            for number in PLACES[place.removeprefix("# ")]
        )

    def one_after_another(self, lines, *machines):
        *_, wait = blocks("Replace the peers")
        for each in machines or self.machines:
            self.type(each, lines)
            self.type(self.first, wait)

    def status(self):
        own = f"{OWN} --cluster {self.first.host}:50051"
        call = f"/opt/gaia/bin/gaia call ClusterService/GetStatus {own}"
        return json.loads(self.first.run(call))

    def assert_works(self, url=f"https://{NAME}"):
        """All peers have caught up, and the teacher's link shows the class."""
        self.first.run(f"/opt/gaia/bin/gaia status --wait 120 {OWN} | grep '3 of 3 peers answer'")
        ask = shlex.join(("python3", "-c", ROSTER, url, self.link))
        self.first.wait_for(f"{ask} | grep s-1")

    def assert_ended(self, *credentials):
        for each in credentials:
            self.first.run(f"echo {shlex.quote(each)} > /root/lost.json")
            done = self.first.try_("gaia access list --credentials /root/lost.json")
            assert (done.code != 0, "token" in done.said) == (True, True), done.said


@pytest.fixture(scope="module")
def school(tmp_path_factory):
    folder = tmp_path_factory.mktemp("systemd")
    try:
        with open_network(folder) as network:
            yield School(network)
    finally:
        shutil.rmtree(folder)


def drop_in(machine, unit, name, *lines):
    text = shlex.quote("\n".join(lines))
    machine.run(f"mkdir -p {UNITS}/{unit}.d; echo {text} > {UNITS}/{unit}.d/{name}.conf")
    machine.run("systemctl daemon-reload")


def assert_secrets_are_apart(machine):
    """Lets each unit try all secrets, with its own user and inside its sandbox."""
    [backup, *_] = machine.run(f"ls {BACKUPS}/*.backup").split()
    others = {"/etc/shadow", "/etc/gaia-recovery.key", backup}
    secrets = {*COPIED, *others}.union(*SECRETS.values())
    machine.run(f"ls {' '.join(secrets)}")
    # A hidden file is an empty one.
    reads = '[ "$(head -c1 $f 2>/dev/null | wc -c)" = 1 ]'
    probe = f"for f in {' '.join(secrets)}; do {reads} && echo read $f; done"
    machine.run(f"echo {shlex.quote(probe)} > /usr/local/bin/probe")
    hidden = {"/etc/shadow", "/var/lib/gaia/operator.json", "/var/lib/gaia/raft.db"}
    for unit, own in {**SECRETS, "gaia-backup": secrets - hidden}.items():
        lines = (
            "ExecStartPost=-/bin/sh /usr/local/bin/probe",
            f"StandardOutput=append:/run/{unit}.out",
        )
        drop_in(machine, f"{unit}.service", "probe", "[Service]", *lines)
        machine.run(f"systemctl restart {unit}; rm {UNITS}/{unit}.service.d/probe.conf")
        found = re.findall(r"^read (\S+)$", machine.run(f"cat /run/{unit}.out"), re.M)
        assert set(found) == own, unit
    machine.run("systemctl daemon-reload")


def wait_for_backup_after(machine, older):
    machine.wait_for(f'[ "$(ls {BACKUPS}/*.backup | tail -1)" != {older.split()[-1]} ]')
    machine.wait_for("systemctl show gaia-backup -p ActiveState | grep =inactive")


def test_a_school_from_empty_machines_through_its_disasters(school):
    first, second, third = school.machines
    school.begin(TODAY)
    said = school.follow("2. Create the cluster", "3. Set up the first class")
    assert "shares its user" not in said
    assert "50051,50151" in first.run("cat /proc/sys/net/ipv4/ip_local_reserved_ports")
    school.assert_works()
    check_doctor(school)
    assert "3 students" in school.follow("5. Back up")
    assert first.try_(f"grep -rE 'PRIVATE KEY|Berg|s-1' {BACKUPS}").code == 1
    assert_secrets_are_apart(first)
    renew_while_running(school)

    # After a night off, the first machine is up before the others and before its share.
    drop_in(first, "gaia-backup.timer", "now", "[Timer]", "RandomizedDelaySec=0")
    drop_in(first, "gaia-backup.service", "soon", "[Service]", "RestartSec=3")
    older = first.run(f"ls {BACKUPS}/*.backup")
    first.shut_down()
    second.cut_power()
    third.cut_power()
    os.utime(first.disk / "files/var/lib/systemd/timers/stamp-gaia-backup.timer", (1e9, 1e9))
    share = (school.folder / "share/export").rename(school.folder / "share/away")
    (school.folder / "share/export").touch()  # systemd would create a missing folder
    first.boot()
    first.wait_for("journalctl -b -u gaia-backup | grep 'Scheduled restart'")
    (school.folder / "share/export").unlink()
    share.rename(school.folder / "share/export")
    first.wait_for("journalctl -b -u gaia-backup | grep 'error: .*leader'")
    second.boot()
    third.boot()
    wait_for_backup_after(first, older)
    school.assert_works()
    assert "50051,50151" in first.run("cat /proc/sys/net/ipv4/ip_local_reserved_ports")
    # In CI, cli/init/test_production.py types the same commands, with a fake `systemctl`.
    if os.environ.get("GAIA_LONG"):
        lose_one_machine_and_then_all(school)


def lose_one_machine_and_then_all(school):
    first = school.first
    lost = [
        first.run(f"cat {each}")
        for each in ("/var/lib/gaia/operator.json", "/etc/gaia/backup.json")
    ]
    school.replace_disks(TODAY, first)
    first.run("useradd --system other; useradd --system another")  # so the users get other ids
    school.follow("Replace the first machine")
    school.assert_works()
    school.assert_ended(*lost)
    assert_secrets_are_apart(first)

    lost = [each.run("cat /var/lib/gaia/operator.json") for each in school.machines]
    school.replace_disks(TODAY, *school.machines)
    assert "3 students" in school.follow("Restore")
    school.assert_works()
    school.assert_ended(*lost)
    check_doctor(school)


def check_doctor(school, students=3):
    [[_, line]] = blocks("4. Check and monitor")
    said = school.first.try_(line).said
    assert "ok   peers: all 3 answer" in said
    assert re.search(rf"ok   newest backup: \S+ holds 1 classroom, {students} students", said)
    # The tests' machine may be slow or full, and nobody trusts the tests' certificate.
    assert set(re.findall(r"^FIX +(\w+)", said, re.M)) <= {"disk", "open", "clocks"}, said


def renew_while_running(school):
    """The pages take a new certificate without a restart, and can still read new names."""
    first, new = school.first, school.folder / "inputs/new"
    new.mkdir()
    write_inputs(new)
    process = first.run("systemctl show gaia-web -p MainPID")
    first.run("sed -i s/Berg/Hill/ export/users.csv")
    pair = "--tls-cert /srv/inputs/new/fullchain.pem --tls-key /srv/inputs/new/privkey.pem"
    first.run(f"gaia init --roster export {pair}")
    first.run(
        "setpriv --reuid gaia-web --regid gaia-web --clear-groups grep Hill /etc/gaia/names.csv"
    )
    show = f"import ssl; print(ssl.get_server_certificate(('{NAME}', 443)))"
    part = (new / "fullchain.pem").read_text().splitlines()[1]
    first.wait_for(f'python3 -c "{show}" | grep -F -- {part}')
    assert first.run("systemctl show gaia-web -p MainPID") == process


def work_through_a_night(school):
    """Runs the release's line for cron on a changed export, and then the backup's unit."""
    first = school.first
    [line] = re.findall(r"^30 4 \* \* \* gaia (.*)", school.page(RELEASE, "rosters.md"), re.M)
    new = f"s-{uuid.uuid4().hex[:8]}"
    first.run(f"echo {new},student,New,Student,,, >> export/users.csv")
    first.run(f"echo 5b,{new},student >> export/enrollments.csv")
    first.run("rm -f /srv/export.zip; python3 -m zipfile -c /srv/export.zip export/*.csv")
    first.run(f"runuser -u gaia -- {line}")
    assert new in first.run(f"/opt/gaia/bin/gaia classrooms show 5b {OWN}")
    first.wait_for("systemctl show gaia-backup -p ActiveState | grep =inactive")
    older = first.run(f"ls {BACKUPS}/*.backup")
    first.run("systemctl restart gaia-backup")
    wait_for_backup_after(first, older)
    school.assert_works()


def running_pythons(machine):
    """Returns the interpreters of the peer, the web server and the worker."""
    ids = "systemctl show --property=MainPID --value gaia gaia-web gaia-worker"
    return set(machine.run(f"for id in $({ids}); do readlink /proc/$id/exe; done").split())


def add_private_ca(machine):
    """Installs a CA, and returns a command that fails unless the sign-in trusts it."""
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout /root/ca.key"
    authority = "-subj /CN=school -addext keyUsage=keyCertSign,digitalSignature"
    machine.run(
        f"openssl req -x509 {key} {authority} -out /usr/local/share/ca-certificates/school.crt;"
        "update-ca-certificates"
    )
    return shlex.join(("/opt/gaia/bin/python", "-Ic", HANDSHAKE))


def test_the_last_release_is_upgraded_with_a_roll_back_and_its_nightly_jobs_go_on(school):
    first = school.first
    school.begin(RELEASE)
    school.follow("2. Create the cluster", "3. Set up the first class", version=RELEASE)
    prepare, replace, _ = blocks("Replace the peers")
    school.type(first, prepare)
    old = school.status()
    school.words["N"] = str(old["featureLevel"])
    trusts_private_ca = add_private_ca(first)
    first.run(trusts_private_ca)
    assert "found no Python 3.15" in first.try_("git pull; deploy/install.sh").said
    for each in school.machines:
        school.type(each, GET_PYTHON)
    school.one_after_another(replace, first)
    assert school.status()["softwareVersion"] == __version__
    assert running_pythons(first) == {f"/opt/python/bin/python{PYTHON}"}
    first.run(trusts_private_ca)
    work_through_a_night(school)
    first.run("gaia init")  # as for the night's new names; it writes this version's units

    school.one_after_another(*blocks("Roll back"), first)
    assert school.status()["softwareVersion"] == old["softwareVersion"] == RELEASE
    assert running_pythons(first) == {f"/usr/bin/python{DEBIAN_PYTHON}"}
    work_through_a_night(school)

    school.one_after_another(replace)
    for lines in blocks("Finish"):
        school.one_after_another(lines)
    assert school.status()["featureLevel"] > old["featureLevel"]
    work_through_a_night(school)
    for each in school.machines:
        assert each.run("find /etc -name 'gaia*.new' -o -path '/etc/gaia/*.new'") == ""
        assert "nothing was changed" in each.run("gaia init")
        assert each.run("cat /opt/gaia/previous-python") == f"{DEBIAN_PYTHON}\n"
    check_doctor(school, students=6)


@pytest.mark.long
def test_an_open_cluster_of_the_last_release_is_upgraded(school):
    first, gaia = school.first, "/opt/gaia/bin/gaia"
    school.begin(RELEASE)
    peers = "".join(f'{each.name} = "{each.host}:50151"\n' for each in school.machines)
    cluster = ",".join(f"{each.host}:50051" for each in school.machines)
    for each in school.machines:
        options = (
            f'node_id = "{each.name}"\nlisten = "{each.host}:50051"\ndata_dir = "/var/lib/gaia"\n'
            f'peer_listen = "{each.host}:50151"\ninsecure = true\n[peers]\n{peers}'
        )
        each.run(f"cp deploy/systemd/gaia{{,-web}}.service {UNITS}; mkdir /etc/gaia")
        each.run("systemd-sysusers $PWD/deploy/systemd/gaia.sysusers.conf")
        each.run(f"echo {shlex.quote(options)} > /etc/gaia/peer.toml")
        each.run("echo GAIA_BOOTSTRAP=true > /run/gaia-first-start.env")
        each.run("systemctl daemon-reload; systemctl start gaia; rm -f /run/gaia-first-start.env")
    web = f"GAIA_CLUSTER={cluster}\nWEB_OPTIONS=--insecure --listen {first.host}:8080"
    first.run(f"echo {shlex.quote(web)} > /etc/gaia/web.env; systemctl start gaia-web")
    wait = f"{gaia} status --wait 120 --cluster {cluster}"
    first.run(f"{wait}; {gaia} classrooms add 5b --student s-1 --cluster {cluster}")
    first.wait_for("ls /var/lib/gaia-web/tokens.json")
    token = json.loads(first.run("cat /var/lib/gaia-web/tokens.json"))["operator"]

    status = f"{gaia} call ClusterService/GetStatus --cluster {cluster}"
    school.words["N"] = str(json.loads(first.run(status))["featureLevel"])
    _, replace, _ = blocks("Replace the peers")
    for each in school.machines:
        school.type(each, [*GET_PYTHON, *replace, wait])
    for each in school.machines:
        school.type(each, [*blocks("Finish")[0], wait])
    first.wait_for(f"{status} | grep '\"featureLevel\": {FEATURE_LEVEL}'")
    ask = shlex.join(("python3", "-c", ROSTER, f"http://{first.host}:8080", token))
    school.machines[1].wait_for(f"{ask} | grep s-1")

"""The manifest's pods follow the Kubernetes steps of docs/operators/containers.md."""

import json
import re
import shutil
import ssl
from urllib.request import Request, urlopen

import pytest

from gaia_grpc.client import connect_blocking
from gaia_grpc.errors import GaiaError
from tests.cli.init.school import write_inputs
from tests.containers import host
from tests.containers.downloads import BASE_IMAGE
from tests.containers.host import CLONE, blocks, inline, shell
from tests.containers.pods import MANIFEST, NETWORK, Pod, read_workloads, type_commands
from tests.support.pages import ROOT
from tests.systemd.containers import wait_until
from tests.systemd.image import RELEASE

[BUILD, *_] = blocks("The image")[0].splitlines()
[MAKE_SECRETS, _] = blocks("Kubernetes")
[MAKE_ACCOUNTS] = blocks("Accounts")
[WAIT] = re.findall(r"(kubectl exec .*?) &&", blocks("Update")[0])
OPEN_MANIFEST = f"8096c761:{MANIFEST}"
"""That of 0.12.0, which the operator of an open cluster still uses."""


class Namespace:
    """The pods of one manifest. Those of the next one get the same volumes."""

    def __init__(self, folder, manifest):
        workloads = read_workloads(manifest)
        self.peers = [
            Pod(f"gaia-{number}", workloads["gaia"], folder, f"--publish={port}:50051")
            for number, port in enumerate(host.PORTS.split(","))
        ]
        names = ("gaia-web", "gaia-grader", "gaia-backup")
        self.web, self.grader, self.backup = (Pod(each, workloads[each], folder) for each in names)

    def start_peers(self, *variables):
        for peer in self.peers:
            first_start = dict.fromkeys(variables, "true")
            peer.run("--detach", config_maps={"gaia-first-start": first_start})

    def wait_for_peers(self):
        for peer in self.peers:
            wait_until(peer.passes_probes)

    def start_programs(self):
        for pod in (self.web, self.grader):
            pod.run("--detach", "--restart=always")
        wait_until(self.web.passes_probes)
        host.wait_for_grader(self.grader.name)

    def stop_programs(self):
        for pod in (self.web, self.grader):
            pod.delete()

    def update(self):
        for peer in self.peers:
            type_commands(WAIT)
            old_address = peer.address()
            peer.delete()
            # Takes the free address, because a new pod gets another one.
            shell(f"docker run --detach --network={NETWORK} {BASE_IMAGE} sleep infinity")
            peer.run("--detach")
            assert peer.address() != old_address
        host.peers()

    def restore(self):
        first = self.peers[0]
        for peer in self.peers:
            peer.delete()
            shutil.rmtree(peer.volume("data"))
        _, *args = inline("gaia restore").split()
        backups = self.backup.mount("backups", "/backups:ro")
        first.run("--rm", backups, first.mount("ca", "/run/gaia-ca"), args=args)
        self.start_peers("GAIA_JOIN")
        wait_until(first.passes_probes)
        type_commands(*(line for line in MAKE_ACCOUNTS.splitlines() if "access recover" in line))
        add = inline("kubectl exec gaia-0 -- gaia peers add")
        for peer in self.peers[1:]:
            wait_until(lambda name=peer.name: "waiting_to_be_added" in host.logs(name))
            type_commands(add.replace("gaia-1", peer.name))
        host.peers()


@pytest.fixture(autouse=True)
def network():
    with host.cleaning_up():
        shell(f"docker network create {NETWORK}")
        yield


def make_accounts(monkeypatch):
    """The host's client gets a file too, with the published ports."""
    type_commands(MAKE_ACCOUNTS)
    own = json.loads(type_commands("kubectl exec gaia-0 -- gaia access add pat --role operator"))
    (CLONE / "pat.json").write_text(json.dumps(own | {"addresses": host.PORTS.split(",")}))
    monkeypatch.setenv("GAIA_CREDENTIALS", str(CLONE / "pat.json"))


def make_certificate(folder):
    (folder / "inputs").mkdir()
    write_inputs(folder / "inputs")
    shell(f"cp {folder}/inputs/*.pem .", CLONE)


def assert_only_people_with_tokens_get_in(pods):
    with (
        pytest.raises(GaiaError),
        connect_blocking(host.PORTS, credentials="", timeout=3) as anybody,
    ):
        anybody.tasks.enqueue(host.TASK_TYPE, b"")
    shell("gaia classrooms add 5b --teacher kim --student s-1")
    link = type_commands("kubectl exec gaia-0 -- gaia access add kim --role teacher --link")
    url = f"https://{pods.web.address()}:8443/api/gaia.classroom.v1.ClassroomService/GetClassroom"
    headers = {"Content-Type": "application/json"}
    unchecked = ssl._create_unverified_context()
    with pytest.raises(OSError, match="401") as refusal:
        urlopen(Request(url, b'{"classroomId": "5b"}', headers), context=unchecked)
    refusal.value.close()
    headers["Authorization"] = f"Bearer {link.strip().partition('#')[2]}"
    with urlopen(Request(url, b'{"classroomId": "5b"}', headers), context=unchecked) as response:
        assert b"s-1" in response.read()


def test_the_pods_start_secure_and_survive_an_update_and_a_restore(tmp_path, monkeypatch):
    pods = Namespace(tmp_path, (CLONE / MANIFEST).read_text())
    shell(BUILD, CLONE)
    make_certificate(tmp_path)
    type_commands(MAKE_SECRETS)
    pods.start_peers("GAIA_BOOTSTRAP")
    pods.wait_for_peers()
    make_accounts(monkeypatch)
    pods.start_programs()
    with host.writing():
        pods.update()
    saved = host.stored_tasks()
    pods.backup.run("--rm")
    host.write_task()
    pods.restore()
    assert host.stored_tasks() == saved
    assert_only_people_with_tokens_get_in(pods)
    pods.backup.run("--rm")


def test_the_open_pods_of_the_release_are_updated_and_become_secure(tmp_path, monkeypatch):
    shell(f"git reset --hard {RELEASE}; {BUILD}", CLONE)
    manifest = shell(f"git show {OPEN_MANIFEST}", ROOT).replace("[web,", "[web, --insecure,")
    released = Namespace(tmp_path, manifest)
    authority, python, tokens = MAKE_SECRETS.partition("python")
    type_commands(python + tokens)
    released.start_peers("GAIA_BOOTSTRAP")
    released.wait_for_peers()
    released.start_programs()
    host.write_task()
    released.backup.run("--rm")

    shell(f"git pull; {BUILD}", CLONE)
    updated = Namespace(tmp_path, manifest)
    with host.writing():
        released.stop_programs()
        updated.start_programs()
        updated.update()
    updated.backup.run("--rm")
    tasks = host.stored_tasks()

    secure = Namespace(tmp_path, (CLONE / MANIFEST).read_text())
    make_certificate(tmp_path)
    type_commands(authority)
    for peer in updated.peers:
        peer.delete()
    secure.start_peers()
    secure.wait_for_peers()
    make_accounts(monkeypatch)
    updated.stop_programs()
    secure.start_programs()
    assert {*tasks, host.write_task()} == host.stored_tasks()
    assert_only_people_with_tokens_get_in(secure)
    secure.backup.run("--rm")

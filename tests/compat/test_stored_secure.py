"""A secure cluster of a release opens with the code of today; its files give the same rights."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import grpc
import pytest

from gaia_grpc.cli.main import main
from gaia_grpc.testing import Cluster
from tests.compat.calls import Peer, differences
from tests.compat.record import PEERS, PRINCIPALS, secure_outputs
from tests.compat.releases import Stored, UpgradedCluster, releases_with, wait_for_level_of_today

pytestmark = pytest.mark.e2e


class SecureCluster(UpgradedCluster):
    """Its own calls use the stored CA and the stored token of the first operator."""

    def __init__(self, stored, **options):
        super().__init__(stored, secure=True, **options)

    def _prepare(self):
        super()._prepare()
        shutil.copy(self._stored.folder / "files" / "operator.json", self.credentials)
        shutil.copytree(self.peer("n1").data_dir / "tls", Path(self.credentials).with_name("tls"))


class RestoredCluster(SecureCluster):
    """One peer with the sealed backup, and with the CA of the stored cluster."""

    def __init__(self, stored, **options):
        super().__init__(stored, backup=stored.folder / "sealed.backup", **options)
        self._count = 1

    def _restore(self, backup):
        peer, folder = self.peer("n1"), self._stored.folder
        self.wipe("n1")
        words = ["restore", backup, "--passphrase-file", folder / "passphrase.txt"]
        words += ["--tls", folder / "peers" / "n1" / "tls", "--data-dir", peer.data_dir]
        assert main([*map(str, words), "--peer-listen", peer.peer_address]) == 0


@pytest.fixture(scope="module", params=releases_with("secure.tar.xz"))
def stored(request, tmp_path_factory) -> Stored:
    return Stored.unpack(request.param, "secure.tar.xz", tmp_path_factory.mktemp("secure"))


@pytest.fixture(scope="module")
def upgraded(stored) -> Iterator[Cluster]:
    with SecureCluster(stored, environment=stored.held) as cluster:
        yield cluster


def assert_same_rights(stored, cluster):
    """Uses each stored file for a call of its role, and for one that it may not make."""

    def ask(name, method, **request):
        with Peer(cluster.address("n1"), stored.folder / "files" / f"{name}.json") as peer:
            return peer.ask(method, request)

    def refusal(name, method, **request):
        with pytest.raises(grpc.RpcError) as refused:
            ask(name, method, **request)
        return refused.value.code().name

    get_task, task = "TaskService/GetTask", {"task_id": "t-000000000002"}
    for name, payload in (("pat", b"essay 7"), ("grader", b"essay 7"), ("viewer", b"")):
        assert ask(name, get_task, **task)["task"]["payload"] == payload.hex()
    for name in ("kim", "tablet"):
        assert refusal(name, get_task, **task) == "PERMISSION_DENIED"
    for name in ("revoked", "removed", "expired"):
        assert refusal(name, get_task, **task) == "UNAUTHENTICATED"
    get_room = "ClassroomService/GetClassroom"
    room = ask("kim", get_room, classroom_id="5b oak-1")["classroom"]
    assert (room["school_id"], room["student_ids"]) == ("oak-1", ["zoë@oak-1.example"])
    assert refusal("kim", get_room, classroom_id="room-1") == "NOT_FOUND"


def principal_changes(stored, cluster):
    with Peer(cluster.address("n1"), cluster.credentials) as peer:
        now = peer.ask("AccessService/ListPrincipals", {})["principals"]
    assert {each["principal_id"] for each in now} == {"operator", *PRINCIPALS} - {"removed"}
    found = differences(stored.answers["principals"], now)
    return [each for each in found if ".last_use_time:" not in each]  # the tests use the tokens


def test_secure_peers_start_on_stored_directories_and_answer_as_before(stored, upgraded):
    stored.assert_same_state(upgraded)
    for node_id in PEERS:
        assert stored.changes(upgraded, node_id) == []
    assert principal_changes(stored, upgraded) == []


def test_stored_credentials_have_the_rights_that_they_had(stored, upgraded):
    assert_same_rights(stored, upgraded)


def test_the_stored_audit_is_read(stored, upgraded):
    recorded = stored.answers["audit"]["events"]
    with Peer(upgraded.address("n1"), upgraded.credentials) as peer:
        now = peer.ask("AccessService/ListAuditEvents", {"page_size": len(recorded)})["events"]
    assert list(differences(recorded, now)) == []
    assert [each["target"] for each in now if each["principal_id"] == "kim"] == [
        "classroom:5b oak-1"
    ]


def test_a_sealed_backup_is_restored_and_commands_print_every_field_that_they_printed(stored):
    with RestoredCluster(stored, environment=stored.held) as cluster:
        assert stored.changes(cluster, "n1", restored=True) == []
        assert principal_changes(stored, cluster) == []
        assert_same_rights(stored, cluster)
        with Peer(cluster.address("n1"), cluster.credentials) as peer:
            # The audit of a change has more fields than that of a read.
            peer.ask("ClassroomService/PutClassroom", {"classroom_id": "new"})
        recorded = stored.answers["outputs"]
        for command, fields in secure_outputs(cluster, recorded).items():
            assert set(recorded[command]) - set(fields) == set(), command


def test_data_and_rights_are_whole_at_the_feature_level_of_today(stored):
    with RestoredCluster(stored) as cluster:
        wait_for_level_of_today(cluster)
        assert stored.losses(cluster, "n1") == []
        assert_same_rights(stored, cluster)


def test_a_sealed_backup_needs_its_passphrase(stored, capsys):
    assert main(["restore", str(stored.folder / "sealed.backup"), "--check"]) == 2
    assert "--passphrase-file" in capsys.readouterr().err

"""The Compose commands of docs/operators/containers.md, as printed."""

import json
import re
from urllib.request import urlopen

import pytest

from gaia_grpc.state.base.commands import FEATURE_LEVEL
from tests.containers import host
from tests.containers.host import CLONE, COMPOSE_FOLDER, blocks, inline, shell
from tests.systemd.containers import wait_until
from tests.systemd.image import RELEASE

PEERS = {"gaia-n1-1", "gaia-n2-1", "gaia-n3-1"}
ALL = {*PEERS, "gaia-web-1", "gaia-grader-1", "gaia-backup-1"}
START, SHOW = blocks("Docker Compose")
BACK_UP = inline("docker compose exec backup")


def links():
    """Returns the links in the web server's log. They contain its tokens."""
    wait_until(lambda: "http://localhost:8080" in host.logs("gaia-web-1"))
    return set(re.findall(r"http://localhost:8080\S*", shell(SHOW)))


def backups():
    return set(shell("docker compose exec backup find . -name '*.backup'").split())


def levels():
    return {peer["featureLevel"] for peer in host.peers()}


class TestNewCluster:
    @pytest.fixture(scope="class", autouse=True)
    @staticmethod
    def cluster():
        with host.cleaning_up():
            shell(START, cwd=CLONE)
            yield

    def test_the_first_backup_needs_no_retry(self):
        wait_until(backups)  # gives up before the retry, which comes after five minutes

    def test_the_host_can_use_each_service(self, tmp_path):
        assert set(host.containers()) == ALL
        assert host.write_task() in host.stored_tasks()
        metrics = [f"http://127.0.0.1:{port}/metrics" for port in (9464, 9465, 9466)]
        for url in (*links(), *metrics):
            with urlopen(url, timeout=60) as response:
                assert b"gaia" in response.read().lower()
        host.wait_for_grader("gaia-grader-1")
        shell("gaia backup school.backup; gaia restore school.backup --check", cwd=tmp_path)

    def test_replacing_a_peer_touches_one_container_and_fails_no_call(self):
        [replace] = blocks("Replace a peer")
        shell("docker compose exec n3 touch old-volume")
        before = host.containers()
        with host.writing():
            shell(replace)
            host.peers()
        assert host.restarted_since(before) == {"gaia-n3-1"}
        shell("docker compose exec n3 test ! -e old-volume")
        replaced = host.containers()
        shell(START.splitlines()[-1])
        assert host.restarted_since(replaced) == set()

    def test_a_restore_brings_back_the_backup_and_keeps_the_links(self):
        verify, restore = blocks("Restore")
        wait_until(backups)  # or the service's first backup could become the newest
        host.write_task()
        saved, old_links = host.stored_tasks(), links()
        shell(BACK_UP)
        host.write_task()
        shell(verify)
        shell(restore)
        host.peers()
        assert host.stored_tasks() == saved
        assert host.write_task() in host.stored_tasks()
        assert links() == old_links
        assert set(host.containers()) == ALL

    def test_the_backups_outlive_the_other_volumes(self):
        shell(inline("docker compose down --volumes"))
        assert shell("docker volume ls --quiet --filter name=gaia_").split() == ["gaia_backups"]
        shell(blocks("Restore")[0])


def images():
    return {each["Image"] for each in host.containers().values()}


def test_a_released_cluster_is_upgraded_in_turn_and_its_file_still_works():
    prepare, loop = blocks("Upgrade")
    with host.cleaning_up():
        shell(f"git reset --hard {RELEASE}")
        shell(START, cwd=CLONE)
        shell("docker compose exec backup gaia backup /var/lib/gaia --keep 14")
        [level], old_links, old_backups, old_images = levels(), links(), backups(), images()
        assert str(level) in shell(inline("docker compose exec web gaia peers")).split()
        with host.writing():
            shell(prepare.replace("=N", f"={level}"))
            shell(loop)
            [built] = json.loads(shell("docker image inspect gaia"))
            assert images() == {built["Id"]} != old_images
            assert levels() == {level}
            pinned = host.containers()
            shell(f"rm .env; {loop}")
            wait_until(lambda: levels() == {FEATURE_LEVEL})
        assert host.restarted_since(pinned) == PEERS
        host.wait_for_grader("gaia-grader-1")
        assert links() == old_links
        wait_until(lambda: backups() > old_backups)

        tasks = host.stored_tasks()
        released = shell(f"git show {RELEASE}:./compose.yaml")
        (COMPOSE_FOLDER / "compose.yaml").write_text(released)
        shell("docker compose up --wait")
        assert images() == {built["Id"]}
        assert set(host.containers()) == ALL
        assert links() == old_links
        assert {*tasks, host.write_task()} == host.stored_tasks()

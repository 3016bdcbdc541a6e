"""The commands for emergencies, with each pair of a mode and an option, to their end.

The other tables show that a value reaches the first function. Here each mode runs with all options
at once, as text and as JSON, and the test looks at what is left on the disk or in the cluster.
"""

import json
import shlex
import shutil
from datetime import UTC, datetime
from types import SimpleNamespace

import pytest

from gaia_grpc.cli import connect
from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep.backup_order import new_file
from gaia_grpc.cli.upkeep.setup_copy import unpack_setup
from gaia_grpc.client import connect_blocking
from gaia_grpc.node.members.membership import decode_configuration
from gaia_grpc.offline.recovery import back_up_directory, is_encrypted, verify_backup
from gaia_grpc.raft.types import EntryKind
from gaia_grpc.testing import free_ports
from gaia_grpc.testing.nats_servers import NatsServers
from tests.cli.options.program import options_in, options_of
from tests.cli.quick_keys import quick_key
from tests.e2e.test_addresses import move
from tests.support.buggy_peer import plant
from tests.support.failed_log import POISONED, TERM, FailedLog, files_of, stored
from tests.support.patience import PATIENCE_S

RUNNING = "--cluster {cluster} --credentials {credentials}"
STOPPED = "--data-dir {stopped}"
MODES = {
    "backup": [
        f"{target} {source}"
        for target in ("{file}", "{folder} --keep 1", "{folder} --keep-days 1")
        for source in (RUNNING, STOPPED)
    ],
    "restore": [
        f"{source} {target}"
        for target in (
            "--data-dir {new}",
            "--check",
            "--drill",
            "--copies-to {new}",
            "--engine {engine} --data-dir {new}",
        )
        for source in ("{file}", "{folder}")
    ],
    "repair": ["{entry}", "{entry} --yes"],
    "access recover": ["--data-dir {copy}", "--data-dir {copy} --peer {peer}"],
    "clock confirm": ["", "--yes"],
    "clock take-back": ["", "--yes"],
    "peers remove": ["n2", "n2 --yes"],
    "peers add": ["n2={peer}"],
    "peers move": ["n2={peer}"],
}
OPTIONS = {
    "backup": "--passphrase-file {passphrase} --force --also {setup}",
    "restore": "--passphrase-file {passphrase} --tls {tls} --node-id north "
    "--peer-listen 127.0.0.1:7777 --cell oak --force --engine-credentials {login}",
    "repair": "--data-dir {stopped} --force",
    "access recover": "--name {name}",
    "clock confirm": RUNNING,
    "clock take-back": f"{RUNNING} --since 2020-01-01",
    "peers remove": RUNNING,
    "peers add": RUNNING,
    "peers move": RUNNING,
}
PASSPHRASE = b"correct horse"
SHIFTED = ("-m", "tests.support.shifted_peer")
DAY_S = 86_400


def lines_of(command, styles=("", " --json")):
    styles = styles if "--json" in options_of(command) else ("",)
    return [f"{command} {mode} {OPTIONS[command]}{at}" for mode in MODES[command] for at in styles]


def each_line(command):
    names = [at.replace(OPTIONS[command], "").replace(RUNNING, "") for at in lines_of(command)]
    ids = [" ".join(each.removeprefix(command).split()) for each in names]
    return pytest.mark.parametrize("line", lines_of(command), ids=ids)


@pytest.mark.parametrize("command", MODES)
def test_each_option_is_in_a_mode_or_in_all_of_them(command):
    used = {name for line in lines_of(command) for _, name in options_in(line)}
    assert used == {*options_of(command)}


@pytest.fixture(scope="module", autouse=True)
def _quick_keys_and_patience():
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("gaia_grpc.storage.sealed_file._key", quick_key)
        patch.setattr(connect, "REACH_TIMEOUT_S", PATIENCE_S)
        yield


@pytest.fixture
def run(capsys):
    """Returns what a command prints; with --json, parsed."""

    def run(line, *, code=0, **values):
        words = [each.format(**values) for each in shlex.split(line)]
        capsys.readouterr()
        ended, said = main(words), capsys.readouterr()
        assert ended == code, said.err
        return said.err if code else json.loads(said.out) if "--json" in words else said.out

    return run


def place_of(cluster):
    return {"cluster": cluster.address("n1"), "credentials": cluster.credentials}


def payloads(cluster, **options):
    options = {"credentials": cluster.credentials, **options}
    with connect_blocking(cluster.addresses, timeout=PATIENCE_S, **options) as client:
        return [client.tasks.get(task.task_id).task.payload for task in client.tasks.list()]


@pytest.fixture(scope="module")
def school(tmp_path_factory, gaia_module_cluster, _quick_keys_and_patience):
    """A secure peer with a task, a copy of its directory, and a folder with its sealed backup."""
    root, cluster = tmp_path_factory.mktemp("school"), gaia_module_cluster(1, secure=True)
    with connect_blocking(credentials=cluster.credentials, timeout=PATIENCE_S) as client:
        client.tasks.enqueue("grade", b"essay")
    cluster.terminate("n1", PATIENCE_S)
    stopped = shutil.copytree(cluster.peer("n1").data_dir, root / "stopped")
    cluster.restart("n1", timeout=PATIENCE_S)
    files = {"passphrase": PASSPHRASE, "setup": b"the set-up", "login": b"kim:dummy"}
    for name, content in files.items():
        (root / name).write_bytes(content)
    values = {name: root / name for name in files} | place_of(cluster)
    values |= {"stopped": stopped, "tls": stopped / "tls", "folder": root / "backups"}
    values["folder"].mkdir()
    line = f"backup {{folder}} --keep 1 {STOPPED} {OPTIONS['backup']}"
    assert main([each.format(**values) for each in line.split()]) == 0
    [values["file"]] = values["folder"].glob("*.backup")
    return SimpleNamespace(cluster=cluster, values=values, id=cluster.status("n1").cluster_id)


def assert_has_setup(folder):
    assert [each.read_bytes() for each in folder.rglob("setup")] == [b"the set-up"]


@each_line("backup")
def test_backup(line, school, run, tmp_path):
    (folder := tmp_path / "backups").mkdir()
    old = new_file(folder, datetime(2026, 1, 1, tzinfo=UTC))
    back_up_directory(school.values["stopped"], old)
    values = school.values | {"folder": folder, "file": old}
    if "{file}" in line:
        assert "--also needs --keep" in run(line, code=2, **values)
        line = line.replace("--also {setup}", "")
    said = run(line, **values)
    [file] = folder.glob("*.backup")
    found = verify_backup(file, PASSPHRASE)
    assert (is_encrypted(file), found.cluster_id, file == old) == (
        True,
        school.id,
        "{file}" in line,
    )
    assert said["file"] == str(file) if "--json" in line else str(file) in said
    if "{folder}" in line:
        unpack_setup(file, tmp_path / "copies", PASSPHRASE)
        assert_has_setup(tmp_path / "copies")


@pytest.fixture(scope="module")
def nats(tmp_path_factory):
    login = "authorization { user: kim, password: dummy }"
    servers = NatsServers(tmp_path_factory.mktemp("nats"), free_ports(2), login)
    servers.start()
    yield servers
    servers.stop()


@each_line("restore")
def test_restore(line, school, run, tmp_path, request, monkeypatch):
    values = school.values | {"new": (new := tmp_path / "new")}
    if "--engine " in line:
        monkeypatch.setenv("GAIA_STREAM_COPIES", "1")
        monkeypatch.setenv("GAIA_STREAM_START_MS", str(int(1_000 * PATIENCE_S)))
        values["engine"] = request.getfixturevalue("nats").url
        run(line, **values | {"new": tmp_path / "earlier"})  # so that --force has work to do
    before = files_of(values["folder"])
    said, is_json = run(line, **values), "--json" in line
    assert (files_of(values["folder"]), new.exists()) == (before, "{new}" in line)
    if "--copies-to" in line:
        assert_has_setup(new)
        assert said["folder"] == str(new) if is_json else str(new) in said
        return
    assert said["sourceClusterId"] == school.id if is_json else "1 task" in said
    if "--data-dir" in line:
        assert (new / "tls/ca.pem").read_bytes() == (values["tls"] / "ca.pem").read_bytes()
    if "--engine " in line:
        assert "cell oak exists" in run(line.replace("--force", ""), code=2, **values)
        assert is_json or f"--cell oak --engine-credentials {values['login']}" in said
    elif "--data-dir" in line:
        _, [member] = decode_configuration(stored(new).snapshot.configuration)
        assert (member.node_id, member.peer_address) == ("north", "127.0.0.1:7777")
        assert back_up_directory(new, tmp_path / "again").former_cluster_ids == (school.id,)
        assert is_json or f"north --peer-listen 127.0.0.1:7777 --data-dir {new}" in said
        assert is_json or "its CA is new" not in said


@each_line("repair")
def test_repair(line, run, tmp_path, monkeypatch):
    plant(monkeypatch.setattr)
    failed = FailedLog(tmp_path)
    index = failed.add(**POISONED)
    values = {"entry": f"{TERM}/{index}", "stopped": failed.store(applied=index)}
    assert "may have applied" in run(line.replace("--force", ""), code=1, **values)
    said, writes = run(line, **values), "--yes" in line
    assert (stored(failed.path).entries[-1].kind is EntryKind.NOOP) == writes
    assert (said["blanked"] if "--json" in line else "blanked" in said) == writes


@each_line("access recover")
def test_access_recover(line, school, run, tmp_path):
    peer, file = school.cluster.peer("n1"), tmp_path / "operator.json"
    name = "pat" if "--peer" in line else "lee"  # each line makes an operator of its own
    shutil.copytree(peer.data_dir / "tls", tmp_path / "tls")
    if "--peer" not in line:
        saved = {"node_id": "n1", "listen": peer.address, "peer_listen": peer.peer_address}
        saved["peers"] = [f"n1={peer.peer_address}"]
        lines = [f"{name} = {json.dumps(value)}\n" for name, value in saved.items()]
        (tmp_path / "serve.toml").write_text("".join(lines))
    file.write_text(run(line, name=name, copy=tmp_path, peer=peer.peer_address))
    file.chmod(0o600)
    assert payloads(school.cluster, credentials=file) == [b"essay"]
    found = run(
        "call AccessService/GetPrincipal {request} --credentials {file}",
        request=json.dumps({"principalId": name}),
        file=file,
    )
    assert "ROLE_OPERATOR" in found


def set_clock(cluster, days):
    cluster.kill("n1")
    cluster.set_environment("n1", {"PEER_WALL_SHIFT_S": str(days * DAY_S)})
    cluster.restart("n1", timeout=PATIENCE_S)


@pytest.mark.parametrize("style", ["", " --json"])
def test_clock_confirm_and_take_back(style, gaia_cluster, run):
    def errors_ms():
        clock = run(f"clock list {RUNNING} --json", **place)
        return int(clock.get("behindMs", 0)), int(clock.get("aheadMs", 0))

    # No skip explains the time of a cluster that was created ahead, so it needs --since.
    ahead = {"PEER_WALL_SHIFT_S": str(2 * DAY_S)}
    cluster = gaia_cluster(1, secure=True, program=SHIFTED, environment=ahead)
    place = place_of(cluster)
    for command, days in (("clock take-back", 0), ("clock confirm", 200)):  # over clock.max_skip
        set_clock(cluster, days)
        asks, acts = lines_of(command, [style])
        assert "add --yes" in run(asks, code=2, **place)
        assert any(errors_ms())
        run(acts, **place)
        assert errors_ms() == (0, 0)


@pytest.mark.parametrize("style", ["", " --json"])
def test_peers_add_move_and_remove(style, gaia_cluster, run, monkeypatch):
    def members():
        found = run(f"peers list {RUNNING} --json", **place)["peers"]
        return {each["nodeId"]: each["peerAddress"] for each in found if each["voter"]}

    def add(_, node_id, address, timeout):
        run(*lines_of("peers add", [style]), peer=address, **place)
        return cluster.status(cluster.leader()).peers

    cluster = gaia_cluster(1, secure=True)
    place = place_of(cluster)
    monkeypatch.setattr(cluster._probe, "add_peer", add)
    cluster.join("n2", PATIENCE_S)
    place["cluster"], second = ",".join(cluster.addresses), cluster.peer("n2")
    assert members()["n2"] == second.peer_address
    move(cluster, ["n2"])
    run(*lines_of("peers move", [style]), peer=second.peer_address, **place)
    cluster.wait_until(lambda: members()["n2"] == second.peer_address, "it has moved", PATIENCE_S)
    asks, removes = lines_of("peers remove", [style])
    assert "add --yes" in run(asks, code=2, **place)
    assert "n2" in members()
    run(removes, **place)
    cluster.wait_until(lambda: "n2" not in members(), "it is removed", PATIENCE_S)

"""A folder with backups of several clusters: what is deleted, and what is said about the rest."""

import json
import os
import re
import tarfile
import tempfile
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest
from gaia.command.v1 import snapshot_pb2

from gaia_grpc.cli.main import main
from gaia_grpc.cli.upkeep import backup, backups, contents
from gaia_grpc.cli.upkeep.backup_order import LAST_CLUSTER, Stored, new_file, read_folder
from gaia_grpc.cli.upkeep.rotation import Keep, choose_old
from gaia_grpc.cli.upkeep.setup_copy import (
    NotCopiedError,
    PassphraseNeededError,
    delete_setup,
    find_setup,
    save_setup,
    unpack_setup,
)
from gaia_grpc.common.wire import varint
from gaia_grpc.errors import ConfigError, StorageError, StorageFullError
from gaia_grpc.node.snapshots.contents import count_contents
from gaia_grpc.offline.recovery import (
    find_cluster_id,
    is_encrypted,
    read_contents,
    read_meta,
    save_backup,
    seal_backup,
    verify_backup,
)
from gaia_grpc.raft.types import Index, SnapshotMeta, Term
from gaia_grpc.state.machine import StateMachine
from gaia_grpc.storage.backup_file import read_backup, read_label, write_backup
from gaia_grpc.testing import Cluster
from tests.cli.conftest import Gaia
from tests.support.patience import PATIENCE_S

META = SnapshotMeta(Index(1), Term(1), b"")
NOON_MS = 1_788_264_000_000
DAY_MS = 86_400_000
FUTURE = "gaia-22000101T023000Z.backup"


def name(day: int) -> str:
    return f"gaia-202601{day:02}T023000Z.backup"


def snapshot(*records: dict) -> bytes:
    encoded = [snapshot_pb2.SnapshotRecord(**each).SerializeToString() for each in records]
    return b"".join(varint(len(each)) + each for each in encoded)


@pytest.fixture
def released(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A backup that release 0.1.0 wrote."""
    path = tmp_path_factory.mktemp("released") / "school.backup"
    with tarfile.open(Path(__file__).parents[1] / "compat/0.1.0/stored.tar.xz") as archive:
        path.write_bytes(archive.extractfile(path.name).read())
    return path


@pytest.mark.slow
def test_keep_deletes_the_backups_of_this_cluster_and_no_others(
    gaia: Gaia, tmp_path: Path, released: Path, quick_keys
) -> None:
    old, new = tmp_path / "old.txt", tmp_path / "new.txt"
    old.write_text("old")
    new.write_text("new")
    assert gaia("backup", str(tmp_path / name(1)))[0] == 0
    assert gaia("backup", str(tmp_path / name(2)), "--passphrase-file", str(old))[0] == 0
    content = list(read_backup(tmp_path / name(1)))
    write_backup(tmp_path / name(3), META, content, passphrase=b"new")  # no label, as in 0.2.0
    kept = [name(4), name(5), name(6), name(7), "mine.backup"]
    write_backup(tmp_path / name(4), META, content, passphrase=b"old")
    write_backup(tmp_path / name(5), META, [b""], passphrase=b"old", label=b"north")
    (tmp_path / name(6)).write_bytes(released.read_bytes())
    (tmp_path / name(7)).touch()
    write_backup(tmp_path / "mine.backup", META, content)
    code, _, noted = gaia("backup", str(tmp_path), "--keep", "1", "--passphrase-file", str(new))
    assert (code, noted.count("deleted "), noted.count("students' data")) == (0, 3, 3)
    left = {path.name for path in tmp_path.glob("*.backup")}
    assert left > set(kept)
    assert len(left) == len(kept) + 1


@pytest.mark.slow
def test_a_sealed_backup_without_a_label_is_read_with_its_passphrase(
    tmp_path: Path, released: Path, quick_keys
) -> None:
    found, path = verify_backup(released), tmp_path / name(1)
    assert find_cluster_id(released) == found.cluster_id
    save_backup(path, found.index, found.term, found.sha256, read_backup(released), b"secret")
    assert read_label(path) == f"{found.cluster_id} {found.term} {found.index}".encode()
    path = tmp_path / name(2)
    write_backup(path, read_meta(released), read_backup(released), passphrase=b"secret", label=b"")
    assert (find_cluster_id(path), find_cluster_id(path, b"secret")) == (None, found.cluster_id)
    assert (read_contents(path), read_contents(path, b"secret")) == (None, found.contents)
    assert not found.contents.is_empty


def test_the_cluster_is_read_from_the_start_and_damage_behind_it_is_a_warning(
    tmp_path: Path,
) -> None:
    path = tmp_path / name(1)
    large = snapshot({"header": {"cluster_id": "north"}}, {"task": {"payload": bytes(200_000)}})
    write_backup(path, META, [large])
    [whole] = backups.check_files(tmp_path, "north", b"")
    assert (whole.warning, "1 task" in whole.text) == (False, True)
    path.write_bytes(path.read_bytes()[:100_000])
    assert find_cluster_id(path) == "north"
    [cut] = backups.check_files(tmp_path, None, b"")
    assert (cut.well, cut.warning, "block 1" in cut.text) == (True, True, True)


def test_contents_count_each_thing_once_and_go_by_the_calendar() -> None:
    def teacher(who: str, *ends_ms: int) -> dict:
        tokens = [{"expire_ms": each} for each in ends_ms]
        return {"principal": {"principal_id": who, "role": "ROLE_TEACHER", "credentials": tokens}}

    log_ms = NOON_MS - 30 * DAY_MS
    data = snapshot(
        {"header": {"elapsed_ms": log_ms, "wall_ms": NOON_MS}},
        {"classroom": {"classroom_id": "5b", "student_ids": ["ana"]}},
        {"classroom": {"further_piece": True, "student_ids": ["ben"]}},
        {"window": {"student_id": "ana"}},
        {"window": {"student_id": "cem"}},
        {"history": {"student_id": "dia"}},
        {"alert": {"number": 1}},
        teacher("kim", 0),
        teacher("lee", log_ms + 1, log_ms + 2 * DAY_MS),
        teacher("ended", log_ms + 1),
        teacher("revoked"),
    )
    found = count_contents(data[at : at + 7] for at in range(0, len(data), 7))
    assert contents.to_json(found) == {
        "lastChangeTime": "2026-09-01T12:00:00Z",
        "counts": {"classrooms": 1, "students": 4, "tasks": 0, "alerts": 1, "principals": 4},
        "empty": False,
    }
    advice = contents.advise_after_restore(found, found.find_valid_tokens(NOON_MS + DAY_MS))
    assert "2026-09-01 12:00:00" in advice
    assert "teacher: kim, lee\n" in advice
    assert "students' personal links are revoked" in advice
    assert "gaia schedules\n" in advice
    assert ("gaia tasks delete" in advice, "gaia lms list" in advice) == (True, True)


@pytest.fixture
def setup(tmp_path_factory):
    """The folders of a machine, as flags, and the file of a passphrase."""
    root = tmp_path_factory.mktemp("machine")
    for path, text in {"gaia/names.csv": "Ana Berg", "tls/ca.pem": "our CA", "key": "key"}.items():
        (root / path).parent.mkdir(exist_ok=True)
        (root / path).write_text(text)
    return root, ("--also", str(root / "gaia"), "--also", str(root / "tls"))


def test_a_passphrase_encrypts_the_copies_and_what_was_clear_before(
    gaia, tmp_path, setup, released, quick_keys
):
    root, also = setup
    (tmp_path / name(1)).write_bytes(released.read_bytes())
    before = find_cluster_id(released)
    [*save_setup(tmp_path, before, [root / "tls"])]
    assert gaia("backup", str(tmp_path), "--keep", "5", *also)[0] == 0
    backups.find_newest(tmp_path).rename(tmp_path / name(2))
    clear = find_setup(tmp_path, b"not needed")
    assert ((clear.etc / "names.csv").read_text(), clear.passphrase) == ("Ana Berg", b"")

    key = ("--passphrase-file", str(root / "key"))
    assert gaia("backup", str(tmp_path), "--keep", "5", *also[2:], *key)[0] == 0
    starts = [path.read_bytes()[:8] for path in tmp_path.iterdir() if path.name != LAST_CLUSTER]
    assert starts == [b"GAIASEAL"] * 5
    assert verify_backup(tmp_path / name(1), b"key") == verify_backup(released)
    saved = find_setup(tmp_path, b"key")
    assert ((saved.etc / "names.csv").read_text(), saved.passphrase) == ("Ana Berg", b"key")
    opened = saved.folder
    del saved
    assert not opened.exists()
    with pytest.raises(PassphraseNeededError):
        find_setup(tmp_path)
    with pytest.raises(StorageError, match="another passphrase"):
        find_setup(tmp_path, b"wrong")


def test_a_clear_copy_stays_until_it_is_sealed_and_does_not_come_back(
    tmp_path, setup, monkeypatch, quick_keys
):
    def fail(*_):
        raise StorageFullError("no space left")

    paths = [setup[0] / "gaia"]
    [*save_setup(tmp_path, "north", paths)]
    with monkeypatch.context() as patch:
        patch.setattr("gaia_grpc.storage.backup_file.check_backup", fail)
        with pytest.raises(StorageFullError):
            [*save_setup(tmp_path, "north", paths, b"key")]
    assert [path.name for path in tmp_path.iterdir()] == ["setup-north"]
    assert [*save_setup(tmp_path, "north", paths, b"key")] == []
    with pytest.raises(NotCopiedError, match="--passphrase-file"):
        [*save_setup(tmp_path, "north", paths)]
    assert [path.name for path in tmp_path.iterdir()] == ["setup-north.sealed"]


def put(path, cluster_id, term, index, passphrase=b"", level=18, former=()):
    """Writes a backup that is only a header, with the label of its feature level."""
    header = {"cluster_id": cluster_id, "feature_level": level, "former_cluster_ids": former}
    content = [snapshot({"header": header})]
    write_backup(path, SnapshotMeta(Index(index), Term(term), b""), content)
    if passphrase:
        seal_backup(path, passphrase)
    return path


@pytest.mark.parametrize(
    ("sealed_with", "opened_with", "level"), [(b"", b"", 18), (b"k", b"k", 18), (b"k", b"", 19)]
)
def test_the_newest_backup_is_the_last_in_the_log_whatever_its_date(
    tmp_path, quick_keys, sealed_with, opened_with, level
):
    places = {FUTURE: (2, 90), name(2): (2, 100), name(1): (3, 95)}
    paths = [put(tmp_path / key, "north", *at, sealed_with, level) for key, at in places.items()]
    assert backups.find_newest(tmp_path, opened_with) == paths[2]
    files = read_folder(tmp_path, opened_with)
    assert {each.cluster_id for each in files} == {"north"}
    assert choose_old(files, Keep(2), paths[2]) == paths[:1]
    # The backup of a peer that was behind replaces no better one.
    assert choose_old(files, Keep(1), paths[0]) == paths[1:2]


def test_a_date_in_the_future_is_reported_and_is_not_fresh(tmp_path):
    now = datetime(2026, 1, 9, tzinfo=UTC)
    put(tmp_path / FUTURE, "north", 1, 20)
    assert not backups.check_backups(tmp_path, now).well
    put(tmp_path / name(1), "north", 1, 10)
    assert "190 hours old" in backups.check_backups(tmp_path, now).text
    [found] = backups.check_dates(tmp_path, now)
    assert (found.warning, FUTURE in found.text) == (True, True)


def test_after_a_restore_the_new_clusters_backup_is_the_newest(gaia, tmp_path):
    lost = [put(tmp_path / each, "lost", 99, 10**9) for each in (FUTURE, name(2))]
    put(tmp_path / name(3), "restored", 1, 5)
    assert backups.find_newest(tmp_path).name == name(3), "as an older release has left it"
    made = json.loads(gaia("backup", str(tmp_path), "--keep", "1", "--json")[1])["file"]
    behind = Path(made).rename(tmp_path / "gaia-19700101T000000Z.backup")
    assert json.loads(gaia("restore", str(tmp_path), "--check", "--json")[1])["file"] == str(behind)
    assert all(each.exists() for each in lost)


@pytest.mark.parametrize("key", [b"", b"k"])
@pytest.mark.parametrize(
    ("writers", "is_clear"),
    [("SSAA", True), ("SASS", True), ("SAC", True), ("SASA", False), ("SASAS", False),
     ("SAAB", False), ("SACSC", False)],
)  # fmt: skip
def test_a_restore_does_not_guess_between_a_school_and_its_copy(
    tmp_path, quick_keys, key, writers, is_clear
):
    """A and B are restored from S, and C from A."""
    origins = {"S": "", "A": "S", "B": "S", "C": "SA"}
    for day, each in enumerate(writers, 1):
        last = put(tmp_path / name(day), each, 1, day, key, former=list(origins[each]))
    if is_clear:
        assert backups.find_to_restore(tmp_path, key) == last
        return
    for find in (backup._choose_newest, find_setup):
        with pytest.raises(ConfigError, match=f"same origin.*{last.name} and "):
            find(tmp_path, key)


@pytest.mark.parametrize("keep", [("--keep", "3"), ("--keep-days", "3")])
def test_backups_from_before_a_restore_go_once_the_new_cluster_has_enough(
    gaia, tmp_path, setup, monkeypatch, keep
):
    def back_up(day):
        before = [each for each in (*lost, *others) if each.exists()]
        code, out, noted = gaia("backup", str(tmp_path), *keep, *setup[1], "--json")
        named = set(re.findall("deleted (.*), from before a restore", noted))
        assert (code, named) == (0, {str(each) for each in before if not each.exists()})
        Path(json.loads(out)["file"]).rename(tmp_path / name(day))
        return [each.exists() for each in (*lost, *others)]

    monkeypatch.setattr(StateMachine, "former_cluster_ids", ("running", "lost"))
    (tmp_path / "setup-lost").mkdir()
    lost = [put(tmp_path / name(1), "lost", 1, 1), tmp_path / "setup-lost"]
    (tmp_path / "setup-running").mkdir()
    others = [
        put(tmp_path / name(2), "unrelated", 1, 1),
        put(tmp_path / name(3), "running", 1, 1),
        put(tmp_path / name(12), "running", 1, 2),
        put(tmp_path / "mine.backup", "running", 1, 1),
        tmp_path / "setup-running",
    ]
    assert gaia("backup", str(tmp_path / "named.backup"))[0] == 0
    assert back_up(10) == back_up(11) == [True] * 7
    assert back_up(13) == back_up(14) == back_up(15) == [False] * 2 + [True] * 5
    # The cluster that has run beside this one may be the school's. Its backups go only by hand.
    assert (tmp_path / name(10)).exists()
    assert not (tmp_path / name(11)).exists()
    others[2].unlink()
    # A file that somebody has named stays, and so do the copies that its restore needs.
    assert back_up(16) == [False, False, True, False, False, True, True]


def test_backups_from_before_a_restore_stay_while_a_skip_is_on_probation(
    gaia, tmp_path, monkeypatch
):
    download = backup.download_backup
    monkeypatch.setattr(StateMachine, "former_cluster_ids", ("lost",))
    lost = put(tmp_path / name(1), "lost", 1, 1)
    monkeypatch.setattr(
        backup, "download_backup", lambda *words: replace(download(*words), held_indexes=(1,))
    )
    assert (gaia("backup", str(tmp_path), "--keep", "1")[0], lost.exists()) == (0, True)


@pytest.mark.parametrize("key", [b"", b"key"])
def test_the_copies_from_before_a_restore_go_only_once_there_are_new_ones(
    tmp_path, setup, quick_keys, key
):
    [*save_setup(tmp_path, "lost", [setup[0] / "tls"], key)]
    old = [*tmp_path.iterdir()]
    [*save_setup(tmp_path, "new", [setup[0] / "var/lib/gaia-web"], key)]  # this machine has none
    assert (delete_setup(tmp_path, "lost", replaced_by="new"), [*tmp_path.iterdir()]) == ([], old)
    [*save_setup(tmp_path, "new", [setup[0] / "tls"], key)]
    assert delete_setup(tmp_path, "lost", replaced_by="new") == old
    assert [path.stem for path in tmp_path.iterdir()] == ["setup-new"]


def test_copies_that_were_moved_elsewhere_and_linked_stay(tmp_path, setup):
    (tmp_path / "setup-new").mkdir()
    (tmp_path / "setup-lost").symlink_to(setup[0])
    assert delete_setup(tmp_path, "lost", replaced_by="new") == []
    assert (tmp_path / "setup-lost/tls/ca.pem").exists()


def test_an_optional_folder_may_be_missing_but_not_unreadable(tmp_path):
    (tmp_path / "var").touch()
    with pytest.raises(NotCopiedError, match="tls is not copied: Not a directory"):
        [*save_setup(tmp_path, "north", [tmp_path / "var/lib/gaia/tls"])]


def test_an_unreadable_file_does_not_hide_a_later_backup_with_a_date_in_the_future(tmp_path):
    put(tmp_path / name(1), "north", 1, 10)
    (tmp_path / name(2)).touch()
    newest = put(tmp_path / FUTURE, "north", 1, 20)
    assert backups.find_newest(tmp_path) == newest


@pytest.mark.parametrize(
    ("options", "cause"),
    [
        ("--also etc", "--also needs --keep"),
        ("--keep 1", "--keep: "),
        ("--keep-days 1", "--keep-days: "),
    ],
)
def test_the_options_for_a_folder_are_refused_for_a_file(tmp_path, capsys, options, cause):
    code = main(["backup", str(tmp_path / "file"), *options.split(), "--cluster", "127.0.0.1:1"])
    assert (code, cause in capsys.readouterr().err) == (2, True)


def test_each_skip_on_probation_holds_the_backups_from_before_it():
    files = [Stored(Path(name(day)), "north", (1, day * 10)) for day in range(1, 11)]
    files.append(Stored(Path("mine.backup"), "north", (1, 1)))

    def deleted(*held):
        return [path.name for path in choose_old(files, Keep(2), Path(name(10)), held)]

    assert deleted() == [name(day) for day in range(1, 9)]
    assert deleted(30) == [name(day) for day in range(3, 9)]
    assert deleted(25, 65) == [name(day) for day in (3, 4, 7, 8)]


def test_the_copies_can_be_read_back_by_hand(gaia, tmp_path, setup, quick_keys):
    root, also = setup
    key, to = ("--passphrase-file", str(root / "key")), ("--copies-to", str(root / "back"))
    assert gaia("backup", str(tmp_path), "--keep", "1", *also, *key)[0] == 0
    assert "--passphrase-file" in gaia("restore", str(tmp_path), *to)[2]
    assert gaia("restore", str(tmp_path), *to, *key)[0] == 0
    assert (root / "back/tls/ca.pem").read_text() == "our CA"
    assert "exists" in gaia("restore", str(tmp_path), *to, *key)[2]


def test_what_root_adds_belongs_to_the_owner_of_the_folder(gaia, tmp_path, setup):
    (tmp_path / "other.txt").touch()
    put(tmp_path / name(1), "other", 1, 1)  # so that a file must name the last cluster
    if os.geteuid() == 0:
        os.chown(tmp_path, 4321, 4321)
    assert gaia("backup", str(tmp_path), "--keep", "1", *setup[1])[0] == 0
    strangers = [
        each for each in tmp_path.rglob("*") if each.stat().st_uid != tmp_path.stat().st_uid
    ]
    assert strangers == ([tmp_path / "other.txt"] if os.geteuid() == 0 else [])


@pytest.mark.uncounted
def test_keep_waits_until_a_skip_of_log_time_is_confirmed(tmp_path):
    def back_up(day):
        assert main(["backup", str(tmp_path), "--keep", "1", *own]) == 0
        max(tmp_path.iterdir()).rename(tmp_path / name(day))
        return sorted(each.name for each in tmp_path.iterdir())

    with Cluster(1, program=("-m", "tests.support.shifted_peer")) as cluster:
        own = ("--cluster", cluster.addresses[0])
        back_up(1)
        cluster.kill("n1")
        cluster.set_environment("n1", {"PEER_WALL_SHIFT_S": str(100 * 86_400)})
        cluster.restart("n1", timeout=PATIENCE_S)
        assert main(["clock", *own]) == 0  # waits for the skip
        back_up(2)
        assert back_up(3) == [name(1), name(3)]
        assert main(["clock", "confirm", "--yes", *own]) == 0
        assert back_up(4) == [name(4)]


def test_a_link_in_another_users_folder_is_not_copied_and_neither_is_a_pipe(tmp_path):
    if os.geteuid() != 0:
        pytest.skip("only root can give files away")
    (tmp_path / "ca.key").write_text("secret")
    folders = [tmp_path / "own", tmp_path / "web"]
    for folder in folders:
        folder.mkdir()
        (folder / "link").symlink_to(tmp_path / "ca.key")
    os.chown(folders[1], 54_321, 54_321)
    os.mkfifo(folders[1] / "pipe")
    with pytest.raises(NotCopiedError) as caught:
        [*save_setup(tmp_path, "c", folders)]
    told = re.findall(" is not copied: ([^;]*)", caught.value.message)
    assert told == ["it is a link in another user's folder", "it is neither a file nor a folder"]
    copy = tmp_path / "setup-c"
    assert [path for path in copy.rglob("*") if path.is_file()] == [copy / "own/link"]


def test_another_passphrase_destroys_no_copy(tmp_path, setup, quick_keys):
    def save(key):
        (setup[0] / "tls/ca.pem").write_bytes(key)
        return [*save_setup(tmp_path, "north", [setup[0] / "tls"], key)]

    def read(key):
        target = Path(tempfile.mkdtemp(dir=setup[0]))
        unpack_setup(put(tmp_path / name(1), "north", 1, 1, key), target, key)
        return (target / "tls/ca.pem").read_bytes()

    assert save(b"true") == []
    for key in [b"slip", b"other"] * 4:
        [warning] = save(key)
    assert [read(key) for key in (b"true", b"slip", b"other")] == [b"true", b"slip", b"other"]
    assert "is kept as setup-north." in warning
    for key in (b"a", b"b", b"c", b"d"):
        save(key)
    assert (len([*tmp_path.glob("setup-*")]), read(b"slip")) == (6, b"slip")
    with pytest.raises(StorageError, match="another passphrase"):
        read(b"true")


def test_what_is_clear_is_sealed_without_also_or_else_named(gaia, tmp_path, setup, quick_keys):
    root, also = setup
    keep, key = ("backup", str(tmp_path), "--keep", "5"), ("--passphrase-file", str(root / "key"))
    assert "not encrypted" not in gaia(*keep, *also)[2]
    backups.find_newest(tmp_path).rename(tmp_path / name(1))
    assert gaia("backup", str(tmp_path / "mine.backup"))[0] == 0
    assert "not encrypted" not in gaia(*keep, *key)[2]
    assert [path.is_file() and is_encrypted(path) for path in tmp_path.iterdir()] == [True] * 4

    backups.find_newest(tmp_path).rename(tmp_path / name(2))
    assert "not encrypted" in gaia(*keep)[2]
    (tmp_path / "setup-south").mkdir()
    for said in (
        gaia("backup", str(tmp_path / "late.backup"))[2],
        gaia("doctor", "--backups", str(tmp_path))[1],
    ):
        assert re.search("not encrypted.*late.backup, setup-south", said)


def test_each_command_takes_a_recovery_key_as_typed_from_paper(gaia, tmp_path, setup, quick_keys):
    root, also = setup
    printed = "-".join(["AB01"] * 7)
    keep, key = ("backup", str(tmp_path), "--keep", "5"), ("--passphrase-file", str(root / "key"))
    (root / "key").write_text(printed)
    assert gaia(*keep, *also, *key)[0] == 0
    first = backups.find_newest(tmp_path).rename(tmp_path / name(1))
    (root / "key").write_text("abol " * 7)
    assert gaia("restore", str(first), "--check", *key)[0] == 0
    assert gaia("restore", str(tmp_path), "--copies-to", str(root / "back"), *key)[0] == 0
    assert f"{name(1)} holds" in gaia("doctor", "--backups", str(tmp_path), *key)[1]
    assert verify_backup(Path(json.loads(gaia(*keep, *key, "--json")[1])["file"]), printed.encode())


def test_two_backups_in_one_second_both_succeed(gaia, tmp_path):
    now = datetime.now(UTC)
    new_file(tmp_path, now).touch()
    frozen = iter([now, now + timedelta(seconds=1)])
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(backup, "datetime", SimpleNamespace(now=lambda zone: next(frozen, now)))
        assert gaia("backup", str(tmp_path), "--keep", "14")[0] == 0
    assert len(list(tmp_path.glob("*.backup"))) == 2


def test_days_keep_each_of_their_backups_and_a_day_without_one_does_not_count():
    hours = [(1, 4), (2, 4), (2, 9), (3, 4), *((28, hour) for hour in range(20))]
    paths = [new_file(Path(), datetime(2026, 1, day, hour, tzinfo=UTC)) for day, hour in hours]
    files = [Stored(path, "north", (1, index)) for index, path in enumerate(paths)]
    assert choose_old(files, Keep(days=3), paths[-1]) == paths[:1]
    assert choose_old(files, Keep(days=1), paths[-1]) == paths[:4]
    assert choose_old(files, Keep(files=22, days=1), paths[-1]) == paths[:2]
    assert choose_old(files, Keep(days=1), paths[-1], [3]) == [paths[0], paths[3]]


def test_many_runs_on_one_day_replace_no_earlier_day(gaia, tmp_path):
    for day in (1, 2, 3):
        assert gaia("backup", str(tmp_path / name(day)))[0] == 0
    today = datetime.now(UTC).replace(hour=0)
    with pytest.MonkeyPatch.context() as patch:
        for minute in range(4):
            now = today.replace(minute=minute)
            patch.setattr(backup, "datetime", SimpleNamespace(now=lambda zone, now=now: now))
            assert gaia("backup", str(tmp_path), "--keep-days", "3")[0] == 0
    left = sorted(path.name for path in tmp_path.iterdir())
    assert (left[:2], len(left)) == ([name(2), name(3)], 6)


@pytest.mark.parametrize(
    ("wrong", "cause"),
    [
        ("tsl", "tsl is not copied: No such file"),
        ("etc", "etc/pages.key is not copied: No such file"),
        ("web/tls", "web/tls is not copied: its copy would replace that of"),
    ],
)
def test_an_incomplete_backup_fails_and_rotates_nothing(
    gaia, tmp_path, setup, monkeypatch, wrong, cause
):
    root, also = setup
    for each in ("etc", "web/tls"):
        (root / each).mkdir(parents=True)
    (root / "etc/pages.key").symlink_to("moved.key")
    reports = []
    monkeypatch.setattr(backup, "_report", lambda *words: reports.append(words) or ())
    for day in (1, 2):
        assert gaia("backup", str(tmp_path / name(day)))[0] == 0
    run = ("backup", str(tmp_path), "--keep", "1", *also)
    for _ in range(2):  # as the unit repeats it
        code, _, noted = gaia(*run, "--also", str(root / wrong))
        assert (code, cause in noted) == (1, True)
        *old, new = sorted(tmp_path.glob("*.backup"))
        assert [path.name for path in old] == [name(1), name(2)]
    assert len(reports) == 2
    assert verify_backup(new)
    assert (find_setup(tmp_path).source / "tls/ca.pem").read_text() == "our CA"
    found = backups.check_backups(tmp_path, datetime.now(UTC))
    assert (found.well, f"{new.name} lacks copies" in found.text) == (False, True)

    assert gaia(*run)[0] == 0
    assert (len(reports), len([*tmp_path.glob("gaia-*")])) == (3, 1)
    assert backups.check_backups(tmp_path, datetime.now(UTC)).well


def test_the_copy_of_a_file_that_cant_be_read_stays(tmp_path, setup):
    names = setup[0] / "gaia/names.csv"
    [*save_setup(tmp_path, "north", [names.parent])]
    names.unlink()
    names.symlink_to("unreadable")
    with pytest.raises(NotCopiedError):
        [*save_setup(tmp_path, "north", [names.parent])]
    assert (tmp_path / "setup-north/gaia/names.csv").read_text() == "Ana Berg"


def test_the_shipped_unit_keeps_days_and_needs_neither_tls_nor_a_web_server(gaia, tmp_path):
    unit = (Path(__file__).parents[2] / "deploy/systemd/gaia-backup.service").read_text()
    words = re.search("^ExecStart=(.*)", unit, re.M)[1].replace(" /", f" {tmp_path}/").split()
    for each in ("var/lib/gaia-backup", "etc/gaia"):
        (tmp_path / each).mkdir(parents=True)
    assert words[-2:] == ["--keep-days", "14"]
    assert gaia(*words[1:])[0] == 0

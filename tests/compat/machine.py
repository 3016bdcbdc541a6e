"""A whole machine that `gaia init` of a release has set up, switched off: machine.tar.xz.

    etc, var       configuration, units, credentials, the peer's data and the secret file
    mnt/backup     the backup folder, with its copy of the set-up; sealed from 0.4.0 on
    machine.json   its address, the id of its cluster, and a teacher's token

Its text files have PLACES for the folder and the program, which `unpack_machine` fills in. Users
and owners are left out. The operator has edited doors.toml and worker.env.
"""

import contextlib
import hashlib
import json
import re
import shutil
import sysconfig
import tempfile
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from unittest import mock

from gaia_grpc import __version__
from gaia_grpc.offline.recovery import read_archive, write_archive
from gaia_grpc.tls import certificates, folder
from tests.cli.init.school import NAME, Machine, make_machines, write_inputs
from tests.compat.calls import Peer
from tests.compat.interface import pack, unpack
from tests.compat.releases import CENTURY, HERE, lasting_certificates, read_json

PORT = 8443
BACKUPS = "/mnt/backup/gaia"
OPERATOR = "var/lib/gaia/operator.json"
RECOVERY_KEY = "etc/gaia-recovery.key"
PLACES = ("@ROOT@", "@PROGRAM@")
PROGRAM = Path(sysconfig.get_path("scripts")) / "gaia"
TEXT_SUFFIXES = (".toml", ".json", ".env", ".service", ".timer", ".conf")
LEFT_OUT = shutil.ignore_patterns("passwd*", "shadow*", "group*", "gshadow*", ".pwd.lock")
LMS = """
[lti.moodle]
issuer = "https://moodle.oak.example"
client_id = "Xy12"
deployments = ["1"]
auth_url = "{others}/auth"
token_url = "{others}/token"
keys_url = "{others}/keys"
activities.math = {{ url = "{others}/math" }}
"""
UNITS = "etc/systemd/system/gaia"
FINGERPRINTS = (
    f"{UNITS}.service etc/gaia/peer.toml",
    f"{UNITS}-web.service etc/gaia/web.env etc/gaia/doors.toml etc/gaia/client-secret",
    f"{UNITS}-worker.service etc/gaia/worker.env",
    f"{UNITS}-backup.timer",
    f"{UNITS}.service {UNITS}-web.service {UNITS}-worker.service {UNITS}-backup.service "
    f"{UNITS}-backup.timer",
)
"""The groups of files of which init.json has one hash."""
SERVICES = ("gaia.service", "gaia-web.service", "gaia-worker.service")


def status_of(machine: Machine) -> dict[str, Any]:
    with Peer(f"{machine.host}:50051", machine.root / OPERATOR) as peer:
        return peer.ask("ClusterService/GetStatus", {})


def unpack_machine(release: str, machine: Machine) -> dict[str, Any]:
    """Makes an empty machine that of a release, at its own address; returns machine.json."""
    with tempfile.TemporaryDirectory(prefix="gaia-machine-") as name:
        kept = Path(name)
        unpack(HERE / release / "machine.tar.xz", kept)
        facts = read_json(kept / "machine.json")
        (kept / "machine.json").unlink()
        own = dict(zip(PLACES, map(str, (machine.root, PROGRAM)), strict=True))
        _move(kept, own | {facts["host"]: machine.host})
        shutil.copytree(kept, machine.root, dirs_exist_ok=True)
    (machine.root / "usr/local/bin").mkdir(parents=True)
    (machine.root / "usr/local/bin/gaia").symlink_to(PROGRAM)
    return facts


def _move(root: Path, places: Mapping[str, str]) -> None:
    """Replaces places in all text files. The hashes in init.json follow, or each file would count
    as edited."""
    with _unsealed(root):
        files = [path for path in sorted(root.rglob("*")) if path.is_file()]
        texts = [path for path in files if path.suffix in TEXT_SUFFIXES]
        before = _hashes(root, texts)
        _replace(texts, places)
        records = [path for path in texts if path.name == "init.json"]
        _replace(records, dict(zip(before, _hashes(root, texts), strict=True)))


@contextlib.contextmanager
def _unsealed(root: Path) -> Iterator[None]:
    """Lays the files of a sealed set-up out below `root`, and seals them again afterwards."""
    if not (root / RECOVERY_KEY).exists():
        yield
        return
    [archive] = root.rglob("*.sealed")
    key = (root / RECOVERY_KEY).read_bytes().strip()
    files = read_archive(archive, key)
    with tempfile.TemporaryDirectory(dir=root) as clear:
        paths = {name: Path(clear, name) for name, content in files.items() if content is not None}
        for name, path in paths.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(files[name])
        yield
        files |= {name: path.read_bytes() for name, path in paths.items()}
    write_archive(archive, files, key)


def _replace(files: list[Path], new: Mapping[str, str]) -> None:
    for path in files:
        text = path.read_bytes().decode()
        text = re.sub("|".join(map(re.escape, new)), lambda found: new[found[0]], text)
        path.write_bytes(text.encode())


def _hashes(root: Path, files: list[Path]) -> list[str]:
    def digest(content: bytes) -> str:
        return hashlib.sha256(content).hexdigest()

    def fingerprint(names: str) -> str:
        each = (digest((root / name).read_bytes()) for name in names.split())
        return digest("".join(each).encode())

    # init.json knows an edited file by the hash of what `gaia init` wrote, before the edit.
    unedited = (root / "etc/gaia/worker.env").read_bytes().splitlines(keepends=True)[0]
    doors = (root / "etc/gaia/doors.toml").read_bytes().partition(b"\n[lti.moodle]")[0]
    contents = [*(path.read_bytes() for path in files), unedited, doors]
    return [*map(digest, contents), *map(fingerprint, FINGERPRINTS)]


def record_machine(archive: Path) -> None:
    with tempfile.TemporaryDirectory(prefix="gaia-record-") as name, contextlib.chdir(name):
        [machine], kept = make_machines(Path(name), 1), Path(name, "kept")
        try:
            facts = _set_up(machine)
            for unit in reversed(SERVICES):
                machine.systemctl("stop", unit)
        finally:
            machine.power_off()
        for part in ("etc", "var", "mnt"):
            shutil.copytree(machine.root / part, kept / part, ignore=LEFT_OUT)
        _move(kept, dict(zip(map(str, (machine.root, PROGRAM)), PLACES, strict=True)))
        (kept / "machine.json").write_text(json.dumps(facts), "utf-8")
        pack(kept, archive)


def _set_up(machine: Machine) -> dict[str, Any]:
    """Follows docs/production.md on the first machine."""
    etc, data = machine.root / "etc/gaia", machine.root / "var/lib/gaia"
    etc.mkdir(parents=True)
    data.mkdir(mode=0o700, parents=True)
    with lasting_certificates(), mock.patch.object(certificates, "PEER_VALIDITY", CENTURY):
        write_inputs(Path.cwd())
        folder.create(data / "tls", datetime.now(UTC))
    # Without a name the grader would store that of the host.
    variables = f"GAIA_CREDENTIALS={etc}/grader.json\nWORKER_OPTIONS=--name grader\n"
    (etc / "worker.env").write_text(variables, "utf-8")
    (etc / "worker.env").chmod(0o640)
    pages = f"--url https://{NAME}:{PORT} --tls-cert fullchain.pem --tls-key privkey.pem"
    machine.init("--new", "--host", machine.host, "--backups", BACKUPS, *pages.split())
    (etc / "worker.env.new").unlink()
    # Tests start it years later. After 120 days it would doubt its clock, and invite no machine.
    with Peer(f"{machine.host}:50051", machine.root / OPERATOR) as peer:
        change = {"name": "clock.max_skip", "value": "36500d"}
        peer.ask("ClusterService/UpdateSettings", {"changes": [change]})
    said = machine.init("--roster", "export.zip", "--teacher", "kim@oak.example", "--app", "math")
    others = f"https://{machine.host}:9443"  # nobody signs in, so nobody calls there
    signin = f"--signin-issuer {others} --signin-client gaia --signin-secret client-secret"
    machine.init(*signin.split(), "--lms", "canvas")
    with (etc / "doors.toml").open("a", encoding="utf-8") as doors:
        doors.write(LMS.format(others=others))
    machine.init()
    # After a restore, a grader would wait for the end of its session in the backup.
    machine.systemctl("stop", "gaia-worker.service")
    machine.systemctl("start", "gaia-backup.service")
    status = status_of(machine)
    if status["software_version"] != __version__:
        raise ValueError(f"{PROGRAM} is not the program of this checkout")
    [token] = re.findall(r"/#(\S+)", said.said)
    return {"host": machine.host, "cluster_id": status["cluster_id"], "teacher_token": token}

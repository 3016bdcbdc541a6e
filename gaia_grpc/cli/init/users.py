"""A user for each program, and the files that each may read.

The pages and the grader read their token, certificate and names again while they run. systemd's
credentials are copies that never change, so these files belong to the program's group instead.

A program keeps the peer's user while it needs something that only this user may open.

`gaia` reads /var/lib/gaia, with all data, the CA's key and operator.json. `gaia-web` reads
pages.json, pages.key, client-secret, names.csv and /var/lib/gaia-web. `gaia-worker` reads
grader.json, and `gaia-backup` the recovery key.
"""

import os
import re
import shutil
import stat
import subprocess
import tempfile
from collections import defaultdict
from contextlib import suppress
from pathlib import Path
from typing import Final

from gaia_grpc.cli.init import files, installed
from gaia_grpc.cli.init.files import BACKUP, PAGES, USERS
from gaia_grpc.cli.init.machine import DATA, ETC, SECRET, USER, WEB_STATE, Machine
from gaia_grpc.cli.init.peer import OPERATOR
from gaia_grpc.errors import ConfigError, StartupError
from gaia_grpc.files.documents import read_toml

SYSUSERS: Final = "/etc/sysusers.d/gaia.conf"
_FURTHER_COMMANDS: Final = ("ExecStartPre", "ExecStartPost", "ExecStopPost")
_OF_PAGES: Final = (files.CERTIFICATE, files.KEY, files.NAMES, files.CLIENT_SECRET)


def add_users(machine: Machine) -> None:
    machine.keep(SYSUSERS, files.shipped(machine, "gaia.sysusers.conf"))
    if not all(map(machine.find_user, USERS.values())):
        if not machine.is_real and (os.geteuid() != 0 or not shutil.which("systemd-sysusers")):
            machine.warn("users", "not created: that takes root and systemd-sysusers")
            return
        below = [] if machine.is_real else [f"--root={machine.root}"]
        # An edited file may lack users. Of two lines for one user, the first counts.
        sources = (machine.path(SYSUSERS), files.deploy_folder() / "systemd/gaia.sysusers.conf")
        done = machine.run("systemd-sysusers", *below, *map(str, sources))
        if done.returncode:
            raise StartupError(f"systemd-sysusers can't add the users: {done.stdout}")
    machine.ok("users", ", ".join(USERS.values()))


def write_unit(machine: Machine, unit: str) -> None:
    """Writes a program's unit, with a user of its own if it can work with one."""
    obstacle = _find_obstacle(machine, unit)
    text = files.backup_unit(machine) if unit == BACKUP else files.shipped(machine, unit)
    if unit == BACKUP and (obstacle or machine.path(OPERATOR) in _needs(machine, unit)):
        # The operator's additions may need the peer's folder, which is its user's home.
        text = text.replace("\nTemporaryFileSystem=", "\n# TemporaryFileSystem=")
    if obstacle:
        text = re.sub("^(User|Group)=.*", rf"\1={USER}", text, flags=re.MULTILINE)
    machine.keep(f"{files.UNITS}/{unit}", text)
    if not machine.dry_run and installed.directive(machine, unit, "User") == USER:
        cause = obstacle or f"you have edited it: {_take_new(unit)}"
        machine.warn(unit, f"shares its user with the peer, since {cause}; then run `gaia init`")


def _take_new(unit: str) -> str:
    return f"replace it by {unit}.new, and put your edits into a drop-in"


def _find_obstacle(machine: Machine, unit: str) -> str:
    """Returns why the program can't work with a user of its own; empty if it can."""
    own, backups = USERS[unit], machine.settings.backups
    if os.geteuid() != 0 or machine.find_user(own) is None or machine.find_user(USER) is None:
        return ""
    if backups and not machine.dry_run:
        if unit == BACKUP and not _can_own(machine, own, machine.path(backups)):
            return f"{backups} can't be given to the user {own}: mount the share for that user"
        if unit != BACKUP and not _backup_reads_all(machine):
            return f"your {BACKUP} could not copy its files: {_take_new(BACKUP)}"
    is_shared = installed.directive(machine, unit, "User") == USER
    if is_shared and any(installed.directive(machine, unit, key) for key in _FURTHER_COMMANDS):
        return f"your further commands may need that: add User={own} and Group={own} beside them"
    folders = (WEB_STATE, DATA, backups) if unit == BACKUP else (WEB_STATE,)
    seen_to = [machine.path(name).resolve() for name in folders]
    for path in sorted(_needs(machine, unit)):
        if any(map(path.is_relative_to, seen_to)):
            continue
        for right in _rights(machine, unit, path):
            if _may(machine, USER, right, path) and not _may(machine, own, right, path):
                return f"the user {own} may not use {path}: allow that"
    return ""


def _rights(machine: Machine, unit: str, path: Path) -> list[str]:
    """Returns the options of test(1) for the rights that `gaia init` can't give the program."""
    if _may_give(machine, path):
        return []
    return ["-r"] * (unit != BACKUP) + ["-w"] * path.is_dir()


def _backup_reads_all(machine: Machine) -> bool:
    is_root = installed.directive(machine, BACKUP, "User") in ("", "root")
    rights = installed.directive(machine, BACKUP, "AmbientCapabilities")
    return is_root or "CAP_DAC_READ_SEARCH" in rights


def _can_own(machine: Machine, user: str, folder: Path) -> bool:
    """An SMB share has one owner for all its files, which the options of its mount name."""
    ids = machine.find_user(user)
    if ids is None or folder.stat().st_uid == ids[0]:
        return True
    with suppress(OSError), tempfile.NamedTemporaryFile(prefix=".", dir=folder) as probe:
        os.chown(probe.fileno(), *ids)
        return os.stat(probe.fileno()).st_uid == ids[0]
    return False


def _may(machine: Machine, user: str, right: str, path: Path) -> bool:
    """Asks the kernel, which also knows the user's other groups and access control lists."""
    uid, gid = machine.find_user(user) or (0, 0)
    groups = os.getgrouplist(user, gid) if machine.is_real else []
    command = ("test", right, os.path.relpath(path, machine.root))
    done = subprocess.run(
        command, cwd=machine.root, user=uid, group=gid, extra_groups=groups, check=False
    )
    return done.returncode == 0


def _needs(machine: Machine, unit: str) -> set[Path]:
    """Returns the files and folders that a program's configuration names, without links."""
    paths = installed.named_paths(machine, unit)
    if unit == PAGES:
        paths |= {machine.path(name) for name in _OF_PAGES} | _named_by_doors(machine)
    # os.path.exists takes any text, also one that is too long for a path.
    return {path.resolve() for path in paths if os.path.exists(path)} - {machine.path(ETC)}


def _named_by_doors(machine: Machine) -> set[Path]:
    try:
        doors = read_toml(machine.path(files.DOORS))
    except ConfigError:
        return set()  # the start of the pages reports it
    signin = doors.get("signin")
    secret = signin.get("client_secret_file") if isinstance(signin, dict) else None
    schools = doors.get("schools")
    tables = [doors, *(schools.values() if isinstance(schools, dict) else ())]
    names = [each.get("names") for each in tables if isinstance(each, dict)]
    names += [doors.get("lti_key_file"), secret]
    return {machine.path(ETC) / name for name in names if isinstance(name, str)}


def _may_give(machine: Machine, path: Path) -> bool:
    """Returns whether a path is in /etc/gaia, and the operator has chosen no other owner."""
    etc, found = machine.path(ETC), path.lstat()
    known = [(0, 0), *filter(None, map(machine.find_user, USERS.values()))]
    return (
        path.is_relative_to(etc)
        and not path.is_symlink()
        and all(
            each.stat().st_mode & stat.S_IXOTH for each in path.parents if each.is_relative_to(etc)
        )
        and found.st_uid in (uid for uid, _ in known)
        and found.st_gid in (gid for _, gid in known)
    )


def give_files(machine: Machine) -> None:
    """Lets each program read its own secrets, and no others. It goes by the installed units."""
    if machine.dry_run or machine.find_user(USER) is None:
        return
    units = [unit for unit in files.units_of(machine.settings) if unit in USERS]
    readers: dict[Path, set[str]] = defaultdict(set)
    for unit in units:
        for top in _needs(machine, unit):
            for path in (top, *top.rglob("*")) if _may_give(machine, top) else ():
                readers[path].add(_group(machine, unit))
    # systemd reads the variables as root, and the apps' files are for other machines.
    copier = {_group(machine, BACKUP)} if BACKUP in units else set()
    etc = machine.path(ETC)
    for path in (*etc.glob("*.env"), *etc.glob("*.env.new"), *etc.glob("apps/*.json")):
        readers.setdefault(path, copier)
    tokens = {machine.path(name) for name in files.CREDENTIALS.values()}
    for path, groups in readers.items():
        mode = path.lstat().st_mode
        if _may_give(machine, path) and (path in tokens or not mode & stat.S_IROTH):
            _let_read(machine, path, sorted(groups))
    for unit, name in ((PAGES, WEB_STATE), (BACKUP, machine.settings.backups)):
        user = installed.directive(machine, unit, "User")
        if unit in units and user in USERS.values():
            machine.give_all(name, user)


def _group(machine: Machine, unit: str) -> str:
    group = installed.directive(machine, unit, "Group")
    return group if group in USERS.values() else USER


def _let_read(machine: Machine, path: Path, readers: list[str]) -> None:
    """The first of two readers becomes the owner, as when peer and pages show one certificate."""
    ids = [(0, 0), (0, 0), *filter(None, map(machine.find_user, readers))]
    wanted = ids[-2][0], ids[-1][1], 0o750 if path.is_dir() else SECRET
    found = path.stat()
    if (found.st_uid, found.st_gid, stat.S_IMODE(found.st_mode)) != wanted:
        os.chown(path, *wanted[:2])
        os.chmod(path, wanted[2])

"""The nightly backups: their timer, a first backup, and what is unsafe about their folder."""

from gaia.access.v1 import access_pb2
from gaia.cluster.v1.cluster_pb2 import GetStatusResponse

from gaia_grpc.cli.init import files, installed, units
from gaia_grpc.cli.init.choices import LOCAL_BACKUPS
from gaia_grpc.cli.init.files import BACKUP, TIMER
from gaia_grpc.cli.init.machine import DATA, Machine
from gaia_grpc.cli.init.programs import Wanted, equip, is_wanted
from gaia_grpc.cli.upkeep.backups import check_clear, find_newest, group_by_cluster


def start_backups(machine: Machine, status: GetStatusResponse | None) -> None:
    """Starts the timer, and makes a backup now if something has changed."""
    if not is_wanted(machine, TIMER):
        return
    folder = machine.path(machine.settings.backups)
    equip(machine, BACKUP, Wanted(principal_id="backup", role=access_pb2.ROLE_OPERATOR), status)
    units.keep_running(machine, TIMER, machine.fingerprint(f"{files.UNITS}/{TIMER}"))
    if machine.record.backup_due or (
        status and status.cluster_id not in group_by_cluster(folder, b"")
    ):
        machine.note_change()
        # `start` would wait for the next try of a backup that has failed.
        units.systemctl(machine, "restart", BACKUP)
        machine.record.backup_due = False
    if machine.dry_run:
        return
    if not any(folder.glob("gaia-*.backup")):
        machine.warn("backups", f"your {BACKUP} writes none into {folder}")
        return
    machine.ok("backups", f"every night; the newest is {find_newest(folder)}")
    _check_command(machine)
    for finding in check_clear(folder):
        machine.warn("backups", finding.text)
    is_here = folder.stat().st_dev == machine.path(DATA).stat().st_dev
    if machine.settings.backups == LOCAL_BACKUPS and is_here:
        machine.warn("backups", "they are lost with this disk: name a mounted share with --backups")
    elif is_here:
        machine.warn("backups", f"{folder} is on the same disk as the data: is the share mounted?")


def _check_command(machine: Machine) -> None:
    """Warns of what the installed unit leaves out."""
    command = installed.directive(machine, BACKUP, "ExecStart")
    if "--also" not in command:
        text = f"your {BACKUP} does not copy the set-up, which --restore and --take-over need"
        machine.warn("backups", f"{text}: see --also in {files.deploy_folder()}/systemd/{BACKUP}")
    if "--passphrase-file" not in command and machine.settings.encrypt:
        key = f"LoadCredential=recovery-key:{machine.path(files.RECOVERY_KEY)}"
        text = f"your {BACKUP} needs the line {key}, and {files.KEY_FLAG} in its command"
        machine.warn("backups", f"not encrypted: {text}")
    elif "--passphrase-file" not in command and machine.settings.encrypt is None:
        text = "whoever reads them has the students' data and the key of the CA"
        machine.warn("backups", f"not encrypted, so {text}: run `gaia init --encrypt`")

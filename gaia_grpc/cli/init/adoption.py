"""Takes a machine that has a peer, but no record of it, into the record.

Its files count as edited, so they stay.
"""

from dataclasses import replace

from gaia_grpc.cli.init import files
from gaia_grpc.cli.init.choices import LOCAL_BACKUPS
from gaia_grpc.cli.init.files import BACKUP, ENVIRONMENT, PAGES, PEER, TIMER
from gaia_grpc.cli.init.machine import ADOPTED, DATA, Machine
from gaia_grpc.cli.init.peer import has_data, read_option
from gaia_grpc.config.saved import FILE_NAME


def adopt(machine: Machine) -> None:
    """Changes only the record in memory. A program is in use if it has a file of variables."""
    if not (has_data(machine) and machine.has(files.PEER_TOML)):
        return
    record = machine.record
    if not record.settings.host:
        host = read_option(machine.path(files.PEER_TOML), "host")
        host = host or read_option(machine.path(f"{DATA}/{FILE_NAME}"), "host")
        record.settings = replace(record.settings, host=str(host or ""))
    if files.PEER_TOML not in record.files and machine.has(f"{files.UNITS}/{PEER}"):
        record.started.setdefault(PEER, ADOPTED)
    by_hand = [
        unit for unit, name in ENVIRONMENT.items() if machine.has(name) and name not in record.files
    ]
    if PAGES in by_hand and not record.settings.has_pages:
        record.settings = replace(record.settings, first=True)
        record.started[PAGES] = ADOPTED
    if BACKUP in by_hand and not record.settings.backups:
        record.settings = replace(record.settings, backups=LOCAL_BACKUPS)
        record.started[TIMER] = ADOPTED

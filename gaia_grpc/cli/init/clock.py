"""Warns of a clock that is plainly wrong: a cluster's certificates and records get its date."""

import shutil
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Final

from gaia_grpc.cli.init.machine import Machine
from gaia_grpc.common.bounded import read_small
from gaia_grpc.errors import GaiaError
from gaia_grpc.tls.certificates import load

SYSTEM_FILE: Final = "/usr/lib/os-release"
"""Has the date on which its package was built, whatever this machine's clock said."""
MIN_SYSTEM_YEAR: Final = 2020
"""Some images give all their files the date 1970."""
MAX_SYSTEM_AGE: Final = timedelta(days=3_650)


def check_clock(machine: Machine, tls: Path) -> None:
    """`tls` has the cluster's CA, if there is one already."""
    now = datetime.now(UTC)
    if doubt := _find_doubt(machine, tls, now):
        text = f"it says {now:%F %H:%M} UTC, but {doubt}: check the date with `timedatectl`"
        machine.warn("clock", text)


def _find_doubt(machine: Machine, tls: Path, now: datetime) -> str:
    with suppress(OSError):
        built = datetime.fromtimestamp(machine.path(SYSTEM_FILE).stat().st_mtime, UTC)
        if built.year >= MIN_SYSTEM_YEAR and not built <= now <= built + MAX_SYSTEM_AGE:
            return f"the operating system is of {built:%F}"
    with suppress(OSError, ValueError, GaiaError):  # the peer reports a damaged file
        made = min(each.not_valid_before_utc for each in load(read_small(tls / "ca.pem")))
        if now < made:
            return f"the cluster's CA is valid only from {made:%F}"
    if machine.is_real and not machine.dry_run and shutil.which("timedatectl"):
        answer = machine.run("timedatectl", "show", "--value", "--property=NTPSynchronized")
        if answer.stdout.strip() == "no":
            return "no time server has set it"
    return ""

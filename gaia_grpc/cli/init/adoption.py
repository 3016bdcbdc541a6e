"""Takes a machine that was set up by hand, as the manual of 0.2.0 says, into the record.

The files that the manual had the operator copy or write count as unedited, so they are renewed.
"""

import tomllib
from contextlib import suppress
from dataclasses import replace
from typing import Final

from gaia_grpc.cli.init import files
from gaia_grpc.cli.init.choices import LOCAL_BACKUPS
from gaia_grpc.cli.init.files import BACKUP, ENVIRONMENT, GRADER, PAGES, PEER, TIMER
from gaia_grpc.cli.init.machine import ADOPTED, DATA, Machine, digest
from gaia_grpc.cli.init.peer import OPERATOR, has_data, read_option
from gaia_grpc.config.saved import FILE_NAME

RELEASED_UNITS: Final = {
    # 0.2.0
    "cb997dd65f24fa45184f0299f08dccaf5b1f2e8a44a4df00bc75738d3f6d3f70",
    "1f90ae8d309662a057b062f442f33e52811452d85635599d140a5532f9293f73",
    "3991f6c78dd827bf93a37b1d86ceaa52bc87b76bda53f0d7f2caafc9e0e526c5",
    "4ec036e59f116b969df618cba2f7ad9835676c5e1081dee6c2034f4d1a534f91",
    # 0.3.0
    "6415c0ea1d0010fc1097ea76102bacf57391290a9572346afba425bca3e439ed",
    "df0f64f9682ae5db1f850fff17880653527575fd7be445d8813ebbbc84cbf55c",
    "31cd9c5e93f0bac842e10e4d4225e6b2b7faf40bb0318e579a1a0b6ca9fdf244",
    "b10f7cbfbb3f9e7fbfd070a26ef74877356741c0bdf4c6c44ad9f1ee1aad758d",
    # 0.4.0
    "1b04d1477075798f4846efa9542128a2d9f0976c02913d83b25341ffe9e05ed9",
    "40b2839859866b0beeb54edc4c6dbc47054ba92f21550b6ba353047384613580",
    "ef977a4a15919d33ee2194122bfccdc8ebab2ed75197f46aab4afd71023e0297",
    # 0.9.0
    "f2a39f6bd28abf79b1c4e6193d666c12ef050bad39843ea504b3142a65d464cb",
    # 0.13.0
    "a7485718d9fa0621bec4eae80ed088104717d6d7029d4068a17b2d9eb6c5e835",
}
"""The hashes of the units in deploy/systemd."""
RELEASED_COMMENTS: Final = (
    "# Options of one peer, for /etc/gaia/peer.toml.",
    "# The name or address at which other machines reach this one.",
    "# The first machine creates the cluster. The others have the join token that it prints",
    "# join_token = ",
    "# secure = true",
)
"""How the comments in the peer.toml of 0.2.0 begin."""


def adopt(machine: Machine) -> None:
    """Changes only the record in memory."""
    if not (has_data(machine) and machine.has(files.PEER_TOML)):
        return
    _note_programs(machine)
    variables = {
        ENVIRONMENT[PAGES]: f"GAIA_CREDENTIALS={files.CREDENTIALS[PAGES]}\n",
        ENVIRONMENT[BACKUP]: f"GAIA_CREDENTIALS={OPERATOR}\n",
    }
    units = [f"{files.UNITS}/{unit}" for unit in (PEER, PAGES, GRADER, BACKUP, TIMER)]
    for name in (*units, *variables, files.PEER_TOML):
        with suppress(OSError, ValueError):
            content = machine.path(name).read_bytes()
            text = _as_shipped(machine, content.decode())
            if name == files.PEER_TOML:
                is_unedited = _is_by_the_manual(machine, text)
            else:
                is_unedited = digest(text.encode()) in RELEASED_UNITS or text == variables.get(name)
            if is_unedited:
                machine.record.files[name] = digest(content)


def _note_programs(machine: Machine) -> None:
    """The manual copied all units to each machine, but wrote variables only for those in use."""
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


def _as_shipped(machine: Machine, text: str) -> str:
    """Undoes what `files.shipped` does to the paths."""
    text = text.replace(str(files.program()), "/opt/gaia/bin/gaia")
    return text if machine.is_real else text.replace(str(machine.root), "")


def _is_by_the_manual(machine: Machine, text: str) -> bool:
    comments = [line for line in text.splitlines() if "#" in line]
    options = tomllib.loads(text)
    usual = tomllib.loads(_as_shipped(machine, files.peer_toml(machine, "")))
    for name in ("join_token", "node_id", "secure", "bootstrap"):
        usual.pop(name, None)
    is_secure = options.pop("secure", False) | bool(options.pop("join_token", ""))
    return (
        is_secure
        and not options.pop("bootstrap", False)
        and options == usual
        and all(line.startswith(RELEASED_COMMENTS) for line in comments)
    )

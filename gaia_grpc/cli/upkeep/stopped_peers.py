"""Checks for a bug that has stopped the peers, and for a repair that is not finished.

Replaying the log of `--data-dir` takes as much memory as the peer, and a copy of the log in the
temporary folder. Meanwhile the peer can't start.
"""

import os
import time
from collections.abc import Iterator
from pathlib import Path

from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.cli.upkeep.peers import BUG_STEPS, Answers
from gaia_grpc.errors import GaiaError, StartupError
lazy from gaia_grpc.offline.repair import find_failure

IN_USE = "in use by another process"
ATTEMPTS = 6
PAUSE_S = 0.5
"""A peer that systemd restarts again and again locks its directory for part of the time."""


def check_log(data_dir: Path | None, answers: Answers) -> Iterator[Finding]:
    """Replays the log of a stopped peer; says nothing if it applies.

    That takes the peer's memory, and keeps it from starting. So it guesses no directory.
    """
    if data_dir is None or not os.path.isfile(data_dir / "raft.db"):
        return

    subject = f"log in {data_dir}"
    for attempts_left in reversed(range(ATTEMPTS)):
        try:
            failure = find_failure(data_dir)
        except GaiaError as error:
            if attempts_left and isinstance(error, StartupError):
                time.sleep(PAUSE_S)
                continue
            if IN_USE not in error.message:  # a peer that runs has no such entry
                yield Finding(subject, True, f"not checked: {error.message}", warning=True)
            return
        if failure is not None:
            text = (
                f"the peer stops at entry {failure.entry.term}/{failure.entry.index} at every "
                f"start ({failure.error.message}): keep the data directories, and see {BUG_STEPS}"
            )
            applied = (each.applied_index for each in answers.values() if each)
            if max(applied, default=0) >= failure.entry.index:
                text += ". Don't repair: a running peer has applied that entry"
            yield Finding(subject, False, text)
        return


def check_timers(answers: Answers) -> Iterator[Finding]:
    if held := sorted(each.node_id for each in answers.values() if each and each.holds_timers):
        text = (
            f"held at {', '.join(held)}, so nothing expires or is retried: finish the steps of "
            f"{BUG_STEPS}, and restart without --hold-timers"
        )
        yield Finding("timers", False, text)

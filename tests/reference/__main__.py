"""Writes docs/reference/, the service config and the help of `gaia call`."""

import argparse
import json
import sys
from collections.abc import Mapping
from pathlib import Path

from tests.reference.rpc_page import PEER_HEAD, rpc_page
from tests.reference.rpcs import collect, collect_peer_port
from tests.reference.sdk_page import sdk_page
from tests.reference.service_config import service_config
from tests.reference.settings_page import settings_page
from tests.support.pages import ROOT


def files() -> dict[str, str]:
    """Returns the content of each file, by its path."""
    rpcs = collect()
    return {
        "docs/reference/rpc.md": rpc_page(rpcs),
        "docs/reference/raft.md": rpc_page(collect_peer_port(), PEER_HEAD),
        "docs/reference/python.md": sdk_page(ROOT),
        "docs/reference/settings.md": settings_page(),
        "gaia_grpc/cli/call/reference.json": json.dumps(rpcs, indent=1) + "\n",
        "protos/service_config.json": service_config(),
    }


def update(root: Path, fresh: Mapping[str, str], *, check: bool) -> int:
    """Writes the files that are stale, or with `check` only names them. Returns the exit code."""
    stale = [
        name
        for name, text in fresh.items()
        if not (root / name).exists() or (root / name).read_text("utf-8") != text
    ]
    for name in stale:
        if not check:
            (root / name).write_text(fresh[name], "utf-8")
        print(f"stale: {name}" if check else f"written: {name}")
    if check and stale:
        print("error: run `make reference` and commit these files", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    parser = argparse.ArgumentParser(prog="python -m tests.reference", description=__doc__)
    parser.add_argument("--check", action="store_true", help="exit with 1 if a file is stale")
    check = parser.parse_args().check
    sys.exit(update(ROOT, files(), check=check))

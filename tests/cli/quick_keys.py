"""Runs `gaia` with cheap keys: scrypt takes a third of a second for each file."""

import hashlib
import sys

from gaia_grpc.cli.main import main
from gaia_grpc.storage import sealed_file


def quick_key(passphrase, salt):
    return hashlib.sha256(passphrase + salt).digest()


if __name__ == "__main__":
    sealed_file._key = quick_key
    sys.exit(main())

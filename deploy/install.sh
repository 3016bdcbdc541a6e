#!/bin/sh
# Installs or upgrades GAIA from this clone, with the pinned dependencies: deploy/install.sh [DIR]
# DIR is /opt/gaia by default. PYTHON names another Python than the system's.
set -eu
prefix=${1:-/opt/gaia}
clone=$(cd "$(dirname "$0")/.." && pwd)
python=${PYTHON:-/usr/bin/python3}

fail() {
    echo "error: $1" >&2
    exit 1
}

[ -f "$clone/pyproject.toml" ] || fail "run the copy of this script that is in a clone of GAIA"
"$python" -c 'import sys; sys.exit(sys.version_info < (3, 11))' ||
    fail "$python is not Python 3.11 or newer: name one in the variable PYTHON"
umask 022 # other users run the programs
mkdir -p "$prefix" 2>/dev/null && [ -w "$prefix" ] || fail "$prefix can't be written: use sudo"
[ -x "$prefix/bin/pip" ] || "$python" -m venv "$prefix" ||
    fail "Python can't make a virtual environment (Debian and Ubuntu: apt install python3-venv)"
pip="$prefix/bin/pip"
"$pip" install --quiet --disable-pip-version-check --require-hashes -r "$clone/deploy/requirements.txt"
"$pip" install --quiet --disable-pip-version-check --no-deps --force-reinstall "$clone"
echo "installed $("$prefix/bin/gaia" --version); next: $prefix/bin/gaia init"

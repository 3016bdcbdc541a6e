#!/usr/bin/env bash
# Installs the tools of js/ and js/node/, and Node.js first if it is missing.
# Does nothing if they are up to date. Exits with 3 if there is no way to get Node.js.
set -euo pipefail
cd "$(dirname "$0")"
own="$PWD/../.cache/node"
PATH="$PATH:$own/bin"

has_node() { command -v node >/dev/null && command -v npm >/dev/null; }

if ! has_node && command -v micromamba >/dev/null; then
  echo "installing Node.js from conda-forge into .cache/node (once) ..."
  micromamba create --quiet --yes --prefix "$own" --channel conda-forge 'nodejs>=20' || true
fi
if ! has_node && command -v apt-get >/dev/null && [ "$(id -u)" -eq 0 ]; then
  echo "installing Debian's nodejs and npm (once) ..."
  { apt-get update -qq && apt-get install -y -qq --no-install-recommends nodejs npm; } >/dev/null || true
fi
if ! has_node; then
  echo "Node.js is missing, which the checks of js/ and some tests need (Debian: apt install npm)" >&2
  exit 3
fi

for folder in js js/node; do
  stamp="../$folder/node_modules/.installed-$(cksum <"../$folder/package-lock.json" | tr -d ' ')"
  if [ ! -e "$stamp" ]; then
    echo "installing the JavaScript tools into $folder/node_modules (once) ..."
    (cd "../$folder" && npm ci --ignore-scripts --loglevel=error)
    touch "$stamp"
  fi
done
# The check of types reads these packages too.
../examples/run node build

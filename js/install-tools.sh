#!/usr/bin/env bash
# Installs the tools of js/ and js/node/, and Node.js first if it is missing or too old.
# Does nothing if they are up to date. Exits with 3 if there is no way to get Node.js.
set -euo pipefail
cd "$(dirname "$0")"
own="$PWD/../.cache/node"
PATH="$own/bin:$PATH"

has_node() {
  command -v npm >/dev/null && node -e 'process.exit(+(parseInt(process.versions.node) < 26))' 2>/dev/null
}

if ! has_node && command -v micromamba >/dev/null; then
  echo "installing Node.js from conda-forge into .cache/node (once) ..."
  micromamba create --quiet --yes --prefix "$own" --channel conda-forge 'nodejs>=26' || true
  hash -r
fi
if ! has_node; then
  echo "Node.js 26 or newer is missing, which the checks of js/ and some tests need" >&2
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

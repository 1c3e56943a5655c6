#!/usr/bin/env bash
# Installs Python's redis package into a virtual environment under node_modules/.cache, at the version in requirements.txt, unless
# it is already there. Prints the path of the environment's Python.
set -euo pipefail
cd "$(dirname "$0")/../.."
folder=node_modules/.cache/python-redis
requirements=test/integration/redis/requirements.txt
if ! cmp -s "$requirements" "$folder/installed"; then
  python3 -c 'import sys; sys.exit(sys.version_info < (3, 15))' || { echo 'install Python 3.15 first' >&2; exit 1; }
  rm -rf "$folder"
  python3 -m venv "$folder"
  "$folder/bin/pip" install --quiet --disable-pip-version-check --requirement "$requirements" >&2
  cp "$requirements" "$folder/installed"
fi
echo "$PWD/$folder/bin/python"

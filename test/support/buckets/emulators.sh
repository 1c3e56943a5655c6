#!/usr/bin/env bash
# Installs Azurite from npm, or fake-gcs-server from its Go module, unless it is already there. Prints the path of the program.
set -euo pipefail
cache="${XDG_CACHE_HOME:-$HOME/.cache}/quorate"
mkdir -p "$cache"
exec 9>"$cache/${1:?usage: emulators.sh Azurite|fake-gcs-server}.lock"
flock 9
case $1 in
  Azurite)
    folder=$cache/azurite-3.38.0
    program=$folder/node_modules/.bin/azurite-blob
    [ -e "$program" ] || npm install --no-audit --no-fund --ignore-scripts --loglevel=error --prefix "$folder" azurite@3.38.0 >&2
    ;;
  fake-gcs-server)
    program=$cache/fake-gcs-server-1.56.1/fake-gcs-server
    [ -e "$program" ] || GOBIN=$(dirname "$program") go install github.com/fsouza/fake-gcs-server@v1.56.1 >&2
    ;;
  *) echo "unknown emulator: $1" >&2; exit 2 ;;
esac
echo "$program"

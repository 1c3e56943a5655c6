#!/usr/bin/env bash
# Prints the load generator of `make bench` and an etcd server: the one in the PATH, or else one compiled at the version of test/bench/load/go.mod.
set -euo pipefail
cd "$(dirname "$0")"
folder=$(realpath ../../..)/.cache/bench
go=$(go env GOVERSION)
if ! printf '%s\n' go1.21 "$go" | sort --version-sort --check=quiet; then
  echo "the load generator needs Go 1.21 or later to compile (got $go)" >&2
  exit 1
fi
mkdir -p "$folder"
go build -o "$folder/load" . >&2
etcd=$(command -v etcd) || {
  etcd=$folder/etcd
  [ -x "$etcd" ] || echo 'compiling etcd into .cache, which takes a few minutes' >&2
  go build -o "$etcd" go.etcd.io/etcd/server/v3 >&2
}
printf '%s\n' "$folder/load" "$etcd"

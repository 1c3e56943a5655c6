#!/usr/bin/env bash
# Compiles the load generator of `make bench`, and the etcd server at the version in go.mod. Prints their paths.
# With the argument `load`, it leaves out etcd.
set -euo pipefail
cd "$(dirname "$0")"
folder=$(realpath ../../..)/.cache/bench
# As in the releases of etcd.
export CGO_ENABLED=0
mkdir -p "$folder"
go build -buildvcs=false -o "$folder/load" . >&2
echo "$folder/load"
[ "${1:-}" != load ] || exit 0
[ -x "$folder/etcd" ] || echo 'compiling etcd into .cache, which takes a few minutes' >&2
go build -buildvcs=false -o "$folder/etcd" go.etcd.io/etcd/server/v3 >&2
echo "$folder/etcd"

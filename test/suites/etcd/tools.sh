#!/usr/bin/env bash
# Installs Patroni and PostgreSQL, and puts the other programs of `make suite NAME=etcd` into .cache.
# Prints their folder. Kubernetes and etcd have the versions of the kind cluster.
set -euo pipefail
cd "$(dirname "$0")/../../.."
bin=$PWD/.cache/etcd-suite
export CGO_ENABLED=0 GOFLAGS='-buildvcs=false -trimpath'

if ! command -v patroni >/dev/null || ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
  echo 'installing patroni and postgresql' >&2
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-upgrade \
    patroni python3-etcd postgresql; } >&2
fi

mkdir -p "$bin"
kubernetes=$(test/support/conda-programs.sh kubernetes)
kubectl=$(test/support/conda-programs.sh kubectl)
ln -sf "$kubernetes/kube-apiserver" "$kubectl/kubectl" "$bin"
compile() { go build -C test/e2e/kind/cmd/etcd -ldflags '-s -w' -o "$bin/$1" "$2" >&2; } # PROGRAM PACKAGE
compile etcd .
compile etcdctl go.etcd.io/etcd/etcdctl/v3
compile benchmark go.etcd.io/etcd/v3/tools/benchmark
echo "$bin"

#!/usr/bin/env bash
# Installs Patroni and PostgreSQL, and compiles the other programs of `make suite NAME=etcd` into .cache, unless they are already there.
# Prints their folder. Kubernetes and etcd have the versions of the kind cluster, whose program is reused if it exists.
set -euo pipefail
cd "$(dirname "$0")/../../.."
root=$PWD
bin=$root/.cache/etcd-suite/bin
module=$root/.cache/etcd-suite/module
kubebox=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}/bin/kubebox
export CGO_ENABLED=0 GOFLAGS='-buildvcs=false -trimpath -mod=mod'

if ! command -v patroni >/dev/null || ! compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; then
  echo 'installing patroni and postgresql' >&2
  { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends --no-upgrade \
    patroni python3-etcd postgresql; } >&2
fi

if [ ! -x "$bin/benchmark" ]; then
  echo 'compiling etcdctl and benchmark, which takes a few minutes' >&2
  rm -rf "$module"
  mkdir -p "$bin" "$module"
  cp test/e2e/kind/cmd/kubebox/* "$module"
  cd "$module"
  if [ -x "$kubebox" ]; then ln -sf "$kubebox" "$bin/kubebox"; else go build -o "$bin/kubebox" . >&2; fi
  for name in etcd kube-apiserver kubectl; do ln -sf kubebox "$bin/$name"; done
  # The tests are unchanged, except that they get their server from our package.
  version=$(go list -m -f '{{.Version}}' go.etcd.io/etcd/server/v3)
  go mod edit -require "go.etcd.io/etcd/etcdctl/v3@$version" -require "go.etcd.io/etcd/v3@$version"
  go build -ldflags '-s -w' -o "$bin/etcdctl" go.etcd.io/etcd/etcdctl/v3 >&2
  go build -ldflags '-s -w' -o "$bin/benchmark" go.etcd.io/etcd/v3/tools/benchmark >&2
fi
echo "$bin"

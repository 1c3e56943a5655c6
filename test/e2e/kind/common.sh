# Names and functions for the other scripts in this folder. Source this file, don't run it.
# shellcheck shell=bash disable=SC2034
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../../.." && pwd)
kind_version=v0.33.0
provisioner_version=v0.0.30
stock_node_image=kindest/node:v1.34.0
stock_base_image=$(sed -n 's/^ARG NODE_IMAGE=//p' "$root/Dockerfile")
node_version=$(sed 's/^node:\(.*\)-slim$/\1/' <<<"$stock_base_image")
# Replaces $stock_base_image if that can't be pulled. It has the same release of Node.js, from npm.
local_base_image=kind-node/node:$node_version
cache=${KIND_NODE_CACHE:-$HOME/.cache/kind-node}
bin=$cache/bin
work=$cache/work

say() { echo "[kind $(date +%T)] $*"; }

# Every engine has the classic builder. Debian doesn't ship the newer one, which is a plug-in.
if ! docker buildx version >/dev/null 2>&1; then export DOCKER_BUILDKIT=0; fi

# Pulls an image unless it exists locally. Gives up after two minutes.
have_image() { docker image inspect "$1" >/dev/null 2>&1; }
pull_image() { have_image "$1" || timeout 120 docker pull -q "$1" >/dev/null 2>&1; }

# Succeeds if this machine has everything for a normal kind cluster, so that nothing needs to be compiled.
stock_kind_works() {
  local program
  for program in docker kind kubectl helm; do command -v $program >/dev/null || return 1; done
  docker info >/dev/null 2>&1 && pull_image "$stock_node_image"
}

#!/usr/bin/env bash
# Installs programs that Debian lacks from conda-forge, unless they are already there. Prints their folder.
set -euo pipefail
case "${1:-}" in
  valkey) package=valkey-server=9.1 ;;
  redis) package=redis-server=8.8 ;;
  kvrocks) package=kvrocks=2.14 ;;
  etcd) package=etcd ;;
  kubernetes) package=kubernetes-server=1.34.3 ;;
  kubectl) package=kubernetes-client=1.34.3 ;;
  helm) package=kubernetes-helm=4.2.0 ;;
  *) echo 'usage: conda-programs.sh valkey|redis|kvrocks|etcd|kubernetes|kubectl|helm' >&2; exit 2 ;;
esac
folder="${XDG_CACHE_HOME:-$HOME/.cache}/quorate/$package"
folder="${folder//=/-}"
if [ ! -e "$folder/installed" ]; then
  type micromamba >/dev/null 2>&1 || { echo "install micromamba first: these tests need $package from conda-forge" >&2; exit 1; }
  rm -rf "$folder"
  micromamba create --yes --quiet --prefix "$folder" --channel conda-forge "$package" >&2
  touch "$folder/installed"
fi
echo "$folder/bin"

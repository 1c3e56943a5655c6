#!/usr/bin/env bash
# Prints the path of promtool: the one in the PATH, or else that of Debian's package, which is unpacked into .cache and not installed.
set -euo pipefail
command -v promtool && exit
folder=$(realpath "$(dirname "$0")/../..")/.cache/prometheus
if [ ! -x "$folder/usr/bin/promtool" ]; then
  mkdir -p "$folder"
  cd "$folder"
  apt-get update -qq >&2
  apt-get download prometheus >&2 || { echo 'promtool is missing: install Prometheus' >&2; exit 1; }
  dpkg-deb --extract prometheus_*.deb .
  rm prometheus_*.deb usr/bin/prometheus
fi
echo "$folder/usr/bin/promtool"

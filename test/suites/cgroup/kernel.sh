#!/usr/bin/env bash
# Downloads Debian's kernel for virtual machines and unpacks it, without installing it. Prints its path.
set -euo pipefail
folder="${XDG_CACHE_HOME:-$HOME/.cache}/quorate/kernel"
if [ ! -e "$folder/vmlinuz" ]; then
  package=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image-/ { print $2 }') || true
  [ -n "$package" ] || { echo 'found no linux-image-cloud-amd64: this suite needs Debian 12 on x86-64, after apt-get update' >&2; exit 1; }
  rm -rf "$folder"
  mkdir -p "$folder"
  cd "$folder"
  apt-get download -qq "$package" >&2
  dpkg-deb --extract ./*.deb .
  rm ./*.deb
  # The machine boots without an initramfs, so it can't load modules for its disk.
  for option in BLK_DEV_NVME EXT4_FS; do
    grep -q "^CONFIG_$option=y" boot/config-* || { echo "$package lacks CONFIG_$option=y; use Debian 12" >&2; exit 1; }
  done
  mv boot/vmlinuz-* vmlinuz
fi
echo "$folder/vmlinuz"

#!/usr/bin/env bash
# Prints a folder with crane and helm, compiled from their Go modules at the versions below. Compiles only what is missing.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$PWD/.cache/release-tools
export CGO_ENABLED=0 GOBIN=$folder
for module in github.com/google/go-containerregistry/cmd/crane@v0.22.1 helm.sh/helm/v4/cmd/helm@v4.3.3; do
  tool=$(basename "${module%@*}")
  [ -x "$folder/$tool" ] && [ "$(cat "$folder/$tool.module")" = "$module" ] && continue
  go=$(go env GOVERSION)
  # Older Go releases can't download the toolchain that a module requires.
  if ! printf '%s\n' go1.21 "$go" | sort --version-sort --check=quiet; then
    echo "$tool needs Go 1.21 or later to compile (got $go)" >&2
    exit 1
  fi
  echo "compiling $module into .cache" >&2
  go install -trimpath -ldflags '-s -w' "$module" >&2
  echo "$module" >"$folder/$tool.module"
done
echo "$folder"

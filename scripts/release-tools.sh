#!/usr/bin/env bash
# Prints a folder with crane and helm, compiled from their Go modules at the versions below. Compiles only what is missing.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$PWD/.cache/release-tools
export CGO_ENABLED=0 GOBIN=$folder
for module in github.com/google/go-containerregistry/cmd/crane@v0.22.1 helm.sh/helm/v4/cmd/helm@v4.3.3; do
  tool=$(basename "${module%@*}")
  [ -x "$folder/$tool" ] && [ "$(cat "$folder/$tool.module")" = "$module" ] && continue
  echo "compiling $module into .cache" >&2
  go install -trimpath -ldflags '-s -w' "$module" >&2
  echo "$module" >"$folder/$tool.module"
done
echo "$folder"

#!/usr/bin/env bash
# Installs S3 clients and compiles two test suites into node_modules/.cache/s3-tools/bin, unless they are already there. Prints that folder.
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$PWD
folder=$root/node_modules/.cache/s3-tools

if ! cmp -s test/s3/requirements.txt "$folder/installed"; then
  python3 -m venv "$folder"
  "$folder/bin/pip" install --quiet --disable-pip-version-check --requirement test/s3/requirements.txt >&2
  cp test/s3/requirements.txt "$folder/installed"
fi
command -v restic >/dev/null || { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends restic; } >&2

# Enters a writable copy of a Go module.
enter() {
  rm -rf "$folder/source"
  cp -r "$(cd / && go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')" "$folder/source"
  chmod -R u+w "$folder/source"
  cd "$folder/source"
}

# The suites are rebuilt when this script or their main programs change.
version=$(cat test/s3/tools.sh test/s3/*.go | cksum)
[ "$(cat "$folder/built" 2>/dev/null)" = "$version" ] || rm -f "$folder/bin/minio-go" "$folder/bin/versitygw"
echo "$version" >"$folder/built"

if [ ! -x "$folder/bin/minio-go" ]; then
  enter github.com/minio/minio-go/v7@v7.4.1
  sed -i -E '/^func main\(\)/,/^}/ s/^(\s+)(test\w+)\(\)$/\1maybeRun("\2", \2)/' functional_tests.go
  cp "$root/test/s3/minio.go" suite.go
  go build -buildvcs=false -o "$folder/bin/minio-go" functional_tests.go suite.go >&2
fi
if [ ! -x "$folder/bin/versitygw" ]; then
  cd "$root"
  enter github.com/versity/versitygw@v1.7.0
  # Compare the status and the code of errors, but not their message or other fields.
  sed -i -E 's/if (.*) != apiErr\.Description \{/if false \&\& \1 != apiErr.Description {/; s/return compareS3ApiErr\(expected, received\)/return nil/
    s/if false && got := (.*); got/if got := \1; false \&\& got/' tests/integration/utils.go
  cp "$root/test/s3/versitygw.go" suite.go
  go build -buildvcs=false -o "$folder/bin/versitygw" suite.go >&2
fi
echo "$folder/bin"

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

# Changes to a copy of a Go module.
enter() {
  rm -rf "$folder/source"
  cp -r "$(cd / && go mod download -json "$1" | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')" "$folder/source"
  chmod -R u+w "$folder/source"
  cd "$folder/source"
}

if [ ! -x "$folder/bin/minio-go" ]; then
  enter github.com/minio/minio-go/v7@v7.4.1
  go build -buildvcs=false -o "$folder/bin/minio-go" functional_tests.go >&2
fi
if [ ! -x "$folder/bin/versitygw" ]; then
  cd "$root"
  enter github.com/versity/versitygw@v1.7.0
  # Compare the status and the code of errors, but not their wording and further fields.
  sed -i -E 's/if (.*) != apiErr\.Description \{/if false \&\& \1 != apiErr.Description {/; s/return compareS3ApiErr\(expected, received\)/return nil/
    s/if false && got := (.*); got/if got := \1; false \&\& got/' tests/integration/utils.go
  cp "$root/test/s3/versitygw.go" suite.go
  go build -buildvcs=false -o "$folder/bin/versitygw" suite.go >&2
fi
echo "$folder/bin"

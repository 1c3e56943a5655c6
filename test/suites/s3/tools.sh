#!/usr/bin/env bash
# Installs S3 clients and the tests of versitygw, a Go module, into node_modules/.cache/s3-tools/bin, unless they are already there.
set -euo pipefail
cd "$(dirname "$0")/../../.."
folder=$PWD/node_modules/.cache/s3-tools

if ! cmp -s test/suites/s3/requirements.txt "$folder/installed"; then
  python3 -m venv "$folder"
  "$folder/bin/pip" install --quiet --disable-pip-version-check --requirement test/suites/s3/requirements.txt >&2
  cp test/suites/s3/requirements.txt "$folder/installed"
fi
command -v restic >/dev/null || { apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends restic; } >&2

(cd test/suites/s3/versitygw && go build -buildvcs=false -o "$folder/bin/versitygw" .) >&2

#!/bin/bash
# changed-tests.sh BASE: prints the long test files that are new or have changed since that commit, apart from the paths that they import.
set -euo pipefail
git diff --find-renames --unified=0 --ignore-matching-lines="from '.*';$" "$1" HEAD -- test |
  sed -nE 's#^\+\+\+ b/(test/.*\.long\.test\.ts|test/(scenarios|docs/pages)/.*\.test\.ts)$#\1#p'

#!/bin/bash
# long-tests.sh [TURN [slow]]: prints the long test files of a CI run: all in .ci/long-tests, and about a twelfth of the others. The turn is the number
# of commits by default, so any twelve commits in a row run every file. On a slow machine, that takes 48 commits.
set -euo pipefail
cd "$(dirname "$0")/.."
turns=12
turn=${1:-$(git rev-list --count HEAD)}
speed=${2:-}
if [ "$speed" = slow ]; then turns=48; fi
always=$(awk '/^test\// { print $1 }' .ci/long-tests)
# shellcheck disable=SC2086
ls $always >/dev/null || { echo '.ci/long-tests names a file that does not exist' >&2; exit 1; }
awk -v speed="$speed" -v turn="$turn" '/^test\// && (speed != "slow" || NF == 1 || $2 == turn % 4) { print $1 }' .ci/long-tests
# With 5 GiB of data, it doesn't fit into CI's hour. `make check` runs it, and kills.long.test.ts is the same test with 1 GiB.
too_long=test/integration/cli/large-data.long.test.ts
# A file's turn depends only on its path, so adding one doesn't move the others.
find test -name '*.long.test.ts' -o -path 'test/scenarios/*.test.ts' -o -path 'test/pages/*.test.ts' | grep -vxF -e "$always" -e "$too_long" | LC_ALL=C sort |
  while read -r file; do
    sum=$(cksum <<<"$file")
    if (((${sum% *} - turn) % turns == 0)); then echo "$file"; fi
  done

#!/usr/bin/env bash
# Runs Redis' own tests against three members on loopback; `make redis-suite` builds the members first.
#
#   test/redis-suite/run.sh [OPTION …]     options of Redis' runtest, for example --only 'SET and GET an item'
#
# REDIS_SOURCE is your folder with the source of Redis 7.2.6. Its tests run unchanged; skipped.txt lists those that can't pass. Needs tclsh.
# JOBS=3 divides the tests among three clusters that run at the same time.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
root=$(cd "$here/../.." && pwd)
source=${REDIS_SOURCE:?must name a folder with the source of Redis 7.2.6}
# The other files test what only a Redis server has, such as its buffers, eviction, replication and modules.
units=(type/{string,incr,hash,list,list-2,list-3,set,zset,stream,stream-cgroups} bitfield bitops sort expire keyspace scan
  multi scripting functions pubsub pubsubshard protocol quit slowlog info-command introspection introspection-2 other geo hyperloglog)

command -v tclsh >/dev/null || { echo 'tclsh is needed: install the package tcl' >&2; exit 1; }
[ -d "$source/tests" ] || { echo "REDIS_SOURCE has no folder tests (got $source)" >&2; exit 1; }

work=$(mktemp -d)
started=()
trap '[ ${#started[@]} = 0 ] || kill "${started[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT

jobs=${JOBS:-1}
runs=()
for ((job = 0; job < jobs; job++)); do
  folder=$work/$job
  mkdir "$folder"
  cp -r "$source/tests" "$source/runtest" "$folder"

  port=$((${QUORATE_LOCAL_PORT:-17100} + 100 * job))
  QUORATE_LOCAL_PORT=$port QUORATE_LOCAL_PASSWORD=no "$root/examples/local-three.sh" "$folder/members" >"$folder/members.log" 2>&1 &
  started+=($!)
  until grep -qs 'three members are running' "$folder/members.log"; do
    kill -0 $! 2>/dev/null || { cat "$folder/members.log" >&2; exit 1; }
    sleep 0.2
  done

  arguments=(--host 127.0.0.1 --port $((port + 10)) --baseport $((port + 99)) --skipfile "$here/skipped.txt")
  arguments+=(--ignore-encoding --ignore-digest --tags '-needs:debug -needs:repl -needs:save -needs:config-maxmemory -needs:pfdebug')
  for ((at = job; at < ${#units[@]}; at += jobs)); do arguments+=(--single "unit/${units[at]}"); done
  (cd "$folder" && TERM=dumb ./runtest "${arguments[@]}" "$@" | tee results) &
  runs+=($!)
done

status=0
for run in "${runs[@]}"; do wait "$run" || status=1; done
count() { cat "$work"/*/results | grep -cE "^\[($1)\]" || true; }
echo "$(count ok) passed, $(count 'err|exception|TIMEOUT') failed, $(count skip) skipped by name, $(count ignore) left out by tag"
exit $status

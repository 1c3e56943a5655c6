#!/usr/bin/env bash
# Starts a cluster of three members on this machine, without Kubernetes. Redis clients can connect to any of them.
#
#   examples/local-three.sh [FOLDER]     FOLDER is for data, logs and secrets (default: a new temporary folder). Ctrl-C stops all members.
#
# QUORATE_LOCAL_CACHE_BYTES limits the cache of each member.
# With QUORATE_LOCAL_PASSWORD=no, clients need no password. Run `make build` first. Needs Node.js 26 or later.
set -euo pipefail
here=$(cd "$(dirname "$0")/.." && pwd)
program=${QUORATE_PROGRAM:-$here/dist/quorate.cjs}
[ -f "$program" ] || { echo "$program not found: run \`make build\` first" >&2; exit 1; }
folder=${1:-$(mktemp -d)}
base=${QUORATE_LOCAL_PORT:-17000}
mkdir -p "$folder"
umask 077
for secret in peer-secret admin-token client-password; do
  [ -s "$folder/$secret" ] || node -e 'process.stdout.write(require("crypto").randomBytes(24).toString("hex"))' > "$folder/$secret"
done

# A member assumes 512 MiB of memory (`memoryLimitBytes`). Node.js and the C library need these settings to stay within it.
memory=(NODE_OPTIONS='--max-old-space-size=358 --max-semi-space-size=8 --v8-pool-size=1' MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=4194304 MALLOC_TRIM_THRESHOLD_=33554432)
memory+=(GLIBC_TUNABLES=glibc.malloc.mmap_threshold=131072:glibc.malloc.trim_threshold=8388608)

pids=()
# Stops all members. The leader transfers leadership first. The folder is kept.
trap 'trap - EXIT INT TERM; kill "${pids[@]}" 2>/dev/null; wait; echo "stopped; the data is in $folder"' EXIT
trap 'exit 0' INT TERM

for number in 1 2 3; do
  cat > "$folder/member-$number.yaml" <<YAML
name: member-$number
dataFolder: $folder/data-$number
host: 127.0.0.1
clientPort: $((base + number * 10))
peerPort: $((base + number * 10 + 1))
httpPort: $((base + number * 10 + 2))
peers:
  - {name: member-1, host: 127.0.0.1, port: $((base + 11))}
  - {name: member-2, host: 127.0.0.1, port: $((base + 21))}
  - {name: member-3, host: 127.0.0.1, port: $((base + 31))}
peerSecretFile: $folder/peer-secret
adminTokenFile: $folder/admin-token
clientPasswordFile: $folder/client-password
YAML
  if [ "${QUORATE_LOCAL_PASSWORD:-yes}" = no ]; then sed -i '/^clientPasswordFile/d' "$folder/member-$number.yaml"; fi
  [ -z "${QUORATE_LOCAL_CACHE_BYTES:-}" ] || echo "limits: {cacheBytesMax: $QUORATE_LOCAL_CACHE_BYTES}" >> "$folder/member-$number.yaml"
  env "${memory[@]}" node "$program" node --config "$folder/member-$number.yaml" > "$folder/member-$number.log" 2>&1 &
  pids+=($!)
done

# Creates the cluster: sends all members the same list of member IDs. A second run with the same folder skips this.
node - "$base" "$folder/admin-token" <<'JS'
const [base, tokenFile] = [Number(process.argv[2]), process.argv[3]];
const token = require('fs').readFileSync(tokenFile, 'utf8').trim();
const url = (number, path) => `http://127.0.0.1:${base + number * 10 + 2}${path}`;
const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const until = async (what, act) => {
  for (let attempt = 0; attempt < 600; attempt += 1) {
    const value = await act().catch(() => null);
    if (value) return value;
    await wait(100);
  }
  throw new Error(`timed out after 60 s waiting for ${what}; see the logs`);
};
(async () => {
  const status = (number) => until(`member-${number}`, () => fetch(url(number, '/status')).then((answer) => answer.json()));
  const all = await Promise.all([1, 2, 3].map(status));
  if (all.every((one) => one.state === 'awaiting-membership')) {
    const members = all.map(({ memberId, name }) => ({ id: memberId, name }));
    const body = JSON.stringify({ clusterId: 'local', generation: { number: 1, id: '0'.repeat(16) }, epoch: 1, members });
    for (const number of [1, 2, 3]) {
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
      const answer = await fetch(url(number, '/admin/bootstrap'), { method: 'POST', headers, body });
      if (!answer.ok) throw new Error(`member-${number} rejected the list of members: ${await answer.text()}`);
    }
  }
  const leader = await until('a leader', async () => (await (await fetch(url(1, '/status'))).json()).replication.leader);
  console.log(`${leader.name} is the leader`);
})().catch((error) => {
  console.error(error.message);
  process.exit(1);
});
JS

password=" -a \"\$(cat $folder/client-password)\""
[ "${QUORATE_LOCAL_PASSWORD:-yes}" != no ] || password=
cat <<TEXT
three members are running:
  redis-cli -p $((base + 10))$password SET greeting hello
  redis-cli -p $((base + 20))$password GET greeting
  curl http://127.0.0.1:$((base + 12))/status
logs: $folder/member-*.log     Ctrl-C stops all members
TEXT
wait

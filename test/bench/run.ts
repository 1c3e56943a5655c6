/** `make bench`. The data is written below DISK=/var/tmp, because /tmp often isn't a real disk. */
import { runNamed } from '../support/runner.ts';
import type { Job, OldNames } from '../support/runner.ts';

const JOBS: Readonly<Record<string, Job>> = {
  speed: {
    about:
      "Quorate, Valkey and etcd under the same load (an hour): SAMPLE=quick|competitors|protocols ROUNDS=3 ONLY='etcd;Quorate;64 KiB'",
    load: () => import('./speed.ts'),
  },
  disk: {
    about: 'Quorate and Kvrocks with more data than memory; needs root: DATA_MIB=2048 ROUNDS=5',
    load: () => import('./disk.ts'),
  },
  'slow-disk': {
    about:
      'Quorate, Valkey and Kvrocks on simulated disks with 3,000 IOPS; needs root: KEYS=1000000 CACHE_MIB=48 ROUNDS=2 ROUND_SECONDS=15',
    load: () => import('./slow-disk.ts'),
  },
  zones: {
    about: "one client's wait across three simulated zones, and Valkey's; needs root: KEYS=100000 ROUNDS=2 ROUND_SECONDS=2",
    load: () => import('./zones.ts'),
  },
  shards: {
    about: 'CPU time per command with 1 and 8 shards, and waits while slots move: ROUNDS=9',
    load: () => import('./shards.ts'),
  },
  scale: {
    about: 'a backup, a new member and a restart with much data: KEYS=10000000 CONNECTIONS=20',
    load: () => import('./scale.ts'),
  },
  restore: {
    about: 'a restore from a folder, at two sizes: MIB=100 VALUE_BYTES=100,1000,16000',
    load: () => import('./restore.ts'),
  },
  'hit-ratio': {
    about: "a cache's hit ratio, and Valkey's: KEYS=50000 ROUNDS=4 ONLY=allkeys-lru",
    load: () => import('./hit-ratio.ts'),
  },
  standby: {
    about: 'the lag of a standby, and its cost for the primary: ROUNDS=5 RATE=2000',
    load: () => import('./standby.ts'),
  },
  memory: {
    about:
      'the memory of members and keys: ONLY=writes,keyspace,per-key,large-values WRITES=1000000 KEYS=1000000 LOAD_SECONDS=15',
    load: () => import('./memory/run.ts'),
  },
  lua: { about: "the CPU time of Lua's libraries, and Valkey's: ROUNDS=7", load: () => import('./lua.ts') },
  operator: {
    about: 'one operator with many shards or clusters, and the loss of a zone: SIZES=1,100,500x1 IDLE_MINUTES=5',
    load: () => import('./fleet/run.ts'),
  },
  failover: {
    about:
      'the pause and the lost writes when the leader fails: ONLY=kill,freeze,losses,rest ROUNDS=100 FREEZES=10 LOSS_ROUNDS=5 IDLE_SECONDS=120 PROTOCOL=Raft',
    load: () => import('./failover.ts'),
  },
};

const OLD_NAMES: OldNames = {
  redis: { job: 'speed', variables: { VALKEY_SERVER: 'redis-server', WAITAOF: 'no' } },
  protocols: { job: 'speed', variables: { SAMPLE: 'protocols', KILLS: '20' } },
  keyspace: { job: 'memory', variables: { ONLY: 'keyspace' } },
  'large-values': { job: 'memory', variables: { ONLY: 'large-values' } },
  growth: { job: 'operator', variables: { SIZES: '1,10,100,1000,500x1' } },
};

await runNamed('bench', JOBS, OLD_NAMES);

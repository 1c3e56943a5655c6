/** `make bench`. The data is written below DISK=/var/tmp, because /tmp often isn't a real disk. */
import { runNamed } from '../support/runner.ts';
import type { Job } from '../support/runner.ts';

const JOBS: Readonly<Record<string, Job>> = {
  speed: {
    about:
      "Quorate, Valkey and etcd under the same load (an hour): SAMPLE=quick|competitors|protocols ROUNDS=3 ONLY='etcd;Quorate;64 KiB'",
    load: () => import('./speed.ts'),
  },
  'slow-disk': {
    about:
      'Quorate, Valkey and Kvrocks on simulated disks with 3,000 IOPS; needs root: KEYS=500000 CACHE_MIB=24 ROUNDS=2 ROUND_SECONDS=6',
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
  memory: {
    about:
      'the memory of members and keys: ONLY=writes,keyspace,per-key,large-values WRITES=1000000 KEYS=1000000 LOAD_SECONDS=15',
    load: () => import('./memory/run.ts'),
  },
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

await runNamed('bench', JOBS);

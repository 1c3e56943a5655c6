/** What `make evidence` runs, with fixed samples. The benchmarks come first, before anything else has filled the disk and its cache. */

export interface Part {
  readonly name: string;
  /** The arguments of `make`. */
  readonly command: string;
  /** Variables that name folders with the tests of another project. */
  readonly folders?: readonly string[];
  readonly needsRoot?: boolean;
}

export const PARTS: readonly Part[] = [
  { name: 'speed', command: 'bench NAME=redis ROUNDS=3' },
  { name: 'protocols', command: 'bench NAME=protocols ROUNDS=1' },
  { name: 'failover', command: 'bench NAME=failover ROUNDS=20 FREEZES=10 IDLE_SECONDS=60' },
  { name: 'hit-ratio', command: 'bench NAME=hit-ratio ROUNDS=3' },
  { name: 'scale', command: 'bench NAME=scale' },
  { name: 'memory', command: 'bench NAME=memory' },
  { name: 'keyspace', command: 'bench NAME=keyspace' },
  { name: 'shard-speed', command: 'bench NAME=shards ROUNDS=3' },
  { name: 'restore', command: 'bench NAME=restore MIB=50 VALUE_BYTES=1000' },
  { name: 'standby', command: 'bench NAME=standby ROUNDS=3' },
  { name: 'operator-growth', command: 'bench NAME=growth SIZES=1,100,500x1' },
  { name: 'faults', command: 'sim NAME=store SEEDS=100' },
  { name: 'fault-pairs', command: 'sim NAME=pairs SEEDS=1' },
  { name: 'corpus', command: 'sim NAME=corpus' },
  { name: 'slot-moves', command: 'sim NAME=shards EVERY=10' },
  { name: 'operator-crashes', command: 'sim NAME=operator SAMPLE=4 FAULTS=2' },
  { name: 'store-bugs', command: 'mutants NAME=store SEEDS=8' },
  { name: 'operator-bugs', command: 'mutants NAME=operator POINTS=1' },
  { name: 'redis-tests', command: 'suite NAME=redis', folders: ['REDIS_SOURCE'] },
  { name: 'bullmq-tests', command: 'suite NAME=bullmq', folders: ['BULLMQ_SOURCE'] },
  { name: 'clients', command: 'suite NAME=clients TIMES=2' },
  { name: 'shard-clients', command: 'suite NAME=shard-clients' },
  { name: 'applications', command: 'suite NAME=apps' },
  { name: 'etcd', command: 'suite NAME=etcd', needsRoot: true },
  { name: 's3', command: 'suite NAME=s3 GIB=3' },
  { name: 'files', command: 'suite NAME=juicefs', folders: ['PJDFSTEST_SOURCE'], needsRoot: true },
  { name: 'features', command: 'suite NAME=features' },
  { name: 'endurance', command: 'suite NAME=endurance ENDURANCE_ROUNDS=2' },
  { name: 'sites', command: 'suite NAME=sites' },
  { name: 'soak', command: 'suite NAME=soak' },
];

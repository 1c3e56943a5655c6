/** What `make evidence` runs, with fixed samples. */

export interface Part {
  readonly name: string;
  /** A benchmark needs an idle machine, and a simulation only CPU time. */
  readonly kind: 'benchmark' | 'simulation' | 'suite';
  /** The arguments of `make`, with single quotes around values that have spaces. */
  readonly command: string;
  /** Variables that name folders with the tests of another project. */
  readonly folders?: readonly string[];
  readonly needsRoot?: boolean;
}

export const PARTS: readonly Part[] = [
  { name: 'speed', kind: 'benchmark', command: 'bench NAME=redis ROUNDS=3' },
  { name: 'protocols', kind: 'benchmark', command: 'bench NAME=protocols ROUNDS=1' },
  { name: 'failover', kind: 'benchmark', command: 'bench NAME=failover ROUNDS=20 FREEZES=10 IDLE_SECONDS=60' },
  { name: 'hit-ratio', kind: 'benchmark', command: 'bench NAME=hit-ratio ROUNDS=3' },
  { name: 'scale', kind: 'benchmark', command: 'bench NAME=scale' },
  { name: 'memory', kind: 'benchmark', command: 'bench NAME=memory' },
  { name: 'keyspace', kind: 'benchmark', command: 'bench NAME=keyspace' },
  { name: 'shard-speed', kind: 'benchmark', command: 'bench NAME=shards ROUNDS=3' },
  { name: 'restore', kind: 'benchmark', command: 'bench NAME=restore MIB=50 VALUE_BYTES=1000' },
  { name: 'standby', kind: 'benchmark', command: 'bench NAME=standby ROUNDS=3' },
  { name: 'operator-growth', kind: 'benchmark', command: 'bench NAME=growth SIZES=1,100,500x1' },
  { name: 'faults', kind: 'simulation', command: 'sim NAME=store SEEDS=100' },
  { name: 'fault-pairs', kind: 'simulation', command: 'sim NAME=pairs SEEDS=1' },
  { name: 'corpus', kind: 'simulation', command: 'sim NAME=corpus' },
  { name: 'slot-moves', kind: 'simulation', command: 'sim NAME=shards EVERY=10' },
  { name: 'operator-crashes', kind: 'simulation', command: 'sim NAME=operator SAMPLE=4 FAULTS=2' },
  { name: 'store-bugs', kind: 'simulation', command: 'mutants NAME=store SEEDS=8' },
  { name: 'operator-bugs', kind: 'simulation', command: 'mutants NAME=operator POINTS=1' },
  { name: 'redis-tests', kind: 'suite', command: 'suite NAME=redis', folders: ['REDIS_SOURCE'] },
  { name: 'bullmq-tests', kind: 'suite', command: 'suite NAME=bullmq', folders: ['BULLMQ_SOURCE'] },
  { name: 'clients', kind: 'suite', command: 'suite NAME=clients TIMES=2' },
  { name: 'shard-clients', kind: 'suite', command: 'suite NAME=shard-clients' },
  { name: 'applications', kind: 'suite', command: 'suite NAME=apps' },
  { name: 'etcd', kind: 'suite', command: 'suite NAME=etcd', needsRoot: true },
  { name: 's3', kind: 'suite', command: 'suite NAME=s3 GIB=3' },
  { name: 'files', kind: 'suite', command: 'suite NAME=juicefs', folders: ['PJDFSTEST_SOURCE'], needsRoot: true },
  { name: 'features', kind: 'suite', command: 'suite NAME=features' },
  { name: 'endurance', kind: 'suite', command: 'suite NAME=endurance ENDURANCE_ROUNDS=2' },
  { name: 'sites', kind: 'suite', command: 'suite NAME=sites' },
  { name: 'soak', kind: 'suite', command: 'suite NAME=soak' },
];

export function wordsOf(command: string): readonly string[] {
  return (command.match(/(?:[^ ']|'[^']*')+/g) ?? []).map((word) => word.replaceAll("'", ''));
}

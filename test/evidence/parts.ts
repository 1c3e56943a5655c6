/** What `make evidence` runs, with fixed samples. */

export interface Part {
  readonly name: string;
  /** A benchmark needs an idle machine, and a simulation only CPU time. */
  readonly kind: 'benchmark' | 'simulation' | 'suite';
  /** The arguments of `make`. */
  readonly command: string;
  /** Variables that name folders with the tests of another project. */
  readonly folders?: readonly string[];
  readonly needsRoot?: boolean;
  /** Why the nightly workflow leaves the part out. Its runners have Ubuntu and 14 GB of disk space. */
  readonly runnerLacks?: 'disk space' | 'Debian';
}

/** The docs show these results, so all of them must fit into three hours on two cores. */
export const PUBLISHED_PARTS: readonly Part[] = [
  {
    name: 'failover',
    kind: 'benchmark',
    command: 'bench NAME=failover ONLY=kill,stop,transfer,freeze,losses ROUNDS=20 FREEZES=5 LOSS_ROUNDS=5',
  },
  { name: 'zones', kind: 'benchmark', command: 'bench NAME=zones', needsRoot: true },
  { name: 'slow-disk', kind: 'benchmark', command: 'bench NAME=slow-disk', needsRoot: true, runnerLacks: 'disk space' },
  { name: 'small-copies', kind: 'benchmark', command: 'suite NAME=large-copies DATA_MIB=100', needsRoot: true },
  {
    name: 'large-copies',
    kind: 'benchmark',
    command: 'suite NAME=large-copies DATA_MIB=1000 ONLY=update,members,backup',
    needsRoot: true,
    runnerLacks: 'disk space',
  },
  { name: 'speed', kind: 'benchmark', command: 'bench NAME=speed SAMPLE=competitors ROUNDS=3' },
  { name: 'protocols', kind: 'benchmark', command: 'bench NAME=speed SAMPLE=protocols ROUNDS=2' },
  { name: 'memory', kind: 'benchmark', command: 'bench NAME=memory ONLY=writes,per-key' },
  { name: 'shard-speed', kind: 'benchmark', command: 'bench NAME=shards ROUNDS=3' },
  { name: 'operator', kind: 'benchmark', command: 'bench NAME=operator SIZES=1,30,100x1' },
  { name: 'etcd-speed', kind: 'benchmark', command: 'suite NAME=etcd ONLY=speed', needsRoot: true },
  { name: 's3-speed', kind: 'benchmark', command: 'suite NAME=s3 ONLY=throughput' },
  { name: 'corpus', kind: 'simulation', command: 'sim NAME=corpus' },
  { name: 'faults', kind: 'simulation', command: 'sim NAME=store SEEDS=100' },
  { name: 'clients', kind: 'suite', command: 'suite NAME=clients TIMES=2' },
  { name: 'applications', kind: 'suite', command: 'suite NAME=apps' },
  { name: 'redis-tests', kind: 'suite', command: 'suite NAME=redis JOBS=3 STRESS=no', folders: ['REDIS_SOURCE'] },
];

/** These only pass or fail. */
const UNPUBLISHED_PARTS: readonly Part[] = [
  // Many of its tests have time limits or races that only an idle machine meets.
  { name: 'bullmq-tests', kind: 'benchmark', command: 'suite NAME=bullmq', folders: ['BULLMQ_SOURCE'] },
  { name: 'operator-crashes', kind: 'simulation', command: 'sim NAME=operator SAMPLE=4 FAULTS=2' },
  { name: 'store-bugs', kind: 'simulation', command: 'mutants NAME=store SEEDS=4' },
  { name: 'operator-bugs', kind: 'simulation', command: 'mutants NAME=operator POINTS=1' },
  { name: 'fault-pairs', kind: 'simulation', command: 'sim NAME=pairs SEEDS=1 TYPES=3' },
  { name: 'slot-moves', kind: 'simulation', command: 'sim NAME=shards EVERY=10' },
  { name: 'etcd', kind: 'suite', command: 'suite NAME=etcd ONLY=requests,etcdctl,patroni,apiserver,large', needsRoot: true },
  { name: 's3', kind: 'suite', command: 'suite NAME=s3 ONLY=clients,suites' },
  { name: 'member-memory', kind: 'suite', command: 'bench NAME=memory ONLY=keyspace,large-values LOAD_SECONDS=5' },
  {
    name: 'etcd-capacity',
    kind: 'suite',
    command: 'suite NAME=etcd ONLY=memory,capacity',
    needsRoot: true,
    runnerLacks: 'disk space',
  },
  { name: 's3-memory', kind: 'suite', command: 'suite NAME=s3 ONLY=memory GIB=2' },
  { name: 'clouds', kind: 'suite', command: 'suite NAME=clouds' },
  { name: 'files', kind: 'suite', command: 'suite NAME=juicefs', folders: ['PJDFSTEST_SOURCE'], needsRoot: true },
  { name: 'full-volumes', kind: 'suite', command: 'suite NAME=full-volumes CYCLES=20', needsRoot: true },
  { name: 'cgroup', kind: 'suite', command: 'suite NAME=cgroup', runnerLacks: 'Debian' },
  { name: 'many-keys', kind: 'suite', command: 'suite NAME=many-keys' },
  { name: 'features', kind: 'suite', command: 'suite NAME=features' },
  { name: 'endurance', kind: 'suite', command: 'suite NAME=endurance ENDURANCE_ROUNDS=2' },
  { name: 'large-data', kind: 'suite', command: 'suite NAME=large-data DATA_MIB=2048', runnerLacks: 'disk space' },
  { name: 'sites', kind: 'suite', command: 'suite NAME=sites' },
  { name: 'soak', kind: 'suite', command: 'suite NAME=soak SOAK_MINUTES=10' },
];

export const PARTS: readonly Part[] = [...PUBLISHED_PARTS, ...UNPUBLISHED_PARTS];

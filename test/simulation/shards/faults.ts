/** The faults between and within shards. Each one begins at once, and its promise resolves when it is repaired. */
import type { Machine } from '../machine.ts';
import type { ShardedCluster } from './cluster.ts';

export type Fault = (cluster: ShardedCluster, source: number, target: number) => Promise<void>;

/** Shorter than an election, long enough for one, and longer than the silence after which links between shards are closed. */
const DURATIONS_MS = [50, 1500, 3500];

function lasting(cluster: ShardedCluster): Promise<void> {
  return cluster.scheduler.sleep(DURATIONS_MS[cluster.random.below(DURATIONS_MS.length)]!);
}

async function crash(cluster: ShardedCluster, machines: readonly Machine[]): Promise<void> {
  const death = cluster.random.below(2) === 0 ? 'killed' : 'power-lost';
  cluster.trace(
    '',
    `FAULT ${death}`,
    machines.map(({ name }) => name),
  );
  cluster.count('failovers');
  for (const machine of machines) machine.die(death);
  await lasting(cluster);
  for (const machine of machines) if (cluster.machines.includes(machine)) machine.start();
}

async function partition(cluster: ShardedCluster, left: readonly Machine[], right: readonly Machine[]): Promise<void> {
  const directions = left.flatMap((one) =>
    right.flatMap((other) => [[one.name, other.name] as const, [other.name, one.name] as const]),
  );
  cluster.trace(
    '',
    'FAULT partition',
    [left, right].map((side) => side.map(({ name }) => name)),
  );
  for (const [from, to] of directions) cluster.network.cut(from, to);
  await lasting(cluster);
  for (const [from, to] of directions) cluster.network.heal(from, to);
  cluster.trace('', 'healed');
}

function leader(cluster: ShardedCluster, shard: number): readonly Machine[] {
  return cluster.membersOf(shard).filter((machine) => machine === cluster.leaderOf(shard));
}

/** The leader still reaches clients and other shards, and may not know that it was replaced. */
function isolateLeader(cluster: ShardedCluster, shard: number): Promise<void> {
  const isolated = leader(cluster, shard);
  cluster.count('failovers');
  return partition(
    cluster,
    isolated,
    cluster.membersOf(shard).filter((machine) => !isolated.includes(machine)),
  );
}

export async function restartGracefully(cluster: ShardedCluster, machine: Machine | null | undefined): Promise<void> {
  if (!machine) return;
  await cluster.stop(machine);
  await cluster.scheduler.sleep(300);
  if (cluster.machines.includes(machine)) machine.start();
}

export const FAULTS = {
  'source-leader-crash': (cluster, source) => crash(cluster, leader(cluster, source)),
  'target-leader-crash': (cluster, _, target) => crash(cluster, leader(cluster, target)),
  'source-crash': (cluster, source) => crash(cluster, cluster.membersOf(source)),
  'target-crash': (cluster, _, target) => crash(cluster, cluster.membersOf(target)),
  partition: (cluster, source, target) => partition(cluster, cluster.membersOf(source), cluster.membersOf(target)),
  'source-leader-isolated': (cluster, source) => isolateLeader(cluster, source),
  'target-leader-isolated': (cluster, _, target) => isolateLeader(cluster, target),
} satisfies Record<string, Fault>;

function anyMember(cluster: ShardedCluster, shard: number): readonly Machine[] {
  const members = cluster.membersOf(shard);
  return members.length === 0 ? [] : [members[cluster.random.below(members.length)]!];
}

const RANDOM_FAULTS: readonly Fault[] = [
  ...Object.values(FAULTS),
  (cluster, source) => crash(cluster, anyMember(cluster, source)),
  (cluster, _, target) => crash(cluster, anyMember(cluster, target)),
  (cluster, source) => restartGracefully(cluster, anyMember(cluster, source)[0]),
  (cluster, _, target) => restartGracefully(cluster, cluster.leaderOf(target)),
  async (cluster, source, target) => {
    cluster.trace('', 'FAULT reset', [source, target]);
    for (const one of cluster.membersOf(source))
      for (const other of cluster.membersOf(target)) cluster.network.reset(one.name, other.name);
  },
];

/** Injects faults shortly after random steps, mostly into the two shards of a move. They may overlap. */
export class RandomFaults {
  /** How many more may begin. */
  left = 0;
  readonly #cluster: ShardedCluster;
  readonly #begun: Promise<void>[] = [];

  constructor(cluster: ShardedCluster) {
    const { random, scheduler } = cluster;
    this.#cluster = cluster;
    cluster.stepListeners.push((_, moment) => {
      if (moment !== 'proposed' || this.left === 0 || random.below(5) > 0) return;
      this.left -= 1;
      this.#begun.push(scheduler.sleep(random.fraction() * 5).then(() => this.#inject()));
    });
  }

  /** Resolves once all are repaired. */
  async end(): Promise<void> {
    this.left = 0;
    await Promise.all(this.#begun);
  }

  #inject(): Promise<void> {
    const cluster = this.#cluster;
    const { shards, ownership, random } = cluster;
    const source = shards.find((shard) => ownership.stateOf(shard)?.outgoing) ?? shards[random.below(shards.length)]!;
    const target = ownership.stateOf(source)?.outgoing?.target ?? (source + 1) % shards.length;
    if (ownership.isMoving) cluster.count('faults during a move');
    return RANDOM_FAULTS[random.below(RANDOM_FAULTS.length)]!(cluster, source, target);
  }
}

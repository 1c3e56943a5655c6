/**
 * Runs plain and cluster clients while slots move and leadership is transferred.
 *
 * With TAGS set, a client program spreads its keys over that many hash tags, and also sends multi-key commands, pipelines, transactions and
 * scripts.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { sum, table } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { chosen, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { runClients, transfer } from './measure.ts';
import type { ClientResult, Mode } from './measure.ts';
import { reportOutcomes, TOTALS, totalsOf } from './outcomes.ts';
import type { Outcome } from './outcomes.ts';
import { SHARD_MODES } from './programs.ts';
import type { Client } from './programs.ts';

const TAGS = 16;
/** How long to wait for the clients to use all their tags. */
const ROUND_MS_MAX = 20_000;
const POLL_MS = 500;
const BENCHMARK = 'redis-benchmark';

interface Setup {
  readonly title: string;
  readonly mode: Mode;
  readonly host: string;
  readonly programs: readonly Client[];
}

interface Change {
  readonly title: string;
  /** The name of a program that can't take part in cluster mode. */
  readonly without?: string;
  readonly steps: readonly ((cluster: LocalCluster) => Promise<void>)[];
}

/** The setups that MODE selects, if one of the clients can take part. */
function setupsOf(clients: readonly Client[]): readonly Setup[] {
  const modes = chosen(SHARD_MODES, String, 'MODE');
  const [benchmark, others] = [
    clients.filter(({ name }) => name === BENCHMARK),
    clients.filter(({ name }) => name !== BENCHMARK),
  ];
  const setups: readonly Setup[] = [
    { title: 'Plain clients', mode: 'plain', host: '127.0.0.1', programs: clients },
    { title: 'Cluster clients', mode: 'cluster', host: 'localhost', programs: others },
    // It runs alone, so that all redirections are its own.
    { title: '`redis-benchmark --cluster`', mode: 'cluster', host: '127.0.0.1', programs: benchmark },
  ];
  return setups
    .map((setup) => ({ ...setup, programs: setup.programs.filter(({ shardModes }) => shardModes.includes(setup.mode)) }))
    .filter(({ mode, programs }) => modes.includes(mode) && programs.length > 0);
}

/** In this order: at first, the clients can't know about the second shard. */
const changes: readonly Change[] = [
  // `redis-benchmark --cluster` refuses to start with one shard.
  { title: '1 → 2 shards', without: BENCHMARK, steps: [(cluster) => useShards(cluster, 2)] },
  { title: '2 → 1 → 2 shards', steps: [1, 2].map((count) => (cluster) => useShards(cluster, count)) },
  { title: '4 transfers', steps: [0, 1, 0, 1].map((shard) => (cluster) => transfer(cluster, shard)) },
  // Lettuce never refreshes its topology by default, so it would keep sending to the stopped members.
  { title: '2 → 1, shard stopped', without: 'Lettuce', steps: [(cluster) => useShards(cluster, 1), stopSecondShard] },
];

async function stopSecondShard(cluster: LocalCluster): Promise<void> {
  await Promise.all(cluster.members.filter(({ shard }) => shard === 1).map((member) => cluster.kill(member, 'SIGTERM')));
}

async function redirectionsOf(cluster: LocalCluster): Promise<number> {
  return sum(await Promise.all(cluster.members.map((member) => cluster.metric(member, 'quorate_redirections_total'))));
}

/** Reads the keys that match. It repeats this after an error, because a shard may be electing a leader. */
async function readNumbers(reader: Redis, pattern: string): Promise<readonly number[]> {
  const endMs = Date.now() + ROUND_MS_MAX;
  for (;;) {
    try {
      return await Promise.all((await reader.keys(pattern)).map(async (key) => Number(await reader.get(key))));
    } catch (error) {
      if (Date.now() > endMs) throw error;
      await sleep(POLL_MS);
    }
  }
}

async function measure(cluster: LocalCluster, setup: Setup, change: Change): Promise<ClientResult[]> {
  const { clientPort, clusterPort } = present(cluster.members[0], 'a member');
  const reader = new Redis({ host: '127.0.0.1', port: clientPort, password: PASSWORD });
  const port = setup.mode === 'cluster' ? clusterPort : clientPort;
  const target = {
    run: String(changes.indexOf(change)),
    environment: { HOST: setup.host, TAGS: String(TAGS) },
    portOf: () => port,
    readCount: async (name: string) => sum(await readNumbers(reader, `*${name}*:count`)),
    readValue: async (name: string) => Math.max(0, ...(await readNumbers(reader, `*${name}*:value`))),
  };
  const programs = setup.programs.filter((each) => setup.mode === 'plain' || each.name !== change.without);
  const progress = (): Promise<number[]> =>
    Promise.all(
      programs
        .filter(({ name }) => name !== BENCHMARK)
        .map(({ name }) => target.readValue(`${name}:${target.run}:${setup.mode}`)),
    );
  const useAllTags = async (): Promise<void> => {
    const [before, endMs] = [await progress(), Date.now() + ROUND_MS_MAX];
    do await sleep(POLL_MS);
    while (Date.now() < endMs && (await progress()).some((number, at) => number < (before[at] ?? 0) + TAGS));
  };
  try {
    return await runClients(
      programs.map((each) => ({ ...each, modes: [setup.mode] })),
      target,
      async () => {
        await useAllTags();
        for (const step of change.steps) await step(cluster).then(useAllTags);
      },
    );
  } finally {
    reader.disconnect();
  }
}

/** `redis-benchmark --cluster` drops a redirected command without an error, so the members have to count those. */
async function measureBenchmark(cluster: LocalCluster, setup: Setup, change: Change): Promise<ClientResult[]> {
  if (change.steps.includes(stopSecondShard)) return [];
  const before = await redirectionsOf(cluster);
  const results = await measure(cluster, setup, change);
  const dropped = (await redirectionsOf(cluster)) - before;
  return results.map((result) => ({
    ...result,
    lost: Math.max(0, result.lost - dropped),
    errors: { ...result.errors, [`${dropped} redirected commands dropped`]: 0 },
  }));
}

async function runSetup(run: Run, setup: Setup): Promise<readonly Outcome[]> {
  const cluster = await LocalCluster.create({ program: PROGRAM, shards: 2, announcedHost: setup.host });
  run.defer(() => cluster.stop());
  const act = setup.mode === 'cluster' && setup.programs.some(({ name }) => name === BENCHMARK) ? measureBenchmark : measure;
  const outcomes: Outcome[] = [];
  for (const change of changes)
    for (const result of await act(cluster, setup, change)) outcomes.push({ ...result, event: change.title });
  await cluster.stop();
  return outcomes;
}

export function hasShardModes(client: Client): boolean {
  return setupsOf([client]).length > 0;
}

export async function moveSlots(run: Run, clients: readonly Client[]): Promise<void> {
  const all: Outcome[] = [];
  const summary: Row[] = [];
  run.report('## Slots move');
  for (const setup of setupsOf(clients)) {
    const outcomes = await runSetup(run, setup);
    reportOutcomes(run, `${setup.title}, members announce \`${setup.host}\``, outcomes);
    all.push(...outcomes);
    summary.push([setup.title, ...totalsOf(outcomes)]);
  }
  run.report(table(['While slots move', ...TOTALS], [...summary, ['Total', ...totalsOf(all)]]));
}

/**
 * Runs eight clients in both modes while slots move and leadership is transferred.
 *
 * With TAGS set, a client program spreads its keys over that many hash tags, and also sends multi-key commands, pipelines, transactions and
 * scripts.
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { present } from '../../../src/base/assert.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { table } from '../../support/report.ts';
import { runClients, transfer } from '../clients/measure.ts';
import type { ClientProgram, ClientResult } from '../clients/measure.ts';
import { JAVA, nodeProgram, prepareLibraries } from '../clients/programs.ts';
import { chosen, PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';

const TAGS = 16;
/** How long to wait for the clients to use all their tags. */
const ROUND_MS_MAX = 20_000;
const POLL_MS = 500;

interface Setup {
  readonly mode: 'plain' | 'cluster';
  readonly host: string;
  readonly programs: readonly ClientProgram[];
}

interface Change {
  readonly title: string;
  /** The name of a program that can't take part in cluster mode. */
  readonly without?: string;
  readonly steps: readonly ((cluster: LocalCluster) => Promise<void>)[];
}

const [cli, benchmark] = [nodeProgram('redis-cli', []), nodeProgram('redis-benchmark', [])];
const refreshing: ClientProgram = { name: 'Lettuce with refresh', command: [...JAVA, 'Lettuce', 'refresh'], modes: [] };

const setupsOf = (libraries: readonly ClientProgram[]): readonly Setup[] => [
  { mode: 'plain', host: '127.0.0.1', programs: [...libraries, cli, benchmark] },
  { mode: 'cluster', host: 'localhost', programs: [...libraries, refreshing, cli] },
  // It runs alone, so that all redirections are its own.
  { mode: 'cluster', host: '127.0.0.1', programs: [benchmark] },
];

/** In this order: at first, the clients can't know about the second shard. */
const changes: readonly Change[] = [
  // `redis-benchmark --cluster` refuses to start with one shard.
  { title: '1 → 2 shards', without: benchmark.name, steps: [(cluster) => useShards(cluster, 2)] },
  { title: '2 → 1 → 2 shards', steps: [1, 2].map((count) => (cluster) => useShards(cluster, count)) },
  { title: '4 transfers', steps: [0, 1, 0, 1].map((shard) => (cluster) => transfer(cluster, shard)) },
  // Lettuce never refreshes its topology by default, so it would keep sending to the stopped members.
  { title: '2 → 1, shard stopped', without: 'Lettuce', steps: [(cluster) => useShards(cluster, 1), stopSecondShard] },
];

async function stopSecondShard(cluster: LocalCluster): Promise<void> {
  await Promise.all(cluster.members.filter(({ shard }) => shard === 1).map((member) => cluster.kill(member, 'SIGTERM')));
}

async function redirectionsOf(cluster: LocalCluster): Promise<number> {
  const counts = await Promise.all(cluster.members.map((member) => cluster.metric(member, 'quorate_redirections_total')));
  return counts.reduce((sum, count) => sum + count, 0);
}

async function measure(cluster: LocalCluster, setup: Setup, change: Change): Promise<ClientResult[]> {
  const { clientPort, clusterPort } = present(cluster.members[0], 'a member');
  const reader = new Redis({ host: '127.0.0.1', port: clientPort, password: PASSWORD });
  const readNumbers = async (pattern: string): Promise<number[]> =>
    Promise.all((await reader.keys(pattern)).map(async (key) => Number(await reader.get(key))));
  const port = setup.mode === 'cluster' ? clusterPort : clientPort;
  const target = {
    run: String(changes.indexOf(change)),
    environment: { HOST: setup.host, TAGS: String(TAGS) },
    portOf: () => port,
    readCount: async (name: string) => (await readNumbers(`*${name}*:count`)).reduce((sum, count) => sum + count, 0),
    readValue: async (name: string) => Math.max(0, ...(await readNumbers(`*${name}*:value`))),
  };
  const programs = setup.programs.filter((each) => setup.mode === 'plain' || each.name !== change.without);
  const progress = (): Promise<number[]> =>
    Promise.all(
      programs.filter((each) => each !== benchmark).map(({ name }) => target.readValue(`${name}:${target.run}:${setup.mode}`)),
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

function rowOf({ title }: Change, result: ClientResult): (string | number)[] {
  const kinds = new Set(
    Object.keys(result.errors).map((kind) => `\`${kind.replace(/(MOVED|localhost|127\.0\.0\.1).*/, '$1 …').trim()}\``),
  );
  const wait = `${(result.longestMs / 1000).toFixed(1)} s`;
  const { name, commands, exceptions, lost, stale, doubled } = result;
  return [title, name, commands, exceptions, lost + stale, doubled, wait, [...kinds].join(', ')];
}

const HEAD = ['event', 'client', 'calls', 'exceptions', 'lost', 'counted twice', 'longest wait', 'errors'];

export async function main(run: Run): Promise<void> {
  // The programs of these two only have the commands for single keys.
  const libraries = (await prepareLibraries(run)).filter(({ name }) => name !== 'rueidis' && name !== 'Redisson');
  const selected = chosen([...libraries, refreshing, cli, benchmark], ({ name }) => name);
  const setups = setupsOf(libraries)
    .map((setup) => ({ ...setup, programs: setup.programs.filter((each) => selected.includes(each)) }))
    .filter(({ mode, programs }) => mode === (process.env['MODE'] || mode) && programs.length > 0);
  if (setups.length === 0) run.fail('no client matches both MODE (plain or cluster) and ONLY');
  for (const setup of setups) {
    const cluster = await LocalCluster.create({ program: PROGRAM, shards: 2, announcedHost: setup.host });
    run.defer(() => cluster.stop());
    const rows: (string | number)[][] = [];
    const act = setup.mode === 'cluster' && setup.programs.includes(benchmark) ? measureBenchmark : measure;
    for (const change of changes)
      for (const result of await act(cluster, setup, change)) {
        rows.push(rowOf(change, result));
        if (result.lost + result.stale > 0)
          run.fail(`${result.name} (${setup.mode}) has lost writes or stale reads (${change.title})`);
      }
    await cluster.stop();
    const title = `## ${setup.mode === 'plain' ? 'Plain' : 'Cluster'} clients, members announce \`${setup.host}\``;
    run.report(`${title}\n\nLoad average: ${loadavg()[0]?.toFixed(1)}.\n\n${table(HEAD, rows)}`);
  }
}

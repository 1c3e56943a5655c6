/** Measures what a command costs with 1 and 8 shards, and how long clients wait while slots move. */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import { slotOf } from '../../src/storage/keyspace/keys/key.ts';
import { assert, present } from '../../src/base/assert.ts';
import { rangeAround } from '../../src/base/slots.ts';
import { LocalCluster, PASSWORD } from '../support/local-cluster.ts';
import type { LocalMember } from '../support/local-cluster.ts';
import { observeShards, useShards } from '../support/local-shards.ts';
import { percentile, sum, table } from '../support/report.ts';
import { countOf, PROGRAM } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';

const SHARDS = 8;
const ROUNDS = countOf('ROUNDS', 9);
/** Each shard gets this many pipelines in a round, one after the other. */
const PIPELINES = { cluster: 250, plain: 100 };
const PIPELINE_DEPTH = 64;
const VALUE = 'v'.repeat(64);
/** Half of it moves. */
const FILLED_MIB = 64;
const QUIET_MS = 3000;
const MOVE_MS_MAX = 120_000;

type Mode = 'cluster' | 'plain';
type Command = 'SET' | 'GET';
type Client = Redis | Cluster;

/** One shard, with its only member and one client of each kind. */
interface Lane {
  readonly keys: readonly string[];
  readonly metric: (name: string) => Promise<number>;
  readonly plain: Redis;
  readonly cluster: Cluster;
}

interface Case {
  readonly mode: Mode;
  readonly command: Command;
  /** If true, one member at a time has work, so that it has a core to itself, as it does on its own machine. */
  readonly isInTurn: boolean;
  /** The compiler's threads take a third of the CPU time until a member has run about 75,000 commands of a kind. */
  readonly warmUpRounds: number;
}

const CASES: readonly Case[] = [
  { mode: 'cluster', command: 'SET', isInTurn: true, warmUpRounds: 6 },
  { mode: 'cluster', command: 'GET', isInTurn: true, warmUpRounds: 6 },
  { mode: 'cluster', command: 'SET', isInTurn: false, warmUpRounds: 1 },
  { mode: 'cluster', command: 'GET', isInTurn: false, warmUpRounds: 1 },
  // Last, because forwarding must not change what the compiler has optimized for cluster clients.
  { mode: 'plain', command: 'SET', isInTurn: false, warmUpRounds: 4 },
  { mode: 'plain', command: 'GET', isInTurn: false, warmUpRounds: 4 },
];

const clients: Client[] = [];
const clusters: LocalCluster[] = [];

function connect(member: LocalMember, port: 'clientPort' | 'clusterPort' = 'clientPort'): Redis {
  const client = new Redis({ host: '127.0.0.1', port: member[port], password: PASSWORD });
  clients.push(client);
  return client;
}

function connectCluster({ clusterPort }: LocalMember): Cluster {
  const client = new Cluster([{ host: '127.0.0.1', port: clusterPort }], { redisOptions: { password: PASSWORD } });
  clients.push(client);
  return client;
}

async function start(shards: number, members: number): Promise<LocalCluster> {
  const cluster = await LocalCluster.create({ program: PROGRAM, shards, members, limits: { segmentBytes: 16 * 1024 ** 2 } });
  clusters.push(cluster);
  return cluster;
}

async function stopAll(): Promise<void> {
  for (const client of clients.splice(0)) client.disconnect();
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
}

async function lanesOf(shards: number): Promise<readonly Lane[]> {
  const cluster = await start(shards, 1);
  if (shards > 1) await useShards(cluster, shards, MOVE_MS_MAX);
  const candidates = Array.from({ length: 20_000 }, (_, number) => `key:${number}`);
  const lanes = (await observeShards(cluster)).map(({ leader, report }) => {
    const keys = candidates.filter((key) => rangeAround(report?.owned ?? [], slotOf(Buffer.from(key)))).slice(0, 1024);
    const member = present(leader, 'every shard has a leader');
    return {
      keys,
      metric: (name: string) => cluster.metric(member, name),
      plain: connect(member),
      cluster: connectCluster(member),
    };
  });
  await Promise.all(lanes.map((lane) => lane.cluster.ping()));
  return lanes;
}

async function runPipeline(client: Client, command: Command, keys: readonly string[], value = VALUE): Promise<void> {
  const pipeline = client.pipeline();
  for (const key of keys) {
    if (command === 'SET') pipeline.set(key, value);
    else pipeline.get(key);
  }
  for (const [error] of present(await pipeline.exec(), 'a pipeline has replies')) if (error) throw error;
}

const median = (values: readonly number[]): number => percentile(values, 0.5);

async function counters(lanes: readonly Lane[]): Promise<number[]> {
  const total = async (name: string): Promise<number> => sum(await Promise.all(lanes.map(({ metric }) => metric(name))));
  return Promise.all(['quorate_forwarded_commands_total', 'quorate_redirections_total'].map(total));
}

/** From INFO, which takes much less CPU time than the metrics. */
async function cpuSeconds(lanes: readonly Lane[]): Promise<number> {
  const texts = await Promise.all(lanes.map(({ plain }) => plain.info('cpu')));
  return sum([...texts.join('').matchAll(/used_cpu_(?:sys|user):([\d.]+)/g)].map(([, seconds]) => Number(seconds)));
}

/** A pipeline of a cluster client has the keys of one shard. That of a plain client has equally many keys of each shard. */
async function work(lane: Lane, lanes: readonly Lane[], { mode, command }: Case): Promise<void> {
  for (let pipeline = 0; pipeline < PIPELINES[mode]; pipeline += 1) {
    const keys = Array.from({ length: PIPELINE_DEPTH }, (_, at) => {
      const { keys: own } = mode === 'cluster' ? lane : present(lanes[at % lanes.length], 'a lane');
      return present(own[(pipeline * PIPELINE_DEPTH + at) % own.length], 'a key');
    });
    await runPipeline(lane[mode], command, keys);
  }
}

/** Gives every member of each group the same work. Returns the CPU time per command of each group, in microseconds. */
async function round(groups: readonly (readonly Lane[])[], each: Case): Promise<number[]> {
  const seconds = groups.map(() => 0);
  const perTurn = each.isInTurn ? 1 : SHARDS;
  for (let first = 0; first < SHARDS; first += perTurn)
    for (const [at, lanes] of groups.entries()) {
      const working = lanes.slice(first, first + perTurn);
      const before = await cpuSeconds(working);
      await Promise.all(working.map((lane) => work(lane, lanes, each)));
      seconds[at] = (seconds[at] ?? 0) + (await cpuSeconds(working)) - before;
    }
  return seconds.map((total) => (total * 1e6) / commandsOf(each));
}

/** What a member uses without any commands, as a percentage of a core. */
async function idlePercent(lanes: readonly Lane[]): Promise<string> {
  const before = await cpuSeconds(lanes);
  await sleep(QUIET_MS);
  return `${((((await cpuSeconds(lanes)) - before) * 100_000) / QUIET_MS / lanes.length).toFixed(1)}%`;
}

function commandsOf({ mode }: Case): number {
  return SHARDS * PIPELINES[mode] * PIPELINE_DEPTH;
}

async function costRow(separate: readonly Lane[], sharded: readonly Lane[], each: Case): Promise<(string | number)[]> {
  for (let number = 0; number < each.warmUpRounds; number += 1) await round([separate, sharded], each);
  const before = await counters(sharded);
  const pairs: number[][] = [];
  for (let number = 0; number < ROUNDS; number += 1)
    pairs.push(number % 2 === 0 ? await round([separate, sharded], each) : (await round([sharded, separate], each)).reverse());
  const [forwarded, redirected = NaN] = (await counters(sharded)).map((now, at) => now - (before[at] ?? 0));
  assert(each.mode === 'plain' || forwarded === 0, 'cluster clients cause no forwarding');
  const cpu = (at: number): string => `${median(pairs.map((pair) => pair[at] ?? NaN)).toFixed(1)} µs`;
  const ratios = pairs.map(([one = NaN, eight = NaN]) => eight / one);
  return [
    ...[each.mode, each.command, each.isInTurn ? 'in turn' : 'at once', cpu(0), cpu(1)],
    `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)})`,
    `${forwarded} of ${ROUNDS * commandsOf(each)}`,
    redirected,
  ];
}

/** The same number of processes serves either as many clusters of one shard, or one cluster. */
async function measureCost(): Promise<string> {
  const separate = (await Promise.all(Array.from({ length: SHARDS }, () => lanesOf(1)))).flat();
  const sharded = await lanesOf(SHARDS);
  const rows: (string | number)[][] = [];
  for (const each of CASES) rows.push(await costRow(separate, sharded, each));
  const head = ['client', 'command', 'members work', 'CPU, 1 shard', 'CPU, 8 shards', 'ratio', 'forwarded', 'redirected'];
  const [alone, together] = await Promise.all([separate, sharded].map(idlePercent));
  return `${table(head, rows)}\n\nAn idle member uses ${alone} of a core with 1 shard, and ${together} with 8.`;
}

/** The time of each SET that the client sends until `until` resolves, in milliseconds. The keys are in all slots. */
async function waitsOf(client: Client, until: Promise<unknown>): Promise<number[]> {
  const waits: number[] = [];
  let isOver = false;
  const write = async (lane: number): Promise<void> => {
    for (let number = 0; !isOver; number += 1) {
      const beganMs = performance.now();
      await client.set(`probe:${lane}:${number % 1000}`, VALUE);
      waits.push(performance.now() - beganMs);
      await sleep(5);
    }
  };
  await Promise.all([...[0, 1, 2, 3].map(write), until.finally(() => (isOver = true))]);
  return waits;
}

async function measureMove(): Promise<string> {
  const cluster = await start(2, 3);
  await useShards(cluster, 1);
  const first = await cluster.leader();
  const [plain, direct] = [connect(first), connectCluster(first)];
  for (let part = 0; part < FILLED_MIB * 4; part += 1)
    await runPipeline(
      plain,
      'SET',
      Array.from({ length: 256 }, (_, at) => `data:${part}:${at}`),
      'v'.repeat(1024),
    );
  await direct.ping();
  const rowsDuring = async (title: string, until: Promise<unknown>): Promise<(string | number)[][]> =>
    (await Promise.all([waitsOf(plain, until), waitsOf(direct, until)])).map((waits, at) => [
      title,
      at === 0 ? 'plain' : 'cluster',
      waits.length,
      `${median(waits).toFixed(0)} ms`,
      `${Math.max(...waits).toFixed(0)} ms`,
    ]);
  const quiet = await rowsDuring('before the move', sleep(QUIET_MS));
  const beganMs = performance.now();
  const moving = await rowsDuring('during the move', useShards(cluster, 2, MOVE_MS_MAX));
  const seconds = (performance.now() - beganMs) / 1000;
  const movedMib = (await connect(await cluster.leader(1), 'clusterPort').keys('data:*')).length / 1024;
  assert((await plain.keys('data:*')).length === FILLED_MIB * 1024, 'the move keeps every key');
  const waits = table(['when', 'client', 'writes', 'median wait', 'longest wait'], [...quiet, ...moving]);
  return `The second shard received ${movedMib.toFixed(1)} MiB of values in ${seconds.toFixed(1)} s. No write failed.\n\n${waits}`;
}

export async function main(run: Run): Promise<void> {
  run.defer(stopAll);
  for (const [title, measure] of [
    ['CPU time per command', measureCost],
    ['Waits during a move', measureMove],
  ] as const) {
    const loadBefore = loadavg()[0]?.toFixed(1);
    const text = await measure();
    await stopAll();
    run.report(`## ${title}\n\n${text}\n\nLoad average: ${loadBefore} before, ${loadavg()[0]?.toFixed(1)} after.`);
  }
}

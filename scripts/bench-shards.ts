/** `make bench-shards`: what a command costs with 1 and 8 shards, and how long clients wait while slots move. */
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Cluster, Redis } from 'ioredis';
import { slotOf } from '../src/keyspace/key.ts';
import { assert, present } from '../src/shared/assert.ts';
import { rangeAround } from '../src/shared/slots.ts';
import { LocalCluster, PASSWORD } from '../test/support/local-cluster.ts';
import type { LocalMember } from '../test/support/local-cluster.ts';
import { observeShards, useShards } from '../test/support/local-shards.ts';
import { table, writeMeasured } from '../test/support/report-page.ts';

const program = 'dist/quorate.cjs';
const ROUNDS = 9;
/** The compiler's threads take a third of the CPU time until a member has run about 75,000 commands. */
const WARM_UP_ROUNDS = { cluster: 20, plain: 4 };
/** Each shard gets this many pipelines in a round, one after the other. */
const PIPELINES = { cluster: 60, plain: 15 };
const PIPELINE_DEPTH = 64;
const VALUE = 'v'.repeat(64);
/** Half of it moves. */
const FILLED_MIB = 64;
const QUIET_MS = 3000;
const MOVE_MS_MAX = 120_000;

type Mode = 'cluster' | 'plain';
type Command = 'SET' | 'GET';
type Client = Redis | Cluster;

/** `separate` is the control: 8 clusters of one shard each, which compete for the machine as the 8 shards do. */
type Layout = 'one' | 'eight' | 'separate';

/** Members, with one client of each kind for each of them. */
interface Subject {
  readonly layout: Layout;
  readonly lanes: readonly {
    readonly keys: readonly string[];
    readonly metric: (name: string) => Promise<number>;
    readonly plain: Redis;
    readonly cluster: Cluster;
  }[];
}

interface Sample {
  readonly mode: Mode;
  readonly command: Command;
  readonly layout: Layout;
  readonly commands: number;
  readonly cpuMicroseconds: number;
  readonly forwarded: number;
  readonly redirections: number;
  readonly batches: number;
}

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
  const cluster = await LocalCluster.create({ program, shards, members, limits: { segmentBytes: 16 * 1024 ** 2 } });
  clusters.push(cluster);
  return cluster;
}

async function stopAll(): Promise<void> {
  for (const client of clients.splice(0)) client.disconnect();
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
}

async function subjectWith(layout: Layout): Promise<Subject> {
  const cluster = await start(layout === 'eight' ? 8 : 1, 1);
  if (layout === 'eight') await useShards(cluster, 8, MOVE_MS_MAX);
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
  return { layout, lanes };
}

async function runPipeline(client: Client, command: Command, keys: readonly string[], value = VALUE): Promise<void> {
  const pipeline = client.pipeline();
  for (const key of keys) {
    if (command === 'SET') pipeline.set(key, value);
    else pipeline.get(key);
  }
  for (const [error] of present(await pipeline.exec(), 'a pipeline has replies')) if (error) throw error;
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function median(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)] ?? NaN;
}

async function counters({ layout, lanes }: Subject): Promise<number[]> {
  const total = async (name: string): Promise<number> => sum(await Promise.all(lanes.map(({ metric }) => metric(name))));
  if (layout === 'separate') return [0, 0, 0];
  return Promise.all(['quorate_forwarded_commands_total', 'quorate_redirections_total', 'quorate_wal_batches'].map(total));
}

/** From INFO, which takes much less CPU time than the metrics. */
async function cpuSeconds({ lanes }: Subject): Promise<number> {
  const texts = await Promise.all(lanes.map(({ plain }) => plain.info('cpu')));
  return sum([...texts.join('').matchAll(/used_cpu_(?:sys|user):([\d.]+)/g)].map(([, seconds]) => Number(seconds)));
}

/** A pipeline of a cluster client has the keys of one shard. That of a plain client has equally many keys of each shard. */
async function sample(subject: Subject, mode: Mode, command: Command): Promise<Sample> {
  const { lanes } = subject;
  const [before, cpuBefore] = [await counters(subject), await cpuSeconds(subject)];
  await Promise.all(
    lanes.map(async (lane) => {
      for (let pipeline = 0; pipeline < PIPELINES[mode]; pipeline += 1) {
        const keys = Array.from({ length: PIPELINE_DEPTH }, (_, at) => {
          const { keys: own } = mode === 'cluster' ? lane : present(lanes[at % lanes.length], 'a lane');
          return present(own[(pipeline * PIPELINE_DEPTH + at) % own.length], 'a key');
        });
        await runPipeline(lane[mode], command, keys);
      }
    }),
  );
  const cpu = (await cpuSeconds(subject)) - cpuBefore;
  const [forwarded = NaN, redirections = NaN, batches = NaN] = (await counters(subject)).map(
    (now, at) => now - (before[at] ?? 0),
  );
  const commands = lanes.length * PIPELINES[mode] * PIPELINE_DEPTH;
  return {
    mode,
    command,
    layout: subject.layout,
    commands,
    cpuMicroseconds: (cpu * 1e6) / commands,
    forwarded,
    redirections,
    batches,
  };
}

function costRow(samples: readonly Sample[], mode: Mode, command: Command): (string | number)[] {
  const of = (layout: Layout): Sample[] =>
    samples.filter((each) => each.mode === mode && each.command === command && each.layout === layout);
  const [one, eight, separate] = [of('one'), of('eight'), of('separate')];
  const total = (some: readonly Sample[], field: 'commands' | 'forwarded' | 'redirections' | 'batches'): number =>
    sum(some.map((each) => each[field]));
  const cpu = (some: readonly Sample[]): string => `${median(some.map(({ cpuMicroseconds }) => cpuMicroseconds)).toFixed(1)} µs`;
  const batch = (some: readonly Sample[]): string => (total(some, 'commands') / total(some, 'batches')).toFixed(0);
  const ratioTo = (base: readonly Sample[]): string => {
    const ratios = eight.map(({ cpuMicroseconds }, round) => cpuMicroseconds / (base[round]?.cpuMicroseconds ?? NaN));
    return `${median(ratios).toFixed(2)} (${Math.min(...ratios).toFixed(2)}–${Math.max(...ratios).toFixed(2)})`;
  };
  return [
    ...[mode, command, cpu(one), cpu(eight), ratioTo(one), separate.length > 0 ? ratioTo(separate) : ''],
    command === 'SET' ? `${batch(one)}, ${batch(eight)}` : '',
    `${total(eight, 'forwarded')} of ${total(eight, 'commands')}`,
    total(eight, 'redirections'),
  ];
}

async function measureCost(): Promise<string> {
  const subjects = [await subjectWith('one'), await subjectWith('eight')];
  const separate = await Promise.all(Array.from({ length: 8 }, () => subjectWith('separate')));
  subjects.push({ layout: 'separate', lanes: separate.flatMap(({ lanes }) => lanes) });
  const cases = (['cluster', 'plain'] as const).flatMap((mode) =>
    (['SET', 'GET'] as const).map((command) => ({ mode, command })),
  );
  const samples: Sample[] = [];
  // One kind of client after the other: forwarding must not change what the compiler has optimized for cluster clients.
  for (const { mode, command } of cases)
    for (let round = -WARM_UP_ROUNDS[mode]; round < ROUNDS; round += 1)
      for (const subject of round % 2 === 0 ? subjects : subjects.toReversed()) {
        if (mode === 'plain' && subject.layout === 'separate') continue;
        const measured = await sample(subject, mode, command);
        assert(mode === 'plain' || measured.forwarded === 0, 'cluster clients cause no forwarding');
        if (round >= 0) samples.push(measured);
      }
  const head = [
    'client',
    'command',
    'CPU, 1 shard',
    'CPU, 8 shards',
    'ratio to 1 shard',
    'ratio to 8 clusters',
    'writes per batch (1, 8)',
    'forwarded',
    'redirected',
  ];
  return table(
    head,
    cases.map(({ mode, command }) => costRow(samples, mode, command)),
  );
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
  const waits = table(['when', 'client', 'writes', 'median wait', 'longest wait'], [...quiet, ...moving]);
  return `The second shard received ${movedMib.toFixed(1)} MiB of values in ${seconds.toFixed(1)} s. No write failed.\n\n${waits}`;
}

const sections = [`Measured on ${availableParallelism()} cores, with Node.js ${process.versions.node}.`];
for (const [title, measure] of [
  ['CPU time per command', measureCost],
  ['Waits during a move', measureMove],
] as const) {
  const loadBefore = loadavg()[0]?.toFixed(1);
  let text: string;
  try {
    text = await measure();
  } finally {
    await stopAll();
  }
  sections.push(`## ${title}\n\n${text}\n\nLoad average: ${loadBefore} before, ${loadavg()[0]?.toFixed(1)} after.`);
  console.log(sections.at(-1));
}
writeMeasured('docs/maintainers/reports/bench-shards.md', 'bench-shards', sections.join('\n\n'));

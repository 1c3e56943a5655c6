/** What clients do in the soak test. Each workload runs until its episode ends, and its connections are closed then. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { SecureContext } from 'node:tls';
import type { SeededRandom } from '../../../src/base/random.ts';
import type { LoadClient, Words } from './load-client.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Keys that are never evicted. */
export const RANKING = { key: 'ranking', members: 200_000 } as const;
export const DOCUMENT = { key: 'document', bytes: 4 * MIB } as const;

const FILLER = Buffer.alloc(32 * MIB, 'x');

export interface Episode {
  readonly random: SeededRandom;
  readonly isOver: () => boolean;
  /** To a random member. */
  readonly connect: (secureContext?: SecureContext) => LoadClient;
  /** Returns a key that was not used before. */
  readonly newKey: () => string;
  /** Multiplies the numbers of clients. */
  readonly scale: number;
}

export type Workload = (episode: Episode) => Promise<unknown>;

/** The expiry time makes it evictable. */
export const cached = (key: string, bytes: number): Words => ['SET', key, FILLER.subarray(0, bytes), 'EX', 86_400];

/** Spread evenly over the orders of magnitude. */
function between(random: SeededRandom, least: number, most: number): number {
  return Math.round(least * (most / least) ** (random.below(1000) / 1000));
}

function times<Value>(count: number, create: () => Value): Value[] {
  return Array.from({ length: count }, () => create());
}

async function repeat({ isOver, connect }: Episode, clients: number, commands: () => readonly Words[]): Promise<void> {
  const loop = async (): Promise<void> => {
    const client = connect();
    while (!isOver() && (await client.run(commands())));
  };
  await Promise.all(times(clients, loop));
}

async function untilOver({ isOver }: Episode, each: () => void = () => undefined): Promise<void> {
  while (!isOver()) {
    each();
    await sleep(50);
  }
}

/** It sends its commands, and reads nothing. */
function deaf({ connect }: Episode, commands: readonly Words[]): LoadClient {
  const client = connect();
  client.socket.pause();
  client.send(commands);
  return client;
}

export const WORKLOADS: Readonly<Record<string, Workload>> = {
  'values of another size': (episode) => {
    const bytes = between(episode.random, 300, 600 * KIB);
    return repeat(episode, 4, () => times(Math.min(500, Math.ceil(MIB / bytes)), () => cached(episode.newKey(), bytes)));
  },
  'short values in many pages': (episode) =>
    repeat(episode, 4, () => times(500, () => cached(`short:${episode.random.below(1_000_000)}`, 200))),
  'many clients with large values': (episode) => {
    const bytes = between(episode.random, MIB, 6 * MIB);
    return repeat(episode, 30 * episode.scale, () => {
      const key = episode.newKey();
      return [cached(key, bytes), ['GET', key]];
    });
  },
  'very large values': (episode) =>
    repeat(episode, 2 * episode.scale, () => {
      const key = episode.newKey();
      return [cached(key, between(episode.random, 9 * MIB, 30 * MIB)), ['STRLEN', key]];
    }),
  'a broadcast': async (episode) => {
    const subscribers = times(between(episode.random, 200, 2000), episode.connect);
    await Promise.all(subscribers.map((client) => client.run([['SUBSCRIBE', 'news']])));
    for (const { socket } of subscribers.slice(0, 50)) socket.pause();
    for (const { socket } of subscribers) socket.removeAllListeners('data').on('data', () => undefined);
    const message = FILLER.subarray(0, between(episode.random, 100, 50 * KIB));
    await repeat(episode, 1, () => times(20, () => ['PUBLISH', 'news', message]));
  },
  'a slow export': (episode) => {
    const { socket } = deaf(episode, [['REPLCONF', 'capa', 'eof'], ['SYNC']]);
    socket.removeAllListeners('data');
    return untilOver(episode, () => void socket.read());
  },
  'large reads in transactions': (episode) =>
    repeat(episode, between(episode.random, 1, 12 * episode.scale), () => [['MULTI'], ['ZRANGE', RANKING.key, 0, -1], ['EXEC']]),
  'large reads behind writes': (episode) =>
    repeat(episode, between(episode.random, 1, 20 * episode.scale), () => [
      cached(episode.newKey(), 100),
      episode.random.below(4) === 0 ? ['ZRANGE', RANKING.key, 0, 100_000] : ['GET', DOCUMENT.key],
    ]),
  'clients that read nothing': (episode) => {
    const commands = [
      ['GET', DOCUMENT.key],
      ['GETRANGE', DOCUMENT.key, 0, 200_000],
      ['ZRANGE', RANKING.key, 0, 4000],
    ];
    for (const words of commands)
      times(60 * episode.scale, () =>
        deaf(
          episode,
          times(200, () => words),
        ),
      );
    return untilOver(episode);
  },
  'clients that stop in a command': (episode) => {
    const bytes = between(episode.random, 200 * KIB, 20 * MIB);
    for (const { socket } of times(100, episode.connect)) {
      socket.write(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${bytes}\r\n`);
      socket.write(FILLER.subarray(0, 150 * KIB));
    }
    return untilOver(episode);
  },
  'a crowd of writers': (episode) => repeat(episode, 1500, () => [cached(episode.newKey(), 100 * KIB)]),
  'greedy scripts': (episode) => {
    const script = "local t = {} for i = 1, ARGV[1] do t[i] = string.rep('x', 1000) .. i end return #t";
    return repeat(episode, 3, () => [['EVAL_RO', script, 0, between(episode.random, 10_000, 1_000_000)]]);
  },
  'open transactions': (episode) => {
    const queued = times(100, () => cached('never', 60 * KIB));
    for (const client of times(30 * episode.scale, episode.connect)) client.send([['MULTI'], ...queued]);
    return untilOver(episode);
  },
  'readers of a stream': async ({ connect, isOver }) => {
    const [producer, groups] = [connect(), Array.from({ length: 300 }, (_, at) => at)];
    await producer.run([['DEL', 'events'], ...groups.map((group) => ['XGROUP', 'CREATE', 'events', group, '$', 'MKSTREAM'])]);
    for (const group of groups) connect().send([['XREADGROUP', 'GROUP', group, 'main', 'BLOCK', 0, 'STREAMS', 'events', '>']]);
    for (const client of times(700, connect)) client.send([['XREAD', 'BLOCK', 0, 'STREAMS', 'events', 0]]);
    await sleep(1500);
    if (!isOver()) await producer.run([['XADD', 'events', '*', 'body', FILLER.subarray(0, 1_000_000)]]);
  },
  'a pipeline that is sent before any read': (episode) => {
    const { socket } = deaf(episode, []);
    const command = '*2\r\n$6\r\nSTRLEN\r\n$8\r\ndocument\r\n';
    socket.removeAllListeners('data').write(Buffer.alloc(1_000_000 * command.length, command), () => socket.resume());
    return untilOver(episode);
  },
  'a long transaction': ({ connect, random }) =>
    connect().run([['MULTI'], ...times(100_000, () => ['HINCRBY', 'counters', random.below(10_000), 1]), ['EXEC']]),
  snapshots: (episode) => repeat(episode, 1, () => [['SAVE']]),
};

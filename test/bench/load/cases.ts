/** What `make bench NAME=speed` measures. */
import { UsageError } from '../../support/runner.ts';

export interface Case {
  readonly name: string;
  readonly operation: 'set' | 'get' | 'mixed' | 'alternate' | 'new';
  readonly connections: number;
  /** Operations in flight on each connection. */
  readonly depth?: number;
  readonly valueBytes?: number;
  /** Keys have random names, and each value is another JSON document of about 300 bytes. */
  readonly hasSessions?: boolean;
  /** How many different values {key} has; `keysOf` by default. */
  readonly keys?: number | undefined;
  /** Operations per second; as many as possible if left out. */
  readonly rate?: number;
  /** Between a reply and the next operation. */
  readonly pauseMs?: number;
  /** Makes each round this many times as long, so that a low rate has enough samples for its percentiles. */
  readonly stretch?: number;
  /** Before each round; half a second by default. */
  readonly warmUpSeconds?: number;
  readonly from?: 'followers';
  /** A command of Redis other than SET and GET, with the placeholders {key}, {value} and {number}. etcd has no equivalent. */
  readonly command?: string;
  /** The write that creates what `command` reads. It runs once for each key. */
  readonly preparation?: string | undefined;
  /** Happens in the middle of the run. */
  readonly event?: 'backup' | 'catch-up';
  /** Round-trip time between members. */
  readonly linkMs?: number;
}

const KIB = 1024;
const sizes = [
  ['16 B', 16, 50],
  ['4 KiB', 4 * KIB, 50],
  ['64 KiB', 64 * KIB, 50],
  // With more connections, this would mostly measure the time that operations wait in the queue.
  ['1 MiB', KIB * KIB, 5],
] as const;
/**
 * One command for each data type, scripts and messages. Every write changes
 * something, because Redis would otherwise skip its log. Growing collections get short elements, so that they fit into memory.
 */
const types: readonly (readonly [command: string, preparation?: string])[] = [
  ['HSET hash:{key} field {value}'],
  ['HGETALL hash:{key}', 'HSET hash:{key} field {value}'],
  ['LPUSH list:{key} {number}'],
  ['LRANGE range:{key} 0 9', `LPUSH range:{key}${' {number}'.repeat(10)}`],
  ['BLMOVE queue:{key} queue:{key} LEFT RIGHT 0', 'LPUSH queue:{key} {number} {number}'],
  ['SADD set:{key} {number}'],
  ['ZADD scores {number} {key}'],
  ['ZRANGE scores 0 9', 'ZADD scores {number} {key}'],
  ['XADD stream:{key} MAXLEN ~ 100 * field {number}'],
  ['XRANGE events:{key} - + COUNT 10', 'XADD events:{key} * field {value}'],
  ['BITFIELD bits:{key} INCRBY u16 0 1'],
  // Words are separated by spaces, so the script has none.
  ["EVAL redis.call('SET',KEYS[1],ARGV[1])return(1) 1 {key} {value}"],
  ['PUBLISH channel {value}'],
];
/** Empty comments take the place of its spaces. */
const RATE_LIMITER = (
  "local n=0 for i=1,20 do n=n+(tonumber(redis.call('GET',KEYS[1]..i)) or 0) end " + "redis.call('INCR',KEYS[1]..1) return n"
).replaceAll(' ', '--[[]]');
/** Cases with more work for each command. Collections of 250 elements are about the largest that are still packed. */
const heavierTypes: readonly Pick<Case, 'name' | 'command' | 'preparation' | 'keys'>[] = [
  { name: 'ZADD among 250', keys: 250, command: 'ZADD board {number} {key}' },
  { name: 'ZREVRANGE 10 of 250', keys: 250, command: 'ZREVRANGE board 0 9', preparation: 'ZADD board {number} {key}' },
  { name: 'XADD that trims', command: 'XADD trimmed MAXLEN ~ 100 * field {number}' },
  { name: 'XRANGE 10 of 10,000', command: 'XRANGE history - + COUNT 10', preparation: 'XADD history * field {number}' },
  { name: 'EVAL with 20 GETs and an INCR', command: `EVAL ${RATE_LIMITER} 1 limit:{key}:` },
  {
    name: 'EVAL with XADD, XREADGROUP and XACK',
    keys: 10,
    command:
      "EVAL redis.call('XACK',KEYS[1],'g',redis.call('XADD',KEYS[1],'MAXLEN','~',1000,'*','job',ARGV[1])and(" +
      "redis.call('XREADGROUP','GROUP','g','c','STREAMS',KEYS[1],'>')[1][2][1][1]))return(1) 1 jobs:{key} {number}",
    preparation: 'XGROUP CREATE jobs:{key} g 0 MKSTREAM',
  },
];
const DATA_BYTES_MAX = 32 * KIB * KIB;

export const VALUE_BYTES = 256;
/** The commands of the cases that store nothing. */
export const READS = /^(HGETALL|[LXZ]RANGE|ZREVRANGE|PUBLISH) /;

export const CASES: readonly Case[] = [
  ...(['set', 'get'] as const).flatMap((operation): Case[] => {
    const verb = operation.toUpperCase();
    return [
      { name: `${verb}, 1 connection`, operation, connections: 1 },
      { name: `${verb}, 50 connections`, operation, connections: 50 },
      { name: `${verb}, 1,000 connections`, operation, connections: 1_000 },
      { name: `${verb}, 50 × 16 pipelined`, operation, connections: 50, depth: 16 },
    ];
  }),
  { name: 'GET from followers, 50 connections', operation: 'get', connections: 50, from: 'followers' },
  { name: 'GET from followers, 50 × 16 pipelined', operation: 'get', connections: 50, depth: 16, from: 'followers' },
  { name: 'SET through followers, 50 × 16 pipelined', operation: 'set', connections: 50, depth: 16, from: 'followers' },
  { name: '80% GET and 20% SET, 50 connections', operation: 'mixed', connections: 50 },
  { name: 'SET and GET in turn, 50 × 16 pipelined', operation: 'alternate', connections: 50, depth: 16 },
  ...sizes.flatMap(([size, valueBytes, connections]): Case[] => [
    { name: `SET ${size}, ${connections} connections`, operation: 'set', connections, valueBytes },
    { name: `GET ${size}, ${connections} connections`, operation: 'get', connections, valueBytes },
  ]),
  ...types.map(([command, preparation]): Case => {
    const name = `${command.split(' ')[0]}, 50 connections`;
    return { name, operation: 'set', connections: 50, command, preparation };
  }),
  ...heavierTypes.map((each): Case => ({ ...each, name: `${each.name}, 50 connections`, operation: 'set', connections: 50 })),
  { name: 'SET at 500 per second, 50 connections', operation: 'set', connections: 50, rate: 500, stretch: 4 },
  { name: 'SET during a backup, 50 connections', operation: 'set', connections: 50, event: 'backup' },
  { name: 'SET while a member catches up, 50 connections', operation: 'set', connections: 50, event: 'catch-up' },
  { name: 'SET with 1 ms between members, 50 connections', operation: 'set', connections: 50, linkMs: 1 },
  { name: 'SET with 30 ms between members, 50 connections', operation: 'set', connections: 50, linkMs: 30 },
  { name: 'GET with 30 ms between members, 50 connections', operation: 'get', connections: 50, linkMs: 30 },
  {
    name: 'MSET of 100 keys with 30 ms between members, 1 × 200 pipelined',
    operation: 'set',
    connections: 1,
    depth: 200,
    command: `MSET${Array.from({ length: 100 }, (_, at) => ` bulk:${at} {number}`).join('')}`,
    linkMs: 30,
  },
];

/** Limits the number of large values, so that they all fit into the memory of every system. */
export function keysOf(valueBytes: number): number {
  return Math.min(10_000, Math.floor(DATA_BYTES_MAX / valueBytes));
}

/** Names of cases and systems. */
export interface Sample {
  readonly cases: readonly string[];
  readonly systems: readonly string[];
}

const COMPETITORS = ['Quorate', 'Valkey', 'Valkey with WAITAOF', 'etcd'];
const loads = (...names: readonly string[]): string[] => ['SET', 'GET'].flatMap((verb) => names.map((name) => verb + name));

export const SAMPLES = {
  all: { cases: CASES.map(({ name }) => name), systems: [...COMPETITORS, 'Quorate without TLS', 'Quorate with a lease'] },
  quick: { cases: ['SET, 1 connection', ...loads(', 50 connections', ', 50 × 16 pipelined')], systems: COMPETITORS },
  competitors: {
    cases: [
      ...loads(', 1 connection', ', 50 connections', ', 50 × 16 pipelined'),
      'SET 64 KiB, 50 connections',
      'EVAL with 20 GETs and an INCR, 50 connections',
    ],
    systems: COMPETITORS,
  },
  protocols: {
    cases: loads(', 50 connections', ' with 30 ms between members, 50 connections'),
    systems: ['Quorate', 'Quorate with a lease', 'MultiPaxos', 'ThreePhaseCommit', 'PrimaryReplica'],
  },
} satisfies Record<string, Sample>;

/** @param only names of systems and parts of case names, separated by semicolons. They replace those of the sample. */
export function choose<System extends { readonly name: string }>(
  only: string,
  sample: Sample,
  systems: readonly System[],
): { readonly cases: readonly Case[]; readonly systems: readonly System[] } {
  const words = only
    .toLowerCase()
    .split(';')
    .map((word) => word.trim())
    .filter((word) => word !== '');
  const named = systems.filter(({ name }) => words.includes(name.toLowerCase()));
  const parts = words.filter((word) => !systems.some(({ name }) => name.toLowerCase() === word));
  const cases =
    parts.length === 0
      ? CASES.filter(({ name }) => sample.cases.includes(name))
      : CASES.filter(({ name }) => parts.some((part) => name.toLowerCase().includes(part)));
  if (cases.length === 0)
    throw new UsageError(`no case matches ONLY='${only}'; the cases are:\n${CASES.map(({ name }) => name).join('\n')}`);
  return { cases, systems: named.length === 0 ? systems.filter(({ name }) => sample.systems.includes(name)) : named };
}

/** The programs that use the client libraries, and how to compile them. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { present } from '../../../src/base/assert.ts';
import type { Run } from '../../support/runner.ts';
import { compileJava } from '../java.ts';
import type { ClientProgram, Mode } from './measure.ts';

const SOURCES = 'test/suites/clients';
const BUILT = resolve('node_modules/.cache/clients');

/** Its `modes` are all that it offers while the leader changes. */
export interface Client extends ClientProgram {
  /** Null if it is another client with different settings. */
  readonly version: string | null;
  /** The modes in which it also sends pipelines, transactions and scripts, while slots move. */
  readonly shardModes: readonly Mode[];
}

const BASIC: readonly Mode[] = ['member', 'plain', 'sentinel', 'cluster', 'cluster+replicas'];
const UNCACHED: readonly Mode[] = [...BASIC, 'sentinel+replicas'];
const CACHED: readonly Mode[] = ['plain+cache', 'sentinel+cache', 'cluster+cache'];
export const SHARD_MODES: readonly Mode[] = ['plain', 'cluster'];

type Program = Pick<Client, 'name' | 'command' | 'version'>;

/** The first version number after `marker` in a file that pins dependencies. */
function pinnedVersion(file: string, marker: string): string {
  const [, after = ''] = readFileSync(file, 'utf8').split(marker);
  return present(/\d+\.\d+\.\d+/.exec(after)?.[0], `${file} pins ${marker}`);
}

function nodeProgram(name: string, version: string): Program {
  return { name, command: [process.execPath, `${SOURCES}/${name}.mjs`], version };
}

function goProgram(name: string, module: string): Program {
  return { name, command: [`${BUILT}/go-clients`, name], version: pinnedVersion(`${SOURCES}/go.mod`, module) };
}

function javaProgram(name: string, artifact: string): Program {
  // The optimizing compiler doesn't help such a short program, and would take CPU time from the members.
  const options = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', `${BUILT}/java/*:${BUILT}/classes`];
  return { name, command: ['java', ...options, name], version: pinnedVersion(`${SOURCES}/pom.xml`, `>${artifact}<`) };
}

/** Installs redis-py. The programs in Go and Java need `compileClients`. */
export async function knownClients(run: Run): Promise<readonly Client[]> {
  const [python = ''] = await run.prepare('test/support/python-redis.sh');
  const [toolsVersion = ''] = /\d+\.\d+\.\d+/.exec(String(await run.prepare('redis-cli', ['--version']))) ?? [];
  const redisPy: Program = {
    name: 'redis-py',
    command: [python, `${SOURCES}/redis-py.py`],
    version: pinnedVersion('test/integration/redis/requirements.txt', 'redis=='),
  };
  const lettuce = javaProgram('Lettuce', 'lettuce-core');
  const client = (program: Program, modes: readonly Mode[], shardModes = SHARD_MODES): Client => ({
    ...program,
    modes,
    shardModes,
  });
  return [
    // With Sentinel and a cache, redis-py reconnects for every command, which empties the cache.
    client(redisPy, [...UNCACHED, 'plain+cache', 'cluster+cache']),
    client(nodeProgram('ioredis', pinnedVersion('package.json', '"ioredis":')), UNCACHED),
    client(nodeProgram('node-redis', pinnedVersion('package.json', '"redis":')), [...UNCACHED, ...CACHED]),
    client(goProgram('go-redis', 'go-redis/v9'), UNCACHED),
    // The programs of rueidis and Redisson only have the commands for single keys.
    client(goProgram('rueidis', 'redis/rueidis'), [...UNCACHED, ...CACHED], []),
    client(javaProgram('Jedis', 'jedis'), [...BASIC, ...CACHED]),
    client(lettuce, [...UNCACHED, 'plain+cache', 'sentinel+cache']),
    client({ name: 'Lettuce with refresh', command: [...lettuce.command, 'refresh'], version: null }, [], ['cluster']),
    // Redisson's cache keeps old values after a lost connection, also with Redis. See docs/guides/cache.md.
    client(javaProgram('Redisson', 'redisson'), UNCACHED, []),
    client(nodeProgram('redis-cli', toolsVersion), []),
    client(nodeProgram('redis-benchmark', toolsVersion), []),
  ];
}

export async function compileClients(run: Run): Promise<void> {
  await run.prepare('go', ['build', '-o', `${BUILT}/go-clients`, '.'], SOURCES);
  await compileJava(run, SOURCES, BUILT);
}

/** Installs and compiles the programs that use the client libraries. */
import { resolve } from 'node:path';
import type { Run } from '../../support/runner.ts';
import { compileJava } from '../java.ts';
import type { ClientProgram, Mode } from './measure.ts';

const SOURCES = 'test/suites/clients';
const BUILT = resolve('node_modules/.cache/clients');

export const nodeProgram = (name: string, modes: readonly Mode[]): ClientProgram => ({
  name,
  command: [process.execPath, `${SOURCES}/${name}.mjs`],
  modes,
});

/** The optimizing compiler doesn't help such a short program, and would take CPU time from the members. */
export const JAVA = ['java', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', `${BUILT}/java/*:${BUILT}/classes`] as const;

const BASIC: readonly Mode[] = ['member', 'plain', 'sentinel', 'cluster', 'cluster+replicas'];
const UNCACHED: readonly Mode[] = [...BASIC, 'sentinel+replicas'];
const CACHED: readonly Mode[] = ['plain+cache', 'sentinel+cache', 'cluster+cache'];

/** Each library with the modes that it offers. */
export async function prepareLibraries(run: Run): Promise<readonly ClientProgram[]> {
  const [python = ''] = await run.prepare('test/support/python-redis.sh');
  await run.prepare('go', ['build', '-o', `${BUILT}/go-clients`, '.'], SOURCES);
  await compileJava(run, SOURCES, BUILT);
  return [
    // With Sentinel and a cache, redis-py reconnects for every command, which empties the cache.
    { name: 'redis-py', command: [python, `${SOURCES}/redis-py.py`], modes: [...UNCACHED, 'plain+cache', 'cluster+cache'] },
    nodeProgram('ioredis', UNCACHED),
    nodeProgram('node-redis', [...UNCACHED, ...CACHED]),
    { name: 'go-redis', command: [`${BUILT}/go-clients`, 'go-redis'], modes: UNCACHED },
    { name: 'rueidis', command: [`${BUILT}/go-clients`, 'rueidis'], modes: [...UNCACHED, ...CACHED] },
    { name: 'Jedis', command: [...JAVA, 'Jedis'], modes: [...BASIC, ...CACHED] },
    { name: 'Lettuce', command: [...JAVA, 'Lettuce'], modes: [...UNCACHED, 'plain+cache', 'sentinel+cache'] },
    // Redisson's cache keeps old values after a lost connection, also with Redis. See docs/guides/cache.md.
    { name: 'Redisson', command: [...JAVA, 'Redisson'], modes: UNCACHED },
  ];
}

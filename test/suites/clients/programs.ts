/** Installs and compiles the programs that use the client libraries. */
import { resolve } from 'node:path';
import type { Run } from '../../support/runner.ts';
import { compileJava } from '../java.ts';
import type { ClientProgram } from './measure.ts';

const SOURCES = 'test/suites/clients';
const BUILT = resolve('node_modules/.cache/clients');

export const nodeProgram = (name: string): ClientProgram => ({ name, command: [process.execPath, `${SOURCES}/${name}.mjs`] });

/** The optimizing compiler doesn't help such a short program, and would take CPU time from the members. */
export const JAVA = ['java', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', `${BUILT}/java/*:${BUILT}/classes`] as const;

export async function prepareLibraries(run: Run): Promise<readonly ClientProgram[]> {
  const [python = ''] = await run.prepare('test/support/python-redis.sh');
  await run.prepare('go', ['build', '-o', `${BUILT}/go-redis`, 'go-redis.go'], SOURCES);
  await compileJava(run, SOURCES, BUILT);
  return [
    { name: 'redis-py', command: [python, `${SOURCES}/redis-py.py`] },
    nodeProgram('ioredis'),
    nodeProgram('node-redis'),
    { name: 'go-redis', command: [`${BUILT}/go-redis`] },
    { name: 'Jedis', command: [...JAVA, 'Jedis'] },
    { name: 'Lettuce', command: [...JAVA, 'Lettuce'] },
  ];
}

/** The client programs, from the arguments that the Makefile passes. */
import type { ClientProgram } from './measure.ts';

const [bundle = '', python = 'python3', classPath = '', goProgram = ''] = process.argv.slice(2);
export const program = bundle;
export const only = process.env['ONLY'] ? process.env['ONLY'].split(',') : undefined;

/** The optimizing compiler doesn't help such a short program, and would take CPU time from the members. */
export const JAVA = ['java', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath] as const;

export const libraries: readonly ClientProgram[] = [
  { name: 'redis-py', command: [python, 'test/clients/redis-py.py'] },
  { name: 'ioredis', command: [process.execPath, 'test/clients/ioredis.mjs'] },
  { name: 'node-redis', command: [process.execPath, 'test/clients/node-redis.mjs'] },
  { name: 'go-redis', command: [goProgram] },
  { name: 'Jedis', command: [...JAVA, 'Jedis'] },
  { name: 'Lettuce', command: [...JAVA, 'Lettuce'] },
];

export function isChosen({ name }: ClientProgram): boolean {
  return only === undefined || only.includes(name);
}

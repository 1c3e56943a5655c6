/**
 * Runs the client settings of docs/guides/connect.md as written: they must behave as the page says after `LOADING` and after a lost reply.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { ServiceAddress } from '../../support/service-address.ts';
import { blocksOf } from '../../docs/blocks.ts';
import { pythonWithRedis } from '../../support/python-redis.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';

const run = promisify(execFile);
const PASSWORD = 'correct horse';

interface Language {
  /** A program that applies `settings`, runs one INCR with the client of this name, and prints the reply or `failed`. */
  readonly program: (settings: string, client: string) => string;
  readonly command: (program: string) => readonly [string, readonly string[]];
}

let python: string;
let server: LocalClientServer;
let address: ServiceAddress;

const PYTHON: Language = {
  program: (settings, client) => `
import os
from redis.exceptions import RedisError
password = os.environ['PASSWORD']
${settings}
try: print(${client}.incr('count'))
except RedisError: print('failed')`,
  command: (program) => [python, ['-c', program]],
};
const NODE: Language = {
  program: (settings, client) => `
const password = process.env.PASSWORD;
${settings}
console.log(await ${client}.incr('count').catch(() => 'failed'));
process.exit();`,
  command: (program) => [process.execPath, ['--input-type=module', '--eval', program]],
};

beforeAll(async () => {
  python = await pythonWithRedis();
});
beforeEach(async () => {
  server = await startClientServer({ passwords: () => [PASSWORD] });
  address = await ServiceAddress.open([server.port]);
});
afterEach(async () => {
  address.close();
  await server.stop();
});

function blockUnder(heading: string): string {
  const block = blocksOf('docs/guides/connect.md').find((each) => each.heading === heading);
  return present(block, `${heading} has a block`).text;
}

/** Runs one INCR and returns what the program printed. */
async function increment(heading: string, language: Language, client: string, then = ''): Promise<string> {
  const text = `${blockUnder(heading)}\n${then}`;
  const host = '127.0.0.1';
  const settings = text
    .replaceAll('orders:6379', `${host}:${address.port}`)
    .replaceAll('host="orders"', `host="${host}", port=${address.port}`)
    .replaceAll("host: 'orders'", `host: '${host}', port: ${address.port}`);
  const [file, words] = language.command(language.program(settings, client));
  return (await run(file, words, { env: { ...process.env, PASSWORD } })).stdout.trim();
}

/** Calls `then` before each write reaches the store, with the number of earlier writes. */
function beforeWrites(then: (writesBefore: number) => void): void {
  const { service } = server;
  const write = service.write.bind(service);
  let writes = 0;
  service.write = (operation, done) => {
    // The commands of a run come back here one by one.
    if (operation.type !== 'run') then(writes++);
    write(operation, done);
  };
}

test.each([
  ['redis-py', PYTHON],
  ['ioredis', NODE],
])('%s retries commands that were rejected with LOADING', async (heading, language) => {
  const refusal = { type: 'refused', code: 'LOADING', message: 'this member currently has no leader' } as const;
  beforeWrites((writesBefore) => (server.service.failure = writesBefore < 3 ? refusal : null));
  expect(await increment(heading, language, 'client')).toBe('1');
});

test.each([
  ['redis-py', 'client', '2', PYTHON],
  ['redis-py', 'once', 'failed', PYTHON],
  ['ioredis', 'client', '2', NODE],
  ['ioredis', 'once', 'failed', NODE],
  ['node-redis', 'client', 'failed', NODE],
])('%s (%s): an INCR whose reply is lost returns: %s', async (heading, client, printed, language) => {
  let writes = 0;
  beforeWrites((writesBefore) => {
    // Lose only the reply to INCR: the page's second client may still be connecting.
    if (writesBefore === 0) address.loses = ':1\r\n';
    writes = writesBefore + 1;
  });
  expect(await increment(heading, language, client)).toBe(printed);
  expect(writes).toBe(printed === 'failed' ? 1 : 2);
});

test('a lock of redis-py is acquired and released', async () => {
  const lock = `${blockUnder('Locks')}\nprint(client.exists("lock:pay"))`;
  expect(await increment('redis-py', PYTHON, 'client', lock)).toBe('locked\n0\n1');
});

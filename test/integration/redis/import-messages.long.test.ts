/** What `quorate import` says about common mistakes. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { runQuorate } from '../../support/command-line.ts';
import { startQuorate, startRedis } from './import-servers.ts';

const UNUSED = 'redis://127.0.0.1:1';

test.each([
  ['old-redis:6379', 'redis://'],
  ['old-redis', 'redis://'],
  [':secret@old-redis:6379', 'redis://'],
  ['redis://:secret%@old-redis:6379', '%25'],
])('the error for the source %s mentions %s, but no password', async (source, advice) => {
  const { code, err } = await runQuorate(['import', source, '--to', UNUSED]);
  expect(code).not.toBe(0);
  expect(err).toContain(advice);
  expect(err).not.toContain('secret');
});

test('an HTTP port as the target is named in the error', async () => {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { err } = await runQuorate(['import', UNUSED, '--to', `redis://${address}`]);
  server.close();
  expect(err).toContain(address);
  expect(err).not.toContain('executed');
});

test('a missing password is reported with the variable for that server', async () => {
  const [locked, open] = await Promise.all([startRedis('--requirepass', 'secret'), startQuorate()]);
  expect((await runQuorate(['import', locked.address, '--to', open.address])).err).toContain('QUORATE_SOURCE_PASSWORD');
  expect((await runQuorate(['import', open.address, '--to', locked.address])).err).toContain('REDISCLI_AUTH');
});

test('a live import into a target with keys does not suggest --skip-existing', async () => {
  const target = await startQuorate();
  await target.run('SET mine 1');
  const { err } = await runQuorate(['import', UNUSED, '--to', target.address]);
  expect(err).toContain('--replace');
  expect(err).not.toContain('--skip-existing');
});

test('each --key pattern that matches no key gets a warning', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await source.run('SET user:1 ann');
  const patterns = ['user:*', 'u*', 'users:*'];
  const { code, err } = await runQuorate(['import', source.address, '--to', target.address, '--once', '--key', ...patterns]);
  expect([code, patterns.filter((pattern) => err.includes(`"${pattern}"`))]).toEqual([0, ['users:*']]);
});

/** What `quorate import` says about common mistakes. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { runQuorate } from '../../support/command-line.ts';
import { runAll, startImport, startProxy, startQuorate, startRedis } from './import-servers.ts';

/** Makes a target reject sets. */
const WITHOUT_SETS = ['SADD', 'RESTORE'].flatMap((name) => ['--rename-command', name, `${name}-is-gone`]);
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

test('a --database without keys gets a warning', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await source.run('SET user:1 ann');
  const { err } = await runQuorate(['import', source.address, '--to', target.address, '--once', '--database', '0', '7']);
  expect(err.match(/--database \d+/g)).toEqual(['--database 7']);
});

test('a live import names what is missing before the user switches over', async () => {
  const [source, target] = await Promise.all([startRedis(), startRedis(...WITHOUT_SETS)]);
  await runAll(source, 'SET small 1', 'SADD visitors 0');
  const finish = await startImport([source.address, '--to', target.address], { target, key: 'small' });
  const { err } = await finish();
  expect(err).toMatch(/not imported:\n {2}"visitors".*The copy is incomplete/s);
  expect(err).not.toContain('keys are copied');
});

test('an import into a target that is too small warns first, and then says what to do', async () => {
  const [source, target] = await Promise.all([startRedis(), startRedis('--maxmemory', '2mb')]);
  await runAll(source, ...Array.from({ length: 20 }, (_, at) => `SETRANGE key:${at} 1000000 x`));
  const { code, err } = await runQuorate(['import', source.address, '--to', target.address, '--once']);
  expect([code, err]).toEqual([1, expect.stringMatching(/has room for 2\.0 MiB.*The target is full/s)]);
});

test('a key that keeps changing fails the comparison, except in a trial run', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(source);
  await runAll(source, 'SET hits 1', 'SET still 1');
  // The target gets each write, too, so it must differ in another way.
  proxy.onRequest = async (request) => {
    if (!request.includes('PTTL')) return;
    await source.run('INCR hits');
    await target.run('INCRBY hits 1000');
  };
  const words = ['import', proxy.address, '--to', target.address];
  const trial = await runQuorate([...words, '--once', '--verify']);
  expect(trial).toMatchObject({ code: 0, out: expect.stringContaining("Compared 1 keys.\nCouldn't compare 1 keys") });
  const last = await runQuorate([...words, '--verify-only']);
  expect(last).toMatchObject({ code: 1, out: expect.stringContaining('"hits": keeps changing in the source') });
});

test('a trial run reports a key that keeps changing if the target never has it', async () => {
  const [source, target] = await Promise.all([startRedis(), startRedis(...WITHOUT_SETS)]);
  const proxy = await startProxy(source);
  await source.run('SADD visitors 0');
  let visitor = 0;
  proxy.onRequest = async (request) => {
    if (request.includes('PTTL')) await source.run(`SADD visitors ${(visitor += 1)}`);
  };
  const { out } = await runQuorate(['import', proxy.address, '--to', target.address, '--once', '--verify']);
  expect(out).toContain('"visitors": missing in the target');
});

test('an import does not count as an application whose keys span several slots', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await source.run('MSET a 1 b 2 c 3');
  await runQuorate(['import', source.address, '--to', target.address, '--once']);
  expect(await target.run('INFO quorate')).toContain('cross_slot_commands:0\r\n');
  await target.run('MGET a b');
  expect(await target.run('INFO quorate')).toMatch(/commands:1\r\n.*command:mget\r\n.*client:127\.0\.0\.1:\d+/);
});

test('keys that only the target has fail --replace --verify, unless they are allowed', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await Promise.all([source.run('SET a 1'), target.run('MSET a 0 b 0 c 0')]);
  const words = ['import', source.address, '--to', target.address, '--once', '--replace', '--verify'];
  expect(await runQuorate(words)).toMatchObject({ code: 1, out: expect.stringMatching(/"b".*--allow-other-keys/) });
  const { code, out } = await runQuorate([...words, '--allow-other-keys']);
  expect([code, out]).toEqual([0, expect.stringMatching(/ 2 keys .*only in the target/)]);
});

test('the error for a target with keys names one of them, and FLUSHALL', async () => {
  const target = await startQuorate();
  await runAll(target, 'SELECT 3', 'SET mine 1');
  expect((await runQuorate(['import', UNUSED, '--to', target.address])).err).toMatch(/"mine" in database 3.*FLUSHALL/);
});

test('a source that ends with /0 gets a warning, unless --database is given', async () => {
  const words = ['import', `${UNUSED}/0`, '--to', UNUSED];
  expect((await runQuorate(words)).err).toContain('--database 0');
  expect((await runQuorate([...words, '--database', '0'])).err).not.toContain('--database 0');
});

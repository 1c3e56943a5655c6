/** `quorate import` from a running Redis server into our keyspace. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import type { Clock } from '../../../src/base/clock.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { runQuorate } from '../../support/command-line.ts';
import { freePort } from '../../support/redis-server.ts';
import { eventually } from '../../support/system.ts';
import { runAll, startImport, startProxy, startQuorate, startRedis } from './import-servers.ts';

test('writes that arrive through a read replica go to the database that its primary has selected', async () => {
  const [primary, target] = await Promise.all([startRedis(), startQuorate()]);
  const replica = await startRedis('--replicaof', '127.0.0.1', String(primary.port));
  await eventually('the replica is connected', async () => (await replica.run('INFO replication')).includes('link_status:up'));
  await runAll(primary, 'SET first 1', 'SELECT 5', 'SET last 1', 'SELECT 3', 'SET middle 1', 'WAIT 1 0');
  const finish = await startImport([replica.address, '--to', target.address], { target, key: 'first' });
  await runAll(primary, 'SET later 1', 'WAIT 1 0');
  expect(await finish()).toMatchObject({ code: 0 });
  await target.run('SELECT 3');
  expect(await target.run('GET later')).toBe('1');
});

const HOUR_MS = 3_600_000;
/** Shortens the second between two attempts to connect. */
const hurriedClock: Clock = { ...systemClock, schedule: (ms, run) => systemClock.schedule(ms === 1_000 ? 5 : ms, run) };

test('a key whose TTL is renewed survives even if its deadline in the snapshot has passed', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await runAll(source, 'SET ready 1', 'HSET session user ann', 'EXPIRE session 1000', 'SET forever 1 PXAT 9000000000000000');
  const clock: Clock = { ...systemClock, wallMs: () => systemClock.wallMs() + HOUR_MS };
  const finish = await startImport([source.address, '--to', target.address, '--verify'], { target, key: 'ready', clock });
  await runAll(source, 'EXPIRE session 9000', 'SET lock mine EX 9000', 'SET moved 1 EX 9000', 'RENAME moved renamed');
  expect(await finish()).toMatchObject({ code: 0 });
  for (const key of ['session', 'lock', 'renamed', 'forever', 'ready']) {
    expect(await target.run(`PEXPIRETIME ${key}`)).toBe(await source.run(`PEXPIRETIME ${key}`));
  }
  expect(await target.run('DBSIZE')).toBe('5');
});

test('a key whose TTL is renewed stays complete while the import lags behind', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  await source.run('HSET session user ann');
  const finish = await startImport([source.address, '--to', proxy.address], { target, key: 'session' });
  proxy.onRequest = () => eventually('the first deadline passes', async () => (await source.run('EXISTS timer')) === '0');
  await runAll(source, 'MULTI', 'PEXPIRE session 200', 'SET timer 1 PX 250', 'EXPIRE session 9000', 'HSET session cart 3');
  await source.run('EXEC');
  expect(await finish()).toMatchObject({ code: 0 });
  expect(await target.run('HMGET session user cart')).toBe('ann 3');
  expect(await target.run('PEXPIRETIME session')).toBe(await source.run('PEXPIRETIME session'));
  expect(await target.run('KEYS *')).toBe('session');
});

test('an import that ends restores only its own TTLs', async () => {
  const [one, other, target] = await Promise.all([startRedis(), startRedis(), startQuorate()]);
  await Promise.all([one.run('SET one 1 EX 9000'), other.run('SET other 1 EX 9000')]);
  const finishOne = await startImport([one.address, '--to', target.address], { target, key: 'one' });
  const finishOther = await startImport([other.address, '--to', target.address, '--replace'], { target, key: 'other' });
  await finishOne();
  expect(Number(await target.run('TTL one'))).toBeLessThanOrEqual(9000);
  expect(Number(await target.run('TTL other'))).toBeGreaterThan(9000);
  await finishOther();
  expect(Number(await target.run('TTL other'))).toBeLessThanOrEqual(9000);
});

test('an import that fails restores the TTLs', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(source);
  await source.run('SET lock mine EX 9000');
  const finish = await startImport([proxy.address, '--to', target.address], { target, key: 'lock', clock: hurriedClock });
  proxy.stop();
  expect((await finish()).code).not.toBe(0);
  expect(await target.run('PEXPIRETIME lock')).toBe(await source.run('PEXPIRETIME lock'));
  expect(await target.run('KEYS *')).toBe('lock');
});

test('TTLs that an import could not restore are reported until --restore-ttls restores them', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  for (const server of [source, target]) await server.run('SELECT 2');
  await source.run('SET lock mine EX 9000');
  const finish = await startImport([source.address, '--to', proxy.address], { target, key: 'lock', clock: hurriedClock });
  proxy.stop();
  const advice = expect.stringMatching(/error: .*--restore-ttls/s);
  expect(await finish()).toMatchObject({ err: advice });
  const verify = ['import', source.address, '--to', target.address, '--verify-only'];
  expect(await runQuorate(verify)).toMatchObject({ code: 1, err: expect.stringContaining('--restore-ttls') });
  expect(await runQuorate(['import', '--restore-ttls', '--to', target.address])).toMatchObject({ code: 0 });
  expect(await target.run('PEXPIRETIME lock')).toBe(await source.run('PEXPIRETIME lock'));
  expect(await runQuorate(verify)).toMatchObject({ code: 0, err: expect.not.stringContaining('--restore-ttls') });
});

test('a pending message that was trimmed from its stream stays pending', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await runAll(source, 'XADD jobs 1-1 a b', 'XADD jobs 2-2 a b', 'XGROUP CREATE jobs workers 0');
  await runAll(source, 'XREADGROUP GROUP workers ann STREAMS jobs >', 'XTRIM jobs MAXLEN 1');
  expect(await runQuorate(['import', source.address, '--to', target.address, '--once', '--verify'])).toMatchObject({ code: 0 });
  for (const read of ['XPENDING jobs workers', 'XRANGE jobs - +', 'XINFO GROUPS jobs'])
    expect(await target.run(read)).toBe(await source.run(read));
});

test('HyperLogLogs are equal if only their cached counts differ', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await source.run('PFADD visitors ann bob');
  const words = ['import', source.address, '--to', target.address];
  await runQuorate([...words, '--once']);
  await source.run('PFCOUNT visitors');
  expect(await runQuorate([...words, '--verify-only'])).toMatchObject({ code: 0 });
  await source.run('PFADD visitors eve');
  expect(await runQuorate([...words, '--verify-only'])).toMatchObject({ code: 1 });
});

test('a node of a Redis Cluster is imported with a warning, and is not compared with other shards', async () => {
  const cluster = ['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())];
  const [source, target] = await Promise.all([startRedis(...cluster), startQuorate()]);
  await source.run('CLUSTER ADDSLOTSRANGE 0 16383');
  await eventually('the cluster is up', async () => (await source.run('CLUSTER INFO')).includes('cluster_state:ok'));
  await source.run('SET mine 1');
  const finish = await startImport([source.address, '--to', target.address, '--verify'], { target, key: 'mine' });
  await target.run('SET from-another-shard 1');
  expect(await finish()).toMatchObject({ code: 0, err: expect.stringMatching(/warning: .*Redis Cluster/) });
});

test('--database writes to no other database, and reports what other databases change in its own', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await runAll(source, 'SELECT 1', 'MSET leaving 1 staying 1');
  await target.run('SELECT 1');
  const finish = await startImport([source.address, '--to', target.address, '--database', '1'], { target, key: 'staying' });
  await runAll(source, 'MOVE leaving 5', 'COPY staying copy DB 5', 'COPY staying twin');
  await runAll(source, 'SELECT 2', 'MSET arriving 1 passing 1', 'COPY arriving copied DB 1', 'MOVE arriving 1', 'MOVE passing 3');
  await runAll(source, 'FUNCTION FLUSH', 'SWAPDB 2 3', 'FLUSHDB', 'SWAPDB 1 2', 'FLUSHALL');
  const { code, out } = await finish();
  expect([code, out]).toEqual([1, expect.stringContaining('different: 5')]);
  expect(out).toMatch(/"copied" in database 1: COPY.*"arriving" in database 1: MOVE.*FUNCTION.*SWAPDB.*FLUSHALL/s);
  expect([await target.run('EXISTS staying twin'), await target.run('DBSIZE')]).toEqual(['2', '2']);
  await target.run('SELECT 5');
  expect(await target.run('DBSIZE')).toBe('0');
});

test('the comparison continues in the same database after a lost connection', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  await runAll(source, 'SELECT 4', 'MSET a 1 b 2 c 3');
  proxy.onRequest = (request) => {
    if (!request.includes('PTTL')) return;
    proxy.onRequest = () => undefined;
    proxy.disconnect();
  };
  const ran = await runQuorate(['import', source.address, '--to', proxy.address, '--once', '--verify'], { clock: hurriedClock });
  expect(ran).toMatchObject({ code: 0, out: 'Imported 3 keys.\nCompared 3 keys.\n' });
});

test('if the target stays unreachable during the comparison, the import says what is done and what is next', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  await source.run('SET a 1');
  proxy.onRequest = (request) => (request.includes('PTTL') ? proxy.stop() : undefined);
  const ran = await runQuorate(['import', source.address, '--to', proxy.address, '--once', '--verify'], { clock: hurriedClock });
  expect(ran).toMatchObject({ code: 5, out: 'Imported 1 keys.\n', err: expect.stringMatching(/complete.*--verify-only/s) });
  expect(ran.err).toContain(new URL(proxy.address).host);
  expect(await target.run('KEYS *')).toBe('a');
});

test('an import that is ended while an application still writes fails, and restores the TTLs', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  await source.run('SET lock mine EX 9000');
  const finish = await startImport([source.address, '--to', target.address], { target, key: 'lock' });
  await source.run('INCR orders');
  const application = setInterval(() => void source.run('INCR orders'), 50);
  const result = await finish().finally(() => clearInterval(application));
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining('still takes writes') });
  expect(await target.run('PEXPIRETIME lock')).toBe(await source.run('PEXPIRETIME lock'));
});

test('an import fails if an application still writes, also if the target is slow to take writes during the comparison', async () => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  await source.run('SET ready 1');
  const finish = await startImport([source.address, '--to', proxy.address, '--verify'], { target, key: 'ready' });
  let application: NodeJS.Timeout | undefined;
  let isSlow = true;
  proxy.onRequest = async (text) => {
    if (text.includes('SCAN') && !application) {
      application = setInterval(() => void source.run('INCR orders'), 50);
      await sleep(1500);
    } else if (text.includes('orders') && isSlow) {
      isSlow = false;
      await sleep(2500);
    }
  };
  const result = await finish().finally(() => clearInterval(application));
  expect(result).toMatchObject({ code: 1, err: expect.stringContaining('still takes writes') });
});

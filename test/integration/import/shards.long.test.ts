/** `quorate import` into real members with two shards. */
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { Collected, runQuorate } from '../../support/command-line.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { runAll, serverAt, startImport, startProxy, startRedis } from './import-servers.ts';
import type { Server } from './import-servers.ts';

const env = { REDISCLI_AUTH: PASSWORD };
const LIBRARY = '#!lua\tname=answers\nredis.register_function("answer",function()return(42)end)';
let cluster: LocalCluster;
let target: Server;

beforeAll(async () => {
  cluster = await LocalCluster.create({ program: buildProgram(), members: 1, shards: 2 });
  await useShards(cluster, 2);
}, 120_000);
afterAll(() => cluster.stop());
beforeEach(async () => {
  target = await serverAt(cluster.members[0]!.clientPort, PASSWORD);
  await runAll(target, 'FLUSHALL', 'FUNCTION FLUSH');
});

const names = (count: number): readonly string[] => Array.from({ length: count }, (_, number) => `key-${number}`);
const incrementAll = (server: Server, keys: readonly string[]) => Promise.all(keys.map((key) => server.run(`INCR ${key}`)));
const valuesIn = (server: Server, keys: readonly string[]) => Promise.all(keys.map((key) => server.run(`GET ${key}`)));

test('commands, transactions and scripts on several slots give the same data, also while slots move', async () => {
  const [source, keys] = [await startRedis(), names(300)];
  await incrementAll(source, keys);
  await runAll(source, 'RPUSH list a b', 'XADD stream 1-1 a b', 'SET session 1 EX 9000', 'SET ready 1');
  // The other shard has this key, so INFO of the member doesn't list its database.
  await runAll(source, 'SELECT 3', 'SET a 1 EX 9000', 'SELECT 4', 'SET b 1 EX 9000', 'SELECT 0');
  const finish = await startImport([source.address, '--to', target.address, '--verify'], { target, key: 'ready', env });
  await runAll(source, 'MSET a 1 b 2 c 3 a 4', 'MSETNX d 1 e 2', 'DEL b e key-0', 'XGROUP CREATE stream readers 0');
  await runAll(source, 'MULTI', 'INCR a', 'RPUSH list c', 'SET {t}1 x EX 9000', 'RENAME {t}1 {t}2', 'EXEC');
  await runAll(source, 'EVAL redis.call("INCR","c")redis.call("LPOP","list") 0');
  let isMoving = true;
  const moved = useShards(cluster, 1)
    .then(() => useShards(cluster, 2))
    .finally(() => (isMoving = false));
  await eventually('the slots have moved twice', async () => (await incrementAll(source, keys), !isMoving), 120_000);
  await moved;
  expect(await finish()).toMatchObject({ code: 0, err: expect.stringContaining('MSET on keys in different slots') });
  expect(await valuesIn(target, [...keys, 'a', 'b', 'c', 'd', 'e'])).toEqual(
    await valuesIn(source, [...keys, 'a', 'b', 'c', 'd', 'e']),
  );
  for (const command of ['DBSIZE', 'PEXPIRETIME {t}2', 'SELECT 3', 'DBSIZE', 'PEXPIRETIME a', 'SELECT 4', 'PEXPIRETIME b'])
    expect([command, await target.run(command)]).toEqual([command, await source.run(command)]);
}, 180_000);

test('a file is only imported into an empty target, and the comparison finds a difference in any shard', async () => {
  const source = await startRedis('--dir', cluster.folder);
  await runAll(source, 'SET a 1', 'SET b 1', 'SAVE');
  const words = ['import', join(cluster.folder, 'dump.rdb'), '--to', target.address];
  for (const key of ['a', 'b']) {
    await runAll(target, 'FLUSHALL', `SET ${key} other`);
    expect(await runQuorate(words, { env })).toMatchObject({ code: 1, err: expect.stringContaining('already has 1 keys') });
    expect(await runQuorate([...words, '--replace', '--verify'], { env })).toMatchObject({ code: 0 });
    await target.run(`SET ${key} changed`);
    expect(await runQuorate([...words, '--verify-only'], { env })).toMatchObject({ code: 1 });
    expect(await target.run('DBSIZE')).toBe('2');
  }
});

test('FLUSHALL and functions reach all shards, in order with the writes', async () => {
  const source = await startRedis();
  await runAll(source, 'MSET a 1 b 1 ready 1');
  const finish = await startImport([source.address, '--to', target.address, '--verify'], { target, key: 'ready', env });
  await runAll(source, 'MULTI', 'INCR a', 'FLUSHALL', 'INCR a', 'INCR b', 'EXEC', `FUNCTION LOAD ${LIBRARY}`);
  expect(await finish()).toMatchObject({ code: 0 });
  for (const key of ['a', 'b'])
    expect([await target.run(`GET ${key}`), await target.run(`FCALL answer 1 ${key}`)]).toEqual(['1', '42']);
  expect(await target.run('DBSIZE')).toBe('2');
});

test.each([
  ['RENAME a b', 'RENAME on "a" and "b", which are in different slots'],
  ['SWAPDB 0 1', 'SWAPDB in a way that needs all keys in one shard'],
  ['SORT {l}ist BY weight_* STORE {l}sorted', 'SORT in a way'],
])('%s ends the import at once, and the TTLs are restored', async (command, message) => {
  const source = await startRedis();
  await runAll(source, 'SET a 1 EX 9000', 'RPUSH {l}ist 1');
  const deadline = await source.run('PEXPIRETIME a');
  const running = runQuorate(['import', source.address, '--to', target.address], { env });
  await eventually('the key is copied', async () => (await target.run('EXISTS a')) === '1', 30_000);
  await source.run(command);
  expect(await running).toMatchObject({ code: 1, err: expect.stringContaining(message) });
  expect([await target.run('PEXPIRETIME a'), await target.run('DBSIZE')]).toEqual([deadline, '2']);
});

test('each write is applied once if connections break in the middle of a batch', async () => {
  const [source, proxy, keys] = [await startRedis(), await startProxy(target), names(3000)];
  await source.run('SET ready 1');
  const finish = await startImport([source.address, '--to', proxy.address], { target, key: 'ready', env });
  let requests = 0;
  proxy.onRequest = async (request) => {
    if (!request.includes('INCRBY') || (requests += 1) % 3 !== 0 || requests > 12) return;
    setTimeout(proxy.disconnect, 20);
  };
  for (let round = 0; round < 3; round += 1) await incrementAll(source, keys);
  expect(await finish()).toMatchObject({ code: 0, err: expect.stringContaining('retrying') });
  expect([new Set(await valuesIn(target, keys)), await target.run('DBSIZE')]).toEqual([new Set(['3']), '3001']);
}, 120_000);

test('each write is applied once if the other shard is killed during the copy', async () => {
  const source = await startRedis();
  await source.run('EVAL for\tn=1,30000\tdo\tredis.call("RPUSH","list-"..n,n)end 0');
  const stderr = new Collected();
  const running = runQuorate(['import', source.address, '--to', target.address, '--once', '--verify', '2000'], { env, stderr });
  await eventually('the copy has begun', async () => Number(await target.run('DBSIZE')) > 100, 30_000);
  await cluster.kill(cluster.members[1]!);
  // The member holds requests for a while, so the import might not notice a quick restart.
  await eventually('a write has failed', () => stderr.text.includes('retrying'), 60_000);
  await cluster.start(cluster.members[1]!);
  expect(await running).toMatchObject({ code: 0 });
  const lengths = await Promise.all(Array.from({ length: 30_000 }, (_, at) => target.run(`LLEN list-${at + 1}`)));
  expect([new Set(lengths), await target.run('DBSIZE')]).toEqual([new Set(['1']), '30000']);
}, 240_000);

test.each(['the next write', 'the end'])('a transaction that arrives a second time fails the import at %s', async (when) => {
  const [source, proxy] = [await startRedis(), await startProxy(target)];
  await source.run('SET ready 1');
  const finish = await startImport([source.address, '--to', proxy.address], { target, key: 'ready', env });
  let delayed: string | undefined;
  proxy.onRequest = (request) => {
    if (delayed !== undefined || !request.includes('counter')) return;
    delayed = request;
    proxy.disconnect();
  };
  await source.run('INCR counter');
  await eventually('the write is repeated', async () => (await target.run('GET counter')) === '1', 30_000);
  const [, marker, batch] = /INCRBY\r\n\$\d+\r\n(\S+)\r\n\$\d+\r\n(\d+)/.exec(delayed ?? '') ?? [];
  await runAll(target, 'MULTI', 'INCR counter', `INCRBY ${marker} ${batch}`, 'EXEC');
  if (when === 'the next write') await source.run('INCR counter');
  const { code, out, err } = await finish();
  expect([code, out + err]).toEqual([1, expect.stringContaining('applied twice')]);
});

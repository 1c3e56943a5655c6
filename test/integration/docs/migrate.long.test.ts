/** Runs the commands of docs/guides/migrate.md as the page shows them, from a Redis server to three members, and back. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { programFolder, Reading } from '../../docs/reading.ts';
import { Shell } from '../../docs/shell.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { startRedisServer } from '../../support/redis-server.ts';
import { RespClient } from '../../support/resp-client.ts';

const open: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  for (const each of open.splice(0).reverse()) await each.stop();
});

test('the data of a Redis server is imported into a cluster, from the server and its file, and moves back', async () => {
  const program = buildProgram();
  const cluster = await LocalCluster.create({ program });
  open.push(cluster);
  const redis = await startRedisServer(['--requirepass', 'old', '--dir', cluster.folder]);
  open.push(redis);
  const source = await RespClient.connect({ host: '127.0.0.1', port: redis.port, password: 'old' });
  for (let index = 0; index < 2_000; index += 1) await source.ask('SET', `key:${index}`, `value ${index}`, 'EX', '10000');
  await source.ask('RPUSH', 'list', 'a', 'b', 'a');
  await source.ask('HSET', 'hash', 'field', 'value', 'number', '7');
  await source.ask('ZADD', 'sorted', '1.5', 'a', '-inf', 'b');
  await source.ask('XADD', 'stream', '5-1', 'name', 'value');
  await source.ask('XADD', 'stream', '5-2', 'name', 'value');
  await source.ask('XGROUP', 'CREATE', 'stream', 'workers', '0');
  await source.ask('XREADGROUP', 'GROUP', 'workers', 'ann', 'COUNT', '1', 'STREAMS', 'stream', '>');
  await source.ask('SADD', 'set', 'a', 'b');
  await source.ask('SAVE');
  source.close();
  writeFileSync(join(cluster.folder, 'old-redis.password'), 'old');
  writeFileSync(join(cluster.folder, 'orders.password'), PASSWORD);

  const fallback = await startRedisServer();
  open.push(fallback);
  const member = present(cluster.members[0], 'there are three');
  const path = `${programFolder(cluster.folder, program)}:${process.env['PATH'] ?? ''}`;
  const shell = new Shell({
    folder: cluster.folder,
    env: { PATH: path },
    replacements: [
      ['old-redis:6379', `127.0.0.1:${redis.port}`],
      ['old-redis-0:6379', `127.0.0.1:${redis.port}`],
      ['fallback:6379', `127.0.0.1:${fallback.port}`],
      ['orders 6379', `127.0.0.1 ${member.clientPort}`],
      ['orders:6379', `127.0.0.1:${member.clientPort}`],
    ],
  });
  open.push({ stop: () => shell.close() });
  const reading = new Reading('migration');
  await shell.run(reading.next('QUORATE_SOURCE_PASSWORD'));
  expect(await shell.run(reading.next('--once'))).toContain('Imported 2005 keys.\nCompared 2005 keys.');
  const target = await RespClient.connect({ host: '127.0.0.1', port: member.clientPort, password: PASSWORD });
  await target.ask('FLUSHALL');
  target.close();
  // Nobody presses Ctrl-C here.
  shell.call('--verify', '--verify --once');
  expect(await shell.run(reading.next('--verify'))).toContain('Compared 2005 keys.');
  expect(await shell.run(reading.next('--restore-ttls'))).toContain('Restored 0 TTLs.');
  for (const block of reading.rest()) expect(await shell.run(block)).toContain('Compared 2005 keys.');

  const back = new Reading('the way back');
  await shell.run(back.next('REPLICAOF orders'));
  await shell.run(back.next('REPLICAOF NO ONE'));
  const promoted = await RespClient.connect({ host: '127.0.0.1', port: fallback.port });
  await promoted.ask('DEL', 'switchover');
  expect(await promoted.ask('DBSIZE')).toEqual({ type: 'integer', value: 2005 });
  promoted.close();
  expect(await shell.run(back.next('quorate export'))).toContain('contains 2006 keys');
});

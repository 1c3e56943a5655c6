/** `quorate import` from a running Redis server into our keyspace. */
import { expect, test } from '@jest/globals';
import { eventually } from '../../support/system.ts';
import { runAll, startImport, startQuorate, startRedis } from './import-servers.ts';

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

/** Cold keys in another shard, on real members. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { useShards } from '../../support/local-shards.ts';
import { buildProgram } from '../../support/program.ts';
import { describeOutcome, RespClient } from '../../support/resp-client.ts';

test('a cold key of another shard holds up only its own connection, and keeps its order', async () => {
  const program = buildProgram();
  process.env['NODE_OPTIONS'] = `--require ${resolve('test/support/slow-pages.cjs')}`;
  const cluster = await LocalCluster.create({ program, members: 1, shards: 2, limits: { cacheBytesMax: 2 * 1024 * 1024 } });
  try {
    await useShards(cluster, 2);
    const address = { host: '127.0.0.1', port: cluster.members[0]!.clientPort, password: PASSWORD, commandTimeoutMs: 60_000 };
    const [cold, hot] = [await RespClient.connect(address), await RespClient.connect(address)];
    for (let count = 0; count < 300; count += 1) await cold.ask('SET', `{a}${count}`, randomBytes(50_000));
    expect((await cluster.status(cluster.members[1]!))?.keys).toBe(300);
    await hot.ask('SET', '{a}hot', 0);
    await hot.ask('INCR', '{a}hot');
    writeFileSync(`${cluster.members[1]!.folder}.delay`, '1000');
    const waiting = cold.pipeline([
      ['SETRANGE', '{a}7', '25000', 'x'],
      ['INCR', '{a}hot'],
    ]);
    const meanwhile: string[] = [];
    for (let count = 0; count < 10; count += 1) meanwhile.push(describeOutcome(await hot.call('INCR', '{a}hot')));
    expect(meanwhile.map(Number)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
    expect((await waiting).map(describeOutcome)).toEqual(['50000', '12']);
    for (const client of [cold, hot]) client.close();
  } finally {
    await cluster.stop();
  }
}, 180_000);

/**
 * What applications see when the leader changes, with default client settings (`make suite NAME=clients` measures more clients, in all
 * their modes).
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { pythonWithRedis } from '../../support/python-redis.ts';
import { killLeader, measure, transfer } from '../../suites/clients/measure.ts';
import type { ClientProgram } from '../../suites/clients/measure.ts';

let cluster: LocalCluster;
let programs: readonly ClientProgram[];

beforeAll(async () => {
  const modes = ['member', 'plain'] as const;
  programs = [
    { name: 'redis-py', command: [await pythonWithRedis(), 'test/suites/clients/redis-py.py'], modes },
    { name: 'ioredis', command: [process.execPath, 'test/suites/clients/ioredis.mjs'], modes },
    { name: 'node-redis', command: [process.execPath, 'test/suites/clients/node-redis.mjs'], modes },
  ];
  cluster = await LocalCluster.create({ program: buildProgram() });
});
afterAll(() => cluster.stop());

const thrice = (disrupt: (cluster: LocalCluster) => Promise<void>) => async (): Promise<void> => {
  for (let time = 0; time < 3; time += 1) await disrupt(cluster).then(() => sleep(1000));
};

test('S14: a transfer of leadership causes no errors and no duplicates', async () => {
  for (const result of await measure(cluster, programs, thrice(transfer)))
    expect(result).toMatchObject({ errors: {}, lost: 0, stale: 0, doubled: 0 });
});

test('killing leaders loses no acknowledged write, and every read returns the latest one', async () => {
  for (const result of await measure(cluster, programs, thrice(killLeader))) expect(result).toMatchObject({ lost: 0, stale: 0 });
});

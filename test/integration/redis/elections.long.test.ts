/**
 * What applications see when the leader changes, with default client settings (`make suite NAME=clients` measures all six clients of
 * docs/guides/connect.md).
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { pythonWithRedis } from '../../support/python-redis.ts';
import { measure } from '../../suites/clients/measure.ts';
import type { ClientProgram } from '../../suites/clients/measure.ts';

let cluster: LocalCluster;
let programs: readonly ClientProgram[];

beforeAll(async () => {
  programs = [
    { name: 'redis-py', command: [await pythonWithRedis(), 'test/suites/clients/redis-py.py'] },
    { name: 'ioredis', command: [process.execPath, 'test/suites/clients/ioredis.mjs'] },
    { name: 'node-redis', command: [process.execPath, 'test/suites/clients/node-redis.mjs'] },
  ];
  cluster = await LocalCluster.create({ program: buildProgram() });
});
afterAll(() => cluster.stop());

test.each(['member', 'service'] as const)(
  'S14: a transfer of leadership causes no errors and no duplicates (%s)',
  async (address) => {
    for (const result of await measure(cluster, programs, { disruption: 'transfer', address, times: 3 }))
      expect(result).toMatchObject({ errors: {}, lost: 0, stale: 0, doubled: 0 });
  },
);

test('killing leaders loses no acknowledged write, and every read returns the latest one', async () => {
  for (const result of await measure(cluster, programs, { disruption: 'kill', address: 'service', times: 3 }))
    expect(result).toMatchObject({ lost: 0, stale: 0 });
});

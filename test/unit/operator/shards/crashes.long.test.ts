/** The operator is killed at each of its writes while a cluster goes from one shard to three, and then to two. */
import { expect, test } from '@jest/globals';
import type { NodeClient } from '../../../../src/operator/observe/node-client.ts';
import { SLOTS } from '../../../../src/base/slots.ts';
import { CLAIMS, SETS, ShardedModel, SHARDS } from './sharded-model.ts';

/** Each operator makes this many writes. It never learns the outcome of the last one, and nothing that it sends later arrives. */
test.each([1, 2, 3, 5, 8])('1 → 3 → 2 shards succeeds although every operator dies after %i writes', async (writesMax) => {
  const model = new ShardedModel();
  const first = model.run('one');
  model.create({ storage: { retention: { whenScaled: 'Delete' } } });
  await model.untilReconciled();
  await first.stop();

  async function runUntilDeath(isDone: () => boolean): Promise<void> {
    let writes = 0;
    const mortal = async <Value>(call: () => Promise<Value>): Promise<Value> => {
      writes += 1;
      const number = writes;
      const result = number <= writesMax ? await call() : null;
      if (result === null || number === writesMax) throw new Error('killed');
      return result;
    };
    const near = model.nodes.client();
    const nodes: NodeClient = {
      ...near,
      admin: (address, call, options) => {
        const send = (): ReturnType<NodeClient['admin']> => near.admin(address, call, options);
        return call.type === 'bootstrap' || 'shard' in call ? mortal(send) : send();
      },
    };
    const operator = model.run(
      'one',
      (transport) => ({
        watch: (request) => transport.watch(request),
        request: (request) => {
          const isFree = ['get', 'list'].includes(request.verb) || ['leases', 'events'].includes(request.resource.plural);
          return isFree ? transport.request(request) : mortal(() => transport.request(request));
        },
      }),
      { nodes },
    );
    await model.until('its last write', () => writes >= writesMax || isDone());
    await operator.stop();
  }

  for (const shards of [3, 2]) {
    model.change({ shards });
    const isDone = (): boolean => model.status().phase === 'Ready' && model.status().ready === `${shards * 3}/${shards * 3}`;
    for (let operators = 0; operators < 300 && !isDone(); operators += 1) await runUntilDeath(isDone);
    expect(isDone()).toBe(true);
    expect(model.slots().reduce((sum, count) => sum + count)).toBe(SLOTS);
    expect([SHARDS, SETS, CLAIMS].map((path) => model.names(path).length)).toEqual([shards - 1, shards, shards * 3]);
  }
  expect(model.nodes.groups).toHaveLength(3);
  await model.stop();
});

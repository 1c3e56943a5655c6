/** Shards are added, removed, stopped and adopted, and the status follows. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { SLOTS } from '../../../../src/base/slots.ts';
import { field } from '../../../support/model-api.ts';
import { BUDGETS, CLAIMS, ORDERS, SETS, ShardedModel, SHARDS } from './sharded-model.ts';

let model: ShardedModel;
beforeEach(() => {
  model = new ShardedModel();
});
afterEach(() => model.stop());

async function ready(spec: object): Promise<void> {
  model.run('one');
  model.create(spec);
  await model.untilReconciled();
}

function expectEven(shards: number): void {
  const slots = model.slots();
  expect(slots).toHaveLength(shards);
  expect(slots.reduce((sum, count) => sum + count)).toBe(SLOTS);
  for (const count of slots) expect(Math.abs(count * shards - SLOTS)).toBeLessThanOrEqual(SLOTS / 10);
}

describe('spec.shards', () => {
  test('with one shard, the operator makes no call about shards', async () => {
    const kinds = new Set<string>();
    model.run('one', (transport) => ({
      request: (request) => (kinds.add(request.resource.plural), transport.request(request)),
      watch: (request) => (kinds.add(request.resource.plural), transport.watch(request)),
    }));
    model.create({});
    await model.untilReconciled();
    expect(kinds).toContain('statefulsets');
    expect(kinds).not.toContain('storageshards');
    expect(model.nodes.calls.filter((call) => call.startsWith('directory'))).toEqual([]);
    expect(model.status()).not.toHaveProperty('sharding');
  });

  test('1 → 3 → 2 → 1: Ready means that the slots are even, and no running pod restarts', async () => {
    await ready({});
    const first = model.podUids(0);
    model.change({ shards: 3 });
    await model.until('a move is reported', () => model.status().sharding?.moves !== undefined);
    expect(model.status()).toMatchObject({ phase: 'Scaling' });
    expect([model.condition('Ready'), model.condition('QuorumAvailable')]).toEqual(['False Updating', 'True QuorumConfirmed']);
    await model.untilReconciled();
    expectEven(3);
    expect(model.status()).toMatchObject({ ready: '9/9', quorum: '3/3', sharding: { shards: 3, slotsLeft: 0 } });
    expect(model.status(`${SHARDS}/orders-shard-2`)).toMatchObject({ phase: 'Ready', ready: '3/3', slots: model.slots()[2] });
    expect(model.names(BUDGETS)).toEqual(['orders-members', 'orders-shard-1', 'orders-shard-2']);
    const second = model.podUids(1);

    model.change({ shards: 2 });
    await model.untilReconciled();
    expectEven(2);
    expect(model.podUids(1)).toEqual(second);

    model.change({ shards: 1 });
    await model.untilReconciled();
    expectEven(1);
    expect(model.podUids(0)).toEqual(first);
    expect([SHARDS, SETS, BUDGETS].map((path) => model.names(path))).toEqual([[], ['orders-shard-0'], ['orders-members']]);
    expect(model.names(CLAIMS)).toHaveLength(3);
    expect(model.status().ready).toBe('3/3');
    expect(model.status()).not.toHaveProperty('sharding');
    expect(model.eventReasons()).toEqual(expect.arrayContaining(['AddShard', 'MoveSlots', 'RemoveShard']));
  });

  test('adding a shard never makes the cluster look unavailable or degraded', async () => {
    await ready({});
    const seen = new Set<string>();
    const stop = model.api.store.onChange(() =>
      seen.add(`${model.condition('QuorumAvailable')}, ${model.condition('Degraded')}`),
    );
    model.change({ shards: 2 });
    await model.untilReconciled();
    model.change({ shards: 1 });
    await model.untilReconciled();
    stop();
    expect([...seen]).toEqual(['True QuorumConfirmed, False AsExpected']);
  });

  test.each([
    ['Retain', 9],
    ['Delete', 6],
  ])('S25: a shard that is added again has a new ID and new volumes (whenScaled: %s)', async (whenScaled, volumes) => {
    await ready({ shards: 2, storage: { retention: { whenScaled } } });
    const identity = () => [
      model.status(`${SHARDS}/orders-shard-1`).clusterId,
      model.get(`${CLAIMS}/data-orders-shard-1-0`).metadata.uid,
    ];
    const before = identity();
    model.change({ shards: 1 });
    await model.until('its removal has begun', () => !model.names(SETS).includes('orders-shard-1'));
    model.change({ shards: 2 });
    await model.untilReconciled();
    expectEven(2);
    for (const value of identity()) expect(before).not.toContain(value);
    expect(model.names('/api/v1/persistentvolumes')).toHaveLength(volumes);
  });

  test('a shard whose keys fit nowhere is kept, and a gate says so', async () => {
    await ready({ shards: 2 });
    model.nodes.slots.bytesPerSlot = 1;
    model.change({ shards: 1 });
    await model.until('the gate', () => model.gates().includes('ShardRoom'));
    await model.clock.advance(30_000);
    expect([model.condition('Ready'), model.condition('Stalled')]).toEqual(['False Updating', 'True Blocked']);
    expectEven(2);
  });

  test('a move that keeps failing is reported with its problem, and is cancelled when its target is removed', async () => {
    await ready({});
    model.nodes.slots.problem = 'connection refused';
    model.change({ shards: 2 });
    await model.until('the problem', () => model.status().sharding?.moves?.[0]?.problem === 'connection refused');
    expect(model.status().blockedBy).toMatchObject([
      { gate: 'SlotMove', message: expect.stringContaining('connection refused') },
    ]);
    model.change({ shards: 1 });
    await model.untilReconciled();
    expectEven(1);
    expect(model.eventReasons()).toContain('CancelMove');
  });

  test('an idle cluster with several shards causes no writes', async () => {
    await ready({ shards: 3 });
    await model.clock.advance(100_000);
    const changes: string[] = [];
    const stop = model.api.store.onChange(({ collection }) => changes.push(collection));
    await model.clock.advance(60_000);
    stop();
    expect(changes.filter((collection) => collection.includes('/shop/') || collection.includes('quorate.io'))).toEqual([]);
  });
});

describe('S20: the status covers all shards', () => {
  test('a shard without a quorum makes the cluster unavailable, and is named with its slots', async () => {
    await ready({ shards: 2 });
    const halt = { reason: 'PoisonEntry', message: 'index 7', needsReplacement: false } as const;
    for (const name of ['orders-shard-1-0', 'orders-shard-1-1']) model.node(name).halt = halt;
    await model.until('Unavailable', () => model.status().phase === 'Unavailable');
    const { conditions, blockedBy, ready: members, quorum } = model.status();
    expect(conditions?.find(({ type }) => type === 'QuorumAvailable')?.message).toMatch(/^Shard 1: /);
    expect(blockedBy?.find(({ gate }) => gate === 'SlotOwner')).toMatchObject({ unblock: 'Waiting for a leader in shard 1.' });
    expect(blockedBy?.find(({ gate }) => gate === 'ConfirmedLeader')?.unblock).toContain('recover orders --shard 1');
    expect([members, quorum]).toEqual([expect.stringMatching(/^[34]\/6$/), undefined]);
  });

  test('S25: while slots have no owner, the cluster is not Ready and no shard is removed', async () => {
    await ready({ shards: 2 });
    for (const shard of model.nodes.slots.shards.values()) if (shard.number === 1) shard.owned = [];
    model.change({ shards: 1 });
    await model.clock.advance(60_000);
    expect([model.condition('Ready'), model.status().phase]).toEqual(['False SlotsUnclaimed', 'Unavailable']);
    expect(model.names(SETS)).toHaveLength(2);
  });

  test('S25: slots without an owner go to shard 0 on request, and the request does not apply to the next loss', async () => {
    await ready({ shards: 2 });
    const loseSlots = async (disruptionsMax: number): Promise<string | undefined> => {
      for (const shard of model.nodes.slots.shards.values()) if (shard.number === 1) shard.owned = [];
      // A change of the spec makes the operator observe all shards at once.
      model.change({ disruptionsMax });
      await model.clock.advance(60_000);
      expect(model.condition('Ready')).toBe('False SlotsUnclaimed');
      return /quorate.io\/assign-slots=(\w+)/.exec(
        model.status().blockedBy?.find(({ gate }) => gate === 'SlotOwner')?.unblock ?? '',
      )?.[1];
    };
    const incident = await loseSlots(2);
    model.merge(ORDERS, { metadata: { annotations: { 'quorate.io/assign-slots': incident ?? '' } }, spec: { paused: true } });
    await model.until('it is armed', () => model.status().confirmations?.[0]?.state === 'Armed');
    model.change({ paused: false });
    await model.untilReconciled();
    expect(model.status().confirmations).toBeUndefined();
    expectEven(2);
    expect(model.eventReasons()).toContain('AssignSlots');
    expect(await loseSlots(3)).not.toBe(incident);
  });

  test('commands across slots cause a warning and an event while there is still one shard', async () => {
    await ready({});
    expect(model.status().crossSlotWarning).toBeUndefined();
    model.node('orders-shard-0-1').crossSlotCommands = 2;
    await model.until('the warning', () => model.status().crossSlotWarning?.includes('CROSSSLOT') === true);
    await model.until('the event', () => model.eventReasons().includes('CrossSlotCommands'));
    model.node('orders-shard-0-1').crossSlotCommands = 0;
    await model.until('no warning', () => model.status().crossSlotWarning === undefined);
  });
});

describe('the data of all shards survives', () => {
  test('hibernation', async () => {
    await ready({ shards: 2 });
    model.change({ hibernate: true });
    await model.until('stopped', () => model.podNames().length === 0 && model.condition('Ready') === 'undefined undefined');
    expect([model.status().phase, model.condition('Reconciling')]).toEqual(['Hibernated', 'False Reconciled']);
    model.change({ hibernate: false });
    await model.untilReconciled();
    expectEven(2);
    expect(model.nodes.groups).toHaveLength(2);
  });

  test('S6: the deletion of a StorageShard', async () => {
    await ready({ shards: 2 });
    const [{ clusterId }, pods] = [model.status(`${SHARDS}/orders-shard-1`), model.podUids(1)];
    model.call('DELETE', `${SHARDS}/orders-shard-1`);
    await model.until('it is back', () => model.exists(`${SHARDS}/orders-shard-1`));
    await model.until('its status is back', () => model.status(`${SHARDS}/orders-shard-1`).phase === 'Ready');
    expect([model.status(`${SHARDS}/orders-shard-1`).clusterId, model.podUids(1)]).toEqual([clusterId, pods]);
  });

  test('S5: deletion and adoption, even if the new spec has fewer shards', async () => {
    await ready({ shards: 3 });
    const { clusterId } = model.status();
    model.call('DELETE', ORDERS);
    await model.until('everything is gone', () => model.podNames().length + model.names(SHARDS).length === 0);
    model.create({ adoptClusterId: clusterId });
    await model.untilReconciled();
    expectEven(1);
    expect(model.nodes.groups).toHaveLength(3);
  });

  test('S9: the deletion of a claim in a further shard', async () => {
    await ready({ shards: 2 });
    const claim = `${CLAIMS}/data-orders-shard-1-2`;
    const volume = field(model.get(claim), 'spec.volumeName');
    model.call('DELETE', claim);
    await model.until('a new volume', () => model.exists(claim) && field(model.get(claim), 'spec.volumeName') !== volume);
    await model.untilReconciled();
    expect(model.nodes.groups.map(({ removed }) => removed.length)).toEqual([0, 1]);
  });
});

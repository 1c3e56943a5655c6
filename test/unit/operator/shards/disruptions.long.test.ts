/** Changes that disrupt members reach one shard after the other, and repairs don't wait for them. */
import { afterEach, describe, expect, test } from '@jest/globals';
import { field } from '../../../support/model-api.ts';
import { shardInName } from '../../../support/operator-shards.ts';
import { CLAIMS, ORDERS, PODS, ShardedModel } from './sharded-model.ts';

let model: ShardedModel;
afterEach(() => model.stop());

async function ready(spec: object, machines?: number) {
  model = new ShardedModel(machines);
  const operator = model.run('one');
  model.create(spec);
  await model.untilReconciled();
  return operator;
}

/** Returns a function for the highest number of things that happened at once: shards that lack a healthy member, and moves. */
function watchDisruptions(shards: number): () => number {
  let most = 0;
  model.api.store.onChange(() => {
    const pods = model.get(PODS).items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const healthy = [...model.nodes.running.values()]
      .filter((node) => model.nodes.isReady(node) && pods.some(({ metadata }) => metadata.name === node.name))
      .map(({ name }) => shardInName(name));
    const lacking = Array.from({ length: shards }, (_, shard) => healthy.filter((each) => each === shard).length < 3);
    const moving = [...model.nodes.slots.shards.values()].map(({ outgoing }) => outgoing !== null);
    most = Math.max(most, [...lacking, ...moving].filter(Boolean).length);
  });
  return () => most;
}

function imagesOf(shard: number): readonly string[] {
  const versions = [...model.nodes.running.values()]
    .filter(({ name }) => shardInName(name) === shard)
    .map(({ version }) => version);
  return [...new Set(versions)];
}

describe('spec.disruptionsMax', () => {
  test.each([1, 2])('an update disrupts %i of three shards at a time', async (disruptionsMax) => {
    await ready({ shards: 3, disruptionsMax });
    const most = watchDisruptions(3);
    model.change({ version: '0.1.1' });
    await model.until(
      'a shard waits',
      () => model.gates().includes('ShardTurn') && model.status().sharding?.disrupted !== undefined,
    );
    await model.untilReconciled();
    expect([0, 1, 2].flatMap(imagesOf)).toEqual(['0.1.1', '0.1.1', '0.1.1']);
    expect(most()).toBe(disruptionsMax);
  });

  test('it holds although the operator is replaced again and again', async () => {
    let operator = await ready({ shards: 3 });
    const most = watchDisruptions(3);
    model.change({ version: '0.1.1' });
    for (let restarts = 0; restarts < 100 && model.status().version !== '0.1.1'; restarts += 1) {
      await operator.stop();
      operator = model.run('one');
      await model.clock.advance(2_500);
    }
    await model.untilReconciled();
    expect([model.status().version, most()]).toEqual(['0.1.1', 1]);
  });

  test('an update and the moves to a new shard take turns', async () => {
    await ready({ shards: 2 });
    const most = watchDisruptions(2);
    model.change({ shards: 3, version: '0.1.1' });
    await model.untilReconciled();
    expect([model.status().version, model.slots().length, most()]).toEqual(['0.1.1', 3, 1]);
  });

  test('requested replacements in two shards take turns', async () => {
    await ready({ shards: 2 });
    const most = watchDisruptions(2);
    model.merge(ORDERS, { metadata: { annotations: { 'quorate.io/replace': 'orders-shard-0-2,orders-shard-1-2' } } });
    await model.until('both are replaced', () => model.nodes.groups.every(({ removed }) => removed.length === 1));
    await model.untilReconciled();
    expect([model.gates(), most()]).toEqual([[], 1]);
  });

  test('scaling in and a switch of the protocol reach every shard', async () => {
    await ready({ shards: 2, replicas: 5 });
    model.change({ replicas: 3, replication: { protocol: 'MultiPaxos' } });
    await model.untilReconciled();
    expect(model.nodes.groups.map(({ members, protocol }) => `${members.length} ${protocol}`)).toEqual([
      '3 MultiPaxos',
      '3 MultiPaxos',
    ]);
  });

  test('a shard that is stuck in its turn holds back the updates of the others, but not their repairs', async () => {
    await ready({ shards: 2 });
    const untouched = model.podUids(1).slice(0, 2);
    model.change({ version: '0.1.1' });
    await model.until('shard 0 has its turn', () => model.status().sharding?.disrupted?.[0] === 0);
    for (const name of ['orders-shard-0-0', 'orders-shard-0-1']) model.node(name).silent = true;
    const volume = field(model.get(`${CLAIMS}/data-orders-shard-1-2`), 'spec.volumeName');
    model.call('DELETE', `${CLAIMS}/data-orders-shard-1-2`);
    const group = model.nodes.groups[1];
    await model.until('repaired', () => group?.removed.length === 1 && model.nodes.votersUp(group).length === 3);
    await model.clock.advance(20_000);
    expect(field(model.get(`${CLAIMS}/data-orders-shard-1-2`), 'spec.volumeName')).not.toBe(volume);
    expect(model.podUids(1).slice(0, 2)).toEqual(untouched);
    expect(model.status().sharding?.disrupted).toEqual([0]);
  });
});

describe('updates', () => {
  test('an image that is rolled back in the first shard reaches no other', async () => {
    await ready({ shards: 2 });
    const untouched = model.podUids(1);
    model.change({ version: '9.9.9' });
    await model.until('rolled back', () => model.condition('Updated') === 'False RolledBack' && model.status().ready === '6/6');
    await model.clock.advance(60_000);
    expect(model.podUids(1)).toEqual(untouched);
    expect(model.condition('Stalled')).toBe('True Blocked');
    model.change({ version: '0.1.1' });
    await model.untilReconciled();
    expect([0, 1].flatMap(imagesOf)).toEqual(['0.1.1', '0.1.1']);
  });

  test('pods that are lost while their shard waits for its turn come back with the previous template', async () => {
    await ready({ shards: 2, update: { canary: { deadlineSeconds: 600 } } });
    model.change({ version: '9.9.9' });
    await model.clock.advance(20_000);
    expect(model.status().sharding?.disrupted).toEqual([0]);
    for (const ordinal of [1, 2]) model.call('DELETE', `${PODS}/orders-shard-1-${ordinal}`);
    await model.clock.advance(40_000);
    expect([model.status().ready, imagesOf(1)]).toEqual(['5/6', ['0.1.0']]);
  });

  test('S16: no shard raises its feature level before all shards run the new version', async () => {
    await ready({ shards: 2 });
    model.change({ version: '0.2.0', update: { featureLevel: { soakSeconds: 0 } } });
    await model.until('a raised level', () => model.nodes.groups.some(({ featureLevel }) => featureLevel === 6));
    expect([0, 1].flatMap(imagesOf)).toEqual(['0.2.0', '0.2.0']);
    await model.until('all are raised', () => model.nodes.groups.every(({ featureLevel }) => featureLevel === 6));
  });

  test('S24: a TLS change waits for a member of another shard', async () => {
    await ready({ shards: 2, tls: { members: 'Disabled' } });
    const member = model.node('orders-shard-1-1');
    member.silent = true;
    model.change({ tls: { members: 'Require' } });
    await model.clock.advance(60_000);
    expect(model.status().blockedBy?.find(({ gate }) => gate === 'TlsRollout')?.message).toContain('orders-shard-1-1');
    expect(model.status().tls?.members).toBe('Disabled');
    member.silent = false;
    await model.until('the change is complete', () => model.status().tls?.members === 'Require');
  });

  test('a new user is pending until the members of all shards have it', async () => {
    await ready({ shards: 2 });
    model.change({ users: [{ name: 'app', rules: '+get ~*' }] });
    const pending = () => model.status().users?.find(({ name }) => name === 'app')?.message;
    await model.until('the user is pending', () => pending()?.includes('orders-shard-1-2') === true);
  });
});

describe('placement', () => {
  const machineOf = (pod: string | undefined): string => String(field(model.get(`${PODS}/${pod}`), 'spec.nodeName'));

  test('the members of a shard run on different machines, and all machines get their share', async () => {
    await ready({ shards: 2 }, 6);
    expect(new Set(model.podNames().map(machineOf)).size).toBe(6);
  });

  test('leaders on one machine are spread, with no more transfers than needed', async () => {
    await ready({ shards: 3 }, 3);
    const crowded = machineOf('orders-shard-0-0');
    for (const group of model.nodes.groups)
      group.leader = group.members.find(({ name }) => machineOf(name) === crowded)?.id ?? null;
    await model.clock.advance(300_000);
    const leaders = model.nodes.groups.map(({ members, leader }) => members.find(({ id }) => id === leader)?.name);
    expect(new Set(leaders.map(machineOf)).size).toBe(3);
    expect(model.nodes.calls.filter((call) => call.startsWith('transfer'))).toHaveLength(2);
  });
});

test('no shard is added with a template that fails its trial', async () => {
  await ready({ replicas: 3, update: { canary: { steadySeconds: 2, deadlineSeconds: 30 } } });
  model.change({ shards: 2, version: '9.9.9' });
  await model.until('the rollback', () => model.eventReasons().includes('RolledBack'));
  await model.clock.advance(15_000);
  expect(model.podNames()).toHaveLength(3);
  model.change({ version: '0.2.0' });
  await model.untilReconciled();
  expect(model.podNames()).toHaveLength(6);
});

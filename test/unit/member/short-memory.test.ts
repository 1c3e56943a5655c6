/** Rule S17: what members do when their memory budget is short, although the data is below its limit. */
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import type { MemoryBudget } from '../../../src/base/memory/budget.ts';
import { NodeGroup } from '../../support/node-group.ts';
import type { GroupMember } from '../../support/node-group.ts';

const memoryOf = (member: GroupMember): MemoryBudget => present(member.node, 'it runs').memory;

test('S17: writes are slowed while a snapshot overdraws the budget, and only then', async () => {
  let snapshotWait = Promise.resolve();
  const hop = ({ path }: { readonly path: string }) => (path.includes('snapshots/') ? snapshotWait : Promise.resolve());
  const group = await NodeGroup.create(1, {}, () => ({ hop }));
  const leader = present(group.leader(), 'a leader');
  const memory = memoryOf(leader);
  const isSlow = async (): Promise<boolean> => {
    await group.time.advance(200);
    const startMs = group.time.monotonicMs();
    for (let number = 0; number < 20; number += 1) expect(await group.run(leader, 'SET', 'key', 'v'.repeat(100_000))).toBe('OK');
    return group.time.monotonicMs() - startMs > 1500;
  };
  memory.set('copies', memory.capacityBytes - memory.marginBytes / 2);
  expect(await isSlow()).toBe(false);
  let resume = (): void => undefined;
  snapshotWait = new Promise((resolve) => (resume = resolve));
  const snapshot = group.servingOf(leader).takeSnapshot();
  expect(await isSlow()).toBe(true);
  memory.set('copies', 2 * memory.capacityBytes);
  await group.time.advance(200);
  const outcome = group.begin(leader, 'SET', 'key', 'v');
  await group.time.advance(5000);
  expect(outcome()).toBeNull();
  memory.set('copies', 0);
  expect(await isSlow()).toBe(false);
  resume();
  await snapshot;
});

test.each(['Raft', 'MultiPaxos', 'PrimaryReplica', 'ThreePhaseCommit'] as const)(
  'S17: a member without room for a second state closes its data to load a snapshot: %s',
  async (protocol) => {
    const group = await NodeGroup.create(3, { trailingEntries: 0, logMemoryBytesMax: 1000 }, undefined, protocol);
    const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
    Object.defineProperty(memoryOf(follower), 'capacityBytes', { value: memoryOf(follower).poolBytes / 2 });
    group.isolate(follower);
    await group.time.advance(5000);
    for (let number = 0; number < 30; number += 1) await group.run(leader, 'SET', `key${number}`, 'v'.repeat(500));
    await group.servingOf(leader).takeSnapshot();
    await group.run(leader, 'SET', 'last', 'v');
    group.heal();
    await group.until('it has all keys', () => follower.node?.serving?.replica.state.keys === 31);
    expect(follower.logged.filter((event) => event === 'snapshot-reloading')).toHaveLength(1);
    expect(follower.fatal).toEqual([]);
  },
);

/** Rule S17: whichever operation finds no space, the process continues, and acknowledges only what is durable (rule S10). */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import type { Operation, OperationKind } from '../../../support/simulated-disk.ts';

const VALUE = 'v'.repeat(20_000);
const KINDS: readonly OperationKind[] = ['create', 'write', 'datasync', 'rename', 'remove', 'syncFolder'];
const PLACES = ['current/wal', 'current/pages', 'current/snapshots'];

/** A group whose disks fail while `fails` says so. */
async function withFaults(size: number, code = 'EDQUOT') {
  const faults = { fails: (_operation: Operation, _position: number): boolean => false, count: 0 };
  const optionsAt = (position: number) => ({
    fault: (operation: Operation) => {
      if (operation.number === 0 || !faults.fails(operation, position)) return null;
      faults.count += 1;
      return code;
    },
  });
  return { group: await NodeGroup.create(size, { keptLogBytesMax: 0 }, optionsAt), faults, optionsAt };
}

/** Writes across segments and checkpoints. Returns the keys that were acknowledged. */
async function work(group: NodeGroup, member: GroupMember, prefix: string): Promise<string[]> {
  const outcomes = new Map<string, ReturnType<NodeGroup['begin']>>();
  for (let number = 0; number < 8; number += 1) {
    outcomes.set(`${prefix}${number}`, group.begin(member, 'SET', `${prefix}${number}`, VALUE));
    if (number % 4 === 3) void member.node?.serving?.takeSnapshot();
    await group.time.advance(400);
  }
  return [...outcomes].filter(([, outcome]) => textOf(outcome()) === 'OK').map(([key]) => key);
}

async function untilWritable(group: NodeGroup, member: GroupMember): Promise<void> {
  await group.until('it is ready', () => member.node?.readiness().ready === true && group.leader() !== null);
  await group.time.advance(2000);
  expect(await group.run(member, 'SET', 'last', VALUE)).toBe('OK');
}

async function expectAfterPowerLoss(group: NodeGroup, member: GroupMember, keys: readonly string[]): Promise<void> {
  const disk = member.disk.afterCrash(new SeededRandom(1), 'lose-all');
  await group.kill(member);
  member.disk = disk;
  await group.start(member);
  await untilWritable(group, member);
  for (const key of keys) expect([key, await group.run(member, 'STRLEN', key)]).toEqual([key, String(VALUE.length)]);
  expect(member.fatal).toEqual([]);
}

const cases = KINDS.flatMap((kind) => PLACES.map((place) => [kind, place] as const)).filter(
  ([kind, place]) => place !== 'current/pages' || kind === 'write' || kind === 'datasync',
);

test.each(cases)('S17: a member outlasts a time in which each %s in %s fails', async (kind, place) => {
  const { group, faults } = await withFaults(1);
  const member = present(group.members[0], 'a member');
  const before = await work(group, member, 'before');
  expect(before).toHaveLength(8);
  faults.fails = (operation) => operation.kind === kind && operation.path.startsWith(place);
  const during = await work(group, member, 'during');
  expect(faults.count).toBeGreaterThan(0);
  faults.fails = () => false;
  await untilWritable(group, member);
  await expectAfterPowerLoss(group, member, [...before, ...during, 'last']);
});

test('S10: whichever single operation finds no space, all that was acknowledged survives a power loss', async () => {
  for (let failing = 1, hasFailed = true; hasFailed; failing += 1) {
    const { group, faults } = await withFaults(1, 'ENOSPC');
    const member = present(group.members[0], 'a member');
    const first = member.disk.operations;
    faults.fails = ({ number }) => number === first + failing;
    const keys = await work(group, member, 'key');
    hasFailed = faults.count > 0;
    expect(hasFailed || failing > 50).toBe(true);
    await expectAfterPowerLoss(group, member, keys);
  }
});

test.each(['create', 'write', 'datasync', 'rename'])('S17: a start waits while each %s fails, and says why', async (kind) => {
  const { group, faults, optionsAt } = await withFaults(1);
  const member = present(group.members[0], 'a member');
  const keys = await work(group, member, 'key');
  await group.kill(member);
  member.disk = member.disk.fork(optionsAt(0));
  faults.fails = (operation) => operation.kind === kind;
  const started = group.start(member);
  await group.until('it has tried again', () => faults.count > 8);
  expect(member.node?.stopReason).toEqual(expect.any(String));
  expect(member.node?.readiness().ready).toBe(false);
  faults.fails = () => false;
  await untilWritable(group, member);
  await started;
  expect(member.node?.stopReason).toBeNull();
  await expectAfterPowerLoss(group, member, keys);
});

test('S17: a member whose log waits for space stops without an error', async () => {
  const { group, faults } = await withFaults(1);
  const member = present(group.members[0], 'a member');
  faults.fails = ({ kind }) => kind === 'write';
  expect(await work(group, member, 'key')).toEqual([]);
  await group.stop(member);
  expect(member.fatal).toEqual([]);
});

test('S5: a member that cannot record a higher generation halts at once, and records it later', async () => {
  const { group, faults } = await withFaults(1);
  const node = present(group.members[0]?.node, 'it runs');
  const { clusterId, generation } = present(node.dataFolder.identity.membership, 'it is a member');
  faults.fails = ({ path }) => path.startsWith('current/identity');
  const joined = node.join({ clusterId, generation: { ...generation, number: generation.number + 1 }, leader: null });
  await group.until('it has tried again', () => faults.count > 2);
  expect(node).toMatchObject({ halt: { reason: 'HigherGeneration' }, serving: null });
  faults.fails = () => false;
  await group.until('that is durable', () => node.dataFolder.identity.fenced !== null);
  expect((await joined).ok).toBe(false);
  expect(group.members[0]?.fatal).toEqual([]);
});

test('S3: a removed member without space for a new identity gets one later', async () => {
  const { group, faults } = await withFaults(3);
  const follower = present(group.followers()[0], 'a follower');
  const { replica, admin } = group.servingOf(present(group.leader(), 'a leader'));
  const id = group.idOf(follower);
  faults.fails = ({ kind }) => kind === 'makeFolder';
  void admin.changeConfiguration({ type: 'remove', id }, replica.status.configuration.index);
  await group.until('it has tried again', () => faults.count > 1, 60_000);
  faults.fails = () => false;
  await group.until('it has a new ID', () => group.idOf(follower) !== id, 60_000);
  expect(follower.fatal).toEqual([]);
});

/** The lowest rate that any member needs wins, and the status says why (rule S17). */
import { expect, test } from '@jest/globals';
import type { WriteLimit } from '../../../../src/api/node-status.ts';
import { present } from '../../../../src/base/assert.ts';
import { describeNode } from '../../../../src/member/status/describe.ts';
import { SHOWN_MS } from '../../../../src/member/writes/write-rate.ts';
import { decodeFrame, encodeFrame } from '../../../../src/replication/peers/frame.ts';
import type { MemoryFrame } from '../../../../src/replication/peers/frame.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const MIB = 2 ** 20;

async function start() {
  const group = await NodeGroup.create(3);
  const [leader, follower] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  /** Replaces what one source of a member needs. */
  const need = async (member: GroupMember, reason: 'memory' | 'cooling', bytesPerSecond: number | null): Promise<void> => {
    const { memory, cooler } = group.servingOf(member);
    const limit: WriteLimit | null = bytesPerSecond === null ? null : { member: group.idOf(member), bytesPerSecond, reason };
    const property = { get: () => limit, set: () => undefined, configurable: true };
    Object.defineProperty(reason === 'memory' ? memory : cooler, 'writeLimit', property);
    await group.time.advance(200);
  };
  const shown = (): unknown[] =>
    group.members.map(({ node }) => describeNode(present(node, 'it runs'), false).replication?.writeLimit);
  return { group, leader, follower, need, shown, rate: group.servingOf(leader).writeRate };
}

test('every member shows the lowest rate, its reason and the member that needs it', async () => {
  const { group, leader, follower, need, shown, rate } = await start();
  await need(leader, 'memory', 4 * MIB);
  await need(follower, 'cooling', MIB);
  const cooling = { member: group.idOf(follower), bytesPerSecond: MIB, reason: 'cooling' };
  expect(shown()).toEqual([cooling, cooling, cooling]);
  expect([rate.bytesPerSecond, leader.node?.memory.claims.bytesPerSecondMax]).toEqual([MIB, MIB]);
  await need(follower, 'cooling', null);
  expect(rate.shown).toEqual({ member: group.idOf(leader), bytesPerSecond: 4 * MIB, reason: 'memory' });
});

test('a limit ends at once, and leaves the status later, so that bursts are logged once', async () => {
  const { group, leader, follower, need, shown, rate } = await start();
  for (const bytesPerSecond of [MIB, null, MIB, null]) await need(follower, 'cooling', bytesPerSecond);
  expect([rate.bytesPerSecond, rate.shown?.reason]).toEqual([Infinity, 'cooling']);
  await group.time.advance(SHOWN_MS);
  expect(shown()).toEqual([null, null, null]);
  expect(leader.logged.filter((event) => event.startsWith('writes-'))).toEqual(['writes-slowed', 'writes-unlimited']);
});

test('cooling is no shortage of memory, but a limit without a reason may be one', async () => {
  const { group, follower, need, rate } = await start();
  await need(follower, 'cooling', MIB);
  expect(rate.isShortOfMemory).toBe(false);
  group.passes = ({ frame }) => frame.type !== 'memory';
  rate.onReport(group.idOf(follower), { type: 'memory', spareBytes: 0, writeBytesPerSecondMax: MIB });
  await group.time.advance(200);
  expect(rate.isShortOfMemory).toBe(true);
  await group.time.advance(3000);
  expect([rate.bytesPerSecond, rate.isShortOfMemory]).toEqual([Infinity, false]);
});

test('a member that only supports feature level 5 gets the rate without its cause', async () => {
  const { group, leader, follower, need } = await start();
  const supported = { supportedLevels: (id: string) => ({ min: 1, max: id === group.idOf(leader) ? 5 : 6 }) };
  Object.assign(group.servingOf(follower).replica.network, supported);
  const sent = new Map<boolean, MemoryFrame>();
  group.passes = ({ from, to, frame }) => {
    if (from === follower.name && frame.type === 'memory') sent.set(to === leader.name, frame);
    return true;
  };
  await need(follower, 'cooling', MIB);
  const [older, newer] = [true, false].map((isOlder) => encodeFrame(present(sent.get(isOlder), 'a report'), 5, 0));
  expect(older).toHaveLength(14 + 3 * 8);
  const cause = { member: group.idOf(follower), reason: 'cooling' };
  expect(decodeFrame(present(newer, 'a frame').subarray(4)).frame).toMatchObject({ writeBytesPerSecondMax: MIB, cause });
});

/**
 * Rule S12, with complete nodes: if a member's volume was reset to an older state, a peer with newer information tells the
 * member, which halts.
 */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('S12: a member on an older copy of its volume halts permanently, and asks to be replaced', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const follower = present(group.followers()[0], 'a follower');
  expect(await group.run(leader, 'SET', 'key', 'before')).toBe('OK');
  await group.stop(follower);
  const copy = follower.disk.fork();
  await group.start(follower);
  for (let value = 0; value < 10; value += 1) expect(await group.run(leader, 'SET', 'key', String(value))).toBe('OK');
  const { lastIndex } = group.servingOf(leader).replica.status;
  await group.until('the follower has it all', () => group.servingOf(follower).replica.appliedIndex === lastIndex);
  await group.time.advance(1000);
  await group.stop(follower);
  follower.disk = copy;
  await group.start(follower);
  await group.until('the member has halted', () => (follower.node?.halt ?? null) !== null);
  expect(follower.node?.halt).toMatchObject({ reason: 'OutdatedVolume', needsReplacement: true });
  await group.kill(follower);
  await group.start(follower);
  expect(follower.node?.halt).toMatchObject({ reason: 'OutdatedVolume' });
  expect(await group.run(leader, 'GET', 'key')).toBe('9');
});

test("S12: followers recognize an older copy of a former leader's volume by its term", async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const { term } = group.servingOf(leader).replica.status;
  await group.stop(leader);
  const copy = leader.disk.fork();
  await group.start(leader);
  // Isolate each other leader until the original one leads again.
  for (let other = group.leader(); other !== leader; other = group.leader()) {
    if (other && group.servingOf(leader).replica.status.leader) group.isolate(other);
    await group.until('another one leads', () => group.leader() !== other);
    group.heal();
  }
  expect(group.servingOf(leader).replica.status.term).toBeGreaterThan(term);
  expect(await group.run(leader, 'SET', 'key', 'late')).toBe('OK');
  await group.stop(leader);
  leader.disk = copy;
  await group.start(leader);
  await group.until('the member has halted', () => (leader.node?.halt ?? null) !== null);
  expect(leader.node?.halt).toMatchObject({ reason: 'OutdatedVolume', needsReplacement: true });
  await group.until('the others have a leader', () => group.leader() !== null);
  expect(await group.run(present(group.leader(), 'a leader'), 'GET', 'key')).toBe('late');
});

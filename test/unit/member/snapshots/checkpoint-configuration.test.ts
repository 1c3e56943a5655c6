/** A checkpoint names the members as of its own entry (trap 8). */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { NodeGroup } from '../../../support/node-group.ts';

test('S1: a checkpoint keeps no change of members that is truncated later', async () => {
  const group = await NodeGroup.create(3);
  const [leader, follower] = [present(group.leader(), 'elected'), present(group.followers()[0], 'of three')];
  expect(await group.run(leader, 'SET', 'k', 'v')).toBe('OK');
  const serving = group.servingOf(leader);
  const { configuration } = serving.replica.status;
  group.isolate(leader);
  void serving.admin.changeConfiguration({ type: 'remove', id: group.idOf(follower) }, configuration.index);
  await group.until('the change is in its log', () => serving.replica.status.configuration.members.length === 2);
  void serving.takeSnapshot();
  await group.until('it has a checkpoint', () => leader.logged.includes('snapshot-taken'));
  await group.kill(leader);
  await group.until('the others have a leader', () => group.leader() !== null);
  expect(await group.run(follower, 'SET', 'k', 'later')).toBe('OK');
  group.heal();
  await group.start(leader);
  await group.time.advance(3000);
  expect(group.servingOf(leader).replica.status.configuration).toEqual(configuration);
  expect(await group.run(leader, 'GET', 'k')).toBe('later');
});

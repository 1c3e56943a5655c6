/** Rule S16, with complete nodes: the feature level rises only after every member has reported that it supports the next one. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../../src/base/build.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { CLUSTER, NodeGroup } from '../../../support/node-group.ts';

test('S16: a level that a member does not support is rejected, and the active level stays', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const node = present(leader.node, 'the node runs');
  const { featureLevel } = group.servingOf(leader).replica.state;
  expect(featureLevel).toBe(FEATURE_LEVEL_MAX);
  let answer: unknown = null;
  void node.raiseFeatureLevel(featureLevel + 1).then((result) => (answer = result));
  await group.time.advance(2000);
  expect(answer).toMatchObject({ ok: false, reason: 'feature-level-unsupported' });
  expect(await group.run(leader, 'SET', 'key', 'value')).toBe('OK');
  for (const member of group.members) {
    expect(member.fatal).toEqual([]);
    expect(group.servingOf(member).replica.state.featureLevel).toBe(featureLevel);
  }
});

test('S16: a request for a level that the cluster has passed succeeds, and lowers nothing', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  expect(await leader.node?.raiseFeatureLevel(2)).toMatchObject({ ok: true });
  expect(group.servingOf(leader).replica.state.featureLevel).toBe(FEATURE_LEVEL_MAX);
});

async function founded(protocol: ProtocolName) {
  const group = new NodeGroup(3, {}, undefined, protocol);
  for (const member of group.members) await group.start(member);
  const members = group.members.map((member) => ({ id: group.idOf(member), name: member.name }));
  for (const { node } of group.members)
    await node!.bootstrap({ clusterId: CLUSTER, generation: FIRST_GENERATION, epoch: 1, members });
  return group;
}

test.each(PROTOCOL_NAMES)('S16: a new cluster starts at the highest level: %s', async (protocol) => {
  const group = await founded(protocol);
  await group.time.advance(5000);
  for (const member of group.members) expect(group.servingOf(member).replica.state.featureLevel).toBe(FEATURE_LEVEL_MAX);
});

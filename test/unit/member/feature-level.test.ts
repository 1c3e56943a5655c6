/** Rule S16, with complete nodes: the feature level rises only after every member has reported that it supports the next one. */
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { FIRST_GENERATION } from '../../../src/base/ids.ts';
import { PROTOCOL_NAMES } from '../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { NodeService } from '../../../src/member/calls/node-service.ts';
import { CLUSTER, NodeGroup } from '../../support/node-group.ts';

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

/** The levels that clients could have seen at any message, until all members were ready. */
async function levelsUntilReady(group: NodeGroup) {
  const levels = new Set<number | undefined>();
  const look = () => {
    for (const { node } of group.running()) {
      const facts = new NodeService(node!, 1).capabilities();
      if (facts || node!.readiness().ready) levels.add(facts?.featureLevel);
    }
    return true;
  };
  group.passes = look;
  await group.until('all are ready', () => look() && group.members.every(({ node }) => node!.readiness().ready));
  return [...levels];
}

test.each(PROTOCOL_NAMES)('S16, S21: clients never see level 1 of a new or restarted cluster: %s', async (protocol) => {
  const group = await founded(protocol);
  expect(await levelsUntilReady(group)).toEqual([FEATURE_LEVEL_MAX]);
  await group.time.advance(1000);
  for (const member of group.members) await group.kill(member);
  for (const member of group.members) await group.start(member);
  expect(await levelsUntilReady(group)).toEqual([FEATURE_LEVEL_MAX]);
});

test('S21: a new cluster becomes ready even if its first leader does not raise the level', async () => {
  const group = await founded('Raft');
  const [founder, ...others] = group.members;
  group.passes = ({ from }) => from !== founder!.name;
  for (const member of others) await group.kill(member);
  for (const member of others) await group.start(member);
  await group.until('there is a leader', () => group.leader() !== null);
  expect(await levelsUntilReady(group)).toEqual([1]);
});

test('S16, S21: clients never see the level of a snapshot from before an upgrade', async () => {
  const group = await NodeGroup.create(3, {}, undefined, undefined, 1);
  await group.run(group.leader()!, 'SET', 'key', 'value');
  await group.time.advance(1000);
  for (const member of group.members) void group.servingOf(member).takeSnapshot();
  await group.time.advance(1000);
  void group.leader()!.node!.raiseFeatureLevel(2);
  await group.time.advance(1000);
  for (const member of group.members) await group.kill(member);
  for (const member of group.members) await group.start(member);
  expect(group.servingOf(group.members[0]!).replica.state).toMatchObject({ keys: 1, featureLevel: 1 });
  expect(await levelsUntilReady(group)).toEqual([2]);
});

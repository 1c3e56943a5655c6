/** The protocol is a setting and a property of the data. The rest of the node works with any protocol. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import { NodeGroup } from '../../../support/node-group.ts';

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test('writes survive the loss of the leader and a restart of all members', async () => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    const leader = present(group.leader(), 'a leader');
    expect(await group.run(leader, 'SET', 'a', '1')).toBe('OK');
    await group.kill(leader);
    await group.until('another member leads', () => group.leader() !== null);
    expect(await group.run(present(group.leader(), 'a leader'), 'INCR', 'a')).toBe('2');
    for (const member of group.running()) await group.kill(member);
    for (const member of group.members) await group.start(member);
    await group.until('there is a leader again', () => group.leader() !== null);
    for (const member of group.members) expect(await group.run(member, 'GET', 'a')).toBe('2');
  });
});

test('the data decides about the protocol, not the configuration of the member', async () => {
  const group = await NodeGroup.create(3);
  const member = present(group.followers()[0], 'a follower');
  await group.stop(member);
  group.protocol = 'MultiPaxos';
  await group.start(member);
  expect(group.servingOf(member).replica.protocol.guarantees.protocol).toBe('Raft');
  expect(member.node?.state).toBe('member');
});

/** Clients of followers that wait for a write learn about it at once, not on the leader's next tick. Time is simulated. */
import { describe, expect, test } from '@jest/globals';
import { TICK_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

/** A few messages, each of which takes a millisecond. */
const SOON_MS = TICK_MS / 5;

async function start(protocol: ProtocolName): Promise<{ group: NodeGroup; leader: GroupMember; follower: GroupMember }> {
  const group = await NodeGroup.create(3, {}, undefined, protocol);
  return { group, leader: present(group.leader(), 'a leader'), follower: present(group.followers()[0], 'a follower') };
}

/** Writes at five different times between two ticks. Returns whether the follower had applied each write soon afterwards. */
async function appliedSoon(
  protocol: ProtocolName,
  waits: readonly string[] | null,
  write: readonly string[],
): Promise<boolean[]> {
  const { group, leader, follower } = await start(protocol);
  const results: boolean[] = [];
  for (let round = 0; round < TICK_MS / SOON_MS; round += 1) {
    const waiting = waits && group.begin(follower, ...waits);
    await group.time.advance(2 * TICK_MS);
    group.begin(leader, ...write);
    await group.time.advance(SOON_MS);
    const isApplied = group.servingOf(follower).replica.appliedIndex === group.servingOf(leader).replica.status.lastIndex;
    results.push(isApplied && waiting?.() !== null);
  }
  return results;
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  test.each([
    ['BLPOP', ['BLPOP', 'list', '0'], ['RPUSH', 'list', 'job']],
    ['XREAD', ['XREAD', 'BLOCK', '0', 'STREAMS', 'stream', '$'], ['XADD', 'stream', '*', 'field', 'value']],
    ['a subscriber', null, ['EVAL', "redis.call('PUBLISH', 'channel', 'news')", '0']],
  ])('%s on a follower does not wait for a tick', async (_name, waits, write) => {
    expect(await appliedSoon(protocol, waits, write)).toEqual([true, true, true, true, true]);
  });
});

test.each([
  ['SET', 'key', 'value'],
  ['XADD', 'stream', '*', 'field', 'value'],
])('%s causes no notice if nobody waits for it', async (...write) => {
  expect(await appliedSoon('Raft', null, write)).toContain(false);
});

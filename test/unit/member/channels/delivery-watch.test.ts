/** A subscriber gets every message, or is disconnected (rule S36). */
import { describe, expect, jest, test } from '@jest/globals';
import type { ChannelResult } from '../../../../src/member/channels/channel-call.ts';
import type { Subscriber } from '../../../../src/member/channels/subscriptions.ts';
import { MESSAGE_LATE_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import { copyEntries } from '../../../../src/storage/keyspace/changes/copy.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

const NOTICED_MS = MESSAGE_LATE_MS + 1000;
const SCRIPT = "return redis.call('PUBLISH', 'news', ARGV[1])";

/** The returned array gets the messages, and `closed` in the end. */
function listen(group: NodeGroup, member: GroupMember): string[] {
  const heard: string[] = [];
  const { subscriptions } = group.connect(member);
  const subscriber: Subscriber = {
    push: ([, , message]) => heard.push(message?.type === 'bulk' ? Buffer.from(message.bytes).toString() : ''),
    disconnect: () => {
      heard.push('closed');
      subscriptions.remove('channel', 'news', subscriber);
    },
    sinceMs: group.time.monotonicMs(),
  };
  subscriptions.add('channel', Buffer.from('news'), subscriber);
  return heard;
}

async function publish(group: NodeGroup, member: GroupMember, message: string): Promise<ChannelResult> {
  const results: ChannelResult[] = [];
  const call = { type: 'publish', isSharded: false, channel: Buffer.from('news'), message: Buffer.from(message) } as const;
  group.connect(member).callChannels(call, (result) => results.push(result));
  await group.until('the message has a result', () => results.length > 0);
  return present(results[0], 'a result');
}

function rolesOf(group: NodeGroup): readonly [leader: GroupMember, follower: GroupMember, other: GroupMember] {
  const [follower, other] = group.followers();
  return [present(group.leader(), 'a leader'), present(follower, 'a follower'), present(other, 'a second follower')];
}

test('a short outage disconnects the subscribers that have missed a message, and no others', async () => {
  const group = await NodeGroup.create(3);
  const [leader, follower, other] = rolesOf(group);
  const heard = [listen(group, follower), listen(group, other)];
  await publish(group, leader, 'before');
  group.isolate(follower);
  await publish(group, leader, 'during');
  group.heal();
  await group.time.advance(1000);
  heard.push(listen(group, follower));
  await group.time.advance(NOTICED_MS);
  expect(heard).toEqual([['before', 'closed'], ['before', 'during'], []]);
});

test('a lost message is noticed although it was the first and the last of a member that has failed', async () => {
  const group = await NodeGroup.create(3);
  const [, follower, other] = rolesOf(group);
  const heard = listen(group, follower);
  await group.time.advance(100);
  group.cut(follower, other);
  expect((await publish(group, other, 'last')).isUnconfirmed).toBeUndefined();
  await group.kill(other);
  await group.time.advance(NOTICED_MS);
  expect(heard).toEqual(['closed']);
});

test('a lost message is noticed although all members that knew of it have restarted', async () => {
  const group = await NodeGroup.create(3);
  const [leader, follower, other] = rolesOf(group);
  const heard = listen(group, follower);
  await group.time.advance(100);
  group.isolate(follower);
  await publish(group, other, 'forgotten');
  for (const member of [leader, other]) await group.kill(member);
  for (const member of [leader, other]) await group.start(member);
  group.heal();
  await group.time.advance(3 * NOTICED_MS);
  expect(heard).toEqual(['closed']);
});

test('a member that stays cut off disconnects its subscribers, and confirms no message', async () => {
  const group = await NodeGroup.create(3);
  const [, follower] = rolesOf(group);
  group.passes = ({ from, to }) => from !== follower.name && to !== follower.name;
  const first = listen(group, follower);
  await group.time.advance(NOTICED_MS + 1000);
  const second = listen(group, follower);
  expect((await publish(group, follower, 'lonely')).isUnconfirmed).toBe(true);
  expect([first, second]).toEqual([['closed'], ['lonely', 'closed']]);
});

test('a member that skips entries with a snapshot disconnects its subscribers', async () => {
  const group = await NodeGroup.create(3, { keptLogBytesMax: 0, logMemoryBytesMax: 128 * 1024 });
  const [leader, follower] = rolesOf(group);
  const heard = listen(group, follower);
  group.isolate(follower);
  await group.run(leader, 'EVAL', SCRIPT, '0', 'skipped');
  for (let count = 0; count < 10; count += 1) await group.run(leader, 'SET', 'filler', 'x'.repeat(32 * 1024));
  group.heal();
  await group.until('it has the snapshot', () => follower.logged.includes('snapshot-received'), 2000);
  await group.time.advance(100);
  expect(heard).toEqual(['closed']);
});

test('a standby that skips entries of the primary with a copy disconnects its subscribers', async () => {
  const [primary, standby] = [await NodeGroup.create(1), await NodeGroup.create(1)];
  const [east, west] = [present(primary.leader(), 'a leader'), present(standby.leader(), 'a leader')];
  const [source, target] = [primary.servingOf(east), standby.servingOf(west)];
  target.replica.state.belongTo('west');
  const text = JSON.stringify({ history: 'h', epoch: 0, site: 'east', cluster: { id: 'group', generation: '1-0' } });
  for (const { commands } of [source, target])
    commands.proposeOperation({ type: 'primary-site', text, payload: Buffer.alloc(0) }, () => undefined);
  for (const group of [primary, standby]) await group.time.advance(200);
  const follow = async (payloads: readonly Buffer[]): Promise<void> => {
    target.leader.follow(payloads, () => undefined);
    await standby.time.advance(200);
  };
  const copy = async (attempt: number): Promise<void> => {
    const { drafts, timeMs } = target.replica.state;
    await follow([...copyEntries(source.replica.state.fork(), { link: drafts.committed.link, attempt, timeMs })]);
  };
  await copy(1);
  const heard = listen(standby, west);
  const applied = jest.spyOn(source.replica.state, 'apply');
  await primary.run(east, 'EVAL', SCRIPT, '0', 'followed');
  await follow(applied.mock.calls.map(([, payload]) => Buffer.from(payload)));
  await primary.run(east, 'EVAL', SCRIPT, '0', 'skipped');
  await copy(2);
  expect(heard).toEqual(['followed', 'closed']);
});

describe.each(PROTOCOL_NAMES)('with %s, nobody is disconnected', (protocol) => {
  async function publishEverywhere(group: NodeGroup, sent: string[]): Promise<void> {
    for (const member of group.running()) {
      await publish(group, member, String(sent.push(String(sent.length + 1))));
      await group.run(member, 'EVAL', SCRIPT, '0', String(sent.push(String(sent.length + 1))));
    }
  }

  test.each(['stops', 'is killed'])('if the leader %s, and starts again', async (how) => {
    const group = await NodeGroup.create(3, {}, undefined, protocol);
    const [leader, ...followers] = rolesOf(group);
    const heard = followers.map((member) => listen(group, member));
    const sent: string[] = [];
    await publishEverywhere(group, sent);
    await group.time.advance(100);
    if (how === 'stops') void leader.node?.prepareStop();
    else await group.kill(leader);
    await group.until('another member leads', () => ![null, leader].includes(group.leader()));
    if (how === 'stops') await group.stop(leader);
    await group.time.advance(500);
    await publishEverywhere(group, sent);
    await group.time.advance(500);
    await group.start(leader);
    // It has missed the earlier messages, but this subscriber hasn't.
    const [later, sentBefore] = [listen(group, leader), sent.length];
    await group.time.advance(1000);
    await publishEverywhere(group, sent);
    await group.time.advance(3 * NOTICED_MS);
    expect(heard).toEqual([sent, sent]);
    expect(later.slice(sentBefore - sent.length)).toEqual(sent.slice(sentBefore));
  });
});

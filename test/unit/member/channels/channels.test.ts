/** Messages and keyspace notifications reach the clients of every member. */
import { expect, test } from '@jest/globals';
import { RAFT } from '../../../../src/replication/consensus/raft/raft.ts';
import type { ChannelCall, ChannelResult } from '../../../../src/member/channels/channel-call.ts';
import { CALL_HOLD_MS_MAX, HeldCalls } from '../../../../src/member/channels/channel-part.ts';
import { CHANNEL_TIMEOUT_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import type { Reply } from '../../../../src/base/reply.ts';
import { commandOf } from '../../../support/commands.ts';
import { NodeGroup } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';

/** Subscribes on a member. The returned array collects the messages. */
function listen(group: NodeGroup, member: GroupMember, kind: 'channel' | 'pattern', name: string): string[] {
  const heard: string[] = [];
  const { subscriptions } = group.connect(member);
  const textOf = (item: Reply): string => (item.type === 'bulk' ? Buffer.from(item.bytes).toString() : item.type);
  subscriptions.add(kind, Buffer.from(name), {
    push: (items) => heard.push(items.slice(1).map(textOf).join(' ')),
    disconnect: () => heard.push('disconnected'),
    sinceMs: group.time.monotonicMs(),
  });
  return heard;
}

async function call(group: NodeGroup, member: GroupMember, asked: ChannelCall): Promise<ChannelResult> {
  let result: ChannelResult | null = null;
  expect(group.connect(member).callChannels(asked, (found) => void (result = found))).toBe(true);
  await group.until('the call has a result', () => result !== null);
  return present<ChannelResult>(result, 'a result');
}

const publish = (channel: string, message: string): ChannelCall => ({
  type: 'publish',
  isSharded: false,
  channel: Buffer.from(channel),
  message: Buffer.from(message),
});

test('a message reaches the subscribers of all members, and the reply counts them', async () => {
  const group = await NodeGroup.create(3);
  const [first, second, third] = group.members;
  const heard = [
    listen(group, first!, 'channel', 'news'),
    listen(group, second!, 'pattern', 'n*'),
    listen(group, third!, 'channel', 'other'),
  ];
  expect(await call(group, third!, publish('news', 'hello'))).toEqual({ counts: [2], names: [] });
  expect(heard).toEqual([['news hello'], ['n* news hello'], []]);
  const channels = await call(group, second!, { type: 'channels', isSharded: false, pattern: null });
  expect(channels.names.map(String).sort()).toEqual(['news', 'other']);
  expect((await call(group, first!, { type: 'count', isSharded: false, channels: [Buffer.from('other')] })).counts).toEqual([1]);
});

test.each(['leader', 'follower'])('a message of a %s does not overtake that of an earlier script', async (role) => {
  const group = await NodeGroup.create(3);
  const publisher = present(role === 'leader' ? group.leader() : group.followers()[0], 'a member');
  const heard = group.members.map((member) => listen(group, member, 'channel', 'news'));
  const service = group.connect(publisher);
  // The followers learn late that the script is committed.
  const endMs = group.time.monotonicMs() + 10;
  group.passes = ({ frame }) =>
    frame.type !== 'protocol' || RAFT.codec.decode(frame.bytes).type !== 'heartbeat-request' || group.time.monotonicMs() > endMs;
  group.servingOf(publisher).commands.write(commandOf('EVAL', "redis.call('PUBLISH', 'news', 'first')", '0'), () => {
    service.callChannels(publish('news', 'second'), () => undefined);
  });
  await group.until('all have both messages', () => heard.every((messages) => messages.length === 2));
  expect(heard).toEqual(group.members.map(() => ['news first', 'news second']));
});

test('a member that is behind holds up only one message, and only briefly', async () => {
  const group = await NodeGroup.create(3);
  const [leader, behind] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  const heard = listen(group, behind, 'channel', 'news');
  group.passes = ({ to, frame }) => to !== behind.name || frame.type !== 'protocol';
  const waitsMs: number[] = [];
  for (const message of ['one', 'two']) {
    await group.run(leader, 'EVAL', "redis.call('PUBLISH', 'news', 'script')", '0');
    const startMs = group.time.monotonicMs();
    expect((await call(group, leader, publish('news', message))).counts).toEqual([1]);
    waitsMs.push(group.time.monotonicMs() - startMs);
  }
  expect(heard).toEqual(['news one', 'news two']);
  expect(waitsMs.map((waitMs) => Math.floor(waitMs / CALL_HOLD_MS_MAX))).toEqual([1, 0]);
});

test.each([
  { lagMs: 2, overtaking: 0 },
  { lagMs: 2 * CALL_HOLD_MS_MAX, overtaking: 1000 },
])('after a stall, $overtaking calls overtake on a member that stays $lagMs ms behind', ({ lagMs, overtaking }) => {
  const held = new HeldCalls();
  const progress = { appliedIndex: 0, overtaking: 0 };
  // One entry publishes something every millisecond, so the member never has applied the newest one.
  for (let nowMs = 1; nowMs <= 2000; nowMs += 1) {
    held.publishedIndex = nowMs;
    if (nowMs > 3 * CALL_HOLD_MS_MAX) progress.appliedIndex = nowMs - lagMs;
    held.add(1, nowMs, () => {
      if (nowMs > 1000 && progress.appliedIndex < nowMs) progress.overtaking += 1;
    });
    held.release(progress.appliedIndex, nowMs);
  }
  expect(progress.overtaking).toBe(overtaking);
});

test('a member that fails does not hold up a message', async () => {
  const group = await NodeGroup.create(3);
  const [first, second, third] = group.members;
  const heard = listen(group, second!, 'channel', 'news');
  await group.kill(third!);
  expect((await call(group, first!, publish('news', 'hello'))).counts).toEqual([1]);
  expect(heard).toEqual(['news hello']);
});

test('the messages of a transaction and keyspace notifications reach the clients of every member once', async () => {
  const group = await NodeGroup.create(3);
  const [first, second] = group.members;
  const heard = [listen(group, first!, 'pattern', '*'), listen(group, second!, 'pattern', '*')];
  const service = group.connect(first!);
  let done = 0;
  const count = (): void => void (done += 1);
  service.write({ type: 'notify-events', flags: 'KEA' }, count);
  const commands = [commandOf('SET', 'key', 'value'), commandOf('PUBLISH', 'news', 'committed')];
  service.write({ type: 'transaction', watches: [], commands }, count);
  await group.until('both are committed, and every member knows', () => done === 2 && heard.every(({ length }) => length === 3));
  const expected = ['* __keyspace@0__:key set', '* __keyevent@0__:set key', '* news committed'];
  expect(heard).toEqual([expected, expected]);
});

test('a call about clients counts a member that is back from its first answer on', async () => {
  const group = await NodeGroup.create(3);
  const [leader, silent] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  const kill = { type: 'clients', origin: 'leader', words: [] } as const;
  group.passes = ({ frame, from }) => from !== silent.name || frame.type !== 'channel-answer';
  expect((await call(group, leader, kill)).isPartial).toBe(true);
  group.passes = () => true;
  expect((await call(group, leader, kill)).isPartial).toBeUndefined();
});

test('only the first message waits for a member that has stopped answering, which counts again once it answers', async () => {
  const group = await NodeGroup.create(3);
  const [leader, silent] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
  const heard = listen(group, silent, 'channel', 'news');
  group.passes = ({ frame, from }) => from !== silent.name || frame.type !== 'channel-answer';
  await call(group, leader, publish('news', 'first'));
  const startedMs = group.time.monotonicMs();
  await call(group, leader, publish('news', 'second'));
  expect(group.time.monotonicMs() - startedMs).toBeLessThan(CHANNEL_TIMEOUT_MS / 2);
  group.passes = () => true;
  await call(group, leader, publish('news', 'third'));
  await group.time.advance(100);
  expect((await call(group, leader, publish('news', 'fourth'))).counts).toEqual([1]);
  expect(heard).toHaveLength(4);
});

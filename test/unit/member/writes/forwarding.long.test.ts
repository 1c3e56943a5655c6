/** Rule S14, with complete nodes: a command is forwarded to the leader of a single term, and to no other leader. */
import { describe, expect, test } from '@jest/globals';
import type { PeerFrame } from '../../../../src/replication/peers/frame.ts';
import {
  AnswerAssembler,
  answerFrames,
  decodeForwardAnswers,
  encodeForwardAnswers,
} from '../../../../src/member/writes/forwarding.ts';
import { BLOCKED_MS_MAX, BUSY_MS_MAX, FORWARD_TIMEOUT_MS } from '../../../../src/member/settings/limits.ts';
import { NodeService } from '../../../../src/member/calls/node-service.ts';
import type { Outcome } from '../../../../src/member/calls/command-service.ts';
import { bulkReply } from '../../../../src/base/reply.ts';
import { present } from '../../../../src/base/assert.ts';
import { MemberClient } from '../../../support/member-client.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember, SentFrame } from '../../../support/node-group.ts';
import { commandOf } from '../../../support/commands.ts';

describe('S14: a forwarded write', () => {
  test('is rejected by a leader of another term, because it may have been appended before (trap 14)', async () => {
    const group = await NodeGroup.create(3);
    const leader = present(group.leader(), 'a leader');
    const [follower, other] = group.followers().map((each) => present(each, 'a follower'));
    const from = present(follower, 'a follower');
    expect(await group.run(leader, 'SET', 'counter', '0')).toBe('OK');
    let held: PeerFrame | null = null;
    group.passes = ({ frame }) => {
      if (frame.type !== 'forward-request') return true;
      held = frame;
      return false;
    };
    const outcome = group.begin(from, 'INCR', 'counter');
    await group.until('the write is on its way', () => held !== null);
    await group.kill(leader);
    await group.until('there is an outcome', () => outcome() !== null);
    expect(textOf(outcome())).toBe('LOADING');

    const heir = present(group.leader(), 'a leader');
    const sender = heir === from ? present(other, 'a follower') : from;
    expect(await group.run(heir, 'GET', 'counter')).toBe('0');
    const { lastIndex } = group.servingOf(heir).replica.status;
    const refusals = answersSeen(group);
    deliver(group, sender, heir, present<PeerFrame>(held, 'the frame that was held'));
    await group.until('it is answered', () => refusals().length > 0);
    expect(refusals()).toMatchObject([{ outcome: { type: 'refused', code: 'LOADING' } }]);
    expect(group.servingOf(heir).replica.status.lastIndex).toBe(lastIndex);
    expect(await group.run(heir, 'GET', 'counter')).toBe('0');
  });

  test('fails beyond the share of its follower if the leader is short of memory, unless it is short (S17)', async () => {
    const group = await NodeGroup.create(3, { requestBytesMax: 90_000 });
    const [leader, from] = [present(group.leader(), 'a leader'), present(group.followers()[0], 'a follower')];
    let held: PeerFrame | null = null;
    group.passes = ({ frame }) => {
      if (frame.type === 'forward-request') held ??= frame;
      return true;
    };
    expect(await group.run(from, 'SET', 'key', 'x'.repeat(10_000))).toBe('OK');
    const { admission, memory } = present(leader.node, 'it runs');
    const sendMany = (): number => {
      for (let sent = 0; sent < 10; sent += 1) deliver(group, from, leader, present<PeerFrame>(held, 'the frame'));
      return admission.calls;
    };
    expect(sendMany()).toBe(10);
    await group.until('all are answered', () => admission.calls === 0);
    memory.add('reserved', memory.capacityBytes);
    expect(sendMany()).toBe(3);
    expect(await group.run(from, 'SET', 'key', 'short')).toBe('OK');
  });

  test('that is short does not wait for the share that long ones have used up', async () => {
    const group = await NodeGroup.create(3, { requestBytesMax: 90_000 });
    const from = present(group.followers()[0], 'a follower');
    group.passes = ({ frame }) => frame.type !== 'forward-request' || frame.bytes.length < 10_000;
    const long: MemberClient[] = [];
    while (long.length < 5) long.push(await new MemberClient(group, from).send(`SET key ${'x'.repeat(20_000)}`));
    await group.time.advance(100);
    const short = await new MemberClient(group, from).send('INCR counter');
    await group.time.advance(100);
    expect([short.take(), long.flatMap((client) => client.take())]).toEqual([[':1'], []]);
  });

  test('is not forwarded again by a member that does not lead', async () => {
    const group = await NodeGroup.create(3);
    const [follower, other] = group.followers();
    const [from, to] = [present(follower, 'a follower'), present(other, 'a follower')];
    let held: PeerFrame | null = null;
    group.passes = ({ frame }) => {
      if (frame.type === 'forward-request') held ??= frame;
      return true;
    };
    expect(await group.run(from, 'INCR', 'counter')).toBe('1');
    const refusals = answersSeen(group);
    deliver(group, from, to, present<PeerFrame>(held, 'the frame that was seen'));
    await group.until('it is answered', () => refusals().length > 0);
    expect(refusals()).toMatchObject([{ outcome: { type: 'refused', code: 'LOADING' } }]);
    expect(await group.run(from, 'GET', 'counter')).toBe('1');
  });
});

test('S14: after the leader is lost, a connection with a forwarded write uses the next leader', async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const member = present(group.followers()[0], 'a follower');
  const calls = group.connect(member);
  const told: string[] = [];
  const write = (key: string): void => {
    calls.write(commandOf('INCR', key), (outcome) => told.push(`${key} ${textOf(outcome)}`));
  };
  // Connections stay open, as after a power failure of the leader's machine.
  group.passes = ({ from, to }) => from !== leader.name && to !== leader.name;
  write('under-way');
  const known = (): string | undefined => group.servingOf(member).replica.status.leader?.name;
  await group.until('the next leader is known', () => ![undefined, leader.name].includes(known()));
  write('later');
  await group.until('both have an answer', () => told.length === 2);
  expect(told).toEqual(['under-way 1', 'later 1']);
});

test("S14: if the leader's connection is lost before it replies, the reply comes from the log", async () => {
  const group = await NodeGroup.create(3);
  const leader = present(group.leader(), 'a leader');
  const member = present(group.followers()[0], 'a follower');
  let isLost = false;
  group.passes = ({ frame }) => {
    isLost ||= frame.type === 'forward-answer';
    return frame.type !== 'forward-answer';
  };
  const outcome = group.begin(member, 'INCR', 'n');
  await group.until('the answer is lost', () => isLost);
  expect(outcome()).toBeNull();
  member.handler?.onInboundClosed(group.idOf(leader));
  await group.until('there is an outcome', () => outcome() !== null);
  expect(textOf(outcome())).toBe('1');
});

test.each([
  ['soon if its connection broke', true, BUSY_MS_MAX],
  ['in the end', false, FORWARD_TIMEOUT_MS + BLOCKED_MS_MAX],
])('S18: a lost write for a leader that is busy again and again gets an unknown outcome %s', async (_, breaks, waitMs) => {
  const group = await NodeGroup.create(3);
  const [leader, member, other] = [group.leader()!, group.followers()[0]!, group.followers()[1]!];
  let isSent = false;
  group.passes = ({ frame }) => {
    isSent ||= frame.type === 'forward-request';
    return frame.type !== 'forward-request';
  };
  const outcome = group.begin(member, 'INCR', 'n');
  await group.until('the write has left', () => isSent);
  if (breaks) member.handler!.onInboundClosed(group.idOf(leader));
  for (let ms = 0; ms <= waitMs; ms += 2000) {
    if (ms < waitMs) expect(outcome()).toBeNull();
    for (const from of [leader, other]) deliver(group, from, member, { type: 'busy', forMs: 500 });
    expect([leader, other].map((each) => member.handler!.isBusyLeader!(group.idOf(each)))).toEqual([true, false]);
    await group.time.advance(2000);
  }
  expect(outcome()?.type).toBe('unknown');
});

test('S14: a write that waits too long on the leader is rejected, and not executed later', async () => {
  // The follower accepts one large entry at a time, at most every three seconds.
  const group = await NodeGroup.create(3, { uncommittedBytesMax: 1024, entryBytesMax: 5000 });
  const leader = present(group.leader(), 'a leader');
  const member = present(group.followers()[0], 'a follower');
  let nextMs = 0;
  group.passes = ({ to, frame }) => {
    if (frame.type !== 'protocol' || frame.bytes.length < 2048) return true;
    if (to !== member.name || group.time.monotonicMs() < nextMs) return false;
    nextMs = group.time.monotonicMs() + 3000;
    return true;
  };
  const large = Array.from({ length: 8 }, (_, at) => group.begin(leader, 'SET', `large-${at}`, 'v'.repeat(4096)));
  await group.time.advance(100);
  const late = group.begin(member, 'INCR', 'counter');
  await group.time.advance(FORWARD_TIMEOUT_MS);
  expect(textOf(late())).toBe('LOADING');
  await group.until('the others are written', () => large.every((outcome) => textOf(outcome()) === 'OK'));
  expect(await group.run(member, 'INCR', 'counter')).toBe('1');
});

test('S14: a write that took effect gets its reply, even one longer than a frame between members', async () => {
  const group = await NodeGroup.create(3, { segmentBytes: 16 * 1024 * 1024 });
  const follower = present(group.followers()[0], 'a follower');
  const value = 'v'.repeat(7 * 1024 * 1024);
  await group.run(present(group.leader(), 'a leader'), 'SET', 'big', value);
  const reads = Array.from({ length: 5 }, () => commandOf('GET', 'big'));
  const commands = [commandOf('INCR', 'counter'), ...reads];
  let outcome: Outcome | null = null;
  const done = (result: Outcome): void => void (outcome = result);
  new NodeService(present(follower.node, 'the node runs'), 1).execute({ type: 'transaction', watches: [], commands }, done);
  await group.until('EXEC is answered', () => outcome !== null);
  const { reply } = present<Outcome>(outcome, 'an outcome') as Extract<Outcome, { type: 'replied' }>;
  expect(reply.type === 'array' && reply.items.map((item) => (item.type === 'bulk' ? item.bytes.length : item))).toEqual([
    { type: 'integer', value: 1 },
    ...reads.map(() => value.length),
  ]);
});

test('a lost part of a reply affects only that reply', () => {
  const outcome = { type: 'replied', reply: bulkReply(Buffer.alloc(9 * 1024 * 1024, 'v')) } as const;
  const frames = [...answerFrames([{ request: 1, outcome }]), ...answerFrames([{ request: 2, outcome }])];
  expect(frames).toHaveLength(6);
  const assembler = new AnswerAssembler();
  const arrived = frames.filter((_frame, at) => at !== 1).flatMap((frame) => assembler.push(frame));
  expect(arrived.map(({ request }) => request)).toEqual([2]);
  expect(encodeForwardAnswers(arrived).equals(encodeForwardAnswers([{ request: 2, outcome }]))).toBe(true);
});

/** Delivers a frame that was held back. */
function deliver(group: NodeGroup, from: GroupMember, to: GroupMember, frame: PeerFrame): void {
  to.handler?.onFrame({ id: group.idOf(from), name: from.name }, frame, group.time.wallMs());
}

/** Records the answers to forwarded commands that members send from now on. */
function answersSeen(group: NodeGroup): () => ReturnType<typeof decodeForwardAnswers> {
  const seen: ReturnType<typeof decodeForwardAnswers> = [];
  group.passes = ({ frame }: SentFrame) => {
    if (frame.type === 'forward-answer') seen.push(...decodeForwardAnswers(frame.bytes));
    return true;
  };
  return () => seen;
}
